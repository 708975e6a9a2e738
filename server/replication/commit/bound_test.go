package commit

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// An age that is too low would break the bound; one that is much too high would stop writes early.
func TestAgesAreRoundedUpByLittle(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var times writeTimes
		made, now, replicated := []time.Duration{0}, time.Hour, Ticket(0) // made is by ticket
		for range 5000 {
			now += time.Duration(rng.Int64N(1 + rng.Int64N(int64(200*time.Millisecond))))
			made = append(made, now)
			newest := Ticket(len(made) - 1)
			times.add(newest, now)
			if rng.IntN(500) == 0 {
				replicated += Ticket(rng.Int64N(int64(newest - replicated)))
			}
			times.prune(replicated, now)
			exact, slack := now-made[replicated+1], max(leastBatch, (now-time.Hour)/batchesPerAge)
			if age := times.ageBeyond(replicated, now); age < exact || age > exact+slack {
				t.Fatalf("seed %d: the age is %v, want %v to %v more", seed, age, exact, slack)
			}
			if stale := times.staleThrough(instance.StaleAfter, now); now-made[stale+1] >= instance.StaleAfter {
				t.Fatalf("seed %d: write %d is %v old, and not stale", seed, stale+1, now-made[stale+1])
			}
		}
	}
}

func TestADayWithoutReplicasTakesLittleMemory(t *testing.T) {
	var times writeTimes
	for at := time.Duration(0); at < 24*time.Hour; at += leastBatch {
		times.add(times.newest()+1, at)
	}
	if n := len(times.batches); n >= 3000 {
		t.Errorf("%d batches", n)
	}
}

// Writers offer a steady rate, and replicas acknowledge every 25 ms what a link with a capacity and a round trip has delivered.
func TestThePacerKeepsTheLagBelowTheBound(t *testing.T) {
	const bound, lease = 5 * time.Second, 1200 * time.Millisecond
	const step, offered = time.Millisecond, 10_000 // bytes in each step
	for _, link := range []struct {
		name      string
		capacity  int64
		roundTrip time.Duration
		share     float64 // of the possible rate that writers get at least
	}{
		{"fast", 2 * offered, time.Millisecond, 1},
		{"half the write rate", offered / 2, time.Millisecond, 0.95},
		{"a fifth of the write rate", offered / 5, time.Millisecond, 0.95},
		{"fast and far away", 2 * offered, 700 * time.Millisecond, 0.95},
	} {
		var p pacer
		var times writeTimes
		var written, sent, acked int64
		var delivered []int64
		var worstLag, pause, worstPause time.Duration
		const steps = 60_000
		for i := range steps {
			now := time.Duration(i) * step
			if p.isFull(written-acked, now) {
				pause += step
			} else {
				written, pause = written+offered, 0
				times.add(Ticket(written), now)
			}
			sent = min(written, sent+link.capacity)
			delivered = append(delivered, sent)
			if arrived := i - int(link.roundTrip/step); i%25 == 0 && arrived >= 0 && delivered[arrived] > acked {
				more := delivered[arrived] - acked
				acked += more
				p.advance(more, written-acked, times.ageBeyond(Ticket(acked), now), goalUnder(bound, lease), now)
				times.prune(Ticket(acked), now)
			}
			if lag := times.ageBeyond(Ticket(acked), now); i > steps/4 && lag >= lease {
				t.Fatalf("%s: after %v the lag is %v, so the replicas cannot renew the lease", link.name, now, lag)
			}
			worstLag, worstPause = max(worstLag, times.ageBeyond(Ticket(acked), now)), max(worstPause, pause)
		}
		share := float64(written) / float64(steps*min(offered, link.capacity))
		if worstLag >= bound || worstPause > 100*time.Millisecond || share < link.share {
			t.Errorf("%s: lag up to %v, pauses up to %v, %.2f of the possible rate", link.name, worstLag, worstPause, share)
		}
	}
}

// A rolling update over a slow link took twice as long as the lag, which was over 100 s.
func TestASuccessorCatchesUpInLittleMoreThanItsLag(t *testing.T) {
	const step, capacity, write = 25 * time.Millisecond, 5000, 100 // bytes in each step, and of each write
	const lag, pause = 40 * time.Second, 500 * time.Millisecond
	var p pacer
	var times writeTimes
	written, acked, now := int64(lag/step)*capacity, int64(0), time.Second
	times.add(Ticket(written), 0)
	for ; written-acked > capacity*int64(pause/step) && now < 3*lag; now += step {
		acked += capacity
		p.advance(capacity, written-acked, times.ageBeyond(Ticket(acked), now), goalForHandover(pause), now)
		before := written
		for !p.isFull(written-acked, now) {
			written += write
		}
		if written == before {
			t.Fatalf("after %v, writers stand still", now)
		}
		times.add(Ticket(written), now)
	}
	if now > lag*7/5 {
		t.Errorf("a lag of %v takes %v to end", lag, now)
	}
}

func TestWritersDoNotWaitForReplicasThatStandStill(t *testing.T) {
	var p pacer
	p.advance(1000, 1<<20, time.Second, goalUnder(5*time.Second, time.Second), time.Hour)
	if !p.isFull(2<<20, time.Hour) || p.isFull(2<<20, time.Hour+pacerPatience) {
		t.Error("want writers to wait after an acknowledgement, and only for pacerPatience")
	}
}

// Release 0.6.0 paced a burst from its first acknowledgement on, however long the bound.
func TestThePacerLeavesABurstWithinATenthOfTheBoundAlone(t *testing.T) {
	var p pacer
	goal := goalUnder(10*time.Minute, time.Second)
	for lag := time.Duration(0); lag <= time.Minute; lag += 25 * time.Millisecond {
		p.advance(50_000, 15<<20, lag, goal, time.Hour+lag)
		if paces := p.active(time.Hour + lag); paces != (lag == time.Minute) {
			t.Fatalf("at a lag of %v the writers are paced: %t", lag, paces)
		}
	}
}

// A replica that catches up from the disk acknowledges 64 KiB at a time. On a slow link the pacer took each gap for a standstill.
func TestWritersKeepTheirShareBetweenRareAcknowledgements(t *testing.T) {
	const piece, backlog, tick = 64 << 10, 64 << 20, 10 * time.Millisecond
	for _, gap := range []time.Duration{100 * time.Millisecond, 450 * time.Millisecond, 800 * time.Millisecond} {
		var p pacer
		var written, acked int64
		for now := gap; now < time.Minute; now += tick {
			if now%gap == 0 {
				acked += piece
				p.advance(piece, backlog+written-acked, time.Minute, goalForHandover(time.Second/2), now)
			}
			if !p.isFull(backlog+written-acked, now) {
				written += 4 << 10
			}
		}
		if share := float64(written) / float64(acked); share < 0.2 || share > 0.3 {
			t.Errorf("with an acknowledgement every %v, writers get %.2f of the replica's speed, want a quarter", gap, share)
		}
		if p.active(p.advancedAt + min(pacerPatience+gap, time.Second)) {
			t.Errorf("with an acknowledgement every %v, writers wait too long for a replica that has stopped", gap)
		}
	}
}
