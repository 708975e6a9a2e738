package archive_test

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/storetest"
	"github.com/lockstep-db/lockstep/server/servertest"
)

var emulators = flag.Bool("emulators", false, "install the emulators of Azure and Google, and test against them")

func emulator(t *testing.T, name string) (program, port string) {
	if !*emulators {
		t.Skip("needs the emulators: run make test-stores")
	}
	return storetest.Install(t, name), strconv.Itoa(servertest.FreePort(t))
}

func TestAzure(t *testing.T) {
	program, port := emulator(t, "azurite")
	key := base64.StdEncoding.EncodeToString([]byte("testsecret"))
	s := storetest.Store{Scheme: "azblob", Endpoint: "http://127.0.0.1:" + port + "/test", Env: map[string]string{
		control.EnvAzureAccount: "test", control.EnvAzureKey: key, "AZURITE_ACCOUNTS": "test:" + key,
	}}
	credential, err := container.NewSharedKeyCredential("test", key)
	must(t, err)
	client, err := container.NewClientWithSharedKeyCredential(s.Endpoint+"/"+storetest.Bucket, credential, nil)
	must(t, err)
	s.Start(t, func() error {
		_, err := client.Create(t.Context(), nil)
		return err
	}, program, "--blobHost", "127.0.0.1", "--blobPort", port, "--inMemoryPersistence", "--disableTelemetry", "--skipApiVersionCheck")
	contract(location{t: t, url: s.URL("contract"), env: s.Env})
}

func TestGoogle(t *testing.T) {
	program, port := emulator(t, "fake-gcs")
	tokens := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"access_token":"test","token_type":"Bearer","expires_in":3600}`)
	}))
	t.Cleanup(tokens.Close)
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	must(t, err)
	account, err := json.Marshal(map[string]string{
		"type": "service_account", "client_email": "archiver@example.test", "token_uri": tokens.URL,
		"private_key": string(pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)})),
	})
	must(t, err)
	s := storetest.Store{Scheme: "gs", Endpoint: "http://127.0.0.1:" + port, Env: map[string]string{
		control.EnvGoogleCredentials: string(account), "GCE_METADATA_HOST": tokens.Listener.Addr().String(),
	}}
	s.Start(t, func() error {
		reply, err := http.Post(s.Endpoint+"/storage/v1/b", "application/json", strings.NewReader(`{"name":"`+storetest.Bucket+`"}`))
		if err != nil {
			return err
		}
		return reply.Body.Close()
	}, program, "-scheme", "http", "-host", "127.0.0.1", "-port", port, "-backend", "memory", "-external-url", s.Endpoint)
	contract(location{t: t, url: s.URL("contract"), env: s.Env})
}
