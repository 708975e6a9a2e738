package bucket

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"gocloud.dev/blob"
	"gocloud.dev/gcerrors"
)

const (
	// requestTimeout ends a request to a store that hangs. It allows 8 MiB at 70 kB/s.
	requestTimeout = 2 * time.Minute
	pageSize       = 1000
	contentType    = "application/octet-stream"
)

// cloud is a Bucket in an object store.
type cloud struct {
	blobs     *blob.Bucket
	prefix    string // empty, or ends with a slash
	transport *http.Transport
	create    func(ctx context.Context, key string, data []byte) error
}

func (c *cloud) Put(ctx context.Context, key string, data []byte) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	err := c.create(ctx, c.prefix+key, data)
	if gcerrors.Code(err) == gcerrors.FailedPrecondition {
		err = ErrExists
	}
	if err != nil {
		return fmt.Errorf("upload %s: %w", key, err)
	}
	return nil
}

func (c *cloud) Get(ctx context.Context, key string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	r, err := c.blobs.NewReader(ctx, c.prefix+key, nil)
	if err != nil {
		if c.confirmsAbsence(ctx, key, err) {
			err = ErrNotFound
		}
		return nil, fmt.Errorf("download %s: %w", key, err)
	}
	defer r.Close()
	return readObject(key, r, r.Size())
}

// confirmsAbsence checks a driver's NotFound by a listing, because the drivers also
// use that code for a failed DNS look-up, a missing permission and a redirect.
func (c *cloud) confirmsAbsence(ctx context.Context, key string, err error) bool {
	if gcerrors.Code(err) != gcerrors.NotFound {
		return false
	}
	found, _, err := c.blobs.ListPage(ctx, blob.FirstPageToken, 1, &blob.ListOptions{Prefix: c.prefix + key})
	return err == nil && (len(found) == 0 || found[0].Key != c.prefix+key)
}

func readObject(key string, r io.Reader, size int64) ([]byte, error) {
	if size < 0 || size > MaxObject {
		return nil, fmt.Errorf("read %s: %w", key, ErrTooLarge)
	}
	data := make([]byte, size)
	if _, err := io.ReadFull(r, data); err != nil {
		return nil, fmt.Errorf("read %s: %w", key, err)
	}
	return data, nil
}

func (c *cloud) List(ctx context.Context, folder string, visit func(string) error) error {
	return c.list(ctx, &blob.ListOptions{Prefix: c.prefix + folder}, visit)
}

func (c *cloud) Folders(ctx context.Context) (names []string, err error) {
	err = c.list(ctx, &blob.ListOptions{Prefix: c.prefix, Delimiter: "/"}, func(key string) error {
		if name, isFolder := strings.CutSuffix(key, "/"); isFolder {
			names = append(names, name)
		}
		return nil
	})
	return names, err
}

func (c *cloud) list(ctx context.Context, options *blob.ListOptions, visit func(string) error) error {
	for token := blob.FirstPageToken; len(token) > 0; {
		request, cancel := context.WithTimeout(ctx, requestTimeout)
		page, next, err := c.blobs.ListPage(request, token, pageSize, options)
		cancel()
		if err != nil {
			return fmt.Errorf("list /%s: %w", options.Prefix, err)
		}
		for _, object := range page {
			if err := visit(strings.TrimPrefix(object.Key, c.prefix)); err != nil {
				return err
			}
		}
		token = next
	}
	return nil
}

func (c *cloud) Delete(ctx context.Context, key string) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if err := c.blobs.Delete(ctx, c.prefix+key); err != nil && !c.confirmsAbsence(ctx, key, err) {
		return fmt.Errorf("delete %s: %w", key, err)
	}
	return nil
}

func (c *cloud) Close() error {
	c.transport.CloseIdleConnections()
	return c.blobs.Close()
}
