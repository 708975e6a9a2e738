package admin

import (
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/keymetrics"
)

// Usage are the counters that are gathered only for a scrape, by the reactor.
type Usage struct {
	Commands map[string]CommandUsage // by name, of those that were called
	Errors   map[string]int64        // replies, by their code

	UsedMemoryBytes, MaxMemoryBytes int64 // the first is what counts against the second; 0: no limit
	EvictedKeys, EvictedClients     int64
	BlockedClients, MaxClients      int64

	GrowthWait      time.Duration // how long writes have waited for a higher maxmemory
	DroppedRequests int64         // that were held back when their connection ended

	Links map[string]LinkUsage // by the address of the replica
	Shard *ShardUsage          // nil: the server has all keys
	Keys  keymetrics.Usage
}

// LinkUsage counts what a replica was sent on its present connection, before and after compression.
type LinkUsage struct{ PlainBytes, WireBytes int64 }

// CommandUsage is what INFO commandstats and latencystats say about one command.
type CommandUsage struct {
	Calls, Failed, Rejected int64
	Time                    time.Duration
	// Buckets count the calls that took at most so many seconds; nil without latency-tracking.
	Buckets map[float64]uint64
}

var (
	descDuration        = desc("command_duration_seconds", "Execution time of commands, without waits for the network, the disk or replicas.", "command")
	descFailures        = desc("command_errors_total", "Calls that ended in an error, by kind: failed while running, or rejected before.", "command", "kind")
	descErrors          = desc("error_replies_total", "Error replies, by their code.", "code")
	descUsedMemory      = desc("memory_used_bytes", "Memory that counts against maxmemory.")
	descMaxMemory       = desc("memory_max_bytes", "maxmemory; 0 when there is no limit.")
	descEvictedKeys     = desc("evicted_keys_total", "Keys that were evicted because of maxmemory.")
	descEvictedClients  = desc("evicted_clients_total", "Clients that were disconnected because of maxmemory-clients.")
	descGrowthWait      = desc("growth_wait_seconds_total", "Time during which writes waited for autoscaling to raise maxmemory.")
	descDroppedRequests = desc("dropped_requests_total", "Requests that never ran, because their connection ended while they had to wait.")
	descLinkBytes       = desc("replica_sent_bytes_total", "Bytes sent to a replica since it connected, by stage: plain before compression, or wire after it.", "replica", "stage")
	descBlocked         = desc("blocked_clients", "Clients that wait in a blocking command.")
	descMaxClients      = desc("connections_max", "maxclients.")
	descVolumeSize      = desc("volume_size_bytes", "Size of the file system with the data directory.")
	descDiskVerdict     = desc("disk_verdict", "1 for the verdict on the data's disk: Working, Slow, Hung or Failed.", "verdict")
	descUnsynced        = desc("aof_unsynced_seconds", "Age of the oldest write that the AOF has not synced.")
	descVolumeFree      = desc("volume_free_bytes", "Free space on it.")
	usageDescriptors    = []*prometheus.Desc{
		descDuration, descFailures, descErrors, descUsedMemory, descMaxMemory, descEvictedKeys, descEvictedClients,
		descGrowthWait, descLinkBytes, descBlocked, descMaxClients, descVolumeSize, descVolumeFree, descDiskVerdict, descUnsynced,
		descSlots, descHiddenKeys, descCrossSlot, descDropped, descDroppedRequests,
		descKeyLength, descKeyMemory, descGroupLag, descGroupPending, descGroupKeys, descGroupBytes, descGroupNoTTL, descGroupTime,
	}
)

func collectVolume(out sink, v *instance.Volume) {
	if v != nil {
		out.gauge(descVolumeSize, float64(v.SizeBytes))
		out.gauge(descVolumeFree, float64(v.FreeBytes))
	}
}

func collectDisk(out sink, d *instance.Disk) {
	if d == nil {
		return
	}
	for _, verdict := range instance.DiskVerdicts() {
		out.gauge(descDiskVerdict, boolean(d.Verdict == verdict), string(verdict))
	}
}

func collectUsage(out sink, u *Usage) {
	if u == nil {
		return
	}
	collectShard(out, u.Shard)
	collectKeys(out, u.Keys)
	for address, l := range u.Links {
		out.count(descLinkBytes, l.PlainBytes, address, "plain")
		out.count(descLinkBytes, l.WireBytes, address, "wire")
	}
	for name, c := range u.Commands {
		out <- prometheus.MustNewConstHistogram(descDuration, uint64(c.Calls), c.Time.Seconds(), c.Buckets, name)
		out.count(descFailures, c.Failed, name, "failed")
		out.count(descFailures, c.Rejected, name, "rejected")
	}
	codes := map[string]int64{}
	for code, n := range u.Errors {
		codes[strings.ToValidUTF8(code, "?")] += n // a script can make up any bytes, and a label cannot hold them
	}
	for code, n := range codes {
		out.count(descErrors, n, code)
	}
	out.gauge(descUsedMemory, float64(u.UsedMemoryBytes))
	out.gauge(descMaxMemory, float64(u.MaxMemoryBytes))
	out.count(descEvictedKeys, u.EvictedKeys)
	out.count(descEvictedClients, u.EvictedClients)
	out <- prometheus.MustNewConstMetric(descGrowthWait, prometheus.CounterValue, u.GrowthWait.Seconds())
	out <- prometheus.MustNewConstMetric(descDroppedRequests, prometheus.CounterValue, float64(u.DroppedRequests))
	out.gauge(descBlocked, float64(u.BlockedClients))
	out.gauge(descMaxClients, float64(u.MaxClients))
}
