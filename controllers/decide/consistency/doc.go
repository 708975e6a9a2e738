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
// An exclusion, or a side in a dispute, is a finding about an instance's data. Other words that recur:
//
//   - The cluster's status (Cluster.Status) holds the operator's stored decisions. An instance's status (Member.Status) is the latest
//     report of one server. "The status" alone means the cluster's.
//   - The question asks a person which data is right. The person's answer is a switchover that names the instance with that data.
//   - The origin, or source, of a standby or a migrating cluster is the outside server from which the primary replicates.
//   - The reference is the checksum with which the others compare theirs: the primary's, or the origin's if there is an origin.
//   - The epoch is a number that rises with each election of a primary. An order is a request from the operator to an instance.
//   - A repair keeps the replica's volume, and sets the old data aside: the server saves that data before the full resync. The command
//     "kubectl lockstep resync", in contrast, gives the replica a new, empty volume.
//   - The voters are the instances in status.voters. The quorum is how many of the voting replicas have to acknowledge a write.
//   - The lease is the primary's permission to accept writes. The acknowledgements of replicas renew the lease.
//
// The files:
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
