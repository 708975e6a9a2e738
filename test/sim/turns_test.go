package sim

import (
	"flag"
	"math"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Data was lost where rare events met in one event-loop iteration, and random faults hardly ever arrange that. So
// every sequence of them is played within one iteration of one server.

var turnEvents = flag.Int("turn-events", 4, "how many events meet in one iteration")

// stage has the server under test, its partner in replication, and a standalone server with other data.
type stage struct {
	*story
	subject, partner, stranger *server
	epoch                      uint64
}

type turnEvent struct {
	name string
	play func(*stage)
}

var commonEvents = []turnEvent{
	{"a client writes", (*stage).clientWrites},
	{"the network and the disk move", func(s *stage) { s.run(s.now + 80*time.Millisecond) }},
	{"the disk stalls", func(s *stage) { s.subject.disk.stalledUntil = s.now + 200*time.Millisecond }},
	{"a rewrite begins", func(s *stage) { s.subject.core.Rewrite() }},
}

var standaloneEvents = append([]turnEvent{
	{"REPLICAOF NO ONE", func(s *stage) { s.subject.core.Lead() }},
	{"REPLICAOF the partner", func(s *stage) { s.subject.replicaOf(s.partner) }},
	{"REPLICAOF a stranger", func(s *stage) { s.subject.replicaOf(s.stranger) }},
	{"the partner is promoted, and writes", func(s *stage) {
		s.partner.core.Lead()
		s.clients.next++
		s.writes(s.partner, s.clients.next, s.clients.next)
	}},
	{"a slow script lets replies out", func(s *stage) {
		s.subject.core.BeginGroup()
		s.subject.core.Rewrite()
		s.subject.endTurn()
		s.subject.core.EndGroup()
	}},
}, commonEvents...)

var clusterEvents = append([]turnEvent{
	{"another client reads", func(s *stage) { s.subject.read(s.subject.client(1)) }},
	{"it is fenced", func(s *stage) { s.fences(s.subject, s.nextEpoch()) }},
	{"it is elected", func(s *stage) { s.elect(s.subject, s.partner) }},
	{"the partner is elected", func(s *stage) { s.elect(s.partner, s.subject) }},
	{"it hands over", func(s *stage) {
		s.subject.core.Handover(instance.HandoverRequest{
			Epoch: s.epoch, BootID: s.subject.boot, StatusSeq: s.subject.status().Seq, TargetInstanceID: s.partner.id, TimeoutMillis: 50,
		}, func(*instance.Error) {})
	}},
}, commonEvents...)

func (s *server) replicaOf(primary *server) {
	s.core.ReplicaOf(link.Target{Host: primary.ip, Port: 6379})
}

func (s *stage) clientWrites() {
	s.clients.next++
	switch to := s.subject; {
	case to.loading, to.machine != nil && !to.takesWrites():
	case to.node.Follows(): // a writable replica
		to.writes, to.bypassed = append(to.writes, s.clients.next), true
		to.core.Bypass()
	default:
		to.take(to.client(0), s.clients.next)
	}
}

func (s *stage) nextEpoch() uint64 {
	s.epoch++
	return s.epoch
}

func (s *stage) elect(primary, replica *server) {
	r := instance.PromoteRequest{Epoch: s.nextEpoch(), Members: 2, LeaseMillis: 1000, BootID: primary.boot, StatusSeq: primary.status().Seq,
		Sync: &instance.SyncTerms{Replicas: 1, Instances: []string{replica.id}}}
	if primary.promote(r) == nil { // otherwise it is loading a full resync
		s.follows(replica, primary, s.epoch)
	}
}

func newStage(t *testing.T, managed, leads bool, fsync string) *stage {
	settings := settings(true, fsync)
	settings.Managed = managed
	s := &stage{story: storyWith(t, 3, settings)}
	s.subject, s.partner, s.stranger = s.servers[0], s.servers[1], s.servers[2]
	primary, replica := s.subject, s.partner
	if !leads {
		primary, replica = replica, primary
	}
	if managed {
		s.elect(primary, replica)
	} else {
		replica.replicaOf(primary)
		s.writes(s.stranger, 11, 20)
	}
	s.passes(100 * time.Millisecond)
	primary.take(primary.client(2), 1) // this client stays idle, with a ticket that may be outlived
	s.writes(primary, 2, 3)
	s.passes(20 * time.Millisecond)
	s.writes(primary, 4, 4) // this one is on its way
	s.clients.next = 20
	return s
}

// play runs events in one iteration. Afterwards the subject becomes a primary with a replica, to show what its
// clients and its AOF have kept of all that.
func (s *stage) play(events []turnEvent) {
	defer s.end()
	s.subject.turnIsOpen = true
	for _, e := range events {
		s.say("EVENT: %s", e.name)
		e.play(s)
		s.subject.noteExcuses()
	}
	s.subject.turnIsOpen = false
	s.subject.endTurn()
	s.run(s.now + 450*time.Millisecond)
	if s.subject.machine != nil {
		s.elect(s.subject, s.partner)
	} else {
		s.subject.core.Lead()
		s.partner.replicaOf(s.subject)
	}
	s.checkAtRest(600 * time.Millisecond)
	s.subject.wait(s.subject.client(0))
	s.subject.endWait(s.subject.client(0))
}

func TestEverySequenceOfEventsInOneIteration(t *testing.T) {
	for _, tt := range []struct {
		name           string
		managed, leads bool
		events         []turnEvent
	}{
		{"a standalone primary", false, true, standaloneEvents},
		{"a standalone replica", false, false, standaloneEvents},
		{"a primary in quorum mode", true, true, clusterEvents},
		{"a replica in quorum mode", true, false, clusterEvents},
	} {
		for _, fsync := range []string{"always", "everysec"} {
			t.Run(tt.name+", "+fsync, func(t *testing.T) {
				t.Parallel()
				events := make([]turnEvent, *turnEvents)
				for n := range int(math.Pow(float64(len(tt.events)), float64(len(events)))) {
					for i := range events {
						events[i], n = tt.events[n%len(tt.events)], n/len(tt.events)
					}
					s := newStage(t, tt.managed, tt.leads, fsync)
					if s.play(events); s.broken != "" {
						t.Fatalf("%s\n%s", s.broken, s.told())
					}
				}
			})
		}
	}
}
