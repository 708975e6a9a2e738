package managed

import (
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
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
