package inplace

import (
	"maps"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

var now = time.Date(2026, 7, 1, 12, 0, 0, 0, time.UTC)

// running is a pod of 1Gi that is what the spec asks for.
type running struct {
	c   *v1alpha1.LockstepCluster
	pod *corev1.Pod
	m   decide.Member
}

func newRunning() *running {
	r := &running{c: &v1alpha1.LockstepCluster{}}
	v1alpha1.SetDefaults(r.c)
	r.limit("1Gi")
	r.pod = desired.Pod(r.c, "demo-1", desired.PodInputs{})
	r.pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: desired.ContainerName, Resources: r.c.Spec.Resources.DeepCopy()}}
	r.m.Pod.State = decide.PodRunning
	r.m.View.Status = &instance.Status{Config: &instance.ConfigState{Version: instance.ConfigVersion(desired.Config(r.c))}}
	return r
}

func (r *running) limit(size string) {
	r.c.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(size)}
}

func (r *running) resized() {
	r.limit("2Gi")
	r.pod = desired.Resized(r.c, r.pod)
	desired.NoteResize(r.c, r.pod, true)
}

func (r *running) deferred(since time.Duration) {
	r.resized()
	r.pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodResizePending, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(now.Add(-since))}}
}

func (r *running) directive() { r.c.Spec.Config = map[string]v1alpha1.DirectiveValue{"databases": "2"} }

func (r *running) plan() Change {
	return Plan(r.c, r.pod, desired.Pod(r.c, "demo-1", desired.PodInputs{}), r.m, now)
}

func TestPlan(t *testing.T) {
	replace, declare := Change{Replace: true}, Change{Config: "the spec's", Reconfiguring: true}
	for _, tt := range []struct {
		name   string
		change func(*running)
		want   Change
	}{
		{"nothing has changed", func(*running) {}, Change{}},
		{"another image needs a new pod", func(r *running) { r.c.Spec.Image = "next" }, replace},
		{"more memory is asked for", func(r *running) { r.limit("2Gi") }, Change{Resize: true}},
		{"maxmemory waits for the kubelet", (*running).resized, Change{Resizing: true}},
		{"and then follows", func(r *running) { r.resized(); r.pod.Status.ContainerStatuses[0].Resources = &r.c.Spec.Resources }, declare},
		{"a node may defer it", func(r *running) { r.deferred(time.Second) }, Change{Resizing: true}},
		{"but not for long", func(r *running) { r.deferred(time.Minute) }, Change{Replace: true, Failed: true}},
		{"less memory needs a new pod", func(r *running) { r.limit("512Mi") }, replace},
		{"so does no limit", func(r *running) { r.c.Spec.Resources.Limits = nil }, replace},
		{"a directive is declared", (*running).directive, declare},
		{"nor can one that crashes", func(r *running) { r.directive(); r.m.Pod.Trouble = "CrashLoopBackOff" }, replace},
		{"a new operator listens first", func(r *running) { r.directive(); r.m.View.Status = nil }, Change{}},
		{"the server asks for a restart", func(r *running) {
			r.directive()
			r.m.View.Status.Config = &instance.ConfigState{Version: instance.ConfigVersion(desired.Config(r.c)), PendingRestart: []string{"databases"}}
		}, replace},
	} {
		r := newRunning()
		if tt.change(r); tt.want.Config != "" {
			tt.want.Config = desired.Config(r.c)
		}
		if got := r.plan(); got != tt.want {
			t.Errorf("%s: %+v, want %+v", tt.name, got, tt.want)
		}
	}
}

func TestAPodOfAnEarlierOperatorIsLeftAsItIs(t *testing.T) {
	r := newRunning()
	maps.DeleteFunc(r.pod.Annotations, func(key, _ string) bool {
		return key != v1alpha1.AnnotationRevision && !strings.HasPrefix(key, "prometheus.io/")
	})
	desired.Server(r.pod).Resources, r.m.View.Status.Config = r.c.Spec.Resources, nil
	before := maps.Clone(r.pod.Annotations)
	if desired.InheritPod(r.c, r.pod); r.plan() != (Change{}) || !maps.Equal(before, r.pod.Annotations) {
		t.Errorf("%+v, with the annotations %v", r.plan(), r.pod.Annotations)
	}
}

func TestThePrimaryIsResizedLastAndNobodyUsesMoreBeforeAllHaveIt(t *testing.T) {
	members := []decide.Member{
		{Name: "a", Wanted: true, Pod: decide.Pod{MemoryLimit: 2}},
		{Name: "b", Wanted: true, Pod: decide.Pod{MemoryLimit: 1, Resizing: true}},
	}
	for want, b := range map[string]Change{"b": {Resize: true}, "": {Resizing: true}, "a": {}} {
		if got := NextResize(members, map[string]Change{"a": {Resize: true}, "b": b}, "a"); got != want {
			t.Errorf("with the replica at %+v the next is %q, want %q", b, got, want)
		}
	}
	if !AwaitsMemory(members, members[0]) || AwaitsMemory(members, members[1]) {
		t.Error("only the larger one has to wait")
	}
}

func TestKeyMetricsAreToldButNotMounted(t *testing.T) {
	r := newRunning()
	mounted := desired.Config(r.c)
	r.c.Spec.Monitoring.KeyGroups = []v1alpha1.KeyText{"sess:*", "a b\nport 1"}
	r.c.Spec.Monitoring.Keys = []v1alpha1.WatchedKey{{Name: "celery"}, {Name: "orders", Database: 1}}
	if got := desired.Config(r.c); got != mounted {
		t.Errorf("new pods mount %s", got)
	}
	const lines = "lockstep-key-groups sess:* a%20b%0Aport%201\nlockstep-watched-keys 0:celery 1:orders\n"
	if got := r.plan(); got != (Change{Config: mounted + lines, Reconfiguring: true}) {
		t.Errorf("got %+v", got)
	}
}
