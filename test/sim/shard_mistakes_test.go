package sim

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The product has no switches for mistakes. This test builds the simulation once more, from an overlay of the product's
// source that has them. Where a second guard would hide a mistake, that is taken out too.

var plant = flag.Bool("plant", false, "build the simulation with mistakes in the product, and see them caught")

// mistakeVariable tells such a build which mistake to make.
const mistakeVariable = "LOCKSTEP_PLANTED_MISTAKE"

var shardMistakes = []struct{ name, what string }{
	{"no-pin-leaving", "slots are handed over before Leaving is pinned"},
	{"no-pin-took", "a move is Done before Took is pinned"},
	{"no-pin-close", "a move is closed before Gone or Kept is pinned"},
	{"stale-pin", "a move is Done by the word of a target that may be deposed"},
	{"thaw", "the source serves again when the answer to its offer is late"},
	{"heir-serves", "the source's successor serves slots that are Leaving"},
	{"heir-takes", "the target's successor takes what was offered to its predecessor"},
	{"old-refusal", "a deposed primary refuses for the target"},
	{"undo-unasked", "a hand-over is undone without asking the target"},
	{"unordered", "orders of earlier moves are obeyed"},
	{"heir-leaves", "the source's successor logs Leaving, and its predecessor hands over"},
	{"no-floor", "a primary below its floor serves"},
	{"no-archive-wait", "the source deletes what the target's archive lacks"},
	{"own-clock", "records are stamped without regard to the peer's clock"},
}

// plantings has by file the texts to replace. In a replacement, $ stands for that text.
var plantings = map[string][][2]string{
	"internal/shardset/move.go": {
		{`from.everywhere() && s.pin(from)`, `planted("no-pin-leaving") || $`},
		{`m.Error = ""; s.pin(to)`, `$ || planted("no-pin-took", "stale-pin")`},
		{`if s.pin(from)`, `$ || planted("no-pin-close")`},
		{`if to.at(m.ID, slots.Took)`, `$ || planted("stale-pin") && from.at(m.ID, slots.Gave)`},
		{`case m.Phase == Undone:`, `case m.Phase == Done && planted("stale-pin"): s.order(from, m.order(instance.OrderDrop, to)); $`},
		{`case !to.at(m.ID, slots.Refused):`, `case planted("undo-unasked") && m.Phase == Handing,
			planted("old-refusal") && to.Primary != nil && to.Primary.Shard.Ledger != "" && ledgerAt(to.Primary) == slots.At(m.ID, slots.Refused):
			m.Phase = Undone; s.order(to, m.order(instance.OrderRefuse, from)); $`},
		{`func refusal(`, `func ledgerAt(st *instance.Status) slots.Position { l, _ := slots.ParseLedger(st.Shard.Ledger); return l.Position() }; $`},
		{`case from.Epoch != m.FromEpoch`, `$ && !(planted("heir-leaves") && m.Phase == Handing)`},
		{`state := from.transfer(m).State`, `$; if planted("heir-leaves") && m.Phase == Handing { state = instance.TransferCaughtUp }`},
		{`to.lacking() == ""`, `($ || planted("no-archive-wait") || planted("no-pin-took") && to.archived())`},
	},
	"server/shard/move/machine.go": {
		{`m.sending == nil ||`, `m.sending == nil && !planted("heir-serves") || m.sending != nil &&`},
		{`m.ledger.Position() < floor`, `$ && (floor == instance.FloorUnassigned || !planted("no-floor"))`},
		{`m.ledger = m.ledger.With(r)`, `$; if planted("own-clock") { after = 0 }`},
	},
	"server/shard/move/orders.go": {
		{`case m.epoch == 0 ||`, `case planted("old-refusal") && o.Action == instance.OrderReceive && m.epoch < o.ToEpoch:
			action = actions[instance.OrderRefuse]; r.Step, o.ToEpoch = slots.Refused, 0
			case planted("heir-leaves") && o.Action == instance.OrderHandOver && m.ledger.Last.Step == slots.Leaving:
			case planted("unordered") && o.Move < at.Move() && o.Epoch == m.epoch:
			$`},
	},
	"server/shard/move/source.go": {
		{`func (m *Machine) resume() {`, `$ if planted("thaw") { m.sending.sealed = false }`},
		{`func (m *Machine) arm(o order) *instance.Error {`, `$ if planted("heir-leaves") { m.log(o.record, o.after); return nil }`},
	},
	"server/shard/move/target.go": {
		{`func (m *Machine) Answer(msg Message) error {`, `$
			if planted("heir-takes") && m.receiving == nil && msg.Kind == Take && m.ledger.Position() == slots.At(msg.Move, slots.Arriving) {
				m.receiving = &receiving{Plan: msg.Plan, begun: true}
			}`},
	},
}

// plantedSources returns the files of the overlay, by their absolute paths.
func plantedSources(t *testing.T, plantings map[string][][2]string) map[string]string {
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	sources := map[string]string{}
	for file, replacements := range plantings {
		path := filepath.Join(root, file)
		source, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		sources[path] = string(source)
		for _, r := range replacements {
			if n := strings.Count(sources[path], r[0]); n != 1 {
				t.Fatalf("%s has %q %d times: find the place for this mistake again", file, r[0], n)
			}
			sources[path] = strings.Replace(sources[path], r[0], strings.ReplaceAll(r[1], "$", r[0]), 1)
		}
		dir := filepath.Dir(path)
		sources[filepath.Join(dir, "planted.go")] = fmt.Sprintf(`package %s; import ("os"; "slices")
			func planted(names ...string) bool { return slices.Contains(names, os.Getenv(%q)) }`, filepath.Base(dir), mistakeVariable)
	}
	return sources
}

// overlayOf writes other sources, and returns the file for the flag -overlay of the go command.
func overlayOf(t *testing.T, sources map[string]string) string {
	dir, replace := t.TempDir(), map[string]string{}
	write := func(name string, content []byte) string {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(dir, name)
	}
	for path, source := range sources {
		replace[path] = write(fmt.Sprint(len(replace), ".go"), []byte(source))
	}
	overlay, _ := json.Marshal(map[string]any{"Replace": replace}) // it is only strings
	return write("overlay.json", overlay)
}

// buildWith builds this package's tests with other sources, and returns the program.
func buildWith(t *testing.T, sources map[string]string) string {
	program := filepath.Join(t.TempDir(), "sim.test")
	if out, err := exec.CommandContext(t.Context(), "go", "test", "-c", "-vet=off", "-overlay", overlayOf(t, sources), "-o", program).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return program
}

func TestMistakesInMovesAreCaught(t *testing.T) {
	if os.Getenv(mistakeVariable) != "" {
		catchInShards(t)
		return
	}
	sources := plantedSources(t, plantings) // in every run, so that a change of the product cannot leave them behind
	if !*plant {
		t.Skip("run make simulate")
	}
	program, self := buildWith(t, sources), t.Name()
	for _, m := range shardMistakes {
		t.Run(m.name, func(t *testing.T) { runWithMistake(t, program, self, m.name, m.what) })
	}
}

// runWithMistake runs a test in a program from buildWith, which makes one mistake.
func runWithMistake(t *testing.T, program, test, name, what string) {
	cmd := exec.CommandContext(t.Context(), program, "-test.run", test)
	cmd.Env = append(os.Environ(), mistakeVariable+"="+name)
	out, err := cmd.CombinedOutput()
	t.Logf("%s: %s", what, strings.TrimSuffix(string(out), "\nPASS\n"))
	if err != nil {
		t.Error(err)
	}
}

// catchInShards looks for a history that breaks an invariant of sets, and would keep them all without the mistake.
func catchInShards(t *testing.T) {
	for seed := uint64(1); seed <= 1000; seed++ {
		if broken := shardHistory(seed).broken; strings.HasPrefix(broken, "S") {
			fmt.Printf("seed %d: %s\n", seed, broken)
			if t.Setenv(mistakeVariable, ""); strings.HasPrefix(shardHistory(seed).broken, "S") {
				t.Error("the seed fails without the mistake as well")
			}
			return
		}
	}
	t.Error("nobody has noticed")
}
