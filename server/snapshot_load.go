package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/lockstep-db/lockstep/server/durable"
	"github.com/lockstep-db/lockstep/server/internal/datadir"
	"github.com/lockstep-db/lockstep/server/internal/datadir/live"
	"github.com/lockstep-db/lockstep/server/internal/keys"
	"github.com/lockstep-db/lockstep/server/internal/scripts"
	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/role"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// loadStats is what INFO shows about the last load.
type loadStats struct{ keys, expired int64 }

// loading says how a load treats existing and expired keys.
type loading struct {
	expired func(db int, key []byte) // called for keys that the load leaves out because they have expired; nil keeps them
	replace bool                     // a loaded key replaces an existing one; otherwise that is an error
}

// startLoad reads a snapshot file into the keyspace, and closes it.
func (s *Server) startLoad(file *os.File, o loading, done func(*snapshot.Load, error)) {
	r := &s.repl
	r.load = s.snapshotOwner().Load(file, snapshot.LoadOptions{
		Library: func(source []byte) error { return s.functions.Load(source, true) },
		Access:  s.loadedAccess,
		Expired: o.expired,
		Replace: o.replace,
	}, func(err error) {
		l := r.load
		r.load = nil
		s.noteLoad(l, err)
		done(l, err)
	})
}

// loadedAccess returns the access bits of a key that was used so before it was saved.
func (s *Server) loadedAccess(used rdb.Access) uint32 {
	return s.env.LoadedAccess(used.IdleSeconds, used.Frequency, s.clock.UnixMilli)
}

// noteLoad does what follows every load.
func (s *Server) noteLoad(l *snapshot.Load, err error) {
	s.dropped += l.Garbage
	if err == nil {
		s.warnOfFormat(l.Warning)
		s.repl.loads = loadStats{l.Keys, l.Expired}
		_ = s.managed.mover.LoadLedger(l.Ledger) // the load has checked it
		s.observers.Added(keys.All)
	}
}

// warnOfFormat logs that data of an unknown version was read, unless the warning is empty or was the last one: a
// migration may restore millions of payloads.
func (s *Server) warnOfFormat(warning string) {
	if warning != "" && warning != s.repl.formatWarning {
		s.repl.formatWarning = warning
		s.log.Warningf("%s", warning)
	}
}

// cancelLoad ends a load under way; its done is not called.
func (s *Server) cancelLoad() {
	if l := s.repl.load; l != nil {
		s.repl.load = nil
		l.Cancel()
	}
}

// loadAtStart loads the data set from disk, if there is one, and calls done on
// the reactor (now or later).
func (s *Server) loadAtStart(done func(error)) {
	s.removeLeftovers()
	if s.config.AppendOnly {
		s.loadWithLog(done)
		return
	}
	err := s.heed(s.layout().SnapshotOnly())
	if err == nil && s.config.Managed {
		err = live.BeginRunWithoutLog(s.dataPath(live.LastRunFile))
	}
	if err != nil {
		done(err)
		return
	}
	file, err := os.Open(s.snapshotPath()) // at once: a server without data never answers LOADING
	// Only a server that starts as a primary drops expired keys. All others leave that to their
	// primary.
	dropExpired := s.config.ReplicaOf == nil && !s.config.Managed
	s.loadOpened(file, err, dropExpired, func(_ loadedFile, err error) { done(err) })
}

// loadedFile is the snapshot that a start has loaded.
type loadedFile struct {
	path   string // "": there is none
	length int64  // of the snapshot, in bytes
	padded bool   // the file is longer
}

// loadSnapshot loads the snapshot that the save rules write, as the base of a new log. It keeps
// expired keys: the next start finds them in that base, so the log must have their deletion.
func (s *Server) loadSnapshot(done func(loadedFile, error)) {
	path := s.snapshotPath()
	var file *os.File
	s.onDataFiles(func() (err error) {
		file, err = os.Open(path)
		return err
	}, func(err error) { s.loadOpened(file, err, false, done) })
}

// loadOpened loads a snapshot that was opened, or handles the error of that.
func (s *Server) loadOpened(file *os.File, err error, dropExpired bool, done func(loadedFile, error)) {
	switch {
	case errors.Is(err, fs.ErrNotExist):
		s.nothingLoaded()
		done(loadedFile{}, nil)
		return
	case err != nil:
		done(loadedFile{}, fmt.Errorf("open snapshot: %w", err))
		return
	}
	var gone []expiredKey
	onExpired := func(db int, key []byte) { gone = append(gone, expiredKey{db, append([]byte(nil), key...)}) }
	if !dropExpired {
		onExpired = nil
	}
	path := file.Name()
	s.startLoad(file, loading{expired: onExpired}, func(l *snapshot.Load, err error) {
		loaded := func(err error) {
			if err != nil {
				done(loadedFile{}, err)
				return
			}
			s.log.Noticef("DB loaded from disk: %d keys, %d expired, %d without elements, in %.3f seconds",
				l.Keys, l.Expired, l.Empty, l.Took().Seconds())
			s.adoptPosition(l.Position, gone)
			done(loadedFile{path: path, length: l.Consumed, padded: l.Consumed < l.Size}, nil)
		}
		if err != nil || l.Consumed >= l.Size {
			loaded(err)
			return
		}
		end, log := l.Consumed, s.dataPath(s.config.AppendFilename)
		s.onDataFiles(func() error { return s.heed(datadir.BehindSnapshot(path, end, log)) }, loaded)
	})
}

type expiredKey struct {
	db  int
	key []byte
}

// reloading are the options of DEBUG RELOAD.
type reloading struct {
	save  bool // first
	flush bool // the file replaces the data set; otherwise it adds to it
	merge bool // a loaded key replaces an existing one; otherwise that is an error
}

// reload loads the snapshot file (DEBUG RELOAD). It checks the file before it changes
// anything.
func (s *Server) reload(o reloading, done func(error)) {
	path, check := s.snapshotPath(), s.checkSnapshot(nil)
	if o.merge { // a rehearsal would refuse a key that occurs twice
		check = s.checkSnapshot(func(*rdb.Record) error { return nil })
	}
	s.loading = true
	end := func(err error) {
		s.loading = false
		if s.aof.On() {
			s.core.WantBase() // the stream does not contain the loaded data
		}
		done(err)
	}
	s.repl.work.Go(func() {
		file, err := os.Open(path)
		if err != nil {
			err = fmt.Errorf("open snapshot: %w", err)
		} else if err = check(s.repl.ctx, file); err == nil {
			_, err = file.Seek(0, io.SeekStart)
		}
		if err != nil && file != nil {
			_ = file.Close() // it was only read
		}
		s.reactor.Post(func() {
			if err != nil {
				end(err)
				return
			}
			s.reloadFrom(file, o, end)
		})
	})
}

func (s *Server) reloadFrom(file *os.File, o reloading, done func(error)) {
	var onExpired func(db int, key []byte)
	if s.repl.Leads() && s.repl.Log() == nil { // otherwise ordinary expiry removes them, which tells replicas and the log
		onExpired = func(int, []byte) {}
	}
	if o.flush {
		s.empty()
	} else {
		s.observers.Overwriting()
	}
	s.startLoad(file, loading{expired: onExpired, replace: o.merge}, func(_ *snapshot.Load, err error) { done(err) })
}

// empty removes all data, before the server loads it again.
func (s *Server) empty() {
	s.observers.Removing(keys.All)
	s.functions.Flush()
	s.keyspace.FlushAll()
}

// removeLeftovers deletes the unfinished files of a server that did not end in order.
func (s *Server) removeLeftovers() {
	if s.dataFile.lock == nil {
		return // another server may be writing them
	}
	unfinished := []string{s.snapshotPath()}
	if s.config.Managed {
		unfinished = append(unfinished, filepath.Join(s.dataDir(), role.FileName))
	}
	for _, path := range unfinished {
		if err := durable.RemoveLeftovers(path); err != nil {
			s.log.Warningf("Leftover of an earlier run: %v", err)
		}
	}
}

// loadedBytes is how much of the present file, or of the log behind it, has been loaded, and its
// size; 0 when the server loads nothing, or when the size is not known.
func (s *Server) loadedBytes() (done, total int64) {
	if l := s.repl.load; l != nil {
		return l.Consumed, l.Size
	}
	if r := s.repl.replay; r != nil {
		return r.read, max(r.total, r.read)
	}
	return 0, 0
}

// checkSnapshot returns a function that finds out, outside the reactor, whether this server can load a snapshot.
// It passes each record to load, or to a snapshot.Rehearsal if load is nil.
func (s *Server) checkSnapshot(load func(*rdb.Record) error) func(context.Context, io.Reader) error {
	databases, version := s.keyspace.Databases(), s.config.RedisVersion
	return func(ctx context.Context, r io.Reader) error {
		take := load
		if take == nil {
			rehearsal := snapshot.NewRehearsal(databases)
			defer rehearsal.Close()
			take = rehearsal.Take
		}
		return snapshot.Check(ctx, r, databases, scripts.NewTrial(ctx, scriptVersions(version)).Load, func(rec *rdb.Record) error {
			err := take(rec)
			s.process.Heap.Discarded(len(rec.Value.Data))
			return err
		})
	}
}
