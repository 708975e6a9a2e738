package controllers

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// findsServersOf has a new operator find a healthy cluster whose servers are of an older release.
func (s *scene) findsServersOf(release string) {
	s.t.Helper()
	s.operator.stop()
	s.world.change(func() {
		for _, i := range s.world.instances {
			i.release = release
		}
	})
	s.operator = s.startOperator(nil)
	s.eventuallyCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonInstancesTooOld, "demo-1", "through 0.8.0")
}

func TestATooOldClusterKeepsItsPodsAndClaims(t *testing.T) {
	for _, release := range []string{"0.6.0", "0.7.0"} {
		t.Run(release, func(t *testing.T) {
			s := newScene(t)
			s.create("demo", v1alpha1.LockstepClusterSpec{})
			epoch := s.ready().Status.Epoch
			pods, claim, writers := s.podUIDs(), s.claim("demo-3").UID, s.routed("demo-rw")
			untouched := func(when string) {
				t.Helper()
				c := s.eventuallyCluster("the spec is seen", func(c *v1alpha1.LockstepCluster) bool {
					return c.Status.ObservedGeneration == c.Generation
				})
				if c.Status.Epoch != epoch || c.Status.Primary != "demo-1" || c.Status.Phase != v1alpha1.PhaseStalled {
					t.Fatalf("%s: %s, with the primary %q of epoch %d", when, c.Status.Phase, c.Status.Primary, c.Status.Epoch)
				}
				if kept := s.claim("demo-3"); !slices.Equal(s.podUIDs(), pods) || kept.UID != claim || kept.DeletionTimestamp != nil {
					t.Fatalf("%s: a pod or a claim was deleted", when)
				}
			}
			s.findsServersOf(release)

			s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Image, spec.Instances = "lockstep:next", 2 })
			s.annotate(v1alpha1.AnnotationSwitchover, "demo-2")
			untouched("after an update, a scale-down and a switchover were asked for")

			s.kill("demo-2")
			s.kill("demo-3")
			alone := time.Now()
			s.eventually("the operator's grants keep the primary writable", func() (bool, string) {
				s.world.mu.Lock()
				defer s.world.mu.Unlock()
				primary := s.world.instances[s.ipOf("demo-1")]
				return primary.heardAt.Sub(alone) > primary.lease && primary.verdict() == instance.WritesAllowed, string(primary.verdict())
			})
			s.eventuallyRouted("demo-rw", writers...)
			untouched("after the replicas have crashed")

			s.kill("demo-1")
			s.operator.stop()
			s.operator = s.startOperator(nil) // which never hears an old server
			s.eventuallyCondition(v1alpha1.ConditionPrimaryAvailable, metav1.ConditionFalse, v1alpha1.ReasonPrimaryUnreachable, "0.8.0")
			untouched("after the primary has crashed")
		})
	}
}

func TestATooOldClusterIsManagedAgainOnceItsPodsAreGone(t *testing.T) {
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	epoch := s.ready().Status.Epoch
	s.findsServersOf("0.6.0")
	s.succeeds(s.client.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(s.get("demo").Namespace)))
	s.eventuallyCluster("new servers have taken over", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Epoch > epoch && c.Status.Phase == v1alpha1.PhaseHealthy
	})
}
