// Package consistency decides about a cluster's consistency checks: when one starts, what its results mean, and which
// replica is excluded and repaired. The servers do the comparing; package instance has their contract.
//
//	cluster.go    what a decision may look at
//	decide.go     (Cluster, now) -> Decision; the answer to a user's request
//	schedule.go   when a check is due, and what it waits for
//	results.go    follows a check to its end, and records it
//	repair.go     whose data is wrong beyond doubt, and when it may be replaced
//	condition.go  the condition ReplicasConsistent
//
// The package is pure, and its only state is status.consistency, which the caller stores by compare-and-swap before
// anything acts on it. It knows nothing of elections and Services: they ask ConsistencyStatus.Excludes.
package consistency
