package replication_test

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

func TestHandshakeOnTheWire(t *testing.T) {
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	w := rig.DialReplica(t, i)
	for _, tc := range []struct {
		say  []string
		want string
	}{
		{[]string{"PING"}, "+PONG"},
		{[]string{"REPLCONF", "listening-port", "6380"}, "+OK"},
		{[]string{"REPLCONF", "ip-address", "10.1.2.3"}, "+OK"},
		{[]string{"REPLCONF", "capa", "eof", "capa", "psync2", "capa", "from-the-future"}, "+OK"},
		{[]string{"REPLCONF", "version", "8.0.1"}, "+OK"},
		{[]string{"REPLCONF", "nonsense", "1"}, "-ERR Unrecognized REPLCONF option: nonsense"},
		{[]string{"REPLCONF", "listening-port"}, "-ERR syntax error"},
		{[]string{"REPLCONF", "lockstep-hello", "1", strings.Repeat("a", 40)}, "-ERR Unrecognized REPLCONF option: lockstep-hello"},
		{[]string{"PSYNC", "?", "x"}, "-ERR value is not an integer or out of range"},
	} {
		w.Expect(tc.say, tc.want)
	}
	// An acknowledgement has no reply, also from one that is no replica.
	w.Say("REPLCONF", "ACK", "5")
	w.Expect([]string{"PING"}, "+PONG")
	w.Online()
	c := i.Client(t)
	if got := c.Info("replication")["slave0"]; !strings.HasPrefix(got, "ip=10.1.2.3,port=6380,state=online,offset=0,lag=") {
		t.Fatalf("slave0:%s", got)
	}
}

// Offsets are off by one in every wrong implementation: FULLRESYNC tells the count so
// far, PSYNC asks for the next byte.
func TestWhoMayContinueOnTheWire(t *testing.T) {
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	c := i.Client(t)
	first := rig.DialReplica(t, i)
	id, offset := first.Online("psync2")
	c.Do("SET", "k", "v")
	first.Say("REPLCONF", "ACK", strconv.FormatInt(offset, 10))
	if got := first.Command() + "; " + first.Command(); got != "SELECT 0; SET k v" {
		t.Fatalf("the stream begins with %q", got)
	}
	end, err := strconv.ParseInt(c.Info("replication")["master_repl_offset"], 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		name string
		id   string
		next int64
		want string
	}{
		{"nothing missed", id, end + 1, "+CONTINUE " + id},
		{"the last byte missed", id, end, "+CONTINUE " + id},
		{"everything missed", id, 1, "+CONTINUE " + id},
		{"ahead by one byte", id, end + 2, "+FULLRESYNC " + id},
		{"before the first byte", id, 0, "+FULLRESYNC " + id},
		{"another history", strings.Repeat("b", 40), 1, "+FULLRESYNC " + id},
	} {
		t.Run(tc.name, func(t *testing.T) {
			w := rig.DialReplica(t, i)
			w.Expect([]string{"REPLCONF", "capa", "psync2"}, "+OK")
			w.Say("PSYNC", tc.id, strconv.FormatInt(tc.next, 10))
			if got, _ := w.LineAfterNewlines(); !strings.HasPrefix(got, tc.want) {
				t.Fatalf("got %q, want %q", got, tc.want)
			}
		})
	}
	t.Run("who did not offer psync2 gets no ID", func(t *testing.T) {
		w := rig.DialReplica(t, i)
		w.Expect([]string{"PSYNC", id, strconv.FormatInt(end+1, 10)}, "+CONTINUE")
	})
}

// After a snapshot whose end only a mark tells, nothing is sent until the replica has
// shown that it found the end.
func TestStreamWaitsForTheFirstAckAfterAMark(t *testing.T) {
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	c := i.Client(t)
	w := rig.DialReplica(t, i)
	_, offset := w.Online("eof")
	c.Must("OK", "SET", "k", "v")
	w.Silent(300 * time.Millisecond)
	w.Say("REPLCONF", "ACK", strconv.FormatInt(offset, 10))
	if got := w.Command(); got != "SELECT 0" {
		t.Fatalf("the stream begins with %q", got)
	}
}

// While a replica waits for its snapshot, it hears a newline every second; once it is
// online, never.
func TestNewlinesWhileWaiting(t *testing.T) {
	t.Parallel() // it waits most of the time
	i := servertest.Start(t, "--repl-diskless-sync-delay", "3")
	w := rig.DialReplica(t, i)
	w.Expect([]string{"REPLCONF", "capa", "eof"}, "+OK")
	w.Say("PSYNC", "?", "-1")
	line, newlines := w.LineAfterNewlines()
	if !strings.HasPrefix(line, "+FULLRESYNC") || newlines < 2 {
		t.Fatalf("%d newlines before %q", newlines, line)
	}
	w.Snapshot()
	w.Say("REPLCONF", "ACK", "0")
	if got := w.Command(); got != "ping" {
		t.Fatalf("the stream of an idle primary begins with %q", got)
	}
	w.Silent(1500 * time.Millisecond)
}

// A replica that does not read is dropped at the limit of its class, not before the
// backlog's size.
func TestSlowReplicaIsDropped(t *testing.T) {
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0", "--repl-backlog-size", "1mb",
		"--client-output-buffer-limit", "replica 2mb 0 0")
	c := i.Client(t)
	w := rig.DialReplica(t, i)
	w.Online()
	if err := w.C.(*net.TCPConn).SetReadBuffer(4096); err != nil {
		t.Fatal(err)
	}
	value := strings.Repeat("x", 256<<10)
	servertest.Until(t, "the replica is gone", func() error {
		c.Must("OK", "SET", "k", value)
		if n := c.Info("replication")["connected_slaves"]; n != "0" {
			return fmt.Errorf("connected_slaves:%s", n)
		}
		return nil
	})
	if n := c.Info("stats")["client_output_buffer_limit_disconnections"]; n != "1" {
		t.Fatalf("client_output_buffer_limit_disconnections:%s", n)
	}
}

// A backlog that no replica has needed for its time to live is freed, and the history
// ends with it, because later writes are not counted.
func TestExpiredBacklogEndsTheHistory(t *testing.T) {
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0", "--repl-backlog-ttl", "1")
	c := i.Client(t)
	w := rig.DialReplica(t, i)
	id, _ := w.Online()
	_ = w.C.Close()
	c.AwaitInfo("replication", "repl_backlog_active", "0")
	if now := c.Info("replication")["master_replid"]; now == id {
		t.Fatal("the history goes on under the same name")
	}
}

func TestRoleOfAPrimary(t *testing.T) {
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	w := rig.DialReplica(t, i)
	w.Expect([]string{"REPLCONF", "listening-port", "7777"}, "+OK")
	w.Online()
	w.Say("REPLCONF", "ACK", "0")
	c := i.Client(t)
	if got := fmt.Sprint(c.Do("ROLE")); !strings.HasPrefix(got, "[master ") || !strings.HasSuffix(got, "[[127.0.0.1 7777 0]]]") {
		t.Fatalf("ROLE: %s", got)
	}
}

func TestWaitNeverBlocksInATransaction(t *testing.T) {
	c := servertest.Start(t).Client(t)
	c.Must("OK", "MULTI")
	c.Do("SET", "k", "v")
	c.Do("WAIT", "3", "0")
	if got := fmt.Sprint(c.Do("EXEC")); got != "[OK 0]" {
		t.Fatalf("EXEC: %s", got)
	}
}

func TestWaitsEndInAnyOrder(t *testing.T) {
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	c := i.Client(t)
	var clients [7]*servertest.Client
	var ids [len(clients)]string
	for n := range clients {
		clients[n] = i.Client(t)
		ids[n] = fmt.Sprint(clients[n].Do("CLIENT", "ID"))
		clients[n].Send("WAIT", "1", "0")
		c.AwaitBlocked(n + 1)
	}
	unblocked := []int{1, 6, 4, 0}
	for _, n := range unblocked {
		c.Do("CLIENT", "UNBLOCK", ids[n])
	}
	servertest.Start(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(i.Port))
	for n, waiting := range clients {
		want := "1"
		if slices.Contains(unblocked, n) {
			want = "0"
		}
		if got := fmt.Sprint(waiting.Receive()); got != want {
			t.Errorf("client %d is told %s, want %s", n, got, want)
		}
		waiting.Must("PONG", "PING")
	}
}

// A snapshot is of one moment, however much is written while it is made, and the
// stream continues exactly there.
func TestSnapshotIsOfItsMoment(t *testing.T) {
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0", "--enable-debug-command", "yes")
	c := i.Client(t)
	const keys = 30000
	c.Must("OK", "DEBUG", "POPULATE", strconv.Itoa(keys), "key", "100")
	replica := servertest.Start(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(i.Port))
	for n := range keys {
		c.Send("SET", fmt.Sprintf("key:%d", n), fmt.Sprintf("new%d", n))
	}
	for range keys {
		if got := c.Receive(); got != "OK" {
			t.Fatalf("SET: %v", got)
		}
	}
	r := replica.Client(t)
	servertest.Until(t, "the replica has everything", func() error {
		want, have := c.Info("replication")["master_repl_offset"], r.Info("replication")
		if have["master_link_status"] != "up" || have["master_repl_offset"] != want {
			return fmt.Errorf("link %s, offset %s of %s", have["master_link_status"], have["master_repl_offset"], want)
		}
		return nil
	})
	if got, want := fmt.Sprint(r.Do("DBSIZE")), strconv.Itoa(keys); got != want {
		t.Fatalf("DBSIZE %s, want %s", got, want)
	}
	for n := range keys {
		r.Send("GET", fmt.Sprintf("key:%d", n))
	}
	for n := range keys {
		if got, want := r.Receive(), fmt.Sprintf("new%d", n); got != want {
			t.Fatalf("key:%d is %v, want %s", n, got, want)
		}
	}
}

// A snapshot that cannot be written leaves the previous file alone, and says so.
func TestFailedSaveKeepsTheOldFile(t *testing.T) {
	dir := t.TempDir()
	i := servertest.Start(t, "--dir", dir)
	c := i.Client(t)
	c.Must("OK", "SET", "k", "v")
	c.Must("OK", "SAVE")
	before, err := os.ReadFile(filepath.Join(dir, "dump.rdb"))
	if err != nil {
		t.Fatal(err)
	}
	// A directory in the way of the rename: root may write everywhere.
	if err := os.Rename(filepath.Join(dir, "dump.rdb"), filepath.Join(dir, "kept.rdb")); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Join(dir, "dump.rdb", "x"), 0o755); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(c.Do("SAVE")); !strings.Contains(got, "snapshot") {
		t.Fatalf("SAVE: %s", got)
	}
	after, err := os.ReadFile(filepath.Join(dir, "kept.rdb"))
	if err != nil || !bytes.Equal(before, after) {
		t.Fatalf("the old file has changed: %v", err)
	}
	if left, err := filepath.Glob(filepath.Join(dir, "*.temp-*")); err != nil || len(left) > 0 {
		t.Fatalf("left behind: %v %v", left, err)
	}
}

// A replica that says nothing for repl-timeout is dropped.
func TestSilentReplicaTimesOut(t *testing.T) {
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0", "--repl-timeout", "1")
	w := rig.DialReplica(t, i)
	w.Online()
	c := i.Client(t)
	c.AwaitInfo("replication", "connected_slaves", "0")
}

func TestRefusalsOfWaitAreThoseOfRedis(t *testing.T) {
	c := servertest.Start(t).Client(t)
	for _, row := range []struct{ say, want string }{
		{"WAIT 2 9223372036854775808", "ERR timeout is not an integer or out of range"},
		{"WAIT 2 9223372036854775807", "ERR timeout is out of range"},
		{"WAIT 2 -1", "ERR timeout is negative"},
		{"WAIT x 1", "ERR value is not an integer or out of range"},
		{"WAIT 0 9000000000000000000", "0"},
		{"REPLCONF rdb-filter-only x", "ERR Unsupported rdb-filter-only option: x"},
	} {
		c.Must(row.want, strings.Fields(row.say)...)
	}
}

// FAILOVER to a replica that does not catch up gives up in time, and writes go on.
func TestFailoverGivesUpInTime(t *testing.T) {
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	w := rig.DialReplica(t, i)
	w.Expect([]string{"REPLCONF", "listening-port", "7777"}, "+OK")
	w.Online()
	c := i.Client(t)
	for _, tc := range []struct {
		say  []string
		want string
	}{
		{[]string{"FAILOVER", "TO", "127.0.0.1", "7778"}, "ERR FAILOVER target HOST and PORT is not a replica."},
		{[]string{"FAILOVER", "FORCE"}, "ERR FAILOVER with force option requires both a timeout and target HOST and IP."},
		{[]string{"FAILOVER", "FORCE", "FORCE"}, "ERR syntax error"},
		{[]string{"FAILOVER", "TO", "127.0.0.1", "x"}, "ERR value is not an integer or out of range"},
		{[]string{"FAILOVER", "TO", "127.0.0.1", "7777", "FORCE"}, "ERR FAILOVER with force option requires both a timeout and target HOST and IP."},
		{[]string{"FAILOVER", "TIMEOUT", "0"}, "ERR FAILOVER timeout must be greater than 0"},
		{[]string{"FAILOVER", "ABORT"}, "ERR No failover in progress."},
		{[]string{"FAILOVER", "NONSENSE"}, "ERR syntax error"},
	} {
		c.Must(tc.want, tc.say...)
	}
	c.Must("OK", "SET", "k", "v") // which the replica never acknowledges
	c.Must("OK", "FAILOVER", "TO", "127.0.0.1", "7777", "TIMEOUT", "1000")
	if got := c.Info("replication")["master_failover_state"]; got != "waiting-for-sync" {
		t.Fatalf("master_failover_state:%s", got)
	}
	// Otherwise writes would wait until the replica happens to acknowledge.
	for _, want := range []string{"SELECT 0", "SET k v", "REPLCONF GETACK *"} {
		if got := w.Command(); got != want {
			t.Errorf("the stream has %q, want %q", got, want)
		}
	}
	c.Must("ERR FAILOVER already in progress.", "FAILOVER")
	c.Must("ERR REPLICAOF not allowed while failing over.", "REPLICAOF", "127.0.0.1", "1")
	c.Must("OK", "SET", "k", "w") // held back until it is over
	info := c.Info("replication")
	if info["role"] != "master" || info["master_failover_state"] != "no-failover" {
		t.Fatalf("role:%s, master_failover_state:%s", info["role"], info["master_failover_state"])
	}
}

// A replica that comes within the first period sees no ping before that is over.
func TestPingsArePeriodsApartFromTheStartOn(t *testing.T) {
	t.Parallel()
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "3600")
	w, c := rig.DialReplica(t, i), i.Client(t)
	w.Online()
	servertest.Until(t, "the replica was looked after", func() error {
		if got := c.Info("replication")["slave0"]; strings.HasSuffix(got, "lag=0") || strings.HasSuffix(got, "lag=1") {
			return errors.New(got)
		}
		return nil
	})
	c.Must("OK", "SET", "k", "v")
	for _, want := range []string{"SELECT 0", "SET k v"} {
		if got := w.Command(); got != want {
			t.Errorf("the stream has %q, want %q", got, want)
		}
	}
}

// TestTheDatabaseIsSelectedWithinATransaction: Redis 7.0 did it before, and all newer servers do it
// there.
func TestTheDatabaseIsSelectedWithinATransaction(t *testing.T) {
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "3600")
	w := rig.DialReplica(t, i)
	w.Online()
	w.Say("REPLCONF", "ACK", "0")
	c := i.Client(t)
	c.Must("OK", "MULTI")
	c.Do("SET", "a", "1")
	c.Do("SET", "b", "1")
	c.Do("SELECT", "1")
	c.Do("SET", "c", "1")
	c.Do("EXEC")
	for _, want := range []string{"MULTI", "SELECT 0", "SET a 1", "SET b 1", "SELECT 1", "SET c 1", "EXEC"} {
		if got := w.Command(); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

// TestAnExpiredKeyThatAWaitMeetsIsRemoved: the replicas learn at once that it is gone.
func TestAnExpiredKeyThatAWaitMeetsIsRemoved(t *testing.T) {
	i := servertest.Start(t, "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "3600", "--enable-debug-command", "yes")
	w := rig.DialReplica(t, i)
	w.Online()
	w.Say("REPLCONF", "ACK", "0")
	c, waiting := i.Client(t), i.Client(t)
	c.Must("OK", "DEBUG", "SET-ACTIVE-EXPIRE", "0")
	waiting.Send("BLPOP", "k", "0")
	c.AwaitBlocked(1)
	c.Must("OK", "MULTI")
	c.Do("RPUSH", "k", "v")
	c.Do("PEXPIRE", "k", "1")
	c.Do("DEBUG", "SLEEP", "0.01")
	c.Do("EXEC")
	for _, want := range []string{"MULTI", "SELECT 0", "RPUSH k v", "PEXPIREAT k *", "EXEC", "DEL k"} {
		if got := w.Command(); got != want && !strings.HasPrefix(got, strings.TrimSuffix(want, "*")) {
			t.Errorf("%s, want %s", got, want)
		}
	}
	c.AwaitBlocked(1)
}
