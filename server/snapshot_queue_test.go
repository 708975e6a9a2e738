package server

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
	"github.com/lockstep-db/lockstep/server/disk/persist"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

const (
	unsavedLimit  = 20 << 20 // the buffers of a snapshot, and the least that may wait of the AOF
	unsavedValue  = 32 << 10 // with its command in one line, which may have 64 KiB
	unsavedValues = 3 * unsavedLimit / unsavedValue
)

// TestOldValuesDoNotFillTheMemoryWhileTheDiskIsSlow: a client overwrites all data while the disk takes
// nothing of a snapshot.
func TestOldValuesDoNotFillTheMemoryWhileTheDiskIsSlow(t *testing.T) {
	for _, row := range []struct {
		name string
		then func(disk chan struct{})
		want error
	}{
		{"and works again", func(disk chan struct{}) { close(disk) }, nil},
		{"and hangs", func(chan struct{}) {}, persist.ErrSnapshotHangs},
	} {
		t.Run(row.name, func(t *testing.T) {
			s := embeddedServer(t)
			write := overwriteAll(t, s)
			if err := <-write("old"); err != nil {
				t.Fatal(err)
			}
			disk, saved := make(chan struct{}), make(chan error, 1)
			saveTo(t, s, disk, saved)
			written := write("new")
			most := int64(0)
			for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(time.Millisecond) {
				holds := false
				onReactor(s, func() { holds, most = s.saver.HoldsWrites(), max(most, s.saver.AwaitingDisk()) })
				if holds {
					break
				}
				if time.Now().After(deadline) {
					t.Fatalf("no write waits, and %d bytes wait for the disk", most)
				}
			}
			// A slice of the snapshot's walk comes on top, and is as large as the machine is fast.
			// Without the limit, all old values would wait: three times as much.
			if most > 2*unsavedLimit {
				t.Errorf("%d bytes wait for the disk, want about %d", most, unsavedLimit)
			}
			row.then(disk)
			if err := <-written; err != nil {
				t.Error(err)
			}
			if err := <-saved; !errors.Is(err, row.want) {
				t.Errorf("the snapshot ended with %v, want %v", err, row.want)
			}
		})
	}
}

// TestOldValuesDoNotFillTheMemoryOfAReplica: a primary's stream does not wait for the disk of its replica,
// which kept all old values in memory.
func TestOldValuesDoNotFillTheMemoryOfAReplica(t *testing.T) {
	primary, replica := embeddedServer(t), embeddedServer(t)
	write := overwriteAll(t, primary)
	if err := <-write("old"); err != nil {
		t.Fatal(err)
	}
	onReactor(primary, func() { primary.config.ReplDisklessSyncDelay = 0 })
	onReactor(replica, func() { replica.setReplicaOf(link.Target{Host: "127.0.0.1", Port: primary.Port()}) })
	level := func() (is bool) {
		end := int64(0)
		onReactor(primary, func() { end = primary.repl.Offset() })
		onReactor(replica, func() { is = !replica.repl.Stale() && replica.repl.Offset() >= end })
		return is
	}
	await := func(what string, is func() bool) {
		t.Helper()
		for deadline := time.Now().Add(30 * time.Second); !is(); time.Sleep(time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("waiting until %s", what)
			}
		}
	}
	await("the replica has the data", level)
	disk, saved := make(chan struct{}), make(chan error, 1)
	saveTo(t, replica, disk, saved)
	if err := <-write("new"); err != nil {
		t.Fatal(err)
	}
	most := int64(0)
	await("the replica has the new data, too", func() bool {
		onReactor(replica, func() { most = max(most, replica.saver.AwaitingDisk()) })
		return level()
	})
	if most > 2*unsavedLimit {
		t.Errorf("%d bytes wait for the disk, want about %d", most, unsavedLimit)
	}
	select {
	case err := <-saved:
		if !errors.Is(err, live.ErrOutrun) {
			t.Errorf("the snapshot ended with %v", err)
		}
	default:
		t.Error("the snapshot goes on")
	}
}

// TestOneLargeElementDoesNotEndTheSnapshotOfAReplica: it is handed over at once, so the primary's next
// command ended every attempt.
func TestOneLargeElementDoesNotEndTheSnapshotOfAReplica(t *testing.T) {
	s := embeddedServer(t)
	onReactor(s, func() {
		set := s.keyspace.DB(0).EditSet([]byte("set"))
		set.Add(make([]byte, 2*unsavedLimit))
	})
	disk, saved := make(chan struct{}), make(chan error, 1)
	saveTo(t, s, disk, saved)
	for deadline, above := time.Now().Add(30*time.Second), false; !above; time.Sleep(time.Millisecond) {
		onReactor(s, func() { above = s.saver.AwaitingDisk() > unsavedLimit })
		if time.Now().After(deadline) {
			t.Fatal("the element does not wait for the disk")
		}
	}
	onReactor(s, s.saver.YieldToStream)
	close(disk)
	if err := <-saved; err != nil {
		t.Errorf("the snapshot ended with %v", err)
	}
}

func embeddedServer(t *testing.T, configure ...func(*config.Config)) *Server {
	t.Helper()
	c := config.Default()
	c.Port, c.Dir, c.Save, c.RDBCompression = 0, t.TempDir(), nil, false
	for _, change := range configure {
		change(c)
	}
	s, err := New(Options{Config: c, EphemeralPort: true, Embedded: true, Output: io.Discard})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	select {
	case <-s.Ready():
	case err := <-ended:
		ended <- nil
		t.Fatalf("the server has ended: %v", err)
	}
	return s
}

// onReactor returns when fn has run.
func onReactor(s *Server, fn func()) {
	done := make(chan struct{})
	s.reactor.Post(func() {
		fn()
		close(done)
	})
	<-done
}

// overwriteAll returns a function that gives all keys large values in one pipeline, and tells when the
// server has answered.
func overwriteAll(t *testing.T, s *Server) func(value string) <-chan error {
	t.Helper()
	conn, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", s.Port()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	replies := bufio.NewReader(conn)
	return func(value string) <-chan error {
		answered := make(chan error, 1)
		go func() {
			for i := range unsavedValues {
				if _, err := fmt.Fprintf(conn, "SET key:%d %s\r\n", i, strings.Repeat(value, unsavedValue/len(value))); err != nil {
					answered <- err
					return
				}
			}
		}()
		go func() {
			for i := range unsavedValues {
				if reply, err := replies.ReadString('\n'); err != nil || reply != "+OK\r\n" {
					answered <- fmt.Errorf("reply %d is %q: %w", i, reply, err)
					return
				}
			}
			answered <- nil
		}()
		return answered
	}
}

// saveTo begins a snapshot on a disk that takes nothing before it is closed.
func saveTo(t *testing.T, s *Server, disk <-chan struct{}, saved chan<- error) {
	t.Helper()
	slow := func(ctx context.Context, r io.Reader) error {
		select {
		case <-disk:
		case <-ctx.Done():
		}
		_, err := io.Copy(io.Discard, r)
		return err
	}
	limit := int64(0)
	onReactor(s, func() {
		s.process.Heap.Container, s.config.OutputLimits[config.ClassReplica].Hard = unsavedLimit, 1
		limit = s.saver.MayAwaitDisk()
		to := snapshot.FileOptions{Path: s.dataFile.Path(), Check: slow}
		s.saver.CutToFile(commit.ForSave, to, func(_ int64, err error) { saved <- err })
	})
	if limit != unsavedLimit {
		t.Fatalf("%d bytes may wait for the disk, want %d", limit, unsavedLimit)
	}
}
