package server

import (
	"strconv"

	"github.com/lockstep-db/lockstep/server/link"
)

// infoReplication writes the section with the names that clients, sentinels and operators look
// for.
func (s *Server) infoReplication(b *infoBuilder) {
	r := &s.repl
	role := "master"
	if r.Follows() || s.leaderless() {
		role = "slave"
	}
	b.field("role", role)
	if u := r.Uplink(); u != nil {
		s.infoUplink(b, u)
	} else if s.leaderless() {
		b.field("master_host", "")
		b.field("master_port", 0)
		b.field("master_link_status", "down")
	}
	b.field("connected_slaves", len(r.Feeds()))
	if s.config.MinReplicasToWrite > 0 && s.config.MinReplicasMaxLag > 0 {
		b.field("min_slaves_good_slaves", s.repl.Good())
	}
	for i, f := range r.Feeds() {
		host, port := f.Address()
		p := f.Progress()
		lag := int64(0)
		if f.Online() {
			lag = seconds(p.Lag(s.clock.Mono))
		}
		b.fieldf("slave"+strconv.Itoa(i), "ip=%s,port=%d,state=%s,offset=%d,lag=%d", host, port, p.Phase.Wire(), p.Confirmed, lag)
	}
	b.field("master_failover_state", r.failover.state.String())
	h := r.History()
	b.field("master_replid", h.ID)
	b.field("master_replid2", h.Second)
	b.field("master_repl_offset", r.Offset())
	b.field("second_repl_offset", h.SecondNext)
	b.field("repl_backlog_active", flag(r.Log() != nil))
	b.field("repl_backlog_size", s.config.ReplBacklogSize)
	first, length := int64(0), int64(0)
	if log := r.Log(); log != nil {
		first, length = log.First(), log.Len()
	}
	b.field("repl_backlog_first_byte_offset", first)
	b.field("repl_backlog_histlen", length)
}

func (s *Server) infoUplink(b *infoBuilder, u *link.Uplink) {
	now, t := s.clock.Mono, u.Transfer()
	b.field("master_host", u.Target().Host)
	b.field("master_port", u.Target().Port)
	status, lastIO := "down", int64(-1)
	if u.Connected() {
		status, lastIO = "up", seconds(now-u.HeardAt())
	}
	b.field("master_link_status", status)
	b.field("master_last_io_seconds_ago", lastIO)
	b.field("master_sync_in_progress", flag(t != nil))
	b.field("slave_read_repl_offset", u.Received())
	b.field("slave_repl_offset", s.repl.Offset())
	if t != nil {
		total := max(0, t.Total)
		perc := 0.0
		if total > 0 {
			perc = float64(t.Received) / float64(total) * 100
		}
		b.field("master_sync_total_bytes", total)
		b.field("master_sync_read_bytes", t.Received)
		b.field("master_sync_left_bytes", max(0, total-t.Received))
		b.fraction("master_sync_perc", perc, 2)
		b.field("master_sync_last_io_seconds_ago", seconds(now-u.HeardAt()))
	}
	if u.Connected() {
		b.field("master_link_up_since_seconds", seconds(now-u.UpSince()))
	} else {
		down := int64(-1)
		if u.WasUp() {
			down = seconds(now - u.LostAt())
		}
		b.field("master_link_down_since_seconds", down)
	}
	priority := s.config.ReplicaPriority
	if s.repl.Incomplete() || s.repl.Divergence() != nil {
		priority = 0 // Sentinel promotes no replica with priority 0
	}
	b.field("slave_priority", priority)
	b.field("slave_read_only", flag(s.config.ReplicaReadOnly))
	b.field("replica_announced", flag(s.config.ReplicaAnnounced))
}

// infoReplicationStats are the counters of replication in the section Stats.
func (s *Server) infoReplicationStats(b *infoBuilder) {
	st := &s.repl.Stats
	b.field("total_net_repl_input_bytes", s.repl.input)
	b.field("total_net_repl_output_bytes", s.repl.output)
	b.field("sync_full", st.Full)
	b.field("sync_partial_ok", st.Partial)
	b.field("sync_partial_err", st.Refused)
}

// logMemory is what the replication log occupies, in bytes.
func (s *Server) logMemory() int64 {
	if s.repl.Log() == nil {
		return 0
	}
	return s.repl.Log().MemoryBytes()
}

// resetReplicationStats is CONFIG RESETSTAT.
func (s *Server) resetReplicationStats() {
	s.repl.Stats = link.Stats{}
	s.repl.input, s.repl.output = 0, 0
}
