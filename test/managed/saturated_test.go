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

// lineUpClients gives an instance three seconds of work for many clients, all of which one poll finds. It returns
// the last client, which has sent the command.
func lineUpClients(t *testing.T, m *member, command ...string) *servertest.Client {
	var clients []*servertest.Client
	for range 150 {
		c := m.Client(t)
		c.Must("PONG", "PING")
		clients = append(clients, c)
	}
	first, last := clients[0], clients[len(clients)-1]
	first.Send("DEBUG", "SLEEP", "0.5") // so that the next turn finds all the others
	m.until("the instance is busy", func(st *instance.Status) bool { return st.ReactorStallMillis > 0 })
	for _, c := range clients[1 : len(clients)-1] {
		c.Send("DEBUG", "SLEEP", "0.02")
	}
	last.Send(command...)
	expect(t, first, "OK")
	return last
}

// TestABusyReplicaFollowsBetweenItsClients: it read and acknowledged only after all of them, which was too
// late for a handover.
func TestABusyReplicaFollowsBetweenItsClients(t *testing.T) {
	c := newCluster(t, shortLease)
	primary, replica := c.start("demo-1"), c.start("demo-2")
	primary.promote(1, 1)
	replica.follow(1, primary)
	replica.caughtUp(primary)
	last := lineUpClients(t, replica, "GET", "key")

	writer := primary.Client(t)
	writer.Must("OK", "SET", "key", "early")
	writer.Must("1", "WAIT", "1", "0")
	replica.caughtUp(primary) // its status tells of it as well
	writer.Must("OK", "SET", "key", "late")
	expect(t, last, "late")
}

// TestABusyInstanceObeysBetweenItsClients: each step of a failover waited for all of them.
func TestABusyInstanceObeysBetweenItsClients(t *testing.T) {
	c := newCluster(t, shortLease)
	primary, next := c.start("demo-1"), c.start("demo-2")
	primary.promote(1, 1)
	next.follow(1, primary)
	next.caughtUp(primary)
	last := lineUpClients(t, next, "SET", "key", "value")

	next.fence(2)
	next.promote(2, 1)
	expect(t, last, "OK")
}
