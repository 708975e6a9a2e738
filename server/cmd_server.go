package server

import (
	"fmt"

	"github.com/lockstep-db/lockstep/server/data/command"
)

// serverSpecs are the commands about the process.
func (s *Server) serverSpecs() []*command.Spec {
	open := command.Loading | command.Stale
	return []*command.Spec{
		{Name: "time", Arity: 1, Flags: open | command.Fast, Run: s.cmdTime},
		{Name: "info", Arity: -1, Flags: open, Categories: command.CatDangerous, Run: s.cmdInfo},
		{Name: "lolwut", Arity: -1, Flags: command.ReadOnly | command.Fast, Run: s.cmdLolwut},
		{Name: "monitor", Arity: 1, Flags: command.Admin | command.NoScript | open, Run: s.cmdMonitor},
		{Name: "shutdown", Arity: -1, Flags: command.Admin | command.NoScript | open | command.NoMulti | command.AllowBusy, Run: s.cmdShutdown},
		{Name: "save", Arity: 1, Flags: command.Admin | command.NoScript | command.NoAsyncLoading | command.NoMulti, Run: s.cmdSave},
		{Name: "bgsave", Arity: -1, Flags: command.Admin | command.NoScript | command.NoAsyncLoading, Run: s.cmdBgsave},
		{Name: "lastsave", Arity: 1, Flags: open | command.Fast, Categories: command.CatAdmin | command.CatDangerous,
			Run: func(c *command.Call) { c.Out.Int(s.saver.Stats().LastSave) }},
		s.users.Spec(s.cmdACLLoad, s.cmdACLSave),
		s.migrateSpec(),
		s.configSpec(),
		s.debugSpec(),
		s.memorySpec(),
	}
}

// cmdTime returns the time, which stands still during a script or transaction.
func (s *Server) cmdTime(call *command.Call) {
	at := s.clock.Elapsed()
	switch {
	case s.scripts.run != nil && s.scripts.run.slow: // as in Redis, or a script that waits for the clock would never end
	case s.scripts.run != nil:
		at = s.scripts.run.started
	case session(call).tx != nil: // the command runs in a transaction
		at = session(call).tx.began
	}
	us := s.clock.Time(at).UnixMicro()
	call.Out.Array(2)
	call.Out.BulkInt(us / 1e6)
	call.Out.BulkInt(us % 1e6)
}

const errSaveBusy command.ReplyError = "ERR Background save already in progress"

// cmdSave saves the data as it is now. Unlike in Redis only the client waits.
func (s *Server) cmdSave(call *command.Call) {
	if s.saver.Saving() || s.saver.Running() {
		call.Fail(errSaveBusy)
		return
	}
	answer := s.awaitOutcome(session(call))
	s.saver.Save(func(err error) {
		if err != nil {
			answer(command.ReplyError("ERR " + err.Error()))
			return
		}
		answer("")
	})
}

func (s *Server) cmdBgsave(call *command.Call) {
	schedule := false
	switch {
	case len(call.Args) == 1:
	case len(call.Args) == 2 && foldIs(call.Args[1], "schedule"):
		schedule = true
	case len(call.Args) == 2 && foldIs(call.Args[1], "cancel"):
		s.cancelSave(call)
		return
	default:
		call.Fail(errSyntax)
		return
	}
	switch {
	case s.saver.Saving():
		call.Fail(errSaveBusy)
	case s.saver.Running() || session(call).has(flagMulti):
		// A snapshot for a replica is under way, or more commands of the transaction follow, so
		// this snapshot begins afterwards.
		if !schedule && !session(call).has(flagMulti) {
			call.Fail("ERR Another child process is active (RDB child): can't BGSAVE right now. Use BGSAVE SCHEDULE in order to schedule a BGSAVE whenever possible.")
			return
		}
		s.saver.Schedule()
		call.Out.Simple("Background saving scheduled")
	default:
		if err := s.saver.Start(func(error) {}); err != nil {
			call.Fail(command.ReplyError("ERR " + err.Error()))
			return
		}
		call.Out.Simple("Background saving started")
	}
}

// cancelSave gives up the snapshot under way. If a replica waits for it, the replica asks again.
func (s *Server) cancelSave(call *command.Call) {
	switch {
	case s.saver.Running():
		s.log.Noticef("Background saving will be aborted due to user request")
		s.saver.Abort()
		call.Out.Simple("Background saving cancelled")
	case s.saver.Unschedule():
		s.log.Noticef("Scheduled background saving will be cancelled due to user request")
		call.Out.Simple("Scheduled background saving cancelled")
	default:
		call.Fail("ERR Background saving is currently not in progress or scheduled")
	}
}

// cmdLolwut draws the same picture for every version, in the requested size.
func (s *Server) cmdLolwut(call *command.Call) {
	args := call.Args[1:]
	size := [2]int64{24, 8} // steps across, rows
	if len(args) > 1 && foldIs(args[0], "version") {
		if _, ok := parseInt(args[1]); !ok {
			call.Fail(errNotInteger)
			return
		}
		args = args[2:]
	}
	for i, arg := range args[:min(len(args), len(size))] {
		n, ok := parseInt(arg)
		if !ok {
			call.Fail(errNotInteger)
			return
		}
		size[i] = max(1, min(n, 100))
	}
	call.Out.Verbatim("txt", fmt.Sprintf("%s\nLockstep ver. %s (Redis %s)\n", s.drawSteps(int(size[0]), int(size[1])), Version(), s.config.RedisVersion))
}

// drawSteps draws a flight of stairs with walkers that keep step, each on a
// stair of its own, by the luck of the draw.
func (s *Server) drawSteps(width, height int) string {
	canvas := make([][]rune, height)
	for y := range canvas {
		canvas[y] = []rune(fmt.Sprintf("%*s", width*2, ""))
	}
	stride := max(1, width/height)
	for x := range width {
		y := height - 1 - min(height-1, x/stride)
		for below := y; below < height; below++ {
			canvas[below][x*2], canvas[below][x*2+1] = '▒', '▒'
		}
		canvas[y][x*2], canvas[y][x*2+1] = '▀', '▀'
		if y > 0 && x%stride == stride/2 && s.env.Rand()%3 > 0 {
			canvas[y-1][x*2] = []rune("♟♙●○")[s.env.Rand()%4]
		}
	}
	text := ""
	for _, row := range canvas {
		text += string(row) + "\n"
	}
	return text
}
