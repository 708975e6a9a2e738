package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/log/aof"
)

func (s *Server) infoPersistence(b *infoBuilder) {
	b.section("Persistence")
	p := &s.saving
	b.field("loading", flag(s.loading))
	b.field("async_loading", 0)
	b.field("current_cow_peak", 0)
	b.field("current_cow_size", 0)
	b.field("current_cow_size_age", 0)
	b.fraction("current_fork_perc", 0.0, 2)
	processed, total := s.snapshotProgress()
	b.field("current_save_keys_processed", processed)
	b.field("current_save_keys_total", total)
	b.field("rdb_changes_since_last_save", s.env.Stats.Dirty)
	b.field("rdb_bgsave_in_progress", flag(p.running || s.snapshotRunning() && !s.core.BaseRunning()))
	b.field("rdb_last_save_time", p.lastSave)
	b.field("rdb_last_bgsave_status", okErr(!p.failed))
	b.field("rdb_last_bgsave_time_sec", secondsOrNone(p.lastMillis))
	running := int64(-1)
	if p.running {
		running = int64((s.clock.Elapsed() - p.triedAt) / time.Second)
	}
	b.field("rdb_current_bgsave_time_sec", running)
	b.field("rdb_saves", p.saves)
	b.field("rdb_saves_consecutive_failures", p.failedRow)
	b.field("rdb_last_cow_size", 0)
	b.field("rdb_last_load_keys_expired", s.repl.loads.expired)
	b.field("rdb_last_load_keys_loaded", s.repl.loads.keys)
	s.infoAOF(b)
	b.field("module_fork_in_progress", 0)
	b.field("module_fork_last_cow_size", 0)
	s.infoLoading(b)
}

func (s *Server) infoAOF(b *infoBuilder) {
	w := s.aof.Rewrites()
	running := int64(-1)
	if s.core.BaseRunning() {
		running = int64((s.clock.Elapsed() - w.Began) / time.Second)
	}
	last := int64(-1)
	if w.Count > 0 || w.Failures > 0 {
		last = secondsOrNone(w.LastMillis)
	}
	b.field("aof_enabled", flag(s.config.AppendOnly))
	b.field("aof_rewrite_in_progress", flag(s.aof.Rewriting())) // scripts wait for its end after CONFIG SET appendonly yes
	b.field("aof_rewrite_scheduled", flag(s.core.BaseWanted()))
	b.field("aof_last_rewrite_time_sec", last)
	b.field("aof_current_rewrite_time_sec", running)
	b.field("aof_last_bgrewrite_status", okErr(w.Failures == 0))
	b.field("aof_rewrites", w.Count)
	b.field("aof_rewrites_consecutive_failures", w.Failures)
	b.field("aof_last_write_status", okErr(s.aofFailure() == nil))
	b.field("aof_last_cow_size", 0)
	if !s.aof.On() {
		return
	}
	p := s.aof.Progress()
	b.field("aof_current_size", w.BaseBytes+p.TailBytes)
	b.field("aof_base_size", w.BaseBytes)
	b.field("aof_pending_rewrite", flag(!p.Complete))
	b.field("aof_buffer_length", waitingBytes(p, s.repl.Offset()))
	b.field("aof_pending_bio_fsync", flag(p.Syncing > 0))
	b.field("aof_delayed_fsync", p.DelayedSyncs)
}

// waitingBytes is how much of the stream the kernel has not got yet.
func waitingBytes(p aof.Progress, end int64) int64 {
	if !p.Complete {
		return 0
	}
	return max(0, end-p.Written)
}

// infoLoading reports the progress of a load in INFO.
func (s *Server) infoLoading(b *infoBuilder) {
	var began int64
	var took time.Duration
	done, total := s.loadedBytes()
	switch l, r := s.repl.load, s.repl.replay; {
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
	b.field("loading_start_time", began)
	b.field("loading_total_bytes", total)
	b.field("loading_rdb_used_mem", 0)
	b.field("loading_loaded_bytes", done)
	b.fraction("loading_loaded_perc", perc, 2)
	b.field("loading_eta_seconds", eta)
}
