package server

import (
	"strconv"

	"github.com/lockstep-db/lockstep/internal/lineage"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/replication/standby"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
)

// infoReplication writes the section with the names that clients, sentinels and operators look
// for.
func (s *Server) infoReplication(b *telemetry.Info) {
	r := &s.repl
	role := "master"
	if r.Follows() || s.leaderless() {
		role = "slave"
	}
	b.Field("role", role)
	if u := r.Uplink(); u != nil {
		s.infoUplink(b, u)
	} else if s.leaderless() {
		b.Field("master_host", "")
		b.Field("master_port", 0)
		b.Field("master_link_status", "down")
	}
	b.Field("connected_slaves", len(r.Replicas()))
	if s.config.MinReplicasToWrite > 0 && s.config.MinReplicasMaxLag > 0 {
		b.Field("min_slaves_good_slaves", s.repl.Good())
	}
	for i, f := range r.Replicas() {
		host, port := f.Address()
		p := f.Progress()
		lag := int64(0)
		if f.Online() {
			lag = seconds(p.Lag(s.clock.Mono))
		}
		b.Fieldf("slave"+strconv.Itoa(i), "ip=%s,port=%d,state=%s,offset=%d,lag=%d", host, port, p.Phase.Wire(), p.Confirmed, lag)
		// What follows is not in that line, whose fields some clients count.
		if id := f.InstanceID(); id != "" {
			b.Field("lockstep_link_instance_id"+strconv.Itoa(i), id)
		}
		if plain, wire := f.Sent(); f.Compressed() {
			b.Fieldf("lockstep_compressed_link"+strconv.Itoa(i), "plain_bytes=%d,wire_bytes=%d", plain, wire)
		}
	}
	if p := r.primary; p != nil && p.socket.batch.LowWater() > 0 {
		b.Field("lockstep_link_batch_bytes", p.socket.batch.LowWater())
	}
	if s.core.Held() {
		b.Field(standby.DemotedField, 1)
	}
	if ancestors := r.ToldAncestors(); ancestors != nil {
		b.Field(standby.AncestorsField, lineage.FormatAncestors(ancestors))
	}
	b.Field("master_failover_state", r.failover.state.String())
	h := r.History()
	b.Field("master_replid", h.ID)
	b.Field("master_replid2", h.Second)
	b.Field("master_repl_offset", r.Offset())
	b.Field("second_repl_offset", h.SecondNext)
	b.Field("repl_backlog_active", flag(r.Log() != nil))
	b.Field("repl_backlog_size", s.config.ReplBacklogSize)
	first, length := int64(0), int64(0)
	if log := r.Log(); log != nil {
		first, length = log.First(), log.Len()
	}
	b.Field("repl_backlog_first_byte_offset", first)
	b.Field("repl_backlog_histlen", length)
}

func (s *Server) infoUplink(b *telemetry.Info, u *link.Uplink) {
	now, t := s.clock.Mono, u.Transfer()
	b.Field("master_host", u.Target().Host)
	b.Field("master_port", u.Target().Port)
	status, lastIO := "down", int64(-1)
	if u.Connected() {
		status, lastIO = "up", seconds(now-u.HeardAt())
	}
	b.Field("master_link_status", status)
	b.Field("master_last_io_seconds_ago", lastIO)
	b.Field("master_sync_in_progress", flag(t != nil))
	b.Field("slave_read_repl_offset", u.Received())
	b.Field("slave_repl_offset", s.repl.Offset())
	if t != nil {
		total := max(0, t.Total)
		perc := 0.0
		if total > 0 {
			perc = float64(t.Received) / float64(total) * 100
		}
		b.Field("master_sync_total_bytes", total)
		b.Field("master_sync_read_bytes", t.Received)
		b.Field("master_sync_left_bytes", max(0, total-t.Received))
		b.Fraction("master_sync_perc", perc, 2)
		b.Field("master_sync_last_io_seconds_ago", seconds(now-u.HeardAt()))
	}
	if u.Connected() {
		b.Field("master_link_up_since_seconds", seconds(now-u.UpSince()))
	} else {
		down := int64(-1)
		if u.WasUp() {
			down = seconds(now - u.LostAt())
		}
		b.Field("master_link_down_since_seconds", down)
	}
	// The Sentinels of a migration's source find a managed instance among its replicas, but only the operator can promote it.
	priority := s.config.ReplicaPriority
	if s.config.Managed || s.repl.Incomplete() || s.repl.Divergence() != nil {
		priority = 0 // Sentinel promotes no replica with priority 0
	}
	b.Field("slave_priority", priority)
	b.Field("slave_read_only", flag(s.config.ReplicaReadOnly))
	b.Field("replica_announced", flag(s.config.ReplicaAnnounced && !s.config.Managed))
}

// infoReplicationStats are the counters of replication in the section Stats.
func (s *Server) infoReplicationStats(b *telemetry.Info) {
	st := &s.repl.Stats
	b.Field("total_net_repl_input_bytes", s.repl.input)
	b.Field("total_net_repl_output_bytes", s.repl.output)
	b.Field("sync_full", st.Full)
	b.Field("sync_partial_ok", st.Partial)
	b.Field("sync_partial_err", st.Refused)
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
