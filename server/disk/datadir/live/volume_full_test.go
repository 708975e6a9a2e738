package live

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// fullServer is a standalone server whose AOF has filled the volume.
type fullServer struct {
	realHost
	t       *testing.T
	log     *Log
	work    sync.WaitGroup
	isEmpty bool
	dialed  func(link.Socket, error)
}

func (s *fullServer) DataIsEmpty() bool { return s.isEmpty }

// failingDisk fails every write with the error that is stored.
type failingDisk struct {
	aof.Disk
	err *atomic.Pointer[syscall.Errno]
}

type failingFile struct {
	aof.File
	err *atomic.Pointer[syscall.Errno]
}

func (d failingDisk) Create(path string) (aof.File, error) {
	f, err := d.Disk.Create(path)
	return failingFile{f, d.err}, err
}

func (f failingFile) Write(p []byte) (int, error) {
	if err := f.err.Load(); err != nil {
		return 0, *err
	}
	return f.File.Write(p)
}

// newFullServer returns a primary whose last write to the AOF has failed with this error.
func newFullServer(t *testing.T, failure syscall.Errno) *fullServer {
	s := &fullServer{realHost: realHost{contractHost(t), make(chan func(), 100)}, t: t}
	s.Settings.SharedMemory = ""
	s.Core.Node().Host = replicationHost{s.Core.Node().Host, &s.dialed}
	disk := failingDisk{err: new(atomic.Pointer[syscall.Errno])}
	s.log = New(Options{Host: s, Core: s.Core, Logger: s, FS: disk, Context: t.Context(), Work: &s.work, Background: &s.work})
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	s.log.Open(aof.Where.Find, func(found *aof.Stored, err error) {
		must(err)
		s.log.Begin(found, Base{}, must)
	})
	(<-s.posted)()
	(<-s.posted)()
	t.Cleanup(func() {
		disk.err.Store(nil)
		_ = s.log.Close() // the test has made writes fail
	})
	disk.err.Store(&failure)
	s.Core.Append([]byte("*1\r\n$4\r\nPING\r\n"))
	s.log.Flush()
	synctest.Wait() // until the AOF's writer pauses before its next attempt
	s.Core.LogMoved()
	if !errors.Is(s.Core.Failure(), failure) {
		t.Fatalf("the AOF's failure is %v, want %v", s.Core.Failure(), failure)
	}
	s.log.volume = volume{size: 16 * leastGain, files: 16 * leastGain}
	return s
}

// replicationHost connects a replica to a primary that grants a partial resync, and then sends nothing.
type replicationHost struct {
	link.Host
	dialed *func(link.Socket, error) // set to the callback of the last dial
}

func (replicationHost) ListeningPort() int                        { return 6379 }
func (replicationHost) Execute(string, link.Socket) link.Commands { return noCommands{} }

func (h replicationHost) Dial(_ link.Target, then func(link.Socket, error)) func() {
	*h.dialed = then
	return func() {}
}

type noCommands struct{ link.Commands }

func (noCommands) Received(int) {}
func (noCommands) End()         {}

// grantingPrimary is the replica's socket to such a primary.
type grantingPrimary struct {
	replies  bytes.Buffer
	readable func()
}

func (p *grantingPrimary) Write(commands []byte) (int, syscall.Errno) {
	for word := range strings.FieldsSeq(string(commands)) {
		p.replies.WriteString(map[string]string{"PING": "+PONG\r\n", "REPLCONF": "+OK\r\n", "PSYNC": "+CONTINUE\r\n"}[word])
		if word == "PSYNC" {
			break
		}
	}
	return len(commands), 0
}

func (p *grantingPrimary) Read(to []byte) (int, syscall.Errno) {
	if p.replies.Len() == 0 {
		return 0, syscall.EAGAIN
	}
	return copy(to, p.replies.Next(len(to))), 0
}

func (p *grantingPrimary) SetReadable(f func()) error { p.readable = f; return nil }
func (*grantingPrimary) SetWritable(func()) error     { return nil }
func (*grantingPrimary) Pending() int                 { return 0 }
func (*grantingPrimary) Close()                       {}

func (s *fullServer) becomeDisconnectedReplica() {
	s.Core.Node().Follow(link.Target{Host: "primary", Port: 6379})
}

func (s *fullServer) becomeConnectedReplica() {
	s.becomeDisconnectedReplica()
	primary := &grantingPrimary{}
	s.dialed(primary, nil)
	for round := 0; round < 10 && primary.replies.Len() > 0; round++ {
		primary.readable()
	}
	if s.Core.Node().Stale() {
		s.t.Fatalf("the replica has not connected: %s", s.Core.Node().Uplink().LastError())
	}
}

// runOnFakeClock runs a subtest in which the pause between two attempts to write takes no time.
func runOnFakeClock(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) { synctest.Test(t, test) })
}

// hasDiscarded reports whether the AOF's manifest is gone from the disk.
func (s *fullServer) hasDiscarded() bool {
	s.work.Wait()
	_, err := os.Stat(s.log.Where().Manifest())
	return errors.Is(err, os.ErrNotExist)
}

func TestAFullVolumeLosesItsAOFOnlyIfTheDataIsSafeWithoutIt(t *testing.T) {
	for _, tt := range []struct {
		name     string
		failure  syscall.Errno
		change   func(*fullServer)
		discards bool
	}{
		{"a primary with data", syscall.ENOSPC, func(*fullServer) {}, false},
		{"a primary without data", syscall.ENOSPC, func(s *fullServer) { s.isEmpty = true }, true},
		{"a connected replica", syscall.ENOSPC, (*fullServer).becomeConnectedReplica, true},
		{"a connected replica whose disk is broken and not full", syscall.EIO, (*fullServer).becomeConnectedReplica, false},
		{"a disconnected replica", syscall.ENOSPC, (*fullServer).becomeDisconnectedReplica, false},
		{"a replica that takes writes of its own", syscall.ENOSPC, func(s *fullServer) {
			s.becomeConnectedReplica()
			s.Settings.ReplicaReadOnly = false
		}, false},
	} {
		runOnFakeClock(t, tt.name, func(t *testing.T) {
			s := newFullServer(t, tt.failure)
			tt.change(s)
			s.log.leaveFullVolume()
			if got := s.hasDiscarded(); got != tt.discards {
				t.Errorf("the AOF is discarded: %v, want %v", got, tt.discards)
			}
		})
	}
}

func TestTheAOFGivesWayToAFullResyncOnlyWithoutWritesOfItsOwn(t *testing.T) {
	for _, tt := range []struct {
		name     string
		failure  error
		managed  bool
		ownFrom  int64 // the offset of the first write that no primary has confirmed
		discards bool
	}{
		{name: "a replica in a cluster", failure: syscall.ENOSPC, managed: true, discards: true},
		{name: "a former primary with unconfirmed writes", failure: syscall.ENOSPC, managed: true, ownFrom: 1},
		{name: "a standalone replica", failure: syscall.ENOSPC},
		{name: "a snapshot that has failed for another reason", failure: syscall.EIO, managed: true},
	} {
		runOnFakeClock(t, tt.name, func(t *testing.T) {
			s := newFullServer(t, syscall.ENOSPC)
			s.becomeDisconnectedReplica()
			node := s.Core.Node()
			node.ResumeFrom(replication.NewHistory(strings.Repeat("a", 40)), node.Offset(), 0, tt.ownFrom)
			s.Settings.Managed = tt.managed
			s.log.CopyFailed(tt.failure)
			if got := s.hasDiscarded(); got != tt.discards {
				t.Errorf("the AOF is discarded: %v, want %v", got, tt.discards)
			}
		})
	}
}
