package decide

import (
	"math"
	"math/bits"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// The replication backlog grows with the write rate: on the volume, or in memory if the storage is ephemeral. The backlog shrinks
// only when the data needs the space, because a burst of writes is likely to come again. Sizes are powers of two, so that the size
// changes rarely.

// largestUnlimitedBacklog bounds the backlog of a pod without a memory limit, whose free memory is not known.
const largestUnlimitedBacklog = 256 << 20

// Backlog returns what to store as status.backlog: the size to which the backlog grows, so that the backlog covers the writes of
// spec.replication.backlog.minWindow. A size that the user has set in the spec does not grow.
func Backlog(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) v1alpha1.GrownBacklog {
	return newUpkeep(c, obs, now).plannedBacklog()
}

func (uk upkeep) plannedBacklog() v1alpha1.GrownBacklog {
	c := uk.cluster
	was, spec := c.Status.Backlog, c.Spec.Replication.Backlog
	rateIsKnown := uk.facts.primaryActs() && uk.primary.View.Status.Window.WriteBytesPerSecond != nil
	if !rateIsKnown || !uk.primary.Pod.Live || uk.life.Paused {
		return was
	}
	// The size is twice what the write rate needs, because the operator decides again only when the rate has doubled.
	need := int64(2 * *uk.primary.View.Status.Window.WriteBytesPerSecond * spec.MinWindow.Seconds())
	_, inMemory, _ := desired.MemoryShares(c, uk.primary.Pod.MemoryLimit)
	switch {
	case !backlogGrowsAutomatically(c):
		return v1alpha1.GrownBacklog{}
	case c.Spec.Storage.Ephemeral:
		return v1alpha1.GrownBacklog{MemoryBytes: nextBacklogSize(was.MemoryBytes, need, inMemory, uk.memoryRoom())}
	}
	return v1alpha1.GrownBacklog{DiskBytes: nextBacklogSize(was.DiskBytes, need, inMemory, uk.diskRoom())}
}

// backlogGrowsAutomatically reports whether the spec leaves the backlog's size to the operator.
func backlogGrowsAutomatically(c *v1alpha1.LockstepCluster) bool {
	if !c.Spec.Storage.Ephemeral {
		return c.Spec.Replication.Backlog.Disk.IsZero()
	}
	_, ownMaxmemory := c.Spec.Config["maxmemory"] // a fixed maxmemory would not shrink to make space for the backlog
	return c.Spec.Replication.Backlog.Memory.IsZero() && !ownMaxmemory
}

// plannedBacklogBytes is the size to which the operator grows the backlog; 0 if the baseline stays.
func (uk upkeep) plannedBacklogBytes() int64 {
	planned := uk.plannedBacklog()
	return max(planned.DiskBytes, planned.MemoryBytes)
}

// nextBacklogSize returns the next size of a grown backlog, in bytes. baseline is the size that the instances keep in any case, and
// room is the upper limit. The result is 0 when the baseline suffices.
func nextBacklogSize(was, need, baseline, room int64) int64 {
	size := was
	if need > max(was, baseline) {
		size = 1 << bits.Len64(uint64(need-1))
	}
	// Growth has to leave an eighth of the room free. Without that hysteresis, data near the limit would make the size flap.
	for size > max(room, 0) || (size > was && size > room-room/8) {
		size /= 2
	}
	if size <= baseline {
		return 0
	}
	return size
}

// diskRoom returns how many bytes the backlog may take on every volume. Snapshots and the AOF need three times the size of the
// data, and the backlog may take two thirds of the rest.
func (uk upkeep) diskRoom() int64 {
	v := uk.primary.View.Status.Volume
	if v == nil {
		return uk.status.Backlog.DiskBytes
	}
	size := v.SizeBytes
	for _, m := range uk.obs.Members {
		if m.Wanted && m.Volume.Bytes > 0 {
			size = min(size, m.Volume.Bytes) // a local volume reports its node's whole disk
		}
	}
	return (size - 3*v.NextSnapshotBytes) / 3 * 2
}

// growsBacklogOnDisk reports whether the operator sizes the backlog by the free space of the volumes, which it must know for that.
func (uk upkeep) growsBacklogOnDisk() bool {
	knowsVolume := uk.primary.Pod.Live && uk.primary.View.Status.Volume != nil
	return knowsVolume && !uk.cluster.Spec.Storage.Ephemeral && backlogGrowsAutomatically(uk.cluster)
}

// volumeBytesLacking returns by how much the volumes are too small for the backlog to grow to so many bytes, by the rules of
// nextBacklogSize and diskRoom. For 100Mi the next size is 128Mi, which needs a room of 147Mi, and that needs 220Mi of a volume.
func (uk upkeep) volumeBytesLacking(bytes int64) int64 {
	size := int64(1) << bits.Len64(uint64(bytes-1))
	return (size + size/7 - uk.diskRoom()) / 2 * 3
}

// memoryRoom returns how many bytes the backlog may take in memory. maxmemory shrinks by what the backlog borrows, so the backlog
// borrows at most a third of the unused memory. The rest lets the data grow until the operator has shrunk the backlog again.
func (uk upkeep) memoryRoom() int64 {
	data, backlog, largest := desired.MemoryShares(uk.cluster, uk.primary.Pod.MemoryLimit)
	used := uk.primary.View.Status.Memory
	switch {
	case data == 0:
		return largestUnlimitedBacklog
	case used == nil:
		return 0
	}
	return min(largest, backlog+(data-data/8-used.UsedBytes)/3)
}

// backlogVerdict says whether a replica that is away for spec.replication.backlog.minWindow can resync partially.
type backlogVerdict int

const (
	backlogSuffices backlogVerdict = iota
	backlogExceedsMemory
	backlogUnmeasured
	backlogNearlyUsedUp // by a replica's lag
	backlogTooShort
	backlogGrowing // it is too short or nearly used up, and the operator is about to enlarge it
)

// judgeBacklog compares the primary's backlog with the write rate and with the replicas' lag.
func (uk upkeep) judgeBacklog() backlogVerdict {
	spec := &uk.cluster.Spec.Replication.Backlog
	length, unlimited, known := lasts(uk.primary.View.Status, uk.backlogBytes())
	switch {
	case spec.Memory.Value() > sized.InForce(uk.cluster).Spec.BacklogRoom():
		return backlogExceedsMemory
	case !known || !uk.facts.primaryActs():
		return backlogUnmeasured
	case unlimited:
		return backlogSuffices
	}
	tooShort := length < spec.MinWindow.Duration
	switch lagging, _ := uk.nearBacklogEnd(uk.backlogBytes()); {
	case !tooShort && lagging == "":
		return backlogSuffices
	case uk.plannedBacklogBytes() > uk.backlogBytes():
		return backlogGrowing
	case tooShort:
		return backlogTooShort
	}
	return backlogNearlyUsedUp
}

// backlogBytes is the capacity of the primary's backlog; 0 when the primary has never reported.
func (uk upkeep) backlogBytes() int64 {
	st := uk.primary.View.Status
	switch {
	case st == nil:
		return 0
	case st.Window.Disk != nil: // the disk may hold more than its capacity, but only until the next snapshot
		return max(st.Window.CapacityBytes, st.Window.Disk.CapacityBytes)
	}
	return st.Window.CapacityBytes
}

// nearBacklogEnd returns a replica that lags by more than three quarters of the backlog's bytes, and can still resync partially. An
// unreachable replica is judged by its last report. lag is in bytes, and name is empty when there is no such replica.
func (uk upkeep) nearBacklogEnd(bytes int64) (name string, lag int64) {
	for _, m := range uk.obs.Members {
		lag := uk.facts.lagOf(m)
		farBehind := lag != nil && *lag > bytes-bytes/4
		if m.Wanted && farBehind && !needsFullCopy(m.View.Status, uk.primary.View.Status) {
			return m.Name, *lag
		}
	}
	return "", 0
}

// BacklogPressure is a coarse summary of the write rate and the memory use. The operator compares two values with ==, and decides
// on the backlog's size again when the values differ.
type BacklogPressure struct {
	rate int // the binary logarithm of the write rate, from 4 KiB a second on
	fill int // sixteenths of maxmemory that are in use
}

// PressureOn returns the pressure that a primary's status shows; zero for any other instance.
func PressureOn(st *instance.Status) (p BacklogPressure) {
	if st.Role != instance.RolePrimary {
		return p
	}
	if rate := st.Window.WriteBytesPerSecond; rate != nil {
		p.rate = math.Ilogb(max(*rate, 4<<10))
	}
	if m := st.Memory; m != nil && m.MaxBytes > 0 {
		p.fill = int(min(16*m.UsedBytes/m.MaxBytes, 15))
	}
	return p
}
