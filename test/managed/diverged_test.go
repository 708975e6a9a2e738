package managed

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
)

// selects is the command that selects a database below 10, as it stands in the stream.
func selects(db int) string { return fmt.Sprintf("*2\r\n$6\r\nSELECT\r\n$1\r\n%d\r\n", db) }

// TestASavedTailNamesItsDatabase: sent to a server, its first commands went to database 0. And a tail that the
// memory did not hold whole began in the middle of a value.
func TestASavedTailNamesItsDatabase(t *testing.T) {
	t.Parallel()
	const backlog = 100 // values
	for _, test := range []struct {
		story           string
		appendonly      string
		values          int
		killed, partial bool
	}{
		{story: "from the memory", appendonly: "no", values: 3},
		{story: "from a memory that has lost the first ones", appendonly: "no", values: 3 * backlog, partial: true},
		{story: "from the disk", appendonly: "yes", values: 3 * backlog},
		{story: "after a kill", appendonly: "yes", values: 3, killed: true},
	} {
		t.Run(test.story, func(t *testing.T) {
			c, value := newCluster(t, longLease), strings.Repeat("v", 1000)
			options := []string{"--dir", t.TempDir(), "--appendonly", test.appendonly, "--repl-backlog-size", fmt.Sprint(backlog * len(value))}
			one, two := c.startProcess("demo-1", options...), c.start("demo-2")
			one.lead(two)
			client := one.Client(t)
			client.Must("OK", "SELECT", "5")
			client.Must("OK", "SET", "shared", selects(7))
			two.caughtUp(one)
			two.fence(2)
			for n := range test.values {
				client.Must("OK", "SET", fmt.Sprint("lost", n), value)
			}
			client.Must("OK", "SELECT", "6")
			client.Must("OK", "SET", "last", "v")
			if test.killed {
				one.Kill()
				one = c.startProcess("demo-1", options...)
			}
			two.promote(2, 2)
			one.follow(2, two)
			st := one.until("it has saved its tail", func(st *instance.Status) bool { return st.SavedTail != nil })
			content, err := os.ReadFile(filepath.Join(options[1], st.SavedTail.File))
			if err != nil {
				t.Fatal(err)
			}
			tail, named := strings.CutPrefix(string(content), selects(5))
			if !named || tail[0] != '*' || int64(len(tail)) != st.SavedTail.Bytes || strings.Contains(tail, "shared") || !strings.Contains(tail, "last") {
				t.Fatalf("%+v has %d bytes, and begins with %.80q", st.SavedTail, len(content), content)
			}
			if whole := strings.Contains(tail, "lost0"); whole == test.partial || whole != (st.TailBytes == st.SavedTail.Bytes) {
				t.Errorf("%d of %d bytes are saved; the first write is among them: %v", st.SavedTail.Bytes, st.TailBytes, whole)
			}
		})
	}
}

// TestASavedTailNamesTheDatabaseOfAReplicasBase: no SELECT follows such a base, and a start took that for database 0.
func TestASavedTailNamesTheDatabaseOfAReplicasBase(t *testing.T) {
	t.Parallel()
	c, options := newCluster(t, longLease), []string{"--dir", t.TempDir(), "--appendonly", "yes"}
	first, ahead, behind := c.start("demo-1"), c.startProcess("demo-2", options...), c.start("demo-3")
	first.lead(ahead, behind)
	client, watch := first.Client(t), ahead.Client(t)
	client.Must("OK", "SELECT", "5")
	client.Must("OK", "SET", "shared", "v")
	ahead.caughtUp(first)
	behind.caughtUp(first)
	watch.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
	watch.Do("BGREWRITEAOF")
	watch.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
	behind.fence(2)
	client.Must("OK", "SET", "lost", "v")
	ahead.caughtUp(first)
	ahead.fence(2)
	ahead.promote(2, 1)
	ahead.Client(t).Must("OK", "SET", "own", "v")
	ahead.Kill()
	behind.promote(3, 2)
	ahead = c.startProcess("demo-2", options...)
	ahead.follow(3, behind)
	st := ahead.until("it has saved its tail", func(st *instance.Status) bool { return st.SavedTail != nil })
	content, err := os.ReadFile(filepath.Join(options[1], st.SavedTail.File))
	if tail := string(content); !strings.HasPrefix(tail, selects(5)) || !strings.Contains(tail, "lost") {
		t.Fatalf("the tail is %q: %v", tail, err)
	}
}
