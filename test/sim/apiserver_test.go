package sim

import (
	"errors"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

var errConflict = errors.New("the object has been modified")

// apiServer keeps the cluster's resource and the lock of the leader.
type apiServer struct {
	world   *world
	cluster *v1alpha1.LockstepCluster
	version int

	holder  string
	renewed time.Duration
}

const (
	apiName      = "api"
	lockDuration = 2 * time.Second
)

func newAPIServer(w *world, instances int32) *apiServer {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "demo", UID: "first", Generation: 1}}
	c.Spec.Instances = instances
	v1alpha1.SetDefaults(c)
	return &apiServer{world: w, cluster: c}
}

// update is a compare-and-swap of the status.
func (a *apiServer) update(next *v1alpha1.LockstepCluster, version int) (*v1alpha1.LockstepCluster, int, error) {
	if version != a.version {
		return nil, 0, errConflict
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
	a.cluster = next.DeepCopy()
	a.version++
	return next, a.version, nil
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
	a.cluster = a.cluster.DeepCopy()
	f(a.cluster)
	a.cluster.Generation++
	a.version++
}

// restore brings back an earlier status, under another UID, as a tool does. The lock is as in the backup, too.
func (a *apiServer) restore(status *v1alpha1.LockstepClusterStatus) {
	a.change(func(c *v1alpha1.LockstepCluster) { c.UID, c.Status = "restored", *status })
	a.holder, a.renewed = "an operator of that time", a.world.now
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

// lead takes or renews the lock.
func (a *apiServer) lead(name string) bool {
	if a.holder != name && a.holder != "" && a.world.now-a.renewed < lockDuration {
		return false
	}
	a.holder, a.renewed = name, a.world.now
	return true
}
