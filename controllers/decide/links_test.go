package decide

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestASlowLinkIsNamedWithBothRates(t *testing.T) {
	c, obs := wellCluster()
	obs.Members[2].View.Status.InstanceID = "slow"
	obs.Members[0].View.Status.SlowLinks = []instance.SlowLink{{InstanceID: "slow", LinkBytesPerSecond: 12_500_000, WriteBytesPerSecond: 30e6}}
	got := conditionOf(c, obs, v1alpha1.ConditionReplicationHealthy)
	if got.Reason != v1alpha1.ReasonLinkTooSlow || !strings.HasPrefix(got.Message, "demo-3 receives 12.50 MB/s while clients write 30.00 MB/s:") {
		t.Errorf("%s: %s", got.Reason, got.Message)
	}
}

func TestAReplicaIsToldTheZoneOfItsNode(t *testing.T) {
	c, obs := wellCluster()
	obs.Members[2].Pod.Zone = "c"
	if d := Decide(c, obs, testNow); len(d.Follow) != 1 || d.Follow[0].Request.Zone != "c" || d.Follow[0].Full {
		t.Errorf("the orders are %+v", d.Follow)
	}
}
