package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

const (
	// AnnotationStartEmpty on a LockstepCluster that has lost all its data lets it go on empty, and cancels the restore from its
	// archive. Its value is the epoch of the lost primary, so it never applies to another loss.
	AnnotationStartEmpty = "lockstep.dev/start-empty"
	// AnnotationSkipRestore on a LockstepCluster cancels the restore from its archive when a volume with older data is
	// left: the cluster continues with that volume. Its value is status.recovery.epoch.
	AnnotationSkipRestore = "lockstep.dev/skip-restore"
	// AnnotationWatchBackup on a LockstepCluster has the times in status.backup refreshed every second instead of every
	// 30, until the time that is its value (RFC 3339). kubectl lockstep sets it while it waits for the archive.
	AnnotationWatchBackup = "lockstep.dev/watch-backup-until"
)

// Ancestor is an earlier history of the cluster's data.
type Ancestor struct {
	// id is its replication ID.
	ID string `json:"id"`

	// through is the offset at which the cluster has left it.
	Through int64 `json:"through"`

	// reloaded says that the cluster continued with data from a volume or an archive that may have been old. Otherwise
	// it was a failover or a switchover.
	// +optional
	Reloaded bool `json:"reloaded,omitempty"`
}

// RecoveryPhase is how far a cluster is with getting its data back.
type RecoveryPhase string

// The phases of a recovery.
const (
	RecoveryRestoring    RecoveryPhase = "Restoring"
	RecoveryRestored     RecoveryPhase = "Restored"
	RecoveryStartedEmpty RecoveryPhase = "StartedEmpty"
	// RecoveryArchiveAhead: the cluster has gone on with a volume, and its archive has writes that the volume lacked.
	RecoveryArchiveAhead RecoveryPhase = "ArchiveAhead"
)

// RecoveryStatus reports a restore from an archive, a loss of all data, or writes that only the archive has.
type RecoveryStatus struct {
	// phase is Restoring, Restored, StartedEmpty or ArchiveAhead.
	Phase RecoveryPhase `json:"phase"`

	// epoch is that of the last primary before the loss; 0 for a restore before the first primary.
	Epoch int64 `json:"epoch"`

	// instance is the one that restores. The others copy from it.
	Instance string `json:"instance"`

	// staleOffset is the replication offset of the most complete volume that is left, during a restore; absent if none has data.
	// +optional
	StaleOffset *int64 `json:"staleOffset,omitempty"`

	// staleHistory is the replication ID of that volume, if an earlier cluster has left it.
	// +optional
	StaleHistory string `json:"staleHistory,omitempty"`

	// setsAside says that the restoring instance has such a volume, and moves its data into a directory there.
	// +optional
	SetsAside bool `json:"setsAside,omitempty"`

	// archive is the ID of the archive that was restored.
	// +optional
	Archive string `json:"archive,omitempty"`

	// asOf is the time of the restored state.
	// +optional
	AsOf *metav1.Time `json:"asOf,omitempty"`

	// completedAt is when the instance was chosen as the primary.
	// +optional
	CompletedAt *metav1.Time `json:"completedAt,omitempty"`

	// keys is how many keys it had then.
	// +optional
	Keys *int64 `json:"keys,omitempty"`

	// evictedKeys is how many keys it evicted in the following minute.
	// +optional
	EvictedKeys int64 `json:"evictedKeys,omitempty"`

	// message says what was restored and what is lost.
	// +optional
	Message string `json:"message,omitempty"`

	// warnings name what the restore passed over, an archive of another namespace, or too little memory.
	// +listType=atomic
	// +optional
	Warnings []string `json:"warnings,omitempty"`
}
