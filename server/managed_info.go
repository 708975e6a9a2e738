package server

import (
	"strings"

	"github.com/lockstep-db/lockstep/server/report/telemetry"
)

// infoLockstep writes what an instance of a cluster knows of its role. A server without
// an operator writes only that it has none.
func (s *Server) infoLockstep(b *telemetry.Info) {
	m := s.managed.machine
	b.Section("Lockstep")
	b.Field("lockstep_version", Version())
	b.Field("lockstep_managed", flag(m != nil))
	s.infoDivergence(b)
	s.repl.checks.Info(b)
	s.infoWindows(b)
	if m == nil {
		return
	}
	now := s.clock.Elapsed()
	b.Field("lockstep_cluster", s.config.Cluster)
	b.Field("lockstep_instance_name", s.config.InstanceName)
	b.Field("lockstep_instance_id", s.managed.ledger.InstanceID())
	b.Field("lockstep_role", m.Role())
	b.Field("lockstep_epoch", m.Epoch())
	b.Field("lockstep_role_epoch", m.RoleEpoch())
	b.Field("lockstep_writes", m.Verdict(now))
	b.Field("lockstep_reads", s.readVerdict(now))
	if lease, ok := m.Lease(now); ok {
		b.Field("lockstep_lease_milliseconds", lease.DurationMillis)
		b.Field("lockstep_lease_remaining_milliseconds", lease.RemainingMillis)
		b.Field("lockstep_members", lease.Members)
		b.Field("lockstep_sync_replicas", s.repl.Sync().Replicas)
		b.Field("lockstep_max_loss_milliseconds", s.repl.Sync().MaxLoss.Milliseconds())
		b.Field("lockstep_held_offset", s.repl.Held())
		b.Field("lockstep_clients_awaiting_replicas", s.core.AwaitingReplicas())
	}
}

// infoWindows writes for how long a replica may be disconnected and still resync partially, at
// the present rate of writes: from memory, and from the log on disk. -1 stands for any time, or
// for one that is not known yet.
func (s *Server) infoWindows(b *telemetry.Info) {
	rate := s.managed.growth.perSecond()
	lasts := func(bytes int64) int64 {
		if rate == nil || *rate < 1 {
			return -1
		}
		return int64(float64(bytes) / *rate)
	}
	b.Field("lockstep_backlog_seconds", lasts(s.config.ReplBacklogSize))
	first, length := s.aof.First(), int64(0)
	if first > 0 {
		length = max(0, s.repl.Offset()-first+1)
	}
	b.Field("lockstep_disk_backlog_size", s.config.DiskBacklogSize)
	b.Field("lockstep_disk_backlog_first_byte_offset", first)
	b.Field("lockstep_disk_backlog_histlen", length)
	b.Field("lockstep_disk_backlog_seconds", lasts(length))
}

// infoDivergence writes whether a replica's data equals its primary's, and why there is no link.
func (s *Server) infoDivergence(b *telemetry.Info) {
	d := s.repl.Divergence()
	b.Field("lockstep_diverged", flag(d != nil))
	if d != nil {
		b.Field("lockstep_divergence", infoLine(d.String()))
	}
	if u := s.repl.Uplink(); u != nil && u.LastError() != "" {
		b.Field("lockstep_link_error", infoLine(u.LastError()))
	}
}

// infoLine keeps an error's text on one line of INFO.
func infoLine(text string) string { return strings.Map(printable, text) }

func printable(r rune) rune {
	if r < ' ' {
		return ' '
	}
	return r
}
