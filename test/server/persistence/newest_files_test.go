package persistence_test

import (
	"bufio"
	"encoding/hex"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// Redis 8 and Valkey 9 each spell hashes with times of fields in their own way. testdata
// has a snapshot of both, and the payload of DUMP for each of its keys in hexadecimal.
// The real servers have written them; -update lets them do it again.

var updateNewest = flag.Bool("update", false, "let the servers that hack/get-peer has unpacked write the files in testdata")

// newestServers are the names of the files and of the servers that write them.
var newestServers = []struct {
	file, peer string
	// own is a command that only this server knows, and a question that tells what became of it.
	own, question, reply string
}{
	{"redis-8.6", "redis86", "", "", ""},
	{"redis-8.8", "redis88", "XNACK stream g FATAL IDS 1 1-1 FORCE", "XPENDING stream g - + 9", "[[1-1  -1 9223372036854775807]]"},
	{"valkey-9.1", "valkey91", "", "", ""},
}

// dataOfNewest makes the data in the files. A hash of more than four fields is large to
// the servers that write them.
var dataOfNewest = []string{
	"SET string text", "SET until v PXAT 4102444800123", "RPUSH list a 1 b", "SADD set a b", "SADD ints 1 2 70000", "ZADD zset 1 a 2.5 b",
	"XADD stream 1-1 f v", "XADD stream 2-1 f w", "XGROUP CREATE stream g 1-1",
	"XIDMPRECORD stream producer id 2-1", // which only Redis knows
	"HSET plain a 1 b two",
	"HSET small a 1 b two c 3 d x", "HPEXPIREAT small 4102444800001 FIELDS 1 b", "HPEXPIREAT small 4102444800996 FIELDS 2 a c",
	"HSET persisted a 1 b 2", "HPEXPIREAT persisted 4102444800001 FIELDS 2 a b", "HPERSIST persisted FIELDS 2 a b",
	"HSET both a 1 b 2", "HPEXPIREAT both 4102444800500 FIELDS 1 a", "PEXPIREAT both 4102444800400",
	"HSET large a 1 b 2 c 3 d 4 e 5 f 6", "HPEXPIREAT large 4102444800001 FIELDS 1 b", "HPEXPIREAT large 4102444800002 FIELDS 1 c",
	"HPEXPIREAT large 4133980800000 FIELDS 2 d f",
}

// repliesOfNewest is what a server says that has this data.
var repliesOfNewest = [][2]string{
	{"DBSIZE", "12"},
	{"GET string", "text"}, {"PEXPIRETIME until", "4102444800123"}, {"LRANGE list 0 -1", "[a 1 b]"}, {"SMISMEMBER set a b", "[1 1]"},
	{"SMEMBERS ints", "[1 2 70000]"}, {"ZRANGE zset 0 -1 WITHSCORES", "[a 1 b 2.5]"},
	{"XRANGE stream - +", "[[1-1 [f v]] [2-1 [f w]]]"}, {"XREADGROUP GROUP g c STREAMS stream >", "[[stream [[2-1 [f w]]]]]"},
	{"HMGET plain a b", "[1 two]"}, {"HPEXPIRETIME plain FIELDS 2 a b", "[-1 -1]"},
	{"HMGET small a b c d", "[1 two 3 x]"}, {"HPEXPIRETIME small FIELDS 4 a b c d", "[4102444800996 4102444800001 4102444800996 -1]"},
	{"HMGET persisted a b", "[1 2]"}, {"HPEXPIRETIME persisted FIELDS 2 a b", "[-1 -1]"},
	{"HMGET both a b", "[1 2]"}, {"HPEXPIRETIME both FIELDS 2 a b", "[4102444800500 -1]"}, {"PEXPIRETIME both", "4102444800400"},
	{"HMGET large a b c d e f", "[1 2 3 4 5 6]"},
	{"HPEXPIRETIME large FIELDS 6 a b c d e f", "[-1 4102444800001 4102444800002 4133980800000 -1 4133980800000]"},
}

func hasDataOfNewest(t *testing.T, c *servertest.Client) {
	t.Helper()
	for _, row := range repliesOfNewest {
		answers(t, c, row[0], row[1])
	}
}

func answers(t *testing.T, c *servertest.Client, question, reply string) {
	t.Helper()
	if question == "" {
		return
	}
	if got := fmt.Sprint(c.Do(strings.Fields(question)...)); got != reply {
		t.Errorf("%s: %s; want %s", question, got, reply)
	}
}

func TestFilesAndPayloadsOfTheNewestServersAreRead(t *testing.T) {
	for _, newest := range newestServers {
		snapshot, payloads := filepath.Join("testdata", newest.file+".rdb"), filepath.Join("testdata", newest.file+".payloads")
		if *updateNewest {
			writeNewest(t, newest.peer, newest.own, snapshot, payloads)
		}
		t.Run("the snapshot of "+newest.file, func(t *testing.T) {
			file, err := os.ReadFile(snapshot)
			if err != nil {
				t.Fatal(err)
			}
			dir := t.TempDir()
			if err := os.WriteFile(filepath.Join(dir, "dump.rdb"), file, 0o600); err != nil {
				t.Fatal(err)
			}
			c := servertest.Start(t, "--dir", dir).Client(t)
			answers(t, c, newest.question, newest.reply)
			hasDataOfNewest(t, c)
		})
		t.Run("the payloads of "+newest.file, func(t *testing.T) {
			f, err := os.Open(payloads)
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = f.Close() }()
			c := servertest.Start(t).Client(t)
			lines := bufio.NewScanner(f)
			for lines.Scan() {
				words := strings.Fields(lines.Text()) // key, time to live, payload
				payload, err := hex.DecodeString(words[2])
				if err != nil {
					t.Fatalf("%s: %v", words[0], err)
				}
				c.Must("OK", "RESTORE", words[0], words[1], string(payload), "ABSTTL")
			}
			answers(t, c, newest.question, newest.reply)
			hasDataOfNewest(t, c)
		})
	}
}

// writeNewest has a real server write the files.
func writeNewest(t *testing.T, peer, own, snapshot, payloads string) {
	t.Helper()
	i := rig.StartPeer(t, peer, "--hash-max-listpack-entries", "4")
	c := i.Client(t)
	for _, line := range dataOfNewest {
		c.Do(strings.Fields(line)...)
	}
	if own != "" {
		c.Do(strings.Fields(own)...)
	}
	c.Must("OK", "SAVE")
	file, err := os.ReadFile(filepath.Join(i.Dir, "dump.rdb"))
	if err != nil {
		t.Fatal(err)
	}
	var lines strings.Builder
	for _, key := range c.Do("KEYS", "*").([]any) {
		ttl := max(c.Do("PEXPIRETIME", key.(string)).(int64), 0)
		fmt.Fprintf(&lines, "%s %d %x\n", key, ttl, c.Text("DUMP", key.(string)))
	}
	for path, content := range map[string]string{snapshot: string(file), payloads: lines.String()} {
		if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// TestTheNewestServersAreFollowedWithTimesOfFields: Valkey 9 could not make a snapshot for
// a replica that does not say that it reads those of Valkey 9.
func TestTheNewestServersAreFollowedWithTimesOfFields(t *testing.T) {
	for _, newest := range newestServers {
		t.Run(newest.file, func(t *testing.T) {
			primary := rig.StartPeer(t, newest.peer, "--hash-max-listpack-entries", "4", "--repl-diskless-sync-delay", "0")
			c := primary.Client(t)
			for _, line := range dataOfNewest {
				c.Do(strings.Fields(line)...)
			}
			replica := servertest.Start(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(primary.Port)).Client(t)
			servertest.Until(t, "the replica has the snapshot", func() error {
				if got := fmt.Sprint(replica.Do("GET", "string")); got != "text" {
					return fmt.Errorf("string is %s", got)
				}
				return nil
			})
			for _, line := range []string{
				"HPEXPIREAT plain 4102444800007 FIELDS 1 a", "HPERSIST small FIELDS 1 a", "HSETEX large PXAT 4102444800009 FIELDS 1 a 9",
				"HGETEX large PERSIST FIELDS 1 b", "HSET large c 3", "HPEXPIRE large 1 FIELDS 1 d", "HINCRBY large f 1", "HGETDEL both FIELDS 1 a",
			} {
				c.Do(strings.Fields(line)...)
			}
			for _, row := range [][2]string{
				{"HPEXPIRETIME plain FIELDS 2 a b", "[4102444800007 -1]"},
				{"HPEXPIRETIME small FIELDS 4 a b c d", "[-1 4102444800001 4102444800996 -1]"},
				{"HPEXPIRETIME large FIELDS 6 a b c d e f", "[4102444800009 -1 -1 -2 -1 4133980800000]"},
				{"HMGET large a b c d e f", "[9 2 3 <nil> 5 7]"},
				{"HGETALL both", "[b 2]"},
			} {
				for name, c := range map[string]*servertest.Client{"primary": c, "replica": replica} {
					servertest.Until(t, "the "+name+" has the writes", func() error {
						if got := fmt.Sprint(c.Do(strings.Fields(row[0])...)); got != row[1] {
							return fmt.Errorf("%s: %s; want %s", row[0], got, row[1])
						}
						return nil
					})
				}
			}
		})
	}
}

// TestAPrimaryWithAnArrayIsRefusedByTheKey: there are no arrays here, and a copy without them would
// lose data without a word.
func TestAPrimaryWithAnArrayIsRefusedByTheKey(t *testing.T) {
	primary, replica := rig.StartPeer(t, "redis88", "--repl-diskless-sync-delay", "0"), servertest.Start(t)
	primary.Client(t).Must("1", "ARSET", "sparse", "7", "v")
	c := replica.Client(t)
	c.Must("OK", "SET", "old", "value")
	c.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(primary.Port))
	servertest.Until(t, "the log names the key", func() error {
		for _, want := range []string{"the old data set is kept", `key "sparse" holds an array, which this server cannot store; delete the key`} {
			if log := replica.Log(); !strings.Contains(log, want) {
				return fmt.Errorf("%q is not in the log:\n%s", want, log)
			}
		}
		return nil
	})
	c.Must("value", "GET", "old")
}
