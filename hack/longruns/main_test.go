package main

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The recipe that interrupts make stays until make ends it: make exits with 2 if the signal meets the end of a recipe.
const fakeMakefile = `SEEDS ?= 1000
sizes seeds flaky engine neighbour:
	@echo $@$(ONLY)$(RELEASE) >>dist/made
	@test $@ != seeds || echo '--- SKIP: TestWithoutAPeer'
	@test $@ != flaky || test ! -e dist/broken
	@test $@ != flaky || test ! -e dist/interrupt || { kill -TERM $$PPID; exec sleep 60; }
	@test $@ != flaky || test ! -e dist/edit || echo edited >>server/a.go
`

var fakeRuns = []run{
	{target: "sizes"},
	{target: "seeds", settings: "SEEDS"},
	{target: "flaky"},
	{target: "engine", needs: needs(need{"an engine", func() bool { return false }})},
	{target: "neighbour", own: "other/own_*", tools: "argocd helm@3"},
}

func newRepository(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath("make"); err != nil {
		t.Skip(err)
	}
	t.Chdir(t.TempDir())
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	write(t, "Makefile", fakeMakefile)
	write(t, ".gitignore", "dist\n")
	write(t, "server/a.go", "")
	write(t, toolVersions, "argocd 1\nhelm@3 1\nlinter 1\n")
	commit(t)
	mustGit(t, "tag released")
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func remove(t *testing.T, file string) {
	t.Helper()
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
}

func commit(t *testing.T) {
	t.Helper()
	for _, args := range []string{"init", "add .", "-c user.name=test -c user.email=test@example.com commit -m change"} {
		mustGit(t, args)
	}
}

func mustGit(t *testing.T, args string) string {
	t.Helper()
	output, err := git(strings.Fields(args)...)
	if err != nil {
		t.Fatal(err)
	}
	return output
}

func head(t *testing.T) string {
	t.Helper()
	return mustGit(t, "rev-parse HEAD")[:shortCommit]
}

// change commits a file, and returns the commit.
func change(t *testing.T, file, text string) string {
	t.Helper()
	write(t, file, text)
	commit(t)
	return head(t)
}

// expect runs the command, and checks which targets it made, whether it succeeded, and phrases of its output or error.
func expect(t *testing.T, opts options, made string, succeeds bool, phrases ...string) {
	t.Helper()
	write(t, "dist/made", "")
	opts.released = cmp.Or(opts.released, "released")
	var output strings.Builder
	err := testLong(&output, fakeRuns, opts)
	if err != nil {
		output.WriteString(err.Error())
	}
	if got := oneLine(read(t, "dist/made")); got != made || (err == nil) != succeeds {
		t.Fatalf("made %q, want %q; want success: %v\n%s", got, made, succeeds, &output)
	}
	for _, phrase := range phrases {
		if !strings.Contains(oneLine(output.String()), phrase) {
			t.Fatalf("the output lacks %q:\n%s", phrase, &output)
		}
	}
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func TestOnlyWhatHasNotPassedIsRepeated(t *testing.T) {
	newRepository(t)
	write(t, "dist/broken", "")
	expect(t, options{}, "sizes seeds flaky", false, "flaky FAILED", "engine cannot run needs an engine", "skipped tests: 1")
	expect(t, options{check: true}, "", false, "not complete")
	remove(t, "dist/broken")
	expect(t, options{}, "flaky", true, "earlier failures: 1")
	expect(t, options{check: true}, "", true, "3 passed, 0 mended, 0 failed, 1 cannot run here")
	expect(t, options{only: "seeds", again: true}, "seeds", true)
}

func TestAnInterruptedRunIsNeitherPassedNorFailed(t *testing.T) {
	newRepository(t)
	write(t, "dist/interrupt", "")
	expect(t, options{}, "sizes seeds flaky", false, "interrupted")
	expect(t, options{check: true}, "", false, "flaky not run")
	remove(t, "dist/interrupt")
	expect(t, options{}, "flaky", true)
}

func TestTheRecordNamesFewerSeedsAndGivenReasons(t *testing.T) {
	newRepository(t)
	t.Setenv("SEEDS", "10")
	expect(t, options{only: "seeds"}, "seeds", true)
	expect(t, options{only: "sizes,flaky", cannotRun: "too little memory"}, "", true)
	expect(t, options{check: true}, "", false, "not the default run: SEEDS=10", "sizes cannot run too little memory", "engine not run")
}

func TestTheChoiceOfRunsDoesNotReachThem(t *testing.T) {
	newRepository(t)
	t.Setenv("ONLY", "seeds")
	t.Setenv("MAKEFLAGS", " -- ONLY=seeds RELEASE=old")
	expect(t, options{only: "seeds"}, "seeds", true)
}

func TestAMendInTheServerLeavesTheRecordComplete(t *testing.T) {
	newRepository(t)
	candidate := change(t, "server/a.go", "a feature")
	expect(t, options{}, "sizes seeds flaky", true)
	change(t, "server/a.go", "a mend")
	expect(t, options{check: true}, "", true, "seeds passed on "+candidate+" (1 behind HEAD)", "The record is complete")
	expect(t, options{}, "", true)
}

func TestAFailureStandsUntilItsMendIsRecorded(t *testing.T) {
	newRepository(t)
	write(t, "dist/broken", "")
	candidate := head(t)
	expect(t, options{}, "sizes seeds flaky", false)
	mend := options{only: "flaky", mended: "TestX and seed 7"}
	expect(t, mend, "", false, "this very commit")
	write(t, "server/a.go", "a mend")
	expect(t, mend, "", false, "commit the mend first")
	commit(t)
	expect(t, options{check: true}, "", false, "flaky FAILED on "+candidate)
	expect(t, mend, "", true)
	expect(t, options{}, "", true)
	expect(t, options{check: true}, "", true, "failed on "+candidate, "mended in "+head(t)+": TestX and seed 7")
	mustGit(t, "checkout HEAD~")
	expect(t, options{check: true}, "", false, "flaky FAILED")
}

func TestPassesCountNeitherOnAnotherBranchNorForTheNextRelease(t *testing.T) {
	newRepository(t)
	change(t, "server/a.go", "a feature")
	expect(t, options{}, "sizes seeds flaky", true)
	expect(t, options{check: true, released: "HEAD"}, "", false, "4 not run")
	mustGit(t, "checkout HEAD~")
	change(t, "server/a.go", "another feature")
	expect(t, options{check: true}, "", false, "4 not run")
}

func TestARunWithAnotherProjectIsDueOnlyForItsOwnFilesAndVersions(t *testing.T) {
	newRepository(t)
	change(t, "server/a.go", "a feature")
	change(t, toolVersions, "argocd 1\nhelm@3 1\nlinter 2\n")
	expect(t, options{}, "sizes seeds flaky", true, "neighbour not due")
	change(t, "other/own_test.go", "")
	expect(t, options{check: true}, "", false, "neighbour not run its files or versions have changed")
	expect(t, options{}, "neighbour", true)
	tried := head(t)
	change(t, "server/a.go", "a mend")
	expect(t, options{check: true}, "", true, "neighbour passed on "+tried)
	change(t, toolVersions, "argocd 1\nhelm@3 2\nlinter 2\n")
	expect(t, options{}, "neighbour", true)
	expect(t, options{check: true}, "", true)
}

func TestARunThatIsNotDueIsMadeWhenItIsNamed(t *testing.T) {
	newRepository(t)
	expect(t, options{only: "neighbour"}, "neighbour", true, "neighbour passed")
}

func TestUncommittedChangesDoNotCountForTheCommit(t *testing.T) {
	newRepository(t)
	write(t, "dist/edit", "")
	expect(t, options{only: "flaky"}, "flaky", false, "is not recorded")
	remove(t, "dist/edit")
	expect(t, options{}, "sizes seeds flaky", true)
	expect(t, options{check: true}, "", false, "uncommitted")
	write(t, "server/a.go", "")
	expect(t, options{check: true}, "", false, "4 not run")
}

func TestBadInputRunsNothing(t *testing.T) {
	newRepository(t)
	expect(t, options{only: "sizes,typo"}, "", false, `"typo", which is not a long run`)
	expect(t, options{released: "typo"}, "", false, `find the commit "typo"`)
	expect(t, options{cannotRun: "no time"}, "", false, "needs ONLY")
	expect(t, options{mended: "TestX"}, "", false, "needs ONLY")
	expect(t, options{only: "seeds", mended: "TestX"}, "", false, "no failure to mend")
}
