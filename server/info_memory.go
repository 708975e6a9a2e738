package server

import (
	"runtime/metrics"
	"time"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/process"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
)

// memoryPeak follows how much memory is in use.
type memoryPeak struct {
	peak     int64
	peakAt   int64 // unix seconds
	startup  int64 // in use when the server had started
	resident int64
	system   int64         // of the machine
	sampled  time.Duration // when the kernel was asked for these two

	clients int64 // what connections occupied besides their replies when last sampled
}

// The shortest times between two questions to the kernel, which has to add up pages for the answer.
const (
	residentEvery   = time.Second
	residentForInfo = 100 * time.Millisecond // the figure of Redis is that old, too
)

func (m *memoryPeak) sample(s *Server) {
	if m.askKernel(s, residentEvery) {
		m.note(s.memoryUse(), s.clock.Unix)
	}
}

// askKernel renews the figures that come from the kernel, and reports false if they are too young for that.
func (m *memoryPeak) askKernel(s *Server, every time.Duration) bool {
	now := s.clock.Elapsed()
	if m.sampled != 0 && now-m.sampled < every {
		return false
	}
	m.sampled, m.resident, m.system = now, process.ResidentMemory(), process.SystemMemory()
	s.boundHeap()
	return true
}

func (m *memoryPeak) note(use memoryUse, unix int64) {
	m.clients = use.clients - use.replies - use.requests
	if m.startup == 0 {
		m.startup = use.total
	}
	if use.total > m.peak {
		m.peak, m.peakAt = use.total, unix
	}
}

// memoryUse says what the server needs, in bytes.
type memoryUse struct {
	store    store.MemoryStats
	clients  int64 // of connections; what several of them share counts once
	replies  int64 // the part of clients that holds replies
	requests int64 // the part of clients that holds requests: see requestMemory
	total    int64 // with the log, snapshots and scripts
}

// memoryUse takes no time to speak of, besides that of takeCensus.
func (s *Server) memoryUse() memoryUse {
	use := memoryUse{store: s.keyspace.MemoryStats()}
	conns := s.takeCensus()
	use.replies, use.requests = int64(use.store.Lent)+conns.replies, conns.requests
	use.clients = conns.besideReplies + use.replies
	use.total = int64(use.store.Used()) + use.clients + s.observers.Tracking.Memory() + s.logMemory() + s.snapshotMemory() + s.scriptMemory() + s.scriptBuffers() + baseMemory
	return use
}

// snapshotMemory is the part of a snapshot that is not written yet, in bytes. It grows
// while clients change data faster than the disk or a replica takes the snapshot.
func (s *Server) snapshotMemory() int64 {
	n := s.saver.Memory()
	// Replicas that take a snapshot together share its buffers.
	body := int64(0)
	for _, f := range s.repl.Feeds() {
		body = max(body, f.Waiting())
	}
	return n + body
}

// baseMemory is roughly what the process needs without data: code, tables, the runtime.
const baseMemory = 1 << 20

// replicaMemory is what the connections of replicas occupy, in bytes.
func (s *Server) replicaMemory() int64 {
	n := int64(0)
	for _, f := range s.repl.Feeds() {
		n += int64(f.Conn().(*replicaConn).c.memory())
	}
	return n
}

// infoReclaim is how much deleted data INFO frees before it reports memory, in units of the
// store's Step: about ten milliseconds of work. A user who runs INFO after FLUSHALL wants to see
// the difference.
const infoReclaim = 100_000

func (s *Server) infoMemory(b *telemetry.Info) {
	s.keyspace.Reclaim(infoReclaim)
	m, use := &s.memory, s.memoryUse()
	m.askKernel(s, residentForInfo)
	m.note(use, s.clock.Unix)
	store := &use.store
	used, data := use.total, int64(store.Used())
	overhead := used - int64(store.Entries)
	clients, replicas := use.clients, s.replicaMemory()
	b.Section("Memory")
	b.Size("used_memory", used)
	b.Size("used_memory_rss", m.resident)
	b.Size("used_memory_peak", m.peak)
	b.Field("used_memory_peak_time", m.peakAt)
	b.Percentage("used_memory_peak_perc", percent(used, m.peak))
	b.Field("used_memory_overhead", overhead)
	b.Field("used_memory_startup", m.startup)
	b.Field("used_memory_dataset", used-overhead)
	b.Percentage("used_memory_dataset_perc", percent(used-overhead, used-m.startup))
	b.Field("allocator_allocated", data)
	b.Field("allocator_active", store.Reserved)
	b.Field("allocator_resident", store.Reserved)
	b.Size("total_system_memory", m.system)
	s.infoScripts(b)
	b.Size("maxmemory", s.config.Maxmemory)
	b.Field("maxmemory_policy", s.config.MaxmemoryPolicy)
	b.Fraction("allocator_frag_ratio", ratio(int64(store.Reserved), data), 2)
	b.Field("allocator_frag_bytes", store.Free)
	b.Fraction("allocator_rss_ratio", 1.0, 2)
	b.Field("allocator_rss_bytes", 0)
	b.Fraction("rss_overhead_ratio", ratio(m.resident, int64(store.Reserved)), 2)
	b.Field("rss_overhead_bytes", m.resident-int64(store.Reserved))
	b.Fraction("mem_fragmentation_ratio", ratio(m.resident, used), 2)
	b.Field("mem_fragmentation_bytes", m.resident-used)
	b.Field("mem_not_counted_for_evict", s.logMemory()+s.snapshotMemory()+use.replies+use.requests+s.scriptBuffers())
	b.Field("mem_snapshot_buffers", s.snapshotMemory())
	b.Field("mem_replication_backlog", s.logMemory())
	b.Field("mem_total_replication_buffers", s.logMemory())
	b.Field("mem_clients_slaves", replicas)
	b.Field("mem_clients_normal", clients-replicas)
	b.Field("mem_cluster_links", 0)
	b.Field("mem_aof_buffer", 0)
	b.Field("mem_allocator", "lockstep-slab")
	b.Field("active_defrag_running", 0)
	b.Field("mem_overhead_db_hashtable_rehashing", 0)
	b.Field("lazyfree_pending_objects", store.Detached+store.Orphans)
	b.Field("lazyfreed_objects", store.Released-s.stats.ReleasedBefore)
	s.infoCollector(b)
}

// infoScripts reports the memory of scripts and functions: the machines that they
// run in, and what was loaded into them.
func (s *Server) infoScripts(b *telemetry.Info) {
	eval, scripts := s.scripts.cache.Memory()
	functions, libraries := s.functions.Memory()
	eval += s.scripts.buffers()
	functions += s.functions.Buffers()
	b.Size("used_memory_lua", eval)
	b.Field("used_memory_vm_eval", eval)
	b.Field("used_memory_scripts_eval", scripts)
	b.Field("number_of_cached_scripts", s.scripts.cache.Len())
	b.Field("number_of_functions", s.functions.Count())
	b.Field("number_of_libraries", s.functions.Libraries())
	b.Field("used_memory_vm_functions", functions)
	b.Size("used_memory_vm_total", eval+functions)
	b.Field("used_memory_functions", libraries)
	b.Size("used_memory_scripts", scripts+libraries)
}

// scriptMemory is what scripts and functions occupy without their buffers, in bytes.
func (s *Server) scriptMemory() int64 {
	eval, scripts := s.scripts.cache.Memory()
	functions, libraries := s.functions.Memory()
	return eval + scripts + functions + libraries
}

// scriptBuffers is what scripts and functions keep for their next run, in bytes. As replies, it is
// no reason to evict data.
func (s *Server) scriptBuffers() int64 { return s.scripts.buffers() + s.functions.Buffers() }

// infoCollector reports about the Go heap, which holds no data. Reading these
// numbers does not stop the world.
func (s *Server) infoCollector(b *telemetry.Info) {
	samples := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/cycles/total:gc-cycles"}}
	metrics.Read(samples)
	for i, name := range []string{"go_heap_bytes", "go_gc_cycles"} {
		if samples[i].Value.Kind() != metrics.KindUint64 {
			continue // a later Go may not have it
		}
		n := samples[i].Value.Uint64()
		if i == 0 {
			n -= uint64(s.process.Heap.Ballast())
		}
		b.Field(name, n)
	}
}

func ratio(a, b int64) float64 {
	if b <= 0 {
		return 0
	}
	return float64(a) / float64(b)
}

func percent(a, b int64) float64 { return 100 * ratio(a, b) }
