package decide

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A cluster was Healthy while its writes waited for 13 s.
func TestAClusterIsNotHealthyWhileWritesWaitForGrowth(t *testing.T) {
	for delayed, want := range map[bool]v1alpha1.Phase{false: v1alpha1.PhaseHealthy, true: v1alpha1.PhaseUpdating} {
		c, obs := wellCluster()
		obs.Members[0].View.Status.Memory = &instance.Memory{WritesDelayed: delayed}
		if got := Reported(c, obs, Decide(c, obs, testNow), nil, testNow).Status.Phase; got != want {
			t.Errorf("with writes delayed: %t, the cluster is %s, want %s", delayed, got, want)
		}
	}
}

// While a replica was away, the phase flickered between Degraded and Updating at each step of the backlog's growth.
func TestAChangeInPlaceDoesNotHideAMissingInstance(t *testing.T) {
	for isMissing, want := range map[bool]v1alpha1.Phase{false: v1alpha1.PhaseUpdating, true: v1alpha1.PhaseDegraded} {
		c, obs := wellCluster()
		obs.Members[0].Pod.Reconfiguring = true
		if isMissing {
			obs.Members[2].View = View{}
		}
		if got := Reported(c, obs, Decide(c, obs, testNow), nil, testNow).Status.Phase; got != want {
			t.Errorf("with an instance missing: %t, the cluster is %s, want %s", isMissing, got, want)
		}
	}
}

// A burst of writes made the cluster unready for a moment at each doubling of the backlog.
func TestAClusterStaysHealthyWhileItsBacklogGrows(t *testing.T) {
	c, obs := wellCluster()
	obs.Members[0].Pod.Reconfiguring, obs.Members[0].Pod.SizesBacklog = true, true
	if got := Reported(c, obs, Decide(c, obs, testNow), nil, testNow).Status.Phase; got != v1alpha1.PhaseHealthy {
		t.Errorf("the cluster is %s", got)
	}
}
