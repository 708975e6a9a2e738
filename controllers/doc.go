// Package controllers is the operator: it keeps each LockstepCluster as its spec
// asks, and always with at most one primary.
//
// Start with pass.run in pass.go, which is one reconcile from top to bottom:
//
//	observe.go      puts what is known into one Observation; "unknown" is a value in it
//	failover.go     hosts package failover, which asks package decide for the next step about
//	                the primary and takes it, until none is left. Then it sends the other orders
//	spec.go         the parts of the spec that only the operator can check
//	objects.go      the ConfigMap, Services and other objects that pods need
//	vacancies.go    the nodes to which a replica could move
//	size.go         stores the cluster's size before pods and claims get it
//	settings.go     tells the instances their users and their configuration
//	origin.go       the external server that a cluster migrates from, or stands by for
//	annotations.go  answers the requests of users, such as a switchover
//	status.go       the status; events.go, events_set_aside.go and metrics.go: the other reports
//	requeue.go      when to reconcile next, if no event comes
//
// Each concern with state or rules of its own is a package, most of them in the folder objects, which
// sees a reconcile through objects/scope:
//
//	routes        the EndpointSlices that lead clients to the instances
//	users         passwords, and the Secret for applications
//	certificates  the Secrets for TLS
//	pods          what pods report, and their creation, update and deletion
//	volumes       the same for volume claims
//	growth        hosts package sizing, and resizes pods; sized: which memory limit holds
//	status        writes the status by compare-and-swap
//	owned         writes any object of a cluster or a set, and leaves those of others alone
//	backup, sets  the controllers of archivers and of LockstepShardSet; shards.go connects the second
//	optional      lets both of them wait for their CRDs
//
// A failover does not wait for a queue between its steps. Another operator can continue
// at any step: the status of the LockstepCluster holds the decisions, stored by
// compare-and-swap before anything acts on them, and everything else is observed again.
//
// These run beside the reconciles, which reconciler.go starts:
//
//	fleet.go     listens to every instance all the time, on every operator replica;
//	             listener.go: to one of them; statuses.go: keeps what it has said;
//	             probe.go: what it does when a status is overdue. Package liveness judges what it hears
//	connect.go   connects to instances; requests.go: sends them a request;
//	             fleet/streampoll: reads the streams of a large fleet in rounds
//	lease.go     renews the primary's lease when its replicas do not
//	cache.go     limits what the operator keeps of the API server's objects; quiet_updates.go: and what it reacts to
//
// Several clusters and several operators must not get in each other's way:
//
//	leadership.go         an operator grants leases only while no other one can lead
//	leader_lock.go        the I/O of the leader's lock
//	succession.go         a standby leads as soon as the leader has exited
//	shutdown.go           a leader that gets SIGTERM completes the failovers that it is in
//	installation.go       operators that were installed separately do not share a cluster;
//	                      shared_lock.go: and say so when they share the leader's lock
//	fleet/schedule        which cluster's work goes next, by one table; intake.go and upgrade.go
//	                      tell it which clusters can wait for a new leader, and for an upgrade
//	fleet/timerlag        whether the operator is short of CPU, which makes routine work wait longer
//	closed_namespaces.go  a namespace that is gone does not hold up the others
//
// Who owns what: a cluster's memory belongs to its one reconcile, and each package has a
// private part of it. The fleet owns the contacts with the instances, guarded by its
// mutexes; the lease keeper owns its grants, guarded by its own.
//
// The package must not know how a server works: it sees only api/instance. Package
// desired knows what pods and services look like.
package controllers
