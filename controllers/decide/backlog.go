package decide

import (
	"math"
	"math/bits"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/sized"
)

// The backlog grows on the volume, or in memory where there is none. It shrinks only when the data needs the space:
// a burst of writes will come again. Its sizes are powers of two, so that they change rarely.

// largestUnlimitedBacklog bounds the backlog of a pod without a memory limit, whose free memory is not known.
const largestUnlimitedBacklog = 256 << 20

// Backlog is what to store as status.backlog.
func Backlog(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) v1alpha1.GrownBacklog {
	uk := newUpkeep(c, obs, now)
	was, spec := c.Status.Backlog, c.Spec.Replication.Backlog
	if !uk.facts.primaryActs() || !uk.primary.Pod.Live || uk.primary.View.Status.Window.WriteBytesPerSecond == nil || uk.life.Paused {
		return was
	}
	// Twice what the rate asks for, because the operator looks again only when that has doubled.
	need := int64(2 * *uk.primary.View.Status.Window.WriteBytesPerSecond * spec.MinWindow.Seconds())
	_, inMemory, _ := desired.MemoryShares(c, uk.primary.Pod.MemoryLimit)
	_, ownMaxmemory := c.Spec.Config["maxmemory"] // which would not make way
	switch {
	case !c.Spec.Storage.Ephemeral && spec.Disk.IsZero():
		return v1alpha1.GrownBacklog{DiskBytes: grown(was.DiskBytes, need, inMemory, uk.diskRoom())}
	case c.Spec.Storage.Ephemeral && spec.Memory.IsZero() && !ownMaxmemory:
		return v1alpha1.GrownBacklog{MemoryBytes: grown(was.MemoryBytes, need, inMemory, uk.memoryRoom())}
	}
	return v1alpha1.GrownBacklog{}
}

// grown is the next size of a backlog; 0 when it would be no more than the instances keep anyway.
func grown(was, need, anyway, room int64) int64 {
	size := was
	if need > max(was, anyway) {
		size = 1 << bits.Len64(uint64(need-1))
	}
	// Growing takes an eighth more room than staying, or data at the boundary would make it go back and forth.
	for size > max(room, 0) || size > was && size > room-room/8 {
		size /= 2
	}
	if size <= anyway {
		return 0
	}
	return size
}

// diskRoom is the most that the backlog may take of every volume: two thirds of what the data leaves, which needs
// three times its size.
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

// memoryRoom is the same for memory. maxmemory shrinks by what the backlog borrows, so that is a third of what the
// data leaves at most: the rest gives the operator time to return it.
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
)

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
	case length < spec.MinWindow.Duration:
		return backlogTooShort
	}
	if name, _ := uk.nearBacklogEnd(uk.backlogBytes()); name != "" {
		return backlogNearlyUsedUp
	}
	return backlogSuffices
}

// backlogBytes is the capacity of the primary's backlog; 0 when that is not known.
func (uk upkeep) backlogBytes() int64 {
	st := uk.primary.View.Status
	switch {
	case st == nil:
		return 0
	case st.Window.Disk != nil: // the next snapshot removes what exceeds its capacity
		return max(st.Window.CapacityBytes, st.Window.Disk.CapacityBytes)
	}
	return st.Window.CapacityBytes
}

// nearBacklogEnd is a replica that has used up three quarters of a backlog of so many bytes, but not all of it, and
// its lag. For one that is out of touch, its last word counts.
func (uk upkeep) nearBacklogEnd(bytes int64) (name string, lag int64) {
	for _, m := range uk.obs.Members {
		if lag := uk.facts.lagOf(m); m.Wanted && lag != nil && *lag > bytes-bytes/4 &&
			!needsFullCopy(m.View.Status, uk.primary.View.Status) {
			return m.Name, *lag
		}
	}
	return "", 0
}

// BacklogPressure changes when the size of the backlog is worth another decision. It is comparable.
type BacklogPressure struct {
	rate int // the binary logarithm of the write rate, from 4 KiB a second on
	fill int // sixteenths of maxmemory that are in use
}

// PressureOn is the pressure that a status shows; zero unless it is a primary's.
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
