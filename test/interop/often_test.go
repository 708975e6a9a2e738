package interop

import (
	"context"
	"flag"
	"math/rand/v2"
	"testing"
)

var (
	comparisons = flag.Int("comparisons", 0, "how often TestReplicasAgreeAllTheTime compares each pair of servers")
	firstSeed   = flag.Uint64("seed", 1, "of its commands")
)

// Later commands hide nearly every difference between a primary and its replica before TestBridge looks, so that
// one fails only now and then. This test has little data and looks after every few hundred commands.
func TestReplicasAgreeAllTheTime(t *testing.T) {
	if *comparisons == 0 {
		t.Skip("it needs -comparisons; run make agreement")
	}
	for _, p := range bridgedNow() {
		t.Run(p.kind, func(t *testing.T) {
			t.Parallel()
			t.Logf("-seed %d", *firstSeed)
			agree(t, ours, p)
		})
	}
}

// agree lets two servers take turns as the primary.
func agree(t *testing.T, first, second peer) {
	const pipelines, switchAfter = 40, 10
	options := []string{"--repl-backlog-size", "256mb", "--repl-ping-replica-period", "3600"}
	primary, replica := start(t, first.kind, options...), start(t, second.kind, options...)
	fieldTimes := first.knowsFieldTimes() && second.knowsFieldTimes()
	r := rand.New(rand.NewPCG(*firstSeed, 0))
	l := &load{accepted: map[string]int{}, refusal: map[string]error{}}
	replica.follow(primary.port)
	for i := range *comparisons {
		groups := someOf(first.groups(), *firstSeed+uint64(i/switchAfter)<<32)
		for range pipelines {
			if err := l.work(context.Background(), primary.client, r, templatesOf(groups[r.IntN(len(groups))])); err != nil {
				t.Fatal(err)
			}
		}
		replica.agreesWith(primary, fieldTimes)
		if i%switchAfter == switchAfter-1 {
			if first.knowsFieldTimes() && !second.knowsFieldTimes() {
				primary.expireShortLivedFields(replica)
			}
			primary.handOverTo(replica)
			primary, replica, first, second = replica, primary, second, first
		}
		if i%(3*switchAfter) == 0 {
			primary.do("FLUSHALL")
		}
	}
}

// someOf draws a few groups: commands that disturb each other meet more often among few.
func someOf(groups []string, seed uint64) []string {
	r := rand.New(rand.NewPCG(seed, 1))
	r.Shuffle(len(groups), func(i, j int) { groups[i], groups[j] = groups[j], groups[i] })
	return groups[:2+r.IntN(len(groups)/2)]
}
