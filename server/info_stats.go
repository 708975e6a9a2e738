package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/client/pubsub"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
)

func (s *Server) infoStats(b *telemetry.Info) {
	b.Section("Stats")
	st, env := &s.stats, &s.env.Stats
	b.Field("total_connections_received", st.Connections)
	b.Field("total_commands_processed", st.Commands)
	b.Field("instantaneous_ops_per_sec", int64(st.PerSecond(telemetry.RateCommands)))
	b.Field("total_net_input_bytes", st.NetInput)
	b.Field("total_net_output_bytes", st.NetOutput)
	b.Fraction("instantaneous_input_kbps", st.PerSecond(telemetry.RateInput)/1024, 2)
	b.Fraction("instantaneous_output_kbps", st.PerSecond(telemetry.RateOutput)/1024, 2)
	b.Fraction("instantaneous_input_repl_kbps", st.PerSecond(telemetry.RateLinkInput)/1024, 2)
	b.Fraction("instantaneous_output_repl_kbps", st.PerSecond(telemetry.RateLinkOutput)/1024, 2)
	b.Field("rejected_connections", st.Rejected)
	s.infoReplicationStats(b)
	b.Field("expired_keys", env.Expired)
	b.Field("expired_fields", env.ExpiredFields)  // as Valkey calls it
	b.Field("expired_subkeys", env.ExpiredFields) // as Redis does
	s.expiring.Info(b)
	b.Field("evicted_keys", s.eviction.Evicted())
	b.Field("evicted_clients", st.EvictedClients)
	b.Field("evicted_scripts", s.scripts.cache.Evicted)
	s.eviction.Info(b)
	s.managed.backpressure.Info(b)
	b.Field("keyspace_hits", env.Hits)
	b.Field("keyspace_misses", env.Misses)
	b.Field("pubsub_channels", s.pubsub.Topics(pubsub.Channel))
	b.Field("pubsub_patterns", s.pubsub.Topics(pubsub.Pattern))
	b.Field("pubsubshard_channels", s.pubsub.Topics(pubsub.Shard))
	b.Field("latest_fork_usec", 0)
	b.Field("total_forks", 0)
	b.Field("migrate_cached_sockets", 0)
	b.Field("slave_expires_tracked_keys", s.expiring.Own())
	for _, absent := range []string{ // monitoring expects these names, though their features do not exist here
		"active_defrag_running", "active_defrag_hits", "active_defrag_misses", "active_defrag_key_hits", "active_defrag_key_misses",
		"total_active_defrag_time", "current_active_defrag_time",
		"io_threaded_reads_processed", "io_threaded_writes_processed", "reply_buffer_shrinks", "reply_buffer_expands",
	} {
		b.Field(absent, 0)
	}
	tracked, readers, prefixes := s.observers.Tracking.Size()
	b.Field("tracking_total_keys", tracked)
	b.Field("tracking_total_items", readers)
	b.Field("tracking_total_prefixes", prefixes)
	b.Field("unexpected_error_replies", st.UnexpectedErrors)
	b.Field("total_error_replies", st.ErrorReplies)
	b.Field("dump_payload_sanitizations", 0)
	b.Field("total_reads_processed", st.Reads)
	b.Field("total_writes_processed", st.Writes)
	b.Field("acl_access_denied_auth", st.Denied[acl.DeniedAuth])
	b.Field("acl_access_denied_cmd", st.Denied[acl.DeniedCommand])
	b.Field("acl_access_denied_key", st.Denied[acl.DeniedKey])
	b.Field("acl_access_denied_channel", st.Denied[acl.DeniedChannel])
	b.Field("acl_access_denied_db", st.Denied[acl.DeniedDatabase])
	b.Field("client_query_buffer_limit_disconnections", st.QueryLimitHits)
	b.Field("lockstep_dropped_requests", st.DroppedRequests)
	b.Field("client_output_buffer_limit_disconnections", st.OutputLimits+s.repl.Stats.TooSlow)
	b.Field("eventloop_cycles", st.Turns)
	b.Field("eventloop_duration_sum", int64(st.TurnTime/time.Microsecond))
	b.Field("eventloop_duration_cmd_sum", int64(st.CommandTime()/time.Microsecond))
	turns := st.PerSecond(telemetry.RateTurns)
	b.Field("instantaneous_eventloop_cycles_per_sec", int64(turns))
	b.Field("instantaneous_eventloop_duration_usec", int64(st.PerSecond(telemetry.RateTurnTime)/max(turns, 1)))
}

// infoDebug is shown only when asked for by name.
func (s *Server) infoDebug(b *telemetry.Info) {
	b.Section("Debug")
	b.Field("eventloop_duration_aof_sum", 0)
	b.Field("eventloop_duration_cron_sum", int64(s.stats.CronTime/time.Microsecond))
	b.Field("eventloop_duration_max", int64(s.stats.LongestTurn/time.Microsecond))
	b.Field("eventloop_cmd_per_cycle_max", s.stats.MostCommands)
}
