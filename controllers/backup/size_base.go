package backup

import (
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// sizeBaseName is the name of the base backups that package sizing asks for.
const sizeBaseName = "before-lower-limit"

// sizeBase asks for the base backup that a lower memory limit waits for. A restore replays the archive's log, which has
// all keys that were deleted since the last base.
func sizeBase(c *v1alpha1.LockstepCluster) []control.BackupRequest {
	awaited := c.Status.Size.AwaitedBase
	if awaited == "" || awaited == c.Status.Backup.SizeBase {
		return nil
	}
	return []control.BackupRequest{{Name: sizeBaseName, UID: awaited}}
}

func reportSizeBase(st *v1alpha1.BackupStatus, archiver control.Status) {
	for _, base := range archiver.Backups {
		if base.Name == sizeBaseName {
			st.SizeBase = base.UID
		}
	}
}
