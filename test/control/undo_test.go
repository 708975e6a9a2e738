package control

import (
	"os/exec"
	"regexp"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/test/rig"
)

// getOneKeyBack follows "Get an overwritten key back" in docs/backup-recovery.md.
func (c *cluster) getOneKeyBack() {
	c.t.Helper()
	program, kubeconfig := rig.Program(c.t, "kubectl-lockstep"), c.forwardingKubeconfig()
	plugin := func(line, pattern string) (submatches []string) {
		c.t.Helper()
		args := append(strings.Fields(line), "--kubeconfig", kubeconfig, "--timeout", patience.String())
		out, err := exec.CommandContext(c.t.Context(), program, args...).CombinedOutput()
		c.t.Logf("%s:\n%s", line, out)
		if submatches = regexp.MustCompile(pattern).FindStringSubmatch(string(out)); err != nil || submatches == nil {
			c.t.Fatalf("want success and %q (%v)", pattern, err)
		}
		return submatches
	}
	c.says(v1alpha1.ConditionBackupCurrent, v1alpha1.ReasonArchiving, "")
	for _, price := range []string{"100", "120", "0"} {
		time.Sleep(2 * streamclock.Tick * time.Millisecond) // so that each write has a time of its own
		c.write("price", price)
	}

	until := plugin("search demo --match price --since 1h --values",
		`(?s)SET price 100\n.*SET price 120\n.*SET price 0\n3 writes match.*before the last write, use (--until \S+)`)[1]
	restore := "restore-keys demo --match price " + until
	plugin(restore+" --replace --dry-run --values", `db 0  price  string  "120"\ndry run: .*1 replaces an existing key`)
	plugin(restore+" --as price:old", `restored 1 key of .*"price:old"`)
	c.mustHold("demo-1", "price:old", "120")
	c.mustHold("demo-1", "price", "0")
	plugin(restore+" --replace", "restored 1 key of .*1 replaces an existing key")
	c.mustHold("demo-1", "price", "120")
}
