package link_test

import (
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/compression"
)

// returner is an instance that has missed 500 kB of the stream.
type returner struct {
	*replica
	offset int64
	offers []string // its REPLCONF
}

func newReturner(t *testing.T, snapshotSize int64, offers ...string) *returner {
	s := newServer(t, true)
	s.settings.ReplBacklogSize = 16 << 20
	s.Role, s.SnapshotSize = &cluster{}, func() int64 { return snapshotSize }
	s.Begin()
	r := &returner{replica: s.member(id(1), 0), offset: s.Offset(), offers: offers}
	r.leaves()
	if !r.continues() {
		t.Fatal("it gets a full resync before its speed is known")
	}
	return r
}

func (r *returner) leaves() {
	r.s.turn(r.Close)
	r.s.write(slices.Repeat([]string{kilobyte}, 500)...)
}

// continues connects again, and reports whether the instance may go on from its offset.
func (r *returner) continues() bool {
	s := r.s
	s.t.Helper()
	r.replica = s.replica(r.offers...)
	r.feed.Introduce([][]byte{[]byte("lockstep-hello"), []byte("0"), []byte(id(1))})
	if refusal := r.asks(s.History().ID, r.offset+1); refusal != "" {
		s.t.Fatalf("the replica is refused: %s", refusal)
	}
	return r.feed.Online()
}

// isDroppedWhileFetching has it acknowledge so many bytes in turn, each for a second, while clients write 10 kB a second.
func (r *returner) isDroppedWhileFetching(bytes ...int64) bool {
	for second := 0; second < 12 && !r.closed; second++ {
		r.s.write(slices.Repeat([]string{kilobyte}, 10)...)
		r.offset = min(r.offset+bytes[second%len(bytes)], r.s.Offset())
		r.acknowledges(r.offset)
		r.s.pass(time.Second)
	}
	return r.closed
}

func TestAFullResyncReplacesOnlyASlowAndMuchLargerCatchUp(t *testing.T) {
	for name, c := range map[string]struct {
		snapshotSize int64
		fetches      []int64
		isReplaced   bool
	}{
		"slow link":        {100_000, []int64{4000}, true},
		"large data set":   {130_000, []int64{4000}, false},
		"fast enough link": {10_000, []int64{16_000}, false},
		"frozen replica":   {10_000, []int64{0}, false},
		"repeated stalls":  {10_000, []int64{4000, 0, 0}, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReturner(t, c.snapshotSize)
			if isDropped := r.isDroppedWhileFetching(c.fetches...); isDropped != c.isReplaced {
				t.Fatalf("dropped: %v", isDropped)
			}
			r.leaves()
			if continues := r.continues(); continues == c.isReplaced || (r.s.Stats.Full == 1) != c.isReplaced {
				t.Errorf("continues: %v, after %d full resyncs", continues, r.s.Stats.Full)
			}
		})
	}
}

// The full resync took 332 s, and the catch-up would have taken 43 s.
func TestNoShortcutReplacesACatchUpThatIsSmallOnTheWire(t *testing.T) {
	offer := compression.Offer{Mode: compression.Yes, Setting: compression.Yes}
	r := newReturner(t, 100_000, "capa", offer.Capability(), "capa", offer.FormatCapability())
	if !r.feed.Compressed() || r.isDroppedWhileFetching(4000) {
		t.Errorf("compressed: %v; dropped: %v", r.feed.Compressed(), r.closed)
	}
}

func TestALagThatBuildsUpAfterTheCatchUpBringsNoShortcut(t *testing.T) {
	r := newReturner(t, 10_000)
	r.isDroppedWhileFetching(1_000_000)
	r.s.write(slices.Repeat([]string{kilobyte}, 500)...)
	if r.isDroppedWhileFetching(4000) {
		t.Error("a slow link would get full resyncs in a loop")
	}
}

func TestAReplicaThatCouldNotUseTheShortcutContinues(t *testing.T) {
	r := newReturner(t, 10_000)
	if !r.isDroppedWhileFetching(4000) || r.continues() {
		t.Fatal("it got no full resync")
	}
	r.leaves()
	if !r.continues() || r.isDroppedWhileFetching(4000) {
		t.Fatal("it gets a second full resync")
	}
	r.leaves()
	if !r.continues() || !r.isDroppedWhileFetching(4000) {
		t.Error("its next absence brings no shortcut")
	}
}

func TestNoShortcutBeginsBesideAnotherFullResync(t *testing.T) {
	r := newReturner(t, 10_000)
	other := r.s.replica()
	other.asks("?", -1)
	if r.isDroppedWhileFetching(4000) {
		t.Fatal("it is dropped during the other resync")
	}
	r.s.turn(other.Close)
	if !r.isDroppedWhileFetching(4000) {
		t.Fatal("it is not dropped after the other resync")
	}
	r.s.replica().asks("?", -1)
	if !r.continues() {
		t.Error("two full resyncs run at once")
	}
}

func TestAReplicaThatWasDroppedForItsLagGetsNoShortcut(t *testing.T) {
	r := newReturner(t, 10_000)
	settings := *r.s.settings
	r.room = 0
	r.s.settings.ReplBacklogSize = 16 << 10 // the output limit is never below this
	r.s.settings.OutputLimits[config.ClassReplica] = config.OutputLimit{Hard: 100_000}
	r.s.write(slices.Repeat([]string{kilobyte}, 200)...)
	if !r.closed {
		t.Fatal("it was not dropped")
	}
	*r.s.settings = settings
	if !r.continues() || r.isDroppedWhileFetching(4000) {
		t.Error("it gets a full resync")
	}
}
