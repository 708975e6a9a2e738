package move

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// These are the cases that test/sim meets seldom or never.

// server is a Host whose answers and timers wait for the test.
type server struct {
	*Machine
	keys    int64
	answers []func()
	timers  map[time.Duration]func()
}

func (s *server) Log(slots.Ledger, int64)         {}
func (s *server) Keys(slots.Set) int64            { return s.keys }
func (s *server) Connect(instance.Endpoint, Plan) {}
func (s *server) Ask(_ Message, agreed func())    { s.answers = append(s.answers, agreed) }
func (s *server) Disconnect()                     {}
func (s *server) Later(d time.Duration, f func()) { s.timers[d] = f }
func (s *server) Changed()                        {}

var testPlan = Plan{Move: 2, Slots: slots.Set{{First: 5, Last: 5}}, FromEpoch: 1, ToEpoch: 1}

func primaryOf(held slots.Set) *server {
	s := &server{timers: map[time.Duration]func(){}}
	s.Machine = New(s)
	s.Load(slots.Ledger{}.With(slots.Record{Move: 1, Slots: held}))
	s.Promoted(1, s.Ledger().Position())
	return s
}

func (s *server) must(t *testing.T, action instance.SlotAction) {
	t.Helper()
	if err := s.Obey(instance.SlotOrder{
		Epoch: 1, Basis: int64(s.Ledger().Position()), Action: action, Target: &instance.Endpoint{},
		Move: testPlan.Move, Slots: testPlan.Slots.String(), FromEpoch: testPlan.FromEpoch, ToEpoch: testPlan.ToEpoch,
	}); err != nil {
		t.Fatalf("%s: %v", action, err)
	}
}

func TestASlowTargetIsOfferedNothing(t *testing.T) {
	s := primaryOf(slots.All())
	s.must(t, instance.OrderSend)
	s.CaughtUp()
	s.must(t, instance.OrderArm)
	for mark := range mostMarks {
		s.must(t, instance.OrderHandOver)
		for _, late := range s.answers[:mark] {
			late()
		}
		if state := s.State().Transfer.State; state != instance.TransferHolding || !s.View().Pausing {
			t.Fatalf("mark %d: the transfer is %s after answers to earlier marks; want it holding", mark, state)
		}
		s.timers[markPatience]()
		if s.answers[mark](); !s.View().Served.Equal(slots.All()) {
			t.Fatalf("mark %d: the source serves only %s after it has given up", mark, s.View().Served)
		}
	}
	if got := s.State().Transfer; got.Error != errSlowTarget.Error() {
		t.Errorf("after %d marks the transfer is %+v", mostMarks, got)
	}
}

func TestATargetRefusesACopyThatLacksKeys(t *testing.T) {
	s := primaryOf(nil)
	s.must(t, instance.OrderReceive)
	if err := s.Answer(Message{Plan: testPlan, Kind: Begin}); err != nil {
		t.Fatal(err)
	}
	s.keys = 2
	mark, take := s.Answer(Message{Plan: testPlan, Kind: Mark, Keys: 3}), s.Answer(Message{Plan: testPlan, Kind: Take})
	if mark == nil || take == nil || s.Ledger().Last.Step != slots.Refused {
		t.Errorf("mark: %v, take: %v, ledger %q; want both refused", mark, take, s.Ledger())
	}
}

func TestTheTargetsPresentPrimaryMayRefuseAMove(t *testing.T) {
	s := primaryOf(nil)
	s.must(t, instance.OrderReceive)
	s.must(t, instance.OrderRefuse)
	if s.Ledger().Last.Step != slots.Refused {
		t.Errorf("the ledger is %q", s.Ledger())
	}
}
