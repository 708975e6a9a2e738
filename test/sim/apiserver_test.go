package sim

import (
	"encoding/json"
	"errors"
	"strconv"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

var errConflict = apierrors.NewConflict(schema.GroupResource{}, "cluster", errors.New("the object has been modified"))

// apiServer keeps the cluster's resource and the lock of the leader.
type apiServer struct {
	world   *world
	cluster *v1alpha1.LockstepCluster // replaced, never changed, once the world runs
	before  *v1alpha1.LockstepCluster // the version that cluster has replaced
	// versions are all that were published, oldest first.
	versions []*v1alpha1.LockstepCluster
	lock     storedLock
	// expiredLock is the last record that a standby has seen expire, and outlasted the last holder that has lost the lock so.
	expiredLock storedLock
	outlasted   string
}

const apiName = "api"

func newAPIServer(w *world, instances int32) *apiServer {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "demo", UID: "first", Generation: 1, ResourceVersion: "1"}}
	c.Spec.Instances, c.Spec.Durability.Mode = instances, v1alpha1.DurabilityAsync
	v1alpha1.SetDefaults(c)
	return &apiServer{world: w, cluster: c}
}

// update is a compare-and-swap of the status.
func (a *apiServer) update(next *v1alpha1.LockstepCluster) error {
	if next.ResourceVersion != a.cluster.ResourceVersion {
		return errConflict
	}
	status := asStored(&next.Status)
	next = a.cluster.DeepCopy() // the subresource ignores everything else
	next.Status = status
	if equality.Semantic.DeepEqual(next.Status, a.cluster.Status) {
		return nil // Kubernetes keeps the version then
	}
	if next.Status.Epoch < a.cluster.Status.Epoch {
		a.world.fail("G2: the stored epoch went from %d to %d", a.cluster.Status.Epoch, next.Status.Epoch)
	}
	if f := next.Status.Failover; f != nil && f.Phase == v1alpha1.FailoverPromoting {
		a.world.clients.committed[uint64(f.Epoch)] = f.Candidate
	}
	if len(next.Status.Voters) > len(a.cluster.Status.Voters) {
		a.world.votersAdded()
	}
	a.world.targetStored(a.cluster, next)
	a.world.checksStored(a.cluster, next)
	a.publish(next)
	return nil
}

// asStored is a status after its way through JSON, on which times lose their precision.
func asStored(status *v1alpha1.LockstepClusterStatus) (stored v1alpha1.LockstepClusterStatus) {
	text, err := json.Marshal(status)
	if err == nil {
		err = json.Unmarshal(text, &stored)
	}
	if err != nil {
		panic(err)
	}
	return stored
}

// publish stores the next version, and sends it to the operators.
func (a *apiServer) publish(next *v1alpha1.LockstepCluster) {
	next.ResourceVersion = strconv.Itoa(versionOf(a.cluster) + 1)
	a.before, a.cluster, a.versions = a.cluster, next, append(a.versions, next)
	for _, o := range a.world.operators {
		o.watch()
	}
}

func versionOf(c *v1alpha1.LockstepCluster) int {
	version, _ := strconv.Atoi(c.ResourceVersion) // publish has written it
	return version
}

// scale is a user changing the number of instances. The operators hear of it a little
// later.
func (a *apiServer) scale(instances int32) {
	w := a.world
	w.say("the cluster is to have %d instances instead of %d", instances, a.cluster.Spec.Instances)
	a.change(func(c *v1alpha1.LockstepCluster) { c.Spec.Instances = instances })
}

// change is a user changing something other than the status.
func (a *apiServer) change(f func(*v1alpha1.LockstepCluster)) {
	next := a.cluster.DeepCopy()
	f(next)
	if !equality.Semantic.DeepEqual(next.Spec, a.cluster.Spec) {
		next.Generation++
	}
	a.publish(next)
}

// restore brings back an earlier status, under another UID, as a tool does. The lock is as in the backup, too.
func (a *apiServer) restore(status *v1alpha1.LockstepClusterStatus) {
	a.change(func(c *v1alpha1.LockstepCluster) { c.UID, c.Status = "restored", *status })
	a.restoreLock()
}

// promise changes what an acknowledged write promises.
func (a *apiServer) promise(d v1alpha1.DurabilitySpec) {
	replicas := "a majority"
	if d.MinSyncReplicas != nil {
		replicas = strconv.Itoa(int(*d.MinSyncReplicas))
	}
	a.world.say("the mode is to be %s, and replicas that hold a write %s", d.Mode, replicas)
	a.change(func(c *v1alpha1.LockstepCluster) { c.Spec.Durability = d })
}

// acceptLoss lets a failover go on that could lose writes.
func (a *apiServer) acceptLoss(epoch int64) {
	a.change(func(c *v1alpha1.LockstepCluster) {
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationAcceptLoss, strconv.FormatInt(epoch, 10))
	})
}
