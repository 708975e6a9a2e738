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
	// Cloud says that the trouble imitates a cloud. make test-platforms plays its episodes.
	Cloud bool
	// NeedsVolumes says that a cluster with ephemeral storage cannot have the trouble.
	NeedsVolumes bool
}

// Conditions are the states in which an event finds a cluster. In the first, nothing is wrong.
var Conditions = []Trouble{
	{Name: "none", Text: "none"},
	{Name: "slow-links", Text: "links to all replicas are slow"},
	{Name: "replica-cut", Text: "one replica is cut off"},
	{Name: "replicas-cut", Text: "all replicas are cut off"},
	{Name: "replica-disk-hangs", Text: "a replica's disk hangs", NeedsVolumes: true},
	{Name: "primary-disk-hangs", Text: "the primary's disk hangs", NeedsVolumes: true},
	{Name: "slow-disks", Text: "all disks are slow", NeedsVolumes: true},
	{Name: "slow-api", Text: "the API server is slow"},
	{Name: "growing", Text: "the primary is full, and growing", NeedsVolumes: true},
	{Name: "resync", Text: "a replica is in a full resync", NeedsVolumes: true},
	{Name: "slots-move", Text: "slots are moving"},
	{Name: "starved-operator", Text: "the operator is short of CPU", Shared: true},
	{Name: "beside-leader", Text: "the leading operator is on the primary's node", Shared: true},
	{Name: "slow-services", Text: "kube-proxy waits 10 s, and another Service changes every second", Shared: true, Cloud: true},
	{Name: "replica-cordoned", Text: "a replica's node is cordoned, and nothing drains it", Shared: true, Cloud: true},
	{Name: "replica-node-dead", Text: "a replica's node has just died, and still counts as ready", Shared: true, Cloud: true},
	{Name: "replica-pending", Text: "a replica's pod has no node", Cloud: true},
	{Name: "slow-attach", Text: "a new pod waits a minute for its volume", Cloud: true, NeedsVolumes: true},
}

// Events strike the primary, unless their text says otherwise.
var Events = []Trouble{
	{Name: "kill", Text: "the primary is killed"},
	{Name: "kill-thrice", Text: "it is killed three times, and its last pod finds no node"},
	{Name: "freeze", Text: "it is frozen"},
	{Name: "node-cut", Text: "its node is cut off", Shared: true},
	{Name: "power-loss", Text: "its node loses power", Shared: true},
	{Name: "volume-lost", Text: "its volume is lost", NeedsVolumes: true},
	{Name: "disk-fails", Text: "its disk fails for ten seconds", NeedsVolumes: true},
	{Name: "all-disks-fail", Text: "all file systems shut down, and their devices work again", NeedsVolumes: true},
	{Name: "switchover", Text: "a switchover"},
	{Name: "pod-deleted", Text: "its pod is deleted"},
	{Name: "drain", Text: "its node is drained", Shared: true},
	{Name: "update", Text: "a rolling update"},
	{Name: "scale-down", Text: "a scale-down"},
	{Name: "leader-killed", Text: "the leading operator is killed", Shared: true},
	{Name: "spot", Text: "its node and a replica's get a spot notice, and lose power at the deadline", Shared: true, Cloud: true},
	{Name: "upgrade-in-turn", Text: "all nodes are drained in turn, and then each one freezes", Shared: true, Cloud: true},
	{Name: "upgrade-all-cordoned", Text: "the same, but all nodes are cordoned first", Shared: true, Cloud: true},
	{Name: "node-shutdown", Text: "its node shuts down in order, and gives its pods 15 s", Shared: true, Cloud: true},
}

// Case is an event that shows its fault in only one condition and kind of cluster. make test-platforms plays it once.
type Case struct {
	Trouble
	Condition string
	Kind      Kind
}

// Cases use no mode that release 0.8.0 lacks, so that they can be seen to fail there.
var Cases = []Case{
	{
		Trouble{Name: "drain-then-loss", Text: "one node is drained and comes back, and then each one freezes", Shared: true, Cloud: true},
		"none", Kind{Name: "ephemeral-quorum", Instances: 3, Lease: defaultLease, Quorum: true, Ephemeral: true},
	},
	{
		Trouble{Name: "drain-in-script", Text: "its node is drained while a slow script fails its probes", Shared: true, Cloud: true},
		"replicas-cut", async,
	},
	{
		Trouble{Name: "agent-restart", Text: "its node has Cilium's taint for some seconds", Shared: true, Cloud: true},
		"none", async,
	},
	{
		Trouble{Name: "shutdown-in-lag", Text: "its node shuts down for good, far ahead of the replicas", Shared: true, Cloud: true},
		"slow-links", async,
	},
}

func (c Case) episode(seed uint64) Episode {
	return Episode{Condition: c.Condition, Event: c.Name, Kind: c.Kind, Seed: seed}
}

// Kind is a kind of cluster, with what it promises.
type Kind struct {
	Name      string
	Instances int
	Auto      bool
	Quorum    bool
	MaxLoss   time.Duration // 0: none
	Lease     time.Duration
	Sharded   bool // the judged cluster is the first shard of a set
	Ephemeral bool
}

const defaultLease = 1200 * time.Millisecond

var async = Kind{Name: "async", Instances: 3, Lease: defaultLease}

// Kinds are the clusters that take turns. The first is the default cluster.
var Kinds = []Kind{
	{Name: "auto", Instances: 3, Lease: defaultLease, Auto: true},
	{Name: "max-loss", Instances: 3, Lease: defaultLease, MaxLoss: 5 * time.Second},
	{Name: "quorum", Instances: 3, Lease: defaultLease, Quorum: true},
	async,
	{Name: "auto-pair", Instances: 2, Lease: defaultLease, Auto: true},
	{Name: "max-loss-pair", Instances: 2, Lease: 5 * time.Second, MaxLoss: 5 * time.Second},
	{Name: "shards", Instances: 3, Lease: defaultLease, Quorum: true, Sharded: true},
	{Name: "ephemeral", Instances: 3, Lease: defaultLease, Ephemeral: true},
}

// NeedsReplicas reports whether the primary stops accepting writes without replicas.
func (k Kind) NeedsReplicas() bool { return k.Quorum || k.MaxLoss > 0 }

// KeepsWrites reports whether each reply waits until the write is safe from a failover.
func (k Kind) KeepsWrites() bool { return k.Auto || k.Quorum }

// PausesReads reports whether a change of primary pauses reads as it does writes. A new primary that keeps writes answers no read
// until a replica follows, and a pair has no other replica for the readers.
func (k Kind) PausesReads() bool { return k.KeepsWrites() && k.Instances == 2 }

// Episode is one event in one condition.
type Episode struct {
	Condition, Event string
	Kind             Kind
	Seed             uint64
	// Beside is another condition that begins first; empty for none.
	Beside string `json:",omitempty"`
}

// Conditions returns the episode's one or two conditions, in the order in which they begin.
func (e Episode) Conditions() []string { return strings.Fields(e.Beside + " " + e.Condition) }

// Name selects the episode in Plan.
func (e Episode) Name() string {
	return strings.Join(append(e.Conditions(), e.Event, e.Kind.Name), "+")
}

func (e Episode) troubles() (all []Trouble) {
	for _, t := range slices.Concat(Conditions, Events) {
		if t.Name == e.Beside || t.Name == e.Condition || t.Name == e.Event {
			all = append(all, t)
		}
	}
	for _, c := range Cases {
		if c.Name == e.Event {
			all = append(all, c.Trouble)
		}
	}
	return all
}

// ImitatesCloud reports whether make test-platforms plays the episode.
func (e Episode) ImitatesCloud() bool {
	return slices.ContainsFunc(e.troubles(), func(t Trouble) bool { return t.Cloud })
}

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

// fits reports whether an episode's kind of cluster can play it. Each episode has a kind that can.
func (e Episode) fits() bool {
	k := e.Kind
	switch {
	case slices.Contains(e.Conditions(), "slots-move") && !k.Sharded:
		return false
	case e.Event == "scale-down" && k.Instances == 2 && k.NeedsReplicas():
		return false
	}
	return !k.Ephemeral || !slices.ContainsFunc(e.troubles(), func(t Trouble) bool { return t.NeedsVolumes })
}

// Clouds is the item of Plan's list that chooses the episodes of make test-platforms.
const Clouds = "clouds"

// Plan returns the episodes of a run. The seed decides which kind of cluster plays which pair, such that each kind meets each
// condition and each event.
//
// only is a list with commas, and empty for all pairs that imitate no cloud. Each item is Clouds, a condition, an event, or
// CONDITION+EVENT. It may begin with a second condition, and may end in +KIND to choose the cluster.
func Plan(seed uint64, only string) ([]Episode, error) {
	var plan []Episode
	for item := range strings.SplitSeq(only, ",") {
		episodes := choose(seed, strings.FieldsFunc(item, func(r rune) bool { return r == '+' || r == ' ' })...)
		switch item {
		case "":
			episodes = slices.DeleteFunc(pairsAndBaselines(seed), Episode.ImitatesCloud)
		case Clouds:
			episodes = cloudEpisodes(seed)
		}
		if len(episodes) == 0 {
			return nil, fmt.Errorf("ONLY=%s matches no episode: robustness.md and cloud-episodes.md in test/results list the names", item)
		}
		for _, e := range episodes {
			if !slices.Contains(plan, e) {
				plan = append(plan, e)
			}
		}
	}
	return plan, nil
}

// pairsAndBaselines are each event in each condition, and each event alone in the default cluster.
func pairsAndBaselines(seed uint64) []Episode {
	return append(choose(seed), choose(seed, Conditions[0].Name, Kinds[0].Name)...)
}

// isBaseline reports whether the event strikes the default cluster, and nothing else is wrong.
func (e Episode) isBaseline() bool { return e.Condition == Conditions[0].Name && e.Kind == Kinds[0] }

// cloudEpisodes are the pairs that imitate a cloud, each cloud's condition beside slow links in each drain, the upgrades of a
// node pool in each durability, the Cases, and a node's shutdown in mode Async.
func cloudEpisodes(seed uint64) []Episode {
	episodes := slices.DeleteFunc(pairsAndBaselines(seed), func(e Episode) bool { return !e.ImitatesCloud() })
	for _, condition := range Conditions {
		for _, event := range Events {
			if condition.Cloud && (event.Cloud || event.Name == "drain") {
				episodes = append(episodes, choose(seed, "slow-links", condition.Name, event.Name)...)
			}
		}
	}
	for _, event := range []string{"upgrade-in-turn", "upgrade-all-cordoned"} {
		for _, kind := range []string{"auto", "async", "max-loss", "quorum", "ephemeral"} {
			episodes = append(episodes, choose(seed, "none", event, kind)...)
		}
	}
	for _, c := range Cases {
		episodes = append(episodes, c.episode(seed))
	}
	return append(episodes, choose(seed, "none", "node-shutdown", async.Name)...)
}

// choose returns the episodes that have all of the names.
func choose(seed uint64, names ...string) (episodes []Episode) {
	for _, c := range Cases {
		if e := c.episode(seed); slices.Contains(names, c.Name) && e.hasAll(names) {
			return []Episode{e}
		}
	}
	chosenKind := slices.IndexFunc(Kinds, func(k Kind) bool { return slices.Contains(names, k.Name) })
	named := slices.DeleteFunc(slices.Clone(Conditions), func(c Trouble) bool { return !slices.Contains(names, c.Name) })
	for e, event := range Events {
		for c, condition := range Conditions {
			episode, turn := Episode{Condition: condition.Name, Event: event.Name, Seed: seed}, c+e+int(seed%uint64(len(Kinds)))
			if len(named) > 1 {
				episode.Beside, turn = named[0].Name, turn+1
			}
			for episode.Kind = Kinds[turn%len(Kinds)]; !episode.fits(); turn++ {
				episode.Kind = Kinds[(turn+1)%len(Kinds)]
			}
			if chosenKind >= 0 {
				episode.Kind = Kinds[chosenKind]
			}
			if episode.hasAll(names) && episode.fits() {
				episodes = append(episodes, episode)
			}
		}
	}
	return episodes
}

func (e Episode) hasAll(names []string) bool {
	has := append(e.Conditions(), e.Event, e.Kind.Name)
	return !slices.ContainsFunc(names, func(name string) bool { return !slices.Contains(has, name) })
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
	for _, e := range plan {
		if e.shared() == "" {
			independent = append(independent, e)
			continue
		}
		i := slices.IndexFunc(rounds, func(round []Episode) bool { return len(round) < sideBySide && round[0].shared() == e.shared() })
		if i < 0 {
			i, rounds = len(rounds), append(rounds, nil)
		}
		rounds[i] = append(rounds[i], e)
	}
	return independent, rounds
}

// shared names the troubles of an episode that concern every cluster.
func (e Episode) shared() (names string) {
	for _, t := range e.troubles() {
		if t.Shared {
			names += t.Name + " "
		}
	}
	return names
}
