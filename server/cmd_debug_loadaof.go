package server

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/persist"
)

const (
	errNoLogToLoad    command.ReplyError = "ERR there is no append-only file; BGREWRITEAOF writes one"
	errPrimaryChanges command.ReplyError = "ERR the primary changes the data of this replica meanwhile; REPLICAOF NO ONE ends that"
)

// debugLoadAOF replaces the data set with what a restart would find in the files of the log. Tests
// compare the two. The stream goes on as it was.
func (s *Server) debugLoadAOF(call *command.Call) {
	if s.isReplica() {
		call.Fail(errPrimaryChanges)
		return
	}
	done, ok := s.beginReload(call)
	if !ok {
		return
	}
	endLoad := func() {}
	ended := func(err error) {
		endLoad()
		done(s.logLoadedAgain(err))
	}
	s.awaitWholeLog(func() { endLoad = s.loader.Begin(persist.Debug) }, func(err error) {
		if err != nil {
			ended(err)
			return
		}
		s.loadLogAgain(ended)
	})
}

// wholeLogPoll is how often DEBUG LOADAOF looks whether the files are complete.
const wholeLogPoll = 5 * time.Millisecond

// awaitWholeLog calls then when the files have everything. It calls stopWrites first, or they never might.
func (s *Server) awaitWholeLog(stopWrites func(), then func(error)) {
	if s.stopped {
		return
	}
	if !s.aof.On() && !s.aof.Wanted() {
		stopWrites()
		then(nil)
		return
	}
	if s.aof.On() {
		s.aof.Flush()
		p := s.aof.Progress()
		if p.Err != nil {
			then(fmt.Errorf("write the append-only file: %w", p.Err))
			return
		}
		if p.Complete && !s.core.BaseRunning() && !s.core.BaseWanted() {
			stopWrites()
			if p.InFile >= s.repl.Offset() {
				then(nil)
				return
			}
		}
	}
	s.reactor.After(wholeLogPoll, func() { s.awaitWholeLog(stopWrites, then) })
}

// loadLogAgain loads the files into an empty keyspace.
func (s *Server) loadLogAgain(done func(error)) {
	s.aof.Find(func(found *aof.Stored, err error) { s.foundAgain(found, err, done) })
}

func (s *Server) foundAgain(found *aof.Stored, err error, done func(error)) {
	if err == nil && (found == nil || found.Empty()) {
		err = errNoLogToLoad
	}
	if err != nil {
		done(err)
		return
	}
	unsaved := s.env.Stats.Dirty
	s.loader.Empty()
	s.repl.Mute(true)
	s.loader.LoadAOF(found, true, func(err error) {
		s.repl.Mute(false)
		s.env.Stats.Dirty = unsaved
		done(err)
	})
}

// logLoadedAgain returns to normal service. Its result is the client's error, "" if there is none.
func (s *Server) logLoadedAgain(err error) command.ReplyError {
	s.observers.Blocked.SignalAll(keys.All)
	if err != nil {
		s.log.Warningf("DEBUG LOADAOF: %v", err)
		return asReply(err)
	}
	s.log.Warningf("Append Only File loaded by DEBUG LOADAOF")
	return ""
}
