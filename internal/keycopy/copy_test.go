package keycopy

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"sync"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

func TestMain(m *testing.M) { servertest.Main(m) }

func TestCopiesEverythingAndPrunesTheRest(t *testing.T) {
	from, to := servertest.Start(t), servertest.Start(t)
	source, target := from.Client(t), to.Client(t)
	for i := range 1000 {
		source.Do("SET", fmt.Sprint("key", i), fmt.Sprint(i))
	}
	source.Do("SET", "until", "v", "PXAT", "4102444800000")
	source.Do("FUNCTION", "LOAD", "#!lua name=work\nredis.register_function('f', function() return 1 end)")
	source.Do("SELECT", "3")
	source.Do("RPUSH", "list", "a", "b")
	target.Do("SET", "key1", "old")
	target.Do("SET", "gone", "v")
	target.Do("FUNCTION", "LOAD", "#!lua name=gone\nredis.register_function('g', function() return 1 end)")
	url := func(i *servertest.Instance) string { return fmt.Sprintf("redis://127.0.0.1:%d", i.Port) }
	done, err := copyAll(context.Background(), url(from), url(to), true)
	if err != nil || done.Copied != 1002 || done.Deleted != 1 || done.Compared != 1002 {
		t.Fatalf("%+v, %v", done, err)
	}
	for _, row := range [][2]string{
		{"DBSIZE", "1001"}, {"GET key1", "1"}, {"EXISTS gone", "0"}, {"FCALL f 0", "1"}, {"SELECT 3", "OK"}, {"LRANGE list 0 -1", "[a b]"},
	} {
		if got := fmt.Sprint(target.Do(strings.Fields(row[0])...)); got != row[1] {
			t.Errorf("%s: %s; want %s", row[0], got, row[1])
		}
	}
	target.Must("[]", "FUNCTION", "LIST", "LIBRARYNAME", "gone")
	target.Do("SELECT", "0")
	if at := target.Do("PEXPIRETIME", "until").(int64); at < 4102444795000 || at > 4102444805000 {
		t.Errorf("the key expires at %d", at)
	}
}

func TestNamesWhatTheTargetRefuses(t *testing.T) {
	from, to := servertest.Start(t), servertest.Start(t)
	from.Client(t).Do("SET", "k", "v")
	to.Client(t).Do("CONFIG", "SET", "maxmemory", "1")
	_, err := copyAll(context.Background(), fmt.Sprintf("redis://127.0.0.1:%d", from.Port), fmt.Sprintf("redis://127.0.0.1:%d", to.Port), false)
	if err == nil || !strings.Contains(err.Error(), `refused 1 keys, the first of them "k": OOM`) {
		t.Errorf("the error is %v", err)
	}
}

func TestCopiesWhatTheSourceDoesNotRefuse(t *testing.T) {
	from, to := servertest.Start(t), servertest.Start(t)
	source := from.Client(t)
	for _, key := range []string{"open1", "secret", "open2"} {
		source.Do("SET", key, "v")
	}
	source.Do("ACL", "SETUSER", "reader", "on", ">password", "+@all", "~open*")
	done, err := copyAll(context.Background(), fmt.Sprintf("redis://reader:password@127.0.0.1:%d", from.Port), fmt.Sprintf("redis://127.0.0.1:%d", to.Port), false)
	if err == nil || !strings.Contains(err.Error(), `the source refused 1 keys, the first of them "secret": NOPERM`) {
		t.Errorf("the error is %v", err)
	}
	if done.Copied != 2 {
		t.Errorf("%d keys were copied; want 2", done.Copied)
	}
}

// TestATargetThatRefusesTheConnectionHasCopiedNothing: every key counted as written.
func TestATargetThatRefusesTheConnectionHasCopiedNothing(t *testing.T) {
	from := servertest.Start(t)
	source := from.Client(t)
	source.Do("SELECT", "3")
	source.Do("SET", "k", "v")
	port := fmt.Sprint(servertest.FreePort(t))
	for want, directives := range map[string][]string{
		"WRONGPASS":              {"--requirepass", "another"},
		"databases to 4 or more": {"--requirepass", "password", "--databases", "2"},
		"MOVE the keys there":    {"--requirepass", "password", "--port", port, "--lockstep-slots", "0-16383 127.0.0.1:" + port},
	} {
		to := servertest.Start(t, directives...)
		done, err := copyAll(context.Background(), fmt.Sprintf("redis://127.0.0.1:%d", from.Port), fmt.Sprintf("redis://:password@127.0.0.1:%d", to.Port), false)
		if done.Copied != 0 || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%d keys were copied, and the error is %v; want none, and %s", done.Copied, err, want)
		}
	}
}

// TestADatabaseInTheURLIsRefused: it was ignored, and -prune emptied the other databases of the target.
func TestADatabaseInTheURLIsRefused(t *testing.T) {
	for address, refused := range map[string]bool{
		"redis://old/3": true, "redis://old/0": true, "rediss://old?db=3": true, "unix:///run/redis.sock?db=3": true,
		"redis://old": false, "redis://old/": false, "unix:///run/redis.sock": false,
	} {
		if _, err := parseAddress(address); (err != nil) != refused {
			t.Errorf("%s: the error is %v", address, err)
		}
	}
}

func copyAll(ctx context.Context, from, to string, prune bool) (Result, error) {
	return Run(ctx, Options{From: from, To: to, Replace: prune, Prune: prune})
}

func fill(c *servertest.Client, keys, bytes int) {
	for i := range keys {
		c.Do("SET", fmt.Sprint("key", i), strings.Repeat("v", bytes))
	}
}

func succeeds(t *testing.T, o Options) Result {
	t.Helper()
	done, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	return done
}

func fails(t *testing.T, o Options, want string) {
	t.Helper()
	if _, err := Run(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("the error is %v; want %q", err, want)
	}
}

func TestTimesThatMeanNeverArrive(t *testing.T) {
	from, to := servertest.Start(t), servertest.Start(t)
	times := []int64{11798407986, 253402300799, 20245152061, math.MaxInt64 / 1000}
	for _, at := range times {
		from.Client(t).Must("OK", "SET", fmt.Sprint(at), "v", "EXAT", fmt.Sprint(at))
	}
	succeeds(t, Options{From: "valkey://" + from.Addr, To: to.Addr})
	for _, at := range times {
		if got := to.Client(t).Do("EXPIRETIME", fmt.Sprint(at)).(int64); got < at-300 || got > at+300 {
			t.Errorf("%d has become %d", at, got)
		}
	}
}

func TestEvictionsAreAFailure(t *testing.T) {
	from, to := servertest.Start(t), servertest.StartProcess(t, "--maxmemory", "8mb", "--maxmemory-policy", "allkeys-lru")
	fill(from.Client(t), 200, 100_000)
	fails(t, Options{From: from.Addr, To: to.Addr}, "has evicted")
	to.Client(t).Must("OK", "ACL", "SETUSER", "default", "-info")
	fails(t, Options{From: from.Addr, To: to.Addr, Replace: true}, "the target does not have it")
}

func TestAReplicaWithoutDataPrunesNothing(t *testing.T) {
	to := servertest.Start(t, "--requirepass", "a/b")
	from := servertest.Start(t, "--replicaof", "127.0.0.1", fmt.Sprint(to.Port), "--replica-serve-stale-data", "yes") // as in Redis
	target := to.Client(t)
	target.Must("OK", "AUTH", "a/b")
	fill(target, 1, 1)
	o := Options{From: from.Addr, To: to.Addr, ToPassword: "a/b", Replace: true, Prune: true, Confirm: yes}
	fails(t, o, "no copy of its primary")
	from.Client(t).Must("OK", "ACL", "SETUSER", "default", "-info")
	fails(t, o, "nothing is pruned")
	target.Must("1", "DBSIZE")
}

func TestACopyOfAReplicaThatHasLostItsPrimaryIsNotKnownToBeWhole(t *testing.T) {
	primary := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	fill(primary.Client(t), 1, 1)
	from := servertest.Start(t, "--replicaof", "127.0.0.1", fmt.Sprint(primary.Port), "--replica-serve-stale-data", "yes")
	from.Client(t).AwaitInfo("replication", "master_link_status", "up")
	primary.Stop(t)
	from.Client(t).AwaitInfo("replication", "master_link_status", "down")
	fails(t, Options{From: from.Addr, To: servertest.Start(t).Addr}, "has lost its primary")
	succeeds(t, Options{From: from.Addr, To: servertest.Start(t).Addr, BestEffort: true})
}

func TestACopyFromTheNewestRedisDropsNoProtectionUnnoticed(t *testing.T) {
	from := servertest.StartBinary(t, rig.Peer(t, "redis812"))
	from.Client(t).Must("OK", "SET", "precious", "1")
	succeeds(t, Options{From: from.Addr, To: servertest.Start(t).Addr})
	from.Client(t).Must("1", "BLESS", "SET", "precious", "NO-EVICT")
	fails(t, Options{From: from.Addr, To: servertest.Start(t).Addr}, "BLESS protects 1 keys")
}

func TestTheComparisonTellsLossFromNewWrites(t *testing.T) {
	from, to := servertest.Start(t), servertest.Start(t)
	source, target := from.Client(t), to.Client(t)
	fill(source, 1, 1)
	meanwhile := func(c *servertest.Client, prune bool, command ...string) Options {
		return Options{From: from.Addr, To: to.Addr, Replace: true, Prune: prune, Progress: func(Result) { c.Do(command...) }}
	}
	fails(t, meanwhile(target, false, "APPEND", "key0", "x"), "of length")
	fails(t, meanwhile(target, false, "EXPIRE", "key0", "999"), "PTTL")
	fails(t, meanwhile(source, true, "APPEND", "key0", "x"), "stop them")
	rehearsal := meanwhile(source, false, "APPEND", "key0", "x")
	fails(t, rehearsal, "-best-effort")
	rehearsal.BestEffort = true
	if done := succeeds(t, rehearsal); len(done.Warnings) != 1 {
		t.Errorf("%+v", done)
	}
}

func TestValuesAreComparedWhateverTheirEncoding(t *testing.T) {
	from := servertest.StartRedis(t, "--hash-max-listpack-entries", "0", "--zset-max-listpack-entries", "0", "--set-max-intset-entries", "0", "--list-max-listpack-size", "1")
	source, o := from.Client(t), Options{From: from.Addr, To: servertest.Start(t).Addr, Replace: true, Prune: true}
	run := func(commands string) {
		for command := range strings.SplitSeq(commands, ";") {
			source.Do(strings.Fields(command)...)
		}
	}
	run("ACL SETUSER default -info; SET n 1000000; RPUSH l a b; SADD s 1 2 3; HSET h a 1 b 2; ZADD z -0 a 0.1 b; XADD x 1 f v; XGROUP CREATE x g 0")
	for _, change := range []string{"INCR n", "LMOVE l l LEFT RIGHT", "SREM s 1; SADD s 4", "HSET h a 2 b 1", "ZINCRBY z 1 b", "XREADGROUP GROUP g c STREAMS x >", "XACK x g 1"} {
		o.Progress = nil
		if done := succeeds(t, o); done.Compared != 6 {
			t.Errorf("%+v", done)
		}
		once := sync.OnceFunc(func() { run(change) })
		o.Progress = func(Result) { once() }
		fails(t, o, "another value")
	}
}

func TestAnyKnownWriteFailsACopyThatPrunes(t *testing.T) {
	from := servertest.Start(t)
	source := from.Client(t)
	fill(source, 1, 1)
	fails(t, Options{From: from.Addr, To: servertest.Start(t).Addr, Prune: true, Progress: func(Result) { fill(source, 1, 1) }}, "stop them")
}

func TestAValueThatClosesTheConnectionIsNamedAndTheRestCopied(t *testing.T) {
	from := servertest.Start(t, "--rdbcompression", "no")
	fill(from.Client(t), 8, 1)
	from.Client(t).Must("1", "RPUSH", "large", strings.Repeat("v", 3<<20))
	for _, limit := range []string{"--proto-max-bulk-len", "--client-query-buffer-limit"} {
		to := servertest.Start(t, limit, "1mb")
		fails(t, Options{From: from.Addr, To: to.Addr}, `the target refused 1 keys, the first of them "large"`)
		to.Client(t).Must("8", "DBSIZE")
	}
}

func TestFewRightsSufficeAndMemoryStaysBounded(t *testing.T) {
	from := servertest.Start(t, "--rdbcompression", "no")
	source := from.Client(t)
	fill(source, 30, 100_000)
	source.Must("1", "MOVE", "key0", "5")
	for rules, want := range map[string]int64{"+@read +info +select": 30, "+scan +dump +pttl +select": 30, "+scan +dump +pttl": 29} {
		source.Must("OK", strings.Fields("ACL SETUSER u reset on >p ~* "+rules)...)
		const limit = 500_000
		var before int64
		o := Options{From: "redis://u:p@" + from.Addr, To: servertest.Start(t).Addr, BatchBytes: limit, Replace: true}
		o.BestEffort = !strings.Contains(rules, "+info") // without INFO, function libraries may be hidden
		if o.BestEffort {
			fails(t, Options{From: o.From, To: o.To}, "-best-effort")
		}
		o.Progress = func(r Result) {
			if r.Bytes-before > limit {
				t.Errorf("%s: %d bytes at once", rules, r.Bytes-before)
			}
			before = r.Bytes
		}
		done := succeeds(t, o)
		if done.Compared != want || strings.Contains(fmt.Sprint(done.Warnings), "only database 0") != (want < 30) {
			t.Errorf("%s: %+v", rules, done)
		}
	}
}

func TestAllShardsOfAClusterAreCopied(t *testing.T) {
	var shards []*servertest.Client
	var from string
	for _, slots := range [][2]string{{"0", "4999"}, {"5000", "9999"}, {"10000", "16383"}} {
		bus := fmt.Sprint(servertest.FreePort(t))
		node := servertest.StartRedis(t, "--cluster-enabled", "yes", "--cluster-port", bus)
		for _, other := range shards {
			other.Must("OK", "CLUSTER", "MEET", "127.0.0.1", fmt.Sprint(node.Port), bus)
		}
		from, shards = node.Addr, append(shards, node.Client(t))
		node.Client(t).Must("OK", "CLUSTER", "ADDSLOTSRANGE", slots[0], slots[1])
	}
	for _, shard := range shards {
		servertest.Until(t, "the cluster has formed", func() error {
			if state := shard.Text("CLUSTER", "INFO"); !strings.Contains(state, "cluster_state:ok") {
				return errors.New(state)
			}
			return nil
		})
		fill(shard, 900, 1) // it takes those of its slots
	}
	to := servertest.Start(t)
	target := to.Client(t)
	fill(target, 950, 2)
	done := succeeds(t, Options{From: from, To: to.Addr, Replace: true, Prune: true})
	if done.Expected != 900 || done.Compared != 900 || done.Deleted != 50 {
		t.Errorf("%+v", done)
	}
	fails(t, Options{From: from, To: to.Addr, Replace: true, Progress: func(Result) {
		for _, shard := range shards {
			shard.Must("OK", "CLUSTER", "SETSLOT", "16383", "NODE", shards[0].Text("CLUSTER", "MYID"))
		}
	}}, "slots of the source have moved")
	shards[2].Must("OK", "ACL", "SETUSER", "default", "-cluster", "-info")
	fails(t, Options{From: from, To: to.Addr}, "one of several shards")
	succeeds(t, Options{From: from, To: to.Addr, Replace: true, Prune: true, SingleShard: true})
	target.Must("900", "DBSIZE")
}

func FuzzAPasswordIsNeverShown(f *testing.F) {
	for _, password := range []string{"abc/def+g==", "123/4", "12#a", "1?a", "a^b", "100%", "a@b", "a@b/c"} {
		f.Add(password)
	}
	f.Fuzz(func(t *testing.T, password string) {
		options, err := parseAddress("redis://:" + password + "@old:1")
		if err == nil && options.Addr != "old:1" || err != nil && !errors.Is(err, errAddress) {
			t.Errorf("%q gives %+v, %v", password, options, err)
		}
	})
}
