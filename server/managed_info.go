package server

import "strings"

// infoLockstep writes what an instance of a cluster knows of its role. A server without
// an operator writes only that it has none.
func (s *Server) infoLockstep(b *infoBuilder) {
	m := s.managed.machine
	b.section("Lockstep")
	b.field("lockstep_version", Version())
	b.field("lockstep_managed", flag(m != nil))
	s.infoDivergence(b)
	s.infoWindows(b)
	if m == nil {
		return
	}
	now := s.clock.Elapsed()
	b.field("lockstep_cluster", s.config.Cluster)
	b.field("lockstep_instance_name", s.config.InstanceName)
	b.field("lockstep_instance_id", s.managed.ledger.InstanceID())
	b.field("lockstep_role", m.Role())
	b.field("lockstep_epoch", m.Epoch())
	b.field("lockstep_role_epoch", m.RoleEpoch())
	b.field("lockstep_writes", m.Verdict(now))
	if lease, ok := m.Lease(now); ok {
		b.field("lockstep_lease_milliseconds", lease.DurationMillis)
		b.field("lockstep_lease_remaining_milliseconds", lease.RemainingMillis)
		b.field("lockstep_members", lease.Members)
		b.field("lockstep_sync_replicas", s.repl.Sync().Replicas)
		b.field("lockstep_held_offset", s.repl.Held())
		b.field("lockstep_clients_awaiting_replicas", s.core.AwaitingReplicas())
	}
}

// infoWindows writes for how long a replica may be disconnected and still resync partially, at
// the present rate of writes: from memory, and from the log on disk. -1 stands for any time, or
// for one that is not known yet.
func (s *Server) infoWindows(b *infoBuilder) {
	rate := s.managed.growth.perSecond()
	lasts := func(bytes int64) int64 {
		if rate == nil || *rate < 1 {
			return -1
		}
		return int64(float64(bytes) / *rate)
	}
	b.field("lockstep_backlog_seconds", lasts(s.config.ReplBacklogSize))
	first, length := s.aof.First(), int64(0)
	if first > 0 {
		length = max(0, s.repl.Offset()-first+1)
	}
	b.field("lockstep_disk_backlog_size", s.config.DiskBacklogSize)
	b.field("lockstep_disk_backlog_first_byte_offset", first)
	b.field("lockstep_disk_backlog_histlen", length)
	b.field("lockstep_disk_backlog_seconds", lasts(length))
}

// infoDivergence writes whether a replica's data equals its primary's, and why there is no link.
func (s *Server) infoDivergence(b *infoBuilder) {
	d := s.repl.Divergence()
	b.field("lockstep_diverged", flag(d != nil))
	if d != nil {
		b.field("lockstep_divergence", infoLine(d.String()))
	}
	if u := s.repl.Uplink(); u != nil && u.LastError() != "" {
		b.field("lockstep_link_error", infoLine(u.LastError()))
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
