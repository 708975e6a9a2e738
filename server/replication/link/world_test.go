package link_test

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// server is a Node in a world that belongs to the test: a clock that only pass moves, a list
// of commands for a data set, and connections whose other ends the test holds.
type server struct {
	*link.Node
	t        testing.TB
	settings *config.Config
	now      time.Duration
	timers   []*timer
	names    int // histories and marks named so far
	garbage  int // bytes of buffers that the node has dropped
	changes  int // how often the node has said that its status has changed

	data     []string
	db       int // that the stream has selected
	loading  bool
	inLoad   func() error   // runs while a copy is loaded, and says how that ends; nil: well
	timed    bool           // fields of hashes have times
	sink     link.Sink      // takes the snapshot under way; nil: there is none
	burst    int64          // the most bytes that a step of it has handed over
	dialect  rdb.Dialect    // of the newest snapshot
	file     *link.Snapshot // the snapshot under way that goes to a file; nil: there is none
	damaged  error          // what a check finds in the snapshots that arrive
	slowDisk func()         // goes on with the snapshot that arrives; nil: the disk keeps up
	tail     *link.Tail     // what was set aside before a full copy
	attempts []*attempt     // to reach a primary, the newest last
}

func newServer(t testing.TB, leads bool) *server {
	s := &server{t: t, settings: config.Default(), now: time.Hour}
	s.settings.ReplDisklessSyncDelay = 0
	s.settings.ReplBacklogSize = 16 << 10
	s.Node = link.New(link.Options{Host: s, Clock: s, Logger: s, NewID: s.name, Leads: leads})
	t.Cleanup(s.Close)
	s.After(time.Second, s.tick)
	return s
}

// name returns 111…, then 222…, and so on.
func (s *server) name() string {
	s.names++
	return id(s.names)
}

func id(n int) string { return strings.Repeat(strconv.Itoa(n), replication.MarkLen) }

// turn is one turn of the server's loop.
func (s *server) turn(f func()) {
	f()
	s.FeedReplicas()
}

// write executes commands of clients.
func (s *server) write(commands ...string) {
	s.turn(func() {
		for _, c := range commands {
			s.data = append(s.data, c)
			s.Append([]byte(wired(c)))
		}
	})
}

// wired spells a command as in the stream.
func wired(command string) string {
	var args [][]byte
	for _, word := range strings.Fields(command) {
		args = append(args, []byte(word))
	}
	return string(resp.AppendCommand(nil, args...))
}

func (s *server) Config() *config.Config { return s.settings }
func (s *server) ListeningPort() int     { return 6379 }
func (s *server) Loading() bool          { return s.loading }
func (s *server) Changed()               { s.changes++ }
func (s *server) Dropped(bytes int)      { s.garbage += bytes }
func (s *server) Select(db int)          { s.db = db }
func (s *server) HasFieldTimes() bool    { return s.timed }

func (s *server) Verbosef(format string, args ...any)    { s.t.Logf(format, args...) }
func (s *server) Noticef(format string, args ...any)     { s.t.Logf(format, args...) }
func (s *server) Warningf(format string, args ...any)    { s.t.Logf(format, args...) }
func (s *server) Now() time.Duration                     { return s.now }
func (s *server) MayBeginSnapshot() bool                 { return s.sink == nil && s.file == nil }
func (s *server) EmptySnapshot() []byte                  { return []byte("empty") }
func (s *server) Receive(failed func(error)) link.Intake { return &intake{s: s} }

// A timer calls f once when the clock has reached at.
type timer struct {
	at time.Duration
	f  func()
}

func (t *timer) Stop() { t.f = nil }

func (s *server) After(d time.Duration, f func()) link.Timer {
	t := &timer{at: s.now + d, f: f}
	s.timers = append(s.timers, t)
	return t
}

func (s *server) tick() {
	s.Tick()
	s.After(time.Second, s.tick)
}

// pass lets time go by.
func (s *server) pass(d time.Duration) {
	for end := s.now + d; ; {
		s.timers = slices.DeleteFunc(s.timers, func(t *timer) bool { return t.f == nil })
		next := slices.MinFunc(s.timers, func(a, b *timer) int { return int(a.at - b.at) })
		if next.at > end {
			s.now = end
			return
		}
		s.now = max(s.now, next.at)
		f := next.f
		next.f = nil
		s.turn(f)
	}
}

// BeginSnapshot begins a snapshot, which snapshot continues.
func (s *server) BeginSnapshot(sink link.Sink, dialect rdb.Dialect) (*link.Snapshot, error) {
	s.sink, s.dialect = sink, dialect
	return &link.Snapshot{Offset: s.Offset(), Dialect: dialect, HasFieldTimes: s.timed, Burst: func() int64 { return s.burst }}, nil
}

// snapshot emits a part of the snapshot under way, and reports whether the replicas want more
// of it now.
func (s *server) snapshot(part string) (more bool) {
	s.t.Helper()
	if s.sink == nil {
		s.t.Fatal("no snapshot is under way")
	}
	more = true
	s.turn(func() {
		s.sink.Take([]byte(part))
		more = !s.sink.Full(func() { more = true })
	})
	s.pass(0)
	return more
}

// endSnapshot completes the snapshot under way, or gives it up because of an error.
func (s *server) endSnapshot(err error) {
	sink := s.sink
	s.sink = nil
	switch {
	case sink == nil:
		return
	case err != nil:
		sink.Abandon()
		s.SnapshotEnded(0, err)
		return
	}
	sink.Finish(func(err error) { s.SnapshotEnded(0, err) })
	s.pass(0)
}

func (s *server) AbortSnapshot() {
	err := errors.New("given up")
	s.endSnapshot(err)
	if s.file != nil {
		s.file = nil
		s.SnapshotEnded(0, err)
	}
}

// BeginSnapshotFile begins a snapshot, which endFile ends.
func (s *server) BeginSnapshotFile(dialect rdb.Dialect) error {
	s.file = &link.Snapshot{Offset: s.Offset(), Dialect: dialect, ToFile: true}
	s.SnapshotBegan(s.file)
	return nil
}

// endFile completes the snapshot that goes to a file, and hands it out. arrives lets its content come from
// the disk.
func (s *server) endFile(content string) (arrives func()) {
	s.file = nil
	var files []*past
	s.turn(func() {
		for _, f := range s.SnapshotEnded(0, nil) {
			f.SendFile(func(more func()) link.PieceReader {
				files = append(files, &past{disk: &disk{all: []byte(content)}, next: 1, more: more})
				return files[len(files)-1]
			}, int64(len(content)), nil)
		}
	})
	s.pass(0)
	return func() {
		for _, p := range files {
			s.turn(func() { p.reads(len(content)) })
		}
		s.pass(0)
	}
}
