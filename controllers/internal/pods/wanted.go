package pods

import (
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// Wanted keeps the pods that the last observed version of each cluster asks for. To build and hash them is half the
// work of an observation, and most observations are of the same version. The zero value is ready for use.
type Wanted struct {
	clusters sync.Map // types.NamespacedName to *podsOfVersion
}

type podsOfVersion struct {
	mu      sync.Mutex // guards what follows
	uid     types.UID
	version string
	size    v1alpha1.SizeStatus // which may not be stored yet
	pods    map[string]*corev1.Pod
}

// Get is desired.Pod for a cluster as the API server has returned it, with nothing but the annotations that hold its
// hashes. The caller must not change it.
func (w *Wanted) Get(c *v1alpha1.LockstepCluster, name string, in desired.PodInputs) *corev1.Pod {
	entry, _ := w.clusters.LoadOrStore(client.ObjectKeyFromObject(c), &podsOfVersion{})
	known := entry.(*podsOfVersion)
	known.mu.Lock()
	defer known.mu.Unlock()
	sameSize := equality.Semantic.DeepEqual(&known.size, &c.Status.Size)
	if known.uid != c.UID || known.version != c.ResourceVersion || c.ResourceVersion == "" || !sameSize {
		known.size = c.Status.Size
		known.uid, known.version, known.pods = c.UID, c.ResourceVersion, map[string]*corev1.Pod{}
	}
	if known.pods[name] == nil {
		known.pods[name] = &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Annotations: desired.Pod(c, name, in).Annotations}}
	}
	return known.pods[name]
}

// Forget is for a cluster that is gone.
func (w *Wanted) Forget(cluster types.NamespacedName) { w.clusters.Delete(cluster) }
