package server

import (
	"os"
	"runtime"
	"runtime/debug"
	"sync/atomic"

	"github.com/lockstep-db/lockstep/server/internal/wire"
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

// collector is how the garbage collector is tuned.
type collector struct {
	ballast   []byte
	container int64 // bytes that the process may occupy before the kernel ends it; 0: no limit is known
	limit     int64 // the heap's last limit in bytes
	grown     int64 // the outsideHeap at which the limit is due again
	senders   int64 // clients that may fill their sockets: see noteSender
}

// tuneCollector makes collections rare, unless the user has set GOGC or GOMEMLIMIT.
func (s *Server) tuneCollector() {
	if os.Getenv("GOGC") == "" {
		s.collector.ballast = make([]byte, ballastSize)
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		s.collector.container = containerMemory(os.DirFS("/"))
	}
	if n := s.collector.container; n > 0 {
		s.log.Noticef("The memory of this process and its neighbours in the control group is limited to %s", humanBytes(n))
	}
}

// followContainer takes in a memory limit that has changed since the start.
func (s *Server) followContainer() {
	if s.collector.container == 0 {
		return
	}
	if n := containerMemory(os.DirFS("/")); n > 0 {
		atomic.StoreInt64(&s.collector.container, n) // see discarded
		s.boundHeap()
	}
}

// boundHeap limits the heap to what data, log, large replies and sockets leave of a container's memory. Setting
// the limit stops the world for a moment, so it ignores small changes. It also tells the keyspace its room.
func (s *Server) boundHeap() {
	c := &s.collector
	if c.container == 0 {
		return
	}
	c.grown = s.outsideHeap() + c.container/64
	s.keyspace.SetRoom(int(dataRoom(c.container, s.logMemory())))
	data := s.keyspace.MemoryStats()
	limit := heapLimit(c.container, int64(data.Reserved-data.OnHeap)+s.logMemory()+s.replyRoom()+s.socketRoom())
	if change := limit - c.limit; max(change, -change) > c.container/64 {
		c.limit = limit
		debug.SetMemoryLimit(limit)
	}
}

// followGrowth lowers the heap's limit as data and log grow. They can fill a container within the
// second between two samples, as in a load, and garbage would still have the room that it had before.
func (s *Server) followGrowth() {
	if c := &s.collector; c.container > 0 && s.outsideHeap() > c.grown {
		s.boundHeap()
	}
}

// outsideHeap is as much of what boundHeap subtracts as is quickly known, in bytes.
func (s *Server) outsideHeap() int64 {
	return int64(s.keyspace.Entries()+s.keyspace.Gaps()) + s.logMemory() + s.socketRoom()
}

// replyRoom is how many bytes the heap leaves to the replies outside it. Once there are any, they can reach
// maxmemory-clients within milliseconds. Like socketRoom, it sets an eighth of the container aside at most.
func (s *Server) replyRoom() int64 {
	inUse, spare := s.buffers.MappedBytes()
	if inUse+spare == 0 {
		return 0
	}
	return spare + max(inUse, min(s.clientSizes.limit, s.collector.container/8))
}

// noteSender counts a client that has sent as much as one read takes, until it leaves. Its socket can fill within
// milliseconds when writers have to wait, and garbage could not make way that quickly.
func (s *Server) noteSender(c *conn) {
	c.sendsMuch = true
	s.collector.senders++
}

// socketRoom is how many bytes the heap leaves to the sockets of those clients, beside the reserve of heapLimit. It
// is an eighth of the container at most: with less for the heap, the collector would run all the time.
func (s *Server) socketRoom() int64 {
	c := &s.collector
	return min(c.senders*wire.MostUnread(s.clientSizes.limit), c.container/8)
}

// discarded is for goroutines that load data: they have finished with a buffer of so many bytes, and may need
// another at once. The heap's limit does not hold them back, since the collector only begins when they have
// passed it. So after a buffer that matters in this container they wait for a collection.
func (c *collector) discarded(bytes int) {
	if n := atomic.LoadInt64(&c.container); n > 0 && int64(bytes) > n/32 {
		runtime.GC()
	}
}

// dataRoom is how many bytes the data may take with its gaps, beside a log of so many bytes. When values of one size
// replace those of another, the gaps would otherwise reach half of the data. Clients, and replicas that fall
// behind, need their memory faster than compaction could make way, so they keep a part of the container.
func dataRoom(container, log int64) int64 {
	return container - container/4 - leastHeap - log
}

// heapLimit is how large the Go heap may become, ballast included, when the container has a
// memory limit and so many bytes outside the heap are in use.
func heapLimit(container, outside int64) int64 {
	const reserve = 8 // one part in so many is for the program itself and the kernel's buffers
	return ballastSize + max(container-container/reserve-outside, leastHeap)
}
