package sim

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// These stories are told without an operator: the test says who leads and who follows.

type story struct {
	*world
	t *testing.T
}

func newStory(t *testing.T, servers int) *story {
	s := storyWith(t, servers, settings(false, "everysec"))
	t.Cleanup(s.end)
	return s
}

func storyWith(t *testing.T, servers int, settings config.Config) *story {
	w := &world{timeline: &timeline{rng: rand.New(rand.NewPCG(1, 7))}, cut: map[[2]string]time.Duration{}, settings: settings, smooth: true}
	for n := 1; n <= servers; n++ {
		w.addServer(n)
	}
	return &story{w, t}
}

func (s *story) leads(p *server, epoch uint64) {
	s.t.Helper()
	if err := p.promote(instance.PromoteRequest{Epoch: epoch, Members: 1}); err != nil {
		s.t.Fatalf("promote %s: %v", p.name, err)
	}
}

func (s *story) follows(r, p *server, epoch uint64) {
	s.t.Helper()
	st := r.status()
	err := r.follow(instance.FollowRequest{Epoch: epoch, BootID: r.boot, StatusSeq: st.Seq, LeaseMillis: 1000, Primary: instance.Endpoint{Host: p.ip, Port: 6379}})
	if err != nil {
		s.t.Fatalf("%s follows %s: %v", r.name, p.name, err)
	}
}

// fences tells a server of a newer epoch, and returns what it answers with: an empty status
// until then.
func (s *story) fences(r *server, epoch uint64) (answer *instance.Status) {
	answer = &instance.Status{}
	r.fence(instance.FenceRequest{Epoch: epoch}, func(err *instance.Error) {
		if err != nil {
			s.t.Errorf("fence %s: %v", r.name, err)
		}
		*answer = *r.status()
	})
	return answer
}

func (s *story) writes(p *server, from, through int) {
	for n := from; n <= through; n++ {
		p.thread().run(func() { p.take(p.client(0), n) })
	}
}

func (s *story) passes(d time.Duration) {
	s.t.Helper()
	if s.run(s.now + d); s.broken != "" {
		s.t.Fatal(s.broken)
	}
}

// has checks the data of a server, and how it has come there.
func (s *story) has(r *server, writes int, full, partial int64) {
	s.t.Helper()
	if len(r.writes) != writes || !slices.IsSorted(r.writes) {
		s.t.Errorf("%s has the writes %v, want 1 to %d", r.name, r.writes, writes)
	}
	if n := r.node; n.FullCopies != full || n.Continuations != partial {
		s.t.Errorf("%s has taken %d full copies and continued %d times, want %d and %d", r.name, n.FullCopies, n.Continuations, full, partial)
	}
}

func TestAReplicaGoesOnFromWhatItHas(t *testing.T) {
	s := newStory(t, 2)
	p, r := s.servers[0], s.servers[1]
	s.leads(p, 1)
	s.writes(p, 1, 10)
	s.follows(r, p, 1)
	s.passes(time.Second)
	s.has(r, 10, 1, 0)

	r.resetLinks(p)
	s.writes(p, 11, 20)
	s.passes(time.Second)
	s.has(r, 20, 1, 1)
}

func TestNobodyNeedsAFullCopyAfterAHandover(t *testing.T) {
	s := newStory(t, 3)
	old, next, other := s.servers[0], s.servers[1], s.servers[2]
	s.leads(old, 1)
	s.follows(next, old, 1)
	s.follows(other, old, 1)
	s.writes(old, 1, 10)
	s.passes(time.Second)

	s.fences(old, 2)
	s.leads(next, 2)
	s.writes(next, 11, 20)
	s.follows(old, next, 2)
	s.follows(other, next, 2)
	s.passes(time.Second)
	s.has(old, 20, 0, 1)
	s.has(other, 20, 1, 1)
}

// A primary that was cut off and has taken writes which its successor does not have gives
// them up, and sets them aside.
func TestWhatALostPrimaryWroteAloneIsSetAside(t *testing.T) {
	s := newStory(t, 2)
	old, next := s.servers[0], s.servers[1]
	s.leads(old, 1)
	s.follows(next, old, 1)
	s.writes(old, 1, 10)
	s.passes(time.Second)

	s.cutPair(old.name, next.name, 5*time.Second)
	s.writes(old, 11, 15)
	s.fences(old, 2)
	s.leads(next, 2)
	s.writes(next, 11, 30)
	s.follows(old, next, 2)
	s.passes(10 * time.Second)
	s.has(old, 30, 1, 0)
	if alone := old.tail; alone == nil || len(alone.Bytes) < 5*writeSize {
		t.Errorf("set aside: %+v", alone)
	}
}

// The operator hears of the end of a process before the replicas have read what it sent
// last. Clients have been told of these writes, so a replica takes them in before it answers
// with what it has.
func TestWhatAKilledPrimaryHadSentIsNotLost(t *testing.T) {
	s := newStory(t, 2)
	old, next := s.servers[0], s.servers[1]
	s.leads(old, 1)
	s.follows(next, old, 1)
	s.writes(old, 1, 10)
	s.passes(time.Second)

	s.writes(old, 11, 20)
	end := old.node.Offset()
	old.kill()
	answer := s.fences(next, 2)
	s.passes(time.Second)
	if answer.Offset == nil || *answer.Offset != end {
		t.Errorf("the answer to the fence is %+v, want byte %d", answer, end)
	}
	s.has(next, 20, 1, 0)
}

// A primary that is frozen sends nothing more, and no end either.
func TestAFenceIsAnsweredAlsoWhenTheOldPrimaryLivesOn(t *testing.T) {
	for _, c := range []struct {
		name  string
		lives func(s *story, old *server)
	}{
		{"and is frozen", func(s *story, old *server) { s.freeze(&old.process, time.Minute) }},
		{"and goes on sending", func(s *story, old *server) {
			n := 10
			s.every(5*time.Millisecond, func() { n++; s.writes(old, n, n) })
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newStory(t, 2)
			old, next := s.servers[0], s.servers[1]
			s.leads(old, 1)
			s.follows(next, old, 1)
			s.writes(old, 1, 10)
			s.passes(time.Second)
			c.lives(s, old)
			answer := s.fences(next, 2)
			s.passes(400 * time.Millisecond) // an election waits for half a second
			if answer.ObeyedEpoch != 2 || answer.Offset == nil {
				t.Fatalf("the answer to the fence is %+v", answer)
			}
			s.passes(time.Second)
			if offset := next.node.Offset(); offset != *answer.Offset {
				t.Errorf("it answered with byte %d and went on to byte %d", *answer.Offset, offset)
			}
		})
	}
}
