package snapshot

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/reactor"
)

// Check reads a whole snapshot, so that an unusable one is found before the old data is given up. It
// calls library to check whether a function library can be loaded, and then keep, unless that is nil,
// with each record, which is valid until keep returns. Check ends early with ctx, or when keep fails.
// Any goroutine may call it.
func Check(ctx context.Context, snapshot io.Reader, databases int, library func(source string) error, keep func(*rdb.Record) error) error {
	r := rdb.NewReader(snapshot)
	r.CutLongStrings()
	var rec rdb.Record // one for all: keep makes it escape to the heap
	for {
		var err error
		rec, err = r.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("check snapshot: %w", err)
		case ctx.Err() != nil:
			return fmt.Errorf("check snapshot: %w", context.Cause(ctx))
		case rec.Kind == rdb.KindEntry && rec.DB >= databases:
			return fmt.Errorf("check snapshot: key %s is in database %d: %w", rdb.KeyHint(rec.Key), rec.DB, noSuchDB(databases))
		case rec.Kind == rdb.KindFunction:
			if err := library(string(rec.Value.Data)); err != nil {
				return fmt.Errorf("check snapshot: function library: %w", err)
			}
		}
		if keep != nil {
			if err := keep(&rec); err != nil {
				return err
			}
		}
	}
}

// arrival checks a snapshot while it arrives, so that the server refuses an unusable one as
// early as possible. One goroutine calls Write and end.
type arrival struct {
	pipe   *io.PipeWriter
	cancel context.CancelFunc
	result chan error // gets one value
}

// startArrival begins a check. As soon as check finds that the snapshot cannot be loaded,
// failed is called on another goroutine, while bytes may still come.
func startArrival(ctx context.Context, check func(context.Context, io.Reader) error, failed func(error)) *arrival {
	ctx, cancel := context.WithCancel(ctx)
	r, w := io.Pipe()
	a := &arrival{pipe: w, cancel: cancel, result: make(chan error, 1)}
	// The check may wait for bytes that will not come.
	context.AfterFunc(ctx, func() { r.CloseWithError(context.Cause(ctx)) })
	go func() {
		reactor.GiveWay()
		err := check(ctx, r)
		r.CloseWithError(err) // without an error: bytes behind the end do not matter
		if err != nil {
			failed(err)
		}
		a.result <- err
	}()
	return a
}

// Write hands bytes to the check. It returns why the snapshot cannot be loaded, as soon
// as that is known.
func (a *arrival) Write(p []byte) (int, error) {
	n, err := a.pipe.Write(p)
	if errors.Is(err, io.ErrClosedPipe) {
		return len(p), nil
	}
	return n, err
}

// end ends the input of the check, and waits for the result.
func (a *arrival) end() error {
	_ = a.pipe.Close() // never fails
	err := <-a.result
	a.cancel()
	return err
}

// noSuchDB is the error for a key beyond the server's number of databases.
func noSuchDB(databases int) error {
	if databases == 1 {
		return fmt.Errorf("%w (a shard has only database 0: move the keys there on a server without lockstep-slots. For other servers, see the directive databases)", errNoSuchDB)
	}
	return fmt.Errorf("%w (0 to %d; see the directive databases)", errNoSuchDB, databases-1)
}
