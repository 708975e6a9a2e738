package growth

import (
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const (
	// RetryEvery is how often a refused request is made again. Nothing tells the operator that a quota was raised.
	RetryEvery = 10 * time.Second
	// refusalLife is how long a refusal or a probe is kept that is not renewed, as for an object that is gone.
	refusalLife = 10 * time.Minute
)

// Refusals are what Kubernetes has refused the pods and claims of all clusters, and the bounds that dry runs have found.
// They may be lost at any time: the next request is refused again, and status.size has the bounds.
// The zero value is ready for use, also concurrently.
type Refusals struct {
	turns turns

	mu        sync.Mutex // guards what follows
	byRequest map[Request]Refusal
	probes    map[types.UID]probe // by the cluster's UID
}

// Request identifies something that the operator asks of Kubernetes.
type Request struct {
	uid    types.UID // of the object, or of the cluster if the object does not exist
	action string
}

// ToGrow is the request to resize a pod or to expand a claim.
func ToGrow(object client.Object) Request { return Request{object.GetUID(), "grow"} }

// ToCreateClaim is the request to create an instance's claim at full size.
func ToCreateClaim(c *v1alpha1.LockstepCluster, instance string) Request {
	return Request{c.UID, "create the claim of " + instance}
}

func toCreatePod(c *v1alpha1.LockstepCluster, instance string) Request {
	return Request{c.UID, "create the pod of " + instance}
}

// Refusal is a run of refusals of one request.
type Refusal struct {
	First, Last time.Time
	// Why is Kubernetes' reason for the last refusal.
	Why string
}

// Of returns the refusal of a request, if there is one.
func (r *Refusals) Of(request Request, now time.Time) (Refusal, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	refusal, found := r.byRequest[request]
	if !found || now.Sub(refusal.Last) > refusalLife {
		return Refusal{}, false
	}
	return refusal, true
}

// Due reports whether a request may be made now.
func (r *Refusals) Due(request Request, now time.Time) bool {
	refusal, refused := r.Of(request, now)
	return !refused || now.Sub(refusal.Last) >= RetryEvery
}

// Note records that a request was refused.
func (r *Refusals) Note(request Request, why string, now time.Time) Refusal {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byRequest == nil {
		r.byRequest = map[Request]Refusal{}
	}
	maps.DeleteFunc(r.byRequest, func(_ Request, old Refusal) bool { return now.Sub(old.Last) > refusalLife })
	refusal := Refusal{First: now, Last: now, Why: why}
	if earlier, found := r.byRequest[request]; found {
		refusal.First = earlier.First
	}
	r.byRequest[request] = refusal
	return refusal
}

// Forget is for a request that has succeeded, or is no longer needed.
func (r *Refusals) Forget(request Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.byRequest, request)
}

// lastProbe returns the latest probe of a cluster. Before this process has made one, that is the stored result of its
// predecessor, which is due to be repeated. Otherwise a cache that is full at a quota would stop evicting meanwhile.
func (r *Refusals) lastProbe(c *v1alpha1.LockstepCluster) probe {
	r.mu.Lock()
	defer r.mu.Unlock()
	if last, found := r.probes[c.UID]; found {
		return last
	}
	return probe{memory: fromStored(c.Status.Size.MemoryBound), volume: fromStored(c.Status.Size.VolumeBound)}
}

func (r *Refusals) storeProbe(c *v1alpha1.LockstepCluster, next probe) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.probes == nil {
		r.probes = map[types.UID]probe{}
	}
	maps.DeleteFunc(r.probes, func(_ types.UID, old probe) bool { return next.at.Sub(old.at) > refusalLife })
	r.probes[c.UID] = next
}
