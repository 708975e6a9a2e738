package lostwrites

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/internal/streamwrite"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

const noon = 1_800_000_000_000

// stream encodes commands that semicolons separate. "@N" is the timestamp N seconds after noon.
func stream(commands string) (encoded []byte) {
	for command := range strings.SplitSeq(commands, ";") {
		var seconds int64
		if _, err := fmt.Sscanf(command, "@%d", &seconds); err == nil {
			encoded = streamclock.Append(encoded, noon+1000*seconds)
		} else {
			encoded = resp.AppendCommand(encoded, bytes.Fields([]byte(command))...)
		}
	}
	return encoded
}

// tail is the file that an instance saves of a history from an offset on. It arrives in pieces of seven bytes.
func tail(history string, from int, commands []byte) File {
	content := append(stream("SELECT 0"), commands...)
	return File{
		Instance: "demo-1", Name: fmt.Sprintf("diverged-%s-%d-%d.resp", strings.Repeat(history, 40), from, from+len(commands)-1),
		Bytes:  int64(len(content)),
		ReadAt: func(offset int64) ([]byte, error) { return content[offset:min(offset+7, int64(len(content)))], nil },
	}
}

func exported(t *testing.T, q Query, files ...File) string {
	t.Helper()
	var out strings.Builder
	if _, err := Search(files, q, NewLineExporter(&out)); err != nil {
		t.Error(err)
	}
	return strings.ReplaceAll(out.String(), "\n", ";")
}

func TestFiltersSelectWritesWithTheirDatabaseAndTransaction(t *testing.T) {
	file := tail("a", 1, stream("SET early 0;@1;SET a 1;PUBLISH c m;@2;MULTI;INCR a;SELECT 3;DEL b;EXEC;@3;FLUSHDB;@4"))
	at := func(seconds int64) time.Time { return time.UnixMilli(noon + 1000*seconds) }
	keys := func(k streamwrite.Keys) Query { return Query{Filter: streamwrite.Filter{Keys: k}} }
	for want, q := range map[string]Query{
		"SET early 0;SET a 1;MULTI;INCR a;SELECT 3;DEL b;EXEC;FLUSHDB;": {},
		"SET a 1;MULTI;INCR a;EXEC;SELECT 3;FLUSHDB;":                   keys(streamwrite.Keys{Patterns: []string{"a"}}),
		"MULTI;SELECT 3;DEL b;EXEC;FLUSHDB;":                            keys(streamwrite.Keys{DB: new(3)}),
		"SET early 0;SET a 1;":                                          {Filter: streamwrite.Filter{Commands: []string{"set"}}},
		"MULTI;INCR a;SELECT 3;DEL b;EXEC;":                             {Since: at(2), Until: at(3)},
	} {
		if got := exported(t, q, file); got != want {
			t.Errorf("%+v:\ngot  %s\nwant %s", q, got, want)
		}
	}
}

func TestTheListingHasTimeDatabaseCommandAndKeys(t *testing.T) {
	files := []File{tail("a", 1, stream("SET a 1;@1;SELECT 2;MSET b 1 c 2;DEL d")), tail("b", 1, stream("INCR n"))}
	found, err := Search(files, Query{Limit: 3}, nil)
	var out strings.Builder
	found.Print(&out)
	want := "unknown time              db 0  INCR n\n2027-01-15T08:00:01.000Z  db 0  SET a\n" +
		"2027-01-15T08:00:01.000Z  db 2  MSET b c\n4 lost writes match"
	if err != nil || !strings.HasPrefix(out.String(), want) {
		t.Errorf("%v:\n%s", err, &out)
	}
}

// A primary that is replaced in its turn also saves what it had inherited.
func TestAWriteThatTwoInstancesHaveSavedIsPrintedOnce(t *testing.T) {
	shared := stream("@5;INCR n")
	first, second := tail("a", 100, slices.Concat(shared, stream("INCR n"))), tail("c", 100, slices.Concat(shared, stream("@6;INCR n")))
	earlierFailover := tail("b", 100, stream("@1;INCR m"))
	for _, files := range [][]File{{first, second, earlierFailover}, {second, earlierFailover, first}} {
		if got := exported(t, Query{}, files...); got != "INCR m;INCR n;INCR n;INCR n;" {
			t.Error(got)
		}
	}
}

func TestTheDeletionAfterAMoveIsNoLostWrite(t *testing.T) {
	file := tail("a", 1, stream("UNLINK a;UNLINK b;"+slots.LedgerCommand+" text")) // b is in slot 3300, and a in 15495
	served, _ := slots.ParseSet("0-8191")
	file.Shard = Shard{Name: "big-0", Slots: served}
	found, _ := Search([]File{file}, Query{}, nil)
	if got := exported(t, Query{}, file); got != "UNLINK b;" || len(found.Warnings) != 1 {
		t.Errorf("%s, with the warnings %q", got, found.Warnings)
	}
}

func TestWhatCannotBeReadIsNamed(t *testing.T) {
	cut := stream("@1;SET a 1;MULTI;SELECT 1;SET b 1;EXEC")
	snapshot := File{Instance: "demo-2", Name: "diverged-" + strings.Repeat("c", 40) + "-1-9.rdb"}
	var out strings.Builder
	files := []File{tail("a", 1, cut[:len(cut)-3]), tail("b", 1, stream("@2;SELECT 1;SET c 1")), snapshot}
	found, err := Search(files, Query{}, NewLineExporter(&out))
	if err == nil || !strings.Contains(err.Error(), "cut short") || !strings.Contains(strings.Join(found.Warnings, ""), "is a snapshot") {
		t.Errorf("%v, with the warnings %q", err, found.Warnings)
	}
	if want := "SET a 1\nMULTI\nSELECT 1\nSET b 1\nDISCARD\nSELECT 1\nSET c 1\n"; out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}

func checkLine(t *testing.T, words ...[]byte) {
	t.Helper()
	line := bytes.TrimSuffix(appendLine(nil, words...), []byte("\n"))
	got, err := resp.SplitArgs(line)
	isUnprintable := func(r rune) bool { return r < ' ' || r > '~' }
	if err != nil || !slices.EqualFunc(got, words, bytes.Equal) || bytes.ContainsFunc(line, isUnprintable) {
		t.Fatalf("%q is printed as %q, and read as %q (%v)", words, line, got, err)
	}
}

func TestAnyValueSurvivesALine(t *testing.T) {
	const awkward = "ax0 \"'\\\n\r\t\x00\x1b\x7f\xff\xc3\xa9"
	rng := rand.New(rand.NewPCG(1, 0))
	for range 2000 {
		word := make([]byte, rng.IntN(6))
		for i := range word {
			word[i] = awkward[rng.IntN(len(awkward))]
		}
		checkLine(t, []byte("SET"), word, word)
	}
}

func FuzzSearch(f *testing.F) {
	f.Add(stream("@1;MULTI;SELECT 2;COPY a b DB 1;MOVE a 3;SWAPDB 0 1;EXEC;EVAL s 1 k HSETEX x"))
	f.Fuzz(func(t *testing.T, content []byte) {
		checkLine(t, content)
		var out bytes.Buffer
		found, _ := Search([]File{tail("a", 1, content)}, Query{}, NewLineExporter(&out))
		if lines := int64(bytes.Count(out.Bytes(), []byte("\n"))); lines < found.Total {
			t.Errorf("%d writes were found, and %d lines printed", found.Total, lines)
		}
	})
}
