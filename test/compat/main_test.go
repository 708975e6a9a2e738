package compat

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// releases are the commits that were released, the newest first.
var releases = []string{"20fbb563", "ca67115f", "d3c02946", "c41b6082", "104309af", "3b3996ba", "fca52b6a", "7df572e"}

// The releases that first had a feature.
const (
	firstWithAOF         = "fca52b6a"
	firstWithArchives    = "3b3996ba"
	firstWithShards      = "104309af"
	firstWithCompression = "104309af"
	firstWithChecks      = "c41b6082"
	firstWithCopyRecords = "d3c02946"
)

// since returns a release and all later ones, so that a new release joins every test by its entry in releases.
func since(first string) []string { return releases[:slices.Index(releases, first)+1] }

// forReleasesSince runs a test for a release and for each later one.
func forReleasesSince(t *testing.T, first string, test func(t *testing.T, commit string)) {
	t.Helper()
	for _, commit := range since(first) {
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			test(t, commit)
		})
	}
}

var withReleases = flag.Bool("releases", false, "build earlier releases, which can outlast go test's default time limit")

// present is the root of this clone.
const present = "../.."

func TestMain(m *testing.M) { servertest.Main(m) }

func needCommit(t *testing.T, commit string) {
	t.Helper()
	if exec.Command("git", "cat-file", "-e", commit).Run() != nil {
		t.Skipf("this clone does not have %s: run git fetch --unshallow", commit)
	}
}

// released returns the root of a release's source, which has its server in bin/.
func released(t *testing.T, commit string) string {
	t.Helper()
	if !*withReleases {
		t.Skip("builds earlier releases: run make test-compat")
	}
	needCommit(t, commit)
	return run(t, present, "hack/released", commit)
}

// releasedProgram returns the path of one of a release's programs.
func releasedProgram(t *testing.T, commit, name string) string {
	t.Helper()
	released(t, commit)
	return filepath.Join(run(t, present, "hack/released", commit, name), "bin", name)
}

func run(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	var complaints strings.Builder
	command := exec.Command(program, args...)
	command.Dir, command.Stderr = dir, &complaints
	out, err := command.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s", command, err, &complaints)
	}
	return strings.TrimSpace(string(out))
}

func read(t *testing.T, path ...string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// surface is a set of facts that programs can rely on.
type surface map[string]bool

func (s surface) add(format string, args ...any) { s[fmt.Sprintf(format, args...)] = true }

// keptIn fails unless all facts still hold. An empty surface means that it was looked for in the wrong place.
func (s surface) keptIn(t *testing.T, now surface) {
	t.Helper()
	if len(s) == 0 {
		t.Error("nothing was found in the release")
	}
	for _, fact := range slices.Sorted(maps.Keys(s)) {
		if !now[fact] {
			t.Errorf("gone or changed: %s", fact)
		}
	}
	t.Logf("%d facts were compared", len(s))
}
