package controllers

import (
	"slices"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func (s *scene) podUIDs() []string {
	return []string{s.podUID("demo-1"), s.podUID("demo-2"), s.podUID("demo-3")}
}

func TestNoPodIsDeletedForOneThatTheAPIServerRefuses(t *testing.T) {
	t.Parallel()
	startAPIServer(t)
	for says, mistake := range map[string]func(*v1alpha1.LockstepClusterSpec){
		"must be less than or equal to ephemeral-storage limit": func(spec *v1alpha1.LockstepClusterSpec) {
			spec.Resources.Requests = corev1.ResourceList{corev1.ResourceEphemeralStorage: resource.MustParse("2")}
			spec.Resources.Limits = corev1.ResourceList{corev1.ResourceEphemeralStorage: resource.MustParse("1")}
		},
		"metadata.labels": func(spec *v1alpha1.LockstepClusterSpec) {
			spec.Monitoring.PodLabels = map[string]v1alpha1.LabelValue{"team": "two words"}
		},
		"violates PodSecurity": func(spec *v1alpha1.LockstepClusterSpec) {
			spec.PodSecurityContext = &corev1.PodSecurityContext{RunAsUser: new(int64)}
		},
		"no PriorityClass": func(spec *v1alpha1.LockstepClusterSpec) { spec.Scheduling.PriorityClassName = "missing" },
	} {
		t.Run(says, func(t *testing.T) {
			s := newScene(t)
			restricted := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: s.namespace, Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"}}}
			if err := s.client.Patch(t.Context(), restricted, client.Merge); err != nil {
				t.Fatal(err)
			}
			s.create("demo", v1alpha1.LockstepClusterSpec{})
			good := s.ready().Spec
			before := s.podUIDs()

			s.edit(mistake)
			s.eventuallyCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonObjectRefused, says)
			s.edit(func(spec *v1alpha1.LockstepClusterSpec) { *spec = good })
			s.ready()
			if after := s.podUIDs(); !slices.Equal(after, before) {
				t.Errorf("the pods were %v, and are %v", before, after)
			}
		})
	}
}

// The old pod makes room for its successor.
func TestAQuotaThatIsUsedUpHoldsNoUpdate(t *testing.T) {
	t.Parallel()
	startAPIServer(t)
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	before := s.podUIDs()
	three := corev1.ResourceList{corev1.ResourcePods: resource.MustParse("3")}
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "pods"}, Spec: corev1.ResourceQuotaSpec{Hard: three}}
	if err := s.client.Create(t.Context(), quota); err != nil {
		t.Fatal(err)
	}
	quota.Status = corev1.ResourceQuotaStatus{Hard: three, Used: three} // no controller counts here
	if err := s.client.Status().Update(t.Context(), quota); err != nil {
		t.Fatal(err)
	}
	s.eventually("the API server refuses a fourth pod", func() (bool, string) {
		fourth := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "fourth"}}
		fourth.Spec.Containers = []corev1.Container{{Name: "a", Image: "a"}}
		err := s.client.Create(t.Context(), fourth, client.DryRunAll)
		return apierrors.IsForbidden(err), string(apierrors.ReasonForError(err))
	})
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Image = "localhost/lockstep:next" })
	s.eventually("a pod is deleted", func() (bool, string) {
		return !slices.Equal(s.podUIDs(), before), describe(s.get("demo"))
	})
}

// TestNoPodIsDeletedWhenAReplicaWasLostDuringTheDryRun: a slow webhook let the update take the last replica.
func TestNoPodIsDeletedWhenAReplicaWasLostDuringTheDryRun(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	before := s.podUID("demo-2")
	s.operator.stop()
	asked, answered := make(chan struct{}), make(chan struct{})
	ask, answer := sync.OnceFunc(func() { close(asked) }), sync.OnceFunc(func() { close(answered) })
	defer answer()
	s.operator = s.startOperator(func(what string) error {
		if what == "create *v1.Pod" {
			ask()
			<-answered
		}
		return nil
	})
	s.inTouch(s.operator, 3)
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Image = "localhost/lockstep:next" })
	<-asked
	s.kill("demo-3")
	s.inTouch(s.operator, 2)
	answer()
	s.eventuallyCondition(v1alpha1.ConditionRollingUpdate, metav1.ConditionTrue, v1alpha1.ReasonUpdateWaiting, "demo-3")
	if s.podUID("demo-2") != before {
		t.Error("the last replica was replaced")
	}
}
