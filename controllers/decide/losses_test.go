package decide

import (
	"go/types"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Ways in which two faults close together could lose writes.

// fencedElection is a stored election after demo-1, whose process has exited. The replicas obey.
func fencedElection(s setting) {
	electing(s.LockstepCluster)
	fencedIn2(&s.Observation)
	s.Status.Failover.FromEnded, s.Status.Failover.StartedAt.Time = string(EndedKernel), ago(time.Minute)
	exited(&s.Members[0], time.Minute)
	for i := range s.Members {
		s.Members[i].View.FenceTriedAt, s.Members[i].View.Status.CaughtUp = testNow, true
	}
}

func inQuorum(s setting) {
	s.Spec.Durability.Mode, s.Status.SyncReplicas = v1alpha1.DurabilityQuorum, 1
}

func (s setting) offsets(offsets ...int64) {
	for i, offset := range offsets {
		s.Members[i].View.Status.Offset = &offset
	}
}

// comesBack has an instance answer from a new process, which obeys the election.
func (s setting) comesBack(i int) *instance.Status {
	was := s.Members[i].View.Status
	s.Members[i].View = heardMember(i+1, *was.Offset).View
	st := s.Members[i].View.Status
	st.BootID, st.Role, st.RoleEpoch, s.Members[i].View.FenceTriedAt = "new", instance.RoleUnassigned, 0, testNow
	return st
}

func (s setting) mustCommit(t *testing.T, name string) *Choice {
	t.Helper()
	step := s.decide().Step
	if step.Kind != StepCommit || step.Choice.Name != name {
		t.Fatalf("the step is %+v with %+v, want it to commit %s", step, step.Choice, name)
	}
	return step.Choice
}

func (s setting) mustAsk(t *testing.T, text string) {
	t.Helper()
	s.mustReport(t, v1alpha1.ConditionFailoverInProgress, v1alpha1.ReasonWouldLoseWrites, text)
}

func TestAReplicasSharedMemoryStaysUntilThePrimarysFileIsBack(t *testing.T) {
	s := settingWith(fencedElection)
	inQuorum(s)
	s.offsets(1000, 1000, 900)
	s.Members[0].Claim = ClaimLost
	crashed := &s.Members[1]
	exited(crashed, backOffPatience)
	crashed.Pod.BacksOff, crashed.View.PodUID = true, crashed.Pod.UID
	if d := PodToDelete(s.LockstepCluster, s.Observation, testNow); d != nil {
		t.Fatalf("%+v goes with the only copy of a write", d)
	}
	s.Members[0].Claim = ClaimBound
	s.comesBack(0).FilesIntact = true
	if d := PodToDelete(s.LockstepCluster, s.Observation, testNow); d == nil || d.Name != "demo-2" {
		t.Errorf("%+v is deleted, and the back-off of demo-2 is awaited for nothing", d)
	}
}

// fencedLate is a switchover whose old primary has given its role up at 5000, and is late to obey the fence.
func fencedLate(s setting) {
	old := s.Members[0].View
	fencedElection(s)
	old.FenceTriedAt, old.Status.Writes = testNow, instance.WritesFenced
	s.Members[0].View = old
	s.Status.Failover.Reason, s.Status.Failover.FromEnded = v1alpha1.FailoverSwitchover, string(EndedRole)
	s.offsets(5000, 4000, 4000)
}

func TestEphemeralDataLastsAsLongAsItsProcess(t *testing.T) {
	s := settingWith(fencedLate)
	for i := range s.Members {
		s.Members[i].Claim = ClaimEphemeral
	}
	s.mustAsk(t, "until demo-1 is back")
	exited(&s.Members[0], time.Minute)
	s.mustCommit(t, "demo-2")
}

func TestASecondPlannedMoveKeepsTheWritesOfBoth(t *testing.T) {
	s := settingWith(fencedLate)
	s.Status.Failover.KeepOffset = new(int64(900))
	s.mustAsk(t, "would lose 1000 bytes")
}

func TestAReplicaThatCannotStoreTheEpochIsNoFollower(t *testing.T) {
	s := settingWith(fencedElection)
	s.Spec.Config = map[string]v1alpha1.DirectiveValue{"min-replicas-to-write": "1"}
	s.offsets(1000, 900, 900)
	s.mustCommit(t, "demo-2")
	withDisk(&s.Members[2], instance.Disk{Verdict: instance.DiskFailed})
	s.Members[2].View.Status.Epoch = 1
	s.mustAsk(t, "could accept no write")
}

// successorIsLost has demo-1 lose its volume before any replica has followed it. It had taken 500 bytes over from demo-2, which has
// a tail. demo-3 is far behind.
func successorIsLost(s setting) {
	fencedElection(s)
	s.offsets(900, 520, 100)
	s.Members[0].Claim = ClaimLost
	s.Members[1].View.Status.History.ReplicationID, s.Members[2].View.Status.History.ReplicationID = "G", "G"
}

func TestAnEarlierPrimaryWithATailLeadsIfNobodyHasAsMuch(t *testing.T) {
	for _, mode := range []func(setting){func(setting) {}, inQuorum} {
		s := settingWith(successorIsLost)
		mode(s)
		if choice := s.mustCommit(t, "demo-2"); choice.Offset != 520 {
			t.Errorf("it takes over at %d", choice.Offset)
		}
		s.offsets(900, 520, 500)
		s.mustCommit(t, "demo-3")
	}
}

func TestANamedInstanceIsNeverOverwrittenFirst(t *testing.T) {
	s := settingWith(successorIsLost)
	s.offsets(900, 520, 500)
	s.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "1", v1alpha1.AnnotationSwitchover: "demo-2"}
	s.mustCommit(t, "demo-2")
	s.offsets(900, 400, 500) // a prefix loses nothing by following
	s.mustCommit(t, "demo-3")
}

func TestAClusterWithVolumesStartsEmptyOnlyWhenAsked(t *testing.T) {
	for _, mode := range []func(setting){func(setting) {}, inQuorum} {
		s := settingWith(allVolumesLost)
		s.Spec.Backup = nil
		mode(s)
		for _, answer := range []map[string]string{nil, {v1alpha1.AnnotationAcceptLoss: "1"}, {v1alpha1.AnnotationStartEmpty: "0"}} {
			s.Annotations = answer
			s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonFailoverRefused, v1alpha1.AnnotationStartEmpty+"=1")
		}
		s.Annotations = map[string]string{v1alpha1.AnnotationStartEmpty: "1"}
		s.mustCommit(t, "demo-1")
	}
}

func TestARebuildIsAdvisedBeforeQuorumIsGivenUp(t *testing.T) {
	c, o := quorumCluster()
	refuses(&o, instance.RefusesReplicas)
	for i := 1; i <= 2; i++ {
		m := &o.Members[i]
		exited(m, time.Minute)
		m.Pod.CrashLoops, m.Pod.Trouble, m.Volume.Replaceable = true, "CrashLoopBackOff", true
	}
	setting{c, o}.mustReport(t, v1alpha1.ConditionPrimaryAvailable, v1alpha1.ReasonPrimaryRefusesWrites,
		"kubectl lockstep resync demo demo-2 -n default. To accept writes without replicas")
}

func TestTheRulesOfAnElectionCannotReachTheObservation(t *testing.T) {
	_, structs := parsePackage(t)
	for _, name := range []string{"weighing", "account", "stakes", "holding", "lastWrite"} {
		for _, field := range structs[name].Fields.List {
			kind := strings.TrimLeft(types.ExprString(field.Type), "*[]")
			if _, isPart := mayUse[kind]; isPart || slices.Contains([]string{"input", "Observation", "Member", "View"}, kind) {
				t.Errorf("%s has a field of the type %s: put the fact that a rule needs into the account", name, kind)
			}
		}
	}
}
