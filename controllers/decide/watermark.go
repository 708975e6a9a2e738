package decide

import "github.com/lockstep-db/lockstep/api/instance"

// Watermark is the furthest position that an instance was seen to have in its log, by any of its processes.
// A volume that was restored from a snapshot looks whole from inside: only an observer can tell that it has
// gone back.
type Watermark struct {
	History instance.History // without an ID: nothing was seen
	Offset  int64
}

// NoteLog takes in what a status says of the log on disk.
func (v *View) NoteLog(st *instance.Status) {
	if st.Log == nil || st.Offset == nil {
		return
	}
	kept := st.Log.SyncedOffset
	if st.Sync != nil && st.Sync.Replicas > 0 {
		kept = max(kept, min(st.Sync.HeldOffset, st.Log.WrittenOffset)) // clients were answered up to there
	}
	// A later history may be shorter. That of an instance which has only started may be an earlier one.
	serves := st.Role == instance.RolePrimary || st.Upstream != nil && st.Upstream.State == instance.LinkConnected
	if kept >= v.Watermark.Offset || serves && st.History.ReplicationID != v.Watermark.History.ReplicationID {
		v.Watermark = Watermark{st.History, min(kept, *st.Offset)}
	}
}

// rolledBack reports whether an instance that was heard has less of a lineage than it was seen to have.
func (v View) rolledBack(l Lineage) bool {
	st, mark := v.Status, v.Watermark
	return st.Offset != nil && *st.Offset < mark.Offset && l.standingOf(st.InstanceID, mark.History, mark.Offset).Eligible()
}
