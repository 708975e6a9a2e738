package decide

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// movingCluster is a cluster whose primary follows a server outside, and has all its data.
func movingCluster() (*v1alpha1.LockstepCluster, Observation) {
	c, obs := wellCluster()
	c.Spec.Bootstrap = &v1alpha1.BootstrapSpec{ReplicaOf: &v1alpha1.OriginSpec{Host: "old", Port: 6379}}
	c.Status.Bootstrap = &v1alpha1.BootstrapStatus{Phase: v1alpha1.BootstrapFollowing, From: "old:6379"}
	st := obs.Members[0].View.Status
	st.Writes = instance.WritesOrigin
	st.Upstream = &instance.Upstream{Address: "old:6379", State: instance.LinkConnected}
	st.Origin = &instance.OriginState{Offset: ptr(int64(900))}
	return c, obs
}

func TestWhatACutoverWaitsFor(t *testing.T) {
	ask := func(c *v1alpha1.LockstepCluster, mode string) {
		c.Annotations = map[string]string{v1alpha1.AnnotationCutover: mode}
	}
	// feeding asks for a cutover while the primary has these connections of demo-2, and is far into its stream.
	const end = 2 * catchUp
	feeding := func(feeds ...instance.Replica) func(*v1alpha1.LockstepCluster, *Observation) {
		return func(c *v1alpha1.LockstepCluster, o *Observation) {
			ask(c, v1alpha1.CutoverStopWriters)
			st := o.Members[0].View.Status
			*st.Offset, *st.Origin.Offset, st.Replicas = end, end, feeds
		}
	}
	loading := instance.Replica{InstanceID: "id-demo-2", State: instance.FeedOnline}
	acked := func(offset int64, age time.Duration) instance.Replica {
		r := loading
		r.AckedOffset, r.LastAckAgeMillis = &offset, ptr(age.Milliseconds())
		return r
	}
	for _, tt := range []struct {
		name   string
		change func(*v1alpha1.LockstepCluster, *Observation)
		reason string // of the condition CutoverReady
		step   StepKind
		mode   instance.CutoverMode
	}{
		{"nobody has asked", func(*v1alpha1.LockstepCluster, *Observation) {}, v1alpha1.ReasonInStep, StepNone, ""},
		{"it is asked for", func(c *v1alpha1.LockstepCluster, _ *Observation) { ask(c, v1alpha1.CutoverStopWriters) }, v1alpha1.ReasonInStep, StepCutover, instance.CutoverStop},
		{"a full copy is under way", func(c *v1alpha1.LockstepCluster, o *Observation) {
			ask(c, v1alpha1.CutoverStopWriters)
			o.Members[0].View.Status.Upstream.State = instance.LinkSyncing
		}, v1alpha1.ReasonCopying, StepNone, ""},
		{"the copy is not on the disk yet", func(c *v1alpha1.LockstepCluster, o *Observation) {
			ask(c, v1alpha1.CutoverStopWriters)
			o.Members[0].View.Status.Origin.AwaitsLog = true
		}, v1alpha1.ReasonCopying, StepNone, ""},
		{"the link is down", func(c *v1alpha1.LockstepCluster, o *Observation) {
			ask(c, v1alpha1.CutoverStopWriters)
			o.Members[0].View.Status.Upstream.State = instance.LinkConnecting
		}, v1alpha1.ReasonNotLinked, StepNone, ""},
		{"it is far behind", func(c *v1alpha1.LockstepCluster, o *Observation) {
			ask(c, v1alpha1.CutoverStopWriters)
			*o.Members[0].View.Status.Origin.Offset += catchUp + 1
		}, v1alpha1.ReasonBehind, StepNone, ""},
		{"nobody knows how far the old server is", func(c *v1alpha1.LockstepCluster, o *Observation) {
			ask(c, v1alpha1.CutoverStopWriters)
			o.Members[0].View.Status.Origin.Offset = nil
		}, v1alpha1.ReasonBehind, StepNone, ""},
		{"a replica has not connected yet", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[1].View.Status.Upstream.State = instance.LinkSyncing
		}, v1alpha1.ReasonBehind, StepNone, ""},
		{"it is asked for although a replica has not connected", func(c *v1alpha1.LockstepCluster, o *Observation) {
			ask(c, v1alpha1.CutoverStopWriters)
			o.Members[1].View.Status.Upstream.State = instance.LinkSyncing
		}, v1alpha1.ReasonBehind, StepCutover, instance.CutoverStop},
		{"a replica is near", feeding(acked(end-catchUp, 0)), v1alpha1.ReasonInStep, StepCutover, instance.CutoverStop},
		{"a replica is far behind", feeding(acked(end-catchUp-1, 0)), v1alpha1.ReasonBehind, StepNone, ""},
		{"a replica loads its copy", feeding(loading), v1alpha1.ReasonBehind, StepNone, ""},
		{"a replica's copy is still being sent", feeding(instance.Replica{InstanceID: "id-demo-2", State: instance.FeedSendingSnapshot}),
			v1alpha1.ReasonInStep, StepCutover, instance.CutoverStop},
		{"a server outside the cluster loads a copy", feeding(instance.Replica{State: instance.FeedOnline}), v1alpha1.ReasonInStep, StepCutover, instance.CutoverStop},
		{"a replica has come back on another connection", feeding(acked(0, time.Minute), acked(end, 0)), v1alpha1.ReasonInStep, StepCutover, instance.CutoverStop},
		{"a replica's node has vanished", func(c *v1alpha1.LockstepCluster, o *Observation) {
			feeding(acked(end, 10*time.Second))(c, o)
			o.Members[1].View.HeardAt = ago(10 * time.Second)
		}, v1alpha1.ReasonBehind, StepNone, ""},
		{"only the operator does not hear a replica", func(c *v1alpha1.LockstepCluster, o *Observation) {
			feeding(acked(end, 0))(c, o)
			o.Members[1].View.HeardAt = ago(10 * time.Second)
		}, v1alpha1.ReasonBehind, StepCutover, instance.CutoverStop},
		{"the data leaves no room for writes", func(c *v1alpha1.LockstepCluster, o *Observation) {
			ask(c, v1alpha1.CutoverStopWriters)
			o.Members[0].View.Status.Refusal = &instance.Refusal{Reason: instance.RefusesMemory, Message: "its memory is full"}
		}, v1alpha1.ReasonWouldRefuseWrites, StepNone, ""},
		{"the writers cannot be stopped", func(c *v1alpha1.LockstepCluster, o *Observation) {
			ask(c, v1alpha1.CutoverStopWriters)
			o.Members[0].View.Status.Origin.Obstacle = "its user may not"
		}, v1alpha1.ReasonWritersGoOn, StepNone, ""},
		{"the old server evicts, and the cluster would not", func(c *v1alpha1.LockstepCluster, o *Observation) {
			ask(c, v1alpha1.CutoverWritersStopped)
			o.Members[0].View.Status.Origin.Differences = "maxmemory-policy"
		}, v1alpha1.ReasonSettingsDiffer, StepNone, ""},
		{"the user accepts the differences", func(c *v1alpha1.LockstepCluster, o *Observation) {
			ask(c, v1alpha1.CutoverStopWriters)
			c.Annotations[v1alpha1.AnnotationAcceptDifferences] = "true"
			o.Members[0].View.Status.Origin.Differences = "maxmemory-policy"
		}, v1alpha1.ReasonInStep, StepCutover, instance.CutoverStop},
		{"the user has stopped the writers", func(c *v1alpha1.LockstepCluster, o *Observation) {
			ask(c, v1alpha1.CutoverWritersStopped)
			o.Members[0].View.Status.Origin.Obstacle = "its user may not"
		}, v1alpha1.ReasonWritersGoOn, StepCutover, instance.CutoverStopped},
		{"the old server is to be left as it is, at any time", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Bootstrap = nil
			o.Members[0].View.Status.Upstream.State = instance.LinkConnecting
		}, v1alpha1.ReasonNotLinked, StepCutover, instance.CutoverLeave},
		{"an attempt has just failed", func(c *v1alpha1.LockstepCluster, o *Observation) {
			ask(c, v1alpha1.CutoverStopWriters)
			o.Cutover = &FailedCutover{At: ago(10 * time.Millisecond), Failures: 1}
		}, v1alpha1.ReasonInStep, StepNone, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := movingCluster()
			tt.change(c, &obs)
			if got := conditionOf(c, obs, v1alpha1.ConditionCutoverReady); got.Reason != tt.reason {
				t.Errorf("CutoverReady is %s (%s): %s, want %s", got.Status, got.Reason, got.Message, tt.reason)
			}
			if step := Decide(c, obs, testNow).Step; step.Kind != tt.step || step.Mode != tt.mode {
				t.Errorf("the next step is %s %s, want %s %s", step.Kind, step.Mode, tt.step, tt.mode)
			}
		})
	}
}

// TestAnyInstanceMayTakeOverWhileTheClusterMovesIn: the old server has everything, so data that
// fits nothing is no reason to wait for a person.
func TestAnyInstanceMayTakeOverWhileTheClusterMovesIn(t *testing.T) {
	c, obs := movingCluster()
	lost(&obs)
	obs.Members[0].View.Closed, obs.Members[0].View.PortsClosedAt = true, ago(time.Millisecond)
	for i, m := range obs.Members[1:] {
		m.View.Status.History.ReplicationID = string(rune('X' + i))
		m.View.Status.Keys = ptr(int64(7))
	}
	if step := Decide(c, obs, testNow).Step; step.Kind != StepElect {
		t.Errorf("the next step is %s (%s): %s", step.Kind, step.Why, step.Message)
	}
	c.Status.Bootstrap.Phase = v1alpha1.BootstrapDone
	if step := Decide(c, obs, testNow).Step; step.Kind == StepElect {
		t.Error("data that fits nothing took over after the cutover")
	}
}

// TestARefusalDoesNotPromiseThatTheOldServerTakesWrites: it did so even when the fence could not be opened again.
func TestARefusalDoesNotPromiseThatTheOldServerTakesWrites(t *testing.T) {
	c, obs := movingCluster()
	c.Annotations = map[string]string{v1alpha1.AnnotationCutover: v1alpha1.CutoverStopWriters}
	const why = "it keeps refusing writes"
	obs.Cutover = &FailedCutover{At: testNow, Failures: 1, Err: &instance.Error{Code: instance.CodeOrigin, Message: why}}
	if answer := Decide(c, obs, testNow).DropCutover; answer == nil || !strings.Contains(answer.Message, why) || strings.Contains(answer.Message, "takes writes") {
		t.Errorf("the answer is %+v", answer)
	}
}

// TestMovingInOverwritesNoVolumeOfAnotherCluster: it had the most data, so it was promoted, and took a full copy of the origin.
func TestMovingInOverwritesNoVolumeOfAnotherCluster(t *testing.T) {
	type cluster = v1alpha1.LockstepCluster
	for _, tt := range []struct {
		name   string
		uid    string // of demo-2, which holds other data; demo-3 is empty
		change func(*cluster, *Observation)
		chosen string
	}{
		{"a volume of its own takes over", "b", func(*cluster, *Observation) {}, "demo-2"},
		{"also when a tool has restored the resource", "b", func(c *cluster, o *Observation) {
			neverHeardPrimary(c, o)
			c.UID, o.Members[2].View.Status.Loading = "restored", &instance.Progress{}
		}, "demo-2"},
		{"another cluster's does not", "a", func(*cluster, *Observation) {}, "demo-3"},
		{"nor under a new operator", "a", neverHeardPrimary, "demo-3"},
		{"nor when the primary's volume is gone", "a", func(_ *cluster, o *Observation) { o.Members[0].Claim = ClaimMissing }, "demo-3"},
		{"nor when it has gone on from the same data", "a", func(_ *cluster, o *Observation) {
			o.Members[0].Claim, o.Members[1].View.Status.History.ReplicationID = ClaimMissing, "G"
		}, "demo-3"},
		{"nor when no other one is ready", "a", func(_ *cluster, o *Observation) { o.Members[2].View.Status.Loading = &instance.Progress{} }, ""},
		{"unless the cluster is to go on without the origin", "a", func(c *cluster, o *Observation) {
			c.Spec.Bootstrap, o.Members[0].Claim = nil, ClaimMissing
		}, "demo-2"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := movingCluster()
			c.UID = "b"
			belongTo(obs, "b", tt.uid, "b")
			killed(&obs)
			obs.Members[1].View.Status.History.ReplicationID = "X"
			st := obs.Members[2].View.Status
			st.History.ReplicationID, st.Offset, st.Keys = "E", ptr(int64(0)), ptr(int64(0))
			tt.change(c, &obs)
			if step := carryOut(t, c, obs); chosen(step) != tt.chosen || tt.chosen == "" && !strings.Contains(step.Message, "would overwrite") {
				t.Errorf("got %s %q (%s: %s), want %q", step.Kind, chosen(step), step.Why, step.Message, tt.chosen)
			}
		})
	}
}

// The primary had the only copy, and was away while an empty substitute followed an origin that had lost its data.
func TestAMigrationKeepsTheCopyThatComesBack(t *testing.T) {
	for _, tt := range []struct {
		name, history, discard string
		kept                   bool
	}{
		{"the origin has lost it", "lost", "", true},
		{"a person gives it up", "lost", "lost", false},
		{"the origin has only failed over", "earlier", "", false},
	} {
		c, obs := movingCluster()
		c.Spec.Bootstrap.DiscardHistory = tt.discard
		primary, back := obs.Members[0].View.Status, obs.Members[2].View.Status
		primary.History.SecondReplicationID, primary.History.SecondValidThrough = "earlier", 10
		back.Role, back.RoleEpoch, back.Upstream, back.Keys = instance.RoleUnassigned, 0, nil, ptr(int64(500))
		back.History = instance.History{ReplicationID: tt.history}
		stalled := conditionOf(c, obs, v1alpha1.ConditionStalled).Message
		if orders := Decide(c, obs, testNow).Follow; (len(orders) == 0) != tt.kept || strings.Contains(stalled, "demo-3 does not replicate") != tt.kept {
			t.Errorf("%s: the orders are %+v, and Stalled says %q", tt.name, orders, stalled)
		}
	}
}

func TestWhoFollowsAPrimaryWhoseOriginIsDown(t *testing.T) {
	for name, tt := range map[string]struct {
		primaryHas, replicaHas int64
		follows                bool
	}{
		"a restarted replica":             {900, 800, true},
		"an empty one":                    {900, 0, true},
		"one with more than the primary":  {900, 950, false},
		"any, if the primary has no data": {0, 0, false},
	} {
		c, obs := movingCluster()
		obs.Members[1] = heardMember(2, tt.replicaHas)
		primary, replica := obs.Members[0].View.Status, obs.Members[1].View.Status
		primary.Upstream.State, primary.Offset, primary.Keys = instance.LinkConnecting, &tt.primaryHas, &tt.primaryHas
		replica.Role, replica.Epoch, replica.Upstream, replica.Keys = instance.RoleUnassigned, 1, nil, &tt.replicaHas
		follows := slices.ContainsFunc(Decide(c, obs, testNow).Follow, func(o FollowOrder) bool {
			return o.Name == "demo-2" && o.Request.OriginIsDown
		})
		if follows != tt.follows {
			t.Errorf("%s: it follows: %v", name, follows)
		}
	}
}
