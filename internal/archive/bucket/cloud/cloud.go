package cloud

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	"gocloud.dev/blob"
	"gocloud.dev/gcerrors"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
)

const (
	pageSize    = 1000
	contentType = "application/octet-stream"
)

// cloud is a Bucket in an object store.
type cloud struct {
	prefix    string // empty, or ends with a slash
	transport *http.Transport
	log       *slog.Logger
	driver    atomic.Pointer[driver]
	useRegion func(region string) error // replaces the driver; nil except for S3
}

// driver is what differs between the stores.
type driver struct {
	*blob.Bucket
	create func(ctx context.Context, key string, data []byte) error
	// startAt asks for a listing to begin near a key. A store that ignores it is only slower.
	startAt func(as func(any) bool, key string)
}

func (c *cloud) Put(ctx context.Context, key string, data []byte) error {
	return c.do(ctx, "upload "+key, func(ctx context.Context, d *driver) error {
		err := d.create(ctx, c.prefix+key, data)
		if gcerrors.Code(err) == gcerrors.FailedPrecondition {
			return bucket.ErrExists
		}
		return err
	})
}

func (c *cloud) Get(ctx context.Context, key string) (data []byte, err error) {
	err = c.do(ctx, "download "+key, func(ctx context.Context, d *driver) error {
		r, err := d.NewReader(ctx, c.prefix+key, nil)
		if s3Code(err) == "InvalidObjectState" || isOfflineInAzure(err) {
			return bucket.ErrOffline
		}
		if err != nil {
			return err
		}
		defer r.Close()
		data, err = bucket.ReadObject(key, r, r.Size())
		return err
	})
	if c.confirmsAbsence(ctx, key, err) {
		return nil, fmt.Errorf("download %s: %w", key, bucket.ErrNotFound)
	}
	return data, err
}

// confirmsAbsence checks a driver's NotFound by a listing, because the drivers also
// use that code for a failed DNS look-up, a missing permission and a redirect.
func (c *cloud) confirmsAbsence(ctx context.Context, key string, err error) bool {
	if gcerrors.Code(err) != gcerrors.NotFound {
		return false
	}
	for first, err := range c.list(ctx, bucket.Query{Folder: key, Limit: 1}, "") {
		return err == nil && first != key
	}
	return true
}

func (c *cloud) List(ctx context.Context, q bucket.Query) iter.Seq2[string, error] {
	return c.list(ctx, q, "")
}

func (c *cloud) Folders(ctx context.Context, folder string) (names []string, _ error) {
	for key, err := range c.list(ctx, bucket.Query{Folder: folder}, "/") {
		if err != nil {
			return nil, err
		}
		if name, isFolder := strings.CutSuffix(strings.TrimPrefix(key, folder), "/"); isFolder {
			names = append(names, name)
		}
	}
	return names, nil
}

func (c *cloud) list(ctx context.Context, q bucket.Query, delimiter string) iter.Seq2[string, error] {
	options := &blob.ListOptions{Prefix: c.prefix + q.Folder, Delimiter: delimiter, BeforeList: func(as func(any) bool) error {
		if q.After != "" {
			c.driver.Load().startAt(as, c.prefix+q.After)
		}
		return nil
	}}
	return func(yield func(string, error) bool) {
		size, n := min(cmp.Or(q.Limit, pageSize), pageSize), 0
		for token := blob.FirstPageToken; len(token) > 0; size = pageSize {
			var page []*blob.ListObject
			this := token
			err := c.do(ctx, "list /"+options.Prefix, func(ctx context.Context, d *driver) (err error) {
				page, token, err = d.ListPage(ctx, this, size, options)
				return err
			})
			if err != nil {
				yield("", err)
				return
			}
			// S3 lists by key, but rclone 1.73 by age, in which parts that are uploaded in parallel overtake each other.
			slices.SortFunc(page, func(a, b *blob.ListObject) int { return strings.Compare(a.Key, b.Key) })
			for _, object := range page {
				key := strings.TrimPrefix(object.Key, c.prefix)
				if key <= q.After {
					continue
				}
				if n++; q.Before != "" && key >= q.Before || !yield(key, nil) || n == q.Limit {
					return
				}
			}
		}
	}
}

func (c *cloud) Delete(ctx context.Context, key string) error {
	err := c.do(ctx, "delete "+key, func(ctx context.Context, d *driver) error { return d.Delete(ctx, c.prefix+key) })
	if c.confirmsAbsence(ctx, key, err) {
		return nil
	}
	return err
}

func (c *cloud) Close() error {
	c.transport.CloseIdleConnections()
	return c.driver.Load().Close()
}
