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
			if named := newReport(c, obs, testNow).outsideDataInWords(); told != tt.follows || (len(named) == 0) != tt.follows {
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
			st.ObeyedEpoch = st.Epoch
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
		m.View.Status.Epoch, m.View.Status.ObeyedEpoch = 2, 2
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
	st.Epoch, st.ObeyedEpoch, st.Offset = 2, 2, ptr(int64(90_000))
	st.History = instance.History{ReplicationID: "N", SecondReplicationID: "H", SecondValidThrough: 900}
	if step := carryOut(t, c, obs); step.Choice == nil || step.Choice.Name != "demo-2" {
		t.Errorf("got %+v with %+v, want demo-2", step, step.Choice)
	}
}

// killed ends the primary's process for all to see.
func killed(o *Observation) {
	lost(o)
	m := &o.Members[0]
	m.View.Severed, m.View.Container, m.Pod.EndedContainers = true, "c1", []string{"c1"}
}

// neverHeardPrimary is what an operator knows that has started after the primary's end.
func neverHeardPrimary(c *v1alpha1.LockstepCluster, o *Observation) {
	electing(c)
	c.Status.Failover.FromEnded = string(EndedKernel)
	o.Members[0].View = View{}
}

// chosen is whom an election commits; empty when it waits.
func chosen(step Step) string {
	if step.Choice == nil {
		return ""
	}
	return step.Choice.Name
}

// TestTheSnapshotThatAClusterBeganWithDoesNotTakeItOver: it holds the history that the first primary took over. It was
// promoted, and the cluster's own volumes counted as another cluster's from then on.
func TestTheSnapshotThatAClusterBeganWithDoesNotTakeItOver(t *testing.T) {
	type cluster = v1alpha1.LockstepCluster
	for _, tt := range []struct {
		name   string
		uid    string // of demo-2, which holds that history; demo-3 is loading
		change func(*cluster, *Observation)
		chosen string
	}{
		{"a replica of its own takes over", "b", func(*cluster, *Observation) {}, "demo-2"},
		{"also one without a UID", "", func(*cluster, *Observation) {}, "demo-2"},
		{"also beside another cluster's volume", "b", func(c *cluster, o *Observation) {
			neverHeardPrimary(c, o)
			o.Members[2].View.Status.ClusterUID = "a"
		}, "demo-2"},
		{"also when a tool has restored the resource", "b", func(c *cluster, o *Observation) {
			neverHeardPrimary(c, o)
			c.UID = "restored"
		}, "demo-2"},
		{"the snapshot does not, by the primary's UID", "a", func(c *cluster, _ *Observation) { c.UID = "restored" }, ""},
		{"nor when the primary has started again, and loads", "a", func(c *cluster, o *Observation) {
			c.UID = "restored"
			v := &o.Members[0].View
			v.LastBoot, v.HeardAt = ptr(*v.Status), testNow
			startsAgain(&o.Members[0])
			v.Status.Offset = nil
		}, ""},
		{"nor by another voter's UID", "a", neverHeardPrimary, ""},
		{"unless no other data is left", "a", func(_ *cluster, o *Observation) {
			o.Members[0].Claim = ClaimMissing
			st := o.Members[2].View.Status
			st.History.ReplicationID, st.Offset, st.Keys = "E", ptr(int64(0)), ptr(int64(0))
		}, "demo-2"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			c.UID = "b"
			belongTo(obs, "b", tt.uid, "b")
			killed(&obs)
			startsAgain(&obs.Members[1])
			st := obs.Members[1].View.Status
			st.History.ReplicationID, st.Offset = "G", ptr(int64(500))
			obs.Members[2].View.Status.Offset = nil
			tt.change(c, &obs)
			if step := carryOut(t, c, obs); chosen(step) != tt.chosen || tt.chosen == "" && step.Why != WhyNoCandidate {
				t.Errorf("got %s %q (%s: %s), want %q", step.Kind, chosen(step), step.Why, step.Message, tt.chosen)
			}
		})
	}
}
