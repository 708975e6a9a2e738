package decide

import (
	"reflect"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestWhichClustersAreTooOld(t *testing.T) {
	const fresh, stored = false, true
	gone := Pod{State: PodMissing}
	for _, tt := range []struct {
		name   string
		stored bool // the status has the verdict
		change func(m []Member)
		want   bool
	}{
		{"servers of 0.8.0", fresh, func([]Member) {}, false},
		{"one replica of 0.6.0", fresh, func(m []Member) { m[2].View.Status.Disk = nil }, true},
		{"a primary of 0.7.0", fresh, func(m []Member) { m[0].View.Status.Pacing.PerReplica = false }, true},
		{"a fenced primary reports no pacing", fresh, func(m []Member) { m[0].View.Status.Pacing = instance.Pacing{} }, false},
		{"a server that has only just started", fresh, func(m []Member) { m[1].View.Status = &instance.Status{} }, false},
		{"an instance that was never heard", fresh, func(m []Member) { m[1].View.Status = nil }, false},
		{"the old server's pod was replaced", fresh, func(m []Member) { m[2].View.Status.Disk, m[2].Pod.UID = nil, "next" }, false},
		{"the old server may be the unreachable one", stored, func(m []Member) { m[2].View.Status = nil }, true},
		{"a primary of 0.7.0 has restarted", stored, func(m []Member) { m[0].View.Status.Pacing = instance.Pacing{} }, true},
		{"it is gone, and its replicas remain", stored, func(m []Member) { m[0].Pod, m[0].View = gone, View{} }, true},
		{"the only old pod is gone", stored, func(m []Member) { m[2].View.Status.Disk, m[2].Pod = nil, gone }, false},
		{"all pods are newer than the verdict", stored, func(m []Member) {
			for i := range m {
				m[i].Pod.CreatedAt, m[i].View = testNow, View{}
			}
		}, false},
	} {
		c, obs := wellCluster()
		for i := range obs.Members {
			m := &obs.Members[i]
			m.View.Status.Disk, m.View.PodUID, m.Pod.CreatedAt = &instance.Disk{Verdict: instance.DiskWorking}, m.Pod.UID, ago(time.Hour)
		}
		obs.Members[0].View.Status.Pacing = instance.Pacing{Supported: true, PerReplica: true}
		if tt.stored {
			c.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionStalled, true, v1alpha1.ReasonInstancesTooOld, "too old")}
			c.Status.Conditions[0].LastTransitionTime = metav1.NewTime(ago(time.Minute))
		}
		tt.change(obs.Members)
		if got := TooOld(c, obs.Members); (got != "") != tt.want {
			t.Errorf("%s: the verdict is %q", tt.name, got)
		}
	}
}

func TestNothingButTheLeaseIsDecidedForATooOldCluster(t *testing.T) {
	c, obs := wellCluster()
	obs.TooOld, obs.Members[1].Pod.Outdated, obs.Members[2].Pod = "too old", true, Pod{State: PodMissing}
	for _, change := range []func(*Observation){func(*Observation) {}, lost} {
		change(&obs)
		d := Decide(c, obs, testNow)
		if d.Step.Acts() || d.Lease == nil || !reflect.DeepEqual(d, Decision{Step: d.Step, Lease: d.Lease}) {
			t.Errorf("the decision is %+v", d)
		}
	}
}
