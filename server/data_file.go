package server

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/durable"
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

// dataFile is the right to write the file with the data set, dir/dbfilename.
type dataFile struct {
	lock *durable.Lock // nil: it is not ours, or locks do not work there
	// taken is why this server must not write the file: another one holds it. nil: it may.
	taken   error
	triedAt time.Duration // when this server last tried to get it all the same
}

// lockPeriod is how often a server whose data file another one holds tries to lock it.
const lockPeriod = time.Second

// dataDir is where the files of this server are, as an absolute path.
func (s *Server) dataDir() string { return s.config.Dir }

func (s *Server) snapshotPath() string { return filepath.Join(s.dataDir(), s.config.DBFilename) }

// ownDataFile locks the data file before anything reads it, and waits for a server that is about
// to end. A server with save rules of its own does not start without the lock. One with only the
// default rules does start, like a second redis-server in the same directory, but it does not
// write the file.
func (s *Server) ownDataFile() error {
	wait := lockWait
	if s.config.Managed {
		wait = lockWaitManaged
	}
	deadline := s.clock.Elapsed() + wait
	for told := false; ; told = true {
		err := s.lockDataFile()
		switch {
		case err == nil:
			if told {
				s.log.Noticef("The other server has ended, and this one has the data file.")
			}
			return nil
		case s.clock.Elapsed() < deadline:
			if !told {
				s.log.Warningf("Waiting up to %v for the data file: %v", wait, err)
			}
			time.Sleep(lockPause)
		case s.config.Managed || len(s.config.Save) > 0 && !slices.Equal(s.config.Save, config.Default().Save):
			return fmt.Errorf("%w; end that server, or give this one another dir or dbfilename", err)
		default:
			s.log.Warningf("What this server holds is not saved while the other one runs; another dir or dbfilename changes that: %v", err)
			return nil
		}
	}
}

// lockDataFile locks the configured data file before the server runs. It fails only when another server
// holds the file; where locks do not work, it succeeds.
func (s *Server) lockDataFile() error {
	path := s.snapshotPath()
	if s.dataFile.path() == path {
		return nil
	}
	return s.lockedDataFile(s.files.locks.Acquire(path))
}

// path is that of the data file that is locked; "": none is.
func (d *dataFile) path() string {
	if d.lock == nil {
		return ""
	}
	return d.lock.Path()
}

// lockedDataFile takes over the result of an attempt to lock the data file. Like lockDataFile it fails only
// when another server holds the file.
func (s *Server) lockedDataFile(lock *durable.Lock, err error) error {
	d := &s.dataFile
	var held *durable.HeldError
	if errors.As(err, &held) {
		if d.lock == nil {
			d.taken = err
		}
		return err
	}
	if err != nil {
		s.log.Warningf("Nothing keeps a second server from using the data file of this one: %v", err)
	}
	s.unlock(d.lock) // a snapshot that is being written there keeps its share
	*d = dataFile{lock: lock}
	return nil
}

// mayWriteData returns why the data file must not be replaced.
func (s *Server) mayWriteData() error { return s.dataFile.taken }

// retryDataFile returns the two steps by which this server gets the data file when the server that held
// it has ended: lock runs outside the reactor, because a volume may hang, and then take runs on it.
func (s *Server) retryDataFile() (lock func() error, take func(error)) {
	path, held := s.snapshotPath(), (*durable.Lock)(nil)
	lock = func() (err error) {
		held, err = s.files.locks.Acquire(path)
		return err
	}
	take = func(err error) {
		if s.dataFile.taken != nil && path == s.snapshotPath() {
			_ = s.lockedDataFile(held, err) // mayWriteData has the error
		} else if held != nil {
			s.unlock(held)
		}
	}
	return lock, take
}

// dataFileCron tries once a second to get the data file from another server that may have ended.
func (s *Server) dataFileCron() {
	if d := &s.dataFile; d.taken != nil && s.clock.Mono-d.triedAt >= lockPeriod {
		d.triedAt = s.clock.Mono
		s.onFiles(s.retryDataFile())
	}
}

// savesByItself reports whether the server saves without being asked, by the save rules
// and when it shuts down. An instance of a cluster does, unless it has a log on disk instead.
func (s *Server) savesByItself() bool {
	return s.config.Managed && !s.config.AppendOnly || len(s.config.Save) > 0 && s.mayWriteData() == nil
}

// keepsSyncFiles reports whether a snapshot that replication needed becomes the data
// file. It does not when another server holds that file, when rdb-del-sync-files
// forbids it, or when the log on disk is what an instance of a cluster keeps.
func (s *Server) keepsSyncFiles() bool {
	if s.supersedesSnapshot() {
		return false
	}
	if s.config.RDBDelSyncFiles && len(s.config.Save) == 0 && !s.config.Managed {
		return false
	}
	return s.mayWriteData() == nil
}

// releaseDataFile releases the data file for the next server.
func (s *Server) releaseDataFile() {
	s.dataFile.lock.Release()
	s.dataFile = dataFile{}
}

// dataPath is where a file or directory of this server is.
func (s *Server) dataPath(name string) string { return filepath.Join(s.dataDir(), name) }

// supersedesSnapshot reports whether only the log is kept, and not the snapshot beside it. In a
// cluster nobody else cleans up the volume, and old snapshots would fill it.
func (s *Server) supersedesSnapshot() bool { return s.config.Managed && !s.savesByItself() }
