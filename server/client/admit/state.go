package admit

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// State is a set of facts about the server at one moment. A healthy primary without an operator has the empty set.
type State uint64

// What Observe reads from the commit core.
const (
	Managed State = 1 << iota // an operator assigns the role

	// At most one of the next six states is set, and only together with Managed.

	Unassigned   // the instance has had no role since it started
	Fenced       // the instance's role has ended: it knows of a newer epoch, or has given the role up
	Replica      // the operator has made the instance a replica
	Relay        // the primary of a standby or of a migrating cluster, whose writes come from a server outside
	HandingOver  // a switchover is under way
	LeaseExpired // the primary has lately heard neither from a majority nor from the operator

	Passive     // the server does not write the replication stream itself
	Following   // the server replicates from another server
	HandedOver  // the server has just given up its role, and will soon learn its successor
	Quorum      // writes are acknowledged only when enough replicas have them
	Unconfirmed // in quorum mode, the server has no valid lease, so another primary may have newer data
	QuorumLost  // too few replicas have acknowledged the last writes
	RepliesLag  // a write has waited long for the quorum or the AOF, so further writes wait, but no messages
	AOFFailed   // the AOF takes no writes
	Congested   // all changes wait, including expiry and eviction: for the disk, a snapshot or MIGRATE
	Throttled   // only clients' writes wait: for replicas, for eviction or for the next event-loop iteration
	Paced       // with Throttled or RepliesLag: the writes wait for replicas

	// The caller of Observe adds the following states, and further causes of Congested and Throttled. Observe itself
	// sets WritesPaused together with HandingOver.

	LeasePending    // the lease may only seem over, because the server was too busy to read acknowledgements
	Proxying        // the server knows its successor, and proxies clients to the successor
	FailingOver     // after FAILOVER, the chosen replica has yet to accept the primary's role
	ReadOnlyReplica // a replica without an operator, with replica-read-only
	Stale           // the link to the primary is down, and replica-serve-stale-data is off
	Unsynced        // a shard's replica whose first full resync is not complete
	Unproven        // a server that has no copy of the data yet, or knows nothing of its data's age
	Outdated        // a server that cannot show any more that its data is fresh
	Excluded        // a replica whose data differs from that of the primary and a majority
	Loading         // the data set is being loaded
	Busy            // a script has run for longer than busy-reply-threshold
	OutOfMemory     // above maxmemory, and eviction has failed
	AwaitsGrowth    // memory is above maxmemory, which the operator is about to raise
	AwaitsDisk      // clients' writes wait a moment, because the AOF is ahead of its disk
	VolumeFull      // the AOF takes only deletions
	SaveFailed      // the last save has failed, and stop-writes-on-bgsave-error is on
	FewReplicas     // there are fewer good replicas than min-replicas-to-write
	WritesPaused    // CLIENT PAUSE, a switchover or a shutdown
	AllPaused       // with WritesPaused: CLIENT PAUSE ALL
	UsersUnknown    // the operator has not yet said who may log in
	Importing       // import-mode on a primary: the source decides what expires

	// DiskFailing are the states in which the disk keeps a primary from taking writes.
	DiskFailing = AOFFailed | VolumeFull | SaveFailed

	// MayLag are the states in which another server may have newer data than an instance of a cluster.
	MayLag = Fenced | Replica | Relay | LeaseExpired

	// notLeading are the states in which its role or lease forbids an instance to add to the replication stream.
	notLeading = Unassigned | Fenced | Replica | Relay | HandingOver | LeaseExpired
)

// Any reports whether s contains at least one of the states.
func (s State) Any(states State) bool { return s&states != 0 }

// awaitsLeaseConfirmation reports whether the lease has expired, but may be confirmed in a moment.
func (s State) awaitsLeaseConfirmation() bool { return s.Any(LeaseExpired) && s.Any(LeasePending) }

// Observe returns the part of the server's state that the commit core knows. The lease is judged at the time now, a reading
// of the server's monotonic clock.
func Observe(core *commit.Core, now time.Duration) State {
	node := core.Node()
	s := when(!node.Leads(), Passive) | when(node.Follows(), Following) | when(core.Failure() != nil, AOFFailed) |
		when(core.Crowded(), Congested) | when(core.StreamIsFull(), Throttled) | when(core.Paced(), Paced)
	m := core.Machine()
	if m == nil {
		return s
	}
	s |= Managed | when(core.Quorum(), Quorum) | when(core.Stuck(), QuorumLost) | when(core.RepliesLag(), RepliesLag)
	switch m.Verdict(now) {
	case instance.WritesAllowed:
		return s
	case instance.WritesPaused:
		s |= HandingOver | WritesPaused
	case instance.WritesReplica:
		s |= Replica
	case instance.WritesUnassigned:
		s |= Unassigned
	case instance.WritesLeaseExpired:
		s |= LeaseExpired
	case instance.WritesOrigin:
		s |= Relay
	default:
		s |= Fenced
	}
	awaitsSuccessor := core.HandedOver() && !node.Follows()
	mayBeReplaced := core.Quorum() && !m.MayReply(now)
	return s | when(awaitsSuccessor, HandedOver) | when(mayBeReplaced, Unconfirmed)
}

// Originates reports whether the server's role lets it add to the replication stream. Under an operator only a primary
// that may accept writes does, because no other instance's stream would get the bytes that a replica or a former
// primary added.
func (s State) Originates() bool { return !s.Any(notLeading) }

// ReplicatesMessages reports whether PUBLISH goes into the replication stream, for the replicas' subscribers. While the
// AOF or the replicas take no writes, messages stay out of the stream, where they would only pile up.
func (s State) ReplicatesMessages() bool {
	return !s.Any(notLeading | AOFFailed | VolumeFull | QuorumLost)
}

// HoldsWrites reports whether clients' writes have to wait.
func (s State) HoldsWrites() bool {
	return s.Any(WritesPaused | Congested | Throttled | RepliesLag | AwaitsDisk)
}

// OnlyBusy reports whether writes wait for nothing but the server's own work: its disk, a snapshot, eviction, MIGRATE or
// the next event-loop iteration.
func (s State) OnlyBusy() bool {
	return s.Any(Congested|Throttled|AwaitsDisk) && !s.AwaitsOthers()
}

// AwaitsOthers reports whether writes wait for something outside the server: a client's pause, replicas or the operator.
func (s State) AwaitsOthers() bool {
	return s.Any(WritesPaused | Paced | RepliesLag | AwaitsGrowth | HandedOver)
}

// changesBlocked are the states in which the server changes no data on its own initiative, as by expiry or eviction:
// changes have to wait, or the disk or the replicas would not get them.
const changesBlocked = WritesPaused | Congested | AOFFailed | QuorumLost

// Expires reports whether active expiry may run, which deletes expired data that no command has accessed.
func (s State) Expires() bool {
	return !s.Any(changesBlocked | Loading | Passive | Importing | notLeading)
}

// Evicts reports whether the server's state allows deleting keys to free memory. The state allows eviction on a replica
// too, where the configuration decides whether maxmemory applies.
func (s State) Evicts() bool {
	if s.Any(changesBlocked | Loading) {
		return false
	}
	return s.Any(Following) || s.Originates()
}

// MovesSlots reports whether the server may take a step in moving hash slots, which writes a record to the shard's
// ledger of slots. Congested does not prevent the step, because a record is too small to wait for a busy disk.
func (s State) MovesSlots() bool {
	return !s.Any(changesBlocked&^Congested | Loading | Passive | notLeading)
}

// LogsChecks reports whether the server may add a consistency check's marker or checksums to the replication stream.
// These records are small too, so the conditions of MovesSlots apply. A busy script, a full volume and a FAILOVER also
// forbid these records.
func (s State) LogsChecks() bool { return s.MovesSlots() && !s.Any(Busy|VolumeFull|FailingOver) }
