package server

import (
	"fmt"
	"strings"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/replication"
)

// A client that has sent CLIENT CAPA redirect gets the primary's address from a replica, instead
// of old data or a refusal.

// redirection is how the server handles such a client's command.
type redirection uint8

const (
	serveHere     redirection = iota
	redirectNow               // -REDIRECT host:port
	redirectLater             // the primary is changing: hold the command back until it is known
)

const redirectCode = "REDIRECT "

// redirects decides what to do with such a client's command, from the role of this server and
// what it knows of the primary.
func (s *Server) redirects(c *conn, spec *command.Spec, args [][]byte) redirection {
	if c.flags&(flagPrimary|flagReplica) != 0 {
		return serveHere
	}
	flags := s.gateFlags(spec, args)
	if c.tx != nil && spec == s.execCommand {
		flags |= c.tx.flags
	}
	if flags&command.Write == 0 && (flags&command.ReadOnly == 0 || c.has(flagReadonly)) {
		return serveHere
	}
	switch {
	case !s.repl.Follows():
		if s.core.HandedOver() && !s.mayOriginate() {
			return redirectLater
		}
		return serveHere
	case s.repl.failover.state == replication.FailoverInProgress:
		// The target may not know yet that it is the primary, and would redirect the client back
		// to this server.
		return redirectLater
	}
	return redirectNow
}

func (s *Server) redirectReply() command.ReplyError {
	t := s.repl.Uplink().Target()
	return command.ReplyError(fmt.Sprintf("%s%s:%d", redirectCode, t.Host, t.Port))
}

func isRedirect(why command.ReplyError) bool { return strings.HasPrefix(string(why), redirectCode) }

// holdForPrimary holds c back until this server knows the primary.
func (s *Server) holdForPrimary(c *conn) {
	s.holdBack(c)
	if s.core.HasYielded() {
		s.reactor.After(commit.HandoverPatience, s.releaseHeld)
	}
}

// cmdClientCapa records the capabilities of the client. It ignores unknown ones, because
// the client must work without them too.
func cmdClientCapa(call *command.Call) {
	for _, capability := range call.Args[2:] {
		if foldIs(capability, "redirect") {
			session(call).flags |= flagRedirect
		}
	}
	call.Out.OK()
}

// cmdReadonly and cmdReadwrite set whether the client accepts a replica's data. Without cluster
// mode, only a client that understands redirects has the choice.
func cmdReadonly(call *command.Call)  { setReadonly(call, true) }
func cmdReadwrite(call *command.Call) { setReadonly(call, false) }

func setReadonly(call *command.Call, on bool) {
	c := session(call)
	if !c.has(flagRedirect) {
		call.Fail(errClusterOff)
		return
	}
	c.set(flagReadonly, on)
	call.Out.OK()
}
