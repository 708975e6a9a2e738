package managed

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication/origin"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// How a cluster moves in from a live server outside: its primary follows that server until
// the cutover.

// oldServers are those that clusters are known to move in from. The newer ones are skipped
// unless hack/get-peer has unpacked them.
var oldServers = []string{"redis-server", "valkey81", "valkey91", "redis86", "redis88", "lockstep"}

func startOldServer(t *testing.T, name string, directives ...string) *servertest.Instance {
	t.Helper()
	directives = append([]string{"--repl-diskless-sync-delay", "0"}, directives...)
	switch name {
	case "redis-server":
		return servertest.StartRedis(t, directives...)
	case "lockstep":
		return servertest.StartProcess(t, directives...)
	}
	return servertest.StartBinary(t, rig.Peer(t, name), directives...)
}

func originOf(old *servertest.Instance) *instance.Origin {
	return &instance.Origin{Endpoint: instance.Endpoint{Host: "127.0.0.1", Port: old.Port}, Revision: "1"}
}

// promoteBehind makes m the primary of a cluster that moves in.
func (m *member) promoteBehind(epoch uint64, members int, o *instance.Origin) {
	m.t.Helper()
	st := m.status()
	m.must(m.api.Promote(m.ctx(), instance.PromoteRequest{
		Epoch: epoch, Members: members, LeaseMillis: m.lease, BootID: st.BootID, StatusSeq: st.Seq, Origin: o,
	}))
}

func (m *member) cutover(epoch uint64, mode instance.CutoverMode) (*instance.Status, error) {
	m.t.Helper()
	st := m.status()
	return m.api.Cutover(m.ctx(), instance.CutoverRequest{
		Epoch: epoch, BootID: st.BootID, StatusSeq: st.Seq, Mode: mode, TimeoutMillis: 1000,
		Successor: instance.Endpoint{Host: "127.0.0.1", Port: m.Port},
	})
}

// inStep waits until m has what its origin had a moment ago.
func (m *member) inStep() *instance.Status {
	m.t.Helper()
	return m.until("the primary is in step with its origin", func(st *instance.Status) bool {
		return st.Upstream != nil && st.Upstream.State == instance.LinkConnected && st.Origin.Offset != nil && st.Offset != nil && *st.Offset+1<<20 >= *st.Origin.Offset
	})
}

// mover is a client that never stops writing. When it is refused, or hears nothing, it goes
// on with the same write at the other address, as one does that was told of both.
type mover struct {
	acknowledged atomic.Int64 // keys 1 to this one
	longest      atomic.Int64 // pause between two acknowledgements, in nanoseconds
	stop         func()
}

func startMover(t *testing.T, at ...*servertest.Instance) *mover {
	w := &mover{}
	end, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		clients := make([]*servertest.Client, len(at))
		for i, a := range at {
			clients[i] = servertest.Dial(t, a.Addr)
		}
		last := time.Now()
		for n, turn := int64(1), 0; ; {
			select {
			case <-end:
				return
			default:
			}
			if accepted, _ := trySet(clients[turn], fmt.Sprintf("key:%d", n), fmt.Sprint(n)); !accepted {
				clients[turn].Close()
				clients[turn] = servertest.Dial(t, at[turn].Addr) // a refusal may have closed it
				turn = (turn + 1) % len(at)
				continue
			}
			w.acknowledged.Store(n)
			w.longest.Store(max(w.longest.Load(), int64(time.Since(last))))
			last = time.Now()
			n++
		}
	}()
	w.stop = func() { close(end); <-ended }
	return w
}

func (w *mover) more(t *testing.T) {
	t.Helper()
	seen := w.acknowledged.Load()
	servertest.Until(t, "writes are acknowledged", func() error {
		if n := w.acknowledged.Load(); n < seen+100 {
			return fmt.Errorf("%d writes, %d before", n, seen)
		}
		return nil
	})
}

func TestTheSourcesSentinelsNeitherPromoteNorAnnounceAnInstance(t *testing.T) {
	t.Parallel()
	m := newCluster(t, longLease).startProcess("demo-1")
	m.promoteBehind(1, 1, originOf(startOldServer(t, "lockstep")))
	m.inStep()
	info := m.Client(t).Text("INFO", "replication")
	if !strings.Contains(info, "slave_priority:0\r") || !strings.Contains(info, "replica_announced:0\r") {
		t.Error(info)
	}
}

func TestAClusterAnswersNoReadBeforeItHasTheSourcesData(t *testing.T) {
	t.Parallel()
	old := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	source := old.Client(t)
	source.Must("OK", "SET", "before", "value")
	source.Must("OK", "ACL", "SETUSER", "default", "-psync", "-sync")
	c := newCluster(t, longLease)
	first, second := c.start("demo-1"), c.start("demo-2")
	first.promoteBehind(1, 2, originOf(old))
	second.follow(1, first)
	for _, m := range []*member{first, second} {
		for _, read := range [][]string{{"GET", "before"}, {"DBSIZE"}, {"EVAL", "return redis.call('GET', KEYS[1])", "1", "before"}} {
			if reply := fmt.Sprint(m.Client(t).Do(read...)); !strings.Contains(reply, "MASTERDOWN This instance has not received") {
				t.Errorf("%q is answered with %s", read, reply)
			}
		}
	}
	source.Must("OK", "ACL", "SETUSER", "default", "+@all")
	first.inStep()
	second.connected()
	first.Client(t).Must("value", "GET", "before")
	second.Client(t).Must("value", "GET", "before")
}

func TestAClusterMovesInWithoutLosingAWrite(t *testing.T) {
	t.Parallel()
	for _, name := range oldServers {
		t.Run(name, func(t *testing.T) {
			old := startOldServer(t, name)
			old.Client(t).Must("OK", "SET", "before", "value")
			c := newCluster(t, longLease)
			first, second := c.startProcess("demo-1"), c.startProcess("demo-2")
			writer := startMover(t, old, first.Instance)
			writer.more(t)

			first.promoteBehind(1, 2, originOf(old))
			first.inStep()
			second.follow(1, first)
			second.connected()
			first.verdict(instance.WritesOrigin)
			if accepted, reply := trySet(first.Client(t), "key", "value"); accepted || !refused(reply, "READONLY") {
				t.Errorf("a write before the cutover was answered with %v", reply)
			}
			writer.more(t)

			st := first.must(first.cutover(1, instance.CutoverStop))
			if !st.Origin.Left || st.Writes != instance.WritesFenced {
				t.Errorf("after the cutover: %+v, %s", st.Origin, spell(st))
			}
			second.fence(2)
			first.fence(2)
			first.promote(2, 2)
			second.follow(2, first)
			writer.more(t)
			if accepted, reply := trySet(old.Client(t), "key", "value"); accepted || !refused(reply, "NOREPLICAS", "READONLY") {
				t.Errorf("the old server answers a write with %v", reply)
			}
			writer.stop()
			second.caughtUp(first)
			if up := second.status().Upstream; up.FullSyncs != 1 {
				t.Errorf("the second instance took %d full copies, want only the first", up.FullSyncs)
			}
			for _, m := range []*member{first, second} {
				holdsAll(t, m, writer.acknowledged.Load())
			}
			t.Logf("%d writes; the longest pause was %v; %s", writer.acknowledged.Load(), time.Duration(writer.longest.Load()).Round(time.Millisecond), st.Origin.Remark)
		})
	}
}

// TestAWriteThatWaitsForTheCutoverGoesOnWithThePromotion: it waited for two more seconds.
func TestAWriteThatWaitsForTheCutoverGoesOnWithThePromotion(t *testing.T) {
	t.Parallel()
	m := newCluster(t, longLease).start("demo-1")
	m.promoteBehind(1, 1, originOf(startOldServer(t, "redis-server")))
	m.inStep()
	writer, reader := m.Client(t), m.Client(t)
	m.must(m.cutover(1, instance.CutoverStop))
	writer.Write(servertest.Request("SET", "key", "value"))
	reader.AwaitInfo("clients", "blocked_clients", "1")
	m.promote(2, 1)
	reader.Must("value", "GET", "key")
}

func holdsAll(t *testing.T, m *member, acknowledged int64) {
	t.Helper()
	reader := m.Client(t)
	reader.Must("value", "GET", "before")
	for n := int64(1); n <= acknowledged; n++ {
		if reply := reader.Do("GET", fmt.Sprintf("key:%d", n)); reply != fmt.Sprint(n) {
			t.Fatalf("write %d of %d was acknowledged and is %v", n, acknowledged, reply)
		}
	}
}

// TestAFailedCutoverIsUndone: the origin has more than arrives in time, and takes writes again.
func TestAFailedCutoverIsUndone(t *testing.T) {
	t.Parallel()
	old := startOldServer(t, "redis-server")
	c := newCluster(t, longLease)
	m := c.startProcess("demo-1")
	m.promoteBehind(1, 1, originOf(old))
	m.inStep()
	client := old.Client(t)
	client.Must("OK", "CONFIG", "SET", "min-replicas-max-lag", "0")
	// The link is cut and cannot come back, but the questions beside it are answered.
	client.Must("OK", "ACL", "SETUSER", "default", "-psync", "-sync")
	client.Do("CLIENT", "KILL", "TYPE", "replica")
	client.Must("OK", "SET", "missing", "value")
	if _, err := m.cutover(1, instance.CutoverStop); instance.CodeOf(err) != instance.CodeOrigin {
		t.Fatalf("the cutover ended with %v", err)
	}
	if accepted, reply := trySet(old.Client(t), "key", "value"); !accepted {
		t.Errorf("the old server answers a write with %v", reply)
	}
	for directive, want := range map[string]string{"min-replicas-to-write": "0", "min-replicas-max-lag": "0"} {
		if got := fmt.Sprint(client.Do("CONFIG", "GET", directive)); got != fmt.Sprint([]any{directive, want}) {
			t.Errorf("CONFIG GET says %s, want %s", got, want)
		}
	}
	client.Must("OK", "ACL", "SETUSER", "default", "+psync", "+sync")
	m.inStep()
	m.must(m.cutover(1, instance.CutoverStop))
}

// TestACutoverWaitsForTheReplicas: the primary could leave the origin and die, with the only copy of the last
// writes that the origin had acknowledged.
func TestACutoverWaitsForTheReplicas(t *testing.T) {
	t.Parallel()
	old := startOldServer(t, "redis-server")
	c := newCluster(t, longLease)
	first, second := c.startProcess("demo-1"), c.startProcess("demo-2")
	first.promoteBehind(1, 2, originOf(old))
	first.inStep()
	second.follow(1, first)
	first.replicaOnline()
	second.freeze()
	old.Client(t).Must("OK", "SET", "last", "value")
	for _, mode := range []instance.CutoverMode{instance.CutoverStop, instance.CutoverStopped} {
		if _, err := first.cutover(1, mode); instance.CodeOf(err) != instance.CodeOrigin {
			t.Fatalf("the cutover (%s) ended with %v", mode, err)
		}
	}
	old.Client(t).Must("OK", "SET", "last", "again")
	second.Signal(t, syscall.SIGCONT)
	second.caughtUp(first)
	first.must(first.cutover(1, instance.CutoverStop))
	first.Kill()
	second.fence(2)
	second.promote(2, 2)
	second.Client(t).Must("again", "GET", "last")
}

// TestAnOriginWithoutConfigIsMadeAReplica, which refuses writes as well.
func TestAnOriginWithoutConfigIsMadeAReplica(t *testing.T) {
	t.Parallel()
	old := startOldServer(t, "redis-server")
	c := newCluster(t, longLease)
	m := c.startProcess("demo-1")
	old.Client(t).Must("OK", "ACL", "SETUSER", "mover", "on", ">secret", "+@all", "-config", "~*", "&*")
	o := originOf(old)
	o.User, o.Password = "mover", "secret"
	m.promoteBehind(1, 1, o)
	m.inStep()
	m.until("the status tells what is in the way", func(st *instance.Status) bool {
		return strings.Contains(st.Origin.Obstacle, "min-replicas-to-write")
	})
	m.must(m.cutover(1, instance.CutoverStop))
	if accepted, reply := trySet(old.Client(t), "key", "value"); accepted || !refused(reply, "READONLY") {
		t.Errorf("the old server answers a write with %v", reply)
	}
}

// TestAPrimaryThatMovesInHandsOver to another instance, which follows the origin from where
// it is, although the origin is being written to all the time.
func TestAPrimaryThatMovesInHandsOver(t *testing.T) {
	t.Parallel()
	old := startOldServer(t, "redis-server")
	writer := startMover(t, old)
	defer writer.stop()
	c := newCluster(t, longLease)
	first, second := c.startProcess("demo-1"), c.startProcess("demo-2")
	first.promoteBehind(1, 2, originOf(old))
	first.inStep()
	second.follow(1, first)
	second.connected()
	writer.more(t)
	first.must(first.handover(1, second.status().InstanceID, 500))
	first.fence(2)
	second.fence(2)
	second.promoteBehind(2, 2, originOf(old))
	second.inStep()
	first.follow(2, second)
	first.connected()
	writer.more(t)
	for name, up := range map[string]*instance.Upstream{"the new primary": second.status().Upstream, "the old one": first.status().Upstream} {
		if up.LastSync != instance.SyncPartial {
			t.Errorf("%s has synchronized by %+v", name, up)
		}
	}
}

// TestAClusterMovesInOverTLS, with a password and a certificate of its own.
func TestAClusterMovesInOverTLS(t *testing.T) {
	t.Parallel()
	ca := servertest.NewAuthority(t)
	ca.Issue(t, "old")
	ca.Issue(t, "cluster")
	port := servertest.FreePort(t)
	old := startOldServer(t, "redis-server", ca.Directives("old", fmt.Sprint(port))...)
	old.Client(t).Must("OK", "CONFIG", "SET", "requirepass", "secret")
	c := newCluster(t, longLease)
	m := c.startProcess("demo-1")
	read := func(name string) string {
		content, err := os.ReadFile(ca.File(name))
		if err != nil {
			t.Fatal(err)
		}
		return string(content)
	}
	o := &instance.Origin{
		Endpoint: instance.Endpoint{Host: "127.0.0.1", Port: port}, Password: "wrong", Revision: "1",
		TLS: &instance.OriginTLS{CA: read("ca.pem"), ServerName: "localhost", Cert: read("cluster.pem"), Key: read("cluster.key")},
	}
	m.promoteBehind(1, 1, o)
	m.until("the status tells of the password", func(st *instance.Status) bool {
		return st.Upstream != nil && strings.Contains(st.Upstream.LastError, "WRONGPASS")
	})
	o.Password, o.Revision = "secret", "2"
	m.promoteBehind(1, 1, o)
	m.inStep()
	m.must(m.cutover(1, instance.CutoverStop))
}

// TestTheWayBack, as docs/moving-in.md tells it: the old server follows the cluster, and gets its
// role back with everything that was written since.
func TestTheWayBack(t *testing.T) {
	t.Parallel()
	for _, name := range oldServers {
		t.Run(name, func(t *testing.T) {
			old := startOldServer(t, name)
			old.Client(t).Must("OK", "SET", "before", "value")
			c := newCluster(t, longLease)
			c.users = []instance.User{application("a")}
			m := c.startProcess("demo-1")
			m.promoteBehind(1, 1, originOf(old))
			m.inStep()
			m.must(m.cutover(1, instance.CutoverStop))
			m.fence(2)
			m.promote(2, 1)
			cluster, back := m.login(t, "a"), old.Client(t)
			cluster.Must("OK", "SET", "since", "value")

			back.Must("OK", "CONFIG", "SET", "masterauth", "a")
			back.Must("OK", "REPLICAOF", "127.0.0.1", fmt.Sprint(m.Port))
			cluster.Must("OK", "SET", "moved-back", "yes")
			servertest.Until(t, "the old server has the last write", func() error {
				if got := fmt.Sprint(old.Client(t).Do("GET", "moved-back")); got != "yes" {
					return fmt.Errorf("it says %s", got)
				}
				return nil
			})
			again := old.Client(t)
			again.Must("OK", "REPLICAOF", "NO", "ONE")
			again.Must("OK", "CONFIG", "SET", "min-replicas-to-write", "0")
			again.Must("OK", "SET", "key", "value")
			again.Must("value", "GET", "since")
			again.Must("value", "GET", "before")
		})
	}
}

// TestDataThatLeavesNoRoomForWritesIsReportedBeforeTheCutover: a replica takes all of it, whatever
// maxmemory says, and would then refuse the first write as a primary.
func TestDataThatLeavesNoRoomForWritesIsReportedBeforeTheCutover(t *testing.T) {
	t.Parallel()
	old := startOldServer(t, "redis-server")
	old.Client(t).Must("OK", "SET", "large", strings.Repeat("x", 8<<20))
	c := newCluster(t, longLease)
	m := c.startProcess("demo-1", "--maxmemory", "4mb")
	m.promoteBehind(1, 1, originOf(old))
	m.inStep()
	m.until("the status tells that memory is full", func(st *instance.Status) bool {
		return st.Refusal != nil && st.Refusal.Reason == instance.RefusesMemory
	})
}

// TestAnObstacleThatWasRemovedIsForgotten: the cutover stayed refused after the user had done what the status asked for.
func TestAnObstacleThatWasRemovedIsForgotten(t *testing.T) {
	t.Parallel()
	old := startOldServer(t, "redis-server")
	old.Client(t).Must("OK", "ACL", "SETUSER", "default", "-config")
	m := newCluster(t, longLease).start("demo-1")
	m.promoteBehind(1, 1, originOf(old))
	m.until("there is an obstacle", func(st *instance.Status) bool { return st.Origin.Obstacle != "" })
	old.Client(t).Must("OK", "ACL", "SETUSER", "default", "+config")
	m.until("there is none", func(st *instance.Status) bool { return st.Origin.Obstacle == "" })
}

func TestTheStatusNamesTheSettingsAndUsersThatOnlyTheOriginHas(t *testing.T) {
	t.Parallel()
	old := startOldServer(t, "redis-server")
	client := old.Client(t)
	client.Must("OK", "CONFIG", "SET", "maxmemory-policy", "volatile-lru", "notify-keyspace-events", "Ex")
	client.Must("OK", "ACL", "SETUSER", "jobs", "on", ">secret", "~queue:*", "+@list")
	m := newCluster(t, longLease).start("demo-1", "--notify-keyspace-events", "EA")
	m.promoteBehind(1, 1, originOf(old))
	const want = `maxmemory-policy is "volatile-lru" there and "noeviction" here: set it in spec.config; ` +
		`users exist only there ("jobs"): add them to spec.users`
	m.until("it names the policy and the user", func(st *instance.Status) bool { return st.Origin.Differences == want })
	client.Must("OK", "CONFIG", "SET", "maxmemory-policy", "noeviction")
	other := fmt.Sprintf("%x", sha256.Sum256([]byte("other")))
	m.admit(instance.User{Name: "jobs", Passwords: []string{other}, Rules: []string{"~*", "+@list"}})
	m.until("it names the rules and the password", func(st *instance.Status) bool {
		return strings.Contains(st.Origin.Differences, `other permissions there ("jobs")`) &&
			strings.Contains(st.Origin.Differences, `do not work here ("jobs")`)
	})
	client.Must("OK", "ACL", "SETUSER", "default", "-acl")
	m.until("it names only what it cannot see", func(st *instance.Status) bool {
		return st.Origin.Differences == "" && strings.Contains(st.Origin.Uncompared, "+acl|list")
	})
}

// TestACutoverWaitsForTheDisk: a restart right after it would have lacked the old server's last writes.
func TestACutoverWaitsForTheDisk(t *testing.T) {
	t.Parallel()
	old, disk := startOldServer(t, "redis-server"), &servertest.Disk{}
	m := newCluster(t, longLease).startOn("demo-1", disk, "--appendonly", "yes", "--appendfsync", "always")
	link := disk.Hang("link")
	defer link()
	m.promoteBehind(1, 1, originOf(old))
	m.until("it says that its disk lacks the copy", func(st *instance.Status) bool { return st.Origin != nil && st.Origin.AwaitsLog })
	link()
	m.inStep()
	m.until("the copy is the log's base", func(st *instance.Status) bool { return !st.Origin.AwaitsLog })
	release := disk.Hang("sync")
	defer release()
	old.Client(t).Must("OK", "SET", "last", "v")
	if _, err := m.cutover(1, instance.CutoverStop); err == nil || !strings.Contains(err.Error(), "the log on disk had only") {
		t.Fatalf("the cutover has ended with %v", err)
	}
	old.Client(t).Must("OK", "SET", "later", "v")
	release()
	if st := m.must(m.cutover(1, instance.CutoverStop)); !st.Origin.Left {
		t.Errorf("with a disk that works: %s", spell(st))
	}
}

// TestAnEarlierCutoverCannotUndoALaterOne: a primary was frozen behind the step that makes the old server refuse writes.
// It woke up after its successor's cutover, found that it was too late, and had the old server take writes again.
func TestAnEarlierCutoverCannotUndoALaterOne(t *testing.T) {
	old := startOldServer(t, "redis-server")
	stop := func(reach func(context.Context, origin.Position) error) error {
		peer, err := origin.Dial(t.Context(), origin.Login{Address: old.Addr})
		if err != nil {
			t.Fatal(err)
		}
		defer peer.Close()
		_, err = peer.Stop(t.Context(), origin.Cutover{Reach: reach, Patience: time.Second})
		return err
	}
	steps := 0
	err := stop(func(context.Context, origin.Position) error {
		if steps++; steps == 1 {
			return nil
		}
		if err := stop(func(context.Context, origin.Position) error { return nil }); err != nil {
			t.Errorf("the successor's cutover: %v", err)
		}
		return context.DeadlineExceeded
	})
	if accepted, reply := trySet(old.Client(t), "lost", "v"); err == nil || accepted {
		t.Errorf("the earlier cutover has ended with %v, and the old server answers a write with %v", err, reply)
	}
}

// At 90% of its maxmemory, Valkey refused two thirds of all writes once a follower had made it create a backlog.
func TestASourceWithoutMemoryForABacklogIsFollowedOnlyWithConsent(t *testing.T) {
	t.Parallel()
	old := startOldServer(t, "redis-server", "--maxmemory", "12mb", "--repl-backlog-size", "16mb")
	m := newCluster(t, longLease).start("demo-1")
	from := originOf(old)
	m.promoteBehind(1, 1, from)
	m.until("it says why it waits", func(st *instance.Status) bool { return strings.Contains(st.Origin.SourceFull, "backlog of 16Mi") })
	if st := m.newStatus(); st.Upstream.State != instance.LinkConnecting || old.Client(t).Info()["repl_backlog_active"] != "0" {
		t.Errorf("the source has been asked: %s", spell(st))
	}
	from.AllowFull, from.Revision = true, "2"
	m.promoteBehind(1, 1, from)
	m.inStep()
}
