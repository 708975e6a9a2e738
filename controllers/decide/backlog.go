package decide

import (
	"math"
	"math/bits"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// The backlog grows on the volume, or in memory where there is none. It shrinks only when the data needs the space:
// a burst of writes will come again. Its sizes are powers of two, so that they change rarely.

// largestUnlimitedBacklog bounds the backlog of a pod without a memory limit, whose free memory is not known.
const largestUnlimitedBacklog = 256 << 20

// Backlog is what to store as status.backlog.
func Backlog(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) v1alpha1.GrownBacklog {
	s := newSituation(c, obs, now)
	was, spec := c.Status.Backlog, c.Spec.Replication.Backlog
	if !s.acting() || !s.primary.Pod.Live || s.primary.View.Status.Window.WriteBytesPerSecond == nil || s.life.Paused {
		return was
	}
	// Twice what the rate asks for, because the operator looks again only when that has doubled.
	need := int64(2 * *s.primary.View.Status.Window.WriteBytesPerSecond * spec.MinWindow.Seconds())
	_, inMemory, _ := desired.MemoryShares(c, s.primary.Pod.MemoryLimit)
	_, ownMaxmemory := c.Spec.Config["maxmemory"] // which would not make way
	switch {
	case !c.Spec.Storage.Ephemeral && spec.Disk.IsZero():
		return v1alpha1.GrownBacklog{DiskBytes: grown(was.DiskBytes, need, inMemory, s.diskRoom())}
	case c.Spec.Storage.Ephemeral && spec.Memory.IsZero() && !ownMaxmemory:
		return v1alpha1.GrownBacklog{MemoryBytes: grown(was.MemoryBytes, need, inMemory, s.memoryRoom())}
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
func (s situation) diskRoom() int64 {
	v := s.primary.View.Status.Volume
	if v == nil {
		return s.status.Backlog.DiskBytes
	}
	size := v.SizeBytes
	for _, m := range s.obs.Members {
		if m.Wanted && m.Volume.Bytes > 0 {
			size = min(size, m.Volume.Bytes) // a local volume reports its node's whole disk
		}
	}
	return (size - 3*v.NextSnapshotBytes) / 3 * 2
}

// memoryRoom is the same for memory. maxmemory shrinks by what the backlog borrows, so that is a third of what the
// data leaves at most: the rest gives the operator time to return it.
func (s situation) memoryRoom() int64 {
	data, backlog, largest := desired.MemoryShares(s.cluster, s.primary.Pod.MemoryLimit)
	used := s.primary.View.Status.Memory
	switch {
	case data == 0:
		return largestUnlimitedBacklog
	case used == nil:
		return 0
	}
	return min(largest, backlog+(data-data/8-used.UsedBytes)/3)
}

// nearBacklogEnd is a replica that has used up three quarters of a backlog of so many bytes, but not all of it, and
// its lag. For one that is out of touch, its last word counts.
func (s situation) nearBacklogEnd(bytes int64) (name string, lag int64) {
	for _, m := range s.obs.Members {
		if lag := s.lagOf(m); m.Wanted && lag != nil && *lag > bytes-bytes/4 && !needsFullCopy(m.View.Status, s.primary.View.Status) {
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
