package managed

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/scratch"
)

// promoteSync makes m the primary whose writes have to be on so many of some replicas.
func (m *member) promoteSync(epoch uint64, members, replicas int, of ...*member) {
	m.t.Helper()
	sync := &instance.SyncTerms{Replicas: replicas}
	for _, r := range of {
		sync.Instances = append(sync.Instances, r.status().InstanceID)
	}
	slices.Sort(sync.Instances)
	m.Promote(instance.PromoteRequest{Epoch: epoch, Members: members, LeaseMillis: m.lease, Sync: sync})
}

// awaitWaiting waits until so many connections wait for replicas.
func (m *member) awaitWaiting(n int) {
	m.t.Helper()
	watch := m.Client(m.t)
	servertest.Until(m.t, fmt.Sprintf("%d connections wait for replicas", n), func() error {
		if got := watch.Info()["lockstep_clients_awaiting_replicas"]; got != fmt.Sprint(n) {
			return fmt.Errorf("%s do", got)
		}
		return nil
	})
}

// pair is a primary whose writes have to be on its replica, which can be stopped.
func pair(t *testing.T, lease int64) (primary, replica *member) {
	t.Helper()
	c := newCluster(t, lease)
	primary, replica = c.start("demo-1"), c.startProcess("demo-2")
	primary.promoteSync(1, 2, 1, replica)
	replica.follow(1, primary)
	replica.connected()
	return primary, replica
}

// TestRepliesWaitForReplicas: with a replica that says nothing, replies to a write and to
// whatever has seen it wait, in order, and nobody else does.
func TestRepliesWaitForReplicas(t *testing.T) {
	t.Parallel()
	primary, replica := pair(t, longLease)
	setup := primary.Client(t)
	setup.Must("OK", "MSET", "other", "there", "v_1", "one", "w_1", "1")
	setup.Must("1", "RPUSH", "list", "1")
	queue := primary.Client(t)
	queue.Send("BLPOP", "queue", "0")
	servertest.Until(t, "a client waits for the queue", func() error {
		if n := setup.Info()["blocked_clients"]; n != "1" {
			return fmt.Errorf("%s clients wait", n)
		}
		return nil
	})

	replica.freeze()
	writer := primary.Client(t)
	for _, request := range []string{"SET key new", "GET other", "PING"} { // one after the other
		writer.Send(strings.Fields(request)...)
	}
	pushed := primary.Client(t)
	pushed.Send("RPUSH", "queue", "job")
	waiting := []struct{ request, reply string }{
		{"GET key", "new"},
		{"EXISTS key", "1"},
		{"SETNX key other", "0"}, // a write that changes nothing has read
		{"DBSIZE", "5"},
		{"EVAL return(redis.call('GET','key')) 0", "new"},
		{"SORT list BY w_* GET v_*", "[one]"},
	}
	clients := make([]*servertest.Client, len(waiting))
	for i, w := range waiting {
		clients[i] = primary.Client(t)
		clients[i].Send(strings.Fields(w.request)...)
	}
	transaction := primary.Client(t)
	transaction.Must("OK", "MULTI")
	transaction.Must("QUEUED", "GET", "key")
	transaction.Send("EXEC")
	primary.awaitWaiting(len(waiting) + 4)

	// Nobody else waits.
	free := primary.Client(t)
	free.Must("there", "GET", "other")
	free.Must("PONG", "PING")
	free.Must("1", "EVAL", "return redis.call('EXISTS','other')", "0")
	free.Must("OK", "MULTI")
	free.Must("QUEUED", "GET", "other")
	free.Must("[there]", "EXEC")
	free.Must("OK", "CLIENT", "SETNAME", "somebody")

	replica.Signal(t, syscall.SIGCONT)
	expect := func(c *servertest.Client, what, want string) {
		t.Helper()
		if reply, err := c.Read(); err != nil || fmt.Sprint(reply) != want {
			t.Errorf("%s: %v, %v; want %s", what, reply, err, want)
		}
	}
	expect(writer, "the write", "OK")
	expect(writer, "the read behind it", "there")
	expect(writer, "the ping behind that", "PONG")
	expect(pushed, "the push", "1")
	expect(queue, "the client that waited for the queue", "[queue job]")
	expect(transaction, "the transaction", "[new]")
	for i, w := range waiting {
		expect(clients[i], w.request, w.reply)
	}
	primary.awaitWaiting(0)
}

// TestWhatAConsumerGroupKnowsWaitsForReplicas: these writes change a stream without touching it for those
// who watch it, and were shown before any replica had them.
func TestWhatAConsumerGroupKnowsWaitsForReplicas(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ write, read, reply string }{
		{"XACK stream group 1-1", "XPENDING stream group", "[0 <nil> <nil> <nil>]"},
		{"XCLAIM stream group other 0 1-1 JUSTID", "XPENDING stream group - + 1 other", "1-1 other"},
		{"XREADGROUP GROUP group other STREAMS stream >", "XPENDING stream group", "1-2"},
		{"EVAL return(redis.call('XACK','stream','group','1-1')) 0", "EVAL return(redis.call('XPENDING','stream','group')[1]) 0", "0"},
	} {
		t.Run(test.write, func(t *testing.T) {
			primary, replica := pair(t, longLease)
			writer, reader := primary.Client(t), primary.Client(t)
			writer.Must("1-1", "XADD", "stream", "1-1", "field", "value")
			writer.Must("OK", "XGROUP", "CREATE", "stream", "group", "0")
			writer.Do("XREADGROUP", "GROUP", "group", "one", "STREAMS", "stream", ">")
			writer.Must("1-2", "XADD", "stream", "1-2", "field", "value")
			replica.freeze()
			writer.Send(strings.Fields(test.write)...)
			primary.awaitWaiting(1)
			reader.Send(strings.Fields(test.read)...)
			primary.awaitWaiting(2)
			replica.Signal(t, syscall.SIGCONT)
			if reply, err := reader.Read(); err != nil || !strings.Contains(fmt.Sprint(reply), test.reply) {
				t.Errorf("%s: %v, %v; want %s", test.read, reply, err, test.reply)
			}
		})
	}
}

// TestLibrariesOfFunctionsWaitForReplicas: they were shown, and their functions answered, before any replica
// had them.
func TestLibrariesOfFunctionsWaitForReplicas(t *testing.T) {
	t.Parallel()
	const library = "#!lua name=%s\nredis.register_function{function_name='%s', callback=function() return 'called' end, flags={'no-writes'}}"
	code := func(name string) string { return fmt.Sprintf(library, name, name) }
	primary, replica := pair(t, longLease)
	writer := primary.Client(t)
	writer.Must("old", "FUNCTION", "LOAD", code("old"))
	replica.freeze()
	writer.Send("FUNCTION", "LOAD", code("new"))
	primary.awaitWaiting(1)
	waiting := []struct {
		request []string
		reply   string
	}{
		{[]string{"FUNCTION", "LIST", "LIBRARYNAME", "new"}, "library_name new"},
		{[]string{"FUNCTION", "STATS"}, "libraries_count 2"},
		{[]string{"FUNCTION", "DUMP"}, "name=new"},
		{[]string{"FCALL", "new", "0"}, "called"},
		{[]string{"FCALL_RO", "new", "0"}, "called"},
		{[]string{"FUNCTION", "LOAD", code("new")}, "Library 'new' already exists"},
	}
	clients := make([]*servertest.Client, len(waiting))
	for i, w := range waiting {
		clients[i] = primary.Client(t)
		clients[i].Send(w.request...)
		primary.awaitWaiting(i + 2)
	}
	primary.Client(t).Must("1", "EVAL", "return 1", "0") // it has no part in them
	replica.Signal(t, syscall.SIGCONT)
	for i, w := range waiting {
		if reply, err := clients[i].Read(); err != nil || !strings.Contains(fmt.Sprint(reply), w.reply) {
			t.Errorf("%s: %v, %v; want %s", w.request, reply, err, w.reply)
		}
	}
}

// TestAClientThatGoesOnWritingGetsItsReplies: each leaves when its own write is held, and does not
// wait for the writes behind it.
func TestAClientThatGoesOnWritingGetsItsReplies(t *testing.T) {
	t.Parallel()
	for _, encrypted := range []bool{false, true} {
		t.Run(fmt.Sprintf("encrypted %v", encrypted), func(t *testing.T) {
			c, ca := newCluster(t, longLease), newClientAuthority(t)
			primary, first, second := c.startProcess("demo-1"), c.startProcess("demo-2"), c.startProcess("demo-3")
			if encrypted {
				primary = c.startEncrypted("demo-1", ca)
			}
			primary.promoteSync(1, 3, 1, first)
			first.follow(1, primary)
			second.follow(1, primary)
			first.connected()
			second.connected()
			client, begin := primary.encryptedOrNot(ca), *primary.newStatus().Offset

			first.freeze()
			client.Send("SET", "key", "1")
			one := *primary.until("the first write is there", func(st *instance.Status) bool { return *st.Offset > begin }).Offset
			primary.until("the primary knows that the other replica has the first write", func(st *instance.Status) bool {
				return slices.ContainsFunc(st.Replicas, func(r instance.Replica) bool { return r.AckedOffset != nil && *r.AckedOffset >= one })
			})
			second.freeze()
			client.Send("SET", "key", "2")
			primary.until("the second write is there", func(st *instance.Status) bool { return *st.Offset > one })

			// From now on the other replica is the one that counts.
			st := primary.status()
			primary.must(primary.api.Terms(primary.ctx(), instance.TermsRequest{
				Epoch: 1, BootID: st.BootID, StatusSeq: st.Seq, Members: 3, LeaseMillis: longLease,
				Sync: &instance.SyncTerms{Replicas: 1, Instances: []string{instanceOf(st, second)}},
			}))
			if reply, err := client.Read(); reply != "OK" {
				t.Fatalf("the first write was answered with %v, %v", reply, err)
			}
			if st := primary.status(); st.Sync.HeldOffset >= *st.Offset {
				t.Errorf("the second write is held already: %+v", st.Sync)
			}
			second.Signal(t, syscall.SIGCONT)
			if reply, err := client.Read(); reply != "OK" {
				t.Errorf("the second write was answered with %v, %v", reply, err)
			}
		})
	}
}

// instanceOf is the ID of a replica that cannot be asked now.
func instanceOf(primary *instance.Status, replica *member) string {
	for _, r := range primary.Replicas {
		if strings.HasSuffix(r.Address, fmt.Sprintf(":%d", replica.Port)) {
			return r.InstanceID
		}
	}
	return ""
}

// TestNobodyIsToldOfAWriteWhoseFateIsUnknown: who waits for replicas when the role ends gets no
// reply at all.
func TestNobodyIsToldOfAWriteWhoseFateIsUnknown(t *testing.T) {
	t.Parallel()
	primary, replica := pair(t, longLease)
	replica.freeze()
	writer, reader := primary.Client(t), primary.Client(t)
	writer.Send("SET", "key", "value")
	primary.awaitWaiting(1)
	reader.Send("GET", "key")
	primary.awaitWaiting(2)
	primary.fence(2)
	for _, c := range []*servertest.Client{writer, reader} {
		if rest := c.AwaitClose(); rest != "" {
			t.Errorf("a client was told %q", rest)
		}
	}
}

// TestALongCommandIsNoSilenceOfReplicas: a primary that had not listened for four leases blamed its replicas. It
// disconnected the clients that waited for them, and refused writes.
func TestALongCommandIsNoSilenceOfReplicas(t *testing.T) {
	c := newCluster(t, shortLease)
	primary, replica := c.start("demo-1"), c.startProcess("demo-2")
	primary.promoteSync(1, 1, 1, replica) // the only member needs no lease
	replica.follow(1, primary)
	writer, busy := primary.Client(t), primary.Client(t)
	replica.connected()
	replica.freeze()
	writer.Send("SET", "key", "value")
	primary.awaitWaiting(1)
	busy.Must("OK", "DEBUG", "SLEEP", fmt.Sprint(4*shortLease/1000.0))
	busy.Must("PONG", "PING") // the timers that were due have run
	replica.Signal(t, syscall.SIGCONT)
	expect(t, writer, "OK")
}

// TestLongCommandsDoNotHideSilentReplicas: each one began the wait for the replicas anew, so clients waited and the
// status was silent for as long as such commands came.
func TestLongCommandsDoNotHideSilentReplicas(t *testing.T) {
	t.Parallel() // it sleeps
	c := newCluster(t, shortLease)
	primary, replica := c.start("demo-1"), c.startProcess("demo-2")
	primary.promoteSync(1, 1, 1, replica) // the only member needs no lease
	replica.follow(1, primary)
	writer, busy := primary.Client(t), primary.Client(t)
	replica.connected()
	replica.freeze()
	writer.Send("SET", "key", "value")
	primary.awaitWaiting(1)
	for range 2 {
		busy.Must("OK", "DEBUG", "SLEEP", fmt.Sprint(4*shortLease/1000.0))
		busy.Must("PONG", "PING") // the timers that were due have run
	}
	if st := primary.newStatus(); st.Sync == nil || !st.Sync.Stuck {
		t.Errorf("the status says %+v", st.Sync)
	}
	replica.Signal(t, syscall.SIGCONT)
	expect(t, writer, "OK")
}

// TestAPrimaryThatMayBeReplacedAnswersNoReads: in quorum mode a client never reads old data
// after new.
func TestAPrimaryThatMayBeReplacedAnswersNoReads(t *testing.T) {
	primary, replica := pair(t, shortLease)
	primary.until("the replica keeps the lease", func(st *instance.Status) bool { return st.Writes == instance.WritesAllowed })
	client := primary.Client(t)
	client.Must("OK", "SET", "key", "value")
	client.Must("value", "GET", "key")
	replica.freeze()
	servertest.Until(t, "reads are refused", func() error {
		reader := primary.Client(t)
		reader.Send("GET", "key")
		// One that is read when the lease ends gets no answer, and loses its connection.
		if reply, err := reader.Read(); err != nil || !refused(reply, "MASTERDOWN") {
			return fmt.Errorf("%v, %v", reply, err)
		}
		return nil
	})
}

// TestAPromotedInstanceShowsWhatReplicasHold: what it took over may be nowhere else.
func TestAPromotedInstanceShowsWhatReplicasHold(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	old, next, third := c.start("demo-1"), c.start("demo-2"), c.start("demo-3")
	old.promote(1, 3)
	next.follow(1, old)
	next.connected()
	old.Client(t).Must("OK", "SET", "key", "value")
	next.caughtUp(old)

	old.fence(2)
	next.promoteSync(2, 3, 1, old, third)
	reader := next.Client(t)
	reader.Send("GET", "key")
	next.awaitWaiting(1)
	third.follow(2, next)
	if reply, err := reader.Read(); reply != "value" {
		t.Errorf("the read was answered with %v, %v", reply, err)
	}
}

// TestAModeThatChangesLetsEverybodyGo: what waits is acknowledged as in the new mode.
func TestAModeThatChangesLetsEverybodyGo(t *testing.T) {
	t.Parallel()
	primary, replica := pair(t, longLease)
	replica.freeze()
	writer := primary.Client(t)
	writer.Send("SET", "key", "value")
	primary.awaitWaiting(1)
	primary.syncTerms(&instance.SyncTerms{})
	if reply, err := writer.Read(); reply != "OK" {
		t.Errorf("the write was answered with %v, %v", reply, err)
	}
	writer.Must("OK", "SET", "key", "more")

	primary.syncTerms(&instance.SyncTerms{Replicas: 1, Instances: []string{strings.Repeat("0", 40)}}) // who is not there
	if st := primary.status(); st.Sync.Settled {
		t.Errorf("the terms hold for all earlier writes: %+v", st.Sync)
	}
	replica.Signal(t, syscall.SIGCONT)
	primary.syncTerms(&instance.SyncTerms{Replicas: 1, Instances: []string{replica.status().InstanceID}})
	primary.until("the replica has the earlier writes", func(st *instance.Status) bool { return st.Sync.Settled })
	writer.Must("more", "GET", "key")
}

// TestAnInstanceVotesWhenItHasEverythingAgain: a process that has just started may have lost
// what the one before had acknowledged.
func TestAnInstanceVotesWhenItHasEverythingAgain(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	primary, dir := c.start("demo-1"), t.TempDir()
	replica := c.startProcess("demo-2", "--dir", dir)
	if primary.status().CaughtUp || replica.status().CaughtUp {
		t.Error("an instance that has just started cannot know what it has acknowledged")
	}
	primary.promoteSync(1, 2, 1, replica)
	if !primary.status().CaughtUp {
		t.Error("the primary has what there is")
	}
	replica.follow(1, primary)
	replica.until("it is level", func(st *instance.Status) bool { return st.CaughtUp })
	primary.Client(t).Must("OK", "SET", "key", "value")

	replica.Kill()
	replica = c.startProcess("demo-2", "--dir", dir)
	if replica.status().CaughtUp {
		t.Error("it was killed, and has lost the last write")
	}
	replica.follow(1, primary)
	replica.until("it is level again", func(st *instance.Status) bool { return st.CaughtUp })
}

// TestTheLogOfAKilledPrimaryIsIntact: when all instances were killed at once, the one that had led
// can say that it still has everything that it had answered.
func TestTheLogOfAKilledPrimaryIsIntact(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	dir, replica := t.TempDir(), c.start("demo-2")
	start := func() *member { return c.startProcess("demo-1", "--dir", dir, "--appendonly", "yes") }
	primary := start()
	if st := primary.status(); st.Intact || st.CaughtUp {
		t.Errorf("the first process had none before it: %s", spell(st))
	}
	primary.promoteSync(1, 2, 1, replica)
	replica.follow(1, primary)
	replica.connected()
	primary.Client(t).Must("OK", "SET", "key", "value")
	before := primary.status()
	vouches := func() {
		t.Helper()
		servertest.Until(t, "the next process will be told that nothing was lost", func() error {
			how, err := os.ReadFile(filepath.Join(dir, "lockstep-last-run"))
			if err == nil && strings.Contains(string(how), "lost") {
				err = errors.New(string(how))
			}
			return err
		})
	}
	vouches()

	primary.Kill()
	primary = start()
	loaded := func(st *instance.Status) bool { return st.Offset != nil && *st.Offset > 0 }
	st := primary.until("the log is loaded", loaded)
	if !st.Intact || st.CaughtUp || st.History.ReplicationID != before.History.ReplicationID || *st.Offset < before.Sync.HeldOffset {
		t.Errorf("after a kill: intact %v, caught up %v, %s; before: %s", st.Intact, st.CaughtUp, spell(st), spell(before))
	}
	primary.promote(2, 1)
	vouches()
	primary.Stop(t)
	if st := start().until("the log is loaded again", loaded); !st.Intact || !st.CaughtUp {
		t.Errorf("after an end in order: intact %v, caught up %v", st.Intact, st.CaughtUp)
	}
}

// TestWhatIsSaidOfALogFollowsItsSettings: CONFIG SET can switch the log off, or no longer have each write
// synced. The instance said at its next start that nothing was missing, and an election relied on it.
func TestWhatIsSaidOfALogFollowsItsSettings(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	dir := t.TempDir()
	primary := c.startProcess("demo-1", "--dir", dir, "--appendonly", "yes", "--appendfsync", "always")
	primary.promote(1, 1)
	client := primary.Client(t)
	primary.noted("each write is synced", true)
	client.Must("OK", "CONFIG", "SET", "appendfsync", "everysec")
	primary.noted("each write is synced", false)
	client.Must("OK", "CONFIG", "SET", "appendonly", "no")
	primary.noted("writes may be lost", true)
	client.Must("OK", "SET", "key", "value")
	primary.Kill()
	primary = c.startProcess("demo-1", "--dir", dir, "--appendonly", "yes")
	if st := primary.until("the log is loaded", func(st *instance.Status) bool { return st.Loading == nil }); st.Intact {
		t.Error("the log lacks a write, and is said to be intact")
	}
}

// TestALogWhoseSharedMemoryIsGone: a pod that is deleted takes with it what the log's file lacked. So
// its instance must not count as one that has everything; but in quorum mode the file lacks nothing, unless the operator has let
// shared memory count.
func TestALogWhoseSharedMemoryIsGone(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{"Async", "Quorum", "Auto"} {
		t.Run(mode, func(t *testing.T) {
			quorum := mode == "Quorum"
			c := newCluster(t, longLease)
			dir, replica := t.TempDir(), c.start("demo-2")
			start := func() *member {
				memory, remove, err := scratch.Memory()
				if err != nil {
					t.Skipf("no shared memory: %v", err)
				}
				t.Cleanup(remove)
				return c.startProcess("demo-1", "--dir", dir, "--appendonly", "yes", "--lockstep-shared-memory", memory)
			}
			primary := start()
			if mode == "Async" {
				primary.promote(1, 2)
			} else {
				terms := &instance.SyncTerms{Replicas: 1, Instances: []string{replica.status().InstanceID}, Buffered: mode == "Auto"}
				primary.Promote(instance.PromoteRequest{Epoch: 1, Members: 2, LeaseMillis: longLease, Sync: terms})
			}
			replica.follow(1, primary)
			replica.connected()
			primary.Client(t).Must("OK", "SET", "key", "value")
			servertest.Until(t, "the next process will be told that nothing was lost", func() error {
				how, err := os.ReadFile(filepath.Join(dir, "lockstep-last-run"))
				if err == nil && (strings.Contains(string(how), "lost") || strings.Contains(string(how), "memory") != (mode == "Auto")) {
					err = errors.New(string(how))
				}
				return err
			})
			if mode == "Auto" {
				primary.awaitBuffer(dir)
			}
			if strings.Contains(primary.Log(), "there is no shared memory") {
				t.Skip("this machine has none")
			}
			for round := range 2 { // the next process does not forget it
				primary.Kill()
				primary = start()
				st := primary.until("the log is loaded", func(st *instance.Status) bool { return st.Offset != nil && *st.Offset > 0 })
				if st.Intact != quorum {
					t.Errorf("intact: %v\n%s", st.Intact, primary.Log())
				}
				if want := mode == "Async" && round == 0; st.FilesIntact != want {
					t.Errorf("the files are intact, and only those: %v, want %v\n%s", st.FilesIntact, want, primary.Log())
				}
				if says := strings.Contains(primary.Log(), "had answered may be missing"); says != (!quorum && round == 0) {
					t.Errorf("it says that writes may be missing: %v\n%s", says, primary.Log())
				}
			}
		})
	}
}
