package sim

import (
	"testing"
	"time"
)

// returnOverSlowLink plays a seed in which, twice in a row, a replica with a slow link is away for long. The primary takes its data
// set for small, so the replica gets a full resync although it could continue. A second fault strikes during that resync.
func returnOverSlowLink(seed uint64) *world {
	w := newLaggingWorld(seed, mutation{bounded: seed%3 == 0})
	defer w.end()
	w.every(4*time.Second, w.person)
	for round := 0; round < 2 && w.broken == "" && !w.waitsForAHuman(); round++ {
		w.strikeDuringShortcut()
		w.recoverFromLag()
	}
	return w
}

func (w *world) strikeDuringShortcut() {
	primary := w.clients.primary
	var replica *server
	for _, s := range w.servers {
		if s != primary && s.alive {
			replica = s
		}
	}
	node := primary.node
	node.SnapshotSize = func() int64 { return writeSize }
	w.slowDownLink(primary.name, replica.name, time.Hour)
	w.run(w.now + w.upTo(20*time.Second))
	away := 20*time.Second + w.upTo(20*time.Second)
	w.loseServer(replica, away, true)
	// A simulated socket takes the whole catch-up at once, and the replica learns of the link's end only behind those bytes.
	w.after(away+7*time.Second, func() { w.slow = slowness{} })
	before := node.Stats
	for deadline := w.now + away + 20*time.Second; node.Stats.Full == before.Full && w.now < deadline && w.broken == ""; {
		w.run(w.now + 5*time.Millisecond)
	}
	if node.Stats.Full == before.Full || node.Stats.Refused > before.Refused {
		return // paced writers have kept the replica close, or the primary was replaced
	}
	w.occurs("resync", "shortcut")
	w.run(w.now + w.upTo(w.upTo(w.upTo(time.Second))))
	switch w.rng.IntN(4) {
	case 0:
		w.loseServer(primary, w.upTo(20*time.Second), w.chance(70))
	case 1:
		w.loseServer(replica, w.upTo(5*time.Second), true)
	case 2:
		w.cutPair(primary.name, replica.name, w.upTo(10*time.Second))
	}
	w.run(w.now + 25*time.Second)
}

func TestGuaranteesHoldWhenAFullResyncReplacesASlowCatchUp(t *testing.T) {
	shortcuts := 0
	playSeeds(t, *leaderSeeds, func(seed uint64) *world {
		w := returnOverSlowLink(seed)
		shortcuts += w.occurred[occurrence{"resync", "shortcut"}]
		return w
	})
	if *seedFlag == 0 && shortcuts < *leaderSeeds/2 {
		t.Errorf("only %d shortcuts in %d seeds: the simulation tests too little", shortcuts, *leaderSeeds)
	}
	t.Logf("%d shortcuts", shortcuts)
}
