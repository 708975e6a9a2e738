package managed

import (
	"math/rand/v2"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// followSlowly is follow behind a kube-proxy that waits for seconds.
func (m *member) followSlowly(epoch uint64, primary *member, delay time.Duration) {
	m.t.Helper()
	m.Follow(instance.FollowRequest{
		Epoch: epoch, LeaseMillis: m.lease, Primary: instance.Endpoint{Port: primary.Port}, RoutingDelayMillis: delay.Milliseconds(),
	})
}

// Clients were proxied for 3 s, and a kube-proxy may take 10 s.
func TestLateClientsAreProxiedForTheRoutingDelay(t *testing.T) {
	t.Parallel()
	const delay = instance.LeastRoutingDelay + 2*time.Second
	old, next := leavingPair(t, newCluster(t, longLease))
	handOver(old, next)
	began := time.Now()
	old.followSlowly(2, next, delay)
	servertest.Until(t, "late clients are refused", func() error {
		if accepted, _ := trySet(old.Client(t), "key", "value"); accepted {
			return syscall.EAGAIN
		}
		return nil
	})
	if proxied := time.Since(began); proxied < delay {
		t.Errorf("clients were proxied for %v, want %v", proxied, delay)
	}
}

// At the end of the routing delay a former primary closed every connection, also that of a reader who had only just logged in.
func TestOnlyLastingReadersAreSentAwayAfterASwitchover(t *testing.T) {
	t.Parallel()
	old, next := leavingPair(t, newCluster(t, longLease))
	handOver(old, next)
	old.followSlowly(2, next, instance.LeastRoutingDelay)
	isServed := func(c *servertest.Client) bool {
		c.Send("PING")
		_, err := c.Read()
		return err == nil
	}
	lasting := old.Client(t)
	connectedAt, brief := time.Now(), old.Client(t)
	servertest.Until(t, "the lasting reader is sent away", func() error {
		// The connections overlap, so one is open at every moment.
		now, following := time.Now(), old.Client(t)
		if !isServed(brief) && time.Since(connectedAt) < time.Second {
			t.Fatalf("a reader was disconnected after %v", time.Since(connectedAt))
		}
		brief.Close()
		connectedAt, brief = now, following
		if isServed(lasting) {
			return syscall.EAGAIN
		}
		return nil
	})
}

// In a node pool's upgrade the primary moves again before all nodes know of the last move.
func TestLateClientsOutliveTheNextSwitchover(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	first, second := leavingPair(t, c)
	third := c.start("demo-3")
	handOver(first, second)
	first.followSlowly(2, second, instance.LongestRoutingDelay)
	third.follow(2, second)
	third.caughtUp(second)
	servertest.Until(t, "the next handover", func() error {
		_, err := second.handover(2, third.status().InstanceID, instance.MaxHandoverMillis)
		return err
	})
	first.fence(3)
	third.fence(3)
	third.promote(3, 2)
	second.followSlowly(3, third, instance.LongestRoutingDelay)
	first.Client(t).Must("OK", "SET", "key", "through both")
	third.Client(t).Must("through both", "GET", "key")
}

// A replica that got SIGTERM exited as soon as an election fenced it, while readers still came.
func TestALeavingReplicaServesItsReadersThroughASwitchover(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	primary, replica := c.start("demo-1"), c.startProcess("demo-2", patient...)
	primary.promote(1, 2)
	replica.follow(1, primary)
	replica.connected()
	began := time.Now()
	replica.Signal(t, syscall.SIGTERM)
	replica.stopping()
	replica.fence(2)
	replica.awaitEnd()
	if served := time.Since(began); served < instance.LeastRoutingDelay {
		t.Errorf("the replica has exited after %v", served)
	}
}

// The primary acknowledged writes for 10 s more, and exited with most of its grace period left. The replica needs about 4 s here.
func TestADeletedPrimaryWithoutAVolumeHandsAllWritesOn(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	old, next := c.startProcess("demo-1", "--shutdown-timeout", "1"), c.startProcess("demo-2")
	t.Cleanup(old.Kill)
	t.Cleanup(next.Kill)
	old.must(old.api.Promote(old.ctx(), instance.PromoteRequest{Epoch: 1, Members: 2, LeaseMillis: longLease, LastCopyMillis: 60_000}))
	relay := proxy.Start(t, old.Addr)
	relay.SetDistance(proxy.Distance{BytesPerSecond: 100_000})
	next.followOver(relay)
	old.replicaOnline()
	old.grant(1)
	writer, random, value := old.Client(t), rand.NewChaCha8([32]byte{}), make([]byte, 10_000)
	for range 40 {
		_, _ = random.Read(value) // never fails
		writer.Must("OK", "SET", "key", string(value))
	}
	writer.Must("OK", "SET", "key", "last")

	old.Signal(t, syscall.SIGTERM)
	old.stopping()
	writer.Send("SET", "key", "after the signal")
	old.until("the replica's lag is reported", func(st *instance.Status) bool { return st.Replicas[0].LagMillis > 0 })
	next.caughtUp(old)
	next.Client(t).Must("last", "GET", "key")
	handOver(old, next)
	old.follow(2, next)
	if reply := writer.Receive(); reply != "OK" {
		t.Errorf("the blocked write was answered with %v", reply)
	}
	next.Client(t).Must("after the signal", "GET", "key")
	if log := old.awaitEnd(); !strings.Contains(log, "writes are stopped until a replica has taken over") {
		t.Errorf("the log does not say why writes have stopped:\n%s", log)
	}
}

func TestACatchUpAloneLeavesThePrimaryItsRole(t *testing.T) {
	t.Parallel()
	primary, replica := leavingPair(t, newCluster(t, longLease))
	st := primary.status()
	_, err := primary.api.Handover(primary.ctx(), instance.HandoverRequest{
		Epoch: 1, BootID: st.BootID, StatusSeq: st.Seq, TargetInstanceID: replica.status().InstanceID,
		TimeoutMillis: instance.MaxHandoverMillis, CatchUp: true, OnlyCatchUp: true,
	})
	if instance.CodeOf(err) != instance.CodeCatchingUp || !st.Pacing.PerReplica {
		t.Errorf("the answer is %v, and the pacing %+v", err, st.Pacing)
	}
	primary.Client(t).Must("OK", "SET", "key", "value")
}

// An operator that was short of CPU let the successor's first lease expire before it sent the only replica there. Writers got READONLY.
func TestASuccessorHoldsWritesOnlyUntilItIsFollowed(t *testing.T) {
	t.Parallel()
	old, next := leavingPair(t, newCluster(t, shortLease))
	old.verdict(instance.WritesAllowed)
	old.must(old.handover(1, next.status().InstanceID, instance.MaxHandoverMillis))
	next.fence(2)
	next.Promote(instance.PromoteRequest{Epoch: 2, Members: 2, LeaseMillis: shortLease, PatienceMillis: instance.MaxPatienceMillis})
	next.verdict(instance.WritesLeaseExpired)
	observer, writer := next.Client(t), next.Client(t)
	id := writer.Text("CLIENT", "ID")
	writer.Send("SET", "key", "value")
	awaitClient(t, observer, id, "is held back", heldBack.MatchString)
	old.follow(2, next)
	expect(t, writer, "OK")
	next.verdict(instance.WritesAllowed) // or the last status may still be of the first expiry

	began := time.Now()
	old.Kill()
	next.until("the lease has expired without a replica", func(st *instance.Status) bool {
		return st.Writes == instance.WritesLeaseExpired && len(st.Replicas) == 0
	})
	reply := writer.Do("SET", "key", "without a lease")
	if waited := time.Since(began); !refused(reply, "READONLY") || waited > instance.MaxPatienceMillis*time.Millisecond/2 {
		t.Errorf("after the replica's crash, a write got %v after %v", reply, waited)
	}
}
