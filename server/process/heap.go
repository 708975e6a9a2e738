package process

import (
	"os"
	"runtime"
	"runtime/debug"
	"sync/atomic"

	"github.com/lockstep-db/lockstep/internal/cgroup"
)

// The Go heap holds connections and their buffers, and little else: the data and the
// replication log are mapped outside it. So garbage collections can be rare, as long
// as memory is not short.

const (
	// ballastSize is a part of the heap that is reserved and never touched, so it costs
	// address space only. The collector waits until there is as much garbage as live
	// heap; the live heap is so small that without the ballast a collection would come
	// every few megabytes.
	ballastSize = 32 << 20
	// leastHeap is the size to which the rest of the heap may always grow, so that
	// the collector does not run all the time.
	leastHeap = 16 << 20
)

// Heap is how the garbage collector is tuned.
type Heap struct {
	ballast   []byte
	Container int64 // bytes that the process may occupy before the kernel ends it; 0: no limit is known
	limit     int64 // the heap's last limit in bytes
	grown     int64 // the estimate at which the limit is due again
	cycles    int64 // of the collector, at the last Slack
	swell     swell
	Senders   int64 // clients that may fill their sockets
	Data      int64 // bytes that the keyspace and the replication log occupied at the last Bound
}

// tune makes collections rare, unless the user has set GOGC or GOMEMLIMIT.
func (h *Heap) tune() {
	if os.Getenv("GOGC") == "" {
		h.ballast = make([]byte, ballastSize)
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		h.Container = cgroup.ContainerMemory(os.DirFS("/"))
	}
}

// Discarded is for goroutines that load data: they have finished with a buffer of so many bytes, and may need
// another at once. The heap's limit does not hold them back, since the collector only begins when they have
// passed it. So after a buffer that matters in this container they wait for a collection.
func (h *Heap) Discarded(bytes int) {
	if n := atomic.LoadInt64(&h.Container); n > 0 && int64(bytes) > n/32 {
		runtime.GC()
	}
}

// DataRoom is how many bytes the data may take with its gaps, beside a log of so many bytes. When values of one size
// replace those of another, the gaps would otherwise reach half of the data. Clients, and replicas that fall
// behind, need their memory faster than compaction could make way, so they keep a part of the container.
func DataRoom(container, log int64) int64 {
	return container - container/4 - leastHeap - log
}

// heapLimit is how large the Go heap may become, ballast included, when the container has a
// memory limit and so many bytes outside the heap are in use.
func heapLimit(container, outside int64) int64 {
	return ballastSize + roomBeside(container, outside)
}

// roomBeside is what so many bytes leave of a container's memory.
func roomBeside(container, occupied int64) int64 {
	const reserve = 8 // one part in so many is for the program itself and the kernel's buffers
	return max(container-container/reserve-occupied, leastHeap)
}

// Free is how many bytes the data and the clients' buffers leave of the container; 0 if no limit is known.
func (h *Heap) Free(clients int64) int64 {
	if h.Container == 0 {
		return 0
	}
	return roomBeside(h.Container, h.Data+clients)
}

// Ballast is how many bytes of the heap are never touched.
func (h *Heap) Ballast() int { return len(h.ballast) }

// Limit is the last one that Bound has set, in bytes.
func (h *Heap) Limit() int64 { return h.limit }

// Bound limits the heap to what so many bytes outside it leave of the container. That stops the world for a moment,
// so it ignores small changes. estimate is the part of outside that the caller can tell Outgrown cheaply.
func (h *Heap) Bound(outside, estimate int64) {
	h.grown = estimate + h.Container/64
	limit := heapLimit(h.Container, outside)
	if change := limit - h.limit; max(change, -change) > h.Container/64 {
		h.limit = limit
		debug.SetMemoryLimit(limit)
	}
}

// Outgrown reports whether Bound is due again.
func (h *Heap) Outgrown(estimate int64) bool { return estimate > h.grown }
