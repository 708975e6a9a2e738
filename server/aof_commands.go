package server

import (
	"fmt"

	"github.com/lockstep-db/lockstep/server/command"
)

// What users see of the log on disk: BGREWRITEAOF, INFO, and the refusal of writes. WAITAOF is
// with WAIT, in wait.go.

func (s *Server) cmdBgRewriteAOF(call *command.Call) {
	switch w := &s.aof.rewrite; {
	case w.running || s.aof.opening && s.aof.once:
		call.Fail("ERR Background append only file rewriting already in progress")
	default:
		w.scheduled, s.aof.once = true, !s.config.AppendOnly
		if s.effects.depth == 0 {
			s.aofCron()
		}
		if !w.running && !s.aof.opening {
			call.Out.Simple("Background append only file rewriting scheduled")
			return
		}
		call.Out.Simple("Background append only file rewriting started")
	}
}

// aofRefusal is what a write is told while the disk does not take it.
func (s *Server) aofRefusal() command.ReplyError {
	if !s.aof.failed {
		return ""
	}
	return command.ReplyError(fmt.Sprintf("MISCONF Errors writing to the AOF file: %v%s", s.aof.why, s.roomAdvice(s.aof.why)))
}
