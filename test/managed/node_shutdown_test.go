package managed

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// A node that shuts down sends SIGTERM, and nobody says that a pod was deleted.

// lastExit is when a server has to be gone, so that its volume is unmounted within GKE's 15 s.
const lastExit = 13 * time.Second

func (m *member) mustExitInTime(signalled time.Time) {
	m.t.Helper()
	log := m.awaitEnd()
	if took := time.Since(signalled); took > lastExit {
		m.t.Errorf("the server has exited %v after SIGTERM:\n%s", took, log)
	}
}

// The primary acknowledged writes for 10 s more, which its replica never got. Here nobody takes over, and the replica needs 4 s.
func TestAtANodesShutdownAPrimaryAcknowledgesNothingThatOnlyItHas(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	old, next := c.startProcess("demo-1", patient...), c.startProcess("demo-2")
	t.Cleanup(old.Kill)
	t.Cleanup(next.Kill)
	old.promote(1, 2)
	relay := proxy.Start(t, old.Addr)
	relay.SetDistance(proxy.Distance{BytesPerSecond: 100_000})
	next.followOver(relay)
	old.replicaOnline()
	client, random, value := old.Client(t), rand.NewChaCha8([32]byte{}), make([]byte, 10_000)
	for range 40 {
		_, _ = random.Read(value) // never fails
		client.Must("OK", "SET", "key", string(value))
	}
	written := beginWriting(old.Client(t))
	written.more(t, "the client is busy", 10)

	signalled := time.Now()
	old.Signal(t, syscall.SIGTERM)
	old.stopping()
	atSignal := written.acknowledged.Load()
	old.mustExitInTime(signalled)
	<-written.ended
	if later := written.acknowledged.Load() - atSignal; later > 1 { // one reply may have been on its way
		t.Errorf("%d writes were acknowledged after SIGTERM", later)
	}
	written.allIn(t, next)
}

func TestAtANodesShutdownWritesThatWaitForAReplicaGoOn(t *testing.T) {
	t.Parallel()
	old, _ := leavingPair(t, newCluster(t, longLease))
	old.syncTerms(&instance.SyncTerms{Replicas: 1, Instances: []string{old.status().Replicas[0].InstanceID}})
	old.Signal(t, syscall.SIGTERM)
	old.stopping()
	client := old.Client(t)
	client.Must("OK", "SET", "key", "value")
}

// Each served late clients for the whole routing delay, and was killed with its volume mounted.
func TestAtANodesShutdownLateClientsDoNotKeepAVolumeMounted(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	former, primary := leavingPair(t, c)
	replica, deleted := c.startProcess("demo-3", patient...), c.startProcess("demo-4", patient...)
	t.Cleanup(deleted.Kill)
	handOver(former, primary)
	for _, m := range []*member{former, replica, deleted} {
		m.followSlowly(2, primary, instance.LongestRoutingDelay)
		m.connected()
	}
	written := beginWriting(former.Client(t))
	written.more(t, "the client is proxied", 10)

	deleted.deletePod()
	signalled := time.Now()
	var exits sync.WaitGroup
	for _, m := range []*member{former, replica} {
		m.Signal(t, syscall.SIGTERM)
		exits.Go(func() { m.mustExitInTime(signalled) })
	}
	exits.Wait()
	<-written.ended
	deleted.Client(t).Must("PONG", "PING")
}

// holdSnapshots keeps a server's snapshots from being written until release is called, by a pipe in the place of the data file.
func (m *member) holdSnapshots() (release func()) {
	m.t.Helper()
	path := filepath.Join(m.Dir, "dump.rdb")
	pipe, aside := path+".pipe", path+".aside"
	hadFile := os.Rename(path, aside) == nil
	if err := errors.Join(syscall.Mkfifo(pipe, 0o600), os.Link(pipe, path)); err != nil {
		m.t.Fatal(err)
	}
	return func() {
		err := os.Remove(path)
		if hadFile {
			err = errors.Join(err, os.Rename(aside, path))
		}
		if err != nil {
			m.t.Error(err)
		}
		if writer, err := os.OpenFile(pipe, os.O_RDWR, 0); err != nil || writer.Close() != nil {
			m.t.Errorf("open the pipe: %v", err)
		}
	}
}

func (m *member) awaitLog(text string) {
	m.t.Helper()
	for deadline := time.Now().Add(servertest.Deadline); !strings.Contains(m.Log(), text); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			m.t.Fatalf("the log lacks %q:\n%s", text, m.Log())
		}
	}
}

// withLastCopy is a primary without an AOF whose replica is gone, and lacks a write.
func withLastCopy(t *testing.T) *member {
	t.Helper()
	primary, replica := leavingPair(t, newCluster(t, longLease))
	replica.Kill()
	primary.Client(t).Must("OK", "SET", "key", "only here")
	return primary
}

// Without an AOF the snapshot began only after all waits, and the server was killed with its volume mounted and its data unsaved.
func TestAtANodesShutdownOnlyALastCopyIsSavedBeyondTheUnmount(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	primary, replica := c.startProcess("demo-1"), c.startProcess("demo-2", patient...)
	t.Cleanup(primary.Kill)
	primary.promote(1, 2)
	replica.followSlowly(1, primary, instance.LongestRoutingDelay)
	replica.connected()
	saved, unsaved := withLastCopy(t), withLastCopy(t)
	releaseReplica, releaseUnsaved := replica.holdSnapshots(), unsaved.holdSnapshots()

	signalled := time.Now()
	for _, m := range []*member{unsaved, saved, replica} {
		m.Signal(t, syscall.SIGTERM)
	}
	saved.awaitLog("DB saved on disk")
	releaseSaved := saved.holdSnapshots() // the final one
	for m, release := range map[*member]func(){replica: releaseReplica, saved: releaseSaved} {
		m.awaitLog("Exiting without the final snapshot")
		release()
		m.mustExitInTime(signalled)
	}
	releaseUnsaved()
	unsaved.awaitEnd()
	for _, m := range []*member{saved, unsaved} {
		back := newCluster(t, longLease).startProcess("demo-1", "--dir", m.Dir)
		back.promote(2, 1)
		back.Client(t).Must("only here", "GET", "key")
	}
}
