package lifecycle_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// A script has no terminal, and goes by the exit status.
func TestACopyInAScriptDestroysNothingUnasked(t *testing.T) {
	t.Parallel()
	old, next := servertest.Start(t), servertest.Start(t)
	source, target := old.Client(t), next.Client(t)
	copies := func(from, to *servertest.Instance, status int, says string, flags ...string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), rig.Program(t, "lockstep-copy"), append(flags, "redis://"+from.Addr, "redis://"+to.Addr)...)
		if out, err := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != status || !strings.Contains(string(out), says) {
			t.Fatalf("with %q the copy has ended with %v, want status %d and %q:\n%s", flags, err, status, says, out)
		}
	}
	source.Must("done", "EVAL", "for i = 1, 1000 do redis.call('SET', i, 'old') end return 'done'", "0")

	t.Log("the URLs are exchanged")
	target.Must("OK", "SET", "probe", "1")
	copies(next, old, 1, "-replace", "-prune")
	copies(next, old, 1, "-yes", "-prune", "-replace")
	source.Must("1000", "DBSIZE")

	t.Log("a finished copy is repeated after clients have moved")
	target.Must("1", "DEL", "probe")
	copies(old, next, 0, "")
	target.Must("OK", "MSET", "1", "newer", "added", "1")
	copies(old, next, 1, "-replace")
	copies(old, next, 1, "-replace", "-prune")
	target.Must("newer", "GET", "1")
	target.Must("1001", "DBSIZE")
}
