package controllers

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func TestAllObjectsInheritMetadataInPlace(t *testing.T) {
	startAPIServer(t)
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	pods := s.podUIDs()
	for _, given := range []map[string]string{{"team": "data", "app.kubernetes.io/managed-by": "Helm"}, nil} {
		s.edit(func(spec *v1alpha1.LockstepClusterSpec) {
			spec.InheritedMetadata = v1alpha1.Metadata{Labels: given, Annotations: given}
		})
		s.eventually(fmt.Sprint("all objects have ", given), func() (bool, string) {
			for _, o := range s.objectsOf("demo") {
				if l := o.GetLabels(); l["team"] != given["team"] || o.GetAnnotations()["team"] != given["team"] || l["app.kubernetes.io/managed-by"] != desired.ManagedBy {
					return false, fmt.Sprintf("%T %s: %v", o, o.GetName(), l)
				}
			}
			return true, ""
		})
	}
	if s.ready(); !slices.Equal(pods, s.podUIDs()) {
		t.Error("pods were replaced")
	}
}

func TestALoadBalancerAndAPolicyComeAndGo(t *testing.T) {
	startAPIServer(t)
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1, NetworkPolicy: &v1alpha1.NetworkPolicySpec{}, Services: v1alpha1.ServicesSpec{ReadWrite: v1alpha1.ServiceSpec{
		Type: corev1.ServiceTypeLoadBalancer, LoadBalancerSourceRanges: []string{"10.0.0.0/8"}, LoadBalancerClass: new("example.com/internal"), Labels: map[string]string{"a": "b"},
		Plaintext:   v1alpha1.PlaintextAccepted,
		Annotations: map[string]string{"service.beta.kubernetes.io/aws-load-balancer-nlb-target-type": "ip"},
	}}})
	s.ready()
	s.eventuallyEvent("SlowLoadBalancer", "instance targets")
	service, policy := &corev1.Service{}, &networkingv1.NetworkPolicy{}
	s.succeeds(s.client.Get(t.Context(), client.ObjectKey{Namespace: s.namespace, Name: "demo-rw"}, service))
	s.succeeds(s.client.Get(t.Context(), client.ObjectKey{Namespace: s.namespace, Name: "demo-instances"}, policy))
	if len(service.Spec.LoadBalancerSourceRanges) != 1 || service.Spec.LoadBalancerClass == nil || service.Labels["a"] != "b" {
		t.Errorf("service: %v", service)
	}
	if rules := policy.Spec.Ingress; rules[0].From[0].NamespaceSelector.MatchLabels[corev1.LabelMetadataName] != "here" ||
		len(rules[1].From) != 1 || len(rules[1].Ports) != 1 || rules[1].Ports[0].Port.IntVal != desired.ClientPort {
		t.Errorf("policy: %v", policy)
	}
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) {
		spec.Services, spec.NetworkPolicy = v1alpha1.ServicesSpec{}, nil
	})
	s.ready()
	if err := s.client.Get(t.Context(), client.ObjectKeyFromObject(policy), policy); !apierrors.IsNotFound(err) {
		t.Errorf("the policy is still there: %v", err)
	}
}

func TestARestartWaitsWhileTheClusterIsPaused(t *testing.T) {
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	pods := s.podUIDs()
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Paused, spec.Instances = true, 1 })
	s.annotate(v1alpha1.AnnotationRestart, "now")
	s.annotate(v1alpha1.AnnotationSwitchover, "demo-3")
	s.eventuallyCluster("the primary moves, and nothing else", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Primary == "demo-3" && c.Status.Phase == v1alpha1.PhasePaused && c.Status.ReadyInstances == 3 && slices.Equal(pods, s.podUIDs())
	})
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Paused, spec.Instances = false, 3 })
	s.ready()
	if slices.ContainsFunc(s.podUIDs(), func(uid string) bool { return slices.Contains(pods, uid) }) {
		t.Error("a pod was not restarted")
	}
}

func TestAFencedPrimarySwitchesOverAndStops(t *testing.T) {
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	old := s.ready().Status.Primary
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.FencedInstances = []string{old} })
	s.eventuallyCluster(old+" is stopped", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.LastFailover.Reason == v1alpha1.FailoverInstanceFenced &&
			slices.ContainsFunc(c.Status.Members, func(m v1alpha1.Member) bool { return m.Name == old && m.State == v1alpha1.MemberStopped })
	})
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.FencedInstances = nil })
	s.ready()
}

func TestOnlyAReplicaIsResynced(t *testing.T) {
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{Storage: v1alpha1.StorageSpec{Ephemeral: true}})
	c := s.ready()
	s.annotate(v1alpha1.AnnotationResync, c.Status.Primary)
	s.eventuallyEvent("ResyncRefused", "switch over first")
	i := slices.IndexFunc(c.Status.Members, func(m v1alpha1.Member) bool { return m.Name != c.Status.Primary })
	s.annotate(v1alpha1.AnnotationResync, c.Status.Members[i].Name)
	s.eventuallyCluster("it has begun again", func(now *v1alpha1.LockstepCluster) bool {
		return isReady(now) && now.Status.Members[i].InstanceID != c.Status.Members[i].InstanceID && now.Annotations[v1alpha1.AnnotationResync] == ""
	})
}

func TestNoVolumeIsGivenUpForAClassThatDoesNotExist(t *testing.T) {
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	for _, m := range s.ready().Status.Members {
		s.bind(m.Name)
	}
	s.eventuallyCondition(v1alpha1.ConditionStorageReady, metav1.ConditionTrue, v1alpha1.ReasonVolumesBound)
	pods := s.podUIDs()
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Storage.ClassName = new("fsat") })
	s.eventuallyCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonStorageClassMissing, `"fsat"`)
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Storage.ClassName = nil })
	if s.ready(); !slices.Equal(pods, s.podUIDs()) {
		t.Error("pods were replaced")
	}
}

func TestAClaimWithoutAVolumeFollowsACorrectedClass(t *testing.T) {
	s := newSceneInMemory(t) // where no finalizer keeps a claim
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1, Storage: v1alpha1.StorageSpec{ClassName: new("fsat")}})
	s.ready()
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Storage.ClassName = new("fast") })
	s.eventually("a new claim has the right class", func() (bool, string) {
		claim := &corev1.PersistentVolumeClaim{}
		err := s.client.Get(t.Context(), client.ObjectKey{Namespace: s.namespace, Name: "demo-1-data"}, claim)
		return err == nil && *claim.Spec.StorageClassName == "fast", fmt.Sprint(claim, err)
	})
}

func TestAVolumeWithoutASizeFollowsTheMemoryLimit(t *testing.T) {
	s := newScene(t)
	limit := func(size string) corev1.ResourceRequirements {
		return corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(size)}}
	}
	class := &storagev1.StorageClass{Provisioner: "example.com/disks", AllowVolumeExpansion: new(true)}
	class.Name = s.namespace + "-expandable"
	s.succeeds(s.client.Create(t.Context(), class))
	storage := v1alpha1.StorageSpec{ClassName: &class.Name}
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1, Resources: limit("4Gi"), Storage: storage})
	s.ready()
	s.bind("demo-1")
	s.eventuallyCondition(v1alpha1.ConditionStorageReady, metav1.ConditionTrue, v1alpha1.ReasonVolumesBound)
	s.eventuallyAsksFor("demo-1", "9Gi") // three times the data of memoryPlan Dense
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Resources = limit("8Gi") })
	s.eventuallyAsksFor("demo-1", "18Gi")
}

// Kubernetes never changes a pod's QoS class, and before 1.33 none of its resources.
func TestAPodThatCannotBeResizedIsReplaced(t *testing.T) {
	startAPIServer(t)
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1, Resources: corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("500m")},
		Limits:   corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1"), corev1.ResourceMemory: resource.MustParse("1Gi")},
	}})
	s.ready()
	pod := s.podUID("demo-1")
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Resources.Requests = nil })
	s.eventuallyEvent("ResizeRefused")
	if s.ready(); s.podUID("demo-1") == pod {
		t.Error("the pod is still the same")
	}
}
