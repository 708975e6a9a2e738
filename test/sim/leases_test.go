package sim

import (
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// changeLease is a user who changes how long the lease lasts. That is most dangerous while no
// operator runs and the primary is cut off: the next operator has never heard it.
func (w *world) changeLease() {
	if w.now < faultsFrom || w.now >= peaceFrom {
		return
	}
	if w.clients.primary != nil && w.chance(60) {
		w.split(w.clients.primary, 5*time.Second+w.upTo(5*time.Second))
		for _, o := range w.operators {
			if o.alive {
				w.killOperator(o, 100*time.Millisecond+w.upTo(time.Second))
			}
		}
	}
	lease := []time.Duration{500 * time.Millisecond, 1200 * time.Millisecond, 5 * time.Second, 10 * time.Second}[w.rng.IntN(4)]
	w.say("the lease is to last %v", lease)
	w.api.change(func(c *v1alpha1.LockstepCluster) { c.Spec.Failover.LeaseDuration.Duration = lease })
}

func TestOnePrimaryWritesWhileTheLeaseChanges(t *testing.T) {
	failovers := 0
	for seed := uint64(1); seed <= uint64(max(1, *seeds/4)); seed++ {
		w := run(seed, mutation{leases: true})
		failovers += w.clients.failovers
		if w.broken != "" {
			t.Fatalf("seed %d: %s\n%s", seed, w.broken, strings.Join(w.transcript, "\n"))
		}
	}
	if failovers < *seeds/4 {
		t.Errorf("only %d changes of primary in %d seeds: the simulation tests too little", failovers, *seeds/4)
	}
}

func TestALeaseThatOnlyTheSpecTellsIsCaught(t *testing.T) {
	catch(t, []mutation{
		{name: "an operator that has not heard the primary believes the spec", from: 408, leases: true, wrong: withoutStoredLease},
	})
}

// withoutStoredLease decides as before the lease was stored with the primary.
func withoutStoredLease(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
	forgetful := c.DeepCopy()
	forgetful.Status.LeaseMillis = 0
	if f := forgetful.Status.Failover; f != nil {
		if m, _ := obs.Member(f.From); m.View.Status == nil {
			f.FromLeaseMillis = 0 // which was found by the stored one
		}
	}
	return decide.Decide(forgetful, obs, now)
}
