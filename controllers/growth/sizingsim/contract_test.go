package sizingsim

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/apiserver"
	"github.com/lockstep-db/lockstep/test/rig/contract"
)

// The simulated Kubernetes and a real one pass the same tests: see test/rig/contract/README.md.

// contractAdmission is what both API servers demand.
var contractAdmission = admission{maxLimit: 2 * gi, memoryQuota: 3 * gi, maxClaim: 8 * gi, storageQuota: 12 * gi}

// tenant is a namespace of an API server under test.
type tenant struct {
	client.Client
	t         *testing.T
	namespace string
	// bind gives a claim a volume of the size that the claim requests.
	bind func(*corev1.PersistentVolumeClaim)
	// fixedClass makes a claim, before its creation, one of a class without expansion.
	fixedClass func(*corev1.PersistentVolumeClaim)
}

func (n tenant) pod(ordinal int, limit int64) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: n.namespace, Name: desired.InstanceName("demo", ordinal)}}
	pod.Spec.Containers = []corev1.Container{{Name: desired.ContainerName, Image: "lockstep"}}
	return contract.WithMemory(pod, limit)
}

func (n tenant) claim(ordinal int, bytes int64) *corev1.PersistentVolumeClaim {
	claim := &corev1.PersistentVolumeClaim{}
	claim.Namespace, claim.Name = n.namespace, desired.ClaimName(desired.InstanceName("demo", ordinal))
	claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	return requesting(claim, bytes)
}

func requesting(claim *corev1.PersistentVolumeClaim, bytes int64) *corev1.PersistentVolumeClaim {
	claim = claim.DeepCopy()
	claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: quantity(bytes)}
	return claim
}

// The answers that the operator tells apart.
const (
	accepted  = "accepted"
	overQuota = "over the quota"
	refused   = "refused"
	nameTaken = "the name is taken"
	conflict  = "a conflict"
	notFound  = "not found"
)

func answerOf(err error) string {
	switch {
	case err == nil:
		return accepted
	case owned.ExceedsQuota(err):
		return overQuota
	case owned.Refused(err):
		return refused
	case apierrors.IsAlreadyExists(err):
		return nameTaken
	case apierrors.IsConflict(err):
		return conflict
	case apierrors.IsNotFound(err):
		return notFound
	}
	return "another error"
}

func (n tenant) expect(want string, err error) {
	n.t.Helper()
	if got := answerOf(err); got != want {
		n.t.Fatalf("the answer is %q (%v), want %q", got, err, want)
	}
}

func (n tenant) create(want string, object client.Object, opts ...client.CreateOption) {
	n.t.Helper()
	n.expect(want, n.Create(n.t.Context(), object, opts...))
}

func (n tenant) read(object client.Object) error {
	return n.Get(n.t.Context(), client.ObjectKeyFromObject(object), object)
}

func (n tenant) resize(pod *corev1.Pod, limit int64, opts ...client.SubResourcePatchOption) error {
	return n.SubResource("resize").Patch(n.t.Context(), contract.WithMemory(pod, limit), client.StrategicMergeFrom(pod), opts...)
}

func (n tenant) expand(claim *corev1.PersistentVolumeClaim, bytes int64, opts ...client.PatchOption) error {
	return n.Patch(n.t.Context(), requesting(claim, bytes), client.MergeFrom(claim), opts...)
}

// marked returns a copy of an object with a label and an annotation more.
func marked(object client.Object, key string) client.Object {
	next := object.DeepCopyObject().(client.Object)
	labels, annotations := map[string]string{key: "set"}, map[string]string{key: "set"}
	maps.Copy(labels, object.GetLabels())
	maps.Copy(annotations, object.GetAnnotations())
	next.SetLabels(labels)
	next.SetAnnotations(annotations)
	return next
}

var apiClauses = map[string]func(tenant){
	"the LimitRange comes first, then the quota, then the name": func(n tenant) {
		n.create(accepted, n.pod(1, 2*gi))
		n.create(refused, n.pod(1, 2*gi+mi), client.DryRunAll)
		n.create(overQuota, n.pod(1, gi+mi), client.DryRunAll)
		n.create(nameTaken, n.pod(1, gi), client.DryRunAll)
		n.create(accepted, n.claim(1, 8*gi))
		n.create(refused, n.claim(1, 9*gi), client.DryRunAll)
		n.create(overQuota, n.claim(1, 5*gi), client.DryRunAll)
		n.create(nameTaken, n.claim(1, 4*gi), client.DryRunAll)
	},
	"a dry run is neither stored nor charged": func(n tenant) {
		for _, object := range []client.Object{n.pod(1, 2*gi), n.claim(1, 8*gi)} {
			n.create(accepted, object.DeepCopyObject().(client.Object), client.DryRunAll)
			n.expect(notFound, n.read(object))
			n.create(accepted, object)
			n.expect(accepted, n.read(object))
		}
	},
	"the answer has what admission has filled in": func(n tenant) {
		pod, claim := n.pod(1, gi), n.claim(1, gi)
		desired.Server(pod).Resources.Requests = nil
		n.create(accepted, pod)
		n.create(accepted, claim)
		if request := desired.Server(pod).Resources.Requests.Memory(); request.Value() != gi || pod.UID == "" || pod.Generation != 1 {
			n.t.Errorf("the pod requests %v, and has the UID %q and generation %d", request, pod.UID, pod.Generation)
		}
		if class := claim.Spec.StorageClassName; class == nil || *class != className || claim.Status.Phase != corev1.ClaimPending {
			n.t.Errorf("the claim has the class %v and the phase %q", class, claim.Status.Phase)
		}
	},
	"a resize is charged its difference, and begins a generation": func(n tenant) {
		pod := n.pod(1, gi)
		n.create(accepted, pod)
		n.create(accepted, n.pod(2, gi+512*mi))
		n.expect(refused, n.resize(pod, 2*gi+mi))
		n.expect(overQuota, n.resize(pod, gi+513*mi))
		n.expect(accepted, n.resize(pod, gi+512*mi, client.DryRunAll))
		n.expect(accepted, n.resize(pod, gi+256*mi))
		n.expect(accepted, n.read(pod))
		if specLimit(pod) != gi+256*mi || pod.Generation != 2 {
			n.t.Errorf("the pod has %s in generation %d", spell(specLimit(pod)), pod.Generation)
		}
	},
	"only a bound claim grows, and its request never falls to its capacity": func(n tenant) {
		claim := n.claim(1, 2*gi)
		n.create(accepted, claim)
		n.create(accepted, n.claim(2, 6*gi))
		n.expect(refused, n.expand(claim, 3*gi))
		n.bind(claim)
		n.expect(refused, n.expand(claim, gi))
		n.expect(overQuota, n.expand(claim, 7*gi))
		n.expect(accepted, n.expand(claim, 6*gi, client.DryRunAll))
		n.expect(accepted, n.expand(claim, 5*gi))
		n.expect(accepted, n.read(claim))
		n.expect(refused, n.expand(claim, 2*gi))
		n.expect(accepted, n.expand(claim, 3*gi))
	},
	"a class may forbid expansion": func(n tenant) {
		claim := n.claim(1, gi)
		n.fixedClass(claim)
		n.create(accepted, claim)
		n.bind(claim)
		n.expect(refused, n.expand(claim, 2*gi))
	},
	"two patches of one version both count, unless the second asks for that version": func(n tenant) {
		for _, seen := range []client.Object{n.pod(1, gi), n.claim(1, gi)} {
			n.create(accepted, seen)
			n.expect(accepted, n.Patch(n.t.Context(), marked(seen, "first"), client.MergeFrom(seen)))
			unchanged := client.MergeFromWithOptions(seen, client.MergeFromWithOptimisticLock{})
			n.expect(conflict, n.Patch(n.t.Context(), marked(seen, "locked"), unchanged))
			answer := marked(seen, "second")
			n.expect(accepted, n.Patch(n.t.Context(), answer, client.MergeFrom(seen)))
			if labels := answer.GetLabels(); len(labels) != 2 || answer.GetAnnotations()["first"] == "" {
				n.t.Errorf("a %T has the labels %v and the annotations %v", seen, labels, answer.GetAnnotations())
			}
		}
	},
	"an outdated claim is neither updated nor deleted": func(n tenant) {
		seen := n.claim(1, gi)
		n.create(accepted, seen)
		n.bind(seen.DeepCopy())
		n.expect(conflict, n.Update(n.t.Context(), requesting(seen, 2*gi)))
		n.expect(conflict, n.Delete(n.t.Context(), seen, client.Preconditions{ResourceVersion: &seen.ResourceVersion}))
	},
	"a deletion spares the successor of its object": func(n tenant) {
		for _, object := range []client.Object{n.pod(1, gi), n.claim(1, gi)} {
			n.create(accepted, object)
			n.expect(conflict, n.Delete(n.t.Context(), object, client.Preconditions{UID: new(types.UID("another"))}))
			n.expect(accepted, n.Delete(n.t.Context(), object, client.Preconditions{UID: new(object.GetUID())}))
		}
	},
	"a missing object is not found": func(n tenant) {
		for _, object := range []client.Object{n.pod(1, gi), n.claim(1, gi)} {
			n.expect(notFound, n.Patch(n.t.Context(), marked(object, "first"), client.MergeFrom(object)))
			n.expect(notFound, n.Delete(n.t.Context(), object))
		}
		n.expect(notFound, n.resize(n.pod(1, gi), 2*gi))
	},
}

// clausesOfAutoscaling need what Kubernetes 1.30 lacks: generations of pods, their resize, and a claim's request that falls.
var clausesOfAutoscaling = []string{
	"the answer has what admission has filled in",
	"a resize is charged its difference, and begins a generation",
	"only a bound claim grows, and its request never falls to its capacity",
}

func simulatedTenant(t *testing.T, w *world) tenant {
	n := tenant{Client: apiServer{world: w}, t: t, namespace: "default"}
	n.fixedClass = func(*corev1.PersistentVolumeClaim) { w.storage.expansion = expandsNever }
	n.bind = func(claim *corev1.PersistentVolumeClaim) {
		w.bind(w.instance(claim.Name), w.nodes[0])
		n.expect(accepted, n.read(claim))
	}
	return n
}

func TestContractOfTheSimulatedAPIServer(t *testing.T) {
	for name, clause := range apiClauses {
		t.Run(name, func(t *testing.T) {
			w := newWorld(0, 3)
			w.admission = contractAdmission
			clause(simulatedTenant(t, w))
		})
	}
}

const fixedClassName = "fixed"

// realTenant has to do the work of the controllers, which the API server of the tests lacks.
func realTenant(t *testing.T, kube client.Client) tenant {
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "contract-"}}
	n, a := tenant{Client: kube, t: t}, contractAdmission
	n.create(accepted, ns)
	n.namespace = ns.Name
	meta := metav1.ObjectMeta{Namespace: ns.Name, Name: "all"}
	n.create(accepted, &corev1.LimitRange{ObjectMeta: meta, Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{
		{Type: corev1.LimitTypeContainer, Max: corev1.ResourceList{corev1.ResourceMemory: quantity(a.maxLimit)}},
		{Type: corev1.LimitTypePersistentVolumeClaim, Max: corev1.ResourceList{corev1.ResourceStorage: quantity(a.maxClaim)}},
	}}})
	amounts := func(memory, storage int64) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceLimitsMemory: quantity(memory), corev1.ResourceRequestsStorage: quantity(storage)}
	}
	quota := &corev1.ResourceQuota{ObjectMeta: meta, Spec: corev1.ResourceQuotaSpec{Hard: amounts(a.memoryQuota, a.storageQuota)}}
	n.create(accepted, quota)
	quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: amounts(0, 0)}
	n.expect(accepted, kube.Status().Update(t.Context(), quota))
	n.awaitAdmission()

	n.fixedClass = func(claim *corev1.PersistentVolumeClaim) { claim.Spec.StorageClassName = new(fixedClassName) }
	n.bind = func(claim *corev1.PersistentVolumeClaim) {
		claim.Spec.VolumeName = "volume"
		n.expect(accepted, kube.Update(t.Context(), claim))
		claim.Status.Phase, claim.Status.Capacity = corev1.ClaimBound, claim.Spec.Resources.Requests
		n.expect(accepted, kube.Status().Update(t.Context(), claim))
	}
	return n
}

// awaitAdmission waits until the caches of admission have the quota with its status, and the default class.
func (n tenant) awaitAdmission() {
	rig.Until(n.t, "admission knows the quota and the default class", func() error {
		pod, claim := n.pod(1, 2*gi), n.claim(1, gi)
		pod.Spec.Containers = append(pod.Spec.Containers, pod.Spec.Containers[0])
		pod.Spec.Containers[1].Name = "sidecar"
		if err := n.Create(n.t.Context(), pod, client.DryRunAll); !owned.ExceedsQuota(err) {
			return fmt.Errorf("a pod above the quota is %s", answerOf(err))
		}
		if err := n.Create(n.t.Context(), claim, client.DryRunAll); err != nil || claim.Spec.StorageClassName != nil {
			return err
		}
		return errors.New("a claim gets no class")
	})
}

func TestContractOfTheRealAPIServer(t *testing.T) {
	apiserver.Require(t)
	server, err := apiserver.Start(apiserver.Options{})
	if err != nil {
		t.Fatal(err)
	}
	admin := tenant{Client: server.Client, t: t}
	t.Cleanup(func() { admin.expect(accepted, server.Stop()) })
	admin.create(accepted, &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: fixedClassName}, Provisioner: "disks.example.com"})
	isDefault := map[string]string{"storageclass.kubernetes.io/is-default-class": "true"}
	admin.create(accepted, &storagev1.StorageClass{
		ObjectMeta:  metav1.ObjectMeta{Name: className, Annotations: isDefault},
		Provisioner: "disks.example.com", AllowVolumeExpansion: new(true),
	})
	served, err := discovery.NewDiscoveryClientForConfigOrDie(server.Config).ServerVersion()
	admin.expect(accepted, err)
	predatesAutoscaling := version.MustParseGeneric(served.GitVersion).LessThan(version.MajorMinor(1, 33))
	for name, clause := range apiClauses {
		t.Run(name, func(t *testing.T) {
			if predatesAutoscaling && slices.Contains(clausesOfAutoscaling, name) {
				t.Skipf("autoscaling needs Kubernetes 1.33, and this is %s", served.GitVersion)
			}
			clause(realTenant(t, server.Client))
		})
	}
}

func TestContractOfTheSimulatedNodes(t *testing.T) {
	w := newWorld(0, 1)
	w.storage.local = true
	n := simulatedTenant(t, w)
	contract.Nodes(t, contract.Cluster{
		Client: n.Client, Pod: n.pod(1, gi), Claim: n.claim(1, gi),
		AddNeighbour: func(node string) { w.node(node).neighbours += 64 * mi },
		Cordon:       func(node string, cordoned bool) { w.node(node).cordoned = cordoned },
		Await: func(what string, look func() (bool, string)) {
			for range 10 {
				if ok, _ := look(); ok {
					return
				}
				w.now = w.now.Add(shortStep)
				w.schedule(w.instances[0])
				w.runKubelet(w.instances[0])
			}
			_, seen := look()
			t.Fatalf("waited for %s; last seen: %s\n%s", what, seen, strings.Join(w.log, "\n"))
		},
	})
}
