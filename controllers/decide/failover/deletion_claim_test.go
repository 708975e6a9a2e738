package failover

import (
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

func TestAnUpdateDeletesThePodAndNeverTheClaim(t *testing.T) {
	api := &slowAPI{stage: newStage(t)}
	api.Host = api
	for _, replica := range names[1:] {
		api.statuses[replica].Upstream = &instance.Upstream{Address: "10.0.0.1:6379", State: instance.LinkConnected}
	}
	api.passes(time.Millisecond)
	api.Obs, _ = api.Observe()
	api.Obs.Members[2].Pod.Outdated = true
	api.Decision.DeletePod = &decide.PodDeletion{Name: "demo-3", UID: "demo-3", Reason: decide.DeleteOutdated}
	if err := api.Driver.DeletePod(); err != nil || !slices.Equal(api.destroyed, []string{"pod"}) {
		t.Errorf("deletions of %q (%v), want only the pod", api.destroyed, err)
	}
}
