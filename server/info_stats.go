package server

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/acl"
)

func (s *Server) infoStats(b *infoBuilder) {
	b.section("Stats")
	st, env := &s.stats, &s.env.Stats
	b.field("total_connections_received", st.connections)
	b.field("total_commands_processed", st.commands)
	b.field("instantaneous_ops_per_sec", int64(st.rates[rateCommands].perSecond()))
	b.field("total_net_input_bytes", st.netInput)
	b.field("total_net_output_bytes", st.netOutput)
	b.fraction("instantaneous_input_kbps", st.rates[rateInput].perSecond()/1024, 2)
	b.fraction("instantaneous_output_kbps", st.rates[rateOutput].perSecond()/1024, 2)
	b.fraction("instantaneous_input_repl_kbps", st.rates[rateLinkInput].perSecond()/1024, 2)
	b.fraction("instantaneous_output_repl_kbps", st.rates[rateLinkOutput].perSecond()/1024, 2)
	b.field("rejected_connections", st.rejected)
	s.infoReplicationStats(b)
	b.field("expired_keys", env.Expired)
	b.field("expired_fields", env.ExpiredFields)  // as Valkey calls it
	b.field("expired_subkeys", env.ExpiredFields) // as Redis does
	b.field("expired_keys_active", s.expiring.removedKeys)
	b.field("expired_subkeys_active", s.expiring.removedFields)
	b.fraction("expired_stale_perc", s.expiring.stalePercent*100, 2)
	b.field("expired_time_cap_reached_count", s.expiring.timeCapReached)
	b.field("expire_cycle_cpu_milliseconds", int64(s.expiring.spent/time.Millisecond))
	b.field("evicted_keys", s.eviction.evicted)
	b.field("evicted_clients", st.evictedClients)
	b.field("evicted_scripts", s.scripts.evicted)
	s.infoEviction(b)
	b.field("keyspace_hits", env.Hits)
	b.field("keyspace_misses", env.Misses)
	b.field("pubsub_channels", len(s.pubsub.topics[topicChannel]))
	b.field("pubsub_patterns", len(s.pubsub.patterns))
	b.field("pubsubshard_channels", len(s.pubsub.topics[topicShard]))
	b.field("latest_fork_usec", 0)
	b.field("total_forks", 0)
	b.field("migrate_cached_sockets", 0)
	b.field("slave_expires_tracked_keys", len(s.ownExpiring))
	for _, absent := range []string{ // monitoring expects these names, though their features do not exist here
		"active_defrag_running", "active_defrag_hits", "active_defrag_misses", "active_defrag_key_hits", "active_defrag_key_misses",
		"total_active_defrag_time", "current_active_defrag_time",
		"io_threaded_reads_processed", "io_threaded_writes_processed", "reply_buffer_shrinks", "reply_buffer_expands",
	} {
		b.field(absent, 0)
	}
	b.field("tracking_total_keys", len(s.tracking.keys))
	b.field("tracking_total_items", s.tracking.items)
	b.field("tracking_total_prefixes", len(s.tracking.prefixes))
	b.field("unexpected_error_replies", st.unexpectedErrors)
	b.field("total_error_replies", st.errorReplies)
	b.field("dump_payload_sanitizations", 0)
	b.field("total_reads_processed", st.reads)
	b.field("total_writes_processed", st.writes)
	b.field("acl_access_denied_auth", st.denied[acl.DeniedAuth])
	b.field("acl_access_denied_cmd", st.denied[acl.DeniedCommand])
	b.field("acl_access_denied_key", st.denied[acl.DeniedKey])
	b.field("acl_access_denied_channel", st.denied[acl.DeniedChannel])
	b.field("acl_access_denied_db", st.denied[acl.DeniedDatabase])
	b.field("client_query_buffer_limit_disconnections", st.queryLimitHits)
	b.field("client_output_buffer_limit_disconnections", st.outputLimits+s.repl.Stats.TooSlow)
	b.field("eventloop_cycles", st.turns)
	b.field("eventloop_duration_sum", int64(st.turnTime/time.Microsecond))
	b.field("eventloop_duration_cmd_sum", int64(st.commandTime()/time.Microsecond))
	turns := st.rates[rateTurns].perSecond()
	b.field("instantaneous_eventloop_cycles_per_sec", int64(turns))
	b.field("instantaneous_eventloop_duration_usec", int64(st.rates[rateTurnTime].perSecond()/max(turns, 1)))
}

// infoDebug is shown only when asked for by name.
func (s *Server) infoDebug(b *infoBuilder) {
	b.section("Debug")
	b.field("eventloop_duration_aof_sum", 0)
	b.field("eventloop_duration_cron_sum", int64(s.stats.cronTime/time.Microsecond))
	b.field("eventloop_duration_max", int64(s.stats.longestTurn/time.Microsecond))
	b.field("eventloop_cmd_per_cycle_max", s.stats.mostCommands)
}

// eachCommandStat visits the commands that were called or rejected, by name.
func (s *Server) eachCommandStat(visit func(name string, st *commandStat)) {
	for _, spec := range s.commands.Sorted() {
		if st := &s.stats.perCommand[spec.ID()]; st.calls > 0 || st.rejected > 0 {
			visit(spec.FullName(), st)
		}
	}
}

func (s *Server) infoCommandstats(b *infoBuilder) {
	b.section("Commandstats")
	s.eachCommandStat(func(name string, st *commandStat) {
		us := float64(st.time) / float64(time.Microsecond)
		b.fieldf("cmdstat_"+name, "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
			st.calls, int64(us), us/float64(max(1, st.calls)), st.rejected, st.failed)
	})
}

func (s *Server) infoErrorstats(b *infoBuilder) {
	b.section("Errorstats")
	for _, code := range slices.Sorted(maps.Keys(s.stats.errors)) {
		b.fieldf("errorstat_"+code, "count=%d", s.stats.errors[code])
	}
}

func (s *Server) infoLatencystats(b *infoBuilder) {
	b.section("Latencystats")
	if !s.config.LatencyTracking {
		return
	}
	s.eachCommandStat(func(name string, st *commandStat) {
		if st.hist == nil || st.hist.count == 0 {
			return
		}
		parts := make([]string, 0, 3)
		for _, p := range s.config.LatencyPercentiles {
			parts = append(parts, fmt.Sprintf("p%s=%.3f", trimFloat(p), float64(st.hist.percentile(p))/1e3))
		}
		b.field("latency_percentiles_usec_"+name, strings.Join(parts, ","))
	})
}

func trimFloat(f float64) string { return strings.TrimSuffix(fmt.Sprintf("%g", f), ".0") }
