package managed

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// How a primary ends in order, as when its pod is deleted or its node is drained.

// patient is for a primary whose successor the test brings in time.
var patient = []string{"--shutdown-timeout", "60"}

// leavingPair is a primary in a process of its own, with a replica that has everything.
func leavingPair(t *testing.T, c *cluster, directives ...string) (old, next *member) {
	t.Helper()
	old, next = c.startProcess("demo-1", append(patient, directives...)...), c.startProcess("demo-2")
	t.Cleanup(old.Kill) // told to end in order, it would wait for a successor
	old.lead(next)
	old.replicaOnline()
	return old, next
}

// handOver is what the operator does with a primary that is about to end.
func handOver(old, next *member) {
	old.t.Helper()
	old.must(old.handover(1, next.status().InstanceID, 500))
	next.fence(2)
	next.promote(2, 2)
}

func (m *member) stopping() *instance.Status {
	m.t.Helper()
	return m.until("it says that it is being stopped", func(st *instance.Status) bool { return st.Stopping })
}

// deletePod sends SIGTERM, and explains it as the operator does.
func (m *member) deletePod() {
	m.t.Helper()
	m.Signal(m.t, syscall.SIGTERM)
	m.must(m.api.Deletion(m.ctx(), instance.DeletionRequest{BootID: m.stopping().BootID}))
}

func (m *member) awaitEnd() string {
	m.t.Helper()
	select {
	case <-m.Ended():
	case <-time.After(servertest.Deadline):
		m.t.Fatalf("the server has not ended\n%s", m.Log())
	}
	return m.Log()
}

// TestAPrimaryThatIsToldToEndServesUntilItHasHandedOver: it saved first, and its clients
// waited for the disk. A supervisor that repeats its signal changes nothing.
func TestAPrimaryThatIsToldToEndServesUntilItHasHandedOver(t *testing.T) {
	c := newCluster(t, longLease)
	old, next := leavingPair(t, c)
	written := beginWriting(old.Client(t))
	written.more(t, "the client is busy", 100)
	old.deletePod()
	written.more(t, "it is served after the signal", 100)
	old.Signal(t, syscall.SIGTERM)
	written.more(t, "it is served after the second signal", 100)

	handOver(old, next)
	<-written.ended
	if log := old.awaitEnd(); !strings.Contains(log, "DB saved on disk") {
		t.Errorf("it has saved nothing:\n%s", log)
	}
	written.allIn(t, next)

	back := c.startProcess("demo-1", "--dir", old.Dir)
	back.follow(2, next)
	if up := back.connected().Upstream; up.LastSync != instance.SyncPartial || up.FullSyncs != 0 {
		t.Errorf("the old primary came back by %+v", up)
	}
}

// Writers were held for a second shutdown-timeout, although the only replica was cut off.
func TestAPrimaryThatEndsHoldsNoWriterForAReplicaThatStandsStill(t *testing.T) {
	c := newCluster(t, longLease)
	old, next := leavingPair(t, c, "--shutdown-timeout", "1")
	writer := old.Client(t)
	writer.Must("OK", "SET", "key", "replicated")
	writer.Must("1", "WAIT", "1", "0")
	next.Signal(t, syscall.SIGSTOP)
	t.Cleanup(next.Kill)
	writer.Must("OK", "SET", "key", "only here")
	old.deletePod()
	log := old.awaitEnd()
	if !strings.Contains(log, "0 of 1 replicas are in sync") {
		t.Skip("not applicable: the replica has acknowledged the write before it was stopped")
	}
	if strings.Contains(log, "Waiting for replicas") {
		t.Errorf("writers were held:\n%s", log)
	}
}

// The link carries 100 kB/s, so the replica needs half a minute for 3 MB. It needs a few seconds for the smaller amount.
func TestAPrimaryThatEndsBlocksWritesOnlyForAReplicaThatCanCatchUp(t *testing.T) {
	t.Parallel()
	for values, blocks := range map[int]bool{300: false, 45: true} {
		t.Run(fmt.Sprint(values), func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, longLease)
			old, next := c.startProcess("demo-1", "--shutdown-timeout", "3"), c.startProcess("demo-2")
			t.Cleanup(old.Kill)
			t.Cleanup(next.Kill)
			old.promote(1, 2)
			relay := proxy.Start(t, old.Addr)
			relay.SetDistance(proxy.Distance{BytesPerSecond: 100_000})
			next.followOver(relay)
			old.replicaOnline()

			writer, random, value := old.Client(t), rand.NewChaCha8([32]byte{}), make([]byte, 10_000)
			for range values {
				_, _ = random.Read(value) // never fails
				writer.Must("OK", "SET", "key", string(value))
			}
			old.deletePod()
			log := old.awaitEnd()
			blocked, caughtUp := strings.Contains(log, "Waiting for replicas"), strings.Contains(log, "1 of 1 replicas are in sync")
			if blocks && !blocked && !caughtUp {
				t.Errorf("the replica has had no time to catch up:\n%s", log)
			}
			if !blocks && blocked {
				t.Errorf("writes were blocked in vain:\n%s", log)
			}
		})
	}
}

// TestClientsAreSentAwayWhileTheLastSnapshotIsWritten: they were accepted by the kernel,
// and waited for a server that did nothing but save.
func TestClientsAreSentAwayWhileTheLastSnapshotIsWritten(t *testing.T) {
	c := newCluster(t, longLease)
	old, next := leavingPair(t, c)
	old.Client(t).Must("OK", "DEBUG", "POPULATE", "1000000")
	next.Stop(t) // it would take over what DEBUG does not replicate
	old.Signal(t, syscall.SIGTERM)
	old.stopping()
	old.fence(2)
	servertest.Until(t, "the last snapshot is being written", func() error {
		if log := old.Log(); !strings.Contains(log, "Saving the final RDB snapshot") {
			return fmt.Errorf("log:\n%s", log)
		}
		return nil
	})
	reply := old.Client(t).Do("SET", "key", "value")
	if strings.Contains(old.Log(), "DB saved on disk") {
		t.Skip("not applicable: the snapshot was written before the client came")
	}
	if !refused(reply, "READONLY") {
		t.Errorf("a write was answered with %v", reply)
	}
	_, err := old.api.Promote(old.ctx(), instance.PromoteRequest{Epoch: 3, Members: 1, LeaseMillis: longLease})
	if instance.CodeOf(err) != instance.CodeShuttingDown && !strings.Contains(old.Log(), "DB saved on disk") {
		t.Errorf("a promotion was answered with %v", err)
	}
	old.awaitEnd()
}

// TestAPrimaryWithoutASuccessorEndsAllTheSame, and the last thing that it says is that it
// takes no more writes: whoever looks for another one need not wait for its lease.
func TestAPrimaryWithoutASuccessorEndsAllTheSame(t *testing.T) {
	for _, tt := range []struct {
		name    string
		members int
		lease   int64
		stop    func(*member)
	}{
		{"it is the only instance", 1, longLease, func(m *member) { m.Signal(m.t, syscall.SIGTERM) }},
		{"nobody hands over in time", 3, longLease, func(m *member) {
			m.Client(m.t).Must("OK", "CONFIG", "SET", "shutdown-timeout", "1")
			m.Signal(m.t, syscall.SIGTERM)
		}},
		{"the whole cluster goes, and its lease runs out", 3, shortLease, func(m *member) { m.Signal(m.t, syscall.SIGTERM) }},
		{"a user does not want to wait", 3, longLease, func(m *member) { m.Client(m.t).Send("SHUTDOWN", "NOW") }},
		{"a user has lost patience", 3, longLease, func(m *member) {
			m.Client(m.t).Send("SHUTDOWN")
			m.stopping()
			m.Client(m.t).Send("SHUTDOWN", "NOW")
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := newCluster(t, tt.lease)
			m := c.startProcess("demo-1", patient...)
			m.promote(1, tt.members)
			servertest.Until(t, "it takes writes", func() error {
				m.grant(1)
				if accepted, reply := trySet(m.Client(t), "key", "value"); !accepted {
					return fmt.Errorf("refused: %v", reply)
				}
				return nil
			})
			began, ended := make(chan struct{}, 1), make(chan *instance.Status, 1)
			go func() {
				var last *instance.Status
				err := m.api.Watch(m.ctx(), servertest.Deadline, func(st *instance.Status) error {
					last = st
					select {
					case began <- struct{}{}:
					default:
					}
					return nil
				})
				if f := instance.FailureOf(err); f != instance.FailureEnded {
					t.Errorf("the stream ended with %s: %v", f, err)
				}
				ended <- last
			}()
			<-began
			tt.stop(m)
			m.awaitEnd()
			if last := <-ended; last.Writes != instance.WritesFenced || !last.Stopping {
				t.Errorf("its last word: stopping %v, %s", last.Stopping, spell(last))
			}
			back := c.startProcess("demo-1", "--dir", m.Dir)
			back.promote(2, 1)
			back.Client(t).Must("value", "GET", "key")
		})
	}
}

// TestAShutdownCanBeCalledOff while the primary waits for its successor.
func TestAShutdownCanBeCalledOff(t *testing.T) {
	c := newCluster(t, longLease)
	old, _ := leavingPair(t, c)
	waiting := old.Client(t)
	waiting.Send("SHUTDOWN")
	old.stopping()
	client := old.Client(t)
	client.Must("OK", "SET", "key", "value")
	client.Must("OK", "SHUTDOWN", "ABORT")
	if reply := waiting.Receive(); !refused(reply, "ERR") {
		t.Errorf("the waiting SHUTDOWN was told %v", reply)
	}
	old.until("it does not stop any more", func(st *instance.Status) bool { return !st.Stopping })
	client.Must("OK", "SET", "key", "other")
}

// TestAHandoverWhoseTargetDiesIsOver: writes waited for the whole of the time that the
// target had.
func TestAHandoverWhoseTargetDiesIsOver(t *testing.T) {
	c := newCluster(t, longLease)
	const tries = 10 // the machine may be too busy to kill the target within the time that it has
	for range tries {
		old, next := leavingPair(t, c)
		target := next.status().InstanceID
		next.freeze()
		told := make(chan error, 1)
		go func() {
			_, err := old.handover(1, target, instance.MaxHandoverMillis)
			told <- err
		}()
		old.until("writes wait, or the time is over", func(st *instance.Status) bool {
			return st.Writes == instance.WritesPaused || len(told) > 0
		})
		next.Kill()
		err := <-told
		old.Client(t).Must("OK", "SET", "key", "value")
		if instance.CodeOf(err) == instance.CodeUnknownTarget {
			return
		}
		t.Logf("the handover ended with %v", err)
	}
	t.Errorf("the primary has never noticed that its target was gone")
}

// TestAPrimaryThatJustGotItsRoleBackWaitsForASuccessor: it still counted as one that passes clients on, and ended at once.
func TestAPrimaryThatJustGotItsRoleBackWaitsForASuccessor(t *testing.T) {
	one, other := leavingPair(t, newCluster(t, longLease))
	changePrimaryIn(2, one, other)
	other.replicaOnline()
	changePrimaryIn(3, other, one)
	one.replicaOnline()
	one.deletePod()
	client := one.Client(t)
	for range 5 { // it decides anew with each status
		one.newStatus()
		client.Must("OK", "SET", "key", "value")
	}
	changePrimaryIn(4, one, other)
	one.awaitEnd()
}
