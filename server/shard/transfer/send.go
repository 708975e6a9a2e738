package transfer

import (
	"errors"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/shard/export"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

const (
	// dataBytes is the most that one request carries. The target's clients wait while it is applied.
	dataBytes = 128 << 10
	// stepEntries is how many keys the walk takes between two looks at the clock.
	stepEntries = 256
	// heartbeat is how often a quiet link is tested.
	heartbeat = 100 * time.Millisecond
	// silence ends a link. offerSilence does once the slots are offered: nobody here serves them until the operator knows.
	silence      = 15 * time.Second
	offerSilence = 2 * time.Second
	// standstill ends a walk that cannot go on, since AOF rewrites wait for it.
	standstill = time.Minute
)

var errCutNeeded = errors.New("a snapshot or a full resync has interrupted the copy")

// sender is the source's side of one transfer.
type sender struct {
	m      *Mover
	plan   move.Plan
	link   *pipeline
	export *export.Export // nil: the cut has not been made
	total  int64          // keys at the cut
	limit  int64          // bytes that may wait

	heard, walked time.Duration // when last
	walking       bool          // it has the keyspace's one cut
	resting       bool          // a timer goes on with the walk
	scheduled     bool          // a timer sends what is ready
	offered       bool
	closed        bool
}

func (m *Mover) newSender(to instance.Endpoint, plan move.Plan) *sender {
	s := &sender{m: m, plan: plan, limit: m.host.MayBuffer(), heard: m.host.Elapsed()}
	s.link = dial(m.host, to, s.moved, s.fail)
	s.link.add(move.Message{Plan: plan, Kind: move.Begin}, nil, s.begin)
	s.later(heartbeat, s.watch)
	return s
}

func (s *sender) later(d time.Duration, f func()) {
	s.m.host.Later(d, func() {
		if !s.closed {
			f()
		}
	})
}

// begin makes the cut, as soon as no snapshot has it.
func (s *sender) begin() {
	host := s.m.host
	if !host.Core().MaySnapshot(commit.ForMove) || host.State().Any(admit.Loading) {
		s.later(heartbeat, s.begin)
		return
	}
	var err error
	if s.export, err = export.Begin(s.m.keys, host.Commands(), s.plan.Slots); err != nil {
		s.fail(err)
		return
	}
	host.Core().SetSlot(commit.ForMove)
	s.walking, s.walked, s.total = true, host.Elapsed(), s.m.keys.KeysIn(s.plan.Slots)
	for _, source := range host.Libraries() {
		s.export.Append([]byte(functionCommand), []byte("load"), source)
	}
	s.m.retap()
	s.walk()
}

// walk exports keys for one slice of time. If the window is full, the target's next answer calls it again.
func (s *sender) walk() {
	if !s.walking || s.resting || !s.windowIsOpen() {
		return
	}
	s.walked = s.m.host.Elapsed()
	slice, rest := s.m.host.Share(workSlice)
	for until := s.m.host.Elapsed() + slice; s.m.host.Elapsed() < until && s.windowIsOpen(); {
		if s.export.Step(stepEntries) {
			s.endWalk()
			s.ask(move.Message{Plan: s.plan, Kind: move.Data}, s.m.CaughtUp)
			return
		}
	}
	s.resting = true
	s.later(rest, func() {
		s.resting = false
		s.walk()
	})
	s.send()
}

func (s *sender) windowIsOpen() bool {
	return int64(len(s.export.Output()))+s.link.unanswered+s.link.behind < window
}

func (s *sender) endWalk() {
	if s.walking {
		s.walking = false
		s.m.host.Core().SetSlot(commit.NoSnapshot)
	}
}

// ReleaseCut ends a transfer that still walks the keyspace, which has only one cut. The operator tries again.
func (m *Mover) ReleaseCut() {
	if m.sender != nil && m.sender.walking {
		m.sender.fail(errCutNeeded)
	}
}

// follows reports whether changes of the keys go to the target.
func (s *sender) follows() bool { return s != nil && s.export != nil && !s.offered && !s.closed }

// effect takes a change. It is not bound by the window, since no writer may wait for the target.
func (s *sender) effect(args [][]byte) {
	switch err := s.export.Effect(args); {
	case err != nil:
		s.fail(err)
	case int64(s.export.Buffered()+len(s.link.out)) > s.limit:
		s.fail(fmt.Errorf("the target is slower than the writes, of which over %d MiB wait; give it more CPU, or move while there are fewer", s.limit>>20))
	case len(s.export.Output()) > 0:
		s.sendSoon()
	}
}

// sendSoon lets the changes of one iteration of the event loop share a request.
func (s *sender) sendSoon() {
	if !s.scheduled {
		s.scheduled = true
		s.later(0, func() {
			s.scheduled = false
			s.send()
		})
	}
}

func (s *sender) send() {
	for s.link.flush() && s.follows() && len(s.export.Output()) > 0 {
		s.addData()
	}
}

func (s *sender) addData() {
	data := s.export.Output()
	data = data[:min(len(data), dataBytes)]
	s.link.add(move.Message{Plan: s.plan, Kind: move.Data}, data, nil)
	s.export.Consume(len(data))
}

// ask is move.Host's Ask.
func (s *sender) ask(msg move.Message, agreed func()) {
	for len(s.export.Output()) > 0 {
		s.addData()
	}
	msg.Time, s.offered = s.m.host.Core().Node().StreamTime(), msg.Kind == move.Take
	var once func()
	once = func() {
		if s.m.host.State().MovesSlots() {
			agreed()
		} else {
			s.later(retryAfter, once)
		}
	}
	s.link.add(msg, nil, once)
	s.sendSoon()
}

func (s *sender) moved() {
	s.heard = s.m.host.Elapsed()
	s.send()
	s.walk()
	if s.walking && len(s.link.awaited) == 0 && !s.windowIsOpen() {
		s.later(retryAfter, s.poll) // only an answer tells that the target's replicas have caught up
	}
}

func (s *sender) poll() {
	if len(s.link.awaited) == 0 && !s.offered {
		s.link.add(move.Message{Plan: s.plan, Kind: move.Data}, nil, nil)
		s.send()
	}
}

func (s *sender) watch() {
	if quiet := s.m.host.Elapsed() - s.heard; quiet > silence || s.offered && quiet > offerSilence {
		s.fail(fmt.Errorf("the target has not answered for %v", quiet.Round(time.Second)))
		return
	}
	if s.walking && s.m.host.Elapsed()-s.walked > standstill {
		s.fail(fmt.Errorf("a replica or the archiver of the target has been behind for %v", standstill))
		return
	}
	s.later(heartbeat, s.watch)
	s.poll()
}

func (s *sender) fail(why error) {
	if !s.closed {
		s.m.log.Warningf("Move %d of slots %.100s has failed: %v", s.plan.Move, s.plan.Slots, why)
		s.m.Fail(why)
	}
}

func (s *sender) close() {
	if s == nil || s.closed {
		return
	}
	s.closed = true
	s.link.close()
	if s.endWalk(); s.export != nil {
		s.export.Abort()
	}
}
