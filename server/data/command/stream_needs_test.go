package command

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/store"
)

func TestGroupsNeedTheSameEntriesHoweverTheyAreAsked(t *testing.T) {
	k := store.New(store.Options{Databases: 1, Seed: 5})
	defer k.Close()
	for seed := range uint64(100) {
		rng := rand.New(rand.NewPCG(seed, 1))
		s := k.DB(0).CreateStream([]byte("stream"), 0)
		for i := range rng.IntN(20) {
			g := s.AddGroup(fmt.Append(nil, i), store.StreamID{Ms: 250 + rng.Uint64N(100)}, 0)
			c := g.AddConsumer([]byte("c"), 1)
			for range rng.IntN(5) {
				from := rng.Uint64N(300)
				for j := range rng.Uint64N(8) {
					g.Deliver(store.StreamID{Ms: from + j}, c, 1, 1)
				}
			}
		}
		needs := groupNeeds{s: s}
		for id := (store.StreamID{}); id.Ms < 300; id.Ms += 1 + rng.Uint64N(2) {
			if got, want := needs.include(id), needed(s, id); got != want {
				t.Fatalf("seed %d: %v is needed: %v, want %v", seed, id, got, want)
			}
		}
	}
}
