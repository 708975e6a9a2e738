package moves

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/shard/move"
	"github.com/lockstep-db/lockstep/test/internal/shards"
)

func TestNoClientSeesKeysThatAreArrivingOrHaveLeft(t *testing.T) {
	set, source, target := start(t, shards.Options{Replicas: 1, Directives: []string{"--notify-keyspace-events", "KEAn"}})
	empty := func(s, owner *shards.Shard) {
		t.Helper()
		s.AwaitReplicas()
		for _, m := range s.Members {
			expect(t, m.Client(), "READONLY", "+OK", "DBSIZE", ":0", "KEYS *", "*0", "SCAN 0 COUNT 1000", "*2\r\n$1\r\n0\r\n*0", "RANDOMKEY", "$-1",
				"CLUSTER COUNTKEYSINSLOT 3300", ":0", "CLUSTER GETKEYSINSLOT 3300 9", "*0", "GET b", "-MOVED 3300 "+owner.Address(),
				"EVAL redis.call('get','b') 0", "-ERR Script attempted", "REPLCONF rdb-only 1", "+OK", "SYNC", "-ERR Only the instances")
		}
	}
	listen := func(s *shards.Shard) (all []*servertest.Client) {
		s.AwaitReplicas()
		for _, m := range s.Members {
			all = append(all, m.Client())
			all[len(all)-1].Do("PSUBSCRIBE", "__key*")
		}
		return all
	}
	listeners := listen(target)
	expect(t, source.Client(), "SET b 1", "+OK")
	m := set.Plan(source, target, moving)
	m.Begin()
	m.Arm()
	expect(t, source.Client(), "INCR b", ":2")
	listeners = append(listeners, listen(source)...)
	empty(target, source)
	m.HandOver()
	empty(source, target) // before the map says so
	expect(t, target.Client(), "GET b", "$1\r\n2", "DBSIZE", ":1", "CLUSTER COUNTKEYSINSLOT 3300", ":1")
	expect(t, source.Client(), "FLUSHALL", "-TRYAGAIN")
	m.Settle()
	m.Drop()
	replicasAgree(t, source, target)
	for _, c := range listeners {
		c.Must("[pong ]", "PING")
	}
}

func TestWaitingClientsFollowTheirSlot(t *testing.T) {
	set, source, target := start(t, shards.Options{Replicas: 1})
	consumer, staying, reader := source.Client(), source.Client(), source.Replicas()[0].Client()
	subscriber, watcher, queuer, cache := source.Client(), source.Client(), source.Client(), source.Client()
	consumer.Send("BLPOP", "b", "0")
	staying.Send("BLPOP", "c", "0")
	reader.Do("READONLY")
	reader.Send("XREAD", "BLOCK", "0", "STREAMS", "{b}s", "$")
	source.Client().AwaitBlocked(2)
	source.Replicas()[0].Client().AwaitBlocked(1)
	subscriber.Do("SSUBSCRIBE", "b")
	expect(t, watcher, "WATCH {b}absent", "+OK")
	expect(t, queuer, "MULTI", "+OK", "SET b 1", "+QUEUED")
	expect(t, cache, "HELLO 3", "%", "CLIENT TRACKING ON", "+OK", "GET b", "_")

	set.Move(source, target, moving)
	contains(t, consumer.Receive(), "MOVED 3300 "+target.Address())
	contains(t, reader.Receive(), "MOVED 3300 "+target.Address())
	contains(t, subscriber.Receive(), "sunsubscribe b 0")
	contains(t, cache.Receive(), "invalidate")
	expect(t, queuer, "EXEC", "-MOVED", "RPUSH c x", ":1")
	contains(t, staying.Receive(), "c x")

	set.Move(target, source, moving)
	expect(t, watcher, "MULTI", "+OK", "SET b 1", "+QUEUED", "EXEC", "*-1")
}

func TestASlowTargetCostsOnePauseAndNoError(t *testing.T) {
	set, source, target := start(t, shards.Options{})
	m := set.Plan(source, target, moving)
	g := stopAt(t, m, move.Mark)
	m.Begin()
	m.Arm()
	m.Order(instance.OrderHandOver)
	expect(t, source.Client(), "INCR b", ":1")
	g.pass <- true // the late answer must not hand over what lacks that write
	m.HandOver()
	expect(t, target.Client(), "INCR b", ":2")
}

func TestArrivingKeysExpireOnlyAtTheirSource(t *testing.T) {
	set, source, target := start(t, shards.Options{})
	expect(t, source.Client(), "DEBUG SET-ACTIVE-EXPIRE 0", "+OK", "SET b v PX 50", "+OK", "HSETEX {b}h PX 50 FIELDS 1 f v", ":1")
	m := set.Plan(source, target, moving)
	m.Begin()
	m.Arm()
	c := target.Client()
	expect(t, c, "SET a v PX 60", "+OK", "HSETEX {a}h PX 60 FIELDS 1 f v", ":1")
	c.AwaitInfo("keyspace", "db0", "")
	m.HandOver() // which compares the numbers of keys
	c.AwaitInfo("keyspace", "db0", "")
}

func TestEvictionSparesTheCopyThatAnUndoNeeds(t *testing.T) {
	for _, policy := range []string{"allkeys-lru", "allkeys-random", "volatile-ttl"} {
		t.Run(policy, func(t *testing.T) {
			set, source, target := start(t, shards.Options{Directives: []string{"--maxmemory-policy", policy}})
			c := source.Client()
			repeat(c, 100, "'set','{b}'..i,i,'ex',1000")
			repeat(c, 100, "'set','{c}'..i,i,'ex',2000")
			m := set.Plan(source, target, moving)
			g := stopAt(t, m, move.Take)
			m.Begin()
			m.Arm()
			g.reach(t, m)
			expect(t, c, "CONFIG SET maxmemory 1", "+OK")
			c.AwaitInfo("stats", "evicted_keys", "100")
			expect(t, c, "SET c v", "-OOM", "CONFIG SET maxmemory 0", "+OK")
			m.Undo()
			expect(t, c, "DBSIZE", ":100")
		})
	}
}

func TestMessagesReachAllShardsAfterAFailover(t *testing.T) {
	_, first, second := start(t, shards.Options{Replicas: 1, TLS: true, Password: "secret"})
	for round := range 2 {
		c := second.Client()
		c.Do("SUBSCRIBE", "news")
		for _, m := range first.Members {
			m.Client().Do("PUBLISH", "news", fmt.Sprint(m.Name, round))
			contains(t, c.Receive(), fmt.Sprint(m.Name, round))
		}
		second.Failover()
	}
}

func TestAFormerPrimaryDoesNotRedirectInACircle(t *testing.T) {
	_, s, _ := start(t, shards.Options{Replicas: 1})
	c := s.Replicas()[0].Client()
	expect(t, c, "GET b", "-MOVED 3300 "+s.Address(), "GET b", "-MOVED 3300 "+s.Address())
	c.AwaitClose()
	c = s.Client()
	expect(t, c, "INCR b", ":1")
	s.Switchover(s.Replicas()[0])
	expect(t, c, "INCR b", ":2")
}

// StackExchange.Redis reads a key before it sends READONLY.
func TestAReplicaKeepsAClientAfterOneRedirect(t *testing.T) {
	_, s, _ := start(t, shards.Options{Replicas: 1})
	expect(t, s.Replicas()[0].Client(), "GET b", "-MOVED 3300 "+s.Address(), "READONLY", "+OK", "GET b", "$-1")
}

// redis-rs sends READONLY on every connection.
func TestASwitchoverProxiesClientsThatHaveSentReadonly(t *testing.T) {
	_, s, _ := start(t, shards.Options{Replicas: 1})
	c := s.Client()
	expect(t, c, "READONLY", "+OK", "INCR b", ":1")
	s.Switchover(s.Replicas()[0])
	expect(t, c, "INCR b", ":2")
	contains(t, c.Text("CLIENT", "INFO"), "flags=r")
}

func TestClientsCannotMoveSlots(t *testing.T) {
	_, s, _ := start(t, shards.Options{Shards: 1})
	expect(t, s.Client(), "lockstep-ledger x", "-ERR unknown command", "lockstep-move {} x", "-ERR unknown command",
		"EVAL redis.call('lockstep-ledger','') 0", "-ERR Unknown Redis command", "REPLCONF lockstep-shard yes", "-NOPERM",
		"PSYNC ? -1", "-ERR Only the instances", "CLUSTER ADDSLOTS 1", "-ERR CLUSTER ADDSLOTS is not supported. The operator")
}

func TestARunningClusterBecomesAShard(t *testing.T) {
	set, s, _ := start(t, shards.Options{Unsharded: true, Replicas: 1})
	c, other := s.Client(), s.Client()
	repeat(c, 20000, "'set','key'..i,i")
	expect(t, other, "SELECT 1", "+OK", "SET k v", "+OK", "CLUSTER SLOTS", "-ERR This instance has cluster support disabled")
	_, err := s.Order(instance.SlotOrder{Action: instance.OrderAssign, Move: 1, Slots: "0-16383"})
	contains(t, err, "the others have 1 keys")
	expect(t, other, "DEL k", ":1")

	set.CountCrossSlot = true
	s.Assign("0-16383")
	expect(t, other, "SET k v", "-ERR This server has become a shard", "PUBLISH news x", ":0")
	expect(t, c, "MSET a 1 b 2", "+OK", "CLUSTER SLOTS", "*1", "SELECT 1", "-ERR", "MOVE a 1", "-ERR", "SWAPDB 0 1", "-ERR")
	expect(t, s.Replicas()[0].Client(), "GET key1", "$1")

	set.CountCrossSlot = false
	second := set.AddShard()
	expect(t, c, "MSET a 1 b 2", "-CROSSSLOT")
	set.Move(s, second, moving)
	if n := c.Do("DBSIZE").(int64) + second.Client().Do("DBSIZE").(int64); n != 20002 {
		t.Errorf("the shards have %d keys, want 20002", n)
	}
	replicasAgree(t, s, second)
	if d := s.Replicas()[0].Client().Info("stats")["unexpected_error_replies"]; d != "0" {
		t.Errorf("%q commands of the stream have failed", d)
	}
}

func TestAMetricShowsWhatASecondShardWouldBreak(t *testing.T) {
	port := fmt.Sprint(servertest.FreePort(t))
	set, s, _ := start(t, shards.Options{Shards: 1, Directives: []string{"--lockstep-http-port", port}})
	set.CountCrossSlot = true
	set.SendMap()
	expect(t, s.Client(), "MSET a 1 b 2", "+OK", "MSET b 1 {b}x 2", "+OK", "EVAL redis.call('get','a') 1 b", "$-1",
		"MULTI", "+OK", "INCR a", "+QUEUED", "INCR b", "+QUEUED", "EXEC", "*2")
	servertest.Until(t, "the commands are counted", func() error {
		answer, err := http.Get("http://127.0.0.1:" + port + "/metrics")
		if err != nil {
			return err
		}
		defer func() { _ = answer.Body.Close() }()
		text, _ := io.ReadAll(answer.Body)
		for _, name := range []string{"mset", "get", "exec"} {
			if line := fmt.Sprintf("lockstep_shard_cross_slot_commands_total{command=%q} 1\n", name); !strings.Contains(string(text), line) {
				return fmt.Errorf("%q is missing", line)
			}
		}
		return nil
	})
}
