package failover

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
)

var primarysPod = Pod{UID: "uid", IP: "10.0.0.1"}

func contactThatHasHeard(boots ...string) *Contact {
	c := &Contact{}
	c.SetPod(primarysPod, false, at(0))
	for _, boot := range boots {
		c.Stream(&instance.Status{BootID: boot}, at(10))
	}
	return c
}

func TestAStatusThatMayPrecedeThePrimaryNeedsANewConnection(t *testing.T) {
	c := contactThatHasHeard("other")
	c.recordChoice("chosen", at(100))
	c.Stream(&instance.Status{BootID: "other", Seq: 1}, at(110)) // it may have been under way for long
	if !c.SetPod(primarysPod, true, at(200)) {
		t.Error("the host keeps the stream")
	}
	c.Answer(&instance.Status{BootID: "other", Seq: 2}, at(50), at(210))
	if st := c.ViewIn(1).Status; st != nil {
		t.Errorf("a decision gets the status %+v", st)
	}

	c.Stream(&instance.Status{BootID: "other", Seq: 3}, at(300))
	c.recordChoice("chosen", at(400))
	if c.SetPod(primarysPod, true, at(400)) || c.ViewIn(1).Status == nil {
		t.Error("a process that answers on a new connection does not count as a later one")
	}
}

func TestAnOperatorThatHasHeardThePrimaryKeepsItsConnection(t *testing.T) {
	for _, boots := range [][]string{{"chosen"}, {"earlier", "chosen"}, {"chosen", "later"}} {
		c := contactThatHasHeard(boots...)
		c.recordChoice("chosen", at(100))
		if c.ViewIn(1).Status == nil || c.SetPod(primarysPod, true, at(200)) {
			t.Errorf("after the processes %q, the operator doubts its last status", boots)
		}
	}

	c := contactThatHasHeard("earlier")
	c.recordChoice("chosen", at(100))
	c.Stream(&instance.Status{BootID: "chosen"}, at(110))
	if c.ViewIn(1).Status == nil || c.SetPod(primarysPod, true, at(200)) {
		t.Error("the operator doubts a status of the primary's own process")
	}
}
