package backpressure

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/parttest"
)

type host struct {
	*parttest.Host
	used, limit, reachable int64
	changes                int
}

func (h *host) Memory() (used, limit int64) { return h.used, h.limit }
func (h *host) ReachableMemory() int64      { return h.reachable }
func (h *host) GrowthWaitChanged()          { h.changes++ }
func (h *host) WantedMemoryChanged()        {}

// fullPrimary is just above a maxmemory that can still grow.
func fullPrimary(t *testing.T) (*host, *Gate) {
	h := &host{Host: parttest.New(t, 1), used: 101, limit: 100, reachable: 1000}
	h.Is = admit.Managed
	return h, New(h)
}

// obstacles are the changes after which a full server has no reason to delay writes.
var obstacles = map[string]func(*host){
	"growth cannot go on":      func(h *host) { h.reachable = 0 },
	"the ceiling is reached":   func(h *host) { h.reachable = h.limit },
	"it has become a replica":  func(h *host) { h.Is |= admit.Replica | admit.Following },
	"it is a standby":          func(h *host) { h.Is |= admit.Relay | admit.Following },
	"it is fenced":             func(h *host) { h.Is |= admit.Fenced },
	"its lease has expired":    func(h *host) { h.Is |= admit.LeaseExpired },
	"a switchover is going on": func(h *host) { h.Is |= admit.HandingOver },
}

func TestAnObstaclePreventsAWaitAndEndsOne(t *testing.T) {
	for name, arise := range obstacles {
		t.Run(name, func(t *testing.T) {
			h, gate := fullPrimary(t)
			if !gate.Wait() {
				t.Fatal("writes do not wait without the obstacle")
			}
			arise(h)
			h.Pass(pollInterval)
			if gate.Waiting() || h.changes != 2 {
				t.Errorf("waiting: %v, after %d notifications", gate.Waiting(), h.changes)
			}
			if gate.Wait() {
				t.Error("a new wait has begun")
			}
		})
	}
}

// waitOut returns how long writes wait if nothing changes.
func waitOut(h *host, gate *Gate) time.Duration {
	began := h.Elapsed()
	for gate.Wait() && h.Elapsed()-began < 2*Budget {
		h.Pass(pollInterval)
	}
	return h.Elapsed() - began
}

func TestOnlyGrowthOrALastingChangeRenewsTheBudget(t *testing.T) {
	const first = 20 * time.Second
	for _, tt := range []struct {
		name      string
		meanwhile func(*host)
		want      time.Duration
	}{
		{"a few keys expire", func(h *host) { h.used = 95 }, Budget - first},
		{"the lease lapses", obstacles["its lease has expired"], Budget - first},
		{"most data is deleted", func(h *host) { h.used = 40 }, Budget},
		{"maxmemory rises", func(h *host) { h.limit = 150 }, Budget},
		{"maxmemory rises too little", func(h *host) { h.used, h.limit = 200, 150 }, Budget},
		{"the operator gives up, and later tries again", obstacles["growth cannot go on"], Budget},
	} {
		t.Run(tt.name, func(t *testing.T) {
			h, gate := fullPrimary(t)
			gate.Wait()
			h.Pass(first - pollInterval)
			tt.meanwhile(h)
			h.Pass(pollInterval)
			if gate.Waiting() {
				t.Fatal("writes still wait")
			}
			gate.Tick()
			h.Is, h.used, h.reachable = admit.Managed, h.limit+1, 1000
			if got := waitOut(h, gate); got != tt.want || gate.Total() != first+tt.want {
				t.Errorf("the second wait took %v, want %v; both took %v", got, tt.want, gate.Total())
			}
		})
	}
}

func TestWithoutAnOperatorWritesWaitOnlyOnce(t *testing.T) {
	h, gate := fullPrimary(t)
	if got := waitOut(h, gate); got != Budget {
		t.Fatalf("writes waited for %v", got)
	}
	h.Pass(time.Hour)
	gate.Tick()
	if gate.ExpectsGrowth() || gate.Wait() {
		t.Error("writes wait again at the same maxmemory")
	}
	h.used, h.limit = 151, 150
	if got := waitOut(h, gate); got != Budget {
		t.Errorf("after the operator has returned, writes wait for %v", got)
	}
}

func TestALargeValueWaitsForOneBudgetAndHoldsNoOtherWrite(t *testing.T) {
	h, gate := fullPrimary(t)
	h.used = 10
	if gate.WaitFor(h.reachable + 1) {
		t.Error("a value beyond the ceiling waits")
	}
	if !gate.WaitFor(500) || gate.Wanted() != 500 || gate.Waiting() {
		t.Fatalf("%d bytes are wanted; other writes wait: %t", gate.Wanted(), gate.Waiting())
	}
	for range Budget / pollInterval {
		h.Pass(pollInterval)
	}
	if gate.Wanted() != 0 || h.changes != 1 || gate.WaitFor(500) {
		t.Errorf("without an operator, %d bytes are still wanted after %d notifications", gate.Wanted(), h.changes)
	}
	h.Pass(Budget)
	if !gate.WaitFor(500) {
		t.Error("an operator that has returned never learns of the value")
	}
}
