package decide

import "github.com/lockstep-db/lockstep/api/instance"

// Watermark is the furthest position that an instance was seen to have in its log, by any of its processes.
// A volume that was restored from a snapshot looks whole from inside: only an observer can tell that it has
// gone back.
type Watermark struct {
	History instance.History // without an ID: nothing was seen
	Offset  int64
	// Unsynced is how much of that a power loss may take, because only replicas made it safe.
	Unsynced int64
}

// NoteLog takes in what a status says of the log on disk.
func (v *View) NoteLog(st *instance.Status) {
	if st.Log == nil || st.Offset == nil {
		return
	}
	kept := st.Log.SyncedOffset
	if st.Sync != nil && st.Sync.Replicas > 0 && st.Log.AnswersUnsynced {
		kept = max(kept, min(st.Sync.HeldOffset, st.Log.WrittenOffset-st.Log.HeartbeatBytes)) // clients were answered up to there
	}
	if kept >= v.Watermark.Offset || v.Watermark.supersededBy(st) {
		kept = min(kept, *st.Offset)
		v.Watermark = Watermark{st.History, kept, max(0, kept-st.Log.SyncedOffset)}
	}
}

// supersededBy reports whether an instance has moved on to a later history, which may be shorter: it leads
// that, or has a full copy of it. One that has only started may have an earlier history, and one that
// continues from its own log still has to get back what it has lost.
func (w Watermark) supersededBy(st *instance.Status) bool {
	id := w.History.ReplicationID
	copied := st.Upstream != nil && st.Upstream.State == instance.LinkConnected && st.History.SecondReplicationID != id
	return st.History.ReplicationID != id && (st.Role == instance.RolePrimary || copied)
}

// rolledBack reports whether an instance that was heard has less of a lineage than it was seen to have.
func (v View) rolledBack(l Lineage) bool {
	st, mark := v.Status, v.Watermark
	if st == nil {
		return false
	}
	if mark.History.ReplicationID == l.Previous {
		mark.Offset = min(mark.Offset, l.PreviousThrough) // the rest was a divergent tail
	}
	return st.Offset != nil && *st.Offset < mark.Offset && l.standingOf(st.InstanceID, mark.History, mark.Offset).Eligible()
}

// lostSyncedWrites is rolledBack by more than a power loss explains.
func (v View) lostSyncedWrites(l Lineage) bool {
	v.Watermark.Offset -= v.Watermark.Unsynced
	return v.rolledBack(l)
}
