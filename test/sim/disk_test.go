package sim

import (
	"bytes"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/replication/role"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// disk is what survives the process.
type disk struct {
	state    role.State
	aof      servertest.ModelDisk
	snapshot []byte        // of a server without an AOF; nil: there is none
	restored bool          // the snapshot has come from the archive, and no primary has gone on from it yet
	orderly  bool          // the last process ended in order, and had caught up
	loadTime time.Duration // how long a new process takes to read it

	err          error // of each write
	stalledUntil time.Duration
	keptCopy
	device
}

// Save implements role.Store.
func (d *disk) Save(s role.State) error {
	if d.shutDown {
		return syscall.EROFS
	}
	if d.err != nil {
		return d.err
	}
	d.state = s
	return nil
}

// save is a snapshot reaching the disk: the next base, if there is an AOF.
func (s *server) save() {
	switch {
	case !s.alive || s.stopped() || !s.node.Whole():
	case s.aof != nil:
		s.core.WantBase()
	case s.node.Resumable():
		s.disk.snapshot = s.spell()
	}
}

// restore loads what the disk has, as a start does.
func (s *server) restore() {
	switch d := &s.disk; {
	case d.aof.Exists():
		s.checkDisk()
		base, commands, end := d.aof.Read()
		s.writes, s.flaw = writesOn(&d.aof), flawOf(base)
		s.node.Replay(commands, end.Offset-int64(len(commands)))
		s.node.ResumeFrom(end.History, end.Offset, 0, end.OwnFrom)
		if d.aof.Claim != servertest.ClaimsNothing {
			d.aof.Claim = min(d.aof.Claim, s.core.ConfiguredClaim())
			s.core.FoundIntact()
			if d.orderly || d.aof.CoversReceipt() {
				s.node.LostNothing()
			}
		} else if d.aof.LostOnlyMemory {
			s.core.FoundIntact()
			s.core.FoundNoSharedMemory()
		}
	case d.snapshot != nil:
		id, offset, writes := parse(d.snapshot)
		s.writes, s.flaw = writes, flawOf(d.snapshot)
		s.node.Resume(id, offset, 0)
	default:
		s.node.Keep()
	}
	if s.disk.orderly = false; s.config.AppendOnly {
		s.aof = servertest.OpenModelLog(host{s.thread()}, s.core, &s.disk.aof, s.spell())
		s.aof.WriteErr = s.disk.err
	}
}

// writesOn returns the data that a start would find.
func writesOn(d *servertest.ModelDisk) []int {
	base, commands, _ := d.Read()
	_, _, writes := parse(base)
	return append(writes, writesIn(commands)...)
}

// writesIn returns the writes in a part of the stream.
func writesIn(commands []byte) (writes []int) {
	for _, rest := range bytes.Split(commands, []byte(writePrefix))[1:] {
		n, _ := strconv.Atoi(string(rest[:9]))
		writes = append(writes, n)
	}
	return writes
}

// keeps reports whether a write would survive a crash of this server now.
func (s *server) keeps(write int, c servertest.Crash) bool {
	command := spellWrite(write)
	return s.disk.aof.Keeps(c, func(frame []byte) bool { return bytes.Contains(frame, command) }, func(base []byte) bool {
		_, _, writes := parse(base)
		return slices.Contains(writes, write)
	})
}

// checkDisk fails if the AOF has the name of one of this server's promotions, and not all that it had then.
func (s *server) checkDisk() {
	_, _, end := s.disk.aof.Read()
	if had, own := s.inherited[end.History.ID]; own {
		if kept := commonPrefix(writesOn(&s.disk.aof), had); kept < len(had) {
			s.world.fail("G8: the AOF of %s has the name of a promotion, and only %d of the %d writes before it", s.name, kept, len(had))
		}
	}
}

// checkLog fails unless a kill now would leave exactly what is in memory. The disk must have had its time.
func (s *server) checkLog() {
	after := s.disk.aof.Clone()
	after.SimulateCrash(servertest.Kill, 0)
	_, _, end := after.Read()
	switch found := writesOn(&after); {
	case !s.aof.Progress().Complete:
		s.world.fail("G8: the AOF of %s has got no new base", s.name)
	case end.History != s.node.History() || end.OwnFrom != s.node.OwnFrom():
		s.world.fail("G8: the AOF of %s is of history %.12s, and its data of %.12s", s.name, end.History.ID, s.node.History().ID)
	case !s.bypassed && !slices.Equal(found, s.writes):
		s.world.fail("G8: %s has %d writes, and would restart with %d, of which the first %d are the same", s.name, len(s.writes), len(found), commonPrefix(found, s.writes))
	}
}

// tendLog is the periodic work for the AOF.
func (s *server) tendLog() {
	if s.aof == nil || s.loading {
		return
	}
	s.core.KeepClaim()
	if p := s.core.PollLog(); !p.Complete || s.core.BaseWanted() {
		s.core.Rewrite()
	}
	if s.aof.Busy() {
		host{s.thread()}.WakeDisk() // a write that has failed is tried again
	}
}

func (s *server) syncLog() {
	if s.aof != nil && s.world.now >= s.disk.stalledUntil {
		s.aof.Sync()
	}
}

// WakeDisk implements model.Process.
func (h host) WakeDisk() {
	if h.diskWorks {
		return
	}
	h.diskWorks = true
	w := h.world
	took := 50*time.Microsecond + w.upTo(time.Millisecond)
	if w.chance(2) && !w.smooth {
		took = w.upTo(50 * time.Millisecond)
	}
	took += h.crawl()
	w.after(max(0, max(h.disk.stalledUntil, h.frozen)-w.now)+took, func() {
		if !h.lives() {
			return
		}
		h.diskWorks = false
		if h.stopped() || w.now < h.disk.stalledUntil || h.aof.Step() {
			h.WakeDisk()
		}
		if w.smooth && !w.mutation.disasters && !w.mutation.lasting { // the process may be killed after any step
			h.checkDisk()
		}
	})
}

// Post implements model.Process.
func (h host) Post(f func()) { h.After(h.world.upTo(200*time.Microsecond), f) }

// Misused implements model.Process.
func (h host) Misused(err error) { h.world.fail("G8: the AOF of %s is damaged: %v", h.name, err) }

// CutBase implements model.Process.
func (h host) CutBase(done func([]byte)) {
	snapshot := h.spell()
	timer := h.After(h.world.upTo(100*time.Millisecond), func() {
		h.snapshotEnded(nil)
		done(snapshot)
	})
	h.snapshotBegan(servertest.ForBase, func() {
		timer.Stop()
		done(nil)
	})
}
