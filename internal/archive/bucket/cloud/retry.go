package cloud

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
)

const (
	attempts     = 6
	firstBackoff = 100 * time.Millisecond // doubles, so all attempts span 3 s
	// firstPatience is how long a request may move no byte. With the default interval of
	// 5 s, one upload that hangs leaves the RPO within 10 s. It triples for a slow store.
	firstPatience = 3 * time.Second
	lastPatience  = 27 * time.Second
)

var errStalled = errors.New("the request made no progress")

// do makes one request, and repeats it after a failure that may pass. The SDKs
// would neither notice a stall, nor repeat a request whose reply breaks off.
func (c *cloud) do(ctx context.Context, what string, request func(context.Context, *driver) error) error {
	for n, patience := 1, firstPatience; ; n++ {
		reply, err := attempt(ctx, patience, func(ctx context.Context) error { return request(ctx, c.driver.Load()) })
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil, errors.Is(err, bucket.ErrExists), errors.Is(err, bucket.ErrTooLarge), errors.Is(err, bucket.ErrOffline):
			return fmt.Errorf("%s: %w", what, err)
		case n < attempts && reply.moved() && c.useRegion != nil:
			if err := c.useRegion(reply.region); err != nil {
				return fmt.Errorf("use the bucket's region %q: %w", reply.region, err)
			}
			continue
		case errors.Is(err, errStalled):
			patience *= 3
		}
		if n == attempts || patience > lastPatience || reply.refused() || errors.Is(err, errPlaintext) {
			if code := s3Code(err); code != "" { // the SDK has it at the end of a long text
				what = code + ": " + what
			}
			return fmt.Errorf("%w: %s: %w", bucket.ErrUnreachable, what, err)
		}
		if n == 1 {
			c.log.Warn("repeating a request to the store", "request", what, "error", err)
		}
		select {
		case <-time.After(firstBackoff << (n - 1)):
		case <-ctx.Done():
		}
	}
}

// reply is the head of the store's last response; zero if there was none.
type reply struct {
	status int
	region string
}

func (r reply) moved() bool {
	return r.region != "" && (r.status == http.StatusMovedPermanently || r.status == http.StatusBadRequest)
}

func (r reply) refused() bool {
	return r.status/100 == 4 && r.status != http.StatusRequestTimeout && r.status != http.StatusTooManyRequests
}

// watch travels in a request's context, through the SDK to the transport.
type watch struct {
	progress func()
	abort    func(cause error)
	reply    atomic.Value
}

type watchKey struct{}

// attempt cancels a request that makes no progress for the time of patience.
func attempt(ctx context.Context, patience time.Duration, request func(context.Context) error) (reply, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stall := time.AfterFunc(patience, func() { cancel(errStalled) })
	defer stall.Stop()
	w := &watch{progress: func() { stall.Reset(patience) }, abort: cancel}
	err := request(context.WithValue(ctx, watchKey{}, w))
	if err != nil && errors.Is(context.Cause(ctx), errStalled) {
		// Not wrapped: callers take a cancellation for their own.
		return reply{}, fmt.Errorf("%w for %v (%s)", errStalled, patience, err.Error())
	}
	if cause := context.Cause(ctx); err != nil && errors.Is(cause, errPlaintext) {
		return reply{}, cause
	}
	last, _ := w.reply.Load().(reply)
	return last, err
}

// watched is an HTTP transport, or client, that reports to a request's watch.
type watched func(*http.Request) (*http.Response, error)

func (next watched) Do(r *http.Request) (*http.Response, error) { return next.RoundTrip(r) }

func (next watched) RoundTrip(r *http.Request) (*http.Response, error) {
	w, ok := r.Context().Value(watchKey{}).(*watch)
	if !ok {
		return next(r)
	}
	if r.Body != nil && r.Body != http.NoBody {
		r = r.WithContext(r.Context()) // a copy
		r.Body = watchedBody{r.Body, w}
	}
	w.reply.Store(reply{})
	response, err := next(r)
	if err != nil {
		return nil, err
	}
	w.reply.Store(reply{response.StatusCode, response.Header.Get("X-Amz-Bucket-Region")})
	if response.StatusCode/100 == 2 { // an SDK's own retries are no progress
		response.Body = watchedBody{response.Body, w}
	}
	return response, nil
}

type watchedBody struct {
	io.ReadCloser
	*watch
}

func (b watchedBody) Read(p []byte) (int, error) {
	defer b.progress()
	return b.ReadCloser.Read(p)
}
