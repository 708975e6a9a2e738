package server

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
)

// While a script runs for longer than busy-reply-threshold, the server handles its other clients
// from time to time: they learn that it is busy, and may end the script. Timers, posted functions
// and the stream of a primary wait, because they might change the data that the script works on,
// or the server's role. Health checks report a stalled reactor, which is true.

const (
	// busyPollEvery is how often a slow script lets other clients have their turn.
	busyPollEvery = 2 * time.Millisecond
	// libraryTime is how long the code of a library that a client sends may take to register its
	// functions. Libraries from files and from the primary's stream have no limit: a server has
	// accepted them before, and they must load however slow the machine is.
	libraryTime = 500 * time.Millisecond
	// busyEvents is how many events the server handles in one such turn.
	busyEvents = 128
	// signalPatience stands in for a busy-reply-threshold of 0 when signals wait. A quick script must not cost
	// the final snapshot, and nothing else can end an endless one then.
	signalPatience = 5 * time.Second
)

const (
	errScriptKilled = "Script killed by user with SCRIPT KILL..."
	// errScriptAbandoned ends a script that has to wait for growth. No client sees this error.
	errScriptAbandoned = "The script waits for memory"
)

// Interrupt implements script.Host.
func (sc *scripting) Interrupt() string {
	s, run := sc.server, sc.run
	now := s.clock.Elapsed()
	if run == nil {
		byClient := s.executing.client != nil && !s.executing.client.has(flagPrimary)
		if byClient && now-sc.loadingSince > libraryTime {
			return "FUNCTION LOAD timeout"
		}
		return ""
	}
	if run.abandoned {
		return errScriptAbandoned
	}
	threshold := milliseconds(s.config.BusyReplyThreshold)
	if now-run.started >= cmp.Or(threshold, signalPatience) && sc.heedSignals() {
		return errScriptKilled
	}
	if threshold <= 0 || now-run.started < threshold || now-sc.polled < busyPollEvery {
		return ""
	}
	if !run.slow {
		run.slow = true
		how := "SCRIPT KILL"
		if !run.eval {
			how = "FUNCTION KILL"
		}
		s.log.Warningf("Slow script detected: still in execution after %d milliseconds. You can try killing the script using the %s command. Script name is: %s.",
			(now - run.started).Milliseconds(), how, run.name)
	}
	s.serveWhileBusy()
	sc.polled = s.clock.Elapsed()
	if run.killed || s.stopped {
		s.log.Warningf("Lua script killed by user with SCRIPT KILL.")
		return errScriptKilled
	}
	return ""
}

// heedSignals reports whether a signal has ended the server in the middle of a slow script. The first one
// waits for the script, because half of its work cannot be saved. A SIGINT after it insists, as in Redis.
func (sc *scripting) heedSignals() bool {
	s := sc.server
	waiting := s.signals.count.Load()
	switch {
	case waiting == 0:
	case s.signals.lastIsSIGINT.Load() && (waiting > 1 || s.stopping != nil):
		s.exit = errors.New("ended by SIGINT in the middle of a script, without a final snapshot")
		_ = s.shutdown(shutdownOptions{reason: "received SIGINT in a script", noSave: true, now: true, force: true}) // a forced one cannot fail
		return s.stopped
	case !sc.run.signalled:
		sc.run.signalled = true
		s.log.Warningf("The shutdown waits for the script that is running. A further SIGINT ends the server without saving.")
	}
	return false
}

// busy returns the error that names how to end the script.
func (r *scriptRun) busy() command.ReplyError {
	if r.eval {
		return errBusyEval
	}
	return errBusyFunction
}

// running describes the script that is under way, for LOADPROFILE; nil if there is none.
func (sc *scripting) running() *telemetry.Execution {
	run := sc.run
	if run == nil {
		return nil
	}
	c := run.c
	spec, err := sc.server.commands.Resolve(run.command, true)
	if err != nil {
		return nil
	}
	return &telemetry.Execution{
		Call: &command.Call{Args: run.command, DBIndex: c.db, FromPrimary: c.has(flagPrimary)}, Spec: spec, Keys: new(keys.Refs),
		Took: sc.server.clock.Elapsed() - run.started, Peer: c.peer, Name: c.name, User: c.user,
	}
}

// serveWhileBusy runs a turn of the loop in the middle of a command. First it sets aside what
// belongs to that command: its execution, the read buffers into which its arguments point, and
// its connection, from which it neither reads nor writes. It serves no client that waits for a
// key, because the script may change the key again.
func (s *Server) serveWhileBusy() {
	sc := &s.scripts
	executing, tls := s.executing, s.tls.plaintext
	if sc.spareTLS == nil {
		sc.spareArrivals, sc.spareTLS = newArrivals(), make([]byte, len(tls))
	}
	s.executing = s.newExecution()
	s.tls.plaintext = sc.spareTLS
	s.clock.Update()
	s.serveArrivals() // requests that were read before the script began
	arrivals := s.arrivals
	s.arrivals = sc.spareArrivals
	s.dispatchOthers(sc.run.c)
	s.serveArrivals()
	s.arrivals = arrivals
	s.commitTurn(&sc.run.c.session)
	s.executing, s.tls.plaintext = executing, tls
}

// dispatchOthers handles the requests of clients, and new clients, except for one
// connection.
func (s *Server) dispatchOthers(but *conn) {
	var events [busyEvents]reactor.Event
	for _, event := range s.reactor.Look(events[:]) {
		if s.stopped {
			return
		}
		fd := event.Descriptor()
		if c := s.clientAt(fd); c != nil {
			if c != but {
				s.clientEvent(c, event)
			}
		} else if slices.ContainsFunc(s.listeners, func(l listener) bool { return l.fd == fd }) ||
			s.tls.Awaits(fd) {
			s.reactor.Call(event)
		}
	}
	s.tls.TakeShaken()
}

// killScript ends the running script or function, for SCRIPT KILL or FUNCTION KILL.
func (s *Server) killScript(call *command.Call, eval bool) {
	run := s.scripts.run
	switch {
	case run == nil:
		call.Fail(errNotBusy)
	case run.c.has(flagPrimary):
		call.Fail(errOfPrimary)
	case run.wrote:
		call.Fail(errUnkillable)
	case eval && !run.eval:
		call.Fail(errBusyFunction)
	case !eval && run.eval:
		call.Fail(errBusyEval)
	default:
		run.killed = true
		call.Out.OK()
	}
}
