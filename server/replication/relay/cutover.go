package relay

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/origin"
	"github.com/lockstep-db/lockstep/server/replication/standby"
)

// BeginCutover calls answer once, unless the server exits first, which ends alive.
func (r *Relay) BeginCutover(alive context.Context, request instance.CutoverRequest, answer func(*instance.Error)) {
	f := r.followed
	if err := r.core.BeginCutover(request); err != nil {
		answer(err)
		return
	}
	if request.Mode == instance.CutoverLeave {
		answer(r.endCutover(f, request, "it was left as it is", nil))
		return
	}
	ctx, cancel := context.WithCancel(alive)
	f.cutover = cancel
	r.log.Noticef("Cutover: leaving %s", f.login.Address)
	leave := func() (string, error) { return r.cutOver(alive, ctx, f.login, request) }
	if f.settings.Standby != nil {
		leave = func() (string, error) { return r.drainSource(ctx, f.login, request) }
	}
	r.work.Go(func() {
		remark, err := leave()
		r.host.Post(func() { answer(r.endCutover(f, request, remark, err)) })
	})
}

// cutOver returns when the cluster has everything of the origin, and nothing more will come.
func (r *Relay) cutOver(alive, ctx context.Context, login origin.Login, request instance.CutoverRequest) (remark string, err error) {
	peer, err := origin.Dial(alive, login) // the connection outlasts the cutover, so that a failed one can be undone
	if err != nil {
		return "", err
	}
	defer peer.Close()
	c := origin.Cutover{
		Reach: r.reachPosition, Patience: time.Duration(request.TimeoutMillis) * time.Millisecond,
		Successor: [2]string{request.Successor.Host, fmt.Sprint(request.Successor.Port)},
	}
	if request.Mode == instance.CutoverStop {
		return peer.Stop(ctx, c)
	}
	at, _, err := peer.Position()
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, c.Patience)
	defer cancel()
	return "it still takes writes, which nobody else gets", r.reachPosition(ctx, at)
}

// drainSource is cutOver for a standby, which changes nothing at its source.
func (r *Relay) drainSource(ctx context.Context, login origin.Login, request instance.CutoverRequest) (remark string, err error) {
	peer, err := origin.Dial(ctx, login)
	if err != nil {
		return "", err
	}
	defer peer.Close()
	source, err := standby.Ask(peer)
	if err != nil {
		return "", err
	}
	if !source.Demoted {
		return "", errors.New("the source has not stopped its writes")
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(request.TimeoutMillis)*time.Millisecond)
	defer cancel()
	return "it is a standby", r.reachPosition(ctx, origin.Position{ID: source.Stream.ID, Offset: source.Offset})
}

// reachPosition waits until this instance and its replicas have applied the stream up to a position.
// It runs on its own goroutine.
func (r *Relay) reachPosition(ctx context.Context, want origin.Position) error {
	var short error // at the last look
	for {
		looked := make(chan error, 1)
		if !r.host.Post(func() { looked <- r.core.ShortOf(want.ID, want.Offset) }) {
			return errors.New("the server ends")
		}
		select {
		case short = <-looked:
		case <-ctx.Done():
			if short == nil {
				return fmt.Errorf("the server was too busy to tell how far it is: %w", ctx.Err())
			}
		}
		if short == nil {
			return nil
		}
		select {
		case <-time.After(commit.HandoverPoll):
		case <-ctx.Done():
			return fmt.Errorf("%s is at byte %d of its stream, and %w in time", shortID(want.ID), want.Offset, short)
		}
	}
}

// shortID is enough of a replication ID to recognize it.
func shortID(id string) string { return id[:min(8, len(id))] }

// endCutover handles the end of a cutover: this instance has everything, or failure says why not.
func (r *Relay) endCutover(f *followed, request instance.CutoverRequest, remark string, failure error) *instance.Error {
	if f.cutover != nil {
		f.cutover()
		f.cutover = nil
	}
	err := r.core.EndCutover(request.Epoch, failure)
	if err == nil {
		f.state.Left, f.state.Remark = true, remark
		f.state.Standby.Drained = f.settings.Standby != nil && request.Mode != instance.CutoverLeave
	}
	return err
}
