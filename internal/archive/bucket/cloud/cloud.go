package cloud

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"sync/atomic"

	"gocloud.dev/blob"
	"gocloud.dev/gcerrors"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
)

const contentType = "application/octet-stream"

// cloud is a Bucket in an object store.
type cloud struct {
	prefix    string // empty, or ends with a slash
	transport *http.Transport
	log       *slog.Logger
	driver    atomic.Pointer[driver]
	useRegion func(region string) error // replaces the driver; nil except for S3
	unordered atomic.Bool               // a listing has shown that the store does not list by key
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
	for listed, err := range c.List(ctx, bucket.Query{Folder: key}) {
		if err != nil || listed == key {
			return false
		}
	}
	return true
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
