package server

import (
	"errors"
	"fmt"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// What users see of the log on disk: BGREWRITEAOF, INFO, and the refusal of writes. WAITAOF is
// with WAIT, in wait.go.

func (s *Server) cmdBgRewriteAOF(call *command.Call) {
	if !s.aof.RequestRewrite() {
		call.Fail("ERR Background append only file rewriting already in progress")
		return
	}
	if s.effects.depth == 0 {
		s.aof.Tick()
	}
	if !s.aof.Rewriting() {
		call.Out.Simple("Background append only file rewriting scheduled")
		return
	}
	call.Out.Simple("Background append only file rewriting started")
}

// aofFailure is why the AOF takes no writes, or only deletions; nil: it takes all.
func (s *Server) aofFailure() error {
	if err := s.core.Failure(); err != nil {
		return err
	}
	return s.aof.Full()
}

// aofRefusal is what a write is told then.
func (s *Server) aofRefusal(why error) command.ReplyError {
	if errors.Is(why, commit.ErrInvariant) {
		return command.ReplyError("MISCONF " + why.Error())
	}
	return command.ReplyError(fmt.Sprintf("MISCONF Errors writing to the AOF file: %v%s", why, s.aof.Advice(why)))
}

// makesRoom reports whether a write runs although the volume is full. Those do that also run when the memory is
// full, as long as the AOF takes them. After that only an empty data set helps.
func (s *Server) makesRoom(c *conn, spec *command.Spec, flags command.Flags) bool {
	if s.core.Failure() == nil {
		return s.aof.Full() != nil && flags&command.DenyOOM == 0
	}
	empties := spec.Name == "flushall" || spec.Name == "flushdb" && int(s.keyspace.DB(c.db).Len()) == int(s.keyspace.Len())
	return empties && s.functions.Libraries() == 0 && s.aof.FlushMakesRoom()
}
