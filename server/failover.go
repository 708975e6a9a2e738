package server

import (
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/client/pause"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Refusals of FAILOVER, as Redis spells them.
const (
	errFailoverForce     command.ReplyError = "ERR FAILOVER with force option requires both a timeout and target HOST and IP."
	errFailoverTimeout   command.ReplyError = "ERR FAILOVER timeout must be greater than 0"
	errFailoverRunning   command.ReplyError = "ERR FAILOVER already in progress."
	errFailoverReplica   command.ReplyError = "ERR FAILOVER is not valid when server is a replica."
	errFailoverNobody    command.ReplyError = "ERR FAILOVER requires connected replicas."
	errFailoverNotOurs   command.ReplyError = "ERR FAILOVER target HOST and PORT is not a replica."
	errFailoverNotOnline command.ReplyError = "ERR FAILOVER target replica is not online."
	errFailoverNone      command.ReplyError = "ERR No failover in progress."
)

// failover is a FAILOVER under way.
type failover struct {
	state  replication.FailoverState
	host   string // empty: whichever replica has everything first
	port   int
	wait   replication.FailoverWait
	writes commit.Ticket // the end of those that the target must have
	ticker *reactor.Timer
}

func (s *Server) cmdFailover(call *command.Call) {
	if s.config.Managed {
		call.Fail(errManagedRole)
		return
	}
	o, refusal := parseFailover(call.Args[1:])
	if refusal != "" {
		call.Fail(refusal)
		return
	}
	if o.abort {
		if s.repl.failover.state == replication.NoFailover {
			call.Fail(errFailoverNone)
			return
		}
		s.abortFailover("FAILOVER ABORT")
		call.Out.OK()
		return
	}
	if refusal := s.failoverGate(o); refusal != "" {
		call.Fail(refusal)
		return
	}
	s.beginFailover(o)
	if tx := session(call).tx; tx != nil {
		tx.changeRole = s.awaitFailoverTarget
	} else {
		s.awaitFailoverTarget()
	}
	call.Out.OK()
}

type failoverOptions struct {
	host         string
	port         int64
	force, abort bool
	timeout      time.Duration
	hasTimeout   bool
}

func parseFailover(args [][]byte) (o failoverOptions, refusal command.ReplyError) {
	for i := 0; i < len(args); i++ {
		left := len(args) - i - 1
		switch {
		case foldIs(args[i], "timeout") && left >= 1 && !o.hasTimeout:
			ms, ok := parseInt(args[i+1])
			if !ok {
				return o, errNotInteger
			}
			if ms <= 0 {
				return o, errFailoverTimeout
			}
			o.timeout, o.hasTimeout = milliseconds(ms), true
			i++
		case foldIs(args[i], "to") && left >= 2 && o.host == "":
			port, ok := parseInt(args[i+2])
			if !ok {
				return o, errNotInteger
			}
			o.host, o.port = string(args[i+1]), port
			i += 2
		case foldIs(args[i], "force") && !o.force:
			o.force = true
		case foldIs(args[i], "abort") && len(args) == 1:
			o.abort = true
		default:
			return o, errSyntax
		}
	}
	return o, ""
}

func (s *Server) failoverGate(o failoverOptions) command.ReplyError {
	r := &s.repl
	switch {
	case r.failover.state != replication.NoFailover:
		return errFailoverRunning
	case s.config.ReplicaOf != nil:
		return errFailoverReplica
	case len(r.Replicas()) == 0:
		return errFailoverNobody
	case o.force && (!o.hasTimeout || o.host == ""):
		return errFailoverForce
	case o.host == "":
		return ""
	}
	f := s.feedAt(o.host, int(o.port))
	switch {
	case f == nil:
		return errFailoverNotOurs
	case !f.Online():
		return errFailoverNotOnline
	}
	return ""
}

func (s *Server) feedAt(host string, port int) *link.Feed {
	for _, f := range s.repl.Replicas() {
		if h, p := f.Address(); strings.EqualFold(h, host) && p == port {
			return f
		}
	}
	return nil
}

func (s *Server) beginFailover(o failoverOptions) {
	fo := &s.repl.failover
	*fo = failover{state: replication.FailoverWaitingForSync, host: o.host, port: int(o.port)}
	fo.wait.Force = o.force
	s.repl.FailingOver = true
	if o.hasTimeout {
		fo.wait.Deadline = s.clock.Elapsed() + o.timeout
	}
	s.pause.Begin(century, false, pause.ForFailover)
}

// awaitFailoverTarget begins to wait until the target has all writes so far.
func (s *Server) awaitFailoverTarget() {
	fo := &s.repl.failover
	if fo.state != replication.FailoverWaitingForSync {
		return // the same transaction has aborted it
	}
	fo.wait.Offset, fo.writes = s.repl.Offset(), s.core.End()
	// Replicas answer this at once. Otherwise they acknowledge once a second, and writes would wait.
	s.effects.appendControl(replication.GetAck)
	s.log.Noticef("FAILOVER requested to %s at offset %d", orAny(fo.host, fo.port), fo.wait.Offset)
	s.failoverTick()
}

func orAny(host string, port int) string {
	if host == "" {
		return "any replica"
	}
	return hostPort(host, port)
}

// failoverPoll is how often to look whether the target has everything.
const failoverPoll = 5 * time.Millisecond

// failoverTick runs failoverCron again and again.
func (s *Server) failoverTick() {
	if s.repl.failover.state != replication.NoFailover {
		s.failoverCron()
		s.repl.failover.ticker.Stop()
		s.repl.failover.ticker = s.reactor.After(failoverPoll, s.failoverTick)
	}
}

// failoverCron moves a FAILOVER forward that waits for its target.
func (s *Server) failoverCron() {
	fo := &s.repl.failover
	if fo.state != replication.FailoverWaitingForSync || s.effects.depth > 0 { // acknowledgements come during a slow script, too
		return
	}
	f := s.caughtUp()
	switch replication.NextFailoverMove(fo.wait, f != nil, s.clock.Elapsed()) {
	case replication.FailoverHandOver:
		host, port := f.Address()
		s.handOver(host, port)
	case replication.FailoverHandOverForced:
		s.log.Warningf("FAILOVER to %s forced before it has everything", orAny(fo.host, fo.port))
		s.handOver(fo.host, fo.port)
	case replication.FailoverAbort:
		s.abortFailover("the target has not caught up in time")
	}
}

// caughtUp returns the target, or any replica when none was named, if it has every write. Redis
// leaves the request for an acknowledgement out of the answer to it. That request must at least have
// left, which waits for the disk: a target that is promoted without it could not let this server continue.
func (s *Server) caughtUp() *link.Feed {
	fo := &s.repl.failover
	for _, f := range s.repl.Replicas() {
		if h, p := f.Address(); fo.host != "" && (!strings.EqualFold(h, fo.host) || p != fo.port) {
			continue
		}
		sent := f.Status(s.clock.Mono).SentOffset
		if f.Progress().HasAcked && s.core.Check(fo.writes, commit.Need{Replica: f}) == commit.Safe && sent == s.repl.Offset() {
			return f
		}
	}
	return nil
}

// handOver makes this server a replica of the target, whose promotion the PSYNC asks for.
func (s *Server) handOver(host string, port int) {
	s.repl.failover.state = replication.FailoverInProgress
	s.log.Noticef("Failover target is %s: handing over", hostPort(host, port))
	s.setReplicaOf(link.Target{Host: host, Port: port, TakeOver: func(refusal error) {
		if refusal != nil {
			s.failoverRefused(refusal)
		} else {
			s.failoverDone()
		}
	}})
}

// failoverDone is called when the target has answered as a primary.
func (s *Server) failoverDone() {
	if s.repl.failover.state == replication.FailoverInProgress {
		s.log.Noticef("Failover complete: this server is a replica now")
		s.endFailover()
		s.dismissWaiters(false)
	}
}

// failoverRefused makes this server a primary again. Its history gets a new name, because the
// target may have been a primary for a moment.
func (s *Server) failoverRefused(err error) {
	s.log.Warningf("The failover target refused: %v", err)
	s.abortFailover("the target refused")
}

func (s *Server) abortFailover(why string) {
	s.log.Warningf("FAILOVER aborted: %s", why)
	if s.repl.failover.state == replication.FailoverInProgress {
		s.core.Lead()
		s.config.ReplicaOf = nil
	}
	s.endFailover()
}

func (s *Server) endFailover() {
	s.repl.failover.ticker.Stop()
	s.repl.failover = failover{}
	s.repl.FailingOver = false
	s.pause.End(pause.ForFailover)
}
