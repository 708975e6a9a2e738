package test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// docs/internals/dropping-data.md lists every way to drop data, for an audit. These tests keep that list true.

var (
	functionOnPage = regexp.MustCompile("`(\\w+)` in `([\\w/.-]+\\.go)`")
	testOnPage     = regexp.MustCompile("`(Test\\w+)`")
)

// waysToDropData returns the rows of the page's tables, without the headers.
func waysToDropData(t *testing.T) (rows []string) {
	page, err := os.ReadFile("../docs/internals/dropping-data.md")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(page)) {
		if strings.HasPrefix(line, "| ") && !strings.HasPrefix(line, "| what goes") {
			rows = append(rows, line)
		}
	}
	if len(rows) < 30 {
		t.Fatalf("the page has only %d rows; has their form changed?", len(rows))
	}
	return rows
}

func TestEachWayToDropDataNamesFunctionsThatExist(t *testing.T) {
	for _, row := range waysToDropData(t) {
		named := functionOnPage.FindAllStringSubmatch(row, -1)
		if len(named) == 0 {
			t.Errorf("this row names no function: %s", row)
		}
		for _, n := range named {
			if function, file := n[1], n[2]; !declares(t, filepath.Join("..", file), function) {
				t.Errorf("dropping-data.md names %s in %s, which has no such function", function, file)
			}
		}
	}
}

func TestEachWayToDropDataHasTestsThatMakeCheckRuns(t *testing.T) {
	runs := testRunsOfMakeCheck(t)
	for _, row := range waysToDropData(t) {
		named := testOnPage.FindAllStringSubmatch(row, -1)
		if len(named) == 0 {
			t.Errorf("this row names no test: %s", row)
		}
		for _, n := range named {
			if !slices.ContainsFunc(runs, func(r testRun) bool { return r.includes(t, n[1]) }) {
				t.Errorf("make check does not run %s: correct dropping-data.md, or add the package to DATA_GUARD_PACKAGES", n[1])
			}
		}
	}
}

// testRun is one go test command.
type testRun struct {
	selects *regexp.Regexp // the flag -run
	files   []string       // the test files of the packages
}

func (r testRun) includes(t *testing.T, test string) bool {
	return r.selects.MatchString(test) && slices.ContainsFunc(r.files, func(file string) bool { return declares(t, file, test) })
}

// testRunsOfMakeCheck leaves out the simulation, whose flags decide what it covers.
func testRunsOfMakeCheck(t *testing.T) (runs []testRun) {
	commands, err := exec.CommandContext(t.Context(), "make", "-C", "..", "--dry-run", "check").Output()
	if err != nil {
		t.Fatalf("make --dry-run check: %v", err)
	}
	for command := range strings.Lines(string(commands)) {
		words := strings.Fields(command)
		if !strings.HasPrefix(command, "go test ") || slices.Contains(words, "./test/sim") {
			continue
		}
		run := testRun{selects: regexp.MustCompile("")}
		for i, word := range words {
			switch {
			case word == "-run":
				run.selects = regexp.MustCompile(strings.Trim(words[i+1], "'"))
			case strings.HasPrefix(word, "./"):
				files, _ := filepath.Glob(filepath.Join("..", strings.TrimSuffix(word, "..."), "*_test.go")) // the pattern is valid
				run.files = append(run.files, files...)
			}
		}
		runs = append(runs, run)
	}
	return runs
}

// declares reports whether a file has a function or a method of this name.
func declares(t *testing.T, file, function string) bool {
	source, err := os.ReadFile(file)
	if err != nil {
		t.Error(err)
		return false
	}
	text := string(source)
	return strings.Contains(text, "\nfunc "+function+"(") || strings.Contains(text, "\nfunc "+function+"[") ||
		strings.Contains(text, ") "+function+"(")
}
