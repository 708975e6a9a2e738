package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/reactor"
)

// pause is CLIENT PAUSE, and the pause of a handover: until it ends, writes (or all commands) of
// clients wait, and the server neither expires nor evicts keys.
type pause struct {
	active bool
	all    bool
	why    pausePurpose  // of the pause that ends last
	until  time.Duration // on clock.Mono
	// Each purpose has a pause of its own. Otherwise CLIENT UNPAUSE would let writes through that
	// the next primary never gets.
	of map[pausePurpose]pauseTerms
}

// pausePurpose is why clients wait, as INFO calls it.
type pausePurpose string

const (
	pauseByClient    pausePurpose = "client_pause"
	pauseForFailover pausePurpose = "failover_in_progress"
	pauseForShutdown pausePurpose = "shutdown_in_progress"
)

type pauseTerms struct {
	all   bool
	until time.Duration
	timer *reactor.Timer
}

// combine derives what is in force from the pauses of all purposes.
func (p *pause) combine() {
	*p = pause{active: len(p.of) > 0, of: p.of}
	for why, terms := range p.of {
		p.all = p.all || terms.all
		if terms.until >= p.until {
			p.why, p.until = why, terms.until
		}
	}
}

// pauseClients makes clients wait. A pause that is already in force for that purpose is extended,
// never shortened, and WRITE does not weaken ALL, as in Redis.
func (s *Server) pauseClients(d time.Duration, all bool, why pausePurpose) {
	p, now := &s.pause, s.clock.Elapsed()
	if p.of == nil {
		p.of = map[pausePurpose]pauseTerms{}
	}
	before := p.of[why]
	before.timer.Stop()
	until := max(now+d, before.until)
	p.of[why] = pauseTerms{all || before.all, until, s.reactor.After(until-now, func() { s.unpauseClients(why) })}
	p.combine()
}

// pausedInfo returns what INFO shows about the pause.
func (s *Server) pausedInfo() (why, what string, left time.Duration) {
	p := &s.pause
	switch {
	case !p.active:
		return "none", "none", 0
	case p.all:
		what = "all"
	default:
		what = "write"
	}
	return string(p.why), what, max(0, p.until-s.clock.Elapsed())
}

// unpauseClients ends the pauses of some purposes. Clients go on unless another one holds them back.
func (s *Server) unpauseClients(purposes ...pausePurpose) {
	for _, why := range purposes {
		s.pause.of[why].timer.Stop()
		delete(s.pause.of, why)
	}
	s.pause.combine()
	s.releaseHeld() // writes that have to wait for another reason, such as MIGRATE, are held again
	s.waits.signalPutOff()
}

// writesHeld reports whether writes, or even all commands, have to wait: while all changes do,
// while eviction is behind, or while the stream is too far ahead.
func (s *Server) writesHeld() bool { return s.changesHeld() || s.eviction.holds || s.core.Surging() }

// changesHeld reports whether the server's own changes have to wait as well: in a pause, while keys
// move to another server, or while the disk is behind or short of room.
func (s *Server) changesHeld() bool {
	return s.pause.active || s.migrating > 0 || s.core.Crowded() || s.aof.HoldsWrites() || s.snapshotBehind()
}

// throttled reports whether c waits although nobody has asked for that: for the work of its own command, or with a
// write that the server holds back. To the client that must look like a slow server, and no different.
func (s *Server) throttled(c *conn) bool {
	return c.blocked.forWork() || c.files != nil && c.files.reading ||
		c.has(flagPaused) && !s.pause.active && s.writesHeld()
}

// keepsStill reports whether the server changes nothing by itself: it leaves expired keys where they are, and
// hides them. It does so while changes wait, and while it refuses writes because its disk or its replicas would not
// get them.
func (s *Server) keepsStill() bool {
	return s.changesHeld() || s.core.Refuses()
}

// mustPause reports whether a command has to wait for the end of the pause.
func (s *Server) mustPause(c *conn, spec *command.Spec, args [][]byte) bool {
	if c.flags&(flagPrimary|flagReplica) != 0 {
		return false
	}
	if s.pause.all {
		// CLIENT is exempt, so that the client that paused can unpause.
		return spec.Parent() == nil || spec.Parent().Name != "client"
	}
	return s.mayWrite(c, spec, args)
}

// mayWrite reports whether a request may add to the stream.
func (s *Server) mayWrite(c *conn, spec *command.Spec, args [][]byte) bool {
	flags := s.gateFlags(spec, args)
	if c.tx != nil && spec == s.execCommand {
		flags |= c.tx.flags
	}
	return flags&(command.Write|command.MayReplicate) != 0
}
