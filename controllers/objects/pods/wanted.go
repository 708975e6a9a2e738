package pods

import (
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// Wanted keeps the pods that the last observed version of each cluster asks for, and the objects that they need. To build and
// hash them is half the work of a reconcile, and most observations are of the same version. The zero value is ready for use.
type Wanted struct {
	clusters sync.Map // types.NamespacedName to *ofVersion
}

type ofVersion struct {
	mu      sync.Mutex // guards what follows
	uid     types.UID
	version string
	size    v1alpha1.SizeStatus // which may not be stored yet
	pods    map[string]*corev1.Pod
	objects *Objects
}

// lock returns what is kept for a cluster, with its mutex held.
func (w *Wanted) lock(c *v1alpha1.LockstepCluster) *ofVersion {
	entry, _ := w.clusters.LoadOrStore(client.ObjectKeyFromObject(c), &ofVersion{})
	known := entry.(*ofVersion)
	known.mu.Lock()
	sameSize := equality.Semantic.DeepEqual(&known.size, &c.Status.Size)
	if known.uid != c.UID || known.version != c.ResourceVersion || c.ResourceVersion == "" || !sameSize {
		known.uid, known.version, known.size = c.UID, c.ResourceVersion, c.Status.Size
		known.pods, known.objects = map[string]*corev1.Pod{}, nil
	}
	return known
}

// Get is desired.Pod for a cluster as the API server has returned it, with nothing but the annotations that hold its
// hashes. The caller must not change it.
func (w *Wanted) Get(c *v1alpha1.LockstepCluster, name string, in desired.PodInputs) *corev1.Pod {
	known := w.lock(c)
	defer known.mu.Unlock()
	if known.pods[name] == nil {
		known.pods[name] = &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Annotations: desired.Pod(c, name, in).Annotations}}
	}
	return known.pods[name]
}

// Objects are those that every cluster has beside its pods, claims and Secrets.
type Objects struct {
	All       []client.Object
	ConfigMap string // the name of the one among them
}

func objectsOf(c *v1alpha1.LockstepCluster) *Objects {
	config := desired.ConfigMap(c)
	all := []client.Object{desired.ServiceAccount(c), config, desired.DisruptionBudget(c)}
	for _, service := range desired.Services(c) {
		all = append(all, service)
	}
	return &Objects{All: all, ConfigMap: config.Name}
}

// Objects returns those of the spec that was last accepted. The caller must not change them.
func (w *Wanted) Objects(s *scope.Scope) *Objects {
	c := s.Accepted()
	if c != s.Cluster { // no stored version has this spec
		return objectsOf(c)
	}
	known := w.lock(c)
	defer known.mu.Unlock()
	if known.objects == nil {
		known.objects = objectsOf(c)
	}
	return known.objects
}

// Carry keeps what was built for one version of a cluster for the next, which differs in nothing that these depend on.
func (w *Wanted) Carry(from, to *v1alpha1.LockstepCluster) {
	entry, found := w.clusters.Load(client.ObjectKeyFromObject(from))
	if !found {
		return
	}
	known := entry.(*ofVersion)
	known.mu.Lock()
	defer known.mu.Unlock()
	if known.version == from.ResourceVersion {
		known.version = to.ResourceVersion
	}
}

// Forget is for a cluster that is gone.
func (w *Wanted) Forget(cluster types.NamespacedName) { w.clusters.Delete(cluster) }
