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
	"github.com/lockstep-db/lockstep/test/internal/testoperator"
)

var withRelease = flag.Bool("release", false, "build the last release, and compare the present code with it")

// present is the root of this clone.
const present = "../.."

func TestMain(m *testing.M) { servertest.Main(m) }

// lastRelease returns the only release that tests run. It skips the test unless that release may be built.
func lastRelease(t *testing.T) release {
	t.Helper()
	if !*withRelease {
		t.Skip("builds the last release: run make test-compat")
	}
	return releases[0]
}

// source returns the root of the release's source.
func (r release) source(t *testing.T) string {
	t.Helper()
	return run(t, present, "hack/released", string(r))
}

// program builds one of the release's programs, and returns its path.
func (r release) program(t *testing.T, name string) string {
	t.Helper()
	return filepath.Join(run(t, present, "hack/released", string(r), name), "bin", name)
}

// server launches the release's server.
func (r release) server(t *testing.T) testoperator.Launcher {
	t.Helper()
	return testoperator.Binary(r.program(t, "lockstep-server"))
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

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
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
