package sim

import (
	"fmt"
	"math"
	"math/bits"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// The core says which replies leave. This file checks each of them against what has really become of its write.

// connection is a client's. It outlasts changes of the role, as those do that understand redirects.
type connection struct {
	session servertest.Session
	replies []reply // unsent
	marks   []int   // how many replies lie before each, behind the one before
	stalled bool
	wrote   int  // its last write; 0: none
	waits   bool // it is in WAITAOF for that
}

// reply tells a client of a write, because the client has made or read it.
type reply struct {
	write int // 0: it tells of none
	made  time.Duration
	terms int // what server.terms was then
}

// durable is WAITAOF 1 1, or WAIT 1 at a server without an AOF.
func (s *server) durable() servertest.Need {
	return servertest.Need{Replicas: 1, OnDisk: s.aof != nil, LocalSync: s.aof != nil}
}

// client returns one of the server's connections.
func (s *server) client(n int) *connection {
	if s.connected[n] == nil {
		c := &connection{}
		c.session.Client, s.connected[n] = c, c
	}
	return s.connected[n]
}

func (s *server) answer(c *connection, write int) {
	c.replies = append(c.replies, reply{write, s.world.now, s.terms})
	s.core.Submit(&c.session)
}

const writePrefix = "*2\r\n$1\r\nW\r\n$9\r\n"

func spellWrite(write int) []byte { return fmt.Appendf(nil, "%s%09d\r\n", writePrefix, write) }

// take executes a write of a client.
func (s *server) take(c *connection, write int) {
	_, lease, _ := servertest.Admits(s.core, s.clock(), true)
	s.endWait(c)
	s.writes = append(s.writes, write)
	s.newest = s.core.Append(spellWrite(write))
	c.session.Wrote, c.wrote, s.untimed = s.newest, write, append(s.untimed, write)
	s.core.Throttle()
	if s.world.mutation.answersEarly {
		c.session.Wrote = 0
	}
	if lease {
		s.core.NeedLease(&c.session)
	}
	s.answer(c, write)
}

// read shows a client the newest write. Only in quorum mode does that promise anything.
func (s *server) read(c *connection) {
	runs, lease, revealed := servertest.Admits(s.core, s.clock(), false)
	if !runs || !s.core.Quorum() || s.newest == 0 {
		s.answer(c, 0)
		return
	}
	if revealed {
		c.session.Seen = s.newest
	}
	if lease {
		s.core.NeedLease(&c.session)
	}
	s.answer(c, s.writes[len(s.writes)-1])
}

// wait asks whether the client's last write is durable.
func (s *server) wait(c *connection) {
	if c.wrote == 0 || !s.node.Leads() {
		return
	}
	if c.waits = true; s.core.Check(c.session.Wrote, s.durable()) == servertest.Undecided {
		s.core.Watch(&c.session, c.session.Wrote, s.durable())
	} else {
		s.endWait(c)
	}
}

func (s *server) endWait(c *connection) {
	if !c.waits {
		return
	}
	c.waits = false
	s.core.Unwatch(&c.session)
	if s.core.Holders(c.session.Wrote, false) > 0 && (!slices.Contains(s.writes, c.wrote) || s.world.holders(c.wrote, s) == 0) {
		s.world.fail("WAIT at %s confirms write %d, which no replica has", s.name, c.wrote)
	}
	if s.core.Synced(c.session.Wrote) && !s.keeps(c.wrote, servertest.PowerLoss) {
		s.world.fail("WAITAOF at %s confirms write %d, which is not synced", s.name, c.wrote)
	}
}

// applied notes that a replica has got writes.
func (s *server) applied(writes ...int) {
	w, bit := s.world, s.bit
	if w.source != nil {
		w, bit = w.source, 1 // to WAIT, the standby is one more replica
	}
	for _, n := range writes {
		w.reached = append(w.reached, make([]uint8, max(0, n+1-len(w.reached)))...)
		w.reached[n] |= bit
	}
}

// holders is how many servers other than one have ever had a write.
func (w *world) holders(write int, but *server) int {
	if write >= len(w.reached) {
		return 0
	}
	return bits.OnesCount8(w.reached[write] &^ but.bit)
}

// endTurn does what the core allows.
func (s *server) endTurn() {
	r := &s.decided
	s.timeWrites()
	if s.core.Surging() {
		s.core.Relieve()
	}
	s.core.Ready(servertest.Turn{Paused: s.paused}, r)
	for _, decision := range r.Replies {
		switch c := decision.Session.Client.(*connection); decision.Action {
		case servertest.Release:
			s.send(c, len(c.replies))
			c.marks = nil
			c.session.Drained()
		case servertest.Advance:
			s.advance(c, decision.Passed)
		case servertest.Stall:
			c.stalled = true
		case servertest.Drop:
			s.core.Forget(&c.session)
			s.connected[slices.Index(s.connected[:], c)] = nil
		case servertest.Hold:
		}
	}
	for _, session := range r.Watched {
		s.endWait(session.Client.(*connection))
	}
	for _, c := range s.connected {
		if r.Resume && c != nil {
			c.stalled = false
		}
	}
}

func (s *server) advance(c *connection, passed int) {
	for _, replies := range c.marks[:passed] {
		s.send(c, replies)
	}
	c.marks = c.marks[passed:]
	unmarked := len(c.replies)
	for _, replies := range c.marks {
		unmarked -= replies
	}
	c.marks = append(c.marks, unmarked)
}

func (s *server) send(c *connection, replies int) {
	for _, r := range c.replies[:replies] {
		if r.write != 0 {
			s.checkReply(r)
			s.checkGrace(r.write)
			s.world.times.acknowledged[r.write] = s.world.now
			s.world.acks.note(s.world.now)
			s.world.answered(s, r.write)
			s.slots.released(r.write)
		}
	}
	c.replies = c.replies[replies:]
}

// checkReply fails if a client learns of a write that does not meet the terms.
func (s *server) checkReply(r reply) {
	w := s.world
	if s.machine != nil && s.clock() > s.handedOverUntil && !s.machine.MayReply(s.clock()) {
		w.fail("G3: %s acknowledged write %d without a lease", s.name, r.write)
	}
	if r.terms != s.terms {
		return // either may count
	}
	if has := w.holders(r.write, s); has < s.syncReplicas {
		w.fail("G4: %s acknowledged write %d when %d of %d replicas had it", s.name, r.write, has, s.syncReplicas)
	}
	survives := servertest.Kill
	switch {
	case s.aof == nil, s.resyncedAt >= r.made && s.keptAtResync[r.write]:
		return
	case s.config.AppendFsync == "always":
		survives = servertest.PowerLoss
	case s.syncReplicas > 0 && (s.buffered || r.write <= s.bufferedUpTo):
	case s.syncReplicas > 0:
		survives = servertest.PodLoss
	case s.excusedAt >= r.made:
		return
	}
	if !s.keeps(r.write, survives) {
		w.fail("%s acknowledged write %d before its AOF had it, with appendfsync %s", s.name, r.write, s.config.AppendFsync)
	}
}

// noteExcuses notes when appendfsync everysec promises nothing: while the disk is slow, or gets a new base.
func (s *server) noteExcuses() {
	if s.aof == nil {
		return
	}
	if p := s.aof.Progress(); !p.Complete || p.Waiting >= 30*time.Millisecond {
		s.excusedAt = s.world.now
	}
}

// noteResync remembers the unsent replies that the AOF has met, before a full resync replaces it.
func (s *server) noteResync() {
	earlier := s.keptAtResync // a reply may wait through several
	s.resyncedAt, s.keptAtResync = s.world.now, map[int]bool{}
	survives := servertest.Kill
	if s.config.AppendFsync == "always" {
		survives = servertest.PowerLoss
	}
	for _, c := range s.connected {
		if c != nil {
			for _, r := range c.replies {
				s.keptAtResync[r.write] = earlier[r.write] || s.keeps(r.write, survives)
			}
		}
	}
}

// checkAtRest stops the writes. Then everybody must get an answer, and each AOF must have its server's data.
func (w *world) checkAtRest(d time.Duration) {
	w.clients.pausedUntil = math.MaxInt64
	w.run(w.now + d)
	alive := slices.DeleteFunc(slices.Clone(w.servers), func(s *server) bool { return !s.alive || s.loading })
	for _, s := range alive {
		s.thread().run(func() {
			for n := range s.connected {
				s.answer(s.client(n), 0)
			}
		})
	}
	w.run(w.now + 10*time.Millisecond)
	for _, s := range alive {
		for _, c := range s.connected {
			if c != nil && (len(c.replies) > 0 || c.stalled) {
				w.fail("a client of %s waits although nothing is written", s.name)
			}
		}
		if s.aof != nil {
			s.checkLog()
		}
	}
}
