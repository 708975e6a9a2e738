package admit

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/internal/commit"
)

// State is what holds for the server at one moment. A healthy primary without an operator has none
// of it.
type State uint64

// What Observe reads from the commit core.
const (
	Managed State = 1 << iota // an operator assigns the role

	// At most one of the next six holds, and only with Managed.

	Unassigned   // it has had no role since it started
	Fenced       // it knows of a newer epoch than that of its role
	Replica      // by the operator's order
	Relay        // the primary of a standby or of a migration, whose writes come from outside
	HandingOver  // a switchover is under way
	LeaseExpired // a primary that has heard from nobody

	Passive     // it does not write the replication stream
	Following   // it replicates from another server
	HandedOver  // it has just given up its role, and will soon learn its successor
	Quorum      // writes are acknowledged when enough replicas have them
	Unconfirmed // in quorum mode, another primary may have newer data
	QuorumLost  // too few replicas have acknowledged the last writes
	AOFFailed   // the AOF takes no writes
	Congested   // all changes wait: for the disk, for a snapshot, for MIGRATE
	Throttled   // clients' writes wait: for replicas or for eviction

	// The caller adds these, and more causes of Congested and Throttled. HandingOver brings WritesPaused along.

	LeasePending    // the lease may only seem over, because the server was too busy to read acknowledgements
	Proxying        // it knows its successor, and passes clients on
	FailingOver     // after FAILOVER, the target has yet to accept
	ReadOnlyReplica // Following without an operator, with replica-read-only
	Stale           // the link to the primary is down, and replica-serve-stale-data is off
	Unsynced        // a shard's replica whose first full resync is not complete
	Loading         // the data set is being loaded
	Busy            // a script has run for longer than busy-reply-threshold
	OutOfMemory     // above maxmemory, and eviction has failed
	AwaitsGrowth    // above maxmemory, which the operator is about to raise
	VolumeFull      // the AOF takes only deletions
	SaveFailed      // with stop-writes-on-bgsave-error
	FewReplicas     // below min-replicas-to-write
	WritesPaused    // CLIENT PAUSE, a switchover or a shutdown
	AllPaused       // with WritesPaused: CLIENT PAUSE ALL
	UsersUnknown    // the operator has not yet said who may log in
	Importing       // import-mode on a primary: the source decides what expires

	// DiskFailing are the states in which the disk keeps a primary from taking writes.
	DiskFailing = AOFFailed | VolumeFull | SaveFailed

	notLeading = Unassigned | Fenced | Replica | Relay | HandingOver | LeaseExpired
)

// Any reports whether at least one of some states holds.
func (s State) Any(of State) bool { return s&of != 0 }

// Observe returns the part of the state that the commit core knows, with the lease as of now.
func Observe(core *commit.Core, now time.Duration) State {
	node := core.Node()
	s := when(!node.Leads(), Passive) | when(node.Follows(), Following) | when(core.Failure() != nil, AOFFailed) |
		when(core.Crowded(), Congested) | when(core.Surging(), Throttled)
	m := core.Machine()
	if m == nil {
		return s
	}
	s |= Managed | when(core.Quorum(), Quorum) | when(core.Stuck(), QuorumLost)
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
	return s | when(core.HandedOver() && !node.Follows(), HandedOver) | when(core.Quorum() && !m.MayReply(now), Unconfirmed)
}

// Originates reports whether the server's role lets it add to the replication stream. In a cluster
// only a primary that may accept writes does: no other log would have bytes that another instance added.
func (s State) Originates() bool { return !s.Any(notLeading) }

// ReplicatesMessages reports whether PUBLISH goes into the stream, for the replicas' subscribers.
// Not when the AOF takes nothing: the reply would wait for it.
func (s State) ReplicatesMessages() bool { return !s.Any(notLeading | AOFFailed | VolumeFull) }

// HoldsWrites reports whether clients' writes have to wait.
func (s State) HoldsWrites() bool { return s.Any(WritesPaused | Congested | Throttled) }

// still are the states in which the server changes nothing by itself: while changes wait, and while
// its disk or its replicas would not get them.
const still = WritesPaused | Congested | AOFFailed | QuorumLost

// Expires reports whether the server deletes expired data that nobody asks for.
func (s State) Expires() bool { return !s.Any(still | Loading | Passive | Importing | notLeading) }

// Evicts reports whether the server may delete keys to free memory.
func (s State) Evicts() bool { return !s.Any(still|Loading) && (s.Any(Following) || s.Originates()) }

// MovesSlots reports whether the server may write a record of its ledger. That is too small to wait for a busy disk.
func (s State) MovesSlots() bool { return !s.Any(still&^Congested | Loading | Passive | notLeading) }

// LogsChecks reports whether the server may write the marker or the sums of a consistency check.
func (s State) LogsChecks() bool { return s.MovesSlots() && !s.Any(Busy|VolumeFull|FailingOver) }
