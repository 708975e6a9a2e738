// Package decide holds the operator's decisions: what to do about a cluster, given its
// spec, earlier decisions, what is known of its instances, and the time. It has no
// clock, no client and none of Kubernetes' machinery, so the same input always gives
// the same output. Tests can therefore state its rules as tables, and the simulation in
// test/sim can drive it through millions of failures.
//
// The order in which to read it:
//
//	observation.go  what one decision may look at; "unknown" is a value in it
//	decide.go       (spec and decisions so far, Observation, now) -> Decision
//	step.go         what can be done about the primary
//	suspicion.go    is it lost?
//	veto.go         replicas that still hear a silent primary
//	failover.go     the next step towards another one
//	election.go     who may become the primary
//	floor.go        in a shard: who has the ledger on which its set relies
//	restart.go      who is still starting, and may hold more
//	revocation.go   has the old one ended; is it revoked; when does its lease end
//	lease.go        how long that lease can be
//	bootstrap.go    the first primary, and the one after a loss of everything
//	first_primary.go  what stands in for the status when a cluster is created again over its volumes
//	best_copy.go    has the archive more than the volumes
//	recovery.go     the restore from the archive, and its report
//	ancestors.go    the record by which a standby tells a failover from a rollback
//	overtaken.go    a status that is older than the instances
//	belonging.go    whether a volume is this cluster's; stray_shard.go: a shard's data outside its set
//	transition.go   what each step of a change of primary stores, and what the change lost
//	replication.go  which instances have to follow, and how many may take a full copy at once
//	membership.go   which instances exist and vote
//	quorum.go       how many replicas must hold an acknowledged write, and which elections could lose one
//	watermark.go    whether an instance holds less than it was seen to
//	handover.go     why and where a healthy primary moves; switchovers that the user asks for
//	access.go       whether clients need a password
//	certificates.go whether clients see a valid certificate
//	origin.go       clusters that move in from a server outside, and their cutover
//	standby.go      clusters that follow another for good: demotion, lag, promotion
//	rollout.go      which pod is replaced next
//	rebuild.go      which replica gets a new volume
//	consistency.go  replicas whose data a consistency check has found to be wrong
//	stop.go         fenced instances, hibernation and pause
//	config.go       whether the instances run with the spec's directives, and within their memory
//	size.go         what growth, and a size that is held back, mean for the rest
//	backlog.go      how large the backlog has to be
//	status.go       what the status says of each instance; conditions.go: of the cluster
//	stalled.go      what a person has to mend; phase.go: all conditions in one word
//
// Decide names the next step and everything that may be done at the same time. The
// functions named after a completed step (Elected, Attested, Committed, Completed,
// Reported) return the cluster to store. The caller stores it by compare-and-swap
// before it acts on it.
package decide
