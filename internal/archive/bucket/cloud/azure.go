//go:build !s3only

package cloud

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob"
	azureobject "github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/blob"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/bloberror"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"
	"gocloud.dev/blob"
	"gocloud.dev/blob/azureblob"

	"github.com/lockstep-db/lockstep/internal/archive/control"
)

func (c *cloud) openAzure(ctx context.Context, u *url.URL, o Options) error {
	client, err := c.azureClient(u)
	if err != nil {
		return err
	}
	encrypt := func(as func(any) bool) error {
		var upload *azblob.UploadStreamOptions
		if o.EncryptionKey != "" && as(&upload) {
			upload.CPKScopeInfo = &azureobject.CPKScopeInfo{EncryptionScope: &o.EncryptionKey}
		}
		return nil
	}
	blobs, err := azureblob.OpenBucket(ctx, client, nil)
	create := func(ctx context.Context, key string, data []byte) error {
		// With a block larger than the object, the SDK sends a single request.
		return blobs.WriteAll(ctx, key, data, &blob.WriterOptions{
			IfNotExist: true, ContentType: contentType, BufferSize: len(data) + 1, MaxConcurrency: 1, BeforeWrite: encrypt,
		})
	}
	c.driver.Store(&driver{blobs, create, startAzure})
	return err
}

func startAzure(as func(any) bool, key string) {
	var options *container.ListBlobsHierarchyOptions
	if as(&options) && (options.Marker == nil || *options.Marker == "") {
		options.StartFrom = &key
	}
}

// isOfflineInAzure reports whether a download has failed because the object is in the archive tier.
func isOfflineInAzure(err error) bool {
	return bloberror.HasCode(err, bloberror.BlobArchived, bloberror.BlobBeingRehydrated)
}

func (c *cloud) azureClient(u *url.URL) (*container.Client, error) {
	account := cmp.Or(u.Query().Get("account"), os.Getenv(control.EnvAzureAccount))
	if account == "" {
		return nil, fmt.Errorf("no storage account: add ?account=NAME, or set %s", control.EnvAzureAccount)
	}
	service := cmp.Or(u.Query().Get("endpoint"), "https://"+account+".blob.core.windows.net")
	address := strings.TrimSuffix(service, "/") + "/" + u.Host
	options := &container.ClientOptions{}
	options.Transport, options.Telemetry.Disabled = &http.Client{Transport: watched(c.transport.RoundTrip)}, true

	if key := os.Getenv(control.EnvAzureKey); key != "" {
		credential, err := container.NewSharedKeyCredential(account, key)
		if err != nil {
			return nil, fmt.Errorf("use %s: %w", control.EnvAzureKey, err)
		}
		return container.NewClientWithSharedKeyCredential(address, credential, options)
	}
	if token := os.Getenv(control.EnvAzureSASToken); token != "" {
		options.Transport = &http.Client{Transport: sasTransport{strings.TrimPrefix(token, "?"), watched(c.transport.RoundTrip)}}
		return container.NewClientWithNoCredential(address, options)
	}
	identity, err := azidentity.NewDefaultAzureCredential(&azidentity.DefaultAzureCredentialOptions{ClientOptions: options.ClientOptions})
	if err != nil {
		return nil, err
	}
	return container.NewClient(address, identity, options)
}

// sasTransport adds the token below the HTTP client, whose errors quote the URL and
// end up in logs and in the cluster's status.
type sasTransport struct {
	token string
	next  http.RoundTripper
}

func (t sasTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Response == nil { // a redirect may lead to another host
		r = r.Clone(r.Context())
		r.URL.RawQuery = strings.TrimPrefix(r.URL.RawQuery+"&"+t.token, "&")
	}
	return t.next.RoundTrip(r)
}
