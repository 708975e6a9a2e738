package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const sample = `package main

const fixed = 1 < 2

func main() {
	sum := 0
	for _, n := range []int{1, 2, 4} {
		if n < 2 {
			continue
		}
		sum += n
	}
	switch {
	case sum == 6:
		print(sum)
	case sum > 100:
		panic(sum)
	default:
		print("not 6 but ", sum)
	}
}
`

func TestEachMutantChangesTheProgramOnlyWhenItIsSwitchedOn(t *testing.T) {
	want := map[string]string{
		"negated condition: n < 2":                    "not 6 but 1",
		"moved bound: n < 2":                          "not 6 but 4",
		"dropped statement: continue":                 "not 6 but 7",
		"dropped statement: sum += n":                 "not 6 but 0",
		"negated condition: sum == 6":                 "not 6 but 6",
		"dropped statement: print(sum)":               "",
		"negated condition: sum > 100":                "6",
		"moved bound: sum > 100":                      "6",
		`dropped statement: print("not 6 but ", sum)`: "6",
	}
	mutants, err := mutantsOf("main.go", sample, 1)
	if err != nil || len(mutants) != len(want) {
		t.Fatalf("found %v (%v)", mutants, err)
	}
	dir := t.TempDir()
	for name, source := range map[string]string{"main.go": planted(sample, mutants), "mutated.go": fmt.Sprintf(switchSource, "main")} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(source), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := exec.Command("go", "-C", dir, "build", "-o", "sample", "main.go", "mutated.go").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	program := &suite{dir: dir, program: "./sample"}
	if out, _ := program.run(t.Context(), reachedVariable+"="+dir); string(out) != "6" {
		t.Errorf("without a mutant it prints %q", out)
	}
	for _, m := range mutants {
		out, _ := program.run(t.Context(), mutantVariable+"="+m.id)
		if wanted := want[fmt.Sprint(m.kind, ": ", m.code)]; string(out) != wanted {
			t.Errorf("%s: it prints %q, want %q", m, out, wanted)
		}
		_, err := os.Stat(filepath.Join(dir, m.id))
		if reached := !strings.Contains(m.code, "100") && !strings.Contains(m.code, "but"); reached != (err == nil) {
			t.Errorf("%s: reached: %t, but its file gives %v", m, reached, err)
		}
	}
}
