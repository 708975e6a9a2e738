package status

import (
	"strings"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// announceRecovery reports what is new in the stored status.recovery.
func (w Writer) announceRecovery(was *v1alpha1.RecoveryStatus) {
	r := w.Cluster.Status.Recovery
	switch {
	case r == nil:
		return
	case was != nil && was.Epoch == r.Epoch && was.Phase == r.Phase:
		if was.EvictedKeys == 0 && r.EvictedKeys > 0 {
			w.Warn("RestoredKeysEvicted", "Restore", "the primary evicts keys right after the restore, %d so far: the data does not fit below maxmemory; raise the memory limit, and restore again", r.EvictedKeys)
		}
		return
	case r.Phase == v1alpha1.RecoveryRestoring && r.StaleHistory != "":
		w.Note("ComparingWithBackup", "Restore", "%s", r.Message)
	case r.Phase == v1alpha1.RecoveryRestoring:
		w.Warn("VolumesLost", "Restore", "%s", r.Message)
	case r.Epoch == 0:
		w.Note(string(r.Phase), "Restore", "%s", r.Message)
	default:
		w.Warn(string(r.Phase), "Restore", "%s", r.Message)
	}
	if len(r.Warnings) > 0 {
		w.Warn("RestoreWarning", "Restore", "%s", strings.Join(r.Warnings, "; "))
	}
}
