package freshness

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

const second = time.Second

func TestAProofCountsOnceTheDataHasReachedIt(t *testing.T) {
	var tr tracker
	tr.await(proof{"A", 100, 10 * second})
	tr.await(proof{"A", 200, 12 * second})
	for _, step := range []struct {
		at   position
		want time.Duration
	}{
		{position{history: "A", offset: 99}, 0},
		{position{history: "B", offset: 900}, 0}, // a former primary's own tail
		{position{history: "A", offset: 199}, 10 * second},
		{position{history: "A", offset: 200}, 12 * second},
	} {
		tr.reach(step.at, 3*second)
		if tr.until != step.want || tr.proven != (step.want > 0) {
			t.Errorf("at %+v the data is fresh until %v, want %v", step.at, tr.until, step.want)
		}
	}
	tr.forget()
	if tr.proven {
		t.Error("replaced data is as fresh as the old")
	}
}

func TestTimestampsAloneProveNothing(t *testing.T) {
	var tr tracker
	for i := range int64(10) {
		tr.reach(position{"A", i, 1000 * (1 + i)}, time.Duration(i)*second)
	}
	if tr.proven {
		t.Error("a stream of unknown age counts as fresh")
	}
}

// play has a primary send a heartbeat every 300 ms for ten minutes, with its clock at clock(t). Each arrives delay(t) later.
// The replica has asked once, at the start. play returns by how much its data was older than it believed, and younger.
func play(clock, delay func(sent time.Duration) time.Duration) (overrated, underrated time.Duration) {
	var tr tracker
	tr.await(proof{"A", 0, instance.StaleAfter})
	now := time.Duration(0)
	for sent := time.Duration(0); sent < 10*time.Minute; sent += 300 * time.Millisecond {
		now = max(now, sent+delay(sent))
		tr.reach(position{"A", int64(sent), clock(sent).Milliseconds()}, now)
		believed := tr.until - instance.StaleAfter
		overrated, underrated = max(overrated, believed-sent), max(underrated, sent-believed)
	}
	return overrated, underrated
}

func TestTheAgeIsKnownWhateverThePrimarysClockShows(t *testing.T) {
	for seed := range uint64(50) {
		random := rand.New(rand.NewPCG(seed, 0))
		skew, lag := time.Duration(1+random.Int64N(1e6))*second, time.Duration(0)
		wander := func(time.Duration) time.Duration {
			lag = max(0, lag+time.Duration(random.Int64N(int64(second)))-second*49/100)
			return lag
		}
		overrated, underrated := play(func(sent time.Duration) time.Duration { return skew + sent }, wander)
		if overrated > 0 || underrated > 300*time.Millisecond {
			t.Errorf("seed %d: the data was up to %v older and %v younger than believed", seed, overrated, underrated)
		}
	}
}

func TestAClockThatIsSetForwardHidesNoLag(t *testing.T) {
	clock := func(sent time.Duration) time.Duration {
		steps := int64(sent / (9 * time.Minute))
		return time.Duration(1+steps)*time.Hour + sent
	}
	if overrated, _ := play(clock, func(sent time.Duration) time.Duration { return sent / 4 }); overrated > clockSlack {
		t.Errorf("the data was %v older than believed", overrated)
	}
}
