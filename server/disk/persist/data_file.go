package persist

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/replication/role"
)

// How long the server waits at startup while another one still holds the data file. A server that
// ends closes its port a moment before it releases the file. In a cluster, a pod that was deleted
// by force lives on for some seconds beside its successor. The wait is shorter than that of the
// liveness probe, which would restart the container.
const (
	lockWait        = time.Second
	lockWaitManaged = 20 * time.Second
	lockPause       = 20 * time.Millisecond // between two looks
)

// DataFile is the right to write the file with the data set, dir/dbfilename.
type DataFile struct {
	host  Host
	log   link.Logger
	clock *reactor.Clock
	locks *durable.Holder

	lock *durable.Lock // nil: it is not ours, or locks do not work there
	// taken is why this server must not write the file: another one holds it. nil: it may.
	taken   error
	triedAt time.Duration // when this server last tried to get it all the same
}

// lockPeriod is how often a server whose data file another one holds tries to lock it.
const lockPeriod = time.Second

// Init prepares a DataFile that is not locked yet.
func (d *DataFile) Init(host Host, log link.Logger, clock *reactor.Clock, locks *durable.Holder) {
	*d = DataFile{host: host, log: log, clock: clock, locks: locks}
}

// Path is where the configuration has the data file.
func (d *DataFile) Path() string {
	return filepath.Join(d.host.Config().Dir, d.host.Config().DBFilename)
}

// Own locks the data file before anything reads it, and waits for a server that is about
// to end. A server with save rules does not start unless it can write the file. One without them
// does start, like a second redis-server in the same directory, but it does not write the file.
func (d *DataFile) Own() error {
	hasRules := len(d.host.Config().Save) > 0
	if hasRules && !d.host.Config().Managed {
		if err := d.checkWritable(); err != nil {
			return err
		}
	}
	wait := lockWait
	if d.host.Config().Managed {
		wait = lockWaitManaged
	}
	deadline := d.clock.Elapsed() + wait
	for told := false; ; told = true {
		err := d.lockNow()
		switch {
		case err == nil:
			if told {
				d.log.Noticef("The other server has ended, and this one has the data file.")
			}
			return nil
		case d.clock.Elapsed() < deadline:
			if !told {
				d.log.Warningf("Waiting up to %v for the data file: %v", wait, err)
			}
			time.Sleep(lockPause)
		case d.host.Config().Managed:
			return fmt.Errorf("%w; end that server, or give this one another dir or dbfilename", err)
		case hasRules:
			return fmt.Errorf("%w; end that server, give this one another dir or dbfilename, or %s", err, keepNothing)
		default:
			d.log.Warningf("What this server holds is not saved while the other one runs; another dir or dbfilename changes that: %v", err)
			return nil
		}
	}
}

const keepNothing = `start with --save "" to keep nothing`

// checkWritable fails if no save can ever succeed. A volume that is only full may get room, and its data can be read meanwhile.
func (d *DataFile) checkWritable() error {
	file, err := durable.Create(d.Path(), durable.FileMode)
	if err == nil {
		file.Discard()
	}
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) {
		return fmt.Errorf("no data can be kept in %s (%w); set dir to a directory that this user may write, or %s",
			d.host.Config().Dir, errors.Unwrap(err), keepNothing)
	}
	return nil
}

// lockNow locks the configured data file before the server runs. It fails only when another server
// holds the file; where locks do not work, it succeeds.
func (d *DataFile) lockNow() error {
	path := d.Path()
	if d.LockedPath() == path {
		return nil
	}
	return d.Locked(d.locks.Acquire(path))
}

// LockedPath is the path of the data file that is locked; "": none is.
func (d *DataFile) LockedPath() string {
	if d.lock == nil {
		return ""
	}
	return d.lock.Path()
}

// Locked takes over the result of an attempt to lock the data file. Like lockNow it fails only
// when another server holds the file.
func (d *DataFile) Locked(lock *durable.Lock, err error) error {
	var held *durable.HeldError
	if errors.As(err, &held) {
		if d.lock == nil {
			d.taken = err
		}
		return err
	}
	if err != nil {
		d.log.Warningf("Nothing keeps a second server from using the data file of this one: %v", err)
	}
	d.Unlock(d.lock) // a snapshot that is being written there keeps its share
	d.lock, d.taken, d.triedAt = lock, nil, 0
	return nil
}

// MayWrite returns why the data file must not be replaced.
func (d *DataFile) MayWrite() error { return d.taken }

// retry returns the two steps by which this server gets the data file when the server that held
// it has ended: lock runs outside the reactor, because a volume may hang, and then take runs on it.
func (d *DataFile) retry() (lock func() error, take func(error)) {
	path, held := d.Path(), (*durable.Lock)(nil)
	lock = func() (err error) {
		held, err = d.locks.Acquire(path)
		return err
	}
	take = func(err error) {
		if d.taken != nil && path == d.Path() {
			_ = d.Locked(held, err) // MayWrite has the error
		} else if held != nil {
			d.Unlock(held)
		}
	}
	return lock, take
}

// Tick tries once a second to get the data file from another server that may have ended.
func (d *DataFile) Tick() {
	if d.taken != nil && d.clock.Mono-d.triedAt >= lockPeriod {
		d.triedAt = d.clock.Mono
		d.host.OnLocks(d.retry())
	}
}

// SavesByItself reports whether the server saves without being asked, by the save rules
// and when it shuts down. An instance of a cluster does, unless it has a log on disk instead.
func (d *DataFile) SavesByItself() bool {
	c := d.host.Config()
	return (c.Managed && !c.AppendOnly) || len(c.Save) > 0
}

// keepsSyncFiles reports whether a snapshot that replication needed becomes the data
// file. It does not when another server holds that file, when rdb-del-sync-files
// forbids it, or when the log on disk is what an instance of a cluster keeps.
func (d *DataFile) keepsSyncFiles() bool {
	if d.supersededByAOF() {
		return false
	}
	if d.host.Config().RDBDelSyncFiles && len(d.host.Config().Save) == 0 && !d.host.Config().Managed {
		return false
	}
	return d.MayWrite() == nil
}

// Release releases the data file for the next server.
func (d *DataFile) Release() {
	d.lock.Release()
	d.lock, d.taken = nil, nil
}

// supersededByAOF reports whether only the log is kept, and not the snapshot beside it. In a
// cluster nobody else cleans up the volume, and old snapshots would fill it.
func (d *DataFile) supersededByAOF() bool { return d.host.Config().Managed && !d.SavesByItself() }

// removeLeftovers deletes the unfinished files of a server that did not end in order.
func (d *DataFile) removeLeftovers() {
	if d.lock == nil {
		return // another server may be writing them
	}
	unfinished := []string{d.Path()}
	if d.host.Config().Managed {
		unfinished = append(unfinished, filepath.Join(d.host.Config().Dir, role.FileName))
	}
	for _, path := range unfinished {
		if err := durable.RemoveLeftovers(path); err != nil {
			d.log.Warningf("Leftover of an earlier run: %v", err)
		}
	}
}

// Unlock releases a lock, outside the reactor and before any later work on files.
func (d *DataFile) Unlock(lock *durable.Lock) {
	if lock != nil {
		d.host.OnLocks(func() error {
			lock.Release()
			return nil
		}, func(error) {})
	}
}
