package managed

import (
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestNoHeartbeatIsSentDuringAHandover: each one was more that the target had to acknowledge, so a
// handover between busy instances failed again and again.
func TestNoHeartbeatIsSentDuringAHandover(t *testing.T) {
	c := newCluster(t, 500)
	primary, slow := c.start("demo-1"), c.startProcess("demo-2")
	primary.promote(1, 1)
	slow.follow(1, primary)
	slow.connected()
	primary.replicaOnline()
	target := slow.status().InstanceID
	slow.freeze()
	defer slow.Signal(t, syscall.SIGCONT)

	_, err := primary.handover(1, target, 500)
	if instance.CodeOf(err) != instance.CodeHandoverTimeout {
		t.Fatalf("the handover ended with %v", err)
	}
	_, began, _ := strings.Cut(primary.Log(), "writes wait at offset ")
	began, _, _ = strings.Cut(began, "\n")
	if !strings.Contains(err.Error(), " of "+began+" bytes") {
		t.Errorf("writes began to wait at offset %s, and then: %v", began, err)
	}
	primary.awaitHeartbeat()
}

// TestABusyReplicaFollowsWithinATurn: it read and acknowledged once in a turn, which was too late for a handover.
// The lease and the commands are short, so that the work for the lease comes first, and must not put that off.
func TestABusyReplicaFollowsWithinATurn(t *testing.T) {
	c := newCluster(t, shortLease)
	primary, replica := c.start("demo-1"), c.start("demo-2")
	primary.promote(1, 1)
	replica.follow(1, primary)
	replica.caughtUp(primary)
	var readers []*servertest.Client
	for range 150 {
		r := replica.Client(t)
		r.Must("PONG", "PING")
		readers = append(readers, r)
	}
	first, last := readers[0], readers[len(readers)-1]
	first.Send("DEBUG", "SLEEP", "0.5") // so that the next turn finds all the others
	replica.until("the replica is busy", func(st *instance.Status) bool { return st.ReactorStallMillis > 0 })
	for _, r := range readers[1 : len(readers)-1] {
		r.Send("DEBUG", "SLEEP", "0.02")
	}
	last.Send("GET", "key")
	expect(t, first, "OK")

	writer := primary.Client(t)
	writer.Must("OK", "SET", "key", "early")
	writer.Must("1", "WAIT", "1", "0")
	replica.caughtUp(primary) // its status tells of it as well
	writer.Must("OK", "SET", "key", "late")
	expect(t, last, "late")
}
