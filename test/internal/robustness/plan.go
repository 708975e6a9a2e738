package robustness

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// Trouble is a condition or an event.
type Trouble struct {
	Name string // in commands and file names
	Text string // in the manual
	// Shared says that the trouble concerns a node or the operator, and so every cluster that is there at the time.
	Shared bool
}

// Conditions are the states in which an event finds a cluster.
var Conditions = []Trouble{
	{Name: "none", Text: "none"},
	{Name: "slow-links", Text: "links to all replicas are slow"},
	{Name: "replica-cut", Text: "one replica is cut off"},
	{Name: "replicas-cut", Text: "all replicas are cut off"},
	{Name: "replica-disk-hangs", Text: "a replica's disk hangs"},
	{Name: "primary-disk-hangs", Text: "the primary's disk hangs"},
	{Name: "slow-disks", Text: "all disks are slow"},
	{Name: "slow-api", Text: "the API server is slow"},
	{Name: "growing", Text: "the primary is full, and growing"},
	{Name: "resync", Text: "a replica is in a full resync"},
	{Name: "slots-move", Text: "slots are moving"},
	{Name: "starved-operator", Text: "the operator is short of CPU", Shared: true},
	{Name: "beside-leader", Text: "the leading operator is on the primary's node", Shared: true},
}

// Events strike the primary, unless their text says otherwise.
var Events = []Trouble{
	{Name: "kill", Text: "the primary is killed"},
	{Name: "kill-thrice", Text: "it is killed three times, and its last pod finds no node"},
	{Name: "freeze", Text: "it is frozen"},
	{Name: "node-cut", Text: "its node is cut off", Shared: true},
	{Name: "power-loss", Text: "its node loses power", Shared: true},
	{Name: "volume-lost", Text: "its volume is lost"},
	{Name: "disk-fails", Text: "its disk fails for ten seconds"},
	{Name: "all-disks-fail", Text: "all file systems shut down, and their devices work again"},
	{Name: "switchover", Text: "a switchover"},
	{Name: "pod-deleted", Text: "its pod is deleted"},
	{Name: "drain", Text: "its node is drained", Shared: true},
	{Name: "update", Text: "a rolling update"},
	{Name: "scale-down", Text: "a scale-down"},
	{Name: "leader-killed", Text: "the leading operator is killed", Shared: true},
}

// Kind is a kind of cluster, with what it promises.
type Kind struct {
	Name      string
	Instances int
	Quorum    bool
	MaxLoss   time.Duration // 0: none
	Lease     time.Duration
	Sharded   bool // the judged cluster is the first shard of a set
}

const defaultLease = 1200 * time.Millisecond

// Kinds are the clusters that take turns.
var Kinds = []Kind{
	{Name: "async", Instances: 3, Lease: defaultLease},
	{Name: "max-loss", Instances: 3, Lease: defaultLease, MaxLoss: 5 * time.Second},
	{Name: "quorum", Instances: 3, Lease: defaultLease, Quorum: true},
	{Name: "async-long-lease", Instances: 3, Lease: 2 * time.Second},
	{Name: "async-pair", Instances: 2, Lease: defaultLease},
	{Name: "max-loss-pair", Instances: 2, Lease: 5 * time.Second, MaxLoss: 5 * time.Second},
	{Name: "shards", Instances: 3, Lease: defaultLease, Quorum: true, Sharded: true},
}

// NeedsReplicas reports whether the primary stops accepting writes without replicas.
func (k Kind) NeedsReplicas() bool { return k.Quorum || k.MaxLoss > 0 }

// Episode is one event in one condition.
type Episode struct {
	Condition, Event string
	Kind             Kind
	Seed             uint64
}

// Name selects the episode in Plan.
func (e Episode) Name() string { return e.Condition + "+" + e.Event + "+" + e.Kind.Name }

// Dice draw the victim, the durations and the moment of the event.
func (e Episode) Dice() *rand.Rand { return rand.New(rand.NewPCG(e.Seed, hash(e.Name()))) }

func hash(text string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(text)) // a hash cannot fail
	return h.Sum64()
}

// Command repeats the episode.
func (e Episode) Command() string {
	return fmt.Sprintf("make test-robustness AGAIN=1 SEED=%d ONLY=%s", e.Seed, e.Name())
}

// misfit says why a kind of cluster cannot play a pair; empty when it can. Each pair has a kind that can.
func misfit(condition, event string, k Kind) string {
	switch {
	case condition == "slots-move" && !k.Sharded:
		return "only a set has slots"
	case event == "scale-down" && k.Instances == 2 && k.NeedsReplicas():
		return "its durability needs two instances"
	}
	return ""
}

// Plan returns the episodes of a run. The seed decides which kind of cluster plays which pair, such that each kind meets each
// condition and each event.
//
// only is a list with commas, and empty for all pairs. Each item is a condition, an event, or CONDITION+EVENT, and may end in
// +KIND to choose the cluster.
func Plan(seed uint64, only string) ([]Episode, error) {
	var plan []Episode
	for item := range strings.SplitSeq(only, ",") {
		episodes, err := choose(seed, strings.FieldsFunc(item, func(r rune) bool { return r == '+' || r == ' ' }))
		if err != nil {
			return nil, err
		}
		for _, e := range episodes {
			if !slices.Contains(plan, e) {
				plan = append(plan, e)
			}
		}
	}
	return plan, nil
}

// choose returns the episodes that have all of the names.
func choose(seed uint64, names []string) (episodes []Episode, err error) {
	chosenKind := slices.IndexFunc(Kinds, func(k Kind) bool { return slices.Contains(names, k.Name) })
	for e, event := range Events {
		for c, condition := range Conditions {
			turn := c + e + int(seed%uint64(len(Kinds)))
			for misfit(condition.Name, event.Name, Kinds[turn%len(Kinds)]) != "" {
				turn++
			}
			if chosenKind >= 0 {
				turn = chosenKind
			}
			episode := Episode{condition.Name, event.Name, Kinds[turn%len(Kinds)], seed}
			has := []string{condition.Name, event.Name, episode.Kind.Name}
			lacksName := slices.ContainsFunc(names, func(name string) bool { return !slices.Contains(has, name) })
			if !lacksName && misfit(condition.Name, event.Name, episode.Kind) == "" {
				episodes = append(episodes, episode)
			}
		}
	}
	if len(episodes) == 0 {
		return nil, fmt.Errorf("ONLY=%s matches no episode: docs/reference/robustness.md lists the conditions, events and clusters",
			strings.Join(names, "+"))
	}
	return episodes, nil
}

// Sample returns so many episodes of a plan, which a text chooses. All of them can be played at once.
func Sample(plan []Episode, text string, count int) []Episode {
	episodes, _ := Arrange(plan, 1)
	dice := rand.New(rand.NewPCG(0, hash(text)))
	dice.Shuffle(len(episodes), func(i, j int) { episodes[i], episodes[j] = episodes[j], episodes[i] })
	return episodes[:min(count, len(episodes))]
}

// Arrange divides a plan. Independent episodes concern only their own cluster, so each may begin at any time. The others
// come in rounds of at most sideBySide: an event that concerns a node or the operator strikes a whole round, and a
// condition that does so holds for a whole round.
func Arrange(plan []Episode, sideBySide int) (independent []Episode, rounds [][]Episode) {
	sharedOf := func(e Episode) [2]string {
		return [2]string{nameIfShared(Conditions, e.Condition), nameIfShared(Events, e.Event)}
	}
	for _, e := range plan {
		if sharedOf(e) == [2]string{} {
			independent = append(independent, e)
			continue
		}
		i := slices.IndexFunc(rounds, func(round []Episode) bool { return len(round) < sideBySide && sharedOf(round[0]) == sharedOf(e) })
		if i < 0 {
			i, rounds = len(rounds), append(rounds, nil)
		}
		rounds[i] = append(rounds[i], e)
	}
	return independent, rounds
}

func nameIfShared(all []Trouble, name string) string {
	if slices.ContainsFunc(all, func(t Trouble) bool { return t.Name == name && t.Shared }) {
		return name
	}
	return ""
}
