package robustness

import (
	"slices"
	"testing"
)

func TestAPlanHasEachPairAndSpreadsTheClusters(t *testing.T) {
	for seed := range uint64(len(Kinds)) {
		plan, err := Plan(seed, ","+Clouds)
		pairs := map[[2]string]bool{}
		for _, e := range plan {
			pairs[[2]string{e.Condition, e.Event}] = true
		}
		if err != nil || len(pairs) != len(Conditions)*len(Events)+len(Cases) {
			t.Fatalf("seed %d: %d pairs, error %v", seed, len(pairs), err)
		}
		for _, kind := range Kinds {
			for _, trouble := range slices.Concat(Conditions, Events) {
				meets := slices.ContainsFunc(plan, func(e Episode) bool {
					return e.Kind == kind && (e.Condition == trouble.Name || e.Event == trouble.Name)
				})
				if !meets && (Episode{Condition: trouble.Name, Event: trouble.Name, Kind: kind}).fits() {
					t.Errorf("seed %d: %s never meets %s", seed, kind.Name, trouble.Name)
				}
			}
		}
	}
}

func TestOnlyChoosesEpisodes(t *testing.T) {
	for only, want := range map[string]int{
		"drain": 18, "drain,slow-links": 35, "slow-links+drain": 1, "slow-links+drain+quorum": 1, "drain+async": 17,

		"": 13*14 + 12, // two of the default cluster's 14 events are among the pairs

		"slow-links+replica-cordoned+drain": 1, "slow-links+replica-cordoned": 18,
		"agent-restart": 1, "agent-restart+quorum": 0,
		"drian": 0, "drain+kill": 0, "slots-move+kill+async": 0, "slow-attach+drain+ephemeral": 0, "none+slow-links+slow-api": 0,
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

func TestTheCloudsAreAPlanOfTheirOwn(t *testing.T) {
	clouds, _ := Plan(1, Clouds)
	triples := 0
	for _, e := range clouds {
		if again, _ := Plan(1, e.Name()); !slices.Equal(again, []Episode{e}) || !e.ImitatesCloud() {
			t.Errorf("%s chooses %v", e.Name(), again)
		}
		triples += len(e.Conditions()) - 1
	}
	if triples != 25 {
		t.Errorf("%d episodes have two conditions, want 25", triples)
	}
}
