package trial

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/uplink"
	"github.com/lockstep-db/lockstep/internal/keycopy"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// Permissions are the ACL rules that the source's user needs.
const Permissions = "+ping +replconf +psync +info +command|info"

// Options configure a trial.
type Options struct {
	Source control.Source
	TLS    *tls.Config   // for a Source with TLS
	For    time.Duration // how long to follow the source once the first snapshot has arrived
	uplink.Consent
	Scratch string // a directory; empty: the system's
	Keep    bool   // leave the recording in Scratch, as an archive

	// Interrupts has each Ctrl-C. While the trial follows the source, one ends the recording early; at any other time it
	// ends the trial.
	Interrupts <-chan os.Signal
	Progress   io.Writer

	// Patience is how long the source may be out of reach; 0 is a minute, the default repl-timeout.
	Patience time.Duration
	// Space measures the machine; nil is MeasureSpace.
	Space func(scratch string) (Space, error)
}

// trial is the state of Run.
type trial struct {
	Options
	source   *source
	progress *progress
	report   Report

	following atomic.Bool // the trial is in step 2, and nobody has ended that
	finish    chan string // gets the reason from whoever has cleared following
}

// Run makes a trial. Whatever happens, it returns a report, and has closed its connections and files.
func Run(ctx context.Context, o Options) Report {
	o.Scratch, o.Patience = cmp.Or(o.Scratch, os.TempDir()), cmp.Or(o.Patience, uplink.SilenceTimeout)
	if o.Space == nil {
		o.Space = MeasureSpace
	}
	t := &trial{Options: o, progress: &progress{out: o.Progress}, finish: make(chan string, 1)}
	t.report = Report{Version: instance.Version, Source: SourceReport{Address: o.Source.Address, User: o.Source.User}}

	ctx, abort := context.WithCancelCause(ctx)
	var helpers sync.WaitGroup
	defer helpers.Wait()
	defer abort(nil)
	helpers.Go(func() { t.progress.run(ctx) })
	helpers.Go(func() { t.heedInterrupts(ctx, abort) })
	t.source = newSource(ctx, o)
	defer t.source.close()

	if err := t.steps(ctx); err != nil {
		if ctx.Err() != nil {
			err = errInterrupted
		}
		t.report.Cause = causeOf(err, o.Source)
	}
	t.report.Verdict = t.report.verdict()
	return t.report
}

func (t *trial) heedInterrupts(ctx context.Context, abort context.CancelCauseFunc) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.Interrupts:
			if !t.finishEarly("you pressed Ctrl-C") {
				abort(errInterrupted)
			}
		}
	}
}

// finishEarly goes on to the second snapshot, and reports whether the trial was following the source.
func (t *trial) finishEarly(why string) bool {
	wasFollowing := t.following.Swap(false)
	if wasFollowing {
		t.finish <- why
	}
	return wasFollowing
}

func (t *trial) steps(ctx context.Context) error {
	before, err := t.examine(ctx)
	if err != nil {
		return err
	}
	r, err := newRecording(t.Scratch)
	if err != nil {
		return err
	}
	defer r.close()
	t.progress.say("The source is %s. The trial writes nothing there.", t.report.Source)
	t.progress.say("The source makes two snapshots, now and in %v, and usually forks for each.", t.For)
	if !before.replica {
		t.progress.say("A fork pauses a primary's clients briefly, so a replica is the better source.")
	}
	err = t.record(ctx, r, before)
	t.source.close()
	if refusal, unsupported := errors.AsType[*rdb.UnsupportedTypeError](err); unsupported {
		// Nothing could be compared, so neither the wait nor a second snapshot would tell more.
		t.report.RefusedSnapshot = &Refusal{Detail: refusal.Error()}
		_, err = t.readSnapshot(ctx, "Listing what Lockstep cannot take", &r.first, nothingToCompare{})
		return err
	}
	if err != nil {
		return err
	}
	if t.Keep {
		t.keep(ctx, r)
	}
	return t.replayAndCompare(ctx, r)
}

// examine finds all that speaks against a trial before the source pays for a snapshot.
func (t *trial) examine(ctx context.Context) (sourceState, error) {
	state, err := t.source.look(ctx)
	if err != nil {
		return state, err
	}
	t.report.describeSource(state)
	if err := state.unfit(t.Options); err != nil {
		return state, err
	}
	if err := t.checkCommands(ctx); err != nil {
		return state, err
	}
	space, err := t.Space(t.Scratch)
	if err != nil {
		return state, scratchFailure(err)
	}
	return state, space.tooSmallFor(state.dataBytes)
}

func (t *trial) checkCommands(ctx context.Context) error {
	found, err := keycopy.CheckCommands(ctx, t.source.options)
	if err != nil {
		return err
	}
	if len(found.Unchecked) > 0 {
		return &Cause{Problem: "the source does not say which commands are in use", Remedy: grantPermissions, Detail: found.Unchecked[0]}
	}
	t.report.noteCommands(found)
	t.report.Needs, err = keycopy.ReadNeeds(ctx, t.source.options)
	return err
}
