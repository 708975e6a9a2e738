package sim

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// A transcript is a test: save what a failing seed prints in testdata/NAME.txt. Its first line names seed and scenario,
// and its lines with faultMark are the faults. All other lines are comments, and faults that do not matter can be deleted.

var (
	histories    = flag.Int("histories", 0, "how many seeds TestHistories runs")
	firstHistory = flag.Uint64("first-history", 1, "the first of them")
)

// switches names what a scenario consists of.
func (m *mutation) switches() map[string]*bool {
	return map[string]*bool{"quorum": &m.quorum, "leases": &m.leases, "always": &m.syncsWrites, "blackout": &m.losesPower,
		"rollback": &m.rollsBack, "restore": &m.restoresStatus, "outage": &m.outage, "aof": &m.appendOnly, "disasters": &m.disasters}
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

// TestHistories is the long run of `make simulate`.
func TestHistories(t *testing.T) {
	if *histories == 0 {
		t.Skip("needs -histories: run make simulate")
	}
	scenarios := []mutation{{appendOnly: true}, {quorum: true}, {appendOnly: true, leases: true}, {quorum: true, losesPower: true},
		{disasters: true}, {disasters: true, quorum: true}}
	for i, m := range scenarios {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			failovers, promised := 0, 0
			for n := i; n < *histories; n += len(scenarios) {
				w := run(*firstHistory+uint64(n), m)
				if failovers, promised = failovers+w.clients.failovers, promised+len(w.clients.answered); w.broken != "" {
					t.Errorf("%s\n%s", w.broken, w.told())
				}
			}
			t.Logf("%d changes of primary, %d writes acknowledged in quorum mode", failovers, promised)
		})
	}
}
