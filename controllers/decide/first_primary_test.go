package decide

import (
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// createdAgain is in its first election. Each offset is that of a volume which an earlier cluster has left; 0: a new one.
func createdAgain(offsets ...int64) setting {
	s := settingWith(allVolumesLost)
	s.Status = v1alpha1.LockstepClusterStatus{Epoch: 2, Failover: &v1alpha1.FailoverProgress{Epoch: 2, Phase: v1alpha1.FailoverElecting}}
	for i, offset := range offsets {
		s.leftWith(i, "H", offset)
	}
	return s
}

func (s setting) leftWith(i int, history string, offset int64) *Member {
	m := s.startWith(i, history, offset)
	m.Volume.BeganEmpty, m.View.Status.Copy = true, &instance.CopyState{}
	return m
}

// compare has the operator order a restore, and ends that with a result.
func (s setting) compare(t *testing.T, r control.Result) {
	t.Helper()
	s.take(t, StepRestore)
	name := s.Status.Recovery.Instance
	if d := s.decide(); d.Step.Why != WhyRestoring || d.DeletePod == nil || d.DeletePod.Name != name {
		t.Fatalf("before the restore: %+v", d)
	}
	m, _ := s.Member(name)
	if r.Outcome == control.Restored {
		s.leftWith(m.Ordinal-1, r.Position.ID, r.Position.Offset)
	}
	s.Members[m.Ordinal-1].Pod.Seed = Seed{ID: desired.HealingSeed(s.LockstepCluster, name), FromArchive: true, Result: &r}
}

var laterHistory = control.Result{Outcome: control.Restored, Position: control.Position{ID: "J", Offset: 800}}

func TestTheArchiveTakesPartWhicheverOrdinalsHaveVolumes(t *testing.T) {
	for _, offsets := range [][]int64{{600, 0, 0}, {0, 600, 0}, {0, 0, 600}, {600, 500, 550}, {500, 2000, 0}} {
		s := createdAgain(offsets...)
		s.compare(t, laterHistory)
		restoring := *s.Status.Recovery
		s.take(t, StepCommit)
		if r := s.Status.Recovery; s.Status.Primary != restoring.Instance || restoring.StaleHistory != "H" || len(r.Warnings) == 0 {
			t.Errorf("%v: %s leads after %+v, and the report is %+v", offsets, s.Status.Primary, restoring, r)
		}
	}
}

func TestVolumesThatHaveAsMuchAsTheArchiveLead(t *testing.T) {
	for outcome, offsets := range map[control.Outcome][]int64{control.Kept: {500, 900, 600}, control.Empty: {0, 900, 0}} {
		s := createdAgain(offsets...)
		s.compare(t, control.Result{Outcome: outcome})
		s.take(t, StepCommit)
		if s.Status.Primary != "demo-2" || s.Status.Recovery != nil {
			t.Errorf("%s: %s leads, and the report is %+v", outcome, s.Status.Primary, s.Status.Recovery)
		}
	}
}

func TestAFirstInstanceThatHasKeptItsVolumeHasNotComparedIt(t *testing.T) {
	s := createdAgain(600, 500, 500)
	archive := &v1alpha1.ArchiveSource{Source: "s3://backups", IfEmpty: v1alpha1.IfEmptyCreate}
	s.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{Archive: archive}}
	s.Members[0].Pod.Seed = Seed{ID: "bootstrap", FromArchive: true, Result: &control.Result{Outcome: control.Kept}}
	s.compare(t, laterHistory)
	s.take(t, StepCommit)
	if got := Ancestors(&s.Status); got != "J/800/reloaded" {
		t.Errorf("the ancestors are %q", got)
	}
}

func TestWhatIsNotComparedWithTheArchive(t *testing.T) {
	for name, change := range map[string]func(setting){
		"a volume snapshot that a person has brought": func(s setting) { s.Members[0].Volume.BeganEmpty = false },
		"a server that has run on":                    func(s setting) { s.Members[0].View.Status.Role = instance.RolePrimary },
		"a person skips the restore": func(s setting) {
			s.Annotations = map[string]string{v1alpha1.AnnotationSkipRestore: "0"}
		},
		"a cluster without a backup": func(s setting) { s.Spec.Backup = nil },
		"a new cluster":              func(s setting) { s.leftWith(0, "empty", 0) },
	} {
		s := createdAgain(600, 0, 0)
		change(s)
		if step := s.decide().Step; step.Kind != StepCommit {
			t.Errorf("%s: the step is %+v", name, step)
		}
	}
}

func TestQuorumAsksBeforeItGoesOnWithTooFewVolumes(t *testing.T) {
	const command = "lockstep.dev/accept-data-loss=0"
	s := createdAgain(600, 0, 0)
	s.Spec.Durability.Mode = v1alpha1.DurabilityQuorum
	if step := s.decide().Step; step.Why != WhyWouldLose || !strings.Contains(step.Message, command) {
		t.Fatalf("with one volume of three: %+v", step)
	}
	s.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "0"}
	s.compare(t, laterHistory)
	s.take(t, StepCommit)

	s = createdAgain(600, 600, 0)
	s.Spec.Durability.Mode = v1alpha1.DurabilityQuorum
	s.compare(t, laterHistory)
	if step := s.decide().Step; step.Why != WhyWouldLose || !strings.Contains(step.Message, command) {
		t.Fatalf("with enough volumes that turn out to be stale: %+v", step)
	}
}

func TestAFindingOnAVolumeCountsInTheFirstElection(t *testing.T) {
	excluded := instance.Finding{Verdict: instance.VerdictExcluded}
	otherSide := instance.Finding{Verdict: instance.VerdictDisputed, Side: 2}
	pardon := map[string]string{v1alpha1.AnnotationAcceptLoss: "0", v1alpha1.AnnotationSwitchover: "demo-1"}
	for _, test := range []struct {
		first       instance.Finding
		offsets     []int64
		annotations map[string]string
		want        string // empty: the operator asks
	}{
		{excluded, []int64{900, 900, 900}, nil, "demo-2"},
		{excluded, []int64{950, 800, 900}, nil, "demo-3"},
		{excluded, []int64{900, 0, 0}, nil, ""},
		{excluded, []int64{900, 0, 0}, pardon, "demo-1"},
		{otherSide, []int64{900, 900, 900}, nil, "demo-2"},
		{otherSide, []int64{950, 900, 900}, nil, "demo-1"},
	} {
		s := createdAgain(test.offsets...)
		s.Spec.Backup, s.Annotations, s.Members[0].View.Status.Copy.Finding = nil, test.annotations, test.first
		step := s.decide().Step
		asks := step.Why == WhyNoCandidate && strings.Contains(step.Message, "switchover-to=demo-1")
		if (test.want == "") != asks || (!asks && (step.Choice == nil || step.Choice.Name != test.want)) {
			t.Errorf("%+v: the step is %+v (%+v)", test, step, step.Choice)
		}
	}
}

func TestARestartedPrimaryLosesAgainstAnArchiveThatHasMore(t *testing.T) {
	s := oneStaleVolumeLeft()
	s.startWith(0, "H", 700).View.Status.InstanceID = "id-demo-1"
	s.take(t, StepRestore)
}

func disputedCluster() setting {
	s := settingWith(func(setting) {})
	s.Status.Consistency = &v1alpha1.ConsistencyStatus{Dispute: &v1alpha1.Dispute{}}
	for i, side := range []int32{1, 2, 1} {
		st := s.Members[i].View.Status
		st.Copy = &instance.CopyState{}
		st.Copy.Finding = instance.Finding{Verdict: instance.VerdictDisputed, Side: side, Served: side == 1}
		party := v1alpha1.DisputeParty{Name: s.Members[i].Name, InstanceID: st.InstanceID, Side: side}
		s.Status.Consistency.Dispute.Parties = append(s.Status.Consistency.Dispute.Parties, party)
	}
	return s
}

func TestNoUpdateMovesThePrimaryOrDeletesACopyInADispute(t *testing.T) {
	for name, change := range map[string]func(setting){
		"the primary's pod is outdated": func(s setting) { s.Members[0].Pod.Outdated = true },
		"the primary is scaled away":    func(s setting) { s.Members[0].Wanted = false },
		"the storage class has changed": func(s setting) { s.Members[1].Volume = Volume{Bytes: 1, Replaceable: true, Outdated: true} },
		"an ephemeral pod is outdated":  func(s setting) { s.Members[1].Pod.Outdated, s.Members[1].Claim = true, ClaimEphemeral },
	} {
		for _, s := range []setting{settingWith(func(setting) {}), disputedCluster()} {
			change(s)
			d := s.decide()
			if acts := d.Step.Acts() || d.DeletePod != nil; acts != (s.Status.Consistency == nil) {
				t.Errorf("%s, with %+v: %+v", name, s.Status.Consistency, d)
			}
		}
	}
}

func TestAMoveThatCannotWaitStaysOnThePrimarysSide(t *testing.T) {
	s := disputedCluster()
	s.mustReport(t, v1alpha1.ConditionStalled, v1alpha1.ReasonNoMajorityAgrees, "kubectl lockstep resync -n default demo demo-2")
	s.Members[0].Pod.Deleting = true
	if step := s.decide().Step; step.Kind != StepHandover || step.Target != "demo-3" {
		t.Errorf("the step is %+v", step)
	}
	ballot := Ballot{Lineage: lineageOf(&s.Status), Silence: time.Second}
	if best, _, _ := ballot.choose(judged(s.Members[1:]...), false); best.Name != "demo-3" {
		t.Errorf("a failover goes to %s", best.Name)
	}
}

func TestAFirstElectionNamesTheExcludedInstanceThatIsAhead(t *testing.T) {
	c, obs := wellCluster()
	wait := waitFirstWouldLose{best: "demo-1", holders: 2, gaps: []gap{{name: "demo-2", kind: gapAheadButExcluded}}}
	if text := wait.explain(newReport(c, obs, testNow).words); !strings.Contains(text, "demo-2 has more data than demo-1, but") {
		t.Errorf("the message is %q", text)
	}
}
