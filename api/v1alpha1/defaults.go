package v1alpha1

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Defaults of the spec. The markers beside the fields say the same to the API
// server; a test compares the two.
const (
	DefaultInstances                = 3
	DefaultMaxConcurrentFullResyncs = 1
	DefaultDetectionTimeout         = time.Second
	DefaultLeaseDuration            = 1200 * time.Millisecond
	DefaultBusyTimeout              = 30 * time.Second
	DefaultMinWindow                = 60 * time.Second
	DefaultStorageSize              = "1Gi"
	DefaultOriginPort               = 6379
	DefaultSnapshotPath             = "dump.rdb"
	DefaultPasswordOverlap          = time.Hour
)

// SetDefaults fills every unset field of the spec as the API server does. It is for
// objects that did not come from an API server: in simulations, tests and tools.
func SetDefaults(c *LockstepCluster) {
	setDefault(&c.Status.ObservedGeneration, -1)
	s := &c.Spec
	setDefault(&s.Instances, DefaultInstances)
	setDefault(&s.ImagePullPolicy, corev1.PullIfNotPresent)
	setDefault(&s.Storage.WhenDeleted, RetainClaims)
	if s.TLS != nil {
		setDefault(&s.TLS.ClientCertificates, ClientCertificatesNone)
		setDefault(&s.TLS.Plaintext, PlaintextRefused)
	}
	if s.Bootstrap != nil && s.Bootstrap.Snapshot != nil {
		setDefault(&s.Bootstrap.Snapshot.Path, DefaultSnapshotPath)
	}
	if s.Bootstrap != nil && s.Bootstrap.ReplicaOf != nil {
		setDefault(&s.Bootstrap.ReplicaOf.Port, DefaultOriginPort)
	}
	if s.Standby != nil {
		setDefault(&s.Standby.Port, DefaultOriginPort)
	}
	setDefault(&s.Durability.Mode, DurabilityAuto)
	setDefault(&s.Replication.Backlog.MinWindow, metav1.Duration{Duration: DefaultMinWindow})
	setDefault(&s.Replication.MaxConcurrentFullResyncs, DefaultMaxConcurrentFullResyncs)
	setDefaultTrue(&s.Failover.Automatic)
	setDefault(&s.Failover.DetectionTimeout, metav1.Duration{Duration: DefaultDetectionTimeout})
	setDefault(&s.Failover.LeaseDuration, metav1.Duration{Duration: DefaultLeaseDuration})
	setDefault(&s.Failover.BusyTimeout, metav1.Duration{Duration: DefaultBusyTimeout})
	setDefaultTrue(&s.Monitoring.ScrapeAnnotations)
	if s.PasswordOverlap == nil {
		s.PasswordOverlap = &metav1.Duration{Duration: DefaultPasswordOverlap}
	}
	setDefault(&s.Services.ReadWrite.Type, corev1.ServiceTypeClusterIP)
	setDefault(&s.Services.ReadOnly.Type, corev1.ServiceTypeClusterIP)
}

// OperatorGoneAfter is how old status.operatorSeenAt must be before that operator counts as gone. It
// gives a sign every minute; the rest leaves room for differences between clocks.
const OperatorGoneAfter = 3 * time.Minute

// largestDefaultBacklog is the backlog of a pod with room for it, or without a limit.
const largestDefaultBacklog = 64 << 20

// LargestBacklog is the most that the API server accepts for replication.backlog.memory, in bytes.
const LargestBacklog = 64 << 30

// ServerMemory is what a server needs beside its data, its backlog and its clients, in bytes: 32 MiB for the
// program and for the garbage that its collector leaves even when memory is short, and 16 MiB for a snapshot's
// buffers on their way to disk or to a replica.
const ServerMemory = (32 + 16) << 20

// BacklogBytes is how much of the stream each instance keeps: what the spec says, as far as
// it fits the pod's memory limit, or a sixteenth of that limit, from 1 MiB to 64 MiB. It is not
// a default of the schema, because the data of a small pod needs the room more.
func (s *LockstepClusterSpec) BacklogBytes() int64 {
	if asked := s.Replication.Backlog.Memory; !asked.IsZero() {
		return min(asked.Value(), s.BacklogRoom())
	}
	return s.defaultBacklog()
}

func (s *LockstepClusterSpec) defaultBacklog() int64 {
	limit := s.Resources.Limits.Memory().Value()
	if limit <= 0 {
		return largestDefaultBacklog
	}
	return min(max(limit>>24, 1)<<20, largestDefaultBacklog)
}

// BacklogRoom is the largest backlog that fits the pod's memory limit, in bytes. All instances
// fill theirs at the same offset, so with a larger one the kernel would end them all at once.
//
// The server and its backlog, whose last blocks take up to an eighth more, get half of the limit;
// clients and replicas need a quarter, and the data the rest. With 256Mi: (128 - 48) * 8/9 = 71Mi.
func (s *LockstepClusterSpec) BacklogRoom() int64 {
	limit := s.Resources.Limits.Memory().Value()
	if limit <= 0 {
		return LargestBacklog
	}
	room := (limit/2 - ServerMemory) / 9 * 8
	return min(max(room>>20<<20, s.defaultBacklog()), LargestBacklog)
}

// MemoryLimitFor is a memory limit whose BacklogRoom holds a backlog. Both are in MiB.
func MemoryLimitFor(backlogMiB int64) int64 {
	return 2 * (backlogMiB + (backlogMiB+7)/8 + ServerMemory>>20)
}

// VolumeSize is storage.size, or the least size of a new volume when that is left out. The data takes about two thirds
// of the memory limit, and a volume has to hold it three times.
func (s *LockstepClusterSpec) VolumeSize() resource.Quantity {
	switch {
	case !s.Storage.Size.IsZero():
		return s.Storage.Size
	case s.Storage.Ephemeral:
		return resource.MustParse(DefaultStorageSize)
	}
	const gi, most = 1 << 30, 1 << 60 // more would overflow
	bytes := max(2*min(s.Resources.Limits.Memory().Value(), most), gi) + min(s.Replication.Backlog.Disk.Value(), most)
	return *resource.NewQuantity((bytes+gi-1)/gi*gi, resource.BinarySI)
}

// LogFsync says when the disk must have a write; empty when the instances keep no log on disk.
// It is not a default of the schema, because it depends on the storage.
func (s *LockstepClusterSpec) LogFsync() FsyncPolicy {
	switch {
	case s.Storage.Ephemeral:
		return ""
	case s.Durability.Fsync == "":
		return FsyncEverySecond
	}
	return s.Durability.Fsync
}

func setDefault[T comparable](field *T, value T) {
	var unset T
	if *field == unset {
		*field = value
	}
}

func setDefaultTrue(field **bool) {
	if *field == nil {
		yes := true
		*field = &yes
	}
}
