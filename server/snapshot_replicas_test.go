package server_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestOnePipelineCannotExceedTheLimitOfAReplica: each small write hands a large old value to the
// snapshot, and the server looked at the limit only when it had executed them all.
func TestOnePipelineCannotExceedTheLimitOfAReplica(t *testing.T) {
	const keys = 80
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0", "--rdbcompression", "no",
		"--repl-backlog-size", "1mb", "--client-output-buffer-limit", "replica 24mb 0 0")
	c := i.Client(t)
	var pipeline []byte
	for key := range keys {
		c.Must("0", "SETBIT", fmt.Sprint(key), "8000000", "1")
		pipeline = append(pipeline, servertest.Request("SETBIT", fmt.Sprint(key), "0", "1")...)
	}
	w := dialReplica(t, i)
	w.expect([]string{"REPLCONF", "capa", "eof"}, "+OK")
	w.say("PSYNC", "?", "-1")
	w.lineAfterNewlines()
	c.Write(append(pipeline, servertest.Request("INFO", "replication")...))
	for range keys {
		c.Receive()
	}
	if info := fmt.Sprint(c.Receive()); !strings.Contains(info, "connected_slaves:0") {
		t.Errorf("the old values wait for the replica:\n%s", info)
	}
}
