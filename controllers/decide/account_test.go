package decide

import (
	"go/types"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// exited makes an instance one whose process the operator has seen exit some time ago.
func exited(m *Member, since time.Duration) {
	v := &m.View
	v.HeardAt, v.MadeAfter, v.LostAt = ago(since+time.Second), ago(since+time.Second), ago(since)
	v.Severed, v.Closed, v.Failure, v.Exit = true, true, instance.FailureRefused, Exit{EndedKernel, ago(since)}
}

func refuses(o *Observation, reason instance.RefusalReason) {
	v := &o.Members[0].View
	v.Status.Refusal, v.RefusesSince = &instance.Refusal{Reason: reason}, ago(refusalPatience)
	if v.Status.Sync != nil {
		v.Status.Sync.Stuck = reason == instance.RefusesReplicas
	}
}

func hearsNothing(m *Member) {
	m.View.BootHeardAt, m.View.Status.Upstream.LastIOMillis = ago(time.Hour), new(refusalPatience.Milliseconds())
}

func withDisk(m *Member, disk instance.Disk) {
	m.View.Status.Disk, m.View.Status.DiskError = &disk, "broken"
}

var shutDownDisk = instance.Disk{Verdict: instance.DiskFailed, ShutDown: true}

func TestAVoterThatHasStoppedKeepsNoLeaseAlive(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*Observation)
		want   StepKind
	}{
		"it is silent":  {func(o *Observation) { silentFor(&o.Members[2], time.Minute) }, StepWait},
		"it has exited": {func(o *Observation) { exited(&o.Members[2], time.Minute) }, StepElect},
		"it has no node": {func(o *Observation) {
			o.Members[2].Pod, o.Members[2].View = Pod{State: PodPending}, View{NoNodeAt: testNow}
		}, StepElect},
		"says the cache": {func(o *Observation) { o.Members[2].Pod, o.Members[2].View = Pod{State: PodPending}, View{} }, StepWait},
		"an earlier leader may have told its next process to follow": {func(o *Observation) {
			exited(&o.Members[2], time.Minute)
			o.Self.OthersUntil = ago(10 * time.Second)
		}, StepWait},
	} {
		c, o := wellCluster()
		lost(&o)
		tt.change(&o)
		if step := Decide(c, o, testNow).Step; step.Kind != tt.want {
			t.Errorf("%s: %s (%s), want %s", name, step.Kind, step.Message, tt.want)
		}
	}
}

func TestARestartedReplicaIsAGapOnlyBeyondItsCeiling(t *testing.T) {
	for name, tt := range map[string]struct {
		ceiling Ceiling
		want    StepKind
	}{
		"there is none":                      {Ceiling{}, StepWait},
		"the candidate reaches it":           {Ceiling{900, ago(time.Minute)}, StepElect},
		"the candidate lacks a byte":         {Ceiling{901, ago(time.Minute)}, StepWait},
		"the replica has acknowledged since": {Ceiling{900, ago(3 * time.Minute)}, StepWait},
	} {
		c, o := quorumCluster()
		lost(&o)
		replica := &o.Members[2]
		restartedWithLess(replica)
		replica.View.Status.LastAckAgeMillis, replica.View.BootHeardAt, replica.View.Ceiling = nil, ago(2*time.Minute), tt.ceiling
		if step := Decide(c, o, testNow).Step; step.Kind != tt.want {
			t.Errorf("%s: %s (%s), want %s", name, step.Kind, step.Message, tt.want)
		}
	}
}

func TestABlockedPrimaryIsReplacedOnlyIfThatHelps(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*v1alpha1.LockstepCluster, *Observation)
		want   StepKind
	}{
		"both replicas are cut off": {func(*v1alpha1.LockstepCluster, *Observation) {}, StepElect},
		"only for a moment": {func(_ *v1alpha1.LockstepCluster, o *Observation) {
			o.Members[0].View.RefusesSince = testNow
		}, StepNone},
		"one reaches the primary": {func(_ *v1alpha1.LockstepCluster, o *Observation) {
			*o.Members[1].View.Status.Upstream.LastIOMillis = 0
		}, StepNone},
		"one is down": {func(_ *v1alpha1.LockstepCluster, o *Observation) {
			exited(&o.Members[1], time.Minute)
		}, StepNone},
		"the last attempt is recent": {func(c *v1alpha1.LockstepCluster, _ *Observation) {
			c.Status.LastFailover = &v1alpha1.FailoverReport{Reason: v1alpha1.FailoverPrimaryBlocked}
			c.Status.LastFailover.CompletedAt.Time = ago(replacementRest - time.Second)
		}, StepNone},
		"failovers are manual": {func(c *v1alpha1.LockstepCluster, _ *Observation) { c.Spec.Failover.Automatic = new(false) }, StepNone},
	} {
		c, o := quorumCluster()
		*o.Members[0].View.Status.Offset = 950
		refuses(&o, instance.RefusesReplicas)
		hearsNothing(&o.Members[1])
		hearsNothing(&o.Members[2])
		tt.change(c, &o)
		if step := Decide(c, o, testNow).Step; step.Kind != tt.want {
			t.Errorf("%s: %s (%s), want %s", name, step.Kind, step.Message, tt.want)
		}
	}
}

func TestInAsyncOnlyAPersonReplacesARunningPrimaryAtALoss(t *testing.T) {
	c, o := wellCluster()
	*o.Members[0].View.Status.Offset = 950
	refuses(&o, instance.RefusesDisk)
	withDisk(&o.Members[0], instance.Disk{Verdict: instance.DiskHung})
	for i := range o.Members[1:] {
		hearsNothing(&o.Members[i+1])
		o.Members[i+1].View.Status.Upstream.State = instance.LinkConnecting
	}
	d := Decide(c, o, testNow)
	available := newReport(c, o, testNow).primaryAvailable(d)
	if d.Step.Acts() || !strings.Contains(available.Message, v1alpha1.AnnotationAcceptLoss+"=1") {
		t.Fatalf("the step is %s, and the status says: %s", d.Step.Kind, available.Message)
	}
	c.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "1"}
	if step := Decide(c, o, testNow).Step; step.Kind != StepElect || step.Reason != v1alpha1.FailoverPrimaryBlocked {
		t.Errorf("after the consent the step is %s for %s", step.Kind, step.Reason)
	}
}

func TestNoEmptyInstanceIsAdvisedBesideOneWithTheData(t *testing.T) {
	c, o := wellCluster()
	c.Spec.Instances, c.Status.Voters, o.Members = 2, c.Status.Voters[:2], o.Members[:2]
	c = Elected(c, Step{Epoch: 2, Reason: v1alpha1.FailoverPodDeleted, Since: ago(time.Minute)}, o, ago(time.Minute))
	c.Status.Failover.FromEnded = string(EndedKernel)
	empty, hung := o.Members[0].View.Status, o.Members[1].View.Status
	*empty = instance.Status{
		InstanceID: "new", BootID: "new", Role: instance.RoleUnassigned, Epoch: 2, ObeyedEpoch: 2,
		History: instance.History{ReplicationID: "new"}, Offset: new(int64(0)), Keys: new(int64(0)),
	}
	hung.ObeyedEpoch, hung.Keys = 2, new(int64(7))
	withDisk(&o.Members[1], instance.Disk{Verdict: instance.DiskHung})
	o.Members[1].View.FenceTriedAt = testNow
	message := Decide(c, o, testNow).Step.Message
	if strings.Contains(message, v1alpha1.AnnotationSwitchover) || !strings.Contains(message, "demo-2 has 7 keys") {
		t.Errorf("the status says: %s", message)
	}
}

func TestVolumesAreMountedAgainOneAtATime(t *testing.T) {
	c, o := wellCluster()
	refuses(&o, instance.RefusesDisk)
	for i := range o.Members {
		o.Members[i].Claim = ClaimBound
		withDisk(&o.Members[i], shutDownDisk)
	}
	if d := Decide(c, o, testNow).DeletePod; d == nil || d.Name != "demo-2" || d.Reason != DeleteShutDown {
		t.Fatalf("%+v is deleted, want a replica", d)
	}
	o.Members[1].Pod.NodeCordoned = true
	if d := Decide(c, o, testNow).DeletePod; d == nil || d.Name != "demo-3" {
		t.Errorf("%+v is deleted, want the replica whose node takes a new pod", d)
	}
	o.Members[1].Pod.Deleting = true
	if d := Decide(c, o, testNow).DeletePod; d != nil {
		t.Errorf("%+v is deleted too", d)
	}
}

func TestAShutDownPrimaryLeavesForASlowDiskAtAnyTime(t *testing.T) {
	c, o := wellCluster()
	c.Status.LastFailover = &v1alpha1.FailoverReport{Reason: v1alpha1.FailoverStorageFailed}
	c.Status.LastFailover.CompletedAt.Time = ago(time.Minute)
	refuses(&o, instance.RefusesDisk)
	withDisk(&o.Members[0], shutDownDisk)
	for _, m := range o.Members[1:] {
		m.View.Status.Disk = &instance.Disk{Verdict: instance.DiskSlow}
	}
	if step := Decide(c, o, testNow).Step; step.Kind != StepHandover {
		t.Errorf("the step is %s", step.Kind)
	}
}

func TestTheManualListsEachRuleOfAnElection(t *testing.T) {
	page, err := os.ReadFile("../../docs/internals/elections.md")
	if err != nil {
		t.Fatal(err)
	}
	functions, _ := parsePackage(t)
	for _, f := range functions {
		isRule := f.receiver == "weighing" && f.Type.Params.NumFields() == 0 && types.ExprString(f.Type.Results.List[0].Type) == "*Step"
		if isRule && f.Name.Name != "weigh" && !strings.Contains(string(page), "| `"+f.Name.Name+"` |") {
			t.Errorf("the table of rules lacks %s", f.Name.Name)
		}
	}
}
