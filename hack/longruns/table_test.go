package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the list in long.yaml")

// notLong are the targets that run tests, and are neither a stage of CI, nor a benchmark, nor a long run.
var notLong = []string{
	"test-all", "test-long", // sums of other targets
	"check", "simulate-short", "test-quickstart", "test-manifests", "test-e2e-sizing", "test-serializability", // choices among their tests
	"docs", "availability-table", "stored-data", "simulate-digest", // generators and tools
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

// makefiles changes to the repository's root, and returns the text of all makefiles and their rules by target.
func makefiles(t *testing.T) (string, map[string]string) {
	t.Helper()
	t.Chdir("../..")
	text := read(t, "Makefile")
	parts, _ := filepath.Glob("hack/make/*.mk")
	for _, file := range parts {
		text += read(t, file)
	}
	rules := map[string]string{}
	for _, rule := range regexp.MustCompile(`(?m)^([a-z0-9-]+):([^#\n]*).*((?:\n\t.*)*)`).FindAllStringSubmatch(text, -1) {
		rules[rule[1]] += rule[2] + rule[3]
	}
	return text, rules
}

// reached returns the targets, and those that their recipes make in turn.
func reached(rules map[string]string, targets ...string) []string {
	calls := regexp.MustCompile(`\$\(MAKE\)(?:.*\\\n)*.*`)
	words := regexp.MustCompile(`[\w-]+`)
	for i := 0; i < len(targets); i++ {
		for _, word := range words.FindAllString(strings.Join(calls.FindAllString(rules[targets[i]], -1), " "), -1) {
			if rules[word] != "" && !slices.Contains(targets, word) {
				targets = append(targets, word)
			}
		}
	}
	return targets
}

func TestEveryTargetWithTestsIsInCIOrInALongRun(t *testing.T) {
	text, rules := makefiles(t)
	made := strings.Fields(strings.Join(regexp.MustCompile(`(?m)^\w+_STAGES \+?= .*`).FindAllString(text, -1), " "))
	for _, r := range table {
		made = append(made, reached(rules, r.target)...)
	}
	runsTests := regexp.MustCompile(`go (-C \S+ )?test|GO_TEST|hack/(e2e|fuzz)|random-commands`)
	for target, rule := range rules {
		hasTests := strings.HasPrefix(target, "test-") || runsTests.MatchString(rule)
		exempt := strings.HasPrefix(target, "bench") || slices.Contains(notLong, target)
		if hasTests && !exempt && !slices.Contains(made, target) {
			t.Errorf("nothing runs make %s: make it a part of a run in hack/longruns/table.go", target)
		}
	}
}

// CI excuses a skipped test that names another make target, so that target has to exist.
func TestTheTargetsThatAreNamedExist(t *testing.T) {
	_, rules := makefiles(t)
	const mention = `(make |Plugin\(t, "|Target = ")(test|simulate|bench)-[a-z0-9-]*[a-z0-9]`
	mentions, err := git("grep", "-noE", mention, "--", ":!docs/CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(mentions) {
		line = strings.TrimSpace(line)
		if target := line[strings.LastIndexAny(line, ` "`)+1:]; rules[target] == "" {
			t.Errorf("%s: there is no such target", line)
		}
	}
}

func TestEachRunIsATargetAndListsItsSettings(t *testing.T) {
	text, rules := makefiles(t)
	defaults := regexp.MustCompile(`(?m)^(\w+) \?=`).FindAllStringSubmatch(text, -1)
	for _, r := range table {
		if rules[r.target] == "" || r.minutes == 0 {
			t.Errorf("%s needs a rule in a makefile, and its minutes", r.target)
		}
		for _, part := range reached(rules, r.target) {
			for _, d := range defaults {
				isListed := slices.Contains(strings.Fields(r.settings), d[1]) || d[1] == "VERSION"
				if strings.Contains(rules[part], "$("+d[1]+")") && !isListed {
					t.Errorf("make %s reads %s: add it to the settings of %s, so that the record shows it", part, d[1], r.target)
				}
			}
		}
	}
}

// A file that has moved would never make its run due again.
func TestTheOwnFilesAndToolsOfRunsExist(t *testing.T) {
	t.Chdir("../..")
	for _, r := range table {
		for _, pattern := range strings.Fields(r.own) {
			if files, _ := filepath.Glob(pattern); len(files) == 0 {
				t.Errorf("%s: no file is %s", r.target, pattern)
			}
		}
		for _, tool := range strings.Fields(r.tools) {
			if !strings.Contains(read(t, toolVersions), "\n"+tool+" ") {
				t.Errorf("%s: %s lacks %s", r.target, toolVersions, tool)
			}
		}
	}
}

func TestTheTableStaysShort(t *testing.T) {
	if len(table) > 20 {
		t.Errorf("the table has %d runs: merge the new one into another, to stay within 20", len(table))
	}
}

func TestTheWorkflowAndTheManualFollowTheTable(t *testing.T) {
	const workflow = "../../.github/workflows/long.yaml"
	limit, err := strconv.Atoi(regexp.MustCompile(`timeout-minutes: (\d+)`).FindStringSubmatch(read(t, workflow))[1])
	if err != nil {
		t.Fatal(err)
	}
	var matrix strings.Builder
	for _, r := range table {
		fmt.Fprintf(&matrix, "        - %s\n", r.target)
		if 2*r.minutes > limit {
			t.Errorf("%s takes %d minutes, which is too near the workflow's limit of %d", r.target, r.minutes, limit)
		}
		if !strings.Contains(read(t, "../../docs/internals/testing.md"), "\n| `"+r.target+"` |") {
			t.Errorf("docs/internals/testing.md has no row for %s", r.target)
		}
	}
	compareList(t, workflow, `target:.*\n((?: +- .*\n)*)`, matrix.String())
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
		if got := headings[r.target]; got != heading(r) {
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
