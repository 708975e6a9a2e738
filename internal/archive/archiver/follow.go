package archiver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/uplink"
	"github.com/lockstep-db/lockstep/internal/lineage"
	"github.com/lockstep-db/lockstep/server/replication"
)

var errCannotContinue = errors.New("its backlog does not reach the end of the archive")

// answerTimeout is how long a source may be silent while another could be tried.
const answerTimeout = 3 * time.Second

// stallTimeout is how long a source may have to buffer the stream for a slow store.
const stallTimeout = 2 * time.Second

func (a *Archiver) dial(ctx context.Context, source control.Source) (*uplink.Link, error) {
	return uplink.Dialer{TLS: a.SourceTLS, Timeout: answerTimeout, Consent: a.Consent}.Dial(ctx, source)
}

func (a *Archiver) follow(ctx context.Context) {
	defer close(a.uploads)
	for wait := time.Duration(0); sleep(ctx, wait); {
		var sources []control.Source
		var timeline *archive.Timeline
		var at archive.Mark
		a.locked(func() { sources, timeline, at = a.assignment.Sources, a.timeline, a.received })
		if timeline == nil || len(sources) == 0 || a.followAny(ctx, sources, timeline, at) {
			wait = pollInterval / 10 // a new base's offset may soon leave a small backlog
		} else {
			wait = min(wait+pollInterval, time.Second)
		}
	}
}

// followAny follows the first source that can continue, and reports whether there was one.
func (a *Archiver) followAny(ctx context.Context, sources []control.Source, timeline *archive.Timeline, at archive.Mark) bool {
	var failures error
	for _, source := range sources {
		l, s, err := a.resume(ctx, source, timeline, at)
		if err != nil {
			failures = errors.Join(failures, fmt.Errorf("%s: %w", source.Address, err))
			continue
		}
		a.Log.Info("following", "source", source.Address, "id", s.timeline.ID, "offset", s.from)
		a.report(&a.status.SourceError, "replication", nil)
		a.locked(func() { a.status.Source = source.Address })
		err = a.receive(ctx, l, s, sources)
		l.Close()
		a.locked(func() { a.status.Source, a.received, a.writesEnd = "", s.whole, s.writesEnd })
		a.report(&a.status.SourceError, "replication", cmp.Or(ctx.Err(), err))
		if s.hasUnits() {
			a.enqueue(l, s.cut())
		}
		return true
	}
	a.report(&a.status.SourceError, "replication", cmp.Or(ctx.Err(), failures))
	if errors.Is(failures, errCannotContinue) {
		a.Log.Warn("the archive has a gap until the next base", "after", archive.Time(at.Time))
		a.locked(func() { a.timeline = nil })
	}
	return false
}

// resume connects to a source, and begins a timeline if the replication ID has changed.
func (a *Archiver) resume(
	ctx context.Context, source control.Source, t *archive.Timeline, at archive.Mark,
) (_ *uplink.Link, _ *segmenter, err error) {
	l, err := a.dial(ctx, source)
	if err != nil {
		return nil, nil, err
	}
	defer func() {
		if err != nil {
			l.Close()
		}
	}()
	from, err := archive.ResumePoint(l.Info, t, at.Offset)
	if err != nil {
		return nil, nil, err
	}
	step, err := l.PSync(from.ID, from.Offset+1)
	if err != nil {
		return nil, nil, err
	}
	if step.Event != replication.Continue {
		if l.Info != nil && archive.Judge(l.Info, t, at.Offset).Relation == lineage.Unrelated {
			return nil, nil, fmt.Errorf("%w: its history is unrelated to %.12s, which stays restorable", errCannotContinue, t.ID)
		}
		return nil, nil, errCannotContinue
	}
	var writesEnd int64
	a.locked(func() { writesEnd = a.writesEnd })
	if from.Offset < writesEnd {
		a.Log.Warn("the source lacks archived writes, which stay restorable as an abandoned branch",
			"source", archive.Judge(l.Info, t, at.Offset).String(), "history", t.ID, "until", archive.Time(at.Time))
	}
	at.Offset, writesEnd = from.Offset, min(writesEnd, from.Offset)
	if id := cmp.Or(step.ID, from.ID); id != t.ID {
		t = a.beginTimeline(l, id, t.ID, at)
		// An empty segment records the fork at once: until then a restore would include lost writes.
		fork := upload{segment: archive.Segment{Timeline: t, From: at.Offset, To: at.Offset, Time: at.Time}}
		fork.index.IdleBytes = at.Offset - writesEnd
		a.enqueue(l, fork)
	}
	return l, &segmenter{
		timeline: t, interval: a.Interval, buffer: make([]byte, 0, archive.MaxPayload),
		from: at.Offset, whole: at, writesEnd: writesEnd,
		clocked: l.Info != nil && l.Info.Time != 0, scanner: scanner{foreign: l.Info == nil},
	}, nil
}

func (a *Archiver) beginTimeline(l *uplink.Link, id, parent string, at archive.Mark) *archive.Timeline {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.generation++
	a.timeline, a.received = &archive.Timeline{Generation: a.generation, ID: id, Start: at.Offset, Parent: parent}, at
	a.writesEnd = at.Offset
	if l.Info != nil {
		a.timeline.Epoch = l.Info.Epoch
	}
	return a.timeline
}

// receive reads the stream until the link fails, the sources change or ctx ends.
func (a *Archiver) receive(ctx context.Context, l *uplink.Link, s *segmenter, sources []control.Source) error {
	l.Detach() // after ctx has ended, the socket may still hold writes
	var acknowledged, probed time.Time
	heard, running := time.Now(), time.Now()
	for !a.reassigned(sources) {
		stopping := ctx.Err() != nil
		if err := l.Conn.SetReadDeadline(time.Now().Add(pollInterval)); err != nil {
			return err
		}
		n, err := l.In.Read(s.space())
		now := time.Now()
		if n > 0 {
			heard, err = now, s.received(n, now)
		}
		if err != nil && (!errors.Is(err, os.ErrDeadlineExceeded) || now.Sub(heard) > uplink.SilenceTimeout) {
			return fmt.Errorf("receive the stream: %w", err)
		}
		if len(sources) > 1 && !stopping && min(now.Sub(heard), now.Sub(probed)) > answerTimeout {
			if err := a.checkIdle(ctx, l, s.whole.Offset); err != nil {
				return fmt.Errorf("the stream is silent: %w", err)
			}
			probed = now
		}
		if !stopping {
			running = now
		} else if n == 0 || now.Sub(running) > time.Second {
			return nil
		}
		if awaited := a.advance(s); (awaited || s.ready(now)) && !a.enqueue(l, s.cut()) {
			return errors.New("disconnected while the store was behind")
		}
		if now.Sub(acknowledged) >= time.Second {
			acknowledged = now
			_ = l.Acknowledge(s.whole.Offset) // the next read fails too, after what has arrived
		}
	}
	return nil
}

// checkIdle tells a source without writes from one that is lost, since heartbeats can be 10 s apart.
func (a *Archiver) checkIdle(ctx context.Context, l *uplink.Link, received int64) error {
	probe, err := a.dial(ctx, l.Source)
	if err != nil {
		return err
	}
	probe.Close()
	if probe.Info == nil || probe.Info.Offset == received {
		return nil
	}
	if err := l.Conn.SetReadDeadline(time.Now().Add(time.Second)); err != nil {
		return err
	}
	_, err = l.In.Peek(1)
	return err
}

// advance publishes the follower's progress, and reports whether a base waits for what it holds.
func (a *Archiver) advance(s *segmenter) (awaited bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.received, a.buffered = s.whole, s.lastWrite != 0
	if head := a.catalog.Head(); s.lastWrite == 0 && a.unstored == 0 && head != nil && *head == *s.timeline {
		a.storedTime = s.whole.Time
	}
	if awaited = a.wanted > 0 && s.whole.Offset >= a.wanted; awaited {
		a.wanted = 0
	}
	return awaited && s.hasUnits()
}

// enqueue hands a segment to the uploader, and reports whether the link is still open.
func (a *Archiver) enqueue(l *uplink.Link, u upload) bool {
	if u.index.Unsupported != nil {
		a.noteUnsupported(u)
	}
	a.locked(func() {
		a.unstored, a.buffered = a.unstored+1, false
		u.index.NoBaseYet = a.noBaseYet
	})
	hangUp := time.AfterFunc(stallTimeout, func() {
		l.Close()
		a.locked(func() { a.status.Source = "" })
	})
	a.uploads <- u
	return hangUp.Stop()
}
