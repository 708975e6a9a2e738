package v1alpha1

// Names that earlier releases have exported.
const (
	// Deprecated: the default depends on the memory limit. Use LockstepClusterSpec.BacklogBytes.
	DefaultBacklogMemory = "64Mi"
	// Deprecated: the operator does not set this finalizer.
	Finalizer = "lockstep.dev/instances"
	// Deprecated: no condition has this reason.
	ReasonDeleting = "Deleting"
	// Deprecated: no condition has this reason. See ReasonReplacingPods.
	ReasonUpdateInProgress = "UpdateInProgress"
	// Deprecated: no condition has this reason.
	ReasonVolumesResizing = "VolumesResizing"
)
