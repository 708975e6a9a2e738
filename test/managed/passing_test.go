package managed

import (
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// changePrimary is a planned change, up to the order to follow the new one.
func changePrimary(old, next *member) {
	old.t.Helper()
	changePrimaryIn(2, old, next)
}

// changePrimaryIn is changePrimary to a later epoch.
func changePrimaryIn(epoch uint64, old, next *member) {
	old.t.Helper()
	old.must(old.handover(epoch-1, next.status().InstanceID, instance.MaxHandoverMillis))
	next.fence(epoch)
	next.promote(epoch, 2)
	old.follow(epoch, next)
}

// keepCounting has a client increment a number, and returns a function that ends that and returns the number.
func keepCounting(t *testing.T, client *servertest.Client) (end func() int) {
	counted, over := make(chan int, 1), make(chan struct{})
	go func() {
		n := 0
		defer func() { counted <- n }()
		for more := true; more; {
			n++
			if got := client.Do("INCR", "n"); got != int64(n) {
				t.Errorf("INCR %d was answered with %v", n, got)
				return
			}
			select {
			case <-over:
				more = false
			default:
			}
		}
	}()
	return func() int {
		close(over)
		return <-counted
	}
}

// TestClientsOutliveAPlannedChangeOfPrimary: their connections were closed, and nodes that learned late of the
// new primary brought them back to the old one for a second or more.
func TestClientsOutliveAPlannedChangeOfPrimary(t *testing.T) {
	app := instance.User{Name: "app", Passwords: []string{instancetest.Hash("secret")}, Rules: []string{"~*", "&*", "+@all"}}
	for _, encrypted := range []bool{false, true} {
		t.Run(fmt.Sprintf("encrypted: %v", encrypted), func(t *testing.T) {
			c, ca := newCluster(t, longLease), newClientAuthority(t)
			c.users = []instance.User{app}
			start := func(name string) *member {
				if encrypted {
					return c.startEncrypted(name, ca)
				}
				return c.startProcess(name)
			}
			loggedIn := func(m *member) *servertest.Client {
				client := m.encryptedOrNot(ca)
				client.Must("OK", "AUTH", "app", "secret")
				return client
			}
			old, next := start("demo-1"), start("demo-2")
			old.lead(next)
			next.caughtUp(old)
			old.replicaOnline()

			counting := loggedIn(old)
			counting.Must("OK", "SELECT", "3")
			counting.Must("OK", "CLIENT", "SETNAME", "counts")
			idle, between, slow, stranger := loggedIn(old), loggedIn(old), loggedIn(old), old.encryptedOrNot(ca)
			stranger.Must("NOAUTH Authentication required.", "PING")
			slow.Must("OK", "CLIENT", "NO-TOUCH", "ON")
			between.Must("OK", "MULTI")
			replica := loggedIn(old) // of another server, which has yet to ask for the data
			replica.Must("OK", "REPLCONF", "listening-port", "7000")
			end := keepCounting(t, counting)
			changePrimary(old, next)
			between.AwaitClose()
			replica.AwaitClose()
			slow.Must("0", "EXISTS", "key")
			if got := fmt.Sprint(slow.Do("CLIENT", "INFO")); !strings.Contains(got, "flags=T ") {
				t.Errorf("the new primary does not know what the client has chosen: %s", got)
			}
			slow.Send("WAIT", "9", "4000") // longer than clients are passed on
			stranger.Must("OK", "AUTH", "app", "secret")
			stranger.Must("OK", "SET", "key", "value")

			late := loggedIn(old)
			value := strings.Repeat("v", 100_000) // more than is read at once
			late.Must("OK", "SET", "late", value)
			late.Must(value, "GET", "late")
			idle.Must(value, "GET", "late")
			n := end()
			if got := fmt.Sprint(counting.Do("CLIENT", "INFO")); !strings.Contains(got, "name=counts") || !strings.Contains(got, "db=3") || !strings.Contains(got, "user=app") {
				t.Errorf("the new primary knows of the client: %s", got)
			}
			counting.AwaitClose() // by now every node leads it to the new primary
			idle.AwaitClose()
			if got := slow.Receive(); got != int64(0) && got != int64(1) {
				t.Errorf("WAIT was answered with %v", got)
			}
			slow.AwaitClose()
			there := loggedIn(next)
			there.Must("OK", "SELECT", "3")
			there.Must(strconv.Itoa(n), "GET", "n")
			stays := loggedIn(old)
			if got := stays.Do("SET", "late", "later"); !refused(got, "READONLY") {
				t.Errorf("the old primary answers a write with %v", got)
			}
		})
	}
}

// TestClientsOutliveARoleThatComesBackAndGoesAgain: when it went the second time, those that were still being
// passed on since the first time were disconnected.
func TestClientsOutliveARoleThatComesBackAndGoesAgain(t *testing.T) {
	c := newCluster(t, longLease)
	one, other := c.startProcess("demo-1"), c.startProcess("demo-2")
	one.lead(other)
	other.caughtUp(one)
	one.replicaOnline()
	client := one.Client(t)
	end := keepCounting(t, client)
	changePrimaryIn(2, one, other)
	other.replicaOnline()
	changePrimaryIn(3, other, one)
	one.replicaOnline()
	changePrimaryIn(4, one, other)
	one.Client(t).Must("OK", "SET", "key", "value")
	n := end()
	other.Client(t).Must(strconv.Itoa(n), "GET", "n")
}

// TestHalfReceivedLargeRequestsArePassedOn: their values lie in drafts, apart from the rest of the input. And
// a replica does not refuse PUBLISH, so the message could stay with the old primary.
func TestHalfReceivedLargeRequestsArePassedOn(t *testing.T) {
	c := newCluster(t, longLease)
	old, next := c.start("demo-1"), c.start("demo-2")
	old.lead(next)
	next.caughtUp(old)
	old.replicaOnline()
	one, two := strings.Repeat("one", 100_000), strings.Repeat("two", 100_000)
	begin := func(missing int, words ...string) (client *servertest.Client, rest []byte) {
		client, request := old.Client(t), servertest.Request(words...)
		id, sent := client.Text("CLIENT", "ID"), len(request)-missing
		client.Write(request[:sent])
		admin, want := old.Client(t), fmt.Sprintf("tot-net-in=%d ", len(servertest.Request("CLIENT", "ID"))+sent)
		servertest.Until(t, "the beginning has arrived", func() error {
			if line := admin.Text("CLIENT", "LIST", "ID", id); !strings.Contains(line, want) {
				return fmt.Errorf("no %s in %s", want, line)
			}
			return nil
		})
		return client, request[sent:]
	}
	rests := map[*servertest.Client][]byte{}
	// In the line end, just before it, in the second value, between the values, and in the first one.
	places := []int{1, 2, 1000, len(two) + 5, len(two) + 1000}
	for _, missing := range places {
		writer, rest := begin(missing, "HSET", strconv.Itoa(missing), "one", one, "two", two)
		rests[writer] = rest
	}
	publisher, message := begin(1000, "PUBLISH", "news", one)
	stalled, _ := begin(1000, "PUBLISH", "news", two)
	old.must(old.handover(1, next.status().InstanceID, instance.MaxHandoverMillis))
	held, _ := begin(0, "HSET", "0", "one", one, "two", two)
	rests[held] = nil
	next.fence(2)
	next.promote(2, 2)
	old.follow(2, next)

	subscriber, reader := next.Client(t), next.Client(t)
	subscriber.Do("SUBSCRIBE", "news")
	publisher.Write(message)
	if got := publisher.Receive(); got != int64(1) || fmt.Sprint(subscriber.Receive()) != "[message news "+one+"]" {
		t.Errorf("PUBLISH was answered with %v, or its message has changed", got)
	}
	for writer, rest := range rests {
		writer.Write(rest)
		if got := writer.Receive(); got != int64(2) {
			t.Errorf("HSET that lacked %d bytes was answered with %v", len(rest), got)
		}
	}
	for _, missing := range append(places, 0) {
		reader.Must(one, "HGET", strconv.Itoa(missing), "one")
		reader.Must(two, "HGET", strconv.Itoa(missing), "two")
	}
	stalled.AwaitClose()
}

// TestWaitBelongsToTheNextPrimary: between the handover and the order to follow the next primary, it was
// answered with an error, although the write before it was safe.
func TestWaitBelongsToTheNextPrimary(t *testing.T) {
	c := newCluster(t, longLease)
	old, next := c.start("demo-1"), c.start("demo-2")
	old.lead(next)
	next.caughtUp(old)
	old.replicaOnline()
	client := old.Client(t)
	client.Must("OK", "SET", "key", "value")
	old.must(old.handover(1, next.status().InstanceID, instance.MaxHandoverMillis))
	client.Send("WAIT", "1", "0")
	old.Client(t).Must("PONG", "PING") // the other request has arrived
	next.fence(2)
	next.promote(2, 2)
	old.follow(2, next)
	if got := client.Receive(); got != int64(1) {
		t.Errorf("WAIT was answered with %v", got)
	}
}

// TestAPrimaryThatEndsPassesItsClientsOnFirst: a drained node's pod was gone before the other nodes led its
// clients elsewhere, and they were refused for a second.
func TestAPrimaryThatEndsPassesItsClientsOnFirst(t *testing.T) {
	c := newCluster(t, longLease)
	old, next := leavingPair(t, c)
	waits := old.Client(t)
	waits.Send("BLPOP", "list", "0")
	old.Signal(t, syscall.SIGTERM)
	old.stopping()
	changePrimary(old, next)
	old.Client(t).Must("1", "INCR", "n")
	old.Client(t).Must("2", "EVAL", "return redis.call('INCR', KEYS[1])", "1", "n")
	next.Client(t).Must("1", "LPUSH", "list", "for who has waited")
	if got := fmt.Sprint(waits.Receive()); got != "[list for who has waited]" {
		t.Errorf("BLPOP was answered with %s", got)
	}
	old.awaitEnd()
	next.Client(t).Must("2", "GET", "n")
}

// TestWhoCannotBePassedOnIsSentAway: the next primary may be of an older version, or not know the user yet.
func TestWhoCannotBePassedOnIsSentAway(t *testing.T) {
	c := newCluster(t, longLease)
	old, next := c.start("demo-1"), c.start("demo-2")
	old.lead(next)
	next.caughtUp(old)
	old.replicaOnline()
	app := instance.User{Name: "app", Passwords: []string{instancetest.Hash("secret")}, Rules: []string{"~*", "&*", "+@all"}}
	old.admit(app)
	client := old.Client(t)
	client.Must("OK", "AUTH", "app", "secret")
	changePrimary(old, next)
	if got := client.Do("SET", "key", "value"); !refused(got, "READONLY") {
		t.Errorf("a write was answered with %v", got)
	}
	client.AwaitClose()
	next.Client(t).Must("<nil>", "GET", "key")
}

// TestBusyClientsNoticeNothingOfAPlannedChange: what had arrived in the moment of the change was forgotten, clients
// that had sent more meanwhile were disconnected, and in quorum mode all readers were.
func TestBusyClientsNoticeNothingOfAPlannedChange(t *testing.T) {
	for _, quorum := range []bool{false, true} {
		t.Run(fmt.Sprintf("quorum mode: %v", quorum), func(t *testing.T) {
			c := newCluster(t, longLease)
			old, next := c.startProcess("demo-1"), c.startProcess("demo-2")
			promote := func(m, replica *member, epoch uint64) {
				if quorum {
					m.promoteSync(epoch, 2, 1, replica)
				} else {
					m.promote(epoch, 2)
				}
			}
			promote(old, next, 1)
			next.follow(1, old)
			next.caughtUp(old)
			old.replicaOnline()
			old.Client(t).Must("OK", "SET", "key", "value")

			busy := make([]*busyClient, 12)
			for n := range busy {
				busy[n] = keepBusy(old.Client(t), 1+n%2*9)
			}
			each := func(what string) {
				for n, b := range busy {
					b.more(t, fmt.Sprintf("client %d is answered %s", n, what), 100)
				}
			}
			each("before the change")
			old.must(old.handover(1, next.status().InstanceID, instance.MaxHandoverMillis))
			next.fence(2)
			promote(next, old, 2)
			for _, b := range busy {
				b.dismissable.Store(time.Now().Add(3 * time.Second).UnixNano())
			}
			old.follow(2, next)
			each("after it")
			for n, b := range busy {
				b.stop.Store(true)
				if <-b.ended; b.err != nil {
					t.Errorf("client %d: %v", n, b.err)
				}
			}
		})
	}
}

// busyClient sends requests until it is told to stop.
type busyClient struct {
	replies atomic.Int64
	stop    atomic.Bool
	ended   chan struct{}
	err     error // why it has ended; nil: it was told to
	// dismissable is from when on, in Unix nanoseconds, the old primary ends its proxying. A slow machine gets there.
	dismissable atomic.Int64
}

// keepBusy has a client read a key, with so many requests under way.
func keepBusy(client *servertest.Client, underWay int) *busyClient {
	b := &busyClient{ended: make(chan struct{})}
	request := servertest.Request("GET", "key")
	sent := make(chan struct{}, underWay-1)
	go func() {
		defer close(sent)
		for !b.stop.Load() {
			if _, err := client.Conn().Write(request); err != nil {
				return // who reads learns why
			}
			sent <- struct{}{}
		}
	}()
	go func() {
		defer close(b.ended)
		for range sent {
			got, err := client.Read()
			if from := b.dismissable.Load(); err != nil && from != 0 && time.Now().UnixNano() >= from {
				continue
			}
			if got != "value" && b.err == nil {
				b.err = fmt.Errorf("reply %d is %v, %v", b.replies.Load(), got, err)
			}
			b.replies.Add(1)
		}
	}()
	return b
}

// more waits until n more of its requests were answered.
func (b *busyClient) more(t *testing.T, why string, n int64) {
	t.Helper()
	seen := b.replies.Load()
	servertest.Until(t, why, func() error {
		select {
		case <-b.ended:
			if b.err != nil || b.dismissable.Load() == 0 {
				t.Fatalf("%s: the client has ended: %v", why, b.err)
			}
			return nil
		default:
		}
		if now := b.replies.Load(); now < seen+n {
			return fmt.Errorf("%d replies, %d before", now, seen)
		}
		return nil
	})
}

// TestAClientThatWatchesKeysIsNotPassedOn: the next primary knew nothing of its keys, so its transaction overwrote
// what others had written meanwhile.
func TestAClientThatWatchesKeysIsNotPassedOn(t *testing.T) {
	c := newCluster(t, longLease)
	old, next := c.start("demo-1"), c.start("demo-2")
	old.lead(next)
	next.caughtUp(old)
	old.replicaOnline()
	client := old.Client(t)
	client.Must("OK", "WATCH", "key")
	changePrimary(old, next)
	next.Client(t).Must("OK", "SET", "key", "theirs")
	_, _ = client.Conn().Write([]byte("MULTI\r\nSET key mine\r\nEXEC\r\nQUIT\r\n")) // it may be disconnected already
	client.AwaitClose()
	next.Client(t).Must("theirs", "GET", "key")
}

// changedPair is a primary that has just been replaced in a planned change, and its successor, which has the
// disk and the directives.
func changedPair(t *testing.T, disk *servertest.Disk, directives ...string) (old, next *member) {
	t.Helper()
	c := newCluster(t, longLease)
	old, next = c.start("demo-1"), c.startOn("demo-2", disk, directives...)
	old.lead(next)
	next.caughtUp(old)
	old.replicaOnline()
	changePrimary(old, next)
	return old, next
}

// TestAPassageEndsOnlyAfterTheLastReply: the first reply counted for all, and a client that sent the
// unanswered write again had it applied twice.
func TestAPassageEndsOnlyAfterTheLastReply(t *testing.T) {
	disk := &servertest.Disk{}
	old, next := changedPair(t, disk, "--appendonly", "yes", "--appendfsync", "always")
	client, quiet := old.Client(t), old.Client(t)
	client.Must("1", "INCR", "n")
	quiet.Must("2", "INCR", "n")
	release := disk.Hang("sync")
	defer release()
	next.Client(t).Must("OK", "CLIENT", "PAUSE", "300", "WRITE") // so the first reply leaves alone
	client.Write([]byte("PING\r\nINCR n\r\n"))
	quiet.AwaitClose()
	release()
	if rest := client.AwaitClose(); rest != "+PONG\r\n:3\r\n" {
		t.Errorf("the replies are %q", rest)
	}
}

func TestAPassedClientThatSendsNoMoreGetsItsReplies(t *testing.T) {
	old, _ := changedPair(t, nil)
	client := old.Client(t)
	client.Send("INCR", "n")
	if err := client.Conn().(*net.TCPConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	if rest := client.AwaitClose(); rest != ":1\r\n" {
		t.Errorf("the reply is %q", rest)
	}
}

// TestLateClientsPublishAndLoadScriptsAtTheSuccessor: a replica refuses neither, so the message was lost,
// and the script was not where EVALSHA went.
func TestLateClientsPublishAndLoadScriptsAtTheSuccessor(t *testing.T) {
	old, next := changedPair(t, nil)
	next.Client(t).Do("SUBSCRIBE", "news")
	old.Client(t).Must("1", "PUBLISH", "news", "hello")
	client := old.Client(t)
	client.Must("7", "EVALSHA", client.Text("SCRIPT", "LOAD", "return 7"), "0")
}

// TestAHandoverWaitsForRepliesThatWaitForTheDisk: their clients were sent away, although the successor had the writes.
func TestAHandoverWaitsForRepliesThatWaitForTheDisk(t *testing.T) {
	c, disk := newCluster(t, longLease), &servertest.Disk{}
	old, next := c.startOn("demo-1", disk, "--appendonly", "yes", "--appendfsync", "always"), c.start("demo-2")
	old.lead(next)
	next.caughtUp(old)
	old.replicaOnline()
	writer, reader := old.Client(t), next.Client(t)
	release := disk.Hang("sync")
	defer release()
	writer.Send("XADD", "s", "1", "f", "v")
	reader.Do("XREAD", "BLOCK", "0", "STREAMS", "s", "0")

	target, handedOver, began := next.status().InstanceID, make(chan struct{}), time.Now()
	go func() {
		defer close(handedOver)
		old.must(old.handover(1, target, instance.MaxHandoverMillis))
	}()
	old.until("the handover has begun", func(st *instance.Status) bool { return st.Writes != instance.WritesAllowed })
	select {
	case <-handedOver:
		if time.Since(began) < instance.MaxHandoverMillis*time.Millisecond { // on a busy machine its time may be over
			t.Error("the handover has not waited")
		}
	case <-time.After(200 * time.Millisecond): // the server has looked at its disk several times
	}
	release()
	<-handedOver
	expect(t, writer, "1-0")
}

// TestAPassedClientThatScansMissesNothing: it went on with a cursor of the old primary, whose tables have another
// order, and could not know that it had to begin again.
func TestAPassedClientThatScansMissesNothing(t *testing.T) {
	const count = 1000
	c := newCluster(t, longLease)
	old, next := c.start("demo-1"), c.start("demo-2")
	old.lead(next)
	client := old.Client(t)
	client.Must("<nil>", "EVAL", `for n = 1, ARGV[1] do
		redis.call('SET', 'e'..n, '') redis.call('HSET', 'hash', 'e'..n, '') redis.call('SADD', 'set', 'e'..n) redis.call('ZADD', 'zset', n, 'e'..n)
	end`, "0", strconv.Itoa(count))
	next.caughtUp(old)
	old.replicaOnline()

	scans := []string{"SCAN", "HSCAN hash", "SSCAN set", "ZSCAN zset"}
	cursors, seen := map[string]string{}, map[string]map[string]bool{}
	step := func(scan string) {
		reply := client.Do(append(strings.Fields(scan), cursors[scan], "COUNT", strconv.Itoa(count/2))...).([]any)
		cursors[scan] = reply[0].(string)
		for _, element := range reply[1].([]any) {
			if name := element.(string); strings.HasPrefix(name, "e") {
				seen[scan][name] = true
			}
		}
	}
	for _, scan := range scans {
		cursors[scan], seen[scan] = "0", map[string]bool{}
		step(scan)
	}
	changePrimary(old, next)
	for _, scan := range scans {
		for cursors[scan] != "0" {
			step(scan)
		}
		if len(seen[scan]) != count {
			t.Errorf("%s has returned %d of %d", scan, len(seen[scan]), count)
		}
	}
}

// TestClientsOutliveARoleThatMovesOn: who had said nothing since the first change was brought to the second
// primary, which had become a replica, too, and was refused there.
func TestClientsOutliveARoleThatMovesOn(t *testing.T) {
	c := newCluster(t, longLease)
	first, second, third := c.start("demo-1"), c.start("demo-2"), c.start("demo-3")
	first.lead(second)
	second.caughtUp(first)
	first.replicaOnline()
	idle, between := first.Client(t), first.Client(t)
	idle.Must("1", "INCR", "n")
	between.Must("PONG", "PING")
	third.follow(1, first)
	third.connected()
	changePrimaryIn(2, first, second)
	third.follow(2, second)
	second.until("its replicas are online", func(st *instance.Status) bool {
		return len(st.Replicas) == 2 && st.Replicas[0].State == instance.FeedOnline && st.Replicas[1].State == instance.FeedOnline
	})
	second.must(second.handover(2, third.status().InstanceID, instance.MaxHandoverMillis))
	between.Must("1", "GET", "n") // nobody is the primary
	third.fence(3)
	third.promote(3, 2)
	second.follow(3, third)
	first.follow(3, third)
	idle.Must("2", "INCR", "n")
	between.Must("3", "INCR", "n")
	first.Client(t).Must("4", "INCR", "n")
}

// TestAFrozenServerPassesNothingOnWhenItWakesUp: a write that its client had given up overwrote the newer one.
func TestAFrozenServerPassesNothingOnWhenItWakesUp(t *testing.T) {
	t.Parallel() // it sleeps
	c := newCluster(t, longLease)
	old, next := c.startProcess("demo-1"), c.start("demo-2")
	old.lead(next)
	next.caughtUp(old)
	old.replicaOnline()
	changePrimary(old, next)
	client, again := old.Client(t), next.Client(t)
	client.Must("OK", "SET", "key", "first")
	old.freeze()
	client.Send("SET", "key", "given up")
	again.Do("BLPOP", "nothing", "5.1") // longer than any client is passed on
	again.Must("OK", "SET", "key", "newer")
	old.Signal(t, syscall.SIGCONT)
	client.AwaitClose()
	servertest.Until(t, "the passage has ended", func() error {
		if list := again.Text("CLIENT", "LIST", "TYPE", "normal"); strings.Count(list, "\n") > 1 {
			return fmt.Errorf("clients are %s", list)
		}
		return nil
	})
	again.Must("newer", "GET", "key")
}

// TestAHandoverThatWasFrozenPassesNobodyOn: it ended when the process woke up, and counted as one that had just
// happened. So a write that its client had given up overwrote the newer one.
func TestAHandoverThatWasFrozenPassesNobodyOn(t *testing.T) {
	t.Parallel() // it sleeps
	c := newCluster(t, longLease)
	old, next := c.startProcess("demo-1"), c.startProcess("demo-2")
	old.lead(next)
	next.caughtUp(old)
	old.replicaOnline()
	client, again, target := old.Client(t), next.Client(t), next.status().InstanceID
	client.Must("OK", "SET", "key", "first")
	next.freeze()
	ended := make(chan error, 1)
	go func() {
		_, err := old.handover(1, target, instance.MaxHandoverMillis) // on a busy machine its time may be over
		ended <- err
	}()
	servertest.Until(t, "the handover has begun", func() error {
		if len(ended) == 0 && old.status().Writes == instance.WritesAllowed {
			return errors.New("writes are allowed")
		}
		return nil
	})
	old.freeze()
	client.Send("SET", "key", "given up")
	next.Signal(t, syscall.SIGCONT)
	again.Do("XREAD", "BLOCK", "2600", "STREAMS", "nothing", "$") // longer than a handover and the wait for a successor
	next.fence(2)
	next.promote(2, 2)
	again.Must("OK", "SET", "key", "newer")
	old.Signal(t, syscall.SIGCONT)
	<-ended
	old.follow(2, next)
	client.AwaitClose()
	again.Must("newer", "GET", "key")
}

// TestAPrimaryThatMovesInKeepsItsClientsWhenTheRoleComesBack: it went on bringing its readers to the instance that
// had been the primary in between, which refused them.
func TestAPrimaryThatMovesInKeepsItsClientsWhenTheRoleComesBack(t *testing.T) {
	origin := startOldServer(t, "redis-server")
	origin.Client(t).Must("OK", "SET", "key", "value")
	c := newCluster(t, longLease)
	one, other := c.start("demo-1"), c.start("demo-2")
	one.promoteBehind(1, 2, originOf(origin))
	one.inStep()
	other.follow(1, one)
	other.connected()
	idle := one.Client(t)
	idle.Must("value", "GET", "key")
	change := func(epoch uint64, old, next *member) {
		old.replicaOnline()
		old.must(old.handover(epoch-1, next.status().InstanceID, instance.MaxHandoverMillis))
		next.fence(epoch)
		next.promoteBehind(epoch, 2, originOf(origin))
		next.inStep()
		old.follow(epoch, next)
	}
	change(2, one, other)
	change(3, other, one)
	idle.Must("value", "GET", "key")
	one.Client(t).Must("value", "EVAL", "return redis.call('GET', KEYS[1])", "1", "key")
}
