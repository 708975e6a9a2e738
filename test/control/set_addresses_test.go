package control

import (
	"math"
	"strings"
	"testing"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/internal/usercert"
)

func TestNoSlotMovesToAShardThatClientsCannotVerify(t *testing.T) {
	t.Parallel()
	home, spec := newNamespace(t).start(), shardsOf(1, 1)
	usercert.Issue(t, stage.client, home.namespace, "big-rw", "big-0-rw")
	spec.Template.TLS = &v1alpha1.TLSSpec{CertificateSecret: &corev1.LocalObjectReference{Name: usercert.SecretName}}
	s := home.addSet("big", spec)
	s.balanced()
	s.put("kept", lowKey, highKey)
	s.scale(2)
	s.says(v1alpha1.ConditionStalled, v1alpha1.ReasonCertificatesInvalid, "big-1-rw."+home.namespace+".svc")
	s.shard("big-1").ready()
	s.mustHold("kept", lowKey, highKey)
	if set := s.get(); set.Status.Move != nil || set.Status.CurrentShards != 1 {
		t.Fatalf("slots move: %+v", set.Status)
	}
	usercert.Issue(t, stage.client, home.namespace, "big-rw", "big-0-rw", "big-1-rw")
	s.balanced()
	s.mustConsistOf("big-0", "big-1")
}

func TestNoSlotMovesBeforeTheLoadBalancerIsReady(t *testing.T) {
	t.Parallel()
	spec := shardsOf(1, 1)
	spec.Announce, spec.Template.Services.ReadWrite.Type = "{shard}.db.example.com:6379", corev1.ServiceTypeLoadBalancer
	spec.Template.Services.ReadWrite.Plaintext = v1alpha1.PlaintextAccepted
	s := newSet(t, spec)
	provision := func(shard string) {
		s.says(v1alpha1.ConditionReady, v1alpha1.ReasonWaiting, "external address of its Service "+shard+"-rw")
		service := &corev1.Service{}
		s.home.succeeds(stage.client.Get(t.Context(), s.key(shard+"-rw"), service))
		service.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{Hostname: shard + ".lb.example.com"}}
		s.home.succeeds(stage.client.Status().Update(t.Context(), service))
	}
	provision("big-0")
	s.balanced()
	s.scale(2)
	provision("big-1")
	s.says(v1alpha1.ConditionReady, v1alpha1.ReasonWaiting, "spec.announceDelay")
	s.mergeSpec(`{"announceDelay": "1s"}`)
	s.balanced()
	s.mustConsistOf("big-0", "big-1")
}

// A HorizontalPodAutoscaler wants ceil(usage / target × the pods that the scale subresource selects).
func TestAnAutoscalerCountsShardsAndClientsGetQualifiedNames(t *testing.T) {
	t.Parallel()
	spec := shardsOf(1, 3)
	spec.ClusterDomain, spec.Template.TLS = "example.internal", &v1alpha1.TLSSpec{}
	s := newSet(t, spec)
	scale := &autoscalingv1.Scale{}
	s.home.succeeds(stage.client.SubResource("scale").Get(t.Context(), s.balanced(), scale))
	selector, err := labels.Parse(scale.Status.Selector)
	s.home.succeeds(err)
	s.eventually("an autoscaler wants one shard at 50 of 70 per cent, and two at 90", func(*v1alpha1.LockstepShardSet) bool {
		var pods corev1.PodList
		s.home.succeeds(stage.client.List(t.Context(), &pods, client.InNamespace(s.home.namespace), client.MatchingLabelsSelector{Selector: selector}))
		wants := func(usage float64) float64 { return math.Ceil(usage / 70 * float64(len(pods.Items))) }
		return wants(50) == 1 && wants(90) == 2
	})

	s.put("kept", lowKey) // the client verifies the announced name
	s.eventually("three qualified names", func(*v1alpha1.LockstepShardSet) bool {
		nodes, _ := s.client().ClusterNodes(t.Context()).Result()
		return strings.Count(nodes, ".svc.example.internal:6379") == 3
	})
}
