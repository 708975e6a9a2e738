package failover

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Host is the world of one cluster's driver. A method that talks to another process returns when it has the answer,
// and anything may have happened by then.
type Host interface {
	Now() time.Time
	Contacts
	Instances
	Leases
	Kubernetes
	Scheduler
	Reporter
}

// Contacts holds a Contact for each instance of a cluster.
type Contacts interface {
	// Views returns Contact.In for each instance, by its name.
	Views(epoch uint64) map[string]decide.View
	// Note changes the contact with an instance, if there is one.
	Note(name string, change func(*Contact))
}

// Request is a value of one of the request types of package instance, or StatusRequest.
type Request any

// StatusRequest asks an instance for its status, and changes nothing.
type StatusRequest struct{}

// Instances sends requests. Every status in an answer, even in a refusal, goes to Contact.Answer.
type Instances interface {
	// Ask gives the instance the timeout to answer. Time that the operator itself loses does not count, so Ask may
	// take longer. liveness.IsEvidence says whether an error is the instance's. The request may still take effect afterwards.
	Ask(name string, request Request, timeout time.Duration) (*instance.Status, error)
	// Broadcast sends a request to several instances. It returns when the requests to the awaited ones have ended, or
	// as soon as enough accepts the views. The requests go on until they time out.
	Broadcast(request Request, names, awaited []string, timeout time.Duration, enough func(map[string]decide.View) bool)
	// Concurrently calls f with 0 to n-1 at the same time, and returns when all calls have.
	Concurrently(n int, f func(i int))
	// Prepare sends an instance the users and the configuration that it lacks, before it gets a role. Each
	// request has RequestTimeout.
	Prepare(name string) error
}

// Leases holds the operator's Lock and the cluster's Grants, and sends the renewals that Grants.Renew allows. Apart
// from the first two, its methods are those of Grants.
type Leases interface {
	Lock() Lock
	Grants() Grants
	Assign(decide.LeaseAssignment)
	Revoke()
	GrantFirst(epoch uint64, heardAt time.Time) bool
}

// Kubernetes is the API server.
type Kubernetes interface {
	// Observe calls Observe with the cluster's pods and volumes.
	Observe() (decide.Observation, error)
	// Store writes the status by compare-and-swap, and puts the result into State.Cluster. After any error but a
	// conflict, the write may still happen.
	Store(next *v1alpha1.LockstepCluster) error
	// StoreStep is Store with the conditions that follow from a step.
	StoreStep(next *v1alpha1.LockstepCluster) error
	// ReadLive reads the cluster past all caches.
	ReadLive() (*v1alpha1.LockstepCluster, error)
	// Origin returns how to reach the external server that the cluster follows; nil when it follows none.
	Origin() (*instance.Origin, error)
	// RouteWriters begins to point the writers' Service at an instance, and does not wait.
	RouteWriters(name string)
	// AwaitRoute waits for RouteWriters, and returns when the Service was last changed in this epoch.
	AwaitRoute() (time.Time, error)
	// MayReplace reports whether the successor of a pod could be created and could start.
	MayReplace(decide.PodDeletion) (bool, error)
	// DeletePod deletes the pod with the deletion's UID, and reports whether there was one.
	DeletePod(decide.PodDeletion) (bool, error)
	// DeleteClaim deletes the volume claim that an instance had in the last observation, if the operator has created that claim.
	DeleteClaim(name string) error
}

// Scheduler shares the operator among clusters. It only delays work, so no guarantee depends on it.
type Scheduler interface {
	// Decided is called when State has a new decision, before anything acts on it.
	Decided()
	// AwaitTurn reports whether to take a step now. Otherwise time has passed, and the driver decides again.
	AwaitTurn(decide.Step) bool
	// EndTurn is called when the new primary has its role and its route.
	EndTurn()
}

// Reporter tells people what the driver has done.
type Reporter interface {
	Elected(step decide.Step, from string)
	Committed(decide.Step)
	Completed(*v1alpha1.FailoverReport)
	// HandoverFailed is called for the first of several failures in a row.
	HandoverFailed(decide.Step, error)
	FullResync(decide.FollowOrder)
	// Failed is called for a failure that needs no more than the next attempt.
	Failed(action string, err error)
}
