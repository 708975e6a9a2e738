package managed

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

const mebibyte = 1 << 20

// heldBack matches the line of such a client in CLIENT LIST.
var heldBack = regexp.MustCompile(` flags=x?b`)

// declareMemory sets maxmemory and says how far it can still grow, both in MiB. more are further lines of the file.
func (m *member) declareMemory(maxmemory, reachable int64, more ...string) {
	m.t.Helper()
	st := m.newStatus()
	request := instance.ConfigRequest{Epoch: st.Epoch, BootID: st.BootID, StatusSeq: st.Seq, ReachableMaxBytes: reachable * mebibyte,
		File: fmt.Sprintf("maxmemory %dmb\n%s\n", maxmemory, strings.Join(more, "\n"))}
	st, err := m.api.Configure(m.ctx(), request)
	if instance.CodeOf(err) == instance.CodeBusy { // a large write that the new memory has released runs before the answer
		st, err = m.until("the configuration is applied", func(st *instance.Status) bool { return st.Config.Reflects(request) }), nil
	}
	if st = m.must(st, err); !st.Config.Reflects(request) || st.Config.Error != "" {
		m.t.Fatalf("the configuration is %+v after %+v", st.Config, request)
	}
}

// fillUp brings a primary above a maxmemory of 8 MiB with one write, of the key "ballast".
func (m *member) fillUp(reachable int64, more ...string) *servertest.Client {
	m.t.Helper()
	m.declareMemory(8, reachable, more...)
	client := m.Client(m.t)
	client.Must("OK", "SET", "small", "value")
	client.Must(strconv.Itoa(9*mebibyte), "SETRANGE", "ballast", strconv.Itoa(9*mebibyte-1), "x")
	return client
}

// sendHeld sends requests on a new connection, and returns when the server holds back the one named last.
func (m *member) sendHeld(last string, requests ...[]string) *servertest.Client {
	m.t.Helper()
	client, observer := m.Client(m.t), m.Client(m.t)
	id := client.Text("CLIENT", "ID")
	for _, request := range requests {
		client.Send(request...)
	}
	servertest.Until(m.t, last+" is held back", func() error {
		if line := observer.Text("CLIENT", "LIST", "ID", id); !heldBack.MatchString(line) || !strings.Contains(line, " cmd="+last+" ") {
			return fmt.Errorf("the client is %s", line)
		}
		return nil
	})
	return client
}

func expectReplies(t *testing.T, client *servertest.Client, want ...string) {
	t.Helper()
	for _, prefix := range want {
		if got := fmt.Sprint(client.Receive()); !strings.HasPrefix(got, prefix) {
			t.Errorf("got %q, want %q", got, prefix)
		}
	}
}

func TestBelowTheCeilingWritersWaitAndAllElseGoesOn(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"maxmemory-policy noeviction", "maxmemory-policy allkeys-lru"} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, longLease)
			primary, replica := c.start("demo-1"), c.start("demo-2")
			primary.lead(replica)
			const write = "return redis.call('SET', KEYS[1], 1)"
			queuedEarly := primary.Client(t)
			queuedEarly.Must("OK", "MULTI")
			queuedEarly.Must("QUEUED", "SET", "early", "1")
			client := primary.fillUp(64, policy)

			queuedEarly.Send("EXEC")
			plain := primary.sendHeld("set", []string{"SET", "plain", "1"})
			transaction := primary.sendHeld("incr", []string{"MULTI"}, []string{"INCR", "counter"}, []string{"EXEC"})
			script := primary.sendHeld("eval", []string{"EVAL", write, "1", "script"})
			flagged := primary.sendHeld("eval", []string{"EVAL", "#!lua\n" + write, "1", "flagged"})
			st := primary.until("writes are delayed", func(st *instance.Status) bool { return st.Memory.WritesDelayed })
			if st.Refusal != nil {
				t.Errorf("the status reports a refusal: %+v", st.Refusal)
			}

			client.Must("value", "GET", "small")
			client.Must("value", "EVAL_RO", "return redis.call('GET', KEYS[1])", "1", "small")
			client.Must("0", "PFCOUNT", "none")
			client.Must("0", "PUBLISH", "channel", "message")
			client.Must("1", "DEL", "small")
			client.Must("1", "WAIT", "1", "0")
			client.Must("1", "DBSIZE")

			primary.declareMemory(16, 64, policy)
			expectReplies(t, queuedEarly, "[OK]")
			expectReplies(t, plain, "OK")
			expectReplies(t, transaction, "OK", "QUEUED", "[1]")
			expectReplies(t, script, "OK")
			expectReplies(t, flagged, "OK")
			client.Must("6", "DBSIZE")
			if stats := client.Info("stats"); stats["evicted_keys"] != "0" || stats["lockstep_growth_wait_ms"] == "0" {
				t.Errorf("%s keys were evicted, and writes waited for %s ms", stats["evicted_keys"], stats["lockstep_growth_wait_ms"])
			}
		})
	}
}

// Every script without a shebang waited, so a lock expired under the holder that was renewing it.
func TestAScriptWaitsOnlyWhereAFullServerWouldRefuseIt(t *testing.T) {
	t.Parallel()
	primary := newCluster(t, longLease).start("demo-1")
	primary.lead()
	primary.Client(t).Must("OK", "SET", "lock", "me", "EX", "600")
	client, subscriber := primary.fillUp(64), primary.Client(t)
	subscriber.Do("SUBSCRIBE", "news")
	const renew = "if redis.call('GET', 'lock') == 'me' then return redis.call('EXPIRE', 'lock', 900) end"
	const count = "return redis.call('INCR', KEYS[1])"

	var waiting []*servertest.Client
	for n, script := range []string{
		"redis.call('GET', 'small') " + count,
		"local reply = redis.pcall('INCR', KEYS[1]) if type(reply) == 'table' then redis.call('DEL', 'lock') end return reply",
		"local ok, n = pcall(redis.call, 'INCR', KEYS[1]) if not ok then redis.call('DEL', 'lock') end return n",
		"return select(2, coroutine.resume(coroutine.create(function() " + count + " end)))",
	} {
		waiting = append(waiting, primary.sendHeld("eval", []string{"EVAL", script, "1", fmt.Sprint("waits", n)}, []string{"PING"}))
	}
	client.Must("1", "EVAL", renew, "0")
	doAll(t, client, "MULTI")
	client.Must("QUEUED", "EVAL", renew, "0")
	client.Must("[1]", "EXEC")
	client.Must("1", "EVAL", "redis.call('DEL', 'small') "+count, "1", "has written")
	client.Must("1", "EVAL", "redis.call('PUBLISH', 'news', 'once') "+count, "1", "has published")

	// Scripts that cannot wait any more must not fill the container. That holds up no other script.
	const addMebibyte = "redis.call('DEL', 'none') return redis.call('SETRANGE', KEYS[1], 2^20 - 1, 'x')"
	client.Must("1048576", "EVAL", addMebibyte, "1", "first")
	overdrawing := primary.sendHeld("eval", []string{"EVAL", addMebibyte, "1", "second"})
	client.Must("1", "EVAL", renew, "0")
	client.Must("1", "EVAL", renew+" -- new, as after a failover", "0")
	client.Must("me", "EVAL", "return redis.call('GET', 'lock')", "0")
	client.Must("1", "EVAL", "if redis.call('GET', 'lock') == 'me' then return redis.call('DEL', 'lock') end", "0")

	primary.declareMemory(16, 64)
	for _, writer := range waiting {
		expectReplies(t, writer, "1", "PONG")
	}
	expectReplies(t, overdrawing, "1048576")
	client.Must("1", "PUBLISH", "news", "end")
	expectReplies(t, subscriber, "[message news once]", "[message news end]")
}

// A client that generates its scripts never sends one again, so no script could be known to add data.
func TestGeneratedScriptsDoNotFillAFullPrimary(t *testing.T) {
	t.Parallel()
	for valueBytes, waits := range map[int]string{10_000: "k70", mebibyte / 2: "k4"} {
		primary := newCluster(t, longLease).start("demo-1")
		primary.lead()
		primary.Client(t).Must("OK", "SET", "lock", "me")
		client := primary.fillUp(64)
		var scripts [][]string
		for n := range 100 {
			script := fmt.Sprintf("redis.call('DEL', 'none') redis.call('SETRANGE', 'k%d', %d, 'x')", n, valueBytes)
			scripts = append(scripts, []string{"EVAL", script, "0"})
		}
		primary.sendHeld("eval", scripts...)
		client.Must("0", "EXISTS", waits)
		client.Must("1", "EVAL", "if redis.call('GET', 'lock') == 'me' then return redis.call('DEL', 'lock') end", "0")
	}
}

// Each deletion had all waiting scripts run again, up to their first write.
func TestAWaitingScriptBeginsAgainOnlyWhenThereIsRoom(t *testing.T) {
	t.Parallel()
	const waiters, deletions = 20, 5
	primary := newCluster(t, longLease).start("demo-1")
	primary.lead()
	primary.declareMemory(8, 64)
	client := primary.Client(t)
	const fill = "redis.call('STRLEN', 'small') return redis.call('SETRANGE', 'ballast', 9 * 2^20, 'x')"
	client.Do("EVAL", fill, "0")
	var waiting []*servertest.Client
	for range waiters {
		waiting = append(waiting, primary.sendHeld("eval", []string{"EVAL", fill, "0"}))
	}
	client.Must("OK", "CONFIG", "RESETSTAT")
	for _, first := range waiting[:deletions] {
		client.Must("1", "DEL", "ballast")
		expectReplies(t, first, "9437185")
	}
	if runs := client.Info("commandstats")["cmdstat_strlen"]; !strings.HasPrefix(runs, fmt.Sprintf("calls=%d,", deletions)) {
		t.Errorf("for %d scripts that have ended, the first call has %s", deletions, runs)
	}
}

// The payload was refused although the cluster could grow, and nothing asked for the growth.
func TestAPayloadAboveMaxmemoryWaitsIfItFitsTheCeiling(t *testing.T) {
	t.Parallel()
	source := servertest.StartRedis(t).Client(t)
	dumpOf := func(mebibytes int) string {
		source.Do("SETRANGE", "value", strconv.Itoa(mebibytes*mebibyte-1), "x")
		return source.Text("DUMP", "value")
	}
	primary := newCluster(t, longLease).start("demo-1")
	primary.lead()
	primary.declareMemory(8, 32)
	writer, client := primary.sendHeld("restore", []string{"RESTORE", "value", "0", dumpOf(20)}), primary.Client(t)
	primary.until("the value is wanted", func(st *instance.Status) bool { return st.Memory.WantedBytes == 20*mebibyte })
	client.Must("OK", "SET", "other", "write")
	if reply := fmt.Sprint(client.Do("RESTORE", "beyond", "0", dumpOf(33))); !strings.Contains(reply, "would expand") {
		t.Errorf("a payload beyond the ceiling: %.100s", reply)
	}
	primary.declareMemory(16, 32)
	client.Must("0", "EXISTS", "value")
	primary.declareMemory(24, 32)
	expectReplies(t, writer, "OK")
	client.Must(strconv.Itoa(20*mebibyte), "STRLEN", "value")
}

func TestAPayloadOfAnyTypeWaitsForGrowth(t *testing.T) {
	t.Parallel()
	source := servertest.Start(t).Client(t)
	for kind, add := range map[string]string{
		"list": "'RPUSH', KEYS[1], v", "set": "'SADD', KEYS[1], v", "sorted set": "'ZADD', KEYS[1], i, v",
		"hash": "'HSET', KEYS[1], i, v", "stream": "'XADD', KEYS[1], '*', 'f', v",
	} {
		source.Do("EVAL", "for i = 1, 12000 do local v = string.rep('v', 2000) .. i redis.call("+add+") end", "1", kind)
		payload := source.Text("DUMP", kind)
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			primary := newCluster(t, longLease).start("demo-1")
			primary.lead()
			primary.declareMemory(16, 64)
			writer := primary.sendHeld("restore", []string{"RESTORE", "value", "0", payload})
			primary.declareMemory(64, 64)
			expectReplies(t, writer, "OK")
		})
	}
}

func TestWhatEndsTheWaitForGrowth(t *testing.T) {
	t.Parallel()
	const cache = "maxmemory-policy allkeys-lru"
	for _, tt := range []struct {
		name, policy string
		event        func(primary, replica *member)
		reply        string
	}{
		{"a deletion", "", func(m, _ *member) { m.Client(m.t).Must("1", "DEL", "ballast") }, "OK"},
		{"expiry", "", func(m, _ *member) { m.Client(m.t).Must("1", "PEXPIRE", "ballast", "1") }, "OK"},
		{"growth cannot go on", "", func(m, _ *member) { m.declareMemory(8, 0) }, "OOM"},
		{"a cache cannot grow", cache, func(m, _ *member) { m.declareMemory(8, 0, cache) }, "OK"},
		{"the last step is too small", "", func(m, _ *member) { m.declareMemory(9, 9) }, "OOM"},
		{"a client sets maxmemory", "", func(m, _ *member) { m.Client(m.t).Must("OK", "CONFIG", "SET", "maxmemory", "7mb") }, "OOM"},
		{"a failover", "", func(m, _ *member) { m.fence(2) }, "READONLY"},
		{"a switchover takes the write to the successor", "", func(m, successor *member) {
			successor.caughtUp(m)
			changePrimary(m, successor)
		}, "OK"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, longLease)
			primary, replica := c.start("demo-1"), c.start("demo-2")
			primary.lead(replica)
			primary.fillUp(64, tt.policy)
			writer := primary.sendHeld("set", []string{"SET", "key", "value"})
			tt.event(primary, replica)
			expectReplies(t, writer, tt.reply)
		})
	}
}

// Together the writers send far more than maxmemory-clients, so their requests have to wait in their sockets.
func TestWaitingWritersAreNotEvictedForTheirInput(t *testing.T) {
	t.Parallel()
	const writers, bytesEach, clientLimit = 64, mebibyte, "maxmemory-clients 8mb"
	for _, valueSize := range []int{1 << 10, bytesEach / 2} {
		t.Run(fmt.Sprintf("values of %d bytes", valueSize), func(t *testing.T) {
			primary := newCluster(t, longLease).start("demo-1")
			primary.lead()
			observer := primary.fillUp(64, clientLimit)
			requests := bytesEach / valueSize
			pipeline := bytes.Repeat(servertest.Request("SET", "key", strings.Repeat("v", valueSize)), requests)
			observer.AwaitInfo("stats", "lockstep_growth_waiting", "1")

			var sending sync.WaitGroup
			defer sending.Wait()
			var clients []*servertest.Client
			for range writers {
				client := primary.Client(t)
				defer client.Close()
				clients = append(clients, client)
				sending.Go(func() { _, _ = client.Conn().Write(pipeline) }) // a failure shows in the replies
				servertest.Until(t, "the writer waits", func() error {
					if held := len(heldBack.FindAllString(observer.Text("CLIENT", "LIST"), -1)); held != len(clients) {
						evicted := observer.Info("stats")["evicted_clients"]
						return fmt.Errorf("%d of %d wait, and %s were evicted", held, len(clients), evicted)
					}
					return nil
				})
			}
			primary.declareMemory(64, 64, "maxmemory-clients 64mb") // now all of them send at once
			for _, client := range clients {
				for range requests {
					expectReplies(t, client, "OK")
				}
			}
		})
	}
}
