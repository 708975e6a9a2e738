package managed

import (
	"context"
	"fmt"
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// busyPair is a primary whose only replica keeps its lease, and a command for it that
// takes two leases.
func busyPair(t *testing.T) (primary *member, longCommand []string) {
	t.Helper()
	c := newCluster(t, shortLease)
	primary = c.start("demo-1")
	replica := c.start("demo-2")
	primary.lead(replica)
	primary.until("the replica keeps the lease", func(st *instance.Status) bool { return st.Writes == instance.WritesAllowed })
	return primary, []string{"DEBUG", "SLEEP", fmt.Sprint(2 * shortLease / 1000.0)}
}

func requests(all ...[]string) []byte {
	var text []byte
	for _, args := range all {
		text = append(text, servertest.Request(args...)...)
	}
	return text
}

func expect(t *testing.T, c *servertest.Client, want ...any) {
	t.Helper()
	for i, w := range want {
		got, err := c.Read()
		if err != nil {
			t.Fatalf("reply %d: %v, want %v", i+1, err, w)
		}
		if fmt.Sprint(got) != fmt.Sprint(w) {
			t.Errorf("reply %d: %v, want %v", i+1, got, w)
		}
	}
}

// The lease runs out while the command is executed, because nobody can be heard
// meanwhile. The replica confirms it as soon as it can.
func TestALongCommandIsAnsweredWhenTheLeaseIsConfirmedAgain(t *testing.T) {
	for _, tt := range []struct {
		name     string
		requests func(long []string) [][]string
		want     []any
	}{
		{"a pipeline, with writes before and behind it", func(long []string) [][]string {
			return [][]string{{"INCR", "n"}, long, {"INCR", "n"}, {"GET", "n"}}
		}, []any{1, "OK", 2, 2}},
		{"a transaction", func(long []string) [][]string {
			return [][]string{{"MULTI"}, {"INCR", "n"}, long, {"EXEC"}, {"GET", "n"}}
		}, []any{"OK", "QUEUED", "QUEUED", "[1 OK]", 1}},
		{"many replies", func(long []string) [][]string {
			return [][]string{{"SET", "text", string(make([]byte, 1<<20))}, long, {"STRLEN", "text"}, {"SETRANGE", "text", "0", "x"}}
		}, []any{"OK", "OK", 1 << 20, 1 << 20}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			primary, long := busyPair(t)
			client := primary.Client(t)
			if _, err := client.Conn().Write(requests(tt.requests(long)...)); err != nil {
				t.Fatal(err)
			}
			expect(t, client, tt.want...)
			client.Must("OK", "SET", "key", "the connection is as good as before")
		})
	}
}

func TestWhoWaitsWhileACommandIsLongIsNotSentAway(t *testing.T) {
	primary, long := busyPair(t)
	waiting, other, client := primary.Client(t), primary.Client(t), primary.Client(t)
	waiting.Send("BLPOP", "list", "0")
	primary.awaitBlocked(1)
	if _, err := client.Conn().Write(requests([]string{"MULTI"}, long, []string{"RPUSH", "list", "value"}, []string{"EXEC"})); err != nil {
		t.Fatal(err)
	}
	other.Send("SET", "key", "value") // during the long command, or before or after it
	expect(t, client, "OK", "QUEUED", "QUEUED", "[OK 1]")
	expect(t, waiting, "[list value]")
	expect(t, other, "OK")
}

// TestManyCommandsInOneTurnDoNotCostTheLease: none was long, but the server listened to its replicas only
// after the last one. It disconnected all writers when they had taken two leases.
func TestManyCommandsInOneTurnDoNotCostTheLease(t *testing.T) {
	for name, tt := range map[string]struct {
		directives []string
		replicas   int
	}{"in memory": {}, "in quorum mode with a log": {withLog, 1}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel() // they sleep
			const lease = 1200
			c := newCluster(t, lease)
			primary, replica := c.start("demo-1", tt.directives...), c.start("demo-2", tt.directives...)
			primary.promoteSync(1, 2, tt.replicas, replica)
			replica.follow(1, primary)
			replica.connected()
			primary.verdict(instance.WritesAllowed)
			writeAmongSlowReaders(t, primary)
		})
	}
}

// TestManyCommandsInOneTurnDoNotCostTheOperatorsLease: a primary whose replicas are away has no other.
func TestManyCommandsInOneTurnDoNotCostTheOperatorsLease(t *testing.T) {
	const lease = 1200
	primary := newCluster(t, lease).start("demo-1")
	primary.promote(1, 3)
	defer primary.keepGranting(1, lease)()
	primary.verdict(instance.WritesAllowed)
	writeAmongSlowReaders(t, primary)
}

func writeAmongSlowReaders(t *testing.T, primary *member) {
	const clients = 24
	var writers, readers []*servertest.Client
	for range clients {
		w, r := primary.Client(t), primary.Client(t)
		w.Must("PONG", "PING")
		r.Must("PONG", "PING")
		writers, readers = append(writers, w), append(readers, r)
	}
	for i := range clients {
		// So large a reply leaves before the end of the turn, and the server checks the lease for that.
		readers[i].Write(requests([]string{"DEBUG", "SLEEP", "0.2"}, []string{"EVAL_RO", "return string.rep('x', 300000)", "0"}))
		writers[i].Send("SET", "key", "value")
	}
	for _, w := range writers {
		expect(t, w, "OK")
	}
}

// What was written stands, but another primary may have been chosen without it.
func TestALongCommandIsNotAnsweredWhenTheRoleWasLostMeanwhile(t *testing.T) {
	primary, long := busyPair(t)
	client := primary.Client(t)
	fenced := make(chan error, 1)
	if _, err := client.Conn().Write(requests([]string{"INCR", "n"}, long)); err != nil {
		t.Fatal(err)
	}
	go func() {
		_, err := primary.api.Fence(context.Background(), instance.FenceRequest{Epoch: 2})
		fenced <- err
	}()
	if reply, err := client.Read(); err == nil && !refused(reply, "READONLY") { // which it is when the fence was first
		t.Errorf("the reply was %v", reply)
	}
	if err := <-fenced; err != nil && instance.CodeOf(err) != instance.CodeBusy { // the epoch counts all the same
		t.Error(err)
	}
}

func TestALongCommandIsNotAnsweredWhenNobodyConfirmsTheLease(t *testing.T) {
	c := newCluster(t, shortLease)
	m := c.start("demo-1")
	m.promote(1, 3)
	m.grant(1)
	client := m.Client(t)
	if _, err := client.Conn().Write(requests([]string{"INCR", "n"}, []string{"DEBUG", "SLEEP", fmt.Sprint(2 * shortLease / 1000.0)})); err != nil {
		t.Fatal(err)
	}
	if reply, err := client.Read(); err == nil {
		t.Errorf("the reply was %v", reply)
	}
	if reply := m.Client(t).Do("SET", "key", "value"); !refused(reply, "READONLY") {
		t.Errorf("a write without a lease: %v", reply)
	}
	// What has been given up stays given up, and a client that went away meanwhile is
	// nobody to answer.
	servertest.Until(t, "the operator's grant lets writes through", func() error {
		m.grant(1)
		if accepted, reply := trySet(m.Client(t), "key", "value"); !accepted {
			return fmt.Errorf("refused: %v", reply)
		}
		return nil
	})
}

// Replies that wait for the lease leave room in their client's socket, which epoll reports as
// long as it is asked about it.
func TestAPrimarySleepsWhileRepliesWaitForItsLease(t *testing.T) {
	c := newCluster(t, shortLease)
	m := c.start("demo-1")
	m.promote(1, 3)
	m.grant(1)
	client, other := m.Client(t), m.Client(t)
	before := turns(t, other)
	if _, err := client.Conn().Write(requests([]string{"INCR", "n"}, []string{"DEBUG", "SLEEP", fmt.Sprint(2 * shortLease / 1000.0)})); err != nil {
		t.Fatal(err)
	}
	if reply, err := client.Read(); err == nil {
		t.Fatalf("the reply was %v, so nothing waited for the lease", reply)
	}
	// Timers and requests take some dozens of turns in this time; a loop that does not sleep
	// takes some 100,000.
	if n := turns(t, other) - before; n > 2000 {
		t.Errorf("the loop took %d turns while a reply waited", n)
	}
}

// turns is how often the loop has gone round.
func turns(t *testing.T, c *servertest.Client) int {
	t.Helper()
	n, err := strconv.Atoi(c.Info("stats")["eventloop_cycles"])
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// The server looks at the clock while it serves others during a slow script.
func TestATransactionIsNotRefusedHalfWay(t *testing.T) {
	primary, long := busyPair(t)
	client := primary.Client(t)
	client.Must("OK", "CONFIG", "SET", "busy-reply-threshold", "1")
	const incr = "return redis.call('INCR', 'n')"
	client.Write(requests([]string{"MULTI"}, []string{"INCR", "n"}, long, []string{"EVAL", "for i = 1, 1e7 do end " + incr, "0"},
		[]string{"EVAL", "#!lua\n" + incr, "0"}, []string{"EXEC"}))
	expect(t, client, "OK", "QUEUED", "QUEUED", "QUEUED", "QUEUED", "[1 OK 2 3]")
}

// TestWhoWaitsToReadInQuorumModeOutlastsALongCommand: it was told that another instance may be the primary.
func TestWhoWaitsToReadInQuorumModeOutlastsALongCommand(t *testing.T) {
	c := newCluster(t, shortLease)
	primary, replica := c.start("demo-1"), c.start("demo-2")
	primary.promoteSync(1, 2, 1, replica)
	replica.follow(1, primary)
	primary.until("the replica keeps the lease", func(st *instance.Status) bool { return st.Writes == instance.WritesAllowed })
	waiting, client := primary.Client(t), primary.Client(t)
	waiting.Send("XREAD", "BLOCK", "0", "STREAMS", "s", "$")
	primary.awaitBlocked(1)
	client.Write(requests([]string{"MULTI"}, []string{"XADD", "s", "1", "f", "v"},
		[]string{"DEBUG", "SLEEP", fmt.Sprint(2 * shortLease / 1000.0)}, []string{"EXEC"}))
	expect(t, waiting, "[[s [[1-0 [f v]]]]]")
}

// duringLongCommand sends a request while a primary executes one that takes longer than its lease, which the operator
// confirms only when the primary has seen both. before comes ahead of the long command.
func duringLongCommand(t *testing.T, before, request string) *servertest.Client {
	t.Helper()
	const lease = 1200
	m := newCluster(t, lease).start("demo-1")
	m.promote(1, 3)
	busy, client, late := m.Client(t), m.Client(t), m.Client(t)
	for _, c := range []*servertest.Client{busy, client, late} {
		c.Must("PONG", "PING")
	}
	m.grant(1)
	busy.Write(fmt.Appendf(nil, "%s\r\nDEBUG SLEEP %v\r\n", before, lease/1000.0))
	m.until("it is busy", func(st *instance.Status) bool { return st.ReactorStallMillis > 0 })
	client.Write([]byte(request + "\r\n"))
	late.Must("PONG", "PING")
	m.newStatus()
	m.grant(1)
	return client
}

// TestWritesThatArriveDuringALongReadWaitForTheLease: unless a write had come just before the read, they were refused,
// and their clients disconnected.
func TestWritesThatArriveDuringALongReadWaitForTheLease(t *testing.T) {
	t.Parallel() // it sleeps
	expect(t, duringLongCommand(t, "GET n", "INCR n"), 1)
}

// TestWritesWaitForALeaseThatEndsJustAfterALongCommand: they were refused, although the server had had no time yet to
// get it confirmed.
func TestWritesWaitForALeaseThatEndsJustAfterALongCommand(t *testing.T) {
	t.Parallel() // it sleeps
	const lease = 3000
	m := newCluster(t, lease).start("demo-1")
	m.promote(1, 3)
	client, late := m.Client(t), m.Client(t)
	late.Must("PONG", "PING")
	m.newStatus()
	m.grant(1)
	client.Must("OK", "DEBUG", "SLEEP", fmt.Sprint(0.85*lease/1000))
	m.until("the lease has run out", func(st *instance.Status) bool { return st.Writes == instance.WritesLeaseExpired })
	client.Send("INCR", "n")
	late.Must("PONG", "PING")
	m.newStatus()
	m.grant(1)
	expect(t, client, 1)
}

// TestScriptsThatArriveDuringALongCommandWaitForTheLease: one that declares no flags began at once, and was refused its
// first write.
func TestScriptsThatArriveDuringALongCommandWaitForTheLease(t *testing.T) {
	const script = `EVAL "return redis.call('INCR', 'n')" 0`
	t.Run("alone", func(t *testing.T) {
		t.Parallel() // they sleep
		expect(t, duringLongCommand(t, "INCR n", script), 2)
	})
	t.Run("in a transaction", func(t *testing.T) {
		t.Parallel()
		expect(t, duringLongCommand(t, "INCR n", "MULTI\r\n"+script+"\r\nEXEC"), "OK", "QUEUED", "[2]")
	})
}

// TestASlowScriptIsNotRefusedHalfWay: the server looks at the clock while it serves others. A script that had only read
// until then was refused its write, however often it was sent.
func TestASlowScriptIsNotRefusedHalfWay(t *testing.T) {
	primary, _ := busyPair(t)
	client := primary.Client(t)
	client.Must("OK", "CONFIG", "SET", "busy-reply-threshold", "1")
	const script = `
		while not redis.call('INFO', 'lockstep'):find('lockstep_writes:LeaseExpired') do end
		for i = 1, 1e7 do end
		return redis.call('INCR', 'n')`
	client.Must("1", "EVAL", script, "0")
}

// While a drain restarted the only replica, an operator that was short of CPU renewed the lease 0.1 s late, and writers got READONLY.
func TestWritesWaitForAGrantThatIsLate(t *testing.T) {
	t.Parallel()
	const leaseMillis = 2000
	primary := newCluster(t, leaseMillis).start("demo-1")
	primary.promote(1, 2)
	primary.grant(1)
	observer, writer := primary.Client(t), primary.Client(t)
	id := writer.Text("CLIENT", "ID")
	writer.Must("OK", "SET", "key", "under the grant")
	primary.verdict(instance.WritesLeaseExpired)
	writer.Send("SET", "key", "between two grants")
	awaitClient(t, observer, id, "is held back", heldBack.MatchString)
	primary.grant(1)
	expect(t, writer, "OK")

	primary.verdict(instance.WritesAllowed)
	primary.verdict(instance.WritesLeaseExpired)
	if reply := writer.Do("SET", "key", "after the last grant"); !refused(reply, "READONLY") {
		t.Errorf("without another grant, a write got %v", reply)
	}
}
