package sim

import (
	"crypto/sha256"
	"encoding/json"
	"flag"
	"fmt"
	"testing"
)

var digestSeeds = flag.Uint64("digest", 0, "print one digest of the transcripts of this many seeds")

// With -digest, the test prints a digest to compare between two commits: a refactoring must not change the digest. That
// comparison means something only if a seed always gives the same transcript, which the test checks without the flag.
func TestTranscriptDigest(t *testing.T) {
	scenarios := digestScenarios(t)
	if *digestSeeds == 0 {
		for seed, play := range scenarios {
			if first, second := play(uint64(seed)), play(uint64(seed)); first != second {
				t.Errorf("two runs of seed %d differ: something in the simulation does not follow from the seed", seed)
			}
		}
		return
	}
	digest := sha256.New()
	for seed := *firstHistory; seed < *firstHistory+*digestSeeds; seed++ {
		sum := sha256.Sum256([]byte(scenarios[seed%uint64(len(scenarios))](seed)))
		digest.Write(sum[:])
		t.Logf("seed %d: %x", seed, sum[:8]) // with -v, these lines show which seed has changed
	}
	fmt.Printf("digest of %d transcripts: %x\n", *digestSeeds, digest.Sum(nil)[:16])
}

// digestScenarios each play a seed, and return its transcript. A cluster's transcript ends with the stored status, so that the
// digest also covers fields and messages that no line of the transcript shows.
func digestScenarios(t *testing.T) []func(seed uint64) string {
	var scenarios []func(uint64) string
	for _, play := range append(historyScenarios(), inCorruption, inDispute, recreation, inShards) {
		scenarios = append(scenarios, func(seed uint64) string {
			w := play(seed)
			if w.api == nil {
				return w.told() // a set of shards has no cluster of its own
			}
			status, err := json.Marshal(w.api.cluster.Status)
			if err != nil {
				t.Fatal(err)
			}
			return w.told() + "\n" + string(status)
		})
	}
	return scenarios
}
