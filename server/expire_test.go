package server

import (
	"io"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// stillServer is a server that does not run, so that a test can set its clock.
func stillServer(t *testing.T) *Server {
	t.Helper()
	return stillServerWith(t, config.Default())
}

func stillServerWith(t *testing.T, cfg *config.Config) *Server {
	t.Helper()
	cfg.Dir = t.TempDir()
	s, err := New(Options{Config: cfg, Output: io.Discard, Embedded: true})
	if err != nil {
		t.Fatal(err)
	}
	if s.reactor, err = reactor.New(&s.clock); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		s.reactor.Close()
		s.keyspace.Close()
		s.dataFile.Release()
	})
	return s
}

type failingLog struct {
	commit.Log
	err error
}

func (l *failingLog) Progress() aof.Progress { return aof.Progress{Complete: true, Err: l.err} }
func (*failingLog) Append([]byte)            {}
func (*failingLog) Answered(int64)           {}
func (*failingLog) Confirmed(string, int64)  {}
func (*failingLog) SetBuffered(bool)         {}
func (*failingLog) SetPolicy(aof.Policy)     {}

// TestNothingExpiresWhileTheRemovalWouldBeLost: each removal made the reads of its key wait for a disk or for
// replicas that did not answer.
func TestNothingExpiresWhileTheRemovalWouldBeLost(t *testing.T) {
	s := stillServer(t)
	db := s.keyspace.DB(0)
	db.SetString([]byte("k"), []byte("v"), 1)
	disk := &failingLog{}
	s.config.AppendOnly = true
	s.core.OpenLog(disk)
	for _, step := range []struct {
		name string
		err  error
		left int
	}{
		{"the disk fails", syscall.EIO, 1},
		{"it works again", nil, 0},
	} {
		disk.err = step.err
		s.core.PollLog()
		s.expiring.Tick()
		if mode := admit.Decide(admit.Command{Flags: command.ReadOnly}, s.state()).Expiry; (mode == command.ExpireHide) != (step.left == 1) {
			t.Errorf("%s: commands treat expired keys by mode %v", step.name, mode)
		}
		if got := int(db.Len()); got != step.left {
			t.Errorf("%s: %d keys are left, want %d", step.name, got, step.left)
		}
	}
}
