// Package sets is the controller of LockstepShardSet. Package internal/shardset decides; this one observes,
// stores the decision by compare-and-swap, and then carries it out.
//
// It has its own queue and workers, so no failover waits for it. It never touches a pod or a role: each shard is
// a LockstepCluster, of whose status it writes only slotFloor. Its memory may be lost at any time.
//
//	controller.go  what triggers a reconcile
//	pass.go        the story of one
//	observe.go     the shards, as the decisions see them; state.go: the decisions, as the status stores them
//	origin.go      the clusters and claims of the namespace, of which package shardset says whose they are
//	recovery.go    a set that begins with the archives of an earlier set; backup.go: its own archives
//	slotmap.go     the map for every instance
//	moves.go       orders and pins
//	clusters.go    creates and updates shards; release.go: lets them go
//	ownership.go   which objects the set may take
//	secrets.go     the passwords and the CA that they share
//	seed.go        the Service over all primaries
//	placement.go   spreads primaries over nodes
//	report.go      the status; conditions.go, events.go, metrics.go
package sets
