package server

import (
	"errors"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/command"
)

func (s *Server) cmdClientKill(call *command.Call) {
	if len(call.Args) == 3 {
		s.killByAddress(call)
		return
	}
	me, killed, suicide := session(call), 0, false
	var f clientFilter
	f.set("skipme", func(c *conn) bool { return c != me })
	if refusal := f.parse(s, me, call.Args[2:]); refusal != "" {
		call.Fail(refusal)
		return
	}
	slices.Sort(f.ids)
	f.ids = slices.Compact(f.ids) // a client that is named twice counts once
	for _, c := range f.selected(s) {
		killed++
		if c == me {
			suicide = true
		} else {
			s.killConn(c)
		}
	}
	call.Out.Int(int64(killed))
	if suicide {
		s.closeAfterReply(me)
	}
}

// killConn closes another client's connection. The link to the primary reconnects.
func (s *Server) killConn(c *conn) {
	if c.has(flagPrimary) {
		s.repl.Uplink().Reconnect(errLinkKilled)
		return
	}
	s.closeConn(c)
}

var errLinkKilled = errors.New("CLIENT KILL was called for the link")

// killByAddress is the old form with one argument.
func (s *Server) killByAddress(call *command.Call) {
	found := s.connsWhere(func(c *conn) bool { return c.peer == string(call.Args[2]) })
	if len(found) == 0 {
		call.Fail("ERR No such client")
		return
	}
	call.Out.OK()
	if c := found[0]; c == session(call) {
		s.closeAfterReply(c)
	} else {
		s.killConn(c)
	}
}
