// Package sharding tests servers with a fixed map of slots.
package sharding

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/shards"
)

func TestMain(m *testing.M) { servertest.Main(m) }

func TestNoEntryWritesAKeyOfAnotherShard(t *testing.T) {
	s := shards.Start(t, shards.Plain)
	c := s.Low.Client(t)
	for _, step := range []struct{ command, want string }{
		{"SET a v", "-MOVED 15495 " + s.High.Addr},
		{"MSET b v a v", "-CROSSSLOT"},
		{"BLMOVE b a LEFT LEFT 0", "-CROSSSLOT"},
		{"SORT b STORE a", "-CROSSSLOT"},
		{"MULTI", "+OK"}, {"SET a v", "-MOVED"}, {"EXEC", "-EXECABORT"},
		{"MULTI", "+OK"}, {"SET b v", "+QUEUED"}, {"SET c v", "+QUEUED"}, {"EXEC", "-CROSSSLOT"},
		{"MULTI", "+OK"}, {"SET b v", "+QUEUED"}, {"EXEC NX c", "-CROSSSLOT"}, {"MULTI", "+OK"}, {"EXEC NX a", "-MOVED"},
		{"EVAL redis.call('del','b')redis.call('set','a','v') 0", "-ERR Script attempted to access a non local key"},
		{"REPLICAOF NO ONE", "-ERR REPLICAOF not allowed in cluster mode. Slots and roles are fixed by lockstep-slots"},
		{"CLUSTER ADDSLOTS 15495", "-ERR CLUSTER ADDSLOTS is not supported. Slots and roles are fixed by lockstep-slots"},
		{"DBSIZE", ":0"},
	} {
		if got := c.Raw(strings.Fields(step.command)...); !strings.HasPrefix(got, step.want) {
			t.Errorf("%s: %q, want %q", step.command, got, step.want)
		}
	}
}

func TestEachSubscriberGetsEachMessageOnce(t *testing.T) {
	s := shards.Start(t, shards.Plain)
	s.Replica.Client(t).AwaitInfo("replication", "master_link_status", "up")
	all := []*servertest.Instance{s.Low, s.High, s.Replica}
	var subscribers []*servertest.Client
	for _, server := range all {
		c := server.Client(t)
		c.Do("SUBSCRIBE", "news")
		subscribers = append(subscribers, c)
	}
	for i, server := range slices.Concat(all, all) {
		server.Client(t).Do("PUBLISH", "news", fmt.Sprint(i))
		for _, c := range subscribers {
			if got, want := fmt.Sprint(c.Receive()), fmt.Sprintf("[message news %d]", i); got != want {
				t.Fatalf("got %s, want %s", got, want)
			}
		}
	}
}

func TestAShardServesWhileAnotherIsDown(t *testing.T) {
	s := shards.Start(t, shards.Plain)
	c := s.Low.Client(t)
	s.High.Stop(t)
	c.Must("OK", "SET", "b", "v")
	c.Do("PUBLISH", "news", "lost")
	servertest.Until(t, "the message is counted", func() error {
		if info := c.Text("CLUSTER", "INFO"); !strings.Contains(info, "publish_dropped:1\r") {
			return errors.New(info)
		}
		return nil
	})
	back := servertest.Start(t, "--port", fmt.Sprint(s.High.Port), "--lockstep-slots", s.Map).Client(t)
	servertest.Until(t, "messages arrive again", func() error {
		if c.Do("PUBLISH", "news", "m"); back.Info("commandstats")["cmdstat_publish"] == "" {
			return errors.New("none has")
		}
		return nil
	})
}

func TestAServerThatDoesNotFitItsMapDoesNotStart(t *testing.T) {
	whole := servertest.Start(t)
	whole.Client(t).Must("OK", "SET", "a", "v")
	whole.Client(t).Must("OK", "SAVE")
	whole.Stop(t)
	twoDatabases := servertest.Start(t)
	c := twoDatabases.Client(t)
	c.Must("OK", "SELECT", "1")
	c.Must("OK", "SET", "b", "v")
	c.Must("OK", "SAVE")
	twoDatabases.Stop(t)
	port, other := servertest.FreePort(t), fmt.Sprint(servertest.FreePort(t))
	halves := fmt.Sprintf("0-8191 127.0.0.1:%d 8192-16383 127.0.0.2:%[1]d", port)
	for want, directives := range map[string][]string{
		"slot 8192 has no server":           {"--lockstep-slots", "0-8191 127.0.0.1:" + other},
		"no address is that of this server": {"--lockstep-slots", "0-16383 127.0.0.1:" + other},
		"may be this server":                {"--lockstep-slots", halves, "--bind", "127.0.0.1 127.0.0.2"},
		"remove replicaof":                  {"--lockstep-slots", halves, "--replicaof", "127.0.0.1", other},
		"a shard has only database 0":       {"--lockstep-slots", halves, "--dir", twoDatabases.Dir},
		"it has keys in slot 15495":         {"--lockstep-slots", halves, "--dir", whole.Dir},
	} {
		if out, err := servertest.Command(t, port, directives...).CombinedOutput(); err == nil || !strings.Contains(string(out), want) {
			t.Errorf("want %q; got %v:\n%s", want, err, out)
		}
	}
	servertest.Start(t, "--dir", whole.Dir).Client(t).Must("v", "GET", "a")
}

func TestGoRedisWithPasswordAndTLS(t *testing.T) {
	ca, ctx := servertest.NewAuthority(t), t.Context()
	ca.Issue(t, "node")
	s := shards.Start(t, func(port string) []string {
		return append(ca.Directives("node", port), "--requirepass", "secret", "--masterauth", "secret")
	})
	c := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{s.Low.Addr}, Password: "secret", TLSConfig: ca.Config(t, "node")})
	defer c.Close()
	for i := range int64(100) {
		if got, err := c.IncrBy(ctx, fmt.Sprint("key", i), i).Result(); got != i || err != nil {
			t.Fatalf("key %d: %d, %v", i, got, err)
		}
	}
	if n, err := c.DBSize(ctx).Result(); n != 100 {
		t.Errorf("%d keys in all shards: %v", n, err)
	}
	subscriber := servertest.DialTLS(t, s.High.Addr, ca.Config(t, "node"))
	subscriber.Must("OK", "AUTH", "secret")
	subscriber.Do("SUBSCRIBE", "news")
	if err := c.Eval(ctx, "return redis.call('publish', 'news', 'm')", []string{"b"}).Err(); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(subscriber.Receive()); got != "[message news m]" {
		t.Errorf("the other shard's subscriber got %s", got)
	}
}
