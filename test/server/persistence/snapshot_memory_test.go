package persistence_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// stalledCopy is a server whose snapshot stands still, because the replica reads nothing. A script has
// written its data, and maxmemory leaves room for two more megabytes.
func stalledCopy(t *testing.T, policy, replicaLimit, script string) *servertest.Client {
	t.Helper()
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0", "--rdbcompression", "no", "--maxmemory-policy", policy,
		"--maxmemory-eviction-tenacity", "100", "--repl-backlog-size", "1mb", "--client-output-buffer-limit", "replica "+replicaLimit+" 0 0")
	c := i.Client(t)
	c.Must("1", "EVAL", "local mb = string.rep('x', 1100000) "+script+" return 1", "0")
	used, _ := strconv.Atoi(c.Info("memory")["used_memory"])
	c.Must("OK", "CONFIG", "SET", "maxmemory", strconv.Itoa(used+2<<20))
	w := rig.DialReplica(t, i)
	w.Expect([]string{"REPLCONF", "capa", "eof"}, "+OK")
	w.Say("PSYNC", "?", "-1")
	w.LineAfterNewlines()
	return c
}

const (
	hundredHashes = "for n = 1, 100 do redis.call('hset', 'hash' .. n, 'field', mb) end"
	longQueue     = "for n = 1, 100 do redis.call('rpush', 'queue', mb) end"
)

var megabyte = strings.Repeat("v", 1<<20)

// TestEvictionDuringASnapshotTakesNoMoreThanItNeeds: a large collection stays until the snapshot has it, so
// its eviction seemed to free nothing, and the next key had to go.
func TestEvictionDuringASnapshotTakesNoMoreThanItNeeds(t *testing.T) {
	c := stalledCopy(t, "volatile-random", "256mb", hundredHashes+" for n = 1, 100 do redis.call('expire', 'hash' .. n, 1000) end")
	for n := range 40 {
		c.Must("OK", "SET", fmt.Sprint(n), megabyte)
	}
	if n, _ := strconv.Atoi(c.Info("stats")["evicted_keys"]); n < 20 || n > 45 {
		t.Errorf("%d keys were evicted for 40 of their size", n)
	}
	c.AwaitInfo("replication", "connected_slaves", "1")
}

// TestWhatWasDeletedDuringASnapshotMakesRoom: writes were refused although the data was gone.
func TestWhatWasDeletedDuringASnapshotMakesRoom(t *testing.T) {
	for name, tt := range map[string]struct{ fill, remove string }{
		"collections":                     {hundredHashes, "for n = 1, 100 do redis.call('del', 'hash' .. n) end"},
		"a database":                      {hundredHashes, "redis.call('flushdb')"},
		"a database with few of the keys": {hundredHashes + " redis.call('select', 1) for n = 1, 5000 do redis.call('set', n, n) end", "redis.call('flushdb')"},
		"elements of a list":              {longQueue, "redis.call('ltrim', 'queue', 0, 0)"},
	} {
		for limit, replicas := range map[string]string{"256mb": "1", "48mb": "0"} {
			t.Run(name+", with a replica that may take "+limit, func(t *testing.T) {
				c := stalledCopy(t, "noeviction", limit, tt.fill)
				c.Must("1", "EVAL", tt.remove+" return 1", "0")
				c.AwaitInfo("replication", "connected_slaves", "1") // nothing needs more memory than before
				for n := range 95 {
					c.Must("1048577", "SETRANGE", fmt.Sprint(n), "1048576", "x") // the stream stays short
				}
				if got := c.Info("replication")["connected_slaves"]; got != replicas {
					t.Errorf("%s replicas are left, want %s", got, replicas)
				}
			})
		}
	}
}

// TestATimeToLiveCostsASnapshotNoMemory: the strings counted as copies, and the replica was dropped.
func TestATimeToLiveCostsASnapshotNoMemory(t *testing.T) {
	c := stalledCopy(t, "noeviction", "24mb", "for n = 1, 100 do redis.call('set', n, mb) end")
	for n := range 100 {
		c.Must("1", "EXPIRE", fmt.Sprint(n+1), "1000")
	}
	if got := c.Info("replication")["connected_slaves"]; got != "1" {
		t.Errorf("%s replicas are left", got)
	}
}
