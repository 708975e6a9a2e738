package inplace

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

const gi = 1 << 30

// newGrowing is a pod of 1Gi that has been asked for the target of 2Gi, which its node has deferred for an hour.
func newGrowing() *running {
	r := newRunning()
	r.c.Spec.Autoscaling = &v1alpha1.AutoscalingSpec{MaxMemoryLimit: resource.MustParse("4Gi")}
	r.c.Status.Size = v1alpha1.SizeStatus{TargetBytes: 2 * gi, ReachedBytes: gi}
	status := r.pod.Status
	r.m.Name, r.pod = "demo-1", desired.Pod(r.c, "demo-1", desired.PodInputs{})
	r.m.View.Status.Config.Version = instance.ConfigVersion(desired.DeclaredConfig(r.pod))
	server := desired.Server(r.pod)
	server.Resources, r.pod.Status = sized.WithMemory(r.c, server.Resources, 2*gi), status
	sized.SetRequestedLimit(r.pod, 2*gi)
	r.answers(corev1.PodReasonDeferred)
	return r
}

func (r *running) answers(reason string) {
	pending := corev1.PodCondition{Type: corev1.PodResizePending, Status: corev1.ConditionTrue, Reason: reason}
	pending.LastTransitionTime.Time = now.Add(-time.Hour)
	r.pod.Status.Conditions = []corev1.PodCondition{pending}
}

func (r *running) granted() {
	r.pod.Status.Conditions, r.pod.Status.ContainerStatuses[0].Resources = nil, desired.Server(r.pod).Resources.DeepCopy()
}

func (r *running) pending(unschedulable string) {
	r.pod.Status, r.m.Pod, r.m.View = corev1.PodStatus{}, decide.Pod{State: decide.PodPending, Unschedulable: unschedulable}, decide.View{}
}

func TestPlanWithAutoscaling(t *testing.T) {
	const grown = "maxmemory 1533149184\n"
	forSize := Change{Replace: true, ForSize: true}
	for _, tt := range []struct {
		name   string
		change func(*running)
		want   Change // Config is a part of the file
	}{
		{"a deferred step replaces nothing", func(*running) {}, Change{}},
		{"and holds up no directive", (*running).directive, Change{Config: "databases 2", Reconfiguring: true}},
		{"a limit that admission has raised stays", func(r *running) {
			r.granted()
			r.c.Status.Size.TargetBytes = gi
			sized.SetRequestedLimit(r.pod, gi)
		}, Change{}},
		{"maxmemory waits for the others", (*running).granted, Change{}},
		{"and then follows", func(r *running) {
			r.granted()
			r.c.Status.Size.ReachedBytes = 2 * gi
		}, Change{Config: grown, Reconfiguring: true}},
		{"also on a pod that waits for its replacement", func(r *running) {
			r.granted()
			r.c.Status.Size.ReachedBytes, r.c.Spec.Image = 2*gi, "next"
		}, Change{Replace: true, Config: grown, Reconfiguring: true}},
		{"a pod that finds no node returns to the reached limit", func(r *running) { r.pending("0/3 nodes") }, forSize},
		{"a pending pod outlasts a step", func(r *running) { r.pending("0/3 nodes"); r.c.Status.Size.ReachedBytes = 3 * gi }, Change{}},
		{"until the data outgrows it", func(r *running) {
			r.pending("0/3 nodes")
			r.c.Status.Size.TargetBytes, r.c.Status.Size.ReachedBytes, r.c.Status.Memory.UsedBytes = 3*gi, 3*gi, 2*gi
		}, forSize},
		{"one that has a node may start", func(r *running) { r.pending("") }, Change{}},
		{"a lower ceiling needs a new pod", func(r *running) { r.granted(); r.c.Status.Size.TargetBytes = gi }, forSize},
		{"so does none", func(r *running) {
			r.granted()
			r.c.Spec.Autoscaling, r.c.Status.Size = nil, v1alpha1.SizeStatus{}
		}, Change{Replace: true}},
	} {
		r := newGrowing()
		tt.change(r)
		got := r.plan()
		if tt.want.Config != "" && strings.Contains(got.Config, tt.want.Config) {
			got.Config = tt.want.Config
		}
		if got != tt.want {
			t.Errorf("%s: %+v, want %+v", tt.name, got, tt.want)
		}
	}
}

func TestAFailedResizeStopsTheOthersAndIsUndoneInPlace(t *testing.T) {
	r := newRunning()
	r.granted()
	r.resized()
	r.answers(corev1.PodReasonInfeasible)
	members := []decide.Member{{Name: "a", Wanted: true}, {Name: "b", Wanted: true}}
	if next := NextResize(members, map[string]Change{"a": r.plan(), "b": {Resize: true}}, ""); next != "" {
		t.Errorf("%s is resized, too", next)
	}
	r.limit("1Gi")
	if got := r.plan(); got != (Change{Resize: true}) {
		t.Fatalf("once the change is taken back: %+v", got)
	}
	r.pod = desired.Resized(r.c, r.pod)
	desired.NoteResize(r.c, r.pod, true)
	if got := r.plan(); got.Replace {
		t.Error("the kubelet's answer to the earlier request replaces the pod")
	}
}
