package decide

import (
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// belongTo gives each volume a cluster's UID.
func belongTo(o Observation, uids ...string) {
	for i, uid := range uids {
		o.Members[i].View.Status.ClusterUID = uid
	}
}

func TestOnlyAVolumeThatIsKnownToBeAnotherClustersIsKeptFromAFullCopy(t *testing.T) {
	for _, tt := range []struct {
		name         string
		ours, theirs string
		history      string
		keys         int64
		follows      bool
	}{
		{"a member that was away", "a", "a", "X", 5, true},
		{"a member of a cluster that a tool has restored under a new UID", "b", "b", "X", 5, true},
		{"one from before volumes had a UID", "a", "", "X", 5, true},
		{"the primary is of a version without them", "", "b", "X", 5, true},
		{"another cluster's", "a", "b", "X", 5, false},
		{"another cluster's, without data", "a", "b", "X", 0, true},
		{"another cluster's, which can simply go on", "a", "b", "H", 5, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			c.UID = "a"
			belongTo(obs, tt.ours, tt.ours, tt.theirs)
			startsAgain(&obs.Members[2])
			st := obs.Members[2].View.Status
			st.History.ReplicationID, st.Keys = tt.history, &tt.keys
			d := Decide(c, obs, testNow)
			told := slices.ContainsFunc(d.Follow, func(o FollowOrder) bool { return o.Name == "demo-3" && o.Request.ClusterUID == tt.ours })
			if named := newSituation(c, obs, testNow).unwiped(); told != tt.follows || (len(named) == 0) != tt.follows {
				t.Errorf("orders %+v and problems %q, want it to follow: %v", d.Follow, named, tt.follows)
			}
		})
	}
}

// newOverVolumes is a cluster without a status. The volume of demo-1 has the history H and the epoch 1, as have the others.
func newOverVolumes() (*v1alpha1.LockstepCluster, Observation) {
	c, obs := wellCluster()
	c.UID, c.Status = "new", v1alpha1.LockstepClusterStatus{}
	for i := range obs.Members {
		startsAgain(&obs.Members[i])
	}
	return c, obs
}

func TestTheFirstElectionDoesNotCompareEpochsOfTwoClusters(t *testing.T) {
	for _, tt := range []struct {
		name, uid, history string
		offset             int64
		why                Why
	}{
		{"other data of the same cluster is newer", "a", "X", 100, ""},
		{"other data of another cluster", "b", "X", 100, WhyDiverged},
		{"a later cluster has gone on from the data of the others", "b", "H", 2000, WhyHoldsData},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := newOverVolumes()
			belongTo(obs, tt.uid, "a", "a")
			st := obs.Members[0].View.Status
			st.Epoch, st.History.ReplicationID, st.Offset = 40, tt.history, &tt.offset
			if step := Decide(c, obs, testNow).Step; step.Why != tt.why {
				t.Errorf("got %s %s (%s), want %q", step.Kind, step.Why, step.Message, tt.why)
			}
		})
	}
}

// TestTheFirstElectionLeavesNoVolumeToTheEarlierCluster: such a one would be taken for somebody's restore later.
func TestTheFirstElectionLeavesNoVolumeToTheEarlierCluster(t *testing.T) {
	c, obs := newOverVolumes()
	belongTo(obs, "a", "a", "a")
	c = Elected(c, Decide(c, obs, testNow).Step, obs, testNow)
	for _, m := range obs.Members {
		m.View.Status.Epoch = 2
	}
	belongTo(obs, "new", "new")
	if step := Decide(c, obs, testNow).Step; step.Kind != StepFence || !slices.Equal(step.Names, []string{"demo-3"}) {
		t.Errorf("got %+v, want a fence for demo-3", step)
	}
	obs.Members[2].View.FenceTriedAt = testNow
	if step := Decide(c, obs, testNow).Step; step.Why != WhyBootstrap {
		t.Errorf("without an answer: got %+v, want to wait", step)
	}
}

// TestAVolumeOfACloneProvesNoLaterPrimary: its history goes on from the stored one. The operator took it for the
// cluster's future, and promoted it over the primary that served.
func TestAVolumeOfACloneProvesNoLaterPrimary(t *testing.T) {
	c, obs := wellCluster()
	belongTo(obs, "a", "a", "clone")
	startsAgain(&obs.Members[2])
	st := obs.Members[2].View.Status
	st.Epoch, st.Offset = 2, ptr(int64(90_000))
	st.History = instance.History{ReplicationID: "N", SecondReplicationID: "H", SecondValidThrough: 900}
	if step := carryOut(t, c, obs); step.Choice == nil || step.Choice.Name != "demo-2" {
		t.Errorf("got %+v with %+v, want demo-2", step, step.Choice)
	}
}
