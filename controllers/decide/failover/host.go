package failover

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Host does all I/O for the driver of one cluster. A method that talks to another process blocks until the answer arrives,
// and the cluster may have changed in any way by then.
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
	// Views returns the result of Contact.ViewIn for each instance, by the instance's name.
	Views(epoch uint64) map[string]decide.View
	// Note calls change with the named instance's Contact, which change may read or modify. Note does nothing if the
	// instance has no Contact.
	Note(name string, change func(*Contact))
}

// Request is a value of one of the request types of package instance, or StatusRequest.
type Request any

// StatusRequest asks an instance for its status, and changes nothing.
type StatusRequest struct{}

// Instances sends requests to the cluster's instances. Every answer, even a refusal, has the instance's status, which the
// host passes to Contact.Answer.
type Instances interface {
	// Ask sends one request, and returns the instance's status from the answer. The timeout is the instance's time to
	// answer. Delays in the operator itself do not count, so Ask may take longer. liveness.IsEvidence says whether an error
	// shows that the instance is unreachable. A request that has failed may still take effect later.
	Ask(name string, request Request, timeout time.Duration) (*instance.Status, error)
	// Broadcast sends a request to all instances in names. Broadcast returns when the requests to the instances in awaited
	// have ended, or as soon as enough returns true for the current views. Unanswered requests continue in the background
	// until the timeout.
	Broadcast(request Request, names, awaited []string, timeout time.Duration, enough func(map[string]decide.View) bool)
	// Concurrently calls f(0) to f(n-1) in parallel, and returns when all calls have returned.
	Concurrently(n int, f func(i int))
	// Prepare brings an instance's ACL users and configuration up to date, before the instance gets a role. Each request
	// has RequestTimeout.
	Prepare(name string) error
}

// Leases holds the operator's Lock and the cluster's Grants, and sends the renewals that Grants.Renew allows.
type Leases interface {
	// Lock returns a copy of what the operator knows about the leader's lock.
	Lock() Lock
	// Grants returns a copy of the cluster's Grants.
	Grants() Grants
	// Assign calls Grants.Assign, and starts the renewals.
	Assign(decide.LeaseAssignment)
	// Revoke calls Grants.Revoke.
	Revoke()
	// GrantFirst calls Grants.GrantFirst with the current lock and time.
	GrantFirst(epoch uint64, heardAt time.Time) bool
}

// Kubernetes is the driver's access to the API server.
type Kubernetes interface {
	// Observe reads the cluster's pods and volume claims, and passes them to this package's function Observe.
	Observe() (decide.Observation, error)
	// Store writes the cluster's status by compare-and-swap, and puts the result into State.Cluster. After any error other than a
	// conflict, the write may still take effect.
	Store(next *v1alpha1.LockstepCluster) error
	// StoreStep is like Store, and also updates the cluster's conditions to reflect the step that is being stored.
	StoreStep(next *v1alpha1.LockstepCluster) error
	// ReadLive reads the cluster from the API server, bypassing all caches.
	ReadLive() (*v1alpha1.LockstepCluster, error)
	// Origin returns the address and the credentials of the cluster's origin, or nil if the cluster has no origin.
	Origin() (*instance.Origin, error)
	Router() Router
	// HasNoNode reads an instance's pod from the API server, bypassing all caches, and reports whether the pod has that UID and no node.
	HasNoNode(name, uid string) (bool, error)
	// MayReplace reports whether a replacement for the pod could be created and could start.
	MayReplace(decide.PodDeletion) (bool, error)
	// DeletePod deletes the pod with the deletion's UID, and reports whether that pod still existed.
	DeletePod(decide.PodDeletion) (bool, error)
	// DeleteClaim deletes the volume claim that an instance had in the last observation, if the operator has created that claim.
	DeleteClaim(name string) error
}

// Scheduler shares the operator's time among clusters. A Scheduler only delays work, so no guarantee depends on a
// Scheduler.
type Scheduler interface {
	// Decided is called when State has a new decision, before the driver acts on the decision.
	Decided()
	// AwaitTurn reports whether the driver may take the step now, and may block while other clusters hold elections. After
	// false, the step may be outdated, and the driver decides again.
	AwaitTurn(decide.Step) bool
	// EndTurn lets the next cluster's election begin. The driver calls EndTurn when the new primary is promoted and the
	// update of the writers' Service has ended.
	EndTurn()
}

// Reporter tells users what the driver has done, in events, logs and metrics.
type Reporter interface {
	// Elected is called when an election is stored. from names the old primary, and is empty if there was no primary.
	Elected(step decide.Step, from string)
	// Committed is called when the new primary is stored.
	Committed(decide.Step)
	// Completed is called when a change of primary is complete.
	Completed(*v1alpha1.FailoverReport)
	// HandoverFailed is called when a handover fails, but not when the same handover fails again.
	HandoverFailed(decide.Step, error)
	// FullResync is called when a replica has accepted an order to take a full resync.
	FullResync(decide.FollowOrder)
	// Failed is called for a failure that does not fail the reconcile, because a later reconcile retries the action.
	Failed(action string, err error)
}

// Router updates the Services during a change of primary.
type Router interface {
	// RouteWriters begins to point the writers' Service at an instance, and does not wait.
	RouteWriters(name string)
	// RouteReadersFrom begins to take a replica out of the read-only Service if another one is left, and does not wait.
	RouteReadersFrom(name string)
	// AwaitRoute waits for the update that RouteWriters has begun, and returns the time of the Service's last change in
	// this epoch.
	AwaitRoute() (time.Time, error)
}
