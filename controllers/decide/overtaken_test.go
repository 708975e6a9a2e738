package decide

import (
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// carryOut takes the steps of an election, with instances that obey at once if they are in touch. It returns
// the first step that is no part of that: the commitment, or a wait.
func carryOut(t *testing.T, c *v1alpha1.LockstepCluster, obs Observation) Step {
	t.Helper()
	for range 10 {
		switch step := Decide(c, obs, testNow).Step; step.Kind {
		case StepConfirm:
			obs.Members[0].View.ConfirmedAt = testNow
		case StepElect:
			*c = *Elected(c, step, obs, testNow)
		case StepAttest:
			*c = *Attested(c, step)
		case StepFence:
			for _, name := range step.Names {
				m, _ := obs.Member(name)
				obs.Members[m.Ordinal-1].View.FenceTriedAt = testNow
				if m.View.Heard(testNow, time.Second) && MayLearnEpoch(c, obs, name, testNow) {
					m.View.Status.Epoch = max(m.View.Status.Epoch, step.Epoch)
					m.View.Status.ObeyedEpoch = m.View.Status.Epoch
				}
			}
		default:
			return step
		}
	}
	t.Fatal("the election does not come to an end")
	return Step{}
}

func startsAgain(m *Member) {
	st := m.View.Status
	st.BootID, st.Role, st.RoleEpoch, st.Upstream, st.Origin, st.LastAckAgeMillis = "new", instance.RoleUnassigned, 0, nil, nil, nil
}

// wentOn is what the status does not know: demo-1 was lost and is only now back, and demo-2 has led since.
func wentOn(o *Observation, epoch uint64, h instance.History) {
	startsAgain(&o.Members[0])
	for _, m := range o.Members[1:] {
		st := m.View.Status
		st.Epoch, st.RoleEpoch, st.History, st.Offset = epoch, epoch, h, ptr(int64(90_000))
		st.ObeyedEpoch = st.Epoch
	}
	st := o.Members[1].View.Status
	st.Role, st.Writes, st.Upstream = instance.RolePrimary, instance.WritesAllowed, nil
}

// TestAStatusFromABackupDoesNotBringOldDataBack: an instance that has been away since the backup was the only one with
// the history that the status names. It was promoted, and the others gave up all that had been written since.
func TestAStatusFromABackupDoesNotBringOldDataBack(t *testing.T) {
	next := instance.History{ReplicationID: "N", SecondReplicationID: "H", SecondValidThrough: 900}
	for _, tt := range []struct {
		name   string
		change func(*v1alpha1.LockstepCluster, *Observation)
		chosen string
		why    Why
	}{
		{"there was one promotion since", func(_ *v1alpha1.LockstepCluster, o *Observation) { wentOn(o, 2, next) }, "demo-2", ""},
		{"and all have restarted", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			wentOn(o, 2, next)
			startsAgain(&o.Members[1])
			startsAgain(&o.Members[2])
		}, "demo-2", ""},
		{"the backup was made during that election", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			wentOn(o, 2, next)
		}, "demo-2", ""},
		{"demo-1 had written more before it was lost", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			wentOn(o, 2, next)
			o.Members[0].View.Status.Offset = ptr(int64(950))
		}, "", WhyDiverged},
		{"in quorum mode, the stored promise says nothing about the later writes", func(c *v1alpha1.LockstepCluster, o *Observation) {
			c.Spec.Durability.Mode, c.Status.SyncReplicas = v1alpha1.DurabilityQuorum, 1
			wentOn(o, 2, next)
		}, "", WhyWouldLose},
		{"the real primary is not reached", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			wentOn(o, 2, next)
			o.Members[1].View = View{}
		}, "", WhyNoCandidate},
		{"there were two promotions, so the histories cannot be compared", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			wentOn(o, 3, instance.History{ReplicationID: "O", SecondReplicationID: "N", SecondValidThrough: 5000})
		}, "", WhyDiverged},
		{"and all have restarted, so that only their epochs tell", func(_ *v1alpha1.LockstepCluster, o *Observation) {
			wentOn(o, 3, instance.History{ReplicationID: "O", SecondReplicationID: "N", SecondValidThrough: 5000})
			startsAgain(&o.Members[1])
			startsAgain(&o.Members[2])
			belongTo(*o, "a", "a", "a")
		}, "", WhyDiverged},
		{"and the backup was made during an election, which overtakes those epochs", func(c *v1alpha1.LockstepCluster, o *Observation) {
			electing(c)
			wentOn(o, 3, instance.History{ReplicationID: "O", SecondReplicationID: "N", SecondValidThrough: 5000})
			startsAgain(&o.Members[1])
			startsAgain(&o.Members[2])
			belongTo(*o, "a", "a", "a")
		}, "", WhyDiverged},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			tt.change(c, &obs)
			step, chosen := carryOut(t, c, obs), ""
			if step.Choice != nil {
				chosen = step.Choice.Name
			}
			if chosen != tt.chosen || step.Why != tt.why {
				t.Errorf("got %s %q %s (%s), want %q %s", step.Kind, chosen, step.Why, step.Message, tt.chosen, tt.why)
			}
		})
	}
}

// TestAPrimaryThatHasASuccessorGetsNoLease: it was cut off, and has not heard of that. While the election waited,
// the operator renewed its lease and gave it replicas, and two primaries took writes.
func TestAPrimaryThatHasASuccessorGetsNoLease(t *testing.T) {
	c, obs := wellCluster()
	before := *obs.Members[0].View.Status
	wentOn(&obs, 2, instance.History{ReplicationID: "N", SecondReplicationID: "H", SecondValidThrough: 800})
	obs.Members[0].View.Status = &before
	obs.Members = append(obs.Members, follower(4))
	startsAgain(&obs.Members[3])
	if d := Decide(c, obs, testNow); d.Step.Kind != StepWait || d.Lease != nil || len(d.Follow) > 0 {
		t.Errorf("got %s %s, the lease %+v and the orders %+v, want to wait without any", d.Step.Kind, d.Step.Why, d.Lease, d.Follow)
	}
}

// TestAStatusFromBeforeTheCutoverDoesNotMoveInAgain: a full copy of the origin would replace what was written since.
func TestAStatusFromBeforeTheCutoverDoesNotMoveInAgain(t *testing.T) {
	c, obs := movingCluster()
	next := instance.History{ReplicationID: "N", SecondReplicationID: "H", SecondValidThrough: 900}
	wentOn(&obs, 2, next)
	if step := carryOut(t, c, obs); step.Why != WhyHoldsData || !strings.Contains(step.Message, "remove spec.bootstrap") {
		t.Fatalf("got %s %s (%s), want to wait for a person", step.Kind, step.Why, step.Message)
	}
	c.Spec.Bootstrap = nil
	if step := carryOut(t, c, obs); step.Choice == nil || step.Choice.Name != "demo-2" || MovesIn(&c.Status) {
		t.Errorf("without spec.bootstrap: got %+v and %+v, want demo-2 to take writes", step, c.Status.Bootstrap)
	}
}

// TestAPrimaryThatMissedTheCutoverDoesNotMoveInAgain: it was cut off from the others, and still follows the origin.
func TestAPrimaryThatMissedTheCutoverDoesNotMoveInAgain(t *testing.T) {
	c, obs := movingCluster()
	before := *obs.Members[0].View.Status
	wentOn(&obs, 3, instance.History{ReplicationID: "N", SecondReplicationID: "H", SecondValidThrough: 900})
	obs.Members[0].View.Status = &before
	if d := Decide(c, obs, testNow); d.Step.Why != WhyHoldsData || len(d.Follow) > 0 {
		t.Errorf("got %s %s and the orders %v, want to wait for a person", d.Step.Kind, d.Step.Why, d.Follow)
	}
}

// TestAVolumeOfAnotherClusterProvesNoLaterPrimary: whatever its epoch, the failover neither waits for all nor takes its data.
func TestAVolumeOfAnotherClusterProvesNoLaterPrimary(t *testing.T) {
	c, obs := wellCluster()
	lost(&obs)
	startsAgain(&obs.Members[2])
	obs.Members[2].View.BootHeardAt = ago(time.Minute)
	obs.Members[1].View.Status.LastAckAgeMillis = ptr(int64(60_000))
	st := obs.Members[2].View.Status
	st.Epoch, st.History, st.Offset = 40, instance.History{ReplicationID: "Y", SecondReplicationID: "X"}, ptr(int64(90_000))
	st.ObeyedEpoch = st.Epoch
	if step := carryOut(t, c, obs); step.Choice == nil || step.Choice.Name != "demo-2" {
		t.Errorf("got %+v, want demo-2", step)
	}
}
