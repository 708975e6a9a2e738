package sim

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

// A transcript is a test: save what a failing seed prints in testdata/NAME.txt. Its first line names seed and scenario,
// and its lines with faultMark are the faults. All other lines are comments, and faults that do not matter can be deleted.

var (
	histories    = flag.Int("histories", 0, "how many seeds TestHistories runs")
	firstHistory = flag.Uint64("first-history", 1, "the first of them")
)

// switches names what a scenario consists of.
func (m *mutation) switches() map[string]*bool {
	return map[string]*bool{"quorum": &m.quorum, "leases": &m.leases, "leaders": &m.leaders, "always": &m.syncsWrites, "blackout": &m.losesPower,
		"rollback": &m.rollsBack, "restore": &m.restoresStatus, "outage": &m.outage, "aof": &m.appendOnly, "disasters": &m.disasters,
		"corruption": &m.corrupts, "dispute": &m.disputes, "volumes": &m.volumes, "starvation": &m.starves, "bounded": &m.bounded,
		"disks": &m.disks, "auto": &m.auto}
}

// heading is the first line of a transcript.
func (m *mutation) heading(seed uint64) string {
	line, switches := fmt.Sprint("seed ", seed), m.switches()
	for _, name := range slices.Sorted(maps.Keys(switches)) {
		if *switches[name] {
			line += " " + name
		}
	}
	return line
}

func replay(t *testing.T, transcript string) *world {
	t.Helper()
	duration := func(text string) time.Duration {
		d, err := time.ParseDuration(text)
		if err != nil {
			t.Fatal(err)
		}
		return d
	}
	first, rest, _ := strings.Cut(strings.TrimSpace(transcript), "\n")
	seed, m := uint64(0), mutation{script: []fault{}}
	if _, err := fmt.Sscanf(first, "seed %d", &seed); err != nil {
		t.Fatalf("the first line is %q, want a seed", first)
	}
	for name, on := range m.switches() {
		*on = slices.Contains(strings.Fields(first), name)
	}
	for line := range strings.Lines(rest) {
		if f := append(strings.Fields(line), ""); len(f) > 5 && f[1] == faultMark {
			m.script = append(m.script, fault{at: duration(f[0]), kind: f[2], lasts: duration(f[3]), victim: f[4], other: f[5]})
		}
	}
	if m.outage {
		w, _ := outage(seed, m)
		return w
	}
	return run(seed, m)
}

func (w *world) told() string { return strings.Join(w.transcript, "\n") }

func TestKeptTranscripts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d transcripts: %v", len(files), err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if w := replay(t, string(text)); w.broken != "" {
				t.Errorf("%s\n%s", w.broken, w.told())
			}
		})
	}
}

func TestATranscriptTellsItsStoryAgain(t *testing.T) {
	first := run(3, mutation{quorum: true}).told()
	if !strings.Contains(first, " "+faultMark+" ") {
		t.Fatal("the story has no fault")
	}
	if replay(t, first).told() != first {
		t.Error("the replay differs")
	}
}

// scenario plays the seeds of a mutation.
func scenario(m mutation) func(uint64) *world {
	return func(seed uint64) *world { return run(seed, m) }
}

// historyScenarios are the kinds of history that a long run plays in turn.
func historyScenarios() []func(uint64) *world {
	return []func(uint64) *world{
		scenario(mutation{appendOnly: true}), scenario(mutation{quorum: true}), scenario(mutation{appendOnly: true, leases: true}),
		scenario(mutation{quorum: true, losesPower: true}), scenario(mutation{disasters: true}), scenario(mutation{disasters: true, quorum: true}),
		scenario(mutation{leaders: true}), inVolumes, inStarvation,
		oneOf(foreignVolume, restart, inCorruption, inCorruptQuorum, inDispute, recreation),
		oneOf(scenario(mutation{bounded: true}), boundedLag, staleReplicas, moveWhileReplicasLag, awayForGood, earlierHistory,
			amongDiskFaults, hangingReplica, failingPrimary),
		inAuto, oneOf(autoScenarios...),
	}
}

// oneOf draws a scenario for each seed. Scenarios choose their durability by a remainder of the seed, so if they took turns, each
// would always get the same durability.
func oneOf(scenarios ...func(uint64) *world) func(uint64) *world {
	return func(seed uint64) *world {
		dice := rand.New(rand.NewPCG(seed, uint64(len(scenarios))))
		return scenarios[dice.IntN(len(scenarios))](seed)
	}
}

// expected is what has to occur in a long run. Code that no history reaches is not checked.
var expected = map[string][]string{
	"step":     strings.Fields(`Confirm Elect Fence Attest Restore Commit Promote Complete Handover Cutover`),
	"proof":    append(strings.Fields(`RoleGivenUp NewBoot ContainerTerminated Replaced KernelClosed`), string(decide.EndedUnknown)),
	"reason":   strings.Fields(`NodeDrain NodeLost PodDeleted Switchover RollingUpdate ScaleDown Cutover`),
	"deletion": strings.Fields(`Outdated Surplus Stopped Restore Rebuilt`),
	"claim":    {"Rebuilt", string(decide.ClaimDeleted), string(decide.ClaimLost), "the last copy during a rebuild"},
	"lag":      {"the primary leads again"},
	"check":    {"excluded", "repaired", "dispute"},

	"set aside":     {"saved"},
	"first primary": {"archive", "volume", "asked"},
}

// TestHistories is the long run of `make simulate`.
func TestHistories(t *testing.T) {
	if *histories == 0 {
		t.Skip("needs -histories: run make simulate")
	}
	scenarios := historyScenarios()
	var mu sync.Mutex
	occurred := map[occurrence]int{}
	t.Cleanup(func() { checkOccurrences(t, occurred) })
	for i, play := range scenarios {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			failovers, promised := 0, 0
			for n := i; n < *histories; n += len(scenarios) {
				w := play(*firstHistory + uint64(n))
				failovers, promised = failovers+w.clients.failovers, promised+len(w.clients.answered)
				if w.broken != "" {
					t.Errorf("%s\n%s", w.broken, w.told())
				}
				mu.Lock()
				for what, times := range w.occurred {
					occurred[what] += times
				}
				mu.Unlock()
			}
			t.Logf("%d changes of primary, %d writes acknowledged in quorum mode", failovers, promised)
		})
	}
}

func checkOccurrences(t *testing.T, occurred map[occurrence]int) {
	for _, kind := range slices.Sorted(maps.Keys(expected)) {
		for _, name := range expected[kind] {
			times := occurred[occurrence{kind, name}]
			t.Logf("%7d times the %s %q", times, kind, name)
			if times == 0 && *histories >= 1000 {
				t.Errorf("the %s %q has never occurred: the simulation tests too little", kind, name)
			}
		}
	}
}
