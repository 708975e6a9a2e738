package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/command"
)

// execution is the command that is being executed. Commands that are a part of it, those
// of a transaction or a script, are executed for the same client.
//
// The server serves other clients in the middle of a slow script. They get an execution of
// their own, so that this one stays as it is (serveWhileBusy).
type execution struct {
	client *conn         // the client that sent it; nil between two commands
	call   *command.Call // reused for every command, and so is queued
	queued *command.Call // for the commands of a transaction, while call is EXEC
	began  time.Duration // when the command began, on clock.Elapsed
	pushes heldPushes    // for client, once it has its reply
	// outOfMemory is what the gate found before the command. Its scripts go by that, as in Redis: to look again
	// would evict keys in the middle of a transaction, or refuse its second half.
	outOfMemory bool
}

func (s *Server) newExecution() execution {
	return execution{call: &command.Call{Env: &s.env}, queued: &command.Call{Env: &s.env}}
}

// enter begins to execute for c, and reports whether it is a command of its own, not a
// part of another one. leave ends that.
func (e *execution) enter(c *conn) (whole bool) {
	whole = e.client == nil
	e.client = c
	return whole
}

func (e *execution) leave(whole bool) {
	if whole {
		e.client = nil
	}
}

// beginNow starts the clock of the next command, when the server has done something else before
// it.
func (s *Server) beginNow() time.Duration {
	s.executing.began = s.clock.Elapsed()
	return s.executing.began
}

// tookSince returns how long a command took that began at the given time. The next command begins
// now, so the server reads the clock only once for both.
func (s *Server) tookSince(began time.Duration) time.Duration { return s.beginNow() - began }
