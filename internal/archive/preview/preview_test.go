package preview

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

func TestWord(t *testing.T) {
	long := strings.Repeat("x", shownBytes-1)
	for text, want := range map[string]string{
		"price": "price", "": `""`, "two words": `"two words"`, `"`: `"\""`, "\x1b[2J\xff": `"\x1b[2J\xff"`, "…": `"…"`,
		long + "é": `"` + long + `"…(101 bytes)`,
	} {
		if got := Word([]byte(text)); got != want {
			t.Errorf("%q is spelled %s, want %s", text, got, want)
		}
	}
}

func FuzzAWordIsShortAndPrintable(f *testing.F) {
	f.Add([]byte("a\r\n\x9b"))
	f.Add(bytes.Repeat([]byte{0x80}, 500))
	f.Fuzz(func(t *testing.T, text []byte) {
		word := Word(text)
		unprintable := strings.ContainsFunc(word, func(c rune) bool { return !unicode.IsPrint(c) })
		if len(word) > 5*shownBytes || !utf8.ValidString(word) || unprintable {
			t.Errorf("%q is spelled %s", text, word)
		}
	})
}

func TestManyArgumentsAreCutAroundTheKeyThatMatches(t *testing.T) {
	args := bytes.Fields([]byte("a 1 b 2 c 3 d 4 e 5 f 6 g 7 h 8"))
	const beginning = "a 1 b 2 c 3 d 4 e 5 f 6 …(4 more)"
	for focus, want := range map[int]string{-1: beginning, 10: beginning, 12: "… g 7 h 8"} {
		if got := strings.Join(Arguments(args, focus), " "); got != want {
			t.Errorf("with the focus %d: %s, want %s", focus, got, want)
		}
	}
}

func TestValueOfEachType(t *testing.T) {
	const at = 9_000_000_000_000
	var stream []byte
	for line := range strings.Lines(`SET string 120
		RPUSH list a b c d e f g h i j k l m
		SADD set a
		ZADD zset 1.5 a 2 b
		HSET hash gone x name y
		HPEXPIREAT hash 9000000000000 FIELDS 1 gone
		XADD stream 7-1 f v`) {
		stream = resp.AppendCommand(stream, bytes.Fields([]byte(line))...)
	}
	want := map[string]string{
		"string": `"120"`,
		"list":   `13 elements {"a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l", …}`,
		"set":    `1 member {"a"}`,
		"zset":   `2 members {"a": "1.5", "b": "2"}`,
		"hash":   `1 field {"name": "y"}`,
		"stream": "1 entry, the last ID is 7-1",
	}
	path := filepath.Join(t.TempDir(), "empty.rdb")
	if err := os.WriteFile(path, rdb.AppendEOF([]byte("REDIS0010"), rdb.Checksum(0, []byte("REDIS0010"))), 0o600); err != nil {
		t.Fatal(err)
	}
	empty, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	err = server.StreamTrial{
		Snapshot: empty, Stream: bytes.NewReader(stream), Loaded: func() {}, Executed: func([][]byte, int) {},
		Failed: func(command, reason string) { t.Error(command, reason) },
		Visit: func(keyspace *store.Keyspace, _ [][]byte, _ int) error {
			for key := range want {
				if e, _ := keyspace.DB(0).Find([]byte(key)); Value(e, at+1) != want[key] {
					t.Errorf("%s is shown as %s, want %s", key, Value(e, at+1), want[key])
				}
			}
			return nil
		},
	}.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
}
