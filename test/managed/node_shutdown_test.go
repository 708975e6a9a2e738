package managed

import (
	"math/rand/v2"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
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
