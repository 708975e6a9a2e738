package sharding

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/shards"
	"github.com/lockstep-db/lockstep/test/rig"
)

// valkeyCluster has the slots and roles of shards.Start.
func valkeyCluster(t *testing.T) shards.Set {
	program := rig.Peer(t, "valkey81")
	var nodes []*servertest.Instance
	for range 3 {
		bus := fmt.Sprint(servertest.FreePort(t))
		node := servertest.StartBinary(t, program, "--cluster-enabled", "yes", "--cluster-port", bus, "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "1")
		for _, other := range nodes {
			other.Client(t).Must("OK", "CLUSTER", "MEET", "127.0.0.1", fmt.Sprint(node.Port), bus)
		}
		nodes = append(nodes, node)
	}
	s := shards.Set{Low: nodes[0], High: nodes[1], Replica: nodes[2]}
	low, replica := s.Low.Client(t), s.Replica.Client(t)
	low.Must("OK", "CLUSTER", "ADDSLOTSRANGE", "0", "8191")
	s.High.Client(t).Must("OK", "CLUSTER", "ADDSLOTSRANGE", "8192", "16383")
	await := func(c *servertest.Client, want string, command ...string) {
		servertest.Until(t, want, func() error {
			if got := c.Raw(command...); !strings.Contains(got, want) {
				return errors.New(got)
			}
			return nil
		})
	}
	await(replica, "+OK", "CLUSTER", "REPLICATE", low.Text("CLUSTER", "MYID"))
	for _, c := range []*servertest.Client{low, replica} {
		await(c, "cluster_state:ok", "CLUSTER", "INFO")
		await(c, fmt.Sprintf(":%d\r", s.Replica.Port), "CLUSTER", "SLOTS")
	}
	return s
}

// Commands are separated by commas, and an underscore is a space within an argument.
const (
	atPrimary = `CLUSTER SLOTS, CLUSTER KEYSLOT {user}.1, CLUSTER KEYSLOT {}x, CLUSTER KEYSLOT Grüße, CLUSTER MYID, CLUSTER MYSHARDID,
		SET b 1, SET a 1, GET a, MSET {b}1 1 {b}2 2, MGET b c, MGET a b, RENAME b a, WATCH a, WATCH b c, BLPOP a 1, OBJECT ENCODING a,
		ZUNIONSTORE b 1 c, XREAD STREAMS b c 0 0, MEMORY USAGE a, ASKING, GET a, READONLY, GET a, READWRITE, SELECT 0,
		SET c 1, CLUSTER COUNTKEYSINSLOT 3300, CLUSTER GETKEYSINSLOT 7365 9, CLUSTER GETKEYSINSLOT 3300 0, CLUSTER COUNTKEYSINSLOT 16384,
		CLUSTER GETKEYSINSLOT 1 -1, CLUSTER COUNTKEYSINSLOT x, CLUSTER REPLICAS nobody, CLUSTER COUNT-FAILURE-REPORTS nobody,
		MULTI, INCR b, INCR {b}1, EXEC, MULTI, INCR b, INCR c, EXEC, EXEC, MULTI, INCR a, EXEC, MULTI, MGET b c, EXEC,
		RPUSH {b}l 2 1, SORT {b}l BY {b}*, SORT {b}l BY w*, SORT {b}l BY nosort, SORT {b}l GET {b}* GET #, SORT {b}l GET {c}*,
		MULTI, SORT {b}l BY w*, INCR b, EXEC, SORT a BY w*,
		SPUBLISH a m, SPUBLISH b m, SSUBSCRIBE a, SSUBSCRIBE b c, EVAL return_1 1 a, EVAL return_1 2 b c,
		EVAL return_redis.pcall('get','a') 0, EVAL return_redis.pcall('get','c') 1 b, EVAL return_redis.pcall('mget','b','c') 0,
		EVAL #!lua\nreturn_redis.pcall('get','c') 1 b, EVAL #!lua\nredis.call('get','b')return_redis.pcall('get','c') 0,
		EVAL #!lua_flags=allow-cross-slot-keys\nreturn_redis.call('get','c') 1 b, EVAL #!lua_flags=no-cluster\nreturn_1 0,
		INFO cluster, WAIT 1 0`
	atReplica = `CLUSTER SLOTS, GET b, DBSIZE, EVAL return_1 1 b, READONLY, GET b, GET a, SET b 1, FLUSHALL, EVAL return_redis.call('get','b') 1 b,
		MULTI, GET b, EXEC, READWRITE, GET b, CLIENT CAPA redirect, GET b, SSUBSCRIBE b`
)

// conversation returns the commands with their replies, without what differs between any two clusters.
func conversation(t *testing.T, s shards.Set) (said []string) {
	ports := strings.NewReplacer(fmt.Sprintf(":%d\r", s.Low.Port), ":low\r", fmt.Sprintf(":%d\r", s.High.Port), ":high\r", fmt.Sprintf(":%d\r", s.Replica.Port), ":replica\r")
	spaces, ids := strings.NewReplacer("_", " ", `\n`, "\n"), regexp.MustCompile(`[0-9a-f]{40}`)
	talk := func(c *servertest.Client, commands string) {
		for _, line := range regexp.MustCompile(`,\s+`).Split(commands, -1) {
			args := strings.Fields(line)
			for i := range args {
				args[i] = spaces.Replace(args[i])
			}
			// A port may have the number of a slot that a reply names.
			reply := strings.ReplaceAll(c.Raw(args...), ":8192\r\n:16383\r", "high slots")
			said = append(said, fmt.Sprintf("%s: %q", line, ids.ReplaceAllString(ports.Replace(reply), "ID")))
		}
	}
	talk(s.Low.Client(t), atPrimary)
	talk(s.Replica.Client(t), atReplica)
	return said
}

func TestRepliesAreThoseOfAValkeyCluster(t *testing.T) {
	want := conversation(t, valkeyCluster(t))
	s := shards.Start(t, shards.Plain)
	awaitListed(t, s.Replica, s.Low, s.Replica)
	for i, got := range conversation(t, s) {
		if got != want[i] {
			t.Errorf("got\n%s\nwant\n%s", got, want[i])
		}
	}
}
