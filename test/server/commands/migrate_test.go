package commands_test

import (
	"fmt"
	"net"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// migrateTo begins the arguments of a MIGRATE.
func migrateTo(i *servertest.Instance, rest ...string) []string {
	return append([]string{"MIGRATE", "127.0.0.1", strconv.Itoa(i.Port)}, rest...)
}

// silentTarget is a port that takes connections, and says nothing by itself.
func silentTarget(t *testing.T) (listener net.Listener, port string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	return listener, strconv.Itoa(listener.Addr().(*net.TCPAddr).Port)
}

func TestMigrateMovesKeysOfEveryTypeToRedisAndBack(t *testing.T) {
	debug := []string{"--enable-debug-command", "yes"}
	here, there := servertest.Start(t, debug...), servertest.StartRedis(t, debug...)
	ours, redis := here.Client(t), there.Client(t)
	rig.FillWithAllTypes(ours)
	ours.Do("SELECT", "9")
	ours.Must("1", "DEL", "elsewhere")
	ours.Do("SELECT", "0")
	values := rig.AllValues(ours)
	keys := []string{}
	for _, key := range ours.Do("KEYS", "*").([]any) {
		keys = append(keys, key.(string))
	}
	ours.Must("OK", append(migrateTo(there, "", "0", "5000", "COPY", "KEYS"), keys...)...)
	rig.SameData(t, ours, redis)
	ours.Must("OK", append(migrateTo(there, "", "0", "5000", "REPLACE", "KEYS", "missing"), keys...)...)
	ours.Must("0", "DBSIZE")
	rig.SameValues(t, rig.AllValues(redis), values)
	redis.Must("OK", append(migrateTo(here, "", "0", "5000", "KEYS"), keys...)...)
	redis.Must("0", "DBSIZE")
	rig.SameValues(t, rig.AllValues(ours), values)
}

func TestMigrateTells(t *testing.T) {
	here, there := servertest.Start(t), servertest.StartRedis(t, "--requirepass", "secret")
	ours, redis := here.Client(t), there.Client(t)
	redis.Must("OK", "AUTH", "secret")
	redis.Must("OK", "ACL", "SETUSER", "mover", "on", ">word", "allkeys", "allcommands")
	redis.Must("OK", "SET", "taken", "theirs")
	for _, key := range []string{"k", "taken", "l"} {
		ours.Must("OK", "SET", key, "ours")
	}
	closed := servertest.FreePort(t)
	for _, row := range []struct {
		name string
		args []string
		want string
	}{
		{"nothing to move", migrateTo(there, "none", "0", "1000", "AUTH", "secret"), "NOKEY"},
		{"no password", migrateTo(there, "k", "0", "1000"), "Target instance replied with error: NOAUTH"},
		{"a wrong password", migrateTo(there, "k", "0", "1000", "AUTH", "wrong"), "Target instance replied with error: WRONGPASS"},
		{"no such database", migrateTo(there, "k", "99", "1000", "AUTH", "secret"), "Target instance replied with error: ERR DB index is out of range"},
		{"a key that is taken", migrateTo(there, "", "0", "1000", "AUTH", "secret", "KEYS", "taken", "l"), "Target instance replied with error: BUSYKEY"},
		{"nobody there", []string{"MIGRATE", "127.0.0.1", strconv.Itoa(closed), "k", "0", "1000"}, "IOERR error or timeout writing to target instance"},
		{"no such port", []string{"MIGRATE", "127.0.0.1", "-1", "k", "0", "1000"}, "IOERR error or timeout connecting to the client"},
		{"both ways to name keys", migrateTo(there, "k", "0", "1000", "KEYS", "l"), "the key argument must be set to the empty string"},
		{"an option that does not exist", migrateTo(there, "k", "0", "1000", "FAST"), "ERR syntax error"},
		{"a password that is missing", migrateTo(there, "k", "0", "1000", "AUTH"), "ERR syntax error"},
		{"a timeout that is no number", migrateTo(there, "k", "0", "soon"), "ERR value is not an integer or out of range"},
	} {
		if got := fmt.Sprint(ours.Do(row.args...)); !strings.Contains(got, row.want) {
			t.Errorf("%s: %s; want %s", row.name, got, row.want)
		}
	}
	// What was taken stays; what came after it has moved.
	ours.Must("2", "EXISTS", "k", "taken", "l")
	redis.Must("ours", "GET", "l")
	ours.Must("OK", migrateTo(there, "k", "0", "1000", "AUTH2", "mover", "word")...)
	redis.Must("ours", "GET", "k")
}

func TestMigrateInATransactionIsRefused(t *testing.T) {
	c := servertest.Start(t).Client(t)
	c.Must("OK", "SET", "k", "v")
	c.Must("OK", "MULTI")
	c.Must("QUEUED", "MIGRATE", "127.0.0.1", "1", "k", "0", "1000")
	if got := fmt.Sprint(c.Do("EXEC")); !strings.Contains(got, "MIGRATE cannot be part of a transaction") {
		t.Errorf("EXEC: %s", got)
	}
	c.Must("v", "GET", "k")
}

// TestWritesWaitWhileKeysMove: the other server does not answer for a while. Reads go
// on; a write waits, and is neither lost nor moved.
func TestWritesWaitWhileKeysMove(t *testing.T) {
	listener, port := silentTarget(t)
	i := servertest.Start(t)
	mover, writer, reader := i.Client(t), i.Client(t), i.Client(t)
	mover.Must("OK", "SET", "k", "1")
	mover.Send("MIGRATE", "127.0.0.1", port, "k", "0", "20000")
	link, err := listener.Accept() // the key is on its way
	if err != nil {
		t.Fatal(err)
	}
	writer.Send("INCR", "k")
	reader.AwaitBlocked(2)
	reader.Must("1", "GET", "k")
	if _, err := link.Write([]byte("+OK\r\n-ERR not now\r\n")); err != nil { // to SELECT, and RESTORE
		t.Fatal(err)
	}
	if got := fmt.Sprint(mover.Receive()); got != "ERR Target instance replied with error: ERR not now" {
		t.Errorf("MIGRATE: %s", got)
	}
	if got := writer.Receive(); got != int64(2) {
		t.Errorf("INCR: %v", got)
	}
	_ = link.Close() // everything has been said
}

// TestReplicasLearnWhatHasMoved: to them it is a DEL.
func TestReplicasLearnWhatHasMoved(t *testing.T) {
	here, there := servertest.Start(t, "--repl-diskless-sync-delay", "0"), servertest.StartRedis(t)
	replica := servertest.Start(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(here.Port)).Client(t)
	c := here.Client(t)
	c.Must("OK", "MSET", "a", "1", "b", "2", "c", "3")
	servertest.Until(t, "the replica has the data", func() error {
		if n := replica.Do("DBSIZE"); n != int64(3) {
			return fmt.Errorf("%v keys", n)
		}
		return nil
	})
	c.Must("OK", migrateTo(there, "", "0", "5000", "KEYS", "a", "b")...)
	servertest.Until(t, "the replica has one key left", func() error {
		if keys := fmt.Sprint(replica.Do("KEYS", "*")); keys != "[c]" {
			return fmt.Errorf("keys %s", keys)
		}
		return nil
	})
}

// TestWritesGoOnWhenTheClientOfMigrateIsSentAway: they waited for the rest of its timeout.
func TestWritesGoOnWhenTheClientOfMigrateIsSentAway(t *testing.T) {
	for _, how := range []string{"CLIENT KILL ID", "CLIENT UNBLOCK"} {
		t.Run(how, func(t *testing.T) {
			_, port := silentTarget(t)
			i := servertest.Start(t)
			mover, writer, admin := i.Client(t), i.Client(t), i.Client(t)
			id := mover.Text("CLIENT", "ID")
			mover.Must("OK", "SET", "k", "1")
			mover.Send("MIGRATE", "127.0.0.1", port, "k", "0", "3600000")
			admin.AwaitBlocked(1)
			writer.Send("INCR", "k")
			admin.AwaitBlocked(2)
			admin.Must("1", append(strings.Fields(how), id)...)
			if got := writer.Receive(); got != int64(2) {
				t.Errorf("INCR: %v", got)
			}
		})
	}
}

// TestAPauseEndsForReadsWhileKeysMove: reads that it had held waited for the end of MIGRATE.
func TestAPauseEndsForReadsWhileKeysMove(t *testing.T) {
	_, port := silentTarget(t)
	i := servertest.Start(t)
	mover, writer, reader, admin := i.Client(t), i.Client(t), i.Client(t), i.Client(t)
	id := mover.Text("CLIENT", "ID")
	mover.Must("OK", "SET", "k", "1")
	mover.Send("MIGRATE", "127.0.0.1", port, "k", "0", "3600000")
	admin.AwaitBlocked(1)
	admin.Must("OK", "CLIENT", "PAUSE", "3600000", "ALL")
	writer.Send("INCR", "k")
	reader.Send("GET", "k")
	servertest.Until(t, "all three wait", func() error {
		if list := admin.Text("CLIENT", "LIST"); strings.Count(list, "flags=b") != 3 {
			return fmt.Errorf("the clients are %s", list)
		}
		return nil
	})
	admin.Must("OK", "CLIENT", "UNPAUSE")
	if got := reader.Receive(); got != "1" {
		t.Errorf("GET: %v", got)
	}
	admin.Must("1", "GET", "k") // the write still waits
	admin.Must("1", "CLIENT", "UNBLOCK", id)
	if got := writer.Receive(); got != int64(2) {
		t.Errorf("INCR: %v", got)
	}
}
