package provenance

import (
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
	mustBeginWith("Lockstep of an unknown version on ")
	git("init")
	git("commit --allow-empty -m first")
	git("tag v1.2.3")
	mustBeginWith("Lockstep 1.2.3 on ")
	git("commit --allow-empty -m second")
	mustBeginWith("Lockstep 1.2.3-1-g")
}
