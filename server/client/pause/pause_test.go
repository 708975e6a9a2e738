package pause

import (
	"fmt"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/parttest"
)

type host struct{ *parttest.Host }

func (host) Unpaused() {}

func TestEachPurposeHasItsOwnPause(t *testing.T) {
	h := parttest.New(t, 1)
	p := Pauses{Host: host{h}}
	expect := func(state admit.State, info string) {
		t.Helper()
		if got := fmt.Sprintln(p.Info()); p.State() != state || got != info+"\n" {
			t.Errorf("state %b and %q, want %b and %q", p.State(), got, state, info)
		}
	}
	p.Begin(time.Hour, true, ByClient)
	p.Begin(time.Second, false, ByClient)
	p.Begin(2*time.Minute, false, ForFailover)
	h.Pass(time.Minute)
	expect(admit.WritesPaused|admit.AllPaused, "client_pause all 59m0s")
	p.End(ByClient)
	expect(admit.WritesPaused, "failover_in_progress write 1m0s")
	h.Pass(time.Minute)
	expect(0, "none none 0s")
}
