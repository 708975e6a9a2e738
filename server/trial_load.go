package server

import (
	"io"
	"math"
	"os"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir"
	"github.com/lockstep-db/lockstep/server/disk/persist"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/replcheck"
)

// trialDatabases is the most that a configuration can have, since a trial does not know the real one.
const trialDatabases = 1 << 14

// Trial is what a start would load.
type Trial struct {
	Keys      int64 // expired ones included
	Databases int   // the least value of that directive that has a place for all keys
}

// TryLog loads a log with the code of a start, and discards the data. It takes as much memory as a server
// would, opens no port and changes no file.
func TryLog(log *aof.Stored) (Trial, error) {
	return tryLoad(func(s *Server, done func(error)) { s.loader.LoadAOF(log, true, done) })
}

// CheckLog loads a log like TryLog, and returns the DEBUG DIGEST of its data, expired keys included.
// It also takes part in each consistency check whose marker and sums are in the log.
func CheckLog(log *aof.Stored) (digest string, checks []instance.CheckResult, err error) {
	_, err = tryLoad(func(s *Server, done func(error)) {
		replay := &replcheck.Replay{Keyspace: s.keyspace, Libraries: s.functions.Sources}
		s.repl.replayedChecks = replay
		s.loader.LoadAOF(log, true, func(err error) {
			if err == nil {
				digest, checks = s.keyspaceDigest(), replay.Results
			}
			done(err)
		})
	})
	return digest, checks, err
}

// SaveLog loads a log like TryLog, and saves its data as a snapshot at path, with the log's replication ID and offset.
func SaveLog(log *aof.Stored, path string) error {
	end, err := datadir.EndOf(log)
	if err != nil {
		return err
	}
	return withLog(log, func(s *Server) error {
		file := s.snapshotOwner().Create(snapshot.FileOptions{Path: path, Adopt: true})
		options := s.saver.SnapshotOptions()
		options.Header.Position = end
		made, err := s.snapshotOwner().BeginNow(options, file)
		if made == nil {
			file.Abandon()
		}
		return err
	})
}

// VisitLog loads a log like TryLog, and lends its data to visit, expired keys included.
func VisitLog(log *aof.Stored, visit func(*store.Keyspace) error) error {
	return withLog(log, func(s *Server) error { return visit(s.keyspace) })
}

func withLog(log *aof.Stored, use func(*Server) error) error {
	_, err := tryLoad(func(s *Server, done func(error)) {
		s.loader.LoadAOF(log, true, func(err error) {
			if err == nil {
				err = use(s)
			}
			done(err)
		})
	})
	return err
}

// TrySnapshot is TryLog for a snapshot.
func TrySnapshot(path string) (Trial, error) {
	return tryLoad(func(s *Server, done func(error)) {
		file, err := os.Open(path)
		if err != nil {
			done(err)
			return
		}
		s.loader.LoadFile(file, done)
	})
}

func tryLoad(load func(s *Server, done func(error))) (t Trial, err error) {
	cfg := config.Default()
	cfg.Dir, cfg.Save = os.DevNull, nil // no file can be made below it
	cfg.Databases, cfg.ProtoMaxBulkLen = trialDatabases, math.MaxInt32
	s, err := New(Options{Config: cfg, Output: io.Discard, Embedded: true})
	if err != nil {
		return t, err
	}
	defer s.log.Finish()
	if s.reactor, err = reactor.New(&s.clock); err != nil {
		return t, err
	}
	defer s.reactor.Close()
	defer s.reactor.LockThread()()
	defer s.closeEverything()
	s.loader.Begin(persist.Trial) // the server ends with the load
	s.startCron()
	load(s, func(err error) { s.exit, s.stopped = err, true })
	s.loop()
	for db := range s.keyspace.Databases() {
		if keys := s.keyspace.DB(db).Len(); keys > 0 {
			t = Trial{Keys: t.Keys + int64(keys), Databases: db + 1}
		}
	}
	return t, s.exit
}
