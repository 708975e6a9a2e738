package failover

import (
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// slowAPI is a stage on which something happens during one request to the API server.
type slowAPI struct {
	*stage
	during    int // the number of that request, from 1
	meanwhile func(*stage)
	podIsGone bool
	destroyed []string // "pod" and "claim", in the order of the requests
}

func (s *slowAPI) request() {
	s.during--
	if s.during == 0 {
		s.meanwhile(s.stage)
	}
}

func (s *slowAPI) MayReplace(decide.PodDeletion) (bool, error) {
	s.request()
	return true, nil
}

func (s *slowAPI) ReadLive() (*v1alpha1.LockstepCluster, error) {
	s.request()
	return s.stored, nil
}

func (s *slowAPI) DeletePod(decide.PodDeletion) (bool, error) {
	s.request()
	s.destroyed = append(s.destroyed, "pod")
	return !s.podIsGone, nil
}

func (s *slowAPI) DeleteClaim(string) error {
	s.destroyed = append(s.destroyed, "claim")
	return nil
}

func TestDataIsDestroyedOnlyRightAfterADecision(t *testing.T) {
	const dryRun, firstRead, podDeletion, secondRead = 1, 2, 3, 4
	lose := func(name string) func(*stage) {
		return func(s *stage) { s.contacts[name].Break(errTimeout, true, s.now) }
	}
	failOver := func(s *stage) {
		s.stored = s.stored.DeepCopy()
		s.stored.Status.Primary = "demo-3"
	}
	both, onlyPod := []string{"pod", "claim"}, []string{"pod"}
	for name, tt := range map[string]struct {
		slowAPI
		claim decide.ClaimState
		want  []string
	}{
		"nothing happens":                      {slowAPI{}, decide.ClaimBound, both},
		"the replica stops, as it was told to": {slowAPI{during: podDeletion, meanwhile: lose("demo-3")}, decide.ClaimBound, both},
		"another pod has the name by now":      {slowAPI{podIsGone: true}, decide.ClaimBound, onlyPod},
		"the primary is lost early":            {slowAPI{during: dryRun, meanwhile: lose("demo-1")}, decide.ClaimBound, nil},
		"the primary is lost with the pod":     {slowAPI{during: podDeletion, meanwhile: lose("demo-1")}, decide.ClaimBound, onlyPod},
		"the other replica is lost last":       {slowAPI{during: secondRead, meanwhile: lose("demo-2")}, decide.ClaimBound, onlyPod},
		"another operator promotes it":         {slowAPI{during: podDeletion, meanwhile: failOver}, decide.ClaimBound, onlyPod},
		"its data would go with the pod":       {slowAPI{during: firstRead, meanwhile: lose("demo-1")}, decide.ClaimEphemeral, nil},
		"only the pod keeps its claim":         {slowAPI{during: firstRead, meanwhile: lose("demo-1")}, decide.ClaimDeleted, nil},
	} {
		api := &tt.slowAPI
		api.stage = newStage(t)
		api.Host = api
		for _, replica := range names[1:] {
			api.statuses[replica].Upstream = &instance.Upstream{Address: "10.0.0.1:6379", State: instance.LinkConnected}
		}
		api.passes(time.Millisecond)
		api.Cluster.Annotations = map[string]string{v1alpha1.AnnotationResync: "demo-3"}
		api.Obs, _ = api.Observe()
		api.Obs.Members[2].Claim = tt.claim
		api.Decision.DeletePod = &decide.PodDeletion{Name: "demo-3", UID: "demo-3", Reason: decide.DeleteRebuilt}
		if err := api.Driver.DeletePod(); err != nil || !slices.Equal(api.destroyed, tt.want) {
			t.Errorf("%s: deletions of %q (%v), want %q", name, api.destroyed, err, tt.want)
		}
	}
}
