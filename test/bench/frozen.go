package main

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/test/chaos"
)

const (
	frozenLease   = time.Second
	frozenWriters = 5   // at each primary
	frozenWrites  = 200 // that each of them gets through before the next step
)

// measureFrozen counts the acknowledged writes that are lost in quorum mode when a primary is
// stopped, is replaced, and wakes up among its clients.
func measureFrozen(cfg config, r *report) error {
	c, err := startCluster(cfg.programs[0].fsync("everysec"), 3, frozenLease)
	defer c.stop()
	if err != nil {
		return fmt.Errorf("start a cluster: %w", err)
	}
	f := &freezer{cluster: c, primary: c.members[0], epoch: 1}
	for range cfg.rounds {
		if err := f.round(); err != nil {
			return fmt.Errorf("replace a frozen primary: %w", err)
		}
	}
	acknowledged, lost := 0, 0
	for _, h := range f.histories {
		missing, err := h.Lost(context.Background(), loopback(f.primary.port))
		if err != nil {
			return err
		}
		acknowledged, lost = acknowledged+len(h.Acked), lost+len(missing)
	}
	r.rows = append(r.rows, row{name: "a frozen primary in quorum mode: acknowledged writes that are lost", ours: float64(lost), none: true})
	r.notes = append(r.notes, fmt.Sprintf("The primary of three instances was frozen %d times (SIGSTOP, failover, SIGCONT), with %d writers at the old and at the new one each. All %d acknowledged writes were looked up at the end.",
		cfg.rounds, frozenWriters, acknowledged))
	return nil
}

// freezer freezes one primary of a cluster after the other.
type freezer struct {
	*cluster
	primary   *node
	epoch     uint64
	histories []chaos.History // of the writers that have ended
}

func (f *freezer) round() error {
	old := f.primary
	atOld := f.startWriters("old")
	defer f.stopWriters(atOld)
	if err := awaitWrites(atOld); err != nil {
		return err
	}
	if err := errors.Join(old.cmd.Process.Signal(syscall.SIGSTOP), f.failOver()); err != nil {
		return err
	}
	atNew := f.startWriters("new")
	defer f.stopWriters(atNew)
	// The old primary wakes up, and for a while nobody tells it that it was replaced.
	if err := errors.Join(awaitWrites(atNew), old.cmd.Process.Signal(syscall.SIGCONT), awaitWrites(atNew)); err != nil {
		return err
	}
	return f.follow(old, f.primary, f.epoch)
}

// failOver fences the two replicas, and promotes the one that has more.
func (f *freezer) failOver() error {
	f.epoch++
	var replicas []*node
	offsets := map[*node]int64{}
	for _, m := range f.members {
		if m == f.primary {
			continue
		}
		if _, err := m.api.Fence(context.Background(), instance.FenceRequest{Epoch: f.epoch}); err != nil {
			return err
		}
		st, err := m.await("is fenced", func(st *instance.Status) bool { return st.ObeyedEpoch >= f.epoch && st.Offset != nil })
		if err != nil {
			return err
		}
		replicas, offsets[m] = append(replicas, m), *st.Offset
	}
	best, other := replicas[0], replicas[1]
	if offsets[other] > offsets[best] {
		best, other = other, best
	}
	time.Sleep(f.lease) // the old primary may take writes until then
	f.primary = best
	return errors.Join(f.promote(best, f.epoch), f.follow(other, best, f.epoch))
}

// startWriters starts writers that stay at the present primary, and outwait its freeze.
func (f *freezer) startWriters(side string) (writers []*chaos.Writer) {
	for i := range frozenWriters {
		options := chaos.Options{Prefix: fmt.Sprintf("%s:%d:%d", side, f.epoch, i), Pinned: true, Timeout: 20 * f.lease}
		writers = append(writers, chaos.Start(context.Background(), loopback(f.primary.port), options))
	}
	return writers
}

func (f *freezer) stopWriters(writers []*chaos.Writer) {
	for _, w := range writers {
		f.histories = append(f.histories, w.Stop())
	}
}

// awaitWrites waits until each writer has got some more writes through.
func awaitWrites(writers []*chaos.Writer) error {
	for _, w := range writers {
		want := w.Acknowledged() + frozenWrites
		if !eventually(func() bool { return w.Acknowledged() >= want }) {
			return errors.New("the primary acknowledges no writes")
		}
	}
	return nil
}
