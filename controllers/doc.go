// Package controllers is the operator: it keeps each LockstepCluster as its spec
// asks, and always with at most one primary.
//
// The story of one reconcile, in the order in which to read the files:
//
//	fleet.go       listens to every instance all the time, on every operator replica;
//	               listener.go: to one of them;
//	               gist.go: which changes of a status trigger a reconcile;
//	               late_status.go: what happens when a status is overdue
//	observe.go     puts what is known into one Observation; "unknown" is a value in it;
//	               wanted_pods.go: the pods that it compares with
//	trouble.go     why a container does not start, in its server's words
//	additions.go   what others add to pods, such as the proxies of service meshes
//	decide         a package of its own, without a clock or a client:
//	               (spec and decisions so far, Observation, now) -> Decision
//	act.go         takes the steps about the primary; origin.go: those about the external
//	               server that a cluster migrates from
//	orders.go      sends the other orders to instances; makes, labels and deletes pods
//	accept.go      the spec that objects are built from; in_place.go: changes that replace no pod,
//	               with package internal/inplace; claims.go: new volumes for replicas
//	rehearsal.go   the dry run of a pod, before its predecessor is deleted
//	routes.go      points the services at the instances with the right role;
//	               foreign_endpoints.go: and keeps Kubernetes from leading clients elsewhere
//	objects.go     makes the objects that pods need, with apply.go and certificates*.go
//	users.go       reads passwords from secrets, and tells the instances who may log in;
//	               app_secret.go: the secret for applications
//	report.go      writes the status when it has changed, by store.go; definition.go: whether
//	               the API server keeps all of it; announce.go: events;
//	               metrics.go: the operator's own metrics
//
// A reconcile repeats observe, decide and act until nothing is left to do at once,
// so that a failover does not wait for a queue between its steps. Another operator
// can continue at any step: the status of the LockstepCluster holds the decisions,
// stored by compare-and-swap before anything acts on them, and everything else is
// observed again.
//
// pass.go is the loop around it, reconciler.go starts it, connect.go connects to instances, and cache.go limits
// what the operator keeps of the API server's objects. Beside the reconciles, lease.go renews
// the primary's lease when its replicas do not. It stops before an election is decided, and never waits for a reconcile.
// shards.go connects the controller of LockstepShardSet, internal/sets, and has what a cluster takes from its set.
// deprecated.go forwards the names of earlier releases.
//
// Several clusters and several operators must not get in each other's way:
//
//	leadership.go    an operator grants leases only while no other one can lead
//	standby.go       a standby leads as soon as the leader has ended
//	ending.go        a leader that is told to end completes the changes of primary that it is in
//	installation.go  operators that were installed separately do not share a cluster
//	shared_lock.go   and say so when they share the leader's lock
//	internal/schedule  which cluster's work goes next, by one table; intake.go and update_turns.go
//	                 tell it which clusters can wait for a new leader, and for an upgrade
//	namespaces.go    nothing is made in a namespace that is being deleted;
//	                 closed_namespaces.go: and one that is gone does not hold up the others
//
// Who owns what: package decide owns nothing. Between two reconciles a reconciler owns
// only the last status that it wrote, because the cache may not show it yet. The fleet
// owns the views of the instances, guarded by its mutex; the lease keeper owns its
// grants, guarded by its own.
//
// The package must not know how a server works: it sees only api/instance. Package
// desired knows what pods and services look like.
package controllers
