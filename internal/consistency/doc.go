// Package consistency decides about a cluster's consistency checks: when one starts, what its results mean, and which
// replica is excluded and repaired. The servers do the comparing; package instance has their contract.
//
//	cluster.go    what a decision may look at
//	decide.go     (Cluster, now) -> Decision; the answer to a user's request
//	schedule.go   when a check is due, and what it waits for
//	results.go    follows a check to its end, and records it
//	repair.go     whose data is wrong beyond doubt, and when it may be replaced
//	dispute.go    a difference that only a person may settle
//	records.go    the same findings on the volumes, where they outlast the status
//	condition.go  the condition ReplicasConsistent; question.go: what it asks of a person
//	remedy.go     what a person can do, as values and as commands
//
// The package is pure. Its state is status.consistency, which the caller stores by compare-and-swap before anything
// acts on it, and the record on each volume. It knows nothing of elections and Services: they ask Excludes and Disputed.
package consistency
