package archive_test

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// googleKey is that of a service account whose tokens come from a server of the test.
func googleKey(t *testing.T) string {
	tokens := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"access_token": "token", "expires_in": 3600}`) // the archiver reports a failure
	}))
	t.Cleanup(tokens.Close)
	private, err := rsa.GenerateKey(rand.Reader, 1024) //nolint:gosec // it signs nothing of worth
	must(t, err)
	text := pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(private)})
	key, err := json.Marshal(map[string]string{"type": "service_account", "private_key": string(text), "token_uri": tokens.URL})
	must(t, err)
	return string(key)
}

// The keys of a credentialsSecret become environment variables, and the API server cannot see an endpoint among those.
// A request that is made all the same ends at the rig's proxy.
func TestAnEndpointFromTheEnvironmentGetsNoClearText(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ url, value string }{
		"AWS_ENDPOINT_URL":      {"s3://backups", "http://store.test"},
		"AWS_ENDPOINT_URL_S3":   {"s3://backups", "http://store.test:9000"},
		"STORAGE_EMULATOR_HOST": {"gs://backups", "store.test:9000"},
	} {
		l := location{t: t, url: tt.url, env: map[string]string{
			name: tt.value, control.EnvRefusePlaintext: "true",
			control.EnvS3AccessKeyID: "key", control.EnvS3SecretAccessKey: "secret", control.EnvGoogleCredentials: googleKey(t),
			"AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull,
		}}
		out, err := l.command("list", "--from", l.url).CombinedOutput()
		if err == nil || !strings.Contains(string(out), "'plaintext: Accepted'") || strings.Contains(string(out), "repeating") {
			t.Errorf("with %s, the archiver has ended with %v:\n%s", name, err, out)
		}
	}
}
