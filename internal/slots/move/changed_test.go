package move

import (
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
