package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The recipe that interrupts make stays until make ends it: make exits with 2 if the signal meets the end of a recipe.
const fakeMakefile = `SEEDS ?= 1000
sizes seeds flaky engine tidy:
	@echo $@$(ONLY)$(RELEASE) >>dist/made
	@test $@ != seeds || echo '--- SKIP: TestWithoutAPeer'
	@test $@ != flaky || test ! -e dist/broken
	@test $@ != flaky || test ! -e dist/interrupt || { kill -TERM $$PPID; exec sleep 60; }
	@test $@ != flaky || test ! -e dist/edit || echo edited >>server/a.go
`

var fakeRuns = []run{
	{target: "sizes", areas: after(sizing), cleanup: "tidy"},
	{target: "seeds", areas: after(server), settings: "SEEDS"},
	{target: "flaky", areas: after(server)},
	{target: "engine", areas: after(packaging), needs: needs(need{"an engine", func() bool { return false }})},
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
	commit(t)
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
		if _, err := git(strings.Fields(args)...); err != nil {
			t.Fatal(err)
		}
	}
}

// expect runs the command, and checks which targets it made, whether it succeeded, and phrases of its output or error.
func expect(t *testing.T, opts options, made string, succeeds bool, phrases ...string) {
	t.Helper()
	write(t, "dist/made", "")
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
	expect(t, options{}, "sizes tidy seeds flaky", false, "flaky FAILED", "engine cannot run needs an engine", "skipped tests: 1")
	expect(t, options{check: true}, "", false, "not complete")
	remove(t, "dist/broken")
	expect(t, options{}, "flaky", true, "earlier failures: 1")
	expect(t, options{check: true}, "", true, "3 passed, 0 failed, 1 cannot run here")
	expect(t, options{only: "seeds", again: true}, "seeds", true)
}

func TestAnInterruptedRunIsNeitherPassedNorFailed(t *testing.T) {
	newRepository(t)
	write(t, "dist/interrupt", "")
	expect(t, options{}, "sizes tidy seeds flaky", false, "interrupted")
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

func TestSinceRepeatsWhatAChangeCallsForAndCarriesOverTheRest(t *testing.T) {
	newRepository(t)
	write(t, "dist/broken", "")
	expect(t, options{}, "sizes tidy seeds flaky", false)
	write(t, "controllers/growth/a.go", "")
	expect(t, options{since: "HEAD", list: true}, "", true, "sizes", "Chosen: 1,")
	commit(t)
	expect(t, options{check: true}, "", false, "4 not run")
	expect(t, options{since: "HEAD~"}, "sizes tidy", true)
	expect(t, options{check: true}, "", false, "carried over from", "flaky FAILED")
	remove(t, "dist/broken")
	expect(t, options{}, "flaky", true)
	expect(t, options{check: true}, "", true)
}

func TestUncommittedChangesDoNotCountForTheCommit(t *testing.T) {
	newRepository(t)
	write(t, "dist/edit", "")
	expect(t, options{only: "flaky"}, "flaky", false, "is not recorded")
	remove(t, "dist/edit")
	expect(t, options{}, "sizes tidy seeds flaky", true)
	expect(t, options{check: true}, "", false, "uncommitted")
	write(t, "server/a.go", "")
	expect(t, options{check: true}, "", false, "4 not run")
}

func TestBadInputRunsNothing(t *testing.T) {
	newRepository(t)
	expect(t, options{only: "sizes,typo"}, "", false, `"typo", which is not a long run`)
	expect(t, options{since: "typo"}, "", false, `find the commit "typo"`)
	expect(t, options{cannotRun: "no time"}, "", false, "needs ONLY")
}
