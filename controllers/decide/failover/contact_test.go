package failover

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
)

func TestOnlyTheNewestStatusOfTheNewestProcessCounts(t *testing.T) {
	var c Contact
	c.Stream(&instance.Status{BootID: "old", Seq: 7}, at(0))
	c.Stream(&instance.Status{BootID: "new", Seq: 2}, at(100))
	if c.Answer(&instance.Status{BootID: "old", Seq: 8}, at(50), at(200)) || c.Answer(&instance.Status{BootID: "new", Seq: 1}, at(50), at(200)) {
		t.Errorf("a late answer has become the status: %+v", c.View.Status)
	}
	if c.View.LastBoot.Seq != 7 || !c.View.BootHeardAt.Equal(at(100)) {
		t.Errorf("the view is %+v", c.View)
	}
}

// A firewall can reset a stream and make ports refuse, while the primary lives on behind it.
func TestOnlyAStreamThatTheKernelHasClosedSuggestsAnExit(t *testing.T) {
	for failure, want := range map[instance.Failure]bool{instance.FailureClosed: true, instance.FailureReset: false, instance.FailureSilence: false} {
		var c Contact
		c.Stream(&instance.Status{}, at(0))
		c.Break(&instance.TransportError{Failure: failure}, true, at(1))
		c.RecordPortCheck(true, at(1), at(2))
		if exited := c.View.Closed && !c.View.PortsClosedAt.IsZero(); exited != want || c.View.Open() {
			t.Errorf("%s: the view is %+v", failure, c.View)
		}
	}
}
