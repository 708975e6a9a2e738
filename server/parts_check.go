package server

import (
	"cmp"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/internal/pace"
	"github.com/lockstep-db/lockstep/server/resp"
)

// The server as package replcheck sees it. Its Host interface describes the methods.

func (h partsHost) Position() (history string, offset int64) {
	return h.s.repl.History().ID, h.s.repl.Offset()
}

func (h partsHost) LogPing(argument []byte) {
	h.s.repl.Stamp(false)
	h.s.appendToLog(resp.AppendCommand(nil, []byte("ping"), argument))
}

func (h partsHost) MayHaveOwnData() bool { return h.s.mayHaveOwnData() }

func (h partsHost) UnixMilli() int64 { return h.s.clock.UnixMilli }

func (h partsHost) CPU() pace.CPU { return pace.CPU(h.s.snapshotOwner().CPU) }

// streamPinged takes the argument of a PING in a primary's stream or in the AOF.
func (s *Server) streamPinged(argument []byte) {
	switch replay := s.repl.replay; {
	case replay == nil:
		s.repl.checks.Receive(argument)
	case s.repl.replayedChecks != nil:
		s.repl.replayedChecks.Receive(argument)
	}
}

// startCheck carries out the operator's request.
func (s *Server) startCheck(r instance.CheckRequest) *instance.Error {
	if err := s.core.ObserveEpoch(r.Epoch); err != nil {
		return err
	}
	return s.repl.checks.Start(r)
}

// follow carries out the operator's request. A repair is a full resync from a source, which may be the primary.
func (s *Server) follow(r instance.FollowRequest) *instance.Error {
	switch {
	case s.repl.checks.DifferedIn(r.RepairAfter):
		r.Source = cmp.Or(r.Source, &r.Primary)
	case r.RepairAfter != "":
		r.RepairAfter, r.Source = "", nil
	}
	if err := s.core.Follow(r); err != nil {
		return err
	}
	s.repl.checks.Repairing(r.RepairAfter)
	return nil
}
