package replication_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

func TestReplicaAsksFromNothingAndAcksAtOnce(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	l, psync := p.Accept()
	if psync != "PSYNC ? -1" {
		t.Fatalf("a fresh replica says %q", psync)
	}
	l.Feed(rig.HistoryA, 1000, rig.SnapshotWith("k=v"))
	if got := l.Ack(0); got != 1000 {
		t.Fatalf("the first acknowledgement is of %d", got)
	}
	i.Client(t).Must("v", "GET", "k")
}

// The answer to GETACK excludes the GETACK's own 37 bytes.
func TestGetackExcludesItself(t *testing.T) {
	p := rig.ListenPrimary(t)
	rig.StartReplica(t, p)
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 1000, rig.SnapshotWith())
	l.Ack(1000)
	l.Stream("SELECT 0", "SET k v")
	want := 1000 + int64(len(rig.StreamBytes("SELECT 0")+rig.StreamBytes("SET k v")))
	l.Stream("REPLCONF GETACK *")
	if got := l.Ack(want); got != want {
		t.Fatalf("GETACK was answered with %d, want %d", got, want)
	}
	if got := l.Ack(want + 1); got != want+37 {
		t.Fatalf("the next acknowledgement is of %d, want %d", got, want+37)
	}
}

// A link that is cut in the middle of a transaction is continued from before its
// MULTI, and nothing of it has been applied.
func TestCutTransactionIsSentAgain(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 0, rig.SnapshotWith())
	l.Ack(0)
	n := l.Stream("SELECT 5", "SET n 1")
	l.Stream("MULTI", "INCR n", "INCR n")
	l.Ack(n)
	_ = l.C.Close()

	l, psync := p.Accept()
	if want := fmt.Sprintf("PSYNC %s %d", rig.HistoryA, n+1); psync != want {
		t.Fatalf("the replica says %q, want %q", psync, want)
	}
	l.Send("+CONTINUE\r\n")
	n += l.Stream("MULTI", "INCR n", "INCR n", "EXEC")
	l.Ack(n)
	c := i.Client(t)
	c.Must("OK", "SELECT", "5")
	c.Must("3", "GET", "n")
}

// Another ID in +CONTINUE is the same stream under a new name.
func TestContinueUnderANewName(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 7, rig.SnapshotWith())
	l.Ack(7)
	_ = l.C.Close()
	l, _ = p.Accept()
	l.Send("+CONTINUE " + rig.HistoryB + "\r\n")
	l.Ack(7)
	info := i.Client(t).Info("replication")
	for field, want := range map[string]string{"master_replid": rig.HistoryB, "master_replid2": rig.HistoryA, "second_repl_offset": "8", "master_repl_offset": "7"} {
		if info[field] != want {
			t.Errorf("%s:%s, want %s", field, info[field], want)
		}
	}
}

// A snapshot that is damaged, or holds what cannot be loaded, is refused while the
// old data is still there, and the history with it.
func TestBadSnapshotKeepsTheOldData(t *testing.T) {
	good := rig.SnapshotWith("k=new")
	damaged := bytes.Clone(good)
	damaged[len(damaged)-1] ^= 1
	otherDB := rdb.AppendHeader(nil)
	otherDB = rdb.AppendSelectDB(otherDB, 99, 1, 0)
	otherDB = append(otherDB, rig.StringEntry("k", "v")...)
	otherDB = rdb.AppendEOF(otherDB, rdb.Checksum(0, otherDB))
	libraryOnly := rdb.AppendFunction(rdb.AppendHeader(nil), []byte("#!lua name=broken\nno code"))
	libraryOnly = rdb.AppendEOF(libraryOnly, rdb.Checksum(0, libraryOnly))
	for _, tc := range []struct {
		name     string
		snapshot []byte
		says     string
	}{
		{"a wrong checksum", damaged, "checksum"},
		{"an end before the end", good[:len(good)-12], "snapshot"},
		{"a database that we do not have", otherDB, "database 99"},
		{"a type that we do not have", append(rdb.AppendSelectDB(rdb.AppendHeader(nil), 0, 1, 0), 7, 1, 'm', 1, 1, 'x'), "module"},
		{"a function library that cannot be loaded", libraryOnly, "function library"},
		{"no snapshot at all", []byte("HTTP/1.1 200 OK"), "RDB"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			p := rig.ListenPrimary(t)
			i := rig.StartReplica(t, p)
			l, _ := p.Accept()
			l.Feed(rig.HistoryA, 0, rig.SnapshotWith("k=old"))
			l.Ack(0)
			_ = l.C.Close()
			l, _ = p.Accept()
			l.Feed(rig.HistoryB, 500, tc.snapshot)
			_, psync := p.Accept()
			if want := "PSYNC " + rig.HistoryA + " 1"; psync != want {
				t.Fatalf("the next attempt is %q, want %q", psync, want)
			}
			i.Client(t).Must("old", "GET", "k")
			if !strings.Contains(i.Log(), tc.says) {
				t.Fatalf("the log does not say %q:\n%s", tc.says, i.Log())
			}
		})
	}
}

// TestADataSetThatArrivesIsNotSeenBeforeItIsComplete: a replica without data, or with room for two data
// sets, loads the new one while it arrives.
func TestADataSetThatArrivesIsNotSeenBeforeItIsComplete(t *testing.T) {
	var keys []string
	for n := range 5000 { // more than are loaded at once
		keys = append(keys, fmt.Sprintf("k%d=new", n))
	}
	snapshot := rig.SnapshotWith(keys...)
	twice := rig.SnapshotWith(append(keys, "k0=newer")...)
	for _, tc := range []struct {
		name, mode string
		old        []string
	}{
		{"a replica without data", "disabled", nil},
		{"one that keeps its old data meanwhile", "swapdb", []string{"k0=old", "other=old"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			p := rig.ListenPrimary(t)
			dir := t.TempDir()
			i := rig.StartReplica(t, p, "--dir", dir, "--save", "", "--repl-diskless-load", tc.mode)
			l, _ := p.Accept()
			l.Feed(rig.HistoryA, 0, rig.SnapshotWith(tc.old...))
			l.Ack(0)
			c := i.Client(t)
			old := fmt.Sprint(c.Do("GET", "k0"))
			asBefore := func(when string) {
				t.Helper()
				if got := fmt.Sprint(c.Do("GET", "k0")); got != old {
					t.Errorf("%s GET k0 answers %s, want %s", when, got, old)
				}
				c.Must(strconv.Itoa(len(tc.old)), "DBSIZE")
			}
			_ = l.C.Close()
			l, _ = p.Accept()
			l.Send(fmt.Sprintf("+FULLRESYNC %s 0\r\n$%d\r\n%s", rig.HistoryB, len(snapshot), snapshot[:len(snapshot)-20]))
			servertest.Until(t, "most of it is there", func() error { return holdsMemory(c, len(snapshot)) })
			asBefore("while the data arrives,")
			_ = l.C.Close()
			l, _ = p.Accept()
			asBefore("after the link has broken,")
			l.Feed(rig.HistoryB, 0, twice)
			l, _ = p.Accept()
			asBefore("after a snapshot with a key that occurs twice,")
			l.Feed(rig.HistoryB, 0, snapshot)
			l.Ack(0)
			c.Must("new", "GET", "k0")
			c.Must("5000", "DBSIZE")
			c.Must("<nil>", "GET", "other")
			servertest.Until(t, "no temporary file is left", func() error { return rig.CountFiles(dir, "*temp-*", 0) })
		})
	}
}

// holdsMemory returns an error unless the keys of a server take some bytes.
func holdsMemory(c *servertest.Client, bytes int) error {
	if got, _ := strconv.Atoi(c.Info("memory")["used_memory_dataset"]); got < bytes {
		return fmt.Errorf("the data takes %d bytes, want %d", got, bytes)
	}
	return nil
}

// TestAReplicaWithHalfADataSetStops: it must not save what it has, and refused to
// stop without having saved.
func TestAReplicaWithHalfADataSetStops(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p, "--save", "900 1")
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 0, rig.SnapshotWith("k=old"))
	l.Ack(0)
	_ = l.C.Close()
	l, _ = p.Accept()
	l.Feed(rig.HistoryB, 0, rig.SnapshotThatFailsToLoad())
	servertest.Until(t, "the load has failed", func() error {
		if !strings.Contains(i.Log(), "Failed trying to load") {
			return errors.New(i.Log())
		}
		return nil
	})
	i.Stop(t)
	if !strings.Contains(i.Log(), "Not saving before exiting") {
		t.Errorf("the log is silent about it:\n%s", i.Log())
	}
}

func TestStaleReplicaAnswersAsConfigured(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p, "--replica-serve-stale-data", "no")
	c := i.Client(t)
	if got := fmt.Sprint(c.Do("GET", "k")); !strings.HasPrefix(got, "MASTERDOWN") {
		t.Fatalf("GET without a link: %s", got)
	}
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 0, rig.SnapshotWith("k=v"))
	l.Ack(0)
	c.Must("v", "GET", "k")
	if got := fmt.Sprint(c.Do("SET", "k", "w")); !strings.HasPrefix(got, "READONLY") {
		t.Fatalf("SET on a replica: %s", got)
	}
}

// A replica hides keys whose time is over and leaves their deletion to its primary.
func TestReplicaLeavesExpiryToItsPrimary(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 0, rig.SnapshotWith())
	l.Ack(0)
	n := l.Stream("SELECT 0", "SET k v PXAT 1000", "APPEND k w")
	l.Ack(n)
	c := i.Client(t)
	c.Must("<nil>", "GET", "k")
	c.Must("1", "DBSIZE")
	n += l.Stream("PERSIST k")
	l.Ack(n)
	c.Must("vw", "GET", "k")
}

// What clients give a time on a writable replica nobody else knows of: without this it
// stayed for ever.
func TestAWritableReplicaExpiresWhatItsClientsWrote(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p, "--replica-read-only", "no")
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 0, rig.SnapshotWith())
	l.Ack(0)
	l.Ack(l.Stream("SELECT 0", "SET theirs v PXAT 1000"))
	c := i.Client(t)
	await := func(keys, tracked string) {
		t.Helper()
		servertest.Until(t, "own keys expire", func() error {
			held, followed := c.Text("DBSIZE"), c.Info("stats")["slave_expires_tracked_keys"]
			if held != keys || followed != tracked {
				return fmt.Errorf("%s keys held, %s tracked; want %s and %s", held, followed, keys, tracked)
			}
			return nil
		})
	}
	c.Must("OK", "SET", "own", "v", "PX", "1")
	c.Must("[OK 1]", "EVAL", "return {redis.call('SET', 'kept', 'v'), redis.call('EXPIRE', 'kept', 1000)}", "0")
	await("2", "1") // theirs and kept
	c.Must("1", "PERSIST", "kept")
	await("2", "0")
	c.Must("1", "EXPIRE", "kept", "1000")
	c.Must("OK", "FLUSHALL")
	await("0", "0")
}

// What a replica passes on is what it has received, byte by byte.
func TestSubReplicaGetsTheSameBytes(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p, "--repl-diskless-sync-delay", "0")
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 100, rig.SnapshotWith("k=v"))
	l.Ack(100)
	sub := rig.DialReplica(t, i)
	id, offset := sub.Online("psync2")
	if id != rig.HistoryA || offset != 100 {
		t.Fatalf("FULLRESYNC %s %d", id, offset)
	}
	const odd = "*1\r\n$4\r\npInG\r\n*3\r\n$3\r\nsEt\r\n$1\r\nk\r\n$1\r\nw\r\n"
	l.Send(odd)
	if got := string(sub.Read(len(odd))); got != odd {
		t.Fatalf("passed on: %q", got)
	}
	// A transaction is passed on when it is applied, not before.
	l.Stream("MULTI", "SET k x")
	sub.Silent(200 * time.Millisecond)
	l.Stream("EXEC")
	if got := sub.Command() + "; " + sub.Command() + "; " + sub.Command(); got != "MULTI; SET k x; EXEC" {
		t.Fatalf("passed on: %s", got)
	}
}

// SHUTDOWN stores where in the stream the data set stands; the next start asks for
// the rest only.
func TestRestartAsksForTheRest(t *testing.T) {
	p := rig.ListenPrimary(t)
	dir := t.TempDir()
	i := rig.StartReplica(t, p, "--dir", dir)
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 0, rig.SnapshotWith())
	l.Ack(0)
	n := l.Stream("SELECT 3", "SET k v")
	l.Ack(n)
	i.Client(t).Must("OK", "SAVE")
	i.Stop(t)
	i = rig.StartReplica(t, p, "--dir", dir)
	l, psync := p.Accept()
	if want := fmt.Sprintf("PSYNC %s %d", rig.HistoryA, n+1); psync != want {
		t.Fatalf("after a restart: %q, want %q", psync, want)
	}
	l.Send("+CONTINUE\r\n")
	n += l.Stream("SET after 1") // without a SELECT: the replica has to remember it
	l.Ack(n)
	c := i.Client(t)
	c.Must("OK", "SELECT", "3")
	c.Must("1", "GET", "after")
}

// The temporary file of a transfer does not outlive it.
func TestCutTransferLeavesNothing(t *testing.T) {
	p := rig.ListenPrimary(t)
	dir := t.TempDir()
	rig.StartReplica(t, p, "--dir", dir)
	l, _ := p.Accept()
	s := rig.SnapshotWith("k=v")
	l.Send(fmt.Sprintf("+FULLRESYNC %s 0\r\n$%d\r\n%s", rig.HistoryA, len(s), s[:len(s)/2]))
	servertest.Until(t, "a temporary file", func() error {
		return rig.CountFiles(dir, "*.temp-*", 1)
	})
	_ = l.C.Close()
	_, psync := p.Accept()
	if psync != "PSYNC ? -1" {
		t.Fatalf("the next attempt is %q", psync)
	}
	servertest.Until(t, "no file at all", func() error {
		return errors.Join(rig.CountFiles(dir, "*.temp-*", 0), rig.CountFiles(dir, "dump.rdb", 0))
	})
}

// What cannot be loaded is refused as soon as that is known, not when all of it has
// been sent.
func TestASnapshotThatCanNotBeLoadedIsRefusedWhileItArrives(t *testing.T) {
	otherDB := rdb.AppendSelectDB(rdb.AppendHeader(nil), 99, 1, 0)
	for _, tc := range []struct{ name, begins, why string }{
		{"a type of the future", "REDIS0099\x63\x01k", "version 99"},
		{"a type of another family", "VALKEY081\x17\x01k", "path hash"},
		{"no snapshot at all", "HTTP/1.1 ", "not an RDB file"},
		{"more databases", string(append(otherDB, rig.StringEntry("k", "v")...)), "see the directive databases"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			p := rig.ListenPrimary(t)
			dir := t.TempDir()
			i := rig.StartReplica(t, p, "--dir", dir)
			l, _ := p.Accept()
			l.Send(fmt.Sprintf("+FULLRESYNC %s 0\r\n$1000000\r\n%s", rig.HistoryA, tc.begins))
			if _, err := io.Copy(io.Discard, l.R); err != nil {
				t.Fatalf("wait for the end of the link: %v", err)
			}
			p.Accept()
			if log := i.Log(); !strings.Contains(log, tc.why) {
				t.Errorf("the log does not say %q:\n%s", tc.why, log)
			}
			servertest.Until(t, "nothing is left of it", func() error { return rig.CountFiles(dir, "temp-*", 0) })
		})
	}
}

func TestTheLogSaysThatThePrimaryDidNotSendItsSnapshot(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	l, _ := p.Accept()
	l.Send("+FULLRESYNC " + rig.HistoryA + " 0\r\n")
	_ = l.C.Close()
	p.Accept()
	if log := i.Log(); !strings.Contains(log, "before it sent the snapshot that it had announced; its log has the reason") {
		t.Errorf("the log says\n%s", log)
	}
	if got := i.Client(t).Info("lockstep")["lockstep_link_error"]; !strings.Contains(got, "its log has the reason") {
		t.Errorf("lockstep_link_error is %q", got)
	}
}

// Clients that wait for news of a stream at a replica do not notice a failover.
func TestReadersGoOnWaitingWhenAReplicaGetsAnotherPrimary(t *testing.T) {
	p, next := rig.ListenPrimary(t), rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 0, rig.SnapshotWith())
	l.Ack(0)
	reader := i.Client(t)
	reader.Send("XREAD", "BLOCK", "0", "STREAMS", "s", "$")
	c := i.Client(t)
	c.AwaitBlocked(1)
	c.Must("OK", append([]string{"REPLICAOF"}, strings.Fields(next.Directive())...)...)
	l, _ = next.Accept()
	l.Send("+CONTINUE\r\n")
	l.Stream("SELECT 0", "XADD s 1-1 field value")
	if got := fmt.Sprint(reader.Receive()); got != "[[s [[1-1 [field value]]]]]" {
		t.Errorf("the reader got %s", got)
	}
}

// A primary that says nothing for repl-timeout is left, and asked again.
func TestSilentPrimaryTimesOut(t *testing.T) {
	p := rig.ListenPrimary(t)
	rig.StartReplica(t, p, "--repl-timeout", "1")
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 3, rig.SnapshotWith())
	l.Ack(3)
	if _, psync := p.Accept(); psync != "PSYNC "+rig.HistoryA+" 4" {
		t.Fatalf("the replica says %q", psync)
	}
}

// Bytes that are no commands end the link, and with it the knowledge of where in the
// stream the replica is.
func TestGarbageInTheStreamEndsTheHistory(t *testing.T) {
	p := rig.ListenPrimary(t)
	rig.StartReplica(t, p)
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 3, rig.SnapshotWith())
	l.Ack(3)
	l.Send("SET k v\r\n")
	if _, psync := p.Accept(); psync != "PSYNC ? -1" {
		t.Fatalf("the replica says %q", psync)
	}
}

// Whoever makes a primary of a replica too early finds out why keys are missing.
func TestLeavingAPrimaryBeforeTheFirstSynchronizationIsWarnedOf(t *testing.T) {
	const warning = "has not finished: this server keeps the data that it held before"
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	p.Accept() // and no answer to its PSYNC
	i.Client(t).Must("OK", "REPLICAOF", "NO", "ONE")
	if log := i.Log(); !strings.Contains(log, "The first synchronization with master "+p.L.Addr().String()+" "+warning) {
		t.Errorf("the log says\n%s", log)
	}

	i = rig.StartReplica(t, p)
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 0, rig.SnapshotWith())
	l.Ack(0)
	i.Client(t).Must("OK", "REPLICAOF", "NO", "ONE")
	if log := i.Log(); strings.Contains(log, warning) {
		t.Errorf("warned after a synchronization:\n%s", log)
	}
}
