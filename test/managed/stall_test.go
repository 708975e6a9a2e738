package managed

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// What clients see while the replicas of a primary in quorum mode stand still.

// impatientPair is a pair whose primary soon takes its replica for silent. As the only member it needs no lease.
func impatientPair(t *testing.T) (primary, replica *member) {
	t.Helper()
	c := newCluster(t, shortLease)
	primary, replica = c.start("demo-1"), c.startProcess("demo-2")
	primary.promoteSync(1, 1, 1, replica)
	replica.follow(1, primary)
	replica.connected()
	return primary, replica
}

func (m *member) awaitRefusal() {
	m.t.Helper()
	m.until("it refuses writes for want of replicas", func(st *instance.Status) bool {
		return st.Sync.Stuck && st.Refusal != nil && st.Refusal.Reason == instance.RefusesReplicas
	})
}

// send sends requests, which semicolons separate, on a new connection.
func (m *member) send(requests string) *servertest.Client {
	c := m.Client(m.t)
	c.Write([]byte(strings.ReplaceAll(requests, "; ", "\r\n") + "\r\n"))
	return c
}

// receives checks that the next replies begin as wanted.
func receives(t *testing.T, c *servertest.Client, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if reply, err := c.Read(); err != nil || !strings.HasPrefix(fmt.Sprint(reply), want) {
			t.Fatalf("got %.200v, %v; want %s", reply, err, want)
		}
	}
}

func TestACommandThatHasRunGetsItsReplyAfterAStall(t *testing.T) {
	t.Parallel()
	primary, replica := impatientPair(t)
	primary.Client(t).Must("2", "RPUSH", "jobs", "second", "first")
	replica.freeze()
	worker := primary.send("BRPOP jobs 0")
	primary.awaitRefusal()
	receives(t, primary.send("SET key value"), "NOREPLICAS")
	nextWorker := primary.send("BRPOP jobs 0")
	primary.Client(t).AwaitBlocked(1)
	worker.Send("SET", "key", "value")

	replica.Signal(t, syscall.SIGCONT)
	receives(t, worker, "[jobs first]")
	receives(t, nextWorker, "[jobs second]")
	receives(t, primary.send("SET key value"), "OK")
}

func TestAReplyOutlastsAStallThatEndsTheLease(t *testing.T) {
	t.Parallel()
	primary, replica := pair(t, 1000)
	stop := primary.keepGranting(1, 1000)
	primary.Client(t).Must("1", "RPUSH", "jobs", "job")
	replica.freeze()
	worker := primary.send("RPOP jobs")
	primary.awaitWaiting(1)
	stop()
	primary.verdict(instance.WritesLeaseExpired)
	worker.Send("PING")
	primary.until("the replica counts as silent", func(st *instance.Status) bool { return st.Sync.Stuck })
	replica.Signal(t, syscall.SIGCONT)
	receives(t, worker, "job", "PONG")
}

func TestRetriesDoNotRunBehindAWriteThatWaitsLong(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2000)
	primary, replica := c.start("demo-1"), c.startProcess("demo-2")
	primary.promoteSync(1, 1, 1, replica)
	replica.follow(1, primary)
	replica.connected()
	replica.freeze()
	first := primary.send("RPUSH jobs one")
	primary.until("writers wait", func(st *instance.Status) bool { return st.Pacing.HeldMillis > 0 })
	admin, retry := primary.Client(t), primary.send("RPUSH jobs one")
	admin.AwaitBlocked(1)
	admin.Must("0", "PUBLISH", "channel", "message")
	admin.Must("0", "EVAL", "return redis.call('EXISTS', 'other')", "0")
	const push = `EVAL "return redis.call('RPUSH', 'jobs', 'two')" 0`
	impatient, patient := primary.send(push), primary.send(push)
	admin.AwaitBlocked(3)
	retry.Close()
	impatient.Close()
	admin.AwaitInfo("stats", "lockstep_dropped_requests", "2")
	replica.Signal(t, syscall.SIGCONT)
	receives(t, first, "1")
	receives(t, patient, "2")
	admin.Must("2", "LLEN", "jobs")
}

func TestAReadWaitsOnlyForWritesToItsOwnKeys(t *testing.T) {
	t.Parallel()
	const keys = 20_000 // as many are written, so a small table of hashes would mix them up
	primary, replica := pair(t, longLease)
	reader := primary.Client(t)
	doAll(t, reader, "DEBUG SET-ACTIVE-EXPIRE 0; SET lasting value; SET lazy value PX 1; SET active value PX 1")
	replica.freeze()
	write, read := []string{"MSET"}, []string{"EXISTS"}
	for i := range keys {
		write, read = append(write, fmt.Sprint("written:", i), "value"), append(read, fmt.Sprint("other:", i))
	}
	primary.Client(t).Send(write...)
	primary.send("SELECT 1; SET lasting other")
	primary.awaitWaiting(2)
	reader.Must("0", read...)
	reader.Must("value", "GET", "lasting")
	reader.Must("0", "EVAL_RO", "return redis.call('EXISTS', 'lazy')", "0")
	reader.Must("OK", "DEBUG", "SET-ACTIVE-EXPIRE", "1")
	reader.AwaitInfo("stats", "expired_keys", "2")
	reader.Must("0", "EXISTS", "lazy", "active")
	primary.unanswered(primary.Client(t), "GET written:0")
	primary.unanswered(primary.Client(t), "COPY lasting lasting DB 1")
}

func TestAReadThatCannotBeAnsweredGetsAnErrorAndKeepsItsConnection(t *testing.T) {
	t.Parallel()
	primary, replica := impatientPair(t)
	large := strings.Repeat("v", 64<<10) // is sent from the keyspace, and not copied
	primary.Client(t).Must("OK", "MSET", "old", "value", "large", large)
	replica.freeze()
	primary.send(`EVAL "redis.call('XADD','stream','*','f','v') redis.call('MSET','new','value','larger',string.rep('r',65536))" 0`)
	primary.awaitWaiting(1)
	reader := primary.send("GET large; GET new; PING; GET larger; GET large; MULTI; GET new; EXEC; DBSIZE; GET old")
	receives(t, reader, large, "NOREPLICAS", "PONG", "NOREPLICAS", large, "OK", "QUEUED", "NOREPLICAS", "NOREPLICAS", "value")
	for _, read := range []string{"GET new", "SCAN 0", "KEYS *", `EVAL "return redis.call('GET','new')" 0`, "XREAD BLOCK 0 STREAMS new 0"} {
		reader.Write([]byte("GET old\r\n" + read + "\r\nGET old\r\n"))
		receives(t, reader, "value", "NOREPLICAS", "value")
	}
	receives(t, primary.send("XREAD BLOCK 0 STREAMS stream $; GET old"), "NOREPLICAS", "value")
	receives(t, primary.send("MULTI; GET new; EXEC; GET old"), "OK", "QUEUED", "NOREPLICAS", "value")
	replica.Signal(t, syscall.SIGCONT)
	primary.awaitWaiting(0)
	reader.Must("value", "GET", "new")
}

func TestAPrimaryThatNoReplicaFollowsRefusesReadsOfWhatItTookOver(t *testing.T) {
	t.Parallel()
	c := newCluster(t, shortLease)
	primary, absent := c.start("demo-1"), c.start("demo-2")
	primary.promote(1, 1)
	primary.Client(t).Must("OK", "SET", "key", "value")
	primary.promoteSync(2, 1, 1, absent)
	primary.awaitRefusal() // before any client has had to wait
	receives(t, primary.send("GET key; PING"), "NOREPLICAS", "PONG")
}

func TestNoPushTellsOfAWriteBeforeItIsSafe(t *testing.T) {
	t.Parallel()
	const publish = `redis.call('PUBLISH','channel','key')`
	for name, test := range map[string]struct{ listen, write string }{
		"a message behind a write":       {"SUBSCRIBE channel", "SET key new; PUBLISH channel key"},
		"a message in a transaction":     {"SUBSCRIBE channel", "MULTI; PUBLISH channel key; SET key new; EXEC"},
		"a message in a script":          {"SUBSCRIBE channel", `EVAL "` + publish + ` redis.call('SET','key','new')" 0`},
		"a large message":                {"SUBSCRIBE channel", "SET key new; PUBLISH channel " + strings.Repeat("key", 15_000)},
		"an event":                       {"SUBSCRIBE __keyevent@0__:set", "SET key new"},
		"the expiry of an unsafe write":  {"SUBSCRIBE __keyevent@0__:expired", "SET key new PX 1"},
		"an invalidation":                {"HELLO 3; CLIENT TRACKING ON; GET key", "SET key new"},
		"an invalidation in a broadcast": {"HELLO 3; CLIENT TRACKING ON BCAST", "SET key new"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			primary, replica := pair(t, longLease)
			doAll(t, primary.Client(t), "SET key old; CONFIG SET notify-keyspace-events EA")
			listener := primary.send(test.listen)
			for range strings.SplitSeq(test.listen, ";") {
				listener.RawReply()
			}
			replica.freeze()
			primary.send(test.write)
			primary.awaitWaiting(1)
			if strings.Contains(test.write, "PX") {
				primary.Client(t).AwaitInfo("stats", "expired_keys", "1")
			}
			if told := listener.Raw("PING"); !strings.Contains(strings.ToLower(told), "pong") {
				t.Fatalf("a client was told %.100q", told)
			}
			replica.Signal(t, syscall.SIGCONT)
			if told := listener.RawReply(); !strings.Contains(told, "key") {
				t.Errorf("when the write was safe, a client was told %.100q", told)
			}
		})
	}
}

func TestAHeldPushKeepsNeitherReadsNorOtherMessagesBack(t *testing.T) {
	t.Parallel()
	primary, replica := pair(t, longLease)
	doAll(t, primary.Client(t), "SET key old; SET other there")
	cache, subscriber := primary.send("HELLO 3; CLIENT TRACKING ON; GET key"), primary.send("SUBSCRIBE channel")
	receives(t, cache, "", "OK", "old")
	receives(t, subscriber, "[subscribe")
	replica.freeze()
	primary.send("SET key new; PUBLISH channel first; PUBLISH channel second")
	primary.awaitWaiting(1)
	cache.Must("there", "GET", "other")
	primary.Client(t).Must("1", "PUBLISH", "channel", "unrelated")
	receives(t, subscriber, "[message channel unrelated]")
	subscriber.Send("UNSUBSCRIBE") // nothing may come behind its reply
	primary.awaitWaiting(2)
	replica.Signal(t, syscall.SIGCONT)
	receives(t, subscriber, "[message channel first]", "[message channel second]", "[unsubscribe")
	receives(t, cache, "[invalidate [key]]")
}

func TestAClientWhosePushIsHeldIsDisconnectedWhenTheRoleEnds(t *testing.T) {
	t.Parallel()
	primary, replica := pair(t, longLease)
	cache := primary.send("HELLO 3; CLIENT TRACKING ON; GET key")
	receives(t, cache, "", "OK", "<nil>")
	replica.freeze()
	primary.send("SET key new")
	primary.awaitWaiting(1)
	primary.fence(2)
	if told := cache.AwaitClose(); told != "" {
		t.Errorf("the client was told %q", told)
	}
}

func TestHeldMessagesMakeTheirSenderWait(t *testing.T) {
	t.Parallel()
	const messages = 12 // of a MiB each
	primary, replica := impatientPair(t)
	admin, subscriber := primary.Client(t), primary.send("SUBSCRIBE channel")
	receives(t, subscriber, "[subscribe")
	replica.freeze()
	publisher := primary.send("SET key value")
	primary.awaitRefusal() // from now on the stream sets messages no limit
	go func() {
		for i := range messages {
			_, _ = publisher.Conn().Write(servertest.Request("PUBLISH", "channel", fmt.Sprint(i, " ", strings.Repeat("m", 1<<20))))
		}
	}()
	admin.AwaitBlocked(1)
	replica.Signal(t, syscall.SIGCONT)
	for i := range messages {
		receives(t, subscriber, fmt.Sprintf("[message channel %d m", i))
	}
}

func TestAMessageOfAClientThatHasNotWrittenWaitsForNoReplica(t *testing.T) {
	t.Parallel()
	primary, replica := impatientPair(t)
	subscriber, publisher := primary.send("SUBSCRIBE channel"), primary.Client(t)
	receives(t, subscriber, "[subscribe")
	replica.freeze()
	primary.send("SET key value")
	primary.awaitWaiting(1)
	publisher.Must("1", "PUBLISH", "channel", "early")
	primary.awaitRefusal()
	publisher.Must("1", "PUBLISH", "channel", "late")
	receives(t, subscriber, "[message channel early]", "[message channel late]")
}

func TestALargeWriteOnASlowLinkIsNoSilence(t *testing.T) {
	t.Parallel()
	c := newCluster(t, shortLease)
	primary, replica := c.start("demo-1"), c.start("demo-2")
	link := proxy.Start(t, primary.Addr)
	link.SetDistance(proxy.Distance{BytesPerSecond: 1 << 20})
	primary.promoteSync(1, 1, 1, replica)
	replica.Follow(instance.FollowRequest{Epoch: 1, LeaseMillis: shortLease, Primary: instance.Endpoint{Port: link.Port()}})
	replica.connected()
	value := make([]byte, 4<<20) // takes ten leases
	rand.Read(value)
	writer := primary.Client(t)
	writer.Send("SET", "large", string(value))
	primary.until("writers wait", func(st *instance.Status) bool { return st.Pacing.HeldMillis > 0 })
	receives(t, primary.send("SET small value"), "OK")
	receives(t, writer, "OK")
}

func TestHeldRepliesFillNoOutputLimit(t *testing.T) {
	t.Parallel()
	const reads = 600 // of 100 kB each
	primary, replica := pair(t, longLease)
	admin, client := primary.Client(t), primary.Client(t)
	admin.Must("OK", "CONFIG", "SET", "client-output-buffer-limit", "normal 4mb 0 0")
	admin.Must("1000", strings.Fields("RPUSH list"+strings.Repeat(" "+strings.Repeat("e", 100), 1000))...)
	replica.freeze()
	client.Send("SET", "started", "1")
	primary.awaitWaiting(1)
	client.Write(bytes.Repeat(servertest.Request("LRANGE", "list", "0", "-1"), reads))
	admin.AwaitBlocked(1)
	replica.Signal(t, syscall.SIGCONT)
	receives(t, client, "OK")
	for range reads {
		client.RawReply()
	}
}

// A client that sends all requests before it reads must not wait for a server that waits for the client.
func TestAPipelineThatIsReadLastOutlastsAStall(t *testing.T) {
	t.Parallel()
	const echoes = 30_000 // 30 MB each way, more than the sockets take
	primary, replica := pair(t, longLease)
	replica.freeze()
	client := primary.send("SET started 1")
	primary.awaitWaiting(1)
	sent := make(chan error, 1)
	go func() {
		_, err := client.Conn().Write(bytes.Repeat(servertest.Request("ECHO", strings.Repeat("e", 1000)), echoes))
		sent <- err
	}()
	primary.Client(t).AwaitBlocked(1)
	replica.Signal(t, syscall.SIGCONT)
	if err := <-sent; err != nil {
		t.Fatal(err)
	}
	for range 1 + echoes {
		client.RawReply()
	}
}
