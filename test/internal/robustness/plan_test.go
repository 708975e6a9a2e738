package robustness

import (
	"slices"
	"testing"
)

func TestAPlanHasEachPairAndSpreadsTheClusters(t *testing.T) {
	for seed := range uint64(len(Kinds)) {
		plan, err := Plan(seed, "")
		if err != nil || len(plan) != len(Conditions)*len(Events) {
			t.Fatalf("seed %d: %d episodes, error %v", seed, len(plan), err)
		}
		for _, kind := range Kinds {
			for _, trouble := range slices.Concat(Conditions, Events) {
				meets := slices.ContainsFunc(plan, func(e Episode) bool {
					return e.Kind == kind && (e.Condition == trouble.Name || e.Event == trouble.Name)
				})
				if !meets && misfit(trouble.Name, trouble.Name, kind) == "" {
					t.Errorf("seed %d: %s never meets %s", seed, kind.Name, trouble.Name)
				}
			}
		}
	}
}

func TestOnlyChoosesEpisodes(t *testing.T) {
	for only, want := range map[string]int{
		"drain": 13, "drain,slow-links": 26, "slow-links+drain": 1, "slow-links+drain+quorum": 1, "drain+async": 12,
		"drian": 0, "drain+kill": 0, "slots-move+kill+async": 0,
	} {
		if plan, err := Plan(1, only); len(plan) != want || (err == nil) != (want > 0) {
			t.Errorf("ONLY=%s: %d episodes, want %d; error: %v", only, len(plan), want, err)
		}
	}
}

func TestWhatConcernsANodeOrTheOperatorHoldsForAWholeRound(t *testing.T) {
	plan, _ := Plan(1, "")
	independent, rounds := Arrange(plan, 3)
	if len(independent)+len(slices.Concat(rounds...)) != len(plan) {
		t.Error("an episode is missing")
	}
	if slices.ContainsFunc(independent, func(e Episode) bool { return e.Event == "drain" || e.Condition == "beside-leader" }) {
		t.Error("an episode that concerns a node counts as independent")
	}
	for _, round := range rounds {
		for _, e := range round {
			differs := (e.Event == "drain") != (round[0].Event == "drain") ||
				(e.Condition == "beside-leader") != (round[0].Condition == "beside-leader")
			if differs || len(round) > 3 {
				t.Errorf("these run side by side: %v", round)
			}
		}
	}
}

func TestATextChoosesASample(t *testing.T) {
	plan, _ := Plan(1, "")
	sample := Sample(plan, "one commit", 3)
	if independent, _ := Arrange(sample, 3); len(independent) != 3 {
		t.Errorf("want three episodes that can be played at once: %v", sample)
	}
	if !slices.Equal(sample, Sample(plan, "one commit", 3)) || slices.Equal(sample, Sample(plan, "another commit", 3)) {
		t.Error("want the same episodes for the same text, and others for another")
	}
}
