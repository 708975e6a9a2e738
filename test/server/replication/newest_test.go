package replication_test

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// No server of the versions in this file is at hand, so the tests assemble what they would send.

func snapshotOfVersion(header, entries string) []byte {
	return rdb.AppendEOF([]byte(header+entries), rdb.Checksum(0, []byte(header+entries)))
}

func payloadOfVersion(version uint16, body string, summed bool) string {
	payload, sum := binary.LittleEndian.AppendUint16([]byte(body), version), uint64(0)
	if summed {
		sum = rdb.Checksum(0, payload)
	}
	return string(binary.LittleEndian.AppendUint64(payload, sum))
}

const (
	templatedHash  = "\x1f\x01\x02\x01a\x01b\x011\x012" // a: 1, b: 2
	unknownVersion = "newer than this version of Lockstep"
)

func TestFollowsALaterRedis(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 0, snapshotOfVersion("REDIS0023", "\xf2\x05\x01\x01f\x20\x06shared\x05\x01v"))
	restore := servertest.Request("RESTORE", "own", "0", payloadOfVersion(23, templatedHash, false), "REPLACE")
	l.Send(string(restore))
	l.Ack(int64(len(restore)) + l.Stream("RPUSH l a b c", "LMOVEM l m LEFT LEFT EXACTLY 2 OBO", "ZADD z 1 a 2 b", "ZMOVE z y MAX",
		"ZMOVEMEMBER z y MEMBERS 1 a NX", "BITCONVERT empty", "BITCONVERT bits", "SETBIT bits 1 1", "BITROAROP OR union bits empty"))
	c := i.Client(t)
	for question, want := range map[string]string{
		"HGET shared f": "v", "HMGET own a b": "[1 2]", "LRANGE m 0 -1": "[b a]", "ZRANGE y 0 -1": "[a b]",
		"EXISTS empty": "1", "GET union": "@",
	} {
		if got := fmt.Sprint(c.Do(strings.Fields(question)...)); got != want {
			t.Errorf("%s: %s, want %s", question, got, want)
		}
	}
	if reply := fmt.Sprint(c.Do("BITCONVERT", "k")); !strings.Contains(reply, "unknown command") {
		t.Errorf("a client's BITCONVERT gives %q", reply)
	}
	if n := strings.Count(i.Log(), unknownVersion); n != 1 {
		t.Errorf("%d warnings about the version:\n%s", n, i.Log())
	}
}

func TestAnUnknownTypeKeepsTheOldData(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	_ = p.Follows(i).C.Close()
	l, _ := p.Accept()
	l.Feed(rig.HistoryB, 0, snapshotOfVersion("VALKEY090", "\x00\x01k\x03bad\x2a\x05novel\x00"))
	c := i.Client(t)
	servertest.Until(t, "the status names version and key", func() error {
		status := c.Info("lockstep")["lockstep_link_error"]
		if !strings.Contains(status, "VALKEY version 90") || !strings.Contains(status, `key "novel"`) {
			return fmt.Errorf("it is %q", status)
		}
		return nil
	})
	c.Must("good", "GET", "k")
}

func TestALaterFileLoadsWithOneWarning(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "dump.rdb"), snapshotOfVersion("REDIS0023", "\x00\x01k\x01v"), 0o600); err != nil {
		t.Fatal(err)
	}
	i := servertest.Start(t, "--dir", dir)
	i.Client(t).Must("v", "GET", "k")
	if n := strings.Count(i.Log(), unknownVersion); n != 1 {
		t.Errorf("%d warnings about the version:\n%s", n, i.Log())
	}
}

// Redis 7.0 reads no newer format and none of the new commands, just as older releases of Lockstep.
func TestRedis7FollowsTheNewestCommands(t *testing.T) {
	primary := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	replica := servertest.StartRedis(t, "--replicaof", fmt.Sprint("127.0.0.1 ", primary.Port)).Client(t)
	replica.AwaitInfo("replication", "master_link_status", "up")
	c := primary.Client(t)
	c.Must("OK", "RESTORE", "hash", "0", payloadOfVersion(15, templatedHash, false))
	const source = "#!lua name=l\nredis.register_function{function_name='f', callback=function() return 7 end, flags={'no-writes'}}"
	library := string(rdb.AppendFunction(nil, []byte(source)))
	c.Must("OK", "FUNCTION", "RESTORE", payloadOfVersion(17, library, true))
	c.Do("EVAL", "for i=1,2500 do redis.call('RPUSH','l',i) redis.call('ZADD','z',i/7,i) end", "0")
	for _, line := range []string{
		"LMOVEM l m RIGHT LEFT COUNT 2100 OBO", "LMOVEM m m LEFT LEFT COUNT 9999 OBO", "BLMOVEM l m LEFT LEFT 0 EXACTLY 3 BULK",
		"ZADD z inf top -inf bottom", "ZMOVE z y BYSCORE -inf 300", "BZMOVE z y MAX 0", "ZMOVEMEMBER y z MEMBERS 2 1 2",
		"INCREX n NX", "MOVE n 1", "INCREX n BYINT 5", "MOVE n 1 REPLACE",
	} {
		if reply, failed := c.Do(strings.Fields(line)...).(error); failed {
			t.Fatalf("%s: %v", line, reply)
		}
	}
	c.Must("1", "WAIT", "1", "0")
	for _, line := range []string{"HMGET hash a b", "FCALL_RO f 0", "LRANGE l 0 -1", "LRANGE m 0 -1", "ZRANGE y 0 -1", "ZRANGE z 0 -1",
		"ZCOUNT y 0.42857142857142855 0.42857142857142855", "DBSIZE", "SELECT 1", "GET n"} {
		if got, want := fmt.Sprint(replica.Do(strings.Fields(line)...)), fmt.Sprint(c.Do(strings.Fields(line)...)); got != want {
			t.Errorf("%s: %.200s at the replica, and %.200s at the primary", line, got, want)
		}
	}
}

func TestTheNewestBlockingCommandsWake(t *testing.T) {
	i := servertest.Start(t)
	c, waiter := i.Client(t), i.Client(t)
	for _, grow := range []string{"RPUSH l c", "LINSERT l AFTER b c", "LMOVE other l LEFT RIGHT"} {
		c.Do("DEL", "l")
		c.Do("RPUSH", "other", "c")
		waiter.Send("BLMOVEM", "l", "m", "LEFT", "RIGHT", "0", "EXACTLY", "3", "BULK")
		c.AwaitBlocked(1)
		c.Must("2", "RPUSH", "l", "a", "b")
		c.AwaitBlocked(1)
		c.Do(strings.Fields(grow)...)
		if got := fmt.Sprint(waiter.Receive()); got != "[a b c]" {
			t.Errorf("after %s: %s", grow, got)
		}
	}
	waiter.Send("BZMOVE", "z", "y", "MIN", "0")
	c.AwaitBlocked(1)
	c.Do("ZADD", "x", "1", "a")
	c.Do("ZMOVE", "x", "z", "MIN")
	if got := fmt.Sprint(waiter.Receive()); got != "[[a 1]]" {
		t.Errorf("BZMOVE gives %s", got)
	}
}

func TestFullResyncsEndWhenTheyDoNotHelp(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	const unknown = "SPEXPIREAT k 4102444800000 MEMBERS 1 m"
	p.Follows(i).Stream(unknown)
	l, _ := p.Accept()
	l.Feed(rig.HistoryA, 500, snapshotOfVersion("REDIS0017", "\x23\x01k"))
	l, _ = p.Accept()
	l.Feed(rig.HistoryA, 600, rig.SnapshotWith("k=good"))
	l.Stream(unknown)
	c := i.Client(t)
	servertest.Until(t, "the replica gives up", func() error {
		status := c.Info("lockstep")["lockstep_link_error"]
		if !strings.Contains(status, "SPEXPIREAT") || !strings.Contains(status, "no more are tried") {
			return fmt.Errorf("the status is %q", status)
		}
		return nil
	})
	c.Do(strings.Fields("REPLICAOF " + p.Directive())...)
	l, _ = p.Accept()
	l.Feed(rig.HistoryA, 700, rig.SnapshotWith("k=mended"))
	l.Ack(700)
}
