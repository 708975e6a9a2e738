package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the lists in long.yaml and CONTRIBUTING.md")

// notLong are the targets that run tests, and are neither a stage of CI, nor a benchmark, nor a long run.
var notLong = []string{
	"test-all", "test-long", "test-quickstart", "test-manifests", "simulate-short", // sums and parts of other targets
	"docs", "availability-table", // generators
	"ci-caches", // runs parts of later stages for what they leave in caches
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// makefiles changes to the repository's root, and returns the text of all makefiles and their recipes by target.
func makefiles(t *testing.T) (string, map[string]string) {
	t.Helper()
	t.Chdir("../..")
	text := read(t, "Makefile")
	parts, _ := filepath.Glob("hack/make/*.mk")
	for _, file := range parts {
		text += read(t, file)
	}
	recipes := map[string]string{}
	for _, rule := range regexp.MustCompile(`(?m)^([a-z0-9-]+):.*((?:\n\t.*)+)`).FindAllStringSubmatch(text, -1) {
		recipes[rule[1]] = rule[2]
	}
	return text, recipes
}

// CI excuses a skipped test that names another make target, so something has to run that target.
func TestEveryTargetWithTestsIsInCIOrInTheTable(t *testing.T) {
	text, recipes := makefiles(t)
	stages := strings.Fields(strings.Join(regexp.MustCompile(`(?m)^\w+_STAGES \+?= .*`).FindAllString(text, -1), " "))
	runsTests := regexp.MustCompile(`go (-C \S+ )?test|GO_TEST|hack/(e2e|fuzz)|random-commands`)
	for target, recipe := range recipes {
		hasTests := strings.HasPrefix(target, "test-") || runsTests.MatchString(recipe)
		exempt := strings.HasPrefix(target, "bench") || slices.Contains(stages, target) || slices.Contains(notLong, target)
		if hasTests && !exempt && !hasTarget(table, target) {
			t.Errorf("nothing runs make %s: add it to hack/longruns/table.go", target)
		}
	}
}

func TestEachRunIsATargetAndListsItsSettings(t *testing.T) {
	text, recipes := makefiles(t)
	defaults := regexp.MustCompile(`(?m)^(\w+) \?=`).FindAllStringSubmatch(text, -1)
	for _, r := range table {
		if recipes[r.target] == "" || r.minutes == 0 || len(r.areas) == 0 {
			t.Errorf("%s needs a recipe in a makefile, its minutes and its areas", r.target)
		}
		for _, d := range defaults {
			if strings.Contains(recipes[r.target], "$("+d[1]+")") && !slices.Contains(strings.Fields(r.settings), d[1]) {
				t.Errorf("make %s reads %s: add it to the run's settings, so that the record shows it", r.target, d[1])
			}
		}
	}
}

func TestThePathsOfAreasExist(t *testing.T) {
	for _, a := range areas {
		for _, path := range strings.Fields(a.paths) {
			if _, err := os.Stat(filepath.Join("../..", path)); err != nil {
				t.Error(err)
			}
		}
	}
}

func TestWhichRunsAChangeCallsFor(t *testing.T) {
	t.Chdir("../..")
	for _, c := range []struct{ file, chosen, spared string }{
		{"controllers/growth/a.go", "simulate-sizing test-e2e-sizing", "test-argocd test-arm64"},
		{"controllers/decide/a.go", "simulate test-split-brain", "test-arm64 test-stores"},
		{"api/instance/a.go", "test-arm64 test-back-off", "test-site"},
		{"server/disk/aof/a.go", "compare-disks test-quorum", "test-helm"},
		{"hack/make/loss.mk", "test-loss", "simulate"},
		{"server/data/script/engine_test.go", "fuzz test-race", "test-robustness soak"},
		{"server/disk/rdb/testdata/fuzz/FuzzDecode/1", "fuzz", "test-platforms"},
		{"test/e2e/robustness_test.go", "test-robustness", "fuzz"},
		{"hack/fuzz", "fuzz", "simulate"},
		{"go.mod", "vulncheck test-site soak", ""},
	} {
		chosen := slices.DeleteFunc(slices.Clone(table), func(r run) bool { return !r.isCalledForBy(c.file) })
		for _, target := range strings.Fields(c.chosen + " " + c.spared) {
			if want := slices.Contains(strings.Fields(c.chosen), target); hasTarget(chosen, target) != want {
				t.Errorf("%s calls for %s: want %v", c.file, target, want)
			}
		}
	}
}

func TestTheWorkflowAndTheGuideFollowTheTable(t *testing.T) {
	var matrix, rows strings.Builder
	for _, r := range table {
		fmt.Fprintf(&matrix, "        - %s\n", r.target)
	}
	for _, a := range areas {
		var withoutRoot, withRoot []string
		for _, r := range table {
			switch {
			case !slices.Contains(r.areas, a):
			case heading(r) == noRootHeading:
				withoutRoot = append(withoutRoot, "`"+r.target+"`")
			default:
				withRoot = append(withRoot, "`"+r.target+"`")
			}
		}
		if a.subject != "" {
			fmt.Fprintf(&rows, "| %s | %s | %s |\n", a.subject, strings.Join(withoutRoot, ", "), strings.Join(withRoot, ", "))
		}
	}
	compareList(t, "../../.github/workflows/long.yaml", `target:.*\n((?: +- .*\n)*)`, matrix.String())
	compareList(t, "../../docs/CONTRIBUTING.md", `\| a change to .*\n.*\n((?:\|.*\n)*)`, rows.String())
}

// compareList compares the pattern's group in the file with the wanted text.
func compareList(t *testing.T, file, pattern, want string) {
	t.Helper()
	text := read(t, file)
	at := regexp.MustCompile(pattern).FindStringSubmatchIndex(text)
	switch {
	case at == nil:
		t.Errorf("%s has no list that matches %s", file, pattern)
	case *update:
		write(t, file, text[:at[2]]+want+text[at[3]:])
	case text[at[2]:at[3]] != want:
		t.Errorf("%s differs from the table: run `go test ./hack/longruns -update`", file)
	}
}

const noRootHeading = "Long runs that need no root"

func heading(r run) string {
	for _, n := range r.needs {
		if n.name == root.name || n.name == docker.name {
			return "Long runs that need " + n.name
		}
	}
	return noRootHeading
}

func help(t *testing.T, target string) string {
	t.Helper()
	text, err := exec.Command("make", "-s", "-C", "../..", target).Output()
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// The makefiles share their variables, so a benchmark's default for FOR would shorten the trial.
func TestTheTrialKeepsItsOwnDefaultDuration(t *testing.T) {
	t.Setenv("MAKEFLAGS", "--dry-run")
	if commands := help(t, "trial"); !strings.Contains(commands, "--source") || strings.Contains(commands, "--for") {
		t.Errorf("make trial runs:\n%s", commands)
	}
}

func TestTheHelpFitsOneScreen(t *testing.T) {
	text := help(t, "help")
	if strings.Count(text, "\n") > 23 || regexp.MustCompile(`.{81}`).MatchString(text) {
		t.Errorf("make help exceeds 24 lines of 80 columns:\n%s", text)
	}
}

func TestTheFullHelpGroupsRunsByWhatTheyNeed(t *testing.T) {
	headings := map[string]string{} // by target
	for group := range strings.SplitSeq(help(t, "help-all"), "\n\n") {
		title, _, _ := strings.Cut(group, "\n")
		for _, m := range regexp.MustCompile(`(?m)^  make (\S+)`).FindAllStringSubmatch(group, -1) {
			headings[m[1]] = title
			if strings.HasPrefix(title, "Long runs") && !hasTarget(table, m[1]) {
				t.Errorf("make %s is under %q, but not in the table", m[1], title)
			}
		}
	}
	for _, r := range table {
		if got := headings[r.target]; got != heading(r) && got != "Every day" {
			t.Errorf("make %s is under %q: put `##@ %s` above it", r.target, got, heading(r))
		}
	}
}

func TestTheMapOfHackIsComplete(t *testing.T) {
	page := read(t, "../README.md")
	entries, _ := filepath.Glob("../[a-z]*")
	for _, entry := range entries {
		if name := filepath.Base(entry); !regexp.MustCompile("`" + name + "/?`").MatchString(page) {
			t.Errorf("hack/README.md lacks %s", name)
		}
	}
}
