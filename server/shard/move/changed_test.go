package move

import (
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// watcher keeps the view of the last call of Changed, as a server does.
type watcher struct {
	*server
	pausing bool
}

func (w *watcher) Changed() { w.pausing = w.View().Pausing }

// Clients of the moved slots wait until the server learns that the target has taken them.
func TestTheHostLearnsOfAHandOverAtOnce(t *testing.T) {
	w := &watcher{server: primaryOf(slots.All())}
	w.host = w
	w.must(t, instance.OrderSend)
	w.CaughtUp()
	w.must(t, instance.OrderArm)
	w.must(t, instance.OrderHandOver)
	for i := 0; i < len(w.answers); i++ {
		if !w.pausing {
			t.Fatalf("clients do not wait before answer %d", i)
		}
		w.answers[i]()
	}
	if w.pausing || w.Ledger().Last.Step != slots.Gave {
		t.Errorf("the ledger is %q, and clients wait: %t", w.Ledger(), w.pausing)
	}
}

// journal records what the machine asks of its server.
type journal struct {
	*server
	calls []string
}

func (j *journal) Connect(instance.Endpoint, Plan) { j.calls = append(j.calls, "connect") }
func (j *journal) Disconnect()                     { j.calls = append(j.calls, "disconnect") }
func (j *journal) Changed()                        { j.calls = append(j.calls, "changed") }

// The link of an earlier move may still be open.
func TestASourceClosesItsLinkBeforeItOpensAnother(t *testing.T) {
	j := &journal{server: primaryOf(slots.All())}
	j.host = j
	j.must(t, instance.OrderSend)
	if at := slices.Index(j.calls, "connect"); at < 1 || j.calls[at-1] != "disconnect" {
		t.Errorf("the calls are %v", j.calls)
	}
}

func TestATargetServesSlotsAsSoonAsItHasTakenThem(t *testing.T) {
	j := &journal{server: primaryOf(nil)}
	j.host = j
	j.must(t, instance.OrderReceive)
	for _, kind := range []Kind{Begin, Mark, Take} {
		j.calls = nil
		if err := j.Answer(Message{Plan: testPlan, Kind: kind}); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Contains(j.calls, "changed") {
		t.Errorf("the server is not told of the ledger %q", j.Ledger())
	}
}
