package replication_test

import (
	"errors"
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig/checks"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// With a percentage of 1, the writes of this test make each rewrite follow the last, as heavy writes do.
func TestAutomaticRewritesGiveWayToACheck(t *testing.T) {
	t.Parallel()
	directives := []string{"--appendonly", "yes", "--auto-aof-rewrite-percentage", "1", "--auto-aof-rewrite-min-size", "1kb", "--hz", "500"}
	source := servertest.Start(t, append(directives, "--repl-diskless-sync-delay", "0")...)
	primary, replica := source.Client(t), rig.StartReplicaOf(t, source, directives...).Client(t)
	primary.Do("EVAL", "for i=1,30000 do redis.call('set',i,i) end", "0")
	primary.Must("1", "WAIT", "1", "0")
	write := func() { primary.Do("EVAL", "for i=1,4 do redis.call('set','hot',string.rep('v',5000)) end", "0") }
	rewrites := func(c *servertest.Client) int {
		n, _ := strconv.Atoi(c.Info("persistence")["aof_rewrites"])
		return n
	}
	writeUntil := func(what string, done func() bool) {
		servertest.Until(t, what, func() error {
			write()
			if !done() {
				return errors.New("not yet")
			}
			return nil
		})
	}
	both := []*servertest.Client{primary, replica}
	for _, c := range both {
		writeUntil("the first rewrites have ended", func() bool { return rewrites(c) > 1 })
	}
	for _, rewriting := range both {
		writeUntil("a rewrite runs", func() bool { return rewriting.Info("persistence")["aof_rewrite_in_progress"] == "1" })
		id := primary.Text("REPLCHECK", "START")
		writeUntil("the primary has hashed", func() bool { return checks.Read(t, primary).State != "running" })
		if status := checks.Await(t, replica, id); status.State != "same" {
			t.Fatalf("the replica says %+v, and the primary %+v", status, checks.Read(t, primary))
		}
	}
	for _, c := range both {
		before := rewrites(c)
		writeUntil("rewrites go on", func() bool { return rewrites(c) > before })
		c.AwaitInfo("persistence", "aof_last_bgrewrite_status", "ok")
	}
}

func TestINFOHasTheLastCheck(t *testing.T) {
	t.Parallel()
	source := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	primary, replica := source.Client(t), rig.StartReplicaOf(t, source, "--enable-debug-command", "yes").Client(t)
	replica.AwaitInfo("lockstep", "lockstep_last_check_result", "none")
	replica.Must("OK", "DEBUG", "DIVERGE", "SET", "k", "v")
	checks.Await(t, replica, primary.Text("REPLCHECK", "START"))
	info := replica.Info("everything")
	if info["lockstep_last_check_result"] != "different" || info["lockstep_check_differences"] != "1" ||
		info["lockstep_last_check_time"] == "0" {
		t.Errorf("INFO is %v", info)
	}
}
