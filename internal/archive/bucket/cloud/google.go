//go:build !s3only

package cloud

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"cloud.google.com/go/storage"
	"gocloud.dev/blob"
	"gocloud.dev/blob/gcsblob"
	"gocloud.dev/gcp"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/google"
	"google.golang.org/api/option"

	"github.com/lockstep-db/lockstep/internal/archive/control"
)

func (c *cloud) openGoogle(ctx context.Context, u *url.URL, o Options) error {
	// Tokens are refreshed under this context, also for the last upload after SIGTERM.
	ctx = context.WithValue(context.WithoutCancel(ctx), oauth2.HTTPClient, &http.Client{Transport: c.transport, Timeout: time.Minute})
	tokens, err := googleTokens(ctx)
	if err != nil {
		return err
	}
	client, err := gcp.NewHTTPClient(watched(c.transport.RoundTrip), tokens)
	if err != nil {
		return err
	}
	// Without the first option the SDK looks for credentials of its own.
	options := []option.ClientOption{option.WithTokenSource(tokens), option.WithTelemetryDisabled(), storage.WithJSONReads()}
	// With STORAGE_EMULATOR_HOST, the driver would take the default client, which nothing watches or guards.
	options = append(options, option.WithHTTPClient(&client.Client))
	if endpoint := u.Query().Get("endpoint"); endpoint != "" {
		options = append(options, option.WithEndpoint(strings.TrimSuffix(endpoint, "/")+"/storage/v1/"))
	}
	write := &blob.WriterOptions{IfNotExist: true, ContentType: contentType, BeforeWrite: func(as func(any) bool) error {
		var w *storage.Writer
		if as(&w) {
			w.ChunkSize = 0 // one request, without a buffer of 16 MiB
			w.KMSKeyName = o.EncryptionKey
		}
		return nil
	}}
	blobs, err := gcsblob.OpenBucket(ctx, client, u.Host, &gcsblob.Options{ClientOptions: options})
	create := func(ctx context.Context, key string, data []byte) error { return blobs.WriteAll(ctx, key, data, write) }
	c.driver.Store(&driver{blobs, create, startGoogle})
	return err
}

func startGoogle(as func(any) bool, key string) {
	var query *storage.Query
	if as(&query) {
		query.StartOffset = key
	}
}

func googleTokens(ctx context.Context) (oauth2.TokenSource, error) {
	key := os.Getenv(control.EnvGoogleCredentials)
	if key == "" {
		return google.DefaultTokenSource(ctx, storage.ScopeReadWrite)
	}
	account, err := google.JWTConfigFromJSON([]byte(key), storage.ScopeReadWrite)
	if err != nil {
		return nil, fmt.Errorf("%s is not the JSON key of a service account: %w", control.EnvGoogleCredentials, err)
	}
	return account.TokenSource(ctx), nil
}
