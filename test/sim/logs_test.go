package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// The operator remembers how far it has seen each log. That has to stop an election if a volume
// has gone back in time, and never otherwise.

// blackout has all servers lose their power at once. Clients pause before, so that the stream
// ends with heartbeats, which no server syncs.
func (w *world) blackout() {
	w.clients.pausedUntil = w.now + time.Second
	w.after(time.Second, func() {
		w.restartAll(func(*server) {})
	})
}

// rollBack puts all volumes back to what they hold now, a while later. The servers cannot tell.
func (w *world) rollBack() {
	earlier := map[*server]servertest.ModelDisk{}
	for _, s := range w.servers {
		earlier[s] = s.disk.aof.Clone()
	}
	w.after(3*time.Second, func() {
		w.restartAll(func(s *server) {
			s.disk.aof = earlier[s]
			s.disk.aof.SimulateCrash(servertest.Kill, 0)
		})
	})
}

// restartAll cuts the power of the servers, and starts them with what leave has left on their disks.
func (w *world) restartAll(leave func(*server)) {
	for _, s := range w.servers {
		if !s.alive {
			continue
		}
		s.crash(servertest.PowerLoss)
		leave(s)
		w.after(time.Second, func() {
			if !s.alive && s.hasPod {
				s.start()
			}
		})
	}
}

// checkWatermarks fails if a decision asks a person only because of watermarks, although no volume has gone back.
func (w *world) checkWatermarks(d decide.Decision, c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) {
	// A planted mistake may wait for other reasons, and must not count as caught for that.
	isExempt := w.mutation.rollsBack || w.mutation.wrong != nil
	if d.Step.Why == decide.WhyWouldLose && !isExempt && withoutWatermarks(c, obs, now).Step.Why != decide.WhyWouldLose {
		w.fail("a watermark holds up the election without a reason: %s", d.Step.Message)
	}
}

// withoutWatermarks believes every server that says it has lost nothing.
func withoutWatermarks(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
	obs.Members = slices.Clone(obs.Members)
	for i := range obs.Members {
		obs.Members[i].View.Watermark = decide.Watermark{}
	}
	return decide.Decide(c, obs, now)
}

func TestWatermarksStopOnlyElectionsThatWouldLoseWrites(t *testing.T) {
	for _, m := range []mutation{
		{name: "the power fails", quorum: true, losesPower: true},
		{name: "the power fails, and each write is synced", quorum: true, losesPower: true, syncsWrites: true},
		{name: "volumes go back", quorum: true, rollsBack: true},
	} {
		t.Run(m.name, func(t *testing.T) {
			for seed := uint64(1); seed <= uint64(*quorumSeeds/6); seed++ {
				if w := run(seed, m); w.broken != "" {
					t.Fatalf("seed %d: %s\n%s", seed, w.broken, strings.Join(w.transcript, "\n"))
				}
			}
		})
	}
	catch(t, []mutation{{name: "a volume that has gone back is believed", quorum: true, rollsBack: true, wrong: withoutWatermarks}})
}

// In this seed a person accepts a loss, and the chosen instance ends before its promotion.
func TestAConsentOutlastsTheChosenInstance(t *testing.T) {
	playSeeds(t, 1, func(uint64) *world { return run(17, mutation{quorum: true, rollsBack: true}) })
}
