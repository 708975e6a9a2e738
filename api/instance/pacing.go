package instance

// Pacing says whether a primary holds its writers back for replicas that lag. The zero value comes from instances that do not
// write the stream, which includes a primary that follows an Origin.
type Pacing struct {
	// Supported: the server obeys HandoverRequest.CatchUp.
	Supported bool `json:"supported,omitempty"`
	// PerReplica: the server reports Replica.LagMillis, and obeys HandoverRequest.OnlyCatchUp.
	PerReplica bool `json:"perReplica,omitempty"`
	// Successor is the instance ID of the replica that is catching up for a handover; empty when there is none.
	Successor string `json:"successor,omitempty"`
	// HeldBack: writers have been waiting for replicas for seconds. Single waits do not count.
	HeldBack bool `json:"heldBack,omitempty"`
	// HeldMillis is for how long this process has held writers back in all. The value grows once a second.
	HeldMillis int64 `json:"heldMillis,omitempty"`
}

// HoldsWritersFor reports whether a primary holds its writers back, or refuses their writes, until this replica has caught up.
func (s *Status) HoldsWritersFor(r Replica) bool {
	stuck := s.Sync != nil && s.Sync.Stuck
	switch {
	case !s.Pacing.HeldBack && !stuck:
		return false
	case s.Pacing.Successor != "" && !stuck:
		return r.InstanceID == s.Pacing.Successor
	}
	isMember := r.InstanceID != ""
	return isMember && (r.AckedOffset == nil || s.Recency == nil || *r.AckedOffset <= s.Recency.ReplicatedOffset)
}
