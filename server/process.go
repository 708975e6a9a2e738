package server

import (
	"cmp"
	"fmt"
	"os"
	"sync/atomic"

	"github.com/lockstep-db/lockstep/internal/cgroup"
	"github.com/lockstep-db/lockstep/server/net/wire"
	"github.com/lockstep-db/lockstep/server/process"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
)

// What package process has to know of this server.

// reservedFDs are descriptors that are not clients': listeners, files, links.
const reservedFDs = 32

// prepareProcess applies the settings that concern the whole process.
func (s *Server) prepareProcess() {
	s.log.Noticef("oO0OoO0OoO0Oo Lockstep is starting oO0OoO0OoO0Oo")
	s.log.Noticef("Lockstep version=%s, Redis version=%s, bits=64, pid=%d, just started", Version(), s.config.RedisVersion, os.Getpid())
	if s.process.Embedded {
		return
	}
	if s.config.Daemonize {
		s.log.Warningf("daemonize yes is ignored: this server stays in the foreground; let a supervisor (systemd, Kubernetes) run it.")
	}
	s.raiseFileLimit()
	s.process.TuneRuntime()
	if n := s.process.Heap.Container; n > 0 {
		s.log.Noticef("The memory of this process and its neighbours in the control group is limited to %s", telemetry.HumanBytes(n))
	}
	if s.config.File() == "" {
		s.log.Noticef("No config file specified, using the default config. In order to specify a config file use lockstep-server /path/to/redis.conf")
	}
}

// raiseFileLimit makes room for maxclients, or lowers that.
func (s *Server) raiseFileLimit() {
	reserved := reservedFDs
	if s.config.Managed {
		reserved += 3 * spareConnections // strangers, and as many handshakes with two each
	}
	s.config.MaxClients = s.process.RaiseFileLimit(s.config.MaxClients, reserved)
}

// logo is what always-show-logo puts at the beginning of the log. Scripts that start a server
// take its port and its process ID from there, so both are spelled as Redis does.
func (s *Server) logo() string {
	return fmt.Sprintf(`
   /\  /\
  /\  /\     Lockstep %s (Redis %s) 64 bit
 /\  /\      Port: %d
/\  /\       PID: %d

`, Version(), s.config.RedisVersion, cmp.Or(s.port, s.tls.port), os.Getpid())
}

// applyTimeSlice shortens it while snapshots and replicas that catch up keep all processors busy.
func (s *Server) applyTimeSlice() {
	s.process.SetShortSlice(s.saver.Running() || s.repl.Copying() || s.repl.ReadingBack())
}

// followContainer takes in a memory limit that has changed since the start.
func (s *Server) followContainer() {
	if s.process.Heap.Container == 0 {
		return
	}
	if n := cgroup.ContainerMemory(os.DirFS("/")); n > 0 {
		atomic.StoreInt64(&s.process.Heap.Container, n) // see discarded
		s.boundHeap()
	}
}

// boundHeap limits the heap to what data, log, large replies and sockets leave of a container's memory.
// It also tells the keyspace its room.
func (s *Server) boundHeap() {
	c := &s.process.Heap
	if c.Container == 0 {
		return
	}
	s.keyspace.SetRoom(int(process.DataRoom(c.Container, s.logMemory())))
	data := s.keyspace.MemoryStats()
	c.Data = int64(data.Reserved) + s.logMemory()
	c.Bound(int64(data.Reserved-data.OnHeap)+s.logMemory()+s.replyRoom()+s.socketRoom(), s.outsideHeap())
}

// followGrowth lowers the heap's limit as data and log grow. They can fill a container within the
// second between two samples, as in a load, and garbage would still have the room that it had before.
func (s *Server) followGrowth() {
	if c := &s.process.Heap; c.Container > 0 && c.Outgrown(s.outsideHeap()) {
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
	return spare + max(inUse, min(s.clientSizes.limit, s.process.Heap.Container/8))
}

// noteSender counts a client that has sent as much as one read takes, until it leaves. Its socket can fill within
// milliseconds when writers have to wait, and garbage could not make way that quickly.
func (s *Server) noteSender(c *conn) {
	c.sendsMuch = true
	s.process.Heap.Senders++
}

// socketRoom is how many bytes the heap leaves to the sockets of those clients, beside the reserve of heapLimit. It
// is an eighth of the container at most: with less for the heap, the collector would run all the time.
func (s *Server) socketRoom() int64 {
	c := &s.process.Heap
	return min(c.Senders*wire.MostUnread(s.clientSizes.limit), c.Container/8)
}
