package trial

import (
	"context"
	"errors"
	"io"
	"os"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/uplink"
)

const (
	// ackInterval is that of a replica. It is also how exactly a kept archive knows the time of a write.
	ackInterval = time.Second
	// readTimeout is how soon the follower of an idle source notices that it has reached its goal.
	readTimeout = 50 * time.Millisecond
)

// follower appends the stream to a file, through broken links and failovers, and never asks for a snapshot.
// The source accepts PSYNC only for a history that it shares, so the whole file belongs to the history received.id.
type follower struct {
	source   *source
	file     io.Writer
	patience time.Duration
	reached  chan struct{}  // closed when the file has the stream up to goal
	arrivals []archive.Mark // owned by run until then

	mu       sync.Mutex // guards what follows
	received position
	goal     position // zero until the second snapshot begins
}

func (f *follower) stopAt(goal position) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.goal = goal
}

func (f *follower) position() (received position, atGoal bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.received, f.received.id == f.goal.id && f.received.offset >= f.goal.offset
}

func (f *follower) advance(id string, bytes int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.received = position{id, f.received.offset + int64(bytes)}
}

func (f *follower) follows(id string) bool {
	received, _ := f.position()
	return received.id == id
}

// lagBehind is how many bytes a source at that position holds for the follower.
func (f *follower) lagBehind(source position) int64 {
	received, atGoal := f.position()
	if atGoal || received.id != source.id {
		return 0
	}
	return source.offset - received.offset
}

// run follows until the goal, at first on a link that has not sent PSYNC yet.
func (f *follower) run(ctx context.Context, link *uplink.Link) error {
	err := f.resume(link)
	if errors.Is(err, uplink.ErrFullResync) {
		return errBacklog
	}
	for ctx.Err() == nil {
		if err == nil {
			err = f.receive(link)
		}
		link.Close()
		if _, final := errors.AsType[*Cause](err); final {
			return err
		}
		if _, atGoal := f.position(); atGoal {
			close(f.reached)
			return nil
		}
		if link, err = f.reconnect(ctx); err != nil {
			return err
		}
	}
	link.Close()
	return ctx.Err()
}

func (f *follower) reconnect(ctx context.Context) (link *uplink.Link, _ error) {
	err := persist(ctx, f.patience, func() (err error) {
		if link, err = f.source.dial(ctx); err != nil {
			return err
		}
		if err = f.resumeIfPossible(link); err != nil {
			link.Close()
		}
		return err
	})
	return link, err
}

// resumeIfPossible asks INFO first, because a source answers a PSYNC that it cannot continue with a third snapshot.
// It asks on the same link, because the address may lead to another server than before.
func (f *follower) resumeIfPossible(link *uplink.Link) error {
	info, err := link.AskInfo()
	if err != nil {
		return err
	}
	state := parseState(info)
	if state.lacksData {
		return errNotReady
	}
	from, _ := f.position()
	if err := state.cannotContinue(from); err != nil {
		return err
	}
	return f.resume(link)
}

func (f *follower) resume(link *uplink.Link) error {
	from, _ := f.position()
	id, err := link.Continue(from.id, from.offset+1)
	if err == nil {
		f.advance(id, 0)
	}
	return err
}

// receive returns nil at the goal.
func (f *follower) receive(link *uplink.Link) error {
	buffer := make([]byte, 256<<10)
	var acknowledged time.Time
	for heard := time.Now(); ; {
		received, atGoal := f.position()
		if atGoal {
			return nil
		}
		if now := time.Now(); now.Sub(acknowledged) >= ackInterval {
			acknowledged = now
			f.arrivals = append(f.arrivals, archive.Mark{Offset: received.offset, Time: now.UnixMilli()})
			_ = link.Acknowledge(received.offset) // the next read fails too, after what has arrived
		}
		if err := link.Conn.SetReadDeadline(time.Now().Add(readTimeout)); err != nil {
			return err
		}
		n, err := link.In.Read(buffer)
		if n > 0 {
			if _, err := f.file.Write(buffer[:n]); err != nil {
				return err
			}
			heard = time.Now()
			f.advance(received.id, n)
		}
		if err != nil && (!errors.Is(err, os.ErrDeadlineExceeded) || time.Since(heard) > f.patience) {
			return err
		}
	}
}
