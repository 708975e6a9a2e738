package persist

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/scripts"
	"github.com/lockstep-db/lockstep/server/disk/datadir"
	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
)

// Reason is why the data set is being loaded.
type Reason uint8

// The reasons for a load.
const (
	notLoading Reason = iota
	Start             // from the data directory
	FullResync        // a primary's snapshot replaces the data
	Debug             // DEBUG RELOAD or DEBUG LOADAOF
	Trial             // a tool examines files with the code of a start
)

// Loader fills the data set from files. There is one load at a time: a start and a trial come before anything else, and
// a full resync and DEBUG begin only while the Loader is not Busy.
type Loader struct {
	shared

	reason   Reason
	reserved bool           // DEBUG has a load under way, or waits to begin one
	snapshot *snapshot.Load // being read

	stats         LoadStats
	formatWarning string       // the last that was logged
	lastRun       live.LastRun // what the start has found
}

// Init prepares a Loader in place. Commands read its state, so the server holds it by value.
func (l *Loader) Init(o Options) { l.shared = newShared(o) }

// Begin marks the data set as incomplete until end is called. Meanwhile few commands are allowed.
func (l *Loader) Begin(reason Reason) (end func()) {
	l.reason = reason
	return func() {
		if l.reason == reason {
			l.reason = notLoading
		}
	}
}

// Reserve keeps other loads from beginning until release is called. Commands still run.
func (l *Loader) Reserve() (release func()) {
	l.reserved = true
	return func() { l.reserved = false }
}

// Loading reports whether a load has begun and not ended.
func (l *Loader) Loading() bool { return l.reason != notLoading }

// Busy reports whether another load has to wait.
func (l *Loader) Busy() bool { return l.Loading() || l.reserved || l.snapshot != nil }

// Snapshot returns the snapshot that is being read, or nil.
func (l *Loader) Snapshot() *snapshot.Load { return l.snapshot }

// Stats describes the last snapshot that was loaded.
func (l *Loader) Stats() LoadStats { return l.stats }

// LastRun is what the start has learnt about the process before.
func (l *Loader) LastRun() live.LastRun { return l.lastRun }

// LoadFile adds the keys of a snapshot file to the data set, expired ones too, and closes the file.
func (l *Loader) LoadFile(file *os.File, done func(error)) {
	l.startLoad(file, loadOptions{}, func(_ *snapshot.Load, err error) { done(err) })
}

// LoadStats is what INFO shows about the last load.
type LoadStats struct{ Keys, Expired int64 }

// loadOptions say how a load treats existing and expired keys.
type loadOptions struct {
	expired func(db int, key []byte) // called for keys that the load leaves out because they have expired; nil keeps them
	replace bool                     // a loaded key replaces an existing one; otherwise that is an error
}

// startLoad reads a snapshot file into the keyspace, and closes it.
func (l *Loader) startLoad(file *os.File, o loadOptions, done func(*snapshot.Load, error)) {
	l.snapshot = l.host.SnapshotOwner().Load(file, snapshot.LoadOptions{
		Library: func(source []byte) error { return l.functions.Load(source, true) },
		Access:  l.loadedAccess,
		Expired: o.expired,
		Replace: o.replace,
	}, func(err error) {
		load := l.snapshot
		l.snapshot = nil
		l.noteLoad(load, err)
		done(load, err)
	})
}

// loadedAccess returns the access bits of a key that was used so before it was saved.
func (l *Loader) loadedAccess(used rdb.Access) uint32 {
	return l.env.LoadedAccess(used.IdleSeconds, used.Frequency, l.clock.UnixMilli)
}

// noteLoad does what follows every load.
func (l *Loader) noteLoad(load *snapshot.Load, err error) {
	l.host.Dropped(load.Garbage)
	if err == nil {
		l.WarnOfFormat(load.Warning)
		l.stats = LoadStats{load.Keys, load.Expired}
		_ = l.slots.LoadLedger(load.Ledger) // the load has checked it
		l.observers.Added(keys.All)
	}
}

// WarnOfFormat logs that data of an unknown version was read, unless the warning is Empty or was the last one: a
// migration may restore millions of payloads.
func (l *Loader) WarnOfFormat(warning string) {
	if warning != "" && warning != l.formatWarning {
		l.formatWarning = warning
		l.log.Warningf("%s", warning)
	}
}

// Cancel ends a load under way; its done is not called.
func (l *Loader) Cancel() {
	if load := l.snapshot; load != nil {
		l.snapshot = nil
		load.Cancel()
	}
}

// LoadAtStart loads the data set from disk, if there is one, and calls done on
// the reactor (now or later).
func (l *Loader) LoadAtStart(done func(error)) {
	l.file.removeLeftovers()
	if l.host.Config().AppendOnly {
		l.loadWithLog(done)
		return
	}
	err := l.Heed(l.Layout().SnapshotOnly())
	if err == nil && l.host.Config().Managed {
		err = live.BeginRunWithoutLog(l.dataPath(live.LastRunFile))
	}
	if err != nil {
		done(err)
		return
	}
	file, err := os.Open(l.file.Path()) // at once: a server without data never answers LOADING
	// Only a server that starts as a primary drops expired keys. All others leave that to their
	// primary.
	dropExpired := l.host.Config().ReplicaOf == nil && !l.host.Config().Managed
	l.loadOpened(file, err, dropExpired, func(_ loadedFile, err error) { done(err) })
}

// loadedFile is the snapshot that a start has loaded.
type loadedFile struct {
	path   string // "": there is none
	length int64  // of the snapshot, in bytes
	padded bool   // the file is longer
}

// loadSnapshot loads the snapshot that the save rules write, as the base of a new log. It keeps
// expired keys: the next start finds them in that base, so the log must have their deletion.
func (l *Loader) loadSnapshot(done func(loadedFile, error)) {
	path := l.file.Path()
	var file *os.File
	l.host.OnFiles(func() (err error) {
		file, err = os.Open(path)
		return err
	}, func(err error) { l.loadOpened(file, err, false, done) })
}

// loadOpened loads a snapshot that was opened, or handles the error of that.
func (l *Loader) loadOpened(file *os.File, err error, dropExpired bool, done func(loadedFile, error)) {
	switch {
	case errors.Is(err, fs.ErrNotExist):
		l.nothingLoaded()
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
	l.startLoad(file, loadOptions{expired: onExpired}, func(load *snapshot.Load, err error) {
		loaded := func(err error) {
			if err != nil {
				done(loadedFile{}, err)
				return
			}
			l.log.Noticef("DB loaded from disk: %d keys, %d expired, %d without elements, in %.3f seconds",
				load.Keys, load.Expired, load.Empty, load.Took().Seconds())
			l.adoptPosition(load.Position, gone)
			done(loadedFile{path: path, length: load.Consumed, padded: load.Consumed < load.Size}, nil)
		}
		if err != nil || load.Consumed >= load.Size {
			loaded(err)
			return
		}
		end, log := load.Consumed, l.dataPath(l.host.Config().AppendFilename)
		l.host.OnFiles(func() error { return l.Heed(datadir.BehindSnapshot(path, end, log)) }, loaded)
	})
}

type expiredKey struct {
	db  int
	key []byte
}

// checkSnapshot returns a function that finds out, outside the reactor, whether this server can load a snapshot.
// It passes each record to load, or to a snapshot.Rehearsal if load is nil.
func (l *Loader) checkSnapshot(load func(*rdb.Record) error) func(context.Context, io.Reader) error {
	databases, version := l.keyspace.Databases(), l.host.ScriptVersions()
	return func(ctx context.Context, r io.Reader) error {
		take := load
		if take == nil {
			rehearsal := snapshot.NewRehearsal(databases)
			defer rehearsal.Close()
			take = rehearsal.Take
		}
		return snapshot.Check(ctx, r, databases, scripts.NewTrial(ctx, version).Load, func(rec *rdb.Record) error {
			err := take(rec)
			l.heap.Discarded(len(rec.Value.Data))
			return err
		})
	}
}

// nothingLoaded is called when the server starts without data.
func (l *Loader) nothingLoaded() {
	if l.host.Config().Managed {
		l.node.Keep()
	}
}

// adoptPosition continues the stream at the position that the loaded snapshot names. gone are the
// keys that the load left out because they had expired: replicas that continue from that position
// still have them.
func (l *Loader) adoptPosition(at snapshot.Position, gone []expiredKey) {
	if !at.Known() {
		l.nothingLoaded()
		return
	}
	l.node.Resume(at.ID, at.Offset, at.DB)
	for _, k := range gone {
		l.env.Effects.Effect(k.db, [][]byte{command.RemovalWord(l.env.LazyExpire), k.key})
	}
}
