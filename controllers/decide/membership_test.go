package decide

import (
	"slices"
	"testing"
)

// Only an acting primary lets a voter go, and without that voter there may never be one.
func TestAVoterThatIsScaledAwayGetsAPodWhileThereIsNoPrimary(t *testing.T) {
	c, o := wellCluster()
	c.Spec.Instances = 2
	surplus := &o.Members[2]
	surplus.Wanted, surplus.Pod = false, Pod{State: PodMissing}
	if d := Decide(c, o, testNow); len(d.CreatePods) > 0 {
		t.Errorf("beside an acting primary it creates %v", d.CreatePods)
	}
	lost(&o)
	surplus.View = View{}
	if d := Decide(c, o, testNow); d.Step.Why != WhyNoMajority || !slices.Equal(d.CreatePods, []string{"demo-3"}) {
		t.Errorf("it creates %v, and says: %s", d.CreatePods, d.Step.Message)
	}
}
