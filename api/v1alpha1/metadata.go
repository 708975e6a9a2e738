package v1alpha1

// Labels and annotations that the operator sets or reads. The standard
// app.kubernetes.io labels are set beside them.
const (
	// LabelCluster carries the cluster's name on every object that belongs to it.
	LabelCluster = "lockstep.dev/cluster"
	// LabelInstance carries the instance's name ("demo-2") on its pod and its
	// volume claim.
	LabelInstance = "lockstep.dev/instance"
	// LabelRole is "primary", "replica" or "excluded" on the pods of assigned instances.
	// It is for people, their selectors and autoscalers: the operator never reads it.
	LabelRole = "lockstep.dev/role"

	// AnnotationRevision on a pod is the hash of everything in it whose change
	// needs a new pod.
	AnnotationRevision = "lockstep.dev/revision"
	// AnnotationGeneration on a pod is the generation of the LockstepCluster from which
	// it was made.
	AnnotationGeneration = "lockstep.dev/generation"
	// AnnotationMadeFor on a volume claim is the UID of the LockstepCluster for which the operator made it.
	AnnotationMadeFor = "lockstep.dev/made-for"
	// AnnotationGrowth on a volume claim says since when it has asked for a larger size, as in
	// "20Gi since 2026-07-01T12:00:00Z". Kubernetes notes that only once the storage begins.
	AnnotationGrowth = "lockstep.dev/growth"
	// AnnotationConfigHash on a pod is the hash of the configuration file that
	// it was started with.
	AnnotationConfigHash = "lockstep.dev/config-hash"
	// AnnotationSeed on a pod that copies data to begin with is the hash of which data that is.
	AnnotationSeed = "lockstep.dev/seed"

	// AnnotationSwitchover on a LockstepCluster asks for a planned move of the
	// primary to the instance that it names. The operator removes it when the
	// move is done or refused.
	AnnotationSwitchover = "lockstep.dev/switchover-to"

	// AnnotationRestart on a LockstepCluster or a set asks for a rolling restart whenever it gets a new value, such as
	// the time. Pods carry the value that they were created with.
	AnnotationRestart = "lockstep.dev/restarted-at"

	// AnnotationResync on a LockstepCluster names a replica that gets a new pod and an empty volume, and so a
	// full resync. The operator removes it when that has begun or is refused.
	AnnotationResync = "lockstep.dev/resync"

	// AnnotationAcceptLoss on a LockstepCluster lets a failover proceed although it could lose acknowledged writes.
	// Its value is the epoch of the lost primary, and the operator removes it if that primary comes back: so it never
	// applies to another loss. On a LockstepShardSet its value is the slots that may continue without their data.
	AnnotationAcceptLoss = "lockstep.dev/accept-data-loss"

	// AnnotationPrimaryStopped on a LockstepCluster confirms that the lost primary is not running. A failover then
	// proceeds although too few instances are reachable to end that primary's lease. If the primary does run, two
	// primaries may accept writes. The value is the epoch of the lost primary, and the operator removes the annotation
	// if that primary comes back.
	AnnotationPrimaryStopped = "lockstep.dev/primary-is-stopped"

	// AnnotationCutover on a LockstepCluster that is migrating makes it take over the writes of the server that it
	// follows. The operator removes it when that is done or refused. Its value is CutoverStopWriters or
	// CutoverWritersStopped.
	AnnotationCutover = "lockstep.dev/cutover"

	// AnnotationAcceptDifferences on a LockstepCluster that is migrating allows the cutover although the old server has
	// settings or users that the cluster lacks. Its value is "true".
	AnnotationAcceptDifferences = "lockstep.dev/accept-differences"
)

// Values of AnnotationCutover.
const (
	// CutoverStopWriters has the old server refuse writes first.
	CutoverStopWriters = "stop-writers"
	// CutoverWritersStopped vouches that nobody writes there any more, for a server that
	// cannot be told to refuse writes.
	CutoverWritersStopped = "writers-stopped"
)

// Values of LabelRole.
const (
	RoleLabelPrimary = "primary"
	RoleLabelReplica = "replica"
	// RoleLabelExcluded is for a replica whose data a consistency check has found to be wrong.
	RoleLabelExcluded = "excluded"
)
