package commit

import (
	"math/rand/v2"
	"testing"
	"time"
)

// pacedLink is a writer under a loss bound. The link's last heartbeat has just been acknowledged.
type pacedLink struct {
	bound          time.Duration
	pacer          boundPacer
	times          writeTimes
	written, acked int64
	now            time.Duration
}

func newPacedLink(bound time.Duration) *pacedLink {
	l := &pacedLink{bound: bound, now: time.Hour}
	l.pacer.acknowledged(1<<40, 0, 0, bound, time.Second, l.now)
	return l
}

// write reports whether a write of so many bytes has run.
func (l *pacedLink) write(bytes int64) bool {
	isOverdue := l.times.ageBeyond(Ticket(l.acked), l.now) >= l.bound
	if isOverdue || l.pacer.holdsWriters(l.written-l.acked, l.now) {
		return false
	}
	l.written += bytes
	l.times.add(Ticket(l.written), l.now)
	return true
}

func (l *pacedLink) acknowledge(through int64) {
	more := through - l.acked
	l.acked = through
	l.times.prune(Ticket(through), l.now)
	l.pacer.acknowledged(more, l.written-l.acked, l.times.ageBeyond(Ticket(l.acked), l.now), l.bound, 1200*time.Millisecond, l.now)
}

// Writes of 14 kB meet a link of 50 kB/s, whose acknowledgements come for one to four writes at a time. With 20 writes a second,
// the writer stopped for 20 s again and again; later, only the first surge stopped it, for 6 to 8 s.
func TestALossBoundSlowsASurgeEvenly(t *testing.T) {
	const write, tick, onTheWire, lasts = 14_000, 10 * time.Millisecond, 280 * time.Millisecond, 2 * time.Minute
	for _, bound := range []time.Duration{5 * time.Second, 30 * time.Second} {
		for _, writesPerTick := range []float64{0.2, 1, 100} {
			for seed := range uint64(20) {
				rng, l := rand.New(rand.NewPCG(seed, 0)), newPacedLink(bound)
				var arrived int64
				var offered float64
				var linkFreeAt, worstPause time.Duration
				for wroteAt := l.now; l.now < time.Hour+lasts; l.now += tick {
					for offered = min(offered, 1) + writesPerTick; offered >= 1 && l.write(write); offered-- {
						wroteAt = l.now
					}
					worstPause = max(worstPause, l.now-wroteAt)
					if arrived == l.written || l.now < linkFreeAt {
						continue
					}
					arrived, linkFreeAt = arrived+write, l.now+onTheWire
					if arrived-l.acked == 4*write || arrived == l.written || rng.IntN(2) == 0 {
						l.acknowledge(arrived)
					}
				}
				if share := float64(l.acked) / (lasts.Seconds() * 50_000); worstPause > 2500*time.Millisecond || share < 0.9 {
					t.Fatalf("bound %v, %v writes a tick, seed %d: pauses of up to %v, and %.2f of the link's speed",
						bound, writesPerTick, seed, worstPause, share)
				}
			}
		}
	}
}

func TestABurstOnAFastLinkWaitsOnlyForAFewRoundTrips(t *testing.T) {
	l, roundTrips := newPacedLink(5*time.Second), 0
	for l.written < 100<<20 {
		if !l.write(1000) {
			l.now += time.Millisecond
			l.acknowledge(l.written)
			roundTrips++
		}
	}
	if roundTrips > 11 { // 62.5 kB, doubled 11 times, are 128 MB
		t.Errorf("100 MiB wait for %d round trips", roundTrips)
	}
}

func TestASteadyLoadIsNotSlowedWhileTheReplicasAreAway(t *testing.T) {
	const tick = 25 * time.Millisecond
	for _, bound := range []time.Duration{2 * time.Second, 5 * time.Second, time.Minute} {
		l := newPacedLink(bound)
		for leftAt := l.now + time.Minute; l.now < leftAt+bound*9/10; l.now += tick { // ages are rounded up
			if !l.write(10_000) {
				t.Fatalf("under a bound of %v, writers wait %v after the replicas have left", bound, l.now-leftAt)
			}
			if l.now < leftAt {
				l.acknowledge(l.written)
			}
		}
	}
}
