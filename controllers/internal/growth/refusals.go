package growth

import (
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// RetryEvery is how often a refused request is made again. Nothing tells the operator that a quota was raised.
	RetryEvery = 10 * time.Second
	// refusalLife is how long a refusal is kept that is not renewed, as for an object that is gone.
	refusalLife = 10 * time.Minute
)

// Refusals are the pods and claims of all clusters that the API server does not let grow. They may be lost at any
// time: the next request is refused again. The zero value is ready for use, also concurrently.
type Refusals struct {
	mu    sync.Mutex // guards byUID
	byUID map[types.UID]refusal
}

type refusal struct {
	at  time.Time
	why string
	// newPodHelps: only the resize in place is impossible.
	newPodHelps bool
}

func (r *Refusals) of(object client.Object) (refusal, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	found, ok := r.byUID[object.GetUID()]
	return found, ok
}

// Due reports whether a request for an object may be made now.
func (r *Refusals) Due(object client.Object, now time.Time) bool {
	last, refused := r.of(object)
	return !refused || now.Sub(last.at) >= RetryEvery
}

// Note records that a request for an object was refused.
func (r *Refusals) Note(object client.Object, why string, now time.Time) {
	r.note(object, refusal{at: now, why: why})
}

func (r *Refusals) note(object client.Object, next refusal) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byUID == nil {
		r.byUID = map[types.UID]refusal{}
	}
	maps.DeleteFunc(r.byUID, func(_ types.UID, old refusal) bool { return next.at.Sub(old.at) > refusalLife })
	r.byUID[object.GetUID()] = next
}

// Forget is for an object that has grown, or need not grow any more.
func (r *Refusals) Forget(object client.Object) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.byUID, object.GetUID())
}
