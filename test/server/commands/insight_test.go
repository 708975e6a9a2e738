package commands_test

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// scrapeWith waits until /metrics has a text, and returns all of it.
func scrapeWith(t *testing.T, port, want string) (metrics string) {
	t.Helper()
	servertest.Until(t, "the metrics have "+want, func() error {
		reply, err := http.Get("http://127.0.0.1:" + port + "/metrics")
		if err != nil {
			return err
		}
		defer reply.Body.Close()
		body, err := io.ReadAll(reply.Body)
		if metrics = string(body); err != nil || !strings.Contains(metrics, want) {
			return fmt.Errorf("got %w:\n%s", err, metrics)
		}
		return nil
	})
	return metrics
}

// countKeys returns the result of KEYSTATS.
func countKeys(t *testing.T, c *servertest.Client, options ...string) (result map[string]any) {
	t.Helper()
	id := c.Text(append([]string{"KEYSTATS", "START"}, options...)...)
	servertest.Until(t, "the walk has ended", func() error {
		if result = asMap(c.Do("KEYSTATS", "GET", id)); result["state"] != "done" {
			return fmt.Errorf("got %v", result)
		}
		return nil
	})
	return result
}

func TestMetricsOfKeysNameOnlyWhatIsConfiguredAndChangeNothing(t *testing.T) {
	port := strconv.Itoa(servertest.FreePort(t))
	c := servertest.StartProcess(t, "--lockstep-http-port", port, "--enable-debug-command", "yes", "--maxmemory-policy", "allkeys-lfu",
		"--lfu-log-factor", "0", "--lfu-decay-time", "0").Client(t) // so each access raises OBJECT FREQ
	c.Do("RPUSH", "a \"queue\"\n", "x", "y")
	c.Do("SET", "sess:secret", "x")
	c.Do("XADD", "orders", "1-1", "f", "v")
	for _, group := range []string{"\xff", strings.Repeat("g", 300) + "1", strings.Repeat("g", 300) + "2"} {
		c.Must("OK", "XGROUP", "CREATE", "orders", group, "0")
	}
	state := func() string {
		stats := c.Info("stats")
		return fmt.Sprint(stats["keyspace_hits"], " ", stats["keyspace_misses"], " ", c.Info("replication")["master_repl_offset"])
	}
	accesses := func() string {
		return fmt.Sprint(c.Do("OBJECT", "FREQ", "orders"), c.Do("OBJECT", "FREQ", "sess:secret"), c.Do("DEBUG", "DIGEST"))
	}
	accessesBefore, before := accesses(), state()

	c.Must("OK", "CONFIG", "SET", "lockstep-key-groups", "sess:*", "lockstep-watched-keys", "0:a%20%22queue%22%0A 0:empty 0:orders")
	metrics := scrapeWith(t, port, `lockstep_key_group_keys{db="db0",pattern="sess:*"} 1`)
	for _, want := range []string{
		`lockstep_key_length{db="db0",key="a \"queue\"\n"} 2`, `lockstep_key_length{db="db0",key="empty"} 0`,
		`lockstep_stream_group_lag{db="db0",group="\"\\xff\"",key="orders"} 1`, `lockstep_key_group_keys{db="db0",pattern="(other)"} 2`,
	} {
		if !strings.Contains(metrics, want) {
			t.Errorf("the metrics lack %s", want)
		}
	}
	if largest := countKeys(t, c, "SAMPLE", "10")["largest"].([]any); len(largest) != 3 || asMap(largest[0])["name"] != "orders" {
		t.Errorf("the largest keys are %v", largest)
	}
	if strings.Contains(scrapeWith(t, port, "lockstep_key_length"), "secret") {
		t.Error("the metrics name a key that the configuration does not")
	}
	if after, accessesAfter := state(), accesses(); after != before || accessesAfter != accessesBefore {
		t.Errorf("counting has changed %s and %s to %s and %s", before, accessesBefore, after, accessesAfter)
	}
	c.Must("OK", "CONFIG", "SET", "lockstep-key-groups", "", "lockstep-watched-keys", "")
	if strings.Contains(scrapeWith(t, port, "lockstep_memory_used_bytes"), "lockstep_key_") {
		t.Error("series outlive their directives")
	}
}

func TestWatchedKeysSurviveTheConfigurationFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "lockstep.conf")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	const value = `0:a%20b%0A 1:"quoted"\ 0:#`
	first := servertest.Start(t, file)
	first.Client(t).Must("OK", "CONFIG", "SET", "lockstep-watched-keys", value)
	first.Client(t).Must("OK", "CONFIG", "REWRITE")
	first.Stop(t)
	got := asMap(servertest.Start(t, file).Client(t).Do("CONFIG", "GET", "lockstep-watched-keys"))
	if got["lockstep-watched-keys"] != value {
		t.Errorf("after a restart: %v", got)
	}
}

func TestAWalkAndASnapshotDoNotDisturbEachOther(t *testing.T) {
	c := servertest.Start(t, "--enable-debug-command", "yes").Client(t)
	c.Must("OK", "DEBUG", "POPULATE", "200000")
	c.Do("BGSAVE")
	if group := asMap(countKeys(t, c, "GROUPS", "1", "key:*")["groups"].([]any)[0]); group["keys"] != int64(200000) {
		t.Errorf("got %v", group)
	}
	c.AwaitInfo("persistence", "rdb_bgsave_in_progress", "0")
	c.AwaitInfo("persistence", "rdb_changes_since_last_save", "0")
}

func TestOnlyAdministratorsSeeKeysAndLoad(t *testing.T) {
	c := servertest.Start(t).Client(t)
	c.Must("OK", "ACL", "SETUSER", "app", "on", "nopass", "~*", "+@all", "-@dangerous")
	for _, words := range [][]string{{"KEYSTATS", "START"}, {"LOADPROFILE"}} {
		if got := c.Text(append([]string{"ACL", "DRYRUN", "app"}, words...)...); !strings.Contains(got, "no permissions") {
			t.Errorf("%s without @dangerous: %s", words, got)
		}
		got := c.Do(append([]string{"EVAL", "return redis.call(unpack(ARGV))", "0"}, words...)...)
		if !strings.Contains(fmt.Sprint(got), "not allowed") {
			t.Errorf("%s in a script: %s", words, got)
		}
	}
}

func TestTheLoadProfileCountsAScriptAsAWholeAndATransactionByItsCommands(t *testing.T) {
	server := servertest.Start(t)
	viewer, app := server.Client(t), server.Client(t)
	app.Must("OK", "CLIENT", "SETNAME", "checkout")
	app.Do("SETRANGE", "large", "1000000", "x")
	viewer.Must("<nil>", "LOADPROFILE")
	var profile map[string]any
	servertest.Until(t, "a window is complete", func() error {
		app.Do("EVAL", "return redis.call('BITCOUNT', KEYS[1])", "1", "large")
		app.Do("MULTI")
		app.Do("BITOP", "NOT", "large", "large")
		app.Do("EXEC")
		reply := viewer.Do("LOADPROFILE")
		if reply == nil {
			return io.EOF
		}
		profile = asMap(reply)
		return nil
	})
	listed := map[any]bool{}
	for _, entry := range profile["commands"].([]any) {
		listed[asMap(entry)["name"]] = true
	}
	if !listed["eval"] || !listed["bitop"] || listed["bitcount"] || listed["exec"] {
		t.Errorf("the commands are %v", profile["commands"])
	}
	client, key := asMap(profile["clients"].([]any)[0]), asMap(profile["keys"].([]any)[0])
	if client["host"] != "127.0.0.1" || client["name"] != "checkout" || client["user"] != "default" || key["name"] != "large" {
		t.Errorf("the first client is %v, and the first key %v", client, key)
	}
}

func TestASlowCommandIsLoggedOnceWithoutItsArguments(t *testing.T) {
	server := servertest.Start(t, "--enable-debug-command", "yes", "--slowlog-log-slower-than", "-1")
	c := server.Client(t)
	c.Must("OK", "CLIENT", "SETNAME", "cleanup")
	c.Must("OK", "DEBUG", "SLEEP", "0.1010101")
	c.Must("OK", "DEBUG", "SLEEP", "0.1010101")
	server.Stop(t)
	log := server.Log()
	if strings.Count(log, "Slow command: ") != 1 || !strings.Contains(log, `with the name "cleanup"`) || strings.Contains(log, "1010101") {
		t.Errorf("the log is:\n%s", log)
	}
}

func TestTheLoadProfileNamesAScriptThatKeepsTheServerBusy(t *testing.T) {
	server := servertest.Start(t, "--busy-reply-threshold", "10")
	viewer, app := server.Client(t), server.Client(t)
	app.Must("OK", "CLIENT", "SETNAME", "reports")
	app.Send("EVAL", "while true do end", "1", "orders", "a secret")
	var reply any
	servertest.Until(t, "the script runs", func() error {
		if reply = viewer.Do("LOADPROFILE"); reply == nil || asMap(reply)["running"] == nil {
			return io.EOF
		}
		return nil
	})
	viewer.Must("OK", "SCRIPT", "KILL")
	script := asMap(asMap(reply)["running"])
	if script["command"] != "eval" || script["name"] != "reports" || script["key"] != "orders" || script["time-ns"].(int64) < 10e6 {
		t.Errorf("the script is %v", script)
	}
	if strings.Contains(fmt.Sprint(reply), "secret") {
		t.Errorf("the reply has an argument: %v", reply)
	}
}

func TestTheLoadProfileLeavesOutItsViewer(t *testing.T) {
	server := servertest.Start(t)
	viewer, app := server.Client(t), server.Client(t)
	viewer.Must("OK", "CLIENT", "SETNAME", "kubectl-lockstep-top")
	var reply any
	servertest.Until(t, "a window is complete", func() error {
		viewer.Do("INFO")
		app.Do("COMMAND")
		if reply = viewer.Do("LOADPROFILE"); reply == nil {
			return io.EOF
		}
		return nil
	})
	if profile := asMap(reply); len(profile["clients"].([]any)) != 1 || len(profile["commands"].([]any)) != 1 {
		t.Errorf("the profile is %v", profile)
	}
}

func TestAPausedWriterCountsAsWaiting(t *testing.T) {
	server := servertest.Start(t)
	admin, writer := server.Client(t), server.Client(t)
	admin.Must("OK", "CLIENT", "PAUSE", "600000", "WRITE")
	writer.Send("SET", "key", "value")
	admin.AwaitInfo("waits", "lockstep_wait_pause_clients", "1")
	admin.Must("OK", "CLIENT", "UNPAUSE")
	writer.Receive()
	if waits := admin.Info("waits"); waits["lockstep_wait_pause_clients"] != "0" || waits["lockstep_wait_pause_count"] != "1" {
		t.Errorf("after the pause: %v", waits)
	}
}
