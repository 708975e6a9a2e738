package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
)

func (s *Server) infoPersistence(b *telemetry.Info) {
	b.Section("Persistence")
	p := s.saver.Stats()
	b.Field("loading", flag(s.loader.Loading()))
	b.Field("async_loading", 0)
	b.Field("current_cow_peak", 0)
	b.Field("current_cow_size", 0)
	b.Field("current_cow_size_age", 0)
	b.Fraction("current_fork_perc", 0.0, 2)
	processed, total := s.saver.Progress()
	b.Field("current_save_keys_processed", processed)
	b.Field("current_save_keys_total", total)
	b.Field("rdb_changes_since_last_save", s.env.Stats.Dirty)
	b.Field("rdb_bgsave_in_progress", flag(s.saver.Saving() || (s.saver.Running() && !s.core.BaseRunning())))
	b.Field("rdb_last_save_time", p.LastSave)
	b.Field("rdb_last_bgsave_status", okErr(!s.saver.Failed()))
	b.Field("rdb_last_bgsave_time_sec", secondsOrNone(p.LastMillis))
	running := int64(-1)
	if s.saver.Saving() {
		running = int64((s.clock.Elapsed() - p.Began) / time.Second)
	}
	b.Field("rdb_current_bgsave_time_sec", running)
	b.Field("rdb_saves", p.Saves)
	b.Field("rdb_saves_consecutive_failures", p.Failures)
	b.Field("rdb_last_cow_size", 0)
	b.Field("rdb_last_load_keys_expired", s.loader.Stats().Expired)
	b.Field("rdb_last_load_keys_loaded", s.loader.Stats().Keys)
	s.infoAOF(b)
	b.Field("module_fork_in_progress", 0)
	b.Field("module_fork_last_cow_size", 0)
	s.infoLoading(b)
}

func (s *Server) infoAOF(b *telemetry.Info) {
	w := s.aof.Rewrites()
	running := int64(-1)
	if s.core.BaseRunning() {
		running = int64((s.clock.Elapsed() - w.Began) / time.Second)
	}
	last := int64(-1)
	if w.Count > 0 || w.Failures > 0 {
		last = secondsOrNone(w.LastMillis)
	}
	b.Field("aof_enabled", flag(s.config.AppendOnly))
	b.Field("aof_rewrite_in_progress", flag(s.aof.Rewriting())) // scripts wait for its end after CONFIG SET appendonly yes
	b.Field("aof_rewrite_scheduled", flag(s.core.BaseWanted()))
	b.Field("aof_last_rewrite_time_sec", last)
	b.Field("aof_current_rewrite_time_sec", running)
	b.Field("aof_last_bgrewrite_status", okErr(w.Failures == 0))
	b.Field("aof_rewrites", w.Count)
	b.Field("aof_rewrites_consecutive_failures", w.Failures)
	b.Field("aof_last_write_status", okErr(s.aofFailure() == nil))
	b.Field("aof_last_cow_size", 0)
	if !s.aof.On() {
		return
	}
	p := s.aof.Progress()
	b.Field("aof_current_size", w.BaseBytes+p.TailBytes)
	b.Field("aof_base_size", w.BaseBytes)
	b.Field("aof_pending_rewrite", flag(!p.Complete))
	b.Field("aof_buffer_length", waitingBytes(p, s.repl.Offset()))
	b.Field("aof_pending_bio_fsync", flag(p.Syncing > 0))
	b.Field("aof_delayed_fsync", p.DelayedSyncs)
}

// waitingBytes is how much of the stream the kernel has not got yet.
func waitingBytes(p aof.Progress, end int64) int64 {
	if !p.Complete {
		return 0
	}
	return max(0, end-p.Written)
}

// infoLoading reports the progress of a load in INFO.
func (s *Server) infoLoading(b *telemetry.Info) {
	var began int64
	var took time.Duration
	done, total := s.loadedBytes()
	switch l, r := s.loader.Snapshot(), s.replay; {
	case l != nil:
		began, took = l.StartedAt, l.Took()
	case r != nil:
		took = s.clock.Elapsed() - r.began
		began = s.clock.Unix - int64(took/time.Second)
	default:
		return
	}
	perc, eta := 0.0, int64(1)
	if total > 0 && done > 0 {
		perc = float64(done) / float64(total) * 100
		eta = seconds(time.Duration(float64(took) * float64(total-done) / float64(done)))
	}
	b.Field("loading_start_time", began)
	b.Field("loading_total_bytes", total)
	b.Field("loading_rdb_used_mem", 0)
	b.Field("loading_loaded_bytes", done)
	b.Fraction("loading_loaded_perc", perc, 2)
	b.Field("loading_eta_seconds", eta)
}
