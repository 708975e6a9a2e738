package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// foreignVolume plays a seed in which somebody gives an instance a volume with other data, as from a backup, at about
// the time of a failover. Nothing may replace that data, or make it look like a member's that is out of date (G10).
func foreignVolume(seed uint64) *world {
	w := newWorld(seed, mutation{appendOnly: true})
	defer w.end()
	w.api.scale(max(3, w.api.cluster.Spec.Instances))
	w.mustSoon("begin", w.isWhole)
	w.quietUntil = peaceFrom
	primary := w.clients.primary
	stranger := w.servers[slices.IndexFunc(w.servers, func(s *server) bool { return s != primary })]
	if seed%3 == 0 { // the volume takes the primary's place, and the further faults strike a replica
		primary, stranger = stranger, primary
	}
	foreign := []int{1, 2, 3}
	w.after(w.upTo(2*time.Second), func() {
		stranger.loseVolume()
		stranger.disk.snapshot = spell(hexID("foreign"), int64(len(foreign))*writeSize, foreign)
	})
	w.after(w.upTo(3*time.Second), func() { w.freeze(&primary.process, w.upTo(4*time.Second)) })
	w.after(w.upTo(3*time.Second), func() {
		if w.chance(50) {
			primary.crash(servertest.Kill)
			w.after(w.upTo(time.Second), primary.start)
		}
	})
	w.run(w.now + 10*time.Second)
	if epoch := stranger.disk.state.Epoch; epoch != 0 || !slices.Equal(stranger.held(), foreign) {
		w.fail("G10: the foreign volume of %s has epoch %d and %d writes, and came with none and %d", stranger.name, epoch, len(stranger.held()), len(foreign))
	}
	return w
}

// In this seed, a renewal of the old primary's lease reached the new pod.
func TestALeaseGivesNoEpochToAForeignVolume(t *testing.T) {
	playSeeds(t, 1, func(uint64) *world { return foreignVolume(819) })
}

func TestAForeignVolumeKeepsItsData(t *testing.T) { playSeeds(t, *leaderSeeds, foreignVolume) }
