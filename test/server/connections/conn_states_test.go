package connections_test

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestNewUsersDoNotRestrictThePrimary: its stream became a client of the default user, and the replica left out
// those commands of a transaction that this user may not run.
func TestNewUsersDoNotRestrictThePrimary(t *testing.T) {
	primary := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	replica := startWithUsers(t, "user default on nopass ~* +@all -incr\n").Client(t)
	replica.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(primary.Port))
	replica.AwaitInfo("replication", "master_link_status", "up")
	replica.Must("OK", "ACL", "LOAD")
	c := primary.Client(t)
	transact(c, "INCR a", "SET b 2")
	c.Receive()
	c.Must("1", "WAIT", "1", "0")
	replica.Must("[1 2]", "MGET", "a", "b")
}

func startWithUsers(t *testing.T, users string) *servertest.Instance {
	path := filepath.Join(t.TempDir(), "users.acl")
	if err := os.WriteFile(path, []byte(users), 0o600); err != nil {
		t.Fatal(err)
	}
	return servertest.Start(t, "--aclfile", path)
}

// transact sends a transaction, and leaves the reply to EXEC unread.
func transact(c *servertest.Client, requests ...string) {
	rig.QueueAll(c, requests)
	c.Send("EXEC")
}

// TestAClientMayExceedItsLimitInTheMiddleOfAReply: the server crashed when it finished the reply.
func TestAClientMayExceedItsLimitInTheMiddleOfAReply(t *testing.T) {
	i := servertest.StartProcess(t, "--notify-keyspace-events", "Et")
	c, key := i.Client(t), strings.Repeat("k", 100_000)
	c.Must("OK", "XGROUP", "CREATE", key, "group", "0", "MKSTREAM")
	c.Do("HELLO", "3")
	c.Do("PSUBSCRIBE", "*")
	c.Must("OK", "CONFIG", "SET", "client-output-buffer-limit", "pubsub 250000 0 0")
	transact(c, "PING "+key+key, "XREADGROUP GROUP group new STREAMS "+key+" 0")
	c.AwaitClose()
	i.Client(t).Must("PONG", "PING")
}

// TestNothingOvertakesATransactionThatWaitsForFiles: a client that gets the invalidation before the value
// caches that value for ever.
func TestNothingOvertakesATransactionThatWaitsForFiles(t *testing.T) {
	c := startWithUsers(t, "user alice on nopass ~* +@all\n").Client(t)
	c.Do("HELLO", "3", "AUTH", "alice", "any")
	c.Must("OK", "CLIENT", "TRACKING", "ON")
	transact(c, "EXISTS k", "SET k v", "ACL SAVE")
	if got := fmt.Sprint(c.Receive(), c.Receive()); got != "[0 OK OK] [invalidate [k]]" {
		t.Errorf("reply and invalidation: %s", got)
	}
	transact(c, "ACL SAVE", "ACL DELUSER alice")
	if got := c.AwaitClose(); got != "*2\r\n+OK\r\n:1\r\n" {
		t.Errorf("before the connection ends: %q", got)
	}
}

// TestWritesThatTheServerHoldsBackAreNotLost: it read on, and disconnected a client when that had sent too
// much, or all that it had to send.
func TestWritesThatTheServerHoldsBackAreNotLost(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	for _, writes := range []int{1, 4000} {
		i := servertest.Start(t, "--client-query-buffer-limit", "1mb")
		mover, loader := i.Client(t), i.Client(t)
		mover.Must("OK", "SET", "moved", "v")
		mover.Send("MIGRATE", "127.0.0.1", strconv.Itoa(silent.Addr().(*net.TCPAddr).Port), "moved", "0", "300")
		target, err := silent.Accept()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { target.Close() })
		loader.Write(bytes.Repeat(servertest.Request("SET", "k", strings.Repeat("v", 1000)), writes))
		if err := loader.Conn().(*net.TCPConn).CloseWrite(); err != nil {
			t.Fatal(err)
		}
		if got := strings.Count(loader.AwaitClose(), "+OK"); got != writes {
			t.Errorf("%d of %d writes are answered", got, writes)
		}
	}
}

// TestWaitingForAReplyIsNotIdleness: the directive timeout counted from the last request.
func TestWaitingForAReplyIsNotIdleness(t *testing.T) {
	disk := &servertest.Disk{}
	i := servertest.StartOn(t, disk, "--appendonly", "yes", "--appendfsync", "always")
	writer, idle := i.Client(t), i.Client(t)
	release := disk.Hang("write")
	defer release()
	writer.Send("XADD", "k", "1-1", "f", "v")
	idle.Do("XREAD", "BLOCK", "0", "STREAMS", "k", "0")
	idle.Must("OK", "CONFIG", "SET", "timeout", "1")
	idle.AwaitClose()
	release()
	if got := writer.Receive(); got != "1-1" {
		t.Errorf("the write: %v", got)
	}
}

// TestNoRepliesWaitForAReplica: it gets only its stream, so they would wait for ever.
func TestNoRepliesWaitForAReplica(t *testing.T) {
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	c, replica := i.Client(t), i.Client(t)
	replica.Must("OK", "MONITOR")
	replica.Send("SYNC")
	if _, err := replica.Conn().Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	c.Do("ECHO", strings.Repeat("x", 100_000))
	if line := c.Text("CLIENT", "LIST", "TYPE", "replica"); !strings.Contains(line, " omem=0 ") {
		t.Errorf("the former monitor: %s", line)
	}
	replica.Write([]byte("*x\r\n"))
	replica.AwaitClose()
}

// TestClientCachingLastsWhileAReadWaits: the reply was never invalidated.
func TestClientCachingLastsWhileAReadWaits(t *testing.T) {
	i := servertest.Start(t)
	reader, writer := i.Client(t), i.Client(t)
	reader.Do("HELLO", "3")
	reader.Must("OK", "CLIENT", "TRACKING", "ON", "OPTIN")
	reader.Must("OK", "CLIENT", "CACHING", "YES")
	reader.Send("XREAD", "BLOCK", "0", "STREAMS", "k", "0")
	writer.AwaitBlocked(1)
	writer.Do("XADD", "k", "*", "f", "v")
	reader.Receive() // an invalidation
	reader.Receive() // the entry
	writer.Do("DEL", "k")
	reader.Must("[invalidate [k]]", "PING")
}

// TestOneReloadAtATime: two loads at once crashed the server.
func TestOneReloadAtATime(t *testing.T) {
	disk := &servertest.Disk{}
	i := servertest.StartOn(t, disk, "--appendonly", "yes", "--enable-debug-command", "yes")
	first, second := i.Client(t), i.Client(t)
	release := disk.Hang("write")
	defer release()
	first.Must("OK", "SET", "k", "v")
	first.Send("DEBUG", "LOADAOF")
	second.AwaitBlocked(1)
	for _, how := range []string{"RELOAD", "LOADAOF"} {
		second.Must("LOADING Redis is loading the dataset in memory", "DEBUG", how)
	}
	release()
	first.Receive()
	second.Must("OK", "DEBUG", "RELOAD")
	second.Must("v", "GET", "k")
}
