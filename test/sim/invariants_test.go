package sim

import (
	"maps"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// clients write all the time, to every server that lets them. It is also the
// place where the truth is kept that no process knows.
type clients struct {
	next        int
	pausedUntil time.Duration
	// line is what the last promoted primary holds, and what it went on to take
	// until its term was over: what the next one should have.
	line      []int
	primary   *server
	epoch     uint64
	committed map[uint64]string // by epoch
	promoted  map[uint64]string
	lost      map[uint64]int64 // writes that a promotion has left behind
	failovers int
	heir      heir

	promises
	givenUp map[uint64]bool // epochs whose election could lose writes, which a person has accepted
}

const (
	writeEvery = 20 * time.Millisecond
	peakRate   = float64(time.Second/writeEvery) * 2 * writeSize // bytes of the stream a second, with its heartbeats
)

// write lets a client try every server.
func (w *world) write() {
	for _, s := range w.servers {
		if !s.takesWrites() || w.now < w.clients.pausedUntil {
			continue
		}
		w.clients.next++
		s.thread().run(func() {
			someone := func() *connection { return s.client(w.rng.IntN(len(s.connected))) }
			if w.chance(3) {
				s.wait(someone())
			}
			if s.take(someone(), w.clients.next); w.chance(20) {
				s.read(someone())
			}
		})
		if s != w.clients.primary || s.machine.RoleEpoch() != w.clients.epoch {
			w.fail("G2: %s took a write in epoch %d, after %s was promoted in epoch %d", s.name, s.machine.RoleEpoch(), w.clients.primary.name, w.clients.epoch)
			return
		}
		w.clients.line = append(w.clients.line, w.clients.next)
	}
}

// committed is called when the API server has stored a primary.
func (w *world) committed(step decide.Step) {
	c := step.Choice
	s := w.server(c.Name)
	if w.source != nil {
		return // a standby has no writes of its own
	}
	w.checkChoice(s, c)
	w.checkFirstChoice(s, step)
	w.checkNotCondemned(s)
	if w.mutation.lasting {
		w.checkSuccessor(s)
	}
	if f := w.api.cluster.Status.Failover; f != nil && w.clients.accepted != 0 && w.clients.accepted == f.FromEpoch {
		w.clients.givenUp[step.Epoch] = true
		w.giveUpAtCommit(s)
	}
	if w.mutation.bounded {
		w.checkBound(s, step)
	}
	if w.shard != nil && w.restored && step.Epoch <= w.clients.epoch {
		// Both etcd and the volumes have lost every sign of the last primary. The set has to cope with that.
		w.note("an epoch is given out again")
		w.clients.epoch = step.Epoch - 1
		maps.DeleteFunc(w.clients.promoted, func(epoch uint64, _ string) bool { return epoch >= step.Epoch })
		return
	}
	if !c.Standing.Eligible() {
		if w.restored {
			w.keepsTheMost(s, step.Epoch)
		}
		// A first primary, or what is left after the history was lost on every
		// disk: the line begins anew.
		w.clients.line = append([]int(nil), s.writes...)
		return
	}
	// A later process than the chosen one may have older data, and will refuse the role.
	if same := commonPrefix(s.writes, w.clients.line); s.boot == c.BootID && same < len(s.writes) {
		w.fail("G6: %s is to be the primary of epoch %d with %d writes, of which the lost primary had only the first %d", s.name, step.Epoch, len(s.writes), same)
	}
}

// promoted is called when a server takes the role on.
func (w *world) promoted(s *server, epoch uint64) {
	c := &w.clients
	if c.committed[epoch] != s.name {
		w.fail("G2: %s became the primary of epoch %d, which is committed to %q", s.name, epoch, c.committed[epoch])
	}
	if before, ok := c.promoted[epoch]; ok && before != s.name {
		w.fail("G2: epoch %d has two primaries, %s and %s", epoch, before, s.name)
	}
	c.promoted[epoch] = s.name
	if epoch < c.epoch {
		return // a request that was long under way; no lease comes with it
	}
	if s.boot != w.api.cluster.Status.PrimaryBootID && c.committed[epoch] == w.api.cluster.Status.Primary && uint64(w.api.cluster.Status.Epoch) == epoch {
		w.fail("G1: a process of %s that was not chosen became the primary of epoch %d, with %d writes", s.name, epoch, len(s.writes))
	}
	w.keptPromises(s, epoch)
	c.lost[epoch] = int64(len(c.line) - commonPrefix(s.writes, c.line))
	if c.heir == (heir{c.epoch, s.boot}) && c.lost[epoch] > 0 {
		w.fail("G9: the primary has handed over to %s, which lacks %d of its writes", s.name, c.lost[epoch])
	}
	c.line, c.primary, c.epoch = append([]int(nil), s.writes...), s, epoch
}

// completed is called when the report of a change of primary is stored.
func (w *world) completed(next *v1alpha1.LockstepCluster) {
	r := next.Status.LastFailover
	if r == nil || r.Epoch != next.Status.Epoch {
		return
	}
	if w.clients.failovers++; w.shard != nil {
		return // arriving keys come faster than peakRate
	}
	lost := w.clients.lost[uint64(r.Epoch)] * writeSize
	// The limit is a rate times a time, and a write comes whole: 9.6 ms are good for 25 bytes, and may hold a write of 26.
	if r.BytesLostLimit != nil && lost >= *r.BytesLostLimit+writeSize {
		w.fail("G5: the change to %s lost %d bytes and reports at most %d (%s)", r.To, lost, *r.BytesLostLimit, r.BytesLostExplanation)
	}
}

func commonPrefix(a, b []int) int {
	n := min(len(a), len(b))
	for i := range n {
		if a[i] != b[i] {
			return i
		}
	}
	return n
}

// checkInvariants runs after every event.
func (w *world) checkInvariants() {
	writers := ""
	for _, s := range w.servers {
		if stored := s.disk.state.Epoch; stored < s.highestEpoch {
			w.fail("G2: %s has forgotten epoch %d and obeys %d", s.name, s.highestEpoch, stored)
		} else {
			s.highestEpoch = stored
		}
		if !s.canWrite() {
			continue
		}
		if s.machine.Role() == instance.RoleUnassigned {
			w.fail("G1: %s takes writes without a role", s.name)
		}
		if writers != "" {
			w.fail("G3: %s and %s take writes at the same time", writers, s.name)
		}
		writers = s.name
	}
}
