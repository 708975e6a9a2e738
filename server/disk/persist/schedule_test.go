package persist

import (
	"errors"
	"io"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/process"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

func TestWhenASaveIsDue(t *testing.T) {
	rules := []config.SaveRule{{Seconds: 3600, Changes: 1}, {Seconds: 60, Changes: 100}}
	for _, row := range []struct {
		name    string
		point   *savePoint
		changes int64
		now     time.Duration
		due     bool
	}{
		{"few changes in a short time", &savePoint{savedAt: time.Hour}, 99, time.Hour + 61*time.Second, false},
		{"many changes in a short time", &savePoint{savedAt: time.Hour}, 100, time.Hour + 61*time.Second, true},
		{"one change in a long time", &savePoint{savedAt: time.Hour}, 1, 2*time.Hour + time.Second, true},
		// The wall clock had gone back by an hour, and there was no save for an hour.
		{"the last save is in the future of the wall clock", &savePoint{savedAt: time.Hour, lastSave: time.Now().Unix() + 3600}, 100, 2 * time.Hour, true},
		{"soon after a failure", &savePoint{failed: true, triedAt: 2 * time.Hour}, 100, 2*time.Hour + time.Second, false},
		{"soon after one that could not keep up", &savePoint{outrun: true, triedAt: 2 * time.Hour}, 100, 2*time.Hour + time.Second, false},
		{"a while after a failure", &savePoint{failed: true, triedAt: 2 * time.Hour}, 100, 2*time.Hour + 6*time.Second, true},
	} {
		t.Run(row.name, func(t *testing.T) {
			if _, due := row.point.due(rules, row.changes, row.now); due != row.due {
				t.Errorf("due is %v", due)
			}
		})
	}
}

// TestNoSaveBeginsWhileADataSetArrives: the old dump, a save and the primary's snapshot
// took three times the data on disk.
func TestNoSaveBeginsWhileADataSetArrives(t *testing.T) {
	p := &halfASnapshot{}
	s := &Saver{}
	s.core = commit.New(commit.Options{Host: p, Logger: silentLogger(t), NewID: func() string { return strings.Repeat("b", 40) }})
	s.node = s.core.Node()
	s.node.Follow(link.Target{Host: "primary"})
	p.readable()
	s.point.scheduled = true
	s.SaveIfDue()
	if !s.point.scheduled || s.Saving() {
		t.Error("a save has begun")
	}
	// A transfer that can never succeed must not keep the old data from the disk.
	p.readable() // it ends in the middle
	p.retry()
	p.readable()
	if s.node.Uplink().Transfer() == nil || s.receivesSnapshot() {
		t.Error("saves wait also after a transfer that has failed")
	}
}

// halfASnapshot is a primary that closes every link in the middle of a snapshot, and the
// host of its replica.
type halfASnapshot struct {
	commit.Host
	readable, retry func()
	reads           int
}

func (*halfASnapshot) Config() *config.Config              { return config.Default() }
func (*halfASnapshot) Loading() bool                       { return false }
func (*halfASnapshot) Changed()                            {}
func (*halfASnapshot) ListeningPort() int                  { return 0 }
func (*halfASnapshot) Now() time.Duration                  { return time.Hour }
func (*halfASnapshot) Close()                              {}
func (*halfASnapshot) Pending() int                        { return 0 }
func (*halfASnapshot) Write(p []byte) (int, syscall.Errno) { return len(p), 0 }
func (*halfASnapshot) SetWritable(func()) error            { return nil }

func (p *halfASnapshot) SetReadable(f func()) error {
	p.readable = f
	return nil
}

func (p *halfASnapshot) Dial(_ link.Target, then func(link.Socket, error)) func() {
	then(p, nil)
	return nil
}

func (p *halfASnapshot) Receive(func(error)) link.Intake { return nothingYet{} }

func (p *halfASnapshot) After(_ time.Duration, f func()) link.Timer {
	p.retry = f
	return &reactor.Timer{}
}

func (p *halfASnapshot) Read(b []byte) (int, syscall.Errno) {
	if p.reads++; p.reads%2 == 0 {
		return 0, 0
	}
	return copy(b, "+PONG\r\n+OK\r\n+OK\r\n+OK\r\n+FULLRESYNC "+strings.Repeat("a", 40)+" 0\r\n$100\r\n"), 0
}

// nothingYet is a snapshot of which no byte has come.
type nothingYet struct{ link.Intake }

func (nothingYet) Full(func()) bool { return false }
func (nothingYet) Abandon()         {}

// TestACancelledSaveIsNotAFailedOne: a save that a resynchronization had ended
// stopped the writes of the replica when it was promoted.
func TestACancelledSaveIsNotAFailedOne(t *testing.T) {
	for _, row := range []struct {
		name   string
		before bool
		err    error
		after  bool
	}{
		{"a save that fails", false, errors.New("no space left on device"), true},
		{"a cancelled save after a good one", false, snapshot.ErrCancelled, false},
		{"a cancelled save after a failed one", true, snapshot.ErrCancelled, true},
		{"a save that the primary's stream has outrun", false, live.ErrOutrun, false},
	} {
		t.Run(row.name, func(t *testing.T) {
			clock := reactor.NewClock()
			s := &Saver{shared: shared{clock: &clock, log: silentLogger(t)}, point: savePoint{running: true, failed: row.before}}
			p := &s.point
			s.ended(row.err)
			if p.failed != row.after || p.running {
				t.Errorf("failed %v, running %v", p.failed, p.running)
			}
		})
	}
}

func silentLogger(t *testing.T) link.Logger {
	t.Helper()
	log, err := process.NewLogger(io.Discard, "", "text", "notice")
	if err != nil {
		t.Fatal(err)
	}
	return log
}
