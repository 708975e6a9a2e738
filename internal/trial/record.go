package trial

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/uplink"
	"github.com/lockstep-db/lockstep/internal/human"
)

// record returns nil only if the stream leads from the first snapshot to the second without a gap.
//
// The stream has a connection of its own from the start. On a replica's single connection, the source would have to
// buffer all writes for as long as the first snapshot takes.
func (t *trial) record(ctx context.Context, r *recording, before sourceState) (err error) {
	ctx, fail := context.WithCancelCause(ctx)
	var workers sync.WaitGroup
	defer func() {
		fail(err)
		workers.Wait()
		if err != nil {
			err = context.Cause(ctx) // a worker's failure comes first, and closes the connections
		}
	}()
	// This connection is made in advance, because a busy source's backlog has the snapshot's offset only for a moment.
	streamLink, err := t.source.dial(ctx)
	if err != nil {
		return err
	}
	defer streamLink.Close()
	f := &follower{source: t.source, file: &r.stream, patience: t.Patience, reached: make(chan struct{})}
	r.first.keys = before.keys
	err = t.takeSnapshot(ctx, "1/5 The first snapshot", &r.first, func() {
		f.received = r.first.position
		workers.Go(func() {
			if err := f.run(ctx, streamLink); err != nil {
				fail(err)
			}
		})
		workers.Go(func() { fail(t.watch(ctx, f, r, before)) })
	})
	if err != nil {
		return err
	}
	if err := r.first.findUnsupported(ctx); err != nil {
		return err
	}
	if err := t.follow(ctx, r); err != nil {
		return err
	}
	if err := t.lookAgain(ctx, f, r); err != nil {
		return err
	}
	err = t.takeSnapshot(ctx, "3/5 The second snapshot", &r.second, func() { f.stopAt(t.goalBehind(ctx, r.second.position)) })
	if err != nil {
		return err
	}
	select {
	case <-f.reached:
		r.arrivals = f.arrivals
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(t.Patience):
		return errOtherHistory
	}
	if r.second.offset < r.first.offset {
		return errOtherHistory
	}
	t.report.Followed = &Followed{Seconds: r.second.began.Sub(r.first.began).Seconds(), From: r.first.offset, To: r.second.offset}
	return nil
}

// flushBytes is enough for any spelling of FLUSHDB or FLUSHALL.
const flushBytes = 64

// goalBehind is where the recording ends: at the second snapshot, or a little later if the source may be in the middle of a flush.
// See comparison.allowFlush.
func (t *trial) goalBehind(ctx context.Context, second position) position {
	state, err := t.source.look(ctx)
	if err != nil || state.id != second.id {
		return second
	}
	return position{second.id, max(second.offset, min(state.readOffset, second.offset+flushBytes))}
}

// takeSnapshot calls begun as soon as the snapshot has its position.
func (t *trial) takeSnapshot(ctx context.Context, step string, s *recordedSnapshot, begun func()) error {
	t.progress.begin(step, func() string {
		if received := s.size.Load(); received > 0 {
			return human.ShortBytes(received) + " received"
		}
		return "waiting for the source"
	})
	link, err := t.source.dial(ctx)
	if err != nil {
		return err
	}
	defer link.Close()
	if s.id, s.offset, err = link.AskForSnapshot(); err != nil {
		return err
	}
	s.began = time.Now()
	t.report.Source.Snapshots++
	begun()
	err = link.CopySnapshot(s)
	if _, explained := errors.AsType[*Cause](err); err != nil && !explained {
		return &Cause{Problem: "a snapshot broke off", Remedy: "See the source's log for the reason, and try again", Detail: err.Error()}
	}
	return err
}

// follow waits while the stream is recorded.
func (t *trial) follow(ctx context.Context, r *recording) error {
	began := time.Now()
	t.following.Store(true)
	defer t.following.Store(false)
	t.progress.begin(fmt.Sprintf("2/5 Following the writes for %v; Ctrl-C ends this step early", t.For), func() string {
		return fmt.Sprintf("%v of %v, %s of stream", time.Since(began).Round(time.Second), t.For, human.ShortBytes(r.stream.size.Load()))
	})
	select {
	case <-ctx.Done():
	case <-time.After(t.For):
	case t.report.EndedEarly = <-t.finish:
	}
	return ctx.Err()
}

// lookAgain notes the source's state at the end. It waits for a source that is out of reach or loading, as the stream does.
func (t *trial) lookAgain(ctx context.Context, f *follower, r *recording) error {
	return persist(ctx, t.Patience, func() error {
		state, err := t.source.look(ctx)
		switch {
		case err != nil:
			return err
		case state.lacksData:
			return errNotReady
		case !f.follows(state.id): // the follower has yet to find out what has happened, and a snapshot might be in vain
			return errNotReady
		}
		t.report.describeSource(state)
		r.second.keys = state.keys
		return t.checkCommands(ctx)
	})
}

// retryInterval is short, because the backlog moves on meanwhile.
const retryInterval = 100 * time.Millisecond

// persist repeats an attempt until it succeeds, fails with a Cause, or has failed for too long.
func persist(ctx context.Context, patience time.Duration, attempt func() error) error {
	for began := time.Now(); ; {
		err := attempt()
		_, final := errors.AsType[*Cause](err)
		switch {
		case err == nil || final:
			return err
		case errors.Is(err, uplink.ErrFullResync):
			return errBacklog
		case time.Since(began) >= patience:
			return &Cause{Problem: fmt.Sprintf("the source was unavailable for %v", patience), Remedy: tryAgain, Detail: err.Error()}
		case !sleep(ctx, retryInterval):
			return ctx.Err()
		}
	}
}

// sleep reports false if ctx has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
