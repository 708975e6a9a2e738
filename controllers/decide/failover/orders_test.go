package failover

import (
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

func TestReplicasGetTheirSettingsBeforeTheyFollow(t *testing.T) {
	s := newStage(t)
	s.settle()
	s.Decision.Follow = []decide.FollowOrder{{Name: "demo-2", Request: instance.FollowRequest{Epoch: 1}}}
	if err := s.Command(); err != nil {
		t.Fatal(err)
	}
	if len(sent[instance.FollowRequest](s)) != 1 || !slices.Equal(s.prepared, []string{"demo-2"}) {
		t.Errorf("%v were prepared for the requests %v", s.prepared, s.requests)
	}
}
