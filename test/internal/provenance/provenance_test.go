package provenance

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestTheDescriptionNamesTheCommit(t *testing.T) {
	repository := t.TempDir()
	t.Chdir(repository)
	t.Setenv("GIT_CEILING_DIRECTORIES", repository+"/..")
	git := func(line string) {
		t.Helper()
		const settings = "-c user.name=test -c user.email=test@example.com -c commit.gpgsign=false -c tag.gpgsign=false "
		if out, err := exec.Command("git", strings.Fields(settings+line)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", line, err, out)
		}
	}
	mustBeginWith := func(want string) {
		t.Helper()
		if got := Describe(); !strings.HasPrefix(got, want) {
			t.Errorf("%q does not begin with %q", got, want)
		}
	}
	add := func(file string) {
		t.Helper()
		if err := os.WriteFile(file, []byte("text"), 0o644); err != nil {
			t.Fatal(err)
		}
		git("add " + file)
	}
	mustBeginWith("Lockstep of an unknown version on ")
	git("init")
	git("commit --allow-empty -m first")
	git("tag v1.2.3")
	mustBeginWith("Lockstep 1.2.3 on ")

	// A benchmark that wrote two pages called the second page's version dirty.
	if err := os.Mkdir("docs", 0o755); err != nil {
		t.Fatal(err)
	}
	t.Chdir("docs")
	add("benchmarks.md")
	add("../README.md")
	mustBeginWith("Lockstep 1.2.3 on ")
	add("../main.go")
	mustBeginWith("Lockstep 1.2.3-dirty on ")

	git("commit -m second")
	mustBeginWith("Lockstep 1.2.3-1-g")
}
