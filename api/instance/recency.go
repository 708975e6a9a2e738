package instance

import "time"

// StaleAfter is how old a missing write, or a replica's last contact, has to be for the replica to count as stale. A shorter
// loss bound takes its place.
const StaleAfter = 10 * time.Second

// Recency says where the writes in an instance's stream end, and how old they are. Heartbeats, requests for
// acknowledgements, markers of consistency checks and pub/sub messages are in the stream too, but are no writes.
type Recency struct {
	// LastWriteOffset is Status.Offset without what follows the last write. After a restart or a full resync it
	// may be higher than that, never lower.
	LastWriteOffset int64 `json:"lastWriteOffset"`
	// LastWriteUnixMillis is when that write was made, and StreamUnixMillis how far the stream reaches. Both are
	// by the clock of the primary that wrote the stream; 0: not known.
	LastWriteUnixMillis int64 `json:"lastWriteUnixMillis,omitempty"`
	StreamUnixMillis    int64 `json:"streamUnixMillis,omitempty"`

	// The next four are reported by a primary that has replicas in its cluster, and stay when its role ends.

	// ReplicatedOffset is how much of the stream the best replica has acknowledged, or as many as SyncTerms ask for.
	ReplicatedOffset int64 `json:"replicatedOffset,omitempty"`
	// UnreplicatedMillis is the age of the oldest write beyond ReplicatedOffset; 0 when there is none.
	UnreplicatedMillis int64 `json:"unreplicatedMillis,omitempty"`
	// UnreplicatedIsOlder: UnreplicatedMillis is only a lower limit, as for writes from before the promotion.
	UnreplicatedIsOlder bool `json:"unreplicatedIsOlder,omitempty"`
	// StaleBelowOffset: a replica with a lower offset is stale. See StaleAfter.
	StaleBelowOffset int64 `json:"staleBelowOffset,omitempty"`

	// TailEndUnixMillis is when the last write of Status.TailBytes was made; 0: not known.
	TailEndUnixMillis int64 `json:"tailEndUnixMillis,omitempty"`
}

// LastWriteOffset is the offset behind the instance's last write; nil when Offset is. Without Recency it is Offset.
func (s *Status) LastWriteOffset() *int64 {
	if s.Offset == nil || s.Recency == nil {
		return s.Offset
	}
	return new(min(s.Recency.LastWriteOffset, *s.Offset))
}

// ReplicasAreStale reports whether a primary has had unreplicated writes for StaleAfter. r may be nil.
func (r *Recency) ReplicasAreStale() bool {
	return r != nil && r.UnreplicatedMillis >= StaleAfter.Milliseconds()
}

// LagsAfter is the age of an unreplicated write from which a primary that gets SIGTERM may be unable to hand over in time.
const LagsAfter = 2 * time.Second

// LagStep is the unit of Replica.LagMillis. A status in which that number changes is sent whole, so the ordinary delay of an
// acknowledgement has to round to 0.
const LagStep = 500 * time.Millisecond

// ReplicasLag reports whether a primary has had unreplicated writes for LagsAfter. r may be nil.
func (r *Recency) ReplicasLag() bool {
	return r != nil && r.UnreplicatedMillis >= LagsAfter.Milliseconds()
}
