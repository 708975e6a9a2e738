package server

import (
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/process/cpushare"
)

// The server as package replcheck sees it. Its Host interface describes the methods.

func (h partsHost) Position() (history string, offset int64) {
	return h.s.repl.History().ID, h.s.repl.Offset()
}

func (h partsHost) LogPing(argument []byte) {
	h.s.repl.Stamp(false)
	h.s.core.AppendControl(resp.AppendCommand(nil, []byte("ping"), argument))
}

func (h partsHost) MayHaveOwnData() bool { return h.s.mayHaveOwnData() }

func (h partsHost) UnixMilli() int64 { return h.s.clock.UnixMilli }

func (h partsHost) CPU() cpushare.CPU { return cpushare.CPU(h.s.snapshotOwner().CPU) }

// streamPinged takes the argument of a PING in a primary's stream or in the AOF.
func (s *Server) streamPinged(argument []byte) {
	switch replay := s.replay; {
	case replay == nil:
		s.repl.checks.Receive(argument)
	case s.repl.replayedChecks != nil:
		s.repl.replayedChecks.Receive(argument)
	}
}
