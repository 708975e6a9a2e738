package persistence_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// writeSample writes what a log can have: transactions, times, several databases, a library.
func writeSample(c *servertest.Client) {
	c.Must("OK", "SET", "k", "v", "EX", "1000")
	c.Must("OK", "MULTI")
	c.Do("RPUSH", "list", "a", "b")
	c.Do("SELECT", "2")
	c.Do("XADD", "stream", "1-1", "f", "v")
	c.Do("EXEC")
	c.Must("lib", "FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('one', function() return 1 end)")
	c.Must("OK", "SELECT", "0")
}

func position(c *servertest.Client) string {
	info := c.Info("replication")
	return info["master_replid"] + ":" + info["master_repl_offset"]
}

func TestLoadingTheLogAgainChangesNothing(t *testing.T) {
	i := servertest.Start(t, "--appendonly", "yes", "--enable-debug-command", "yes")
	c := i.Client(t)
	for range 2 {
		writeSample(c)
		data, at := c.Text("DEBUG", "DIGEST"), position(c)
		c.Must("OK", "DEBUG", "LOADAOF")
		if now := c.Text("DEBUG", "DIGEST"); now != data {
			t.Errorf("digest %s, and %s before", now, data)
		}
		if now := position(c); now != at {
			t.Errorf("the stream is at %s, and was at %s", now, at)
		}
		c.Must("1", "FCALL", "one", "0")
		c.Must("OK", "FUNCTION", "FLUSH")
	}
}

// TestBGREWRITEAOFWritesALogAlsoWhenItIsOff: backup scripts run it, and take the files.
func TestBGREWRITEAOFWritesALogAlsoWhenItIsOff(t *testing.T) {
	i := servertest.Start(t, "--enable-debug-command", "yes")
	c := i.Client(t)
	writeSample(c)
	data := c.Text("DEBUG", "DIGEST")
	c.Must("Background append only file rewriting started", "BGREWRITEAOF")
	awaitRewrite(t, c)
	if info := c.Info("persistence"); info["aof_enabled"] != "0" || info["aof_last_bgrewrite_status"] != "ok" || info["aof_rewrites"] != "1" {
		t.Errorf("aof_enabled:%s, aof_last_bgrewrite_status:%s, aof_rewrites:%s", info["aof_enabled"], info["aof_last_bgrewrite_status"], info["aof_rewrites"])
	}
	c.Must("OK", "FLUSHALL")
	c.Must("OK", "DEBUG", "LOADAOF")
	if now := c.Text("DEBUG", "DIGEST"); now != data {
		t.Errorf("the files have data of digest %s, want %s", now, data)
	}
	if listed, err := filepath.Glob(filepath.Join(i.Dir, "appendonlydir", "*.manifest")); len(listed) != 1 {
		t.Errorf("manifests: %q, %v", listed, err)
	}
}

func awaitRewrite(t *testing.T, c *servertest.Client) {
	t.Helper()
	servertest.Until(t, "the log is rewritten", func() error {
		if info := c.Info("persistence"); info["aof_rewrite_in_progress"] != "0" || info["aof_rewrite_scheduled"] != "0" {
			return fmt.Errorf("in progress: %s, scheduled: %s", info["aof_rewrite_in_progress"], info["aof_rewrite_scheduled"])
		}
		return nil
	})
}

// TestTheLogCanBeSwitchedOffAndOnDuringARewrite: the rewrite still had the lock of the files, so the log stayed
// off although CONFIG SET had answered OK.
func TestTheLogCanBeSwitchedOffAndOnDuringARewrite(t *testing.T) {
	c := servertest.Start(t, "--enable-debug-command", "yes", "--appendonly", "yes").Client(t)
	awaitRewrite(t, c)
	c.Must("OK", "DEBUG", "POPULATE", "500000")
	c.Must("Background append only file rewriting started", "BGREWRITEAOF")
	c.Must("OK", "CONFIG", "SET", "appendonly", "no")
	c.Must("OK", "CONFIG", "SET", "appendonly", "yes")
	awaitRewrite(t, c)
	c.Must("[appendonly yes]", "CONFIG", "GET", "appendonly")
}

// TestTheLogCanBeSwitchedFasterThanItOpens: the last word counts.
func TestTheLogCanBeSwitchedFasterThanItOpens(t *testing.T) {
	i := servertest.Start(t, "--enable-debug-command", "yes")
	c := i.Client(t)
	for _, last := range []string{"yes", "no", "yes"} {
		for _, value := range []string{"yes", "no", "no", "yes", "yes", "no", "yes", last} {
			c.Send("CONFIG", "SET", "appendonly", value)
		}
		for range 8 {
			if reply := c.Receive(); reply != "OK" {
				t.Fatalf("CONFIG SET: %v", reply)
			}
		}
		awaitRewrite(t, c)
		if want := map[string]string{"yes": "1", "no": "0"}[last]; c.Info("persistence")["aof_enabled"] != want {
			t.Fatalf("after %s: the log:\n%s", last, i.Log())
		}
	}
	c.Must("OK", "SET", "k", "v")
	c.Must("OK", "DEBUG", "LOADAOF")
	c.Must("v", "GET", "k")
}

// TestMessagesInTheLogAreNotPublishedAgain: who subscribed while a server started got those of hours ago.
func TestMessagesInTheLogAreNotPublishedAgain(t *testing.T) {
	i := servertest.Start(t, "--enable-debug-command", "yes", "--appendonly", "yes")
	c, listener := i.Client(t), i.Client(t)
	awaitRewrite(t, c)
	c.Must("0", "PUBLISH", "news", "old")
	listener.Do("SUBSCRIBE", "news")
	c.Must("OK", "DEBUG", "LOADAOF")
	c.Must("1", "PUBLISH", "news", "new")
	if got := fmt.Sprint(listener.Receive()); got != "[message news new]" {
		t.Errorf("the subscriber gets %s", got)
	}
}
