// Package consistency decides about a cluster's consistency checks: when a check starts, what the results mean, and which
// replica is excluded and repaired. The servers do the comparing: the primary puts a marker into the replication stream, each
// instance computes a checksum of its data at that marker, and each replica compares its checksum with the primary's. Package
// instance has the servers' contract.
//
// A difference is confirmed when two checks in a row find it. A confirmed difference then ends in one of two ways:
//
//   - If the primary and a majority of all instances agree, the odd replica is excluded: it gets no readers and is not promoted.
//     The operator then repairs the replica by a full resync. Only witnesses count towards the majority. A witness is an
//     instance whose data is not a copy of another instance's, since a copy would only repeat an error of its source.
//   - Otherwise a dispute opens, and a person has to say which data is right. The instances that were compared are the
//     dispute's parties, and parties with the same data are on the same side.
//
// An exclusion, or a side in a dispute, is a finding about an instance's data.
//
//	cluster.go    what a decision may look at
//	decide.go     (Cluster, now) -> Decision; the answer to a user's request
//	schedule.go   when a check is due, and what it waits for
//	results.go    follows a check to its end, and records the results
//	repair.go     whose data is wrong beyond doubt, and when that data may be replaced
//	dispute.go    a difference that only a person may settle
//	records.go    the same findings on the volumes, where a finding outlasts the status
//	condition.go  the condition ReplicasConsistent; question.go: the questions that need a person
//	remedy.go     what a person can do, as values and as commands
//
// The package is pure. The state is status.consistency, which the caller stores by compare-and-swap before anything acts on the
// new value, and the record on each volume. The package knows nothing of elections and Services, whose code calls Excludes and
// Disputed.
package consistency
