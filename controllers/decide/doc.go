// Package decide holds the operator's decisions: what to do about a cluster, given its spec, earlier decisions, what is known of
// its instances, and the time. It has no clock, no client and none of Kubernetes' machinery, so the same input always gives the
// same output. Tests can therefore state its rules as tables, and test/sim can drive it through millions of failures.
//
// Decide (decide.go) takes an Observation (observation.go), and names the next Step about the primary (step.go) and everything
// that may be done at the same time. The functions named after a completed step (transition.go) return the cluster to store.
// The caller stores that by compare-and-swap before it acts on it.
//
// Seven types share the work. Each opens with its promise and invariants, and uses only types that stand above it here. The first
// five decide, and neither build nor read text; structure_test.go holds all that. An audit of who becomes the primary can stop
// after those five. An audit of whose data is dropped cannot, because the server and other packages take part:
// docs/internals/dropping-data.md lists every way, with its guard and its tests.
//
//	terms.go            the words that recur in this package
//	too_old.go          whether a server is too old for any decision
//
// # facts: what is the case
//
//	facts.go            the stored decisions, the spec, and what a person has asked for
//	liveness.go         the failure detector's verdict about each instance
//	facts_instances.go  who is up, connected and ready
//	promise.go          what mode Quorum and durability.maxLoss promise
//	belonging.go        whether a volume is this cluster's
//	overtaken.go        a status that is older than the instances
//	consistency.go      who is excluded for wrong data, and whether a dispute is open
//	watermark.go        whether an instance holds less than it was seen to
//
// # dataSource: where the data comes from
//
//	source.go           the type
//	bootstrap.go        the most complete volume; data from outside the cluster
//	last_resort.go      the instance that a person names when no other way is left
//	best_copy.go        whether the archive has more than the volumes
//	recovery.go         which instance restores the archive, and when that is done
//	ancestors.go        the cluster's earlier histories, for standbys and for stale candidates
//	origin.go           migration from a server outside; standby.go: following one for good
//
// # redundancy: which instances can be spared
//
//	redundancy.go       the one rule for evictions and updates, and the disruption budget that follows from it
//
// # election: who is the primary
//
//	election.go         the type, and who may be chosen
//	failover.go         the next step, from the stored state on
//	suspicion.go        whether the primary is lost; veto.go: replicas that still hear it
//	revocation.go       whether the old primary can still take writes; lease.go: for how long
//	acknowledgements.go when a replica has last acknowledged anything, and how much
//	account.go          what each instance may hold and can do; expectation.go: until when it is expected back
//	last_write.go       where the old primary's writes end; stakes.go: what an election has to keep
//	weigh.go            every reason to wait for data, which docs/internals/elections.md lists; loss.go: the question to a person
//	stale.go            who is stale; tail.go: when an earlier primary leads again
//	blocked_primary.go  when a primary is replaced that answers, but can accept no write
//	floor.go            in a shard: who has the ledger on which its set relies
//	first_primary.go    what stands in for the status when a cluster is created over old volumes
//	restore_first.go    when the archive is restored before a commit
//	handover.go         why and where a healthy primary moves
//	placement.go        the move to a better node, and the throttling that lets a drain or an update go on
//	disks.go            who is passed over for a disk that hangs
//	readers.go          who may go on answering reads while no primary accepts writes
//	waits.go            the reasons for which it waits
//
// # upkeep: followers, voters, pods and volumes
//
//	upkeep.go           the type
//	replication.go      who has to follow, and who takes a full resync from where
//	membership.go       which instances exist and vote
//	quorum.go           how many replicas must hold an acknowledged write
//	auto.go             how mode Auto chooses that number
//	rollout.go          which pod is replaced next; stop.go: fences and hibernation
//	repairs.go          which pod is replaced for a new mount, or to skip the kubelet's back-off
//	spread.go           which replica moves away from a node or zone that has too many instances
//	rebuild.go          which replica loses its volume
//	backlog.go          how large the backlog has to be; size.go: what package sizing has decided
//
// # wording: the message of each wait
//
//	wording.go          one method for each reason; wording_remedies.go: what they share
//	wording_ways_out.go what ends an outage that no election can end; wording_auto.go: how many copies mode Auto keeps
//
// # report: status and conditions
//
//	report.go           the type
//	status.go           each instance; conditions.go: the cluster; phase.go: all conditions in one word
//	stalled.go          what a person has to mend; stray_shard.go: a shard's data outside its set
//	report_*.go         mode Quorum, losses, lag, drains, crowded nodes, disks, migrations and standbys, restores, and the answers to requests
//	access.go           passwords; certificates.go: certificates; config.go: directives and memory
//	databases.go        the directive databases, which must leave out no database with keys
package decide
