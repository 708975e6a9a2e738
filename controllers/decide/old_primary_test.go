package decide

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// longElection is staleElection an hour later. The next pod of demo-1 finds no node.
func longElection() (*v1alpha1.LockstepCluster, Observation) {
	c, o := staleElection()
	c.Status.Failover.StartedAt = metav1.NewMicroTime(ago(time.Hour))
	unheardFor(&o.Members[0], time.Hour)
	o.Members[0].Pod = Pod{State: PodPending, Unschedulable: "no node fits"}
	return c, o
}

// electionCase changes an election, and says whom it commits. Without a name it has to wait with the advice in its message.
type electionCase struct {
	name    string
	change  func(*v1alpha1.LockstepCluster, *Observation)
	promote string
}

func checkElections(t *testing.T, begin func() (*v1alpha1.LockstepCluster, Observation), advice string, cases []electionCase) {
	t.Helper()
	for _, tt := range cases {
		t.Run(tt.name, func(t *testing.T) {
			c, o := begin()
			tt.change(c, &o)
			step := Decide(c, o, testNow).Step
			if tt.promote == "" && (step.Kind != StepWait || !strings.Contains(step.Message, advice)) {
				t.Errorf("the step is %+v, want it to wait and advise %q", step, advice)
			}
			if tt.promote != "" && (step.Kind != StepCommit || step.Choice.Name != tt.promote) {
				t.Errorf("the step is %+v, want it to commit %s", step, tt.promote)
			}
		})
	}
}

func unchanged(*v1alpha1.LockstepCluster, *Observation) {}

func annotated(pairs ...string) func(*v1alpha1.LockstepCluster, *Observation) {
	return func(c *v1alpha1.LockstepCluster, _ *Observation) {
		for i := 0; i < len(pairs); i += 2 {
			metav1.SetMetaDataAnnotation(&c.ObjectMeta, pairs[i], pairs[i+1])
		}
	}
}

func claimOfOldPrimary(state ClaimState) func(*v1alpha1.LockstepCluster, *Observation) {
	return func(_ *v1alpha1.LockstepCluster, o *Observation) { o.Members[0].Claim = state }
}

const acceptLossOfEpoch1 = "kubectl annotate lsc demo -n default --overwrite lockstep.dev/accept-data-loss=1"

// A drain with lagging replicas lost 1,492 acknowledged writes: the operator waited 10 s, and promoted a stale replica.
func TestAPlannedMoveWaitsForAPrimaryThatHasShutDownWithMore(t *testing.T) {
	type cluster = *v1alpha1.LockstepCluster
	drained := func() (cluster, Observation) {
		c, o := longElection()
		f, old := c.Status.Failover, o.Members[0].View.Status
		f.Reason, f.FromEnded, f.FromOffsetLimit = v1alpha1.FailoverNodeDrain, string(EndedRole), f.FromOffset
		old.Writes, old.Stopping = instance.WritesFenced, true
		return c, o
	}
	checkElections(t, drained, acceptLossOfEpoch1, []electionCase{
		{"however long that takes", unchanged, ""},
		{"also after its node was removed", func(_ cluster, o *Observation) { o.Members[0].Pod.NodeLost = true }, ""},
		{"also for an operator that has never heard it", func(_ cluster, o *Observation) { o.Members[0].View = View{} }, ""},
		{"also after a deletion", func(c cluster, _ *Observation) { c.Status.Failover.Reason = v1alpha1.FailoverPodDeleted }, ""},
		{"also for one missing byte", func(_ cluster, o *Observation) { o.Members[2].View.Status.Offset = new(int64(4999)) }, ""},
		{"not if a replica has all", func(_ cluster, o *Observation) { o.Members[2].View.Status.Offset = new(int64(5000)) }, "demo-3"},
		{"not if its node has shut down", func(c cluster, _ *Observation) {
			c.Status.Failover.Reason = v1alpha1.FailoverPrimaryStopping
		}, "demo-2"},
		{"not in mode Quorum, where the missing writes were not acknowledged", func(c cluster, o *Observation) {
			c.Spec.Durability.Mode, c.Status.SyncReplicas = v1alpha1.DurabilityQuorum, 1
			o.Members[1].View.Status.CaughtUp, o.Members[2].View.Status.CaughtUp = true, true
		}, "demo-2"},
		{"not if its volume is lost", claimOfOldPrimary(ClaimLost), "demo-2"},
		{"not if its volume goes with its pod", claimOfOldPrimary(ClaimDeleted), "demo-2"},
		{"not without a volume", claimOfOldPrimary(ClaimEphemeral), "demo-2"},
		{"not if a person accepts the loss", annotated(v1alpha1.AnnotationAcceptLoss, "1"), "demo-2"},
	})
}

// With two instances and maxLoss, a failover lost 171 writes, and the new primary refused all until the old one was back.
func TestNoWriteIsLostToASuccessorThatCouldAcceptNone(t *testing.T) {
	type cluster = *v1alpha1.LockstepCluster
	var third Member
	bounded := func() (cluster, Observation) {
		c, o := longElection()
		c.Spec.Durability.MaxLoss = &metav1.Duration{Duration: 5 * time.Second}
		c.Status.LossBound = &v1alpha1.LossBound{Replicas: 1, MaxLoss: *c.Spec.Durability.MaxLoss}
		o.Members[1].View.Status.CaughtUp, o.Members[2].View.Status.CaughtUp = true, true
		c.Spec.Instances, c.Status.Voters, o.Members, third = 2, c.Status.Voters[:2], o.Members[:2], o.Members[2]
		return c, o
	}
	unbounded := func(c cluster, _ *Observation) { c.Spec.Durability.MaxLoss, c.Status.LossBound = nil, nil }
	checkElections(t, bounded, acceptLossOfEpoch1, []electionCase{
		{"the election waits for the old primary", unchanged, ""},
		{"also with min-replicas-to-write", func(c cluster, o *Observation) {
			unbounded(c, o)
			c.Spec.Config = map[string]v1alpha1.DirectiveValue{"min-replicas-to-write": "1"}
		}, ""},
		{"not if the successor needs no replica", unbounded, "demo-2"},
		{"not if a third instance can follow", func(c cluster, o *Observation) {
			c.Spec.Instances, c.Status.Voters, o.Members = 3, append(c.Status.Voters, third.Name), append(o.Members, third)
		}, "demo-2"},
		{"not if the volume is lost", claimOfOldPrimary(ClaimLost), "demo-2"},
		{"not if a person accepts the loss", annotated(v1alpha1.AnnotationAcceptLoss, "1"), "demo-2"},
	})
}

// After the primary had restarted twice beside stale replicas, only the deletion of its volume brought a primary back.
func TestAReplicaOfAnyEarlierHistoryIsACandidate(t *testing.T) {
	type cluster = *v1alpha1.LockstepCluster
	thriceAlone := func() (cluster, Observation) {
		c, o := longElection() // the replicas have H up to 900
		c.Status.ReplicationID, c.Status.PreviousReplicationID, c.Status.PreviousValidThrough = "K", "J", new(int64(4000))
		c.Status.Ancestors = []v1alpha1.Ancestor{{ID: "H", Through: 2000}, {ID: "I", Through: 3000}, {ID: "J", Through: 4000}}
		return c, o
	}
	forgotten := func(c cluster, _ *Observation) { c.Status.Ancestors = c.Status.Ancestors[1:] }
	checkElections(t, thriceAlone, acceptLossOfEpoch1+" lockstep.dev/switchover-to=demo-2", []electionCase{
		{"it holds a prefix", unchanged, "demo-2"},
		{"up to the fork", func(_ cluster, o *Observation) { o.Members[2].View.Status.Offset = new(int64(2000)) }, "demo-3"},
		{"and with a tail", func(_ cluster, o *Observation) { o.Members[2].View.Status.Offset = new(int64(2001)) }, "demo-3"},
		{"not beyond a later fork that went further back", func(c cluster, _ *Observation) { c.Status.Ancestors[1].Through = 899 }, ""},
		{"nor by a list that leads to another history", func(c cluster, _ *Observation) { c.Status.Ancestors[2].Through = 3999 }, ""},
		{"a history that the list has forgotten needs a person", forgotten, ""},
		{"who has to accept the loss", func(c cluster, o *Observation) {
			forgotten(c, o)
			annotated(v1alpha1.AnnotationSwitchover, "demo-3")(c, o)
		}, ""},
		{"and to name the instance", func(c cluster, o *Observation) {
			forgotten(c, o)
			annotated(v1alpha1.AnnotationAcceptLoss, "1")(c, o)
		}, ""},
		{"which then leads", func(c cluster, o *Observation) {
			forgotten(c, o)
			annotated(v1alpha1.AnnotationAcceptLoss, "1", v1alpha1.AnnotationSwitchover, "demo-3")(c, o)
		}, "demo-3"},
	})
}

func TestAPersonCanVouchForAPrimaryThatNoMajorityCanRuleOut(t *testing.T) {
	type cluster = *v1alpha1.LockstepCluster
	twoLost := func() (cluster, Observation) {
		c, o := longElection()
		c.Status.Failover.FromEnded = ""
		o.Members[2].View.Status.Epoch, o.Members[2].View.FenceTriedAt = 1, testNow
		o.Members[2].View.Status.ObeyedEpoch = o.Members[2].View.Status.Epoch
		unheardFor(&o.Members[2], time.Hour)
		return c, o
	}
	checkElections(t, twoLost, "--overwrite lockstep.dev/primary-is-stopped=1", []electionCase{
		{"the election waits", unchanged, ""},
		{"the consent to a loss is none to a split brain", annotated(v1alpha1.AnnotationAcceptLoss, "1"), ""},
		{"nor is a word about an earlier primary", annotated(v1alpha1.AnnotationPrimaryStopped, "0"), ""},
		{"the word ends the wait", annotated(v1alpha1.AnnotationPrimaryStopped, "1"), "demo-2"},
	})

	c, o := twoLost()
	annotated(v1alpha1.AnnotationPrimaryStopped, "1")(c, &o)
	o.Members[1].View.Status.LastAckAgeMillis = new(int64(0))
	if step := Decide(c, o, testNow).Step; step.Why != WhyLeaseRunning {
		t.Errorf("right after an acknowledgement the step is %+v, want it to wait out the lease", step)
	}

	c, o = wellCluster()
	annotated(v1alpha1.AnnotationPrimaryStopped, "1")(c, &o)
	if !Decide(c, o, testNow).DropAcceptedLoss {
		t.Error("the word stays although the primary runs, and would count for its next loss")
	}
}
