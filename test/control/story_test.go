package control

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// A life story plays what people do with clusters and sets, in any order and with few names, so that each step meets
// what earlier ones have left. After each step everything that serves gets some keys, and all keys are accounted for.
//
//	story_steps_test.go   what people do
//	story_manifests_test.go  the same to single instances, and rollbacks
//	story_values_test.go  keys with a wrong value, and what has to hold of them
//	story_growth_test.go  data that outgrows its memory, and what has to hold of the size
//	story_world_test.go   the namespace, with Kubernetes' garbage collector and quotas
//	story_checks_test.go  what has to hold after each step
//	story_copies_test.go  which keys lie on volumes and in archives

var (
	stories     = flag.Int("stories", 2, "how many life stories to play")
	firstStory  = flag.Uint64("first-story", 1, "the seed of the first")
	storyLength = flag.Int("story-steps", 10, "how many steps each has")
	shortenings = flag.Int("story-shortenings", 10, "how often a failed story is played again with a step left out")
)

// habits are what all manifests of one story have in common.
type habits struct {
	instances    int32
	quorum       bool
	backup       bool
	oneManifest  bool // ifEmpty: Create
	deleteClaims bool // whenDeleted: Delete
	grows        bool // see story_growth_test.go
	confined     bool // the same
}

func randomHabits(rng *rand.Rand) habits {
	h := habits{instances: 1, backup: rng.IntN(3) == 0, deleteClaims: rng.IntN(8) == 0}
	if rng.IntN(2) == 0 {
		h.instances, h.quorum = 2+rng.Int32N(2), rng.IntN(3) == 0
	}
	h.oneManifest = h.backup && rng.IntN(3) > 0
	h.grows = rng.IntN(4) == 0
	h.confined = h.grows && rng.IntN(2) == 0
	return h
}

func TestLifeStories(t *testing.T) {
	t.Parallel()
	enterStage(t)
	for seed := *firstStory; seed < *firstStory+uint64(*stories); seed++ {
		t.Run(fmt.Sprint("seed_", seed), func(t *testing.T) {
			t.Parallel()
			rng := rand.New(rand.NewPCG(seed, 0))
			h := randomHabits(rng)
			played, failure := play(t, h, *storyLength, func(w *world, _ int) step { return w.randomStep(rng) })
			if failure != nil {
				played, failure = shorten(played, failure, func(steps []step) ([]step, error) { return replay(t, h, steps) })
				t.Errorf("with %+v:\n%s\n%v", h, tell(played), failure)
			}
		})
	}
}

func TestStoriesThatOnceFailed(t *testing.T) {
	t.Parallel()
	enterStage(t)
	for name, story := range map[string]struct {
		habits
		steps []step
	}{
		"a shard to restore is beyond spec.shards, and claims are in its way": {habits{instances: 1, backup: true}, []step{
			{verb: create, name: setName, shards: 2},
			{verb: remove, name: setName},
			{verb: loseCluster, name: "big-0"},
			{verb: create, name: "big-0"},
			{verb: remove, name: "big-0"},
			{verb: create, name: setName, shards: 1},
			{verb: followAdvice, name: setName},
		}},
		"a copy of a disputed primary outvotes the right data": {habits{instances: 3}, []step{
			{verb: create, name: "demo"},
			{verb: differ, name: "demo-1"},
			{verb: verify, name: "demo"},
			{verb: loseInstance, name: "demo-3"},
			{verb: verify, name: "demo"},
			{verb: remove, name: "demo"},
			{verb: applyAgain, name: "demo"},
		}},
		"the first volume is stale beside a newer archive": {habits{instances: 2, backup: true, oneManifest: true}, []step{
			{verb: create, name: "demo"},
			{verb: fence, name: "demo-1"},
			{verb: remove, name: "demo"},
			{verb: keepOnly, name: "demo-1"},
			{verb: applyAgain, name: "demo"},
		}},
		"a grown cache comes back from its volume, and from its archive": {habits{instances: 1, backup: true, grows: true}, []step{
			{verb: create, name: "demo"},
			{verb: crowd, name: "demo"},
			{verb: crowd, name: "demo"},
			{verb: remove, name: "demo"},
			{verb: create, name: "demo"},
			{verb: loseCluster, name: "demo"},
		}},
		"a cache that a LimitRange has stopped replaces a volume": {habits{instances: 2, grows: true, confined: true}, []step{
			{verb: create, name: "demo"},
			{verb: crowd, name: "demo"},
			{verb: crowd, name: "demo"},
			{verb: loseInstance, name: "demo-2"},
		}},
		"the stale volume is that of a shard which was scaled away": {habits{instances: 2, backup: true, oneManifest: true}, []step{
			{verb: create, name: setName, shards: 2},
			{verb: fence, name: "big-1-2"},
			{verb: scale, name: setName, shards: 1},
			{verb: remove, name: setName},
			{verb: keepOnly, name: "big-1-2"},
			{verb: applyAgain, name: setName},
		}},
		"a cluster with a fenced instance is to be adopted": {habits{instances: 2}, []step{
			{verb: create, name: "demo"},
			{verb: fence, name: "demo-2"},
			{verb: adopt, name: setName, from: "demo", shards: 1},
			{verb: unfence, name: "demo"},
		}},
		"a drain moves the primary to a replica that differs": {habits{instances: 2}, []step{
			{verb: create, name: "demo"},
			{verb: differ, name: "demo-2"},
			{verb: verify, name: "demo"},
			{verb: drain, name: "demo"},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if played, failure := replay(t, story.habits, story.steps); failure != nil {
				t.Errorf("%s\n%v", tell(played), failure)
			}
		})
	}
}

func TestAFailedStoryIsShortened(t *testing.T) {
	first, second, other := step{verb: create, name: "demo"}, step{verb: remove, name: "demo"}, step{verb: liftQuota}
	failure := errors.New("demo was created and deleted")
	steps, _ := shorten([]step{other, first, other, other, second}, failure, func(steps []step) ([]step, error) {
		if slices.Contains(steps, first) && slices.Contains(steps, second) {
			return steps, failure
		}
		return steps, nil
	})
	if !slices.Equal(steps, []step{first, second}) {
		t.Errorf("the story is:\n%s", tell(steps))
	}
}

// play runs a story in a namespace of its own, and returns its steps up to the first that breaks a rule.
func play(t *testing.T, h habits, length int, next func(w *world, i int) step) (played []step, failure error) {
	t.Run("play", func(t *testing.T) {
		w := newWorld(t, h)
		for i := 0; i < length && failure == nil; i++ {
			s := next(w, i)
			played = append(played, s)
			t.Log(s)
			w.take(s)
			failure = w.check()
		}
	})
	return played, failure
}

func replay(t *testing.T, h habits, steps []step) ([]step, error) {
	return play(t, h, len(steps), func(_ *world, i int) step { return steps[i] })
}

// shorten leaves out each step without which the story still fails.
func shorten(steps []step, failure error, replay func([]step) ([]step, error)) ([]step, error) {
	for i, tries := len(steps)-2, 0; i >= 0 && tries < *shortenings; i, tries = i-1, tries+1 {
		if played, err := replay(slices.Delete(slices.Clone(steps), i, i+1)); err != nil {
			steps, failure, i = played, err, min(i, len(played)-1)
		}
	}
	return steps, failure
}

func tell(steps []step) string {
	var lines []string
	for i, s := range steps {
		lines = append(lines, fmt.Sprintf("%2d. %s", i+1, s))
	}
	return strings.Join(lines, "\n")
}
