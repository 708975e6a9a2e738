package persistence_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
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
	w := rig.DialReplica(t, i)
	w.Expect([]string{"REPLCONF", "capa", "eof"}, "+OK")
	w.Say("PSYNC", "?", "-1")
	w.LineAfterNewlines()
	c.Write(append(pipeline, servertest.Request("INFO", "replication")...))
	for range keys {
		c.Receive()
	}
	if info := fmt.Sprint(c.Receive()); !strings.Contains(info, "connected_slaves:0") {
		t.Errorf("the old values wait for the replica:\n%s", info)
	}
}

// TestAValueAboveTheLimitOfAReplicaIsCopied: the snapshot took it in one piece, so each attempt ended with
// the next write, however fast the replica read.
func TestAValueAboveTheLimitOfAReplicaIsCopied(t *testing.T) {
	const lastBit = "400000000" // of 50 MB
	for name, tt := range map[string]struct{ fill, write []string }{
		"a string":              {[]string{"SETBIT", "large", lastBit, "1"}, []string{"INCR", "other"}},
		"a string that changes": {[]string{"SETBIT", "large", lastBit, "1"}, []string{"BITFIELD", "large", "INCRBY", "u32", "0", "1"}},
		"a hash of few fields":  {[]string{"EVAL", "for n = 1, 500 do redis.call('hset', 'large', n, string.rep('x', 100000)) end", "0"}, []string{"INCR", "other"}},
	} {
		t.Run(name, func(t *testing.T) {
			primary := servertest.Start(t, "--repl-diskless-sync-delay", "0", "--rdbcompression", "no", "--enable-debug-command", "yes",
				"--repl-backlog-size", "1mb", "--client-output-buffer-limit", "replica 12mb 0 0")
			c := primary.Client(t)
			c.Do(tt.fill...)
			replica := servertest.Start(t, "--replicaof", fmt.Sprint("127.0.0.1 ", primary.Port), "--enable-debug-command", "yes").Client(t)
			servertest.Until(t, "the replica has its copy", func() error {
				c.Do(tt.write...)
				if link := replica.Info("replication")["master_link_status"]; link != "up" {
					return fmt.Errorf("its link is %s", link)
				}
				return nil
			})
			c.Must("1", "WAIT", "1", "0")
			equalDigests(t, c, replica)
			if n := c.Info("stats")["sync_full"]; n != "1" {
				t.Errorf("it took %s attempts", n)
			}
		})
	}
}
