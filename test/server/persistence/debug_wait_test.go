package persistence_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestDebugRefusesToLoadDataInATransaction: the client began to wait for the data set in the middle of
// its transaction, whose next command then ended the server.
func TestDebugRefusesToLoadDataInATransaction(t *testing.T) {
	i := servertest.Start(t, "--appendonly", "yes", "--enable-debug-command", "yes")
	c := i.Client(t)
	c.Must("OK", "SET", "k", "v")
	for _, sub := range []string{"RELOAD", "LOADAOF"} {
		c.Must("OK", "MULTI")
		c.Must("QUEUED", "DEBUG", sub)
		c.Must("QUEUED", "GET", "k")
		replies, ok := c.Do("EXEC").([]any)
		if !ok || len(replies) != 2 || replies[1] != "v" {
			t.Fatalf("EXEC with DEBUG %s: %v; want an error and the value", sub, replies)
		}
		if refusal, ok := replies[0].(servertest.ReplyError); !ok || !strings.Contains(string(refusal), "transaction") {
			t.Errorf("DEBUG %s in a transaction: %v; want an error that says why not", sub, replies[0])
		}
	}
	c.Must("v", "GET", "k")
}

// TestWhoIsUnblockedWhileDebugLoadsDataGetsAReply: CLIENT UNBLOCK ended the wait without one, so the client
// took the reply to its next command for it.
func TestWhoIsUnblockedWhileDebugLoadsDataGetsAReply(t *testing.T) {
	dir := t.TempDir()
	i := servertest.Start(t, "--dir", dir, "--enable-debug-command", "yes")
	asks, other := i.Client(t), i.Client(t)
	asks.Must("OK", "SAVE")
	id := asks.Text("CLIENT", "ID")
	awaited, release := pipeAt(t, filepath.Join(dir, "dump.rdb"))
	asks.Send("DEBUG", "RELOAD", "NOSAVE")
	awaited()
	other.Must("1", "CLIENT", "UNBLOCK", id)
	if got, ok := asks.Receive().(servertest.ReplyError); !ok || !strings.HasPrefix(string(got), "UNBLOCKED") {
		t.Errorf("DEBUG RELOAD that was unblocked: %v; want the error UNBLOCKED", got)
	}
	release()
	asks.Must("next", "ECHO", "next")
}
