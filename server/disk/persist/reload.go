package persist

import (
	"fmt"
	"io"
	"os"

	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
)

// ReloadOptions are the options of DEBUG RELOAD.
type ReloadOptions struct {
	Flush bool // the file replaces the data set; otherwise it adds to it
	Merge bool // a loaded key replaces an existing one; otherwise that is an error
}

// Reload loads the snapshot file (DEBUG RELOAD). It checks the file before it changes
// anything.
func (l *Loader) Reload(o ReloadOptions, done func(error)) {
	path, check := l.file.Path(), l.checkSnapshot(nil)
	if o.Merge { // a rehearsal would refuse a key that occurs twice
		check = l.checkSnapshot(func(*rdb.Record) error { return nil })
	}
	endLoad := l.Begin(Debug)
	end := func(err error) {
		endLoad()
		if l.aof.On() {
			l.core.WantBase() // the stream does not contain the loaded data
		}
		done(err)
	}
	l.work.Go(func() {
		file, err := os.Open(path)
		if err != nil {
			err = fmt.Errorf("open snapshot: %w", err)
		} else if err = check(l.ctx, file); err == nil {
			_, err = file.Seek(0, io.SeekStart)
		}
		if err != nil && file != nil {
			_ = file.Close() // it was only read
		}
		l.host.Post(func() {
			if err != nil {
				end(err)
				return
			}
			l.reloadFrom(file, o, end)
		})
	})
}

func (l *Loader) reloadFrom(file *os.File, o ReloadOptions, done func(error)) {
	var onExpired func(db int, key []byte)
	if l.node.Leads() && l.node.Log() == nil { // otherwise ordinary expiry removes them, which tells replicas and the log
		onExpired = func(int, []byte) {}
	}
	if o.Flush {
		l.Empty()
	} else {
		l.observers.Overwriting()
	}
	l.startLoad(file, loadOptions{expired: onExpired, replace: o.Merge}, func(_ *snapshot.Load, err error) { done(err) })
}

// Empty removes all data, before the server loads it again.
func (l *Loader) Empty() {
	l.observers.Removing(keys.All)
	l.functions.Flush()
	l.keyspace.FlushAll()
}
