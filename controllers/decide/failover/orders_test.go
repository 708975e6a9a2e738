package failover

import (
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func TestReplicasGetTheirSettingsAndTheSizeOfTheirBacklog(t *testing.T) {
	s := newStage(t)
	s.settle()
	s.Decision.Follow = []decide.FollowOrder{{Name: "demo-2", Request: instance.FollowRequest{Epoch: 1}}}
	s.Decision.Resize = []string{"demo-3"}
	if err := s.Command(); err != nil {
		t.Fatal(err)
	}
	if len(sent[instance.FollowRequest](s)) != 1 || !slices.Equal(s.prepared, []string{"demo-2"}) {
		t.Errorf("%v were prepared for the requests %v", s.prepared, s.requests)
	}
	want := instance.WindowRequest{Epoch: 1, CapacityBytes: desired.BacklogInMemory(s.Cluster)}
	if got := sent[instance.WindowRequest](s); len(got) != 1 || got[0] != want {
		t.Errorf("the requests about backlogs are %v, want %v", got, want)
	}
}
