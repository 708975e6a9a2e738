package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig/schedulersays"
)

// newPendingCluster is newCluster for one that cannot become ready yet.
func newPendingCluster(t *testing.T, name string, change func(*v1alpha1.LockstepCluster)) *cluster {
	t.Helper()
	c := &cluster{t: t, name: name, namespace: "e2e-" + name}
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: c.namespace}}
	succeed(t, kube.Create(t.Context(), ns))
	t.Cleanup(func() { removeNamespace(t, ns) })
	lc := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: c.namespace}}
	change(lc)
	succeed(t, kube.Create(t.Context(), lc))
	return c
}

// schedulerSays waits until the scheduler's message about an instance has all of the reasons, and returns the pod.
func (c *cluster) schedulerSays(instance string, reasons ...string) *corev1.Pod {
	c.t.Helper()
	var pod corev1.Pod
	var message string
	eventually(c.t, settle, fmt.Sprintf("the scheduler to say %q", reasons), func() (bool, string) {
		_ = kube.Get(c.t.Context(), client.ObjectKey{Namespace: c.namespace, Name: instance}, &pod) // it may not exist yet
		for _, condition := range pod.Status.Conditions {
			if condition.Type == corev1.PodScheduled {
				message = condition.Message
			}
		}
		return !slices.ContainsFunc(reasons, func(reason string) bool { return !strings.Contains(message, reason) }), message
	})
	c.t.Log("the scheduler says:", message)
	return &pod
}

// claimRequests are the sizes and phases of the namespace's claims.
func (c *cluster) claimRequests() string {
	var claims corev1.PersistentVolumeClaimList
	succeed(c.t, kube.List(c.t.Context(), &claims, client.InNamespace(c.namespace)))
	var words []string
	for _, claim := range claims.Items {
		words = append(words, fmt.Sprint(claim.Spec.Resources.Requests.Storage(), " ", claim.Status.Phase))
	}
	return fmt.Sprint(len(words), " of ", slices.Compact(words))
}

func (c *cluster) waitClaims(want string) {
	c.t.Helper()
	eventually(c.t, settle, "claims: "+want, func() (bool, string) { return c.claimRequests() == want, c.claimRequests() })
}

// wakeScheduler touches the claims once Kubernetes has given them the default class. The scheduler retries a pod when its claim
// changes, but that one retry sometimes still fails. Without another change, the next retry comes after five minutes.
func (c *cluster) wakeScheduler() {
	c.t.Helper()
	succeed(c.t, kubectl("wait", "--namespace", c.namespace, "pvc", "--all", "--timeout", settle.String(),
		"--for", "jsonpath={.spec.storageClassName}=standard"))
	succeed(c.t, kubectl("annotate", "--namespace", c.namespace, "pvc", "--all", "e2e.lockstep.dev/touched=true"))
}

// A new EKS cluster has no default class. Release 0.6.0 replaced the claims by ones of 1Gi after a minute.
func TestSizingKeepsClaimsThatWaitForADefaultClass(t *testing.T) {
	skipWithoutSizing(t)
	setDefault := func(isDefault string) {
		succeed(t, kubectl("annotate", "--overwrite", "storageclass", "standard", "storageclass.kubernetes.io/is-default-class="+isDefault))
	}
	setDefault("false")
	t.Cleanup(func() { setDefault("true") })
	c := newPendingCluster(t, "classless", asInTheREADME(t))
	pod := c.schedulerSays(c.name+"-1", schedulersays.UnboundClaim)
	c.waitClaims("3 of [9Gi Pending]")
	claims := c.claimUIDs()
	eventually(t, settle, "the pod to have waited for 70 s", func() (bool, string) {
		return time.Since(pod.CreationTimestamp.Time) > 70*time.Second, c.claimRequests()
	})
	if status := fmt.Sprint(c.get().Status.Conditions); !strings.Contains(status, "none is the default") {
		t.Errorf("the status does not name the cause: %s", status)
	}

	setDefault("true")
	c.wakeScheduler()
	c.waitReady()
	message := c.says(settle, v1alpha1.ConditionCanGrow, v1alpha1.ReasonBelowCeiling)
	if !strings.HasSuffix(message, "can grow to 4Gi") || !slices.Equal(c.claimUIDs(), claims) {
		t.Errorf("the claims are %s", c.claimRequests())
	}
}

func TestSizingTakesSmallerVolumesOnlyOnceTheyAreThere(t *testing.T) {
	skipWithoutSizing(t)
	create := func(object client.Object) {
		succeed(t, kube.Create(t.Context(), object))
		t.Cleanup(func() {
			_ = kubectl("delete", "--wait=false", "--ignore-not-found", "pv,storageclass", object.GetName())
		})
	}
	class := &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: "e2e-static"}, Provisioner: "kubernetes.io/no-provisioner"}
	class.VolumeBindingMode = new(storagev1.VolumeBindingWaitForFirstConsumer)
	create(class)
	c := newPendingCluster(t, "static", func(lc *v1alpha1.LockstepCluster) {
		asInTheREADME(t)(lc)
		lc.Spec.Storage.ClassName = &class.Name
	})
	c.schedulerSays(c.name+"-1", schedulersays.NoVolumeToBind)
	c.waitClaims("3 of [9Gi Pending]")
	for n := range 3 {
		create(&corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint(class.Name, n)}, Spec: corev1.PersistentVolumeSpec{
			StorageClassName: class.Name, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Capacity:               corev1.ResourceList{corev1.ResourceStorage: *quantity("5Gi")},
			PersistentVolumeSource: corev1.PersistentVolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/none"}}, // only bound
		}})
	}
	c.waitClaims("3 of [5Gi Bound]")
}

// The scheduler blames the memory of a node that the replica's volume rules out anyway. Release 0.6.0 stopped growing then,
// and before that had each step wait a minute for the pod.
func TestSizingGoesOnWhileAReplicasZoneIsOut(t *testing.T) {
	skipWithoutSizing(t)
	c := newCluster(t, "outage", smallAsInTheREADME(t, 3))
	replica := c.pod(c.replicas(c.get())[0])
	succeed(t, kubectl("cordon", replica.Spec.NodeName))
	uncordon := func() { succeed(t, kubectl("uncordon", replica.Spec.NodeName)) }
	t.Cleanup(uncordon)
	succeed(t, kube.Delete(t.Context(), replica))
	c.schedulerSays(replica.Name, schedulersays.Cordoned)

	// This node has no kubelet, and so stays ready for less time than a pod takes to stop.
	const full = "e2e-full"
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: full}}
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue, LastHeartbeatTime: metav1.Now()}}
	node.Status.Capacity = corev1.ResourceList{
		corev1.ResourceMemory: *quantity("64Mi"), corev1.ResourceCPU: *quantity("4"), corev1.ResourcePods: *quantity("10"),
	}
	succeed(t, kube.Create(t.Context(), node))
	t.Cleanup(func() { succeed(t, kubectl("delete", "node", full)) })
	eventually(t, settle, "the full node to be ready", func() (bool, string) {
		succeed(t, kube.Get(t.Context(), client.ObjectKeyFromObject(node), node))
		return len(node.Spec.Taints) == 0, fmt.Sprint(node.Spec.Taints)
	})
	c.schedulerSays(replica.Name, schedulersays.Cordoned, schedulersays.InsufficientMemory, schedulersays.VolumeIsElsewhere)

	g := c.grower()
	g.pipe(40_000)
	c.logSteps()
	if reduced := c.events("MemoryReduced"); len(reduced) > 0 {
		t.Error(reduced)
	}
	uncordon()
	g.mustBeIn(c)
	c.mustBeUnharmed()
}

// One volume of 1Gi made all three claims request 1Gi for good, and the first one took that volume.
func TestSizingLeavesAStrayVolumeAlone(t *testing.T) {
	skipWithoutSizing(t)
	const isDefault = "storageclass.kubernetes.io/is-default-class"
	succeed(t, kubectl("annotate", "--overwrite", "storageclass", "standard", isDefault+"=false"))
	restoreDefault := func() { succeed(t, kubectl("annotate", "--overwrite", "storageclass", "standard", isDefault+"=true")) }
	t.Cleanup(restoreDefault)
	succeed(t, apply("{apiVersion: v1, kind: PersistentVolume, metadata: {name: e2e-stray}, "+
		"spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /none}}}"))
	t.Cleanup(func() { succeed(t, kubectl("delete", "--wait=false", "pv", "e2e-stray")) })
	succeed(t, kubectl("wait", "--for", "jsonpath={.status.phase}=Available", "pv/e2e-stray"))

	c := newPendingCluster(t, "stray", asInTheREADME(t))
	c.schedulerSays(c.name+"-3", schedulersays.UnboundClaim)
	c.waitClaims("3 of [9Gi Pending]")
	restoreDefault()
	c.wakeScheduler()
	c.waitClaims("3 of [9Gi Bound]")
}
