package console

import (
	"bufio"
	"bytes"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/lockstep-db/lockstep/server/net/resp"
)

func replying(wire string) *Console {
	return New(struct {
		io.Reader
		io.Writer
	}{iotest.OneByteReader(strings.NewReader(wire)), io.Discard})
}

var replies = []struct{ wire, raw, pretty string }{
	{"+OK\r\n", "OK", "OK"},
	{"$-1\r\n", "", "(nil)"},
	{"$4\r\n\x1b[2J\r\n", "\x1b[2J", `"\x1b[2J"`},
	{"*0\r\n", "", "(empty array)"},
	{"*2\r\n:1\r\n*2\r\n+a\r\n-ERR b\r\n", "1\na\nERR b", "1) (integer) 1\n2) 1) a\n   2) (error) ERR b"},
	{"|1\r\n+ttl\r\n:1\r\n%1\r\n+k\r\n=5\r\ntxt:v\r\n", "k\nv", "1) k\n2) v"},
	{">1\r\n+invalidate\r\n,1.5\r\n", "invalidate\n1.5", "1) invalidate\n1.5"},
}

func TestRepliesForScriptsAndForPeople(t *testing.T) {
	for _, tt := range replies {
		for pretty, want := range map[bool]string{false: tt.raw, true: tt.pretty} {
			var out strings.Builder
			c := replying(tt.wire)
			c.Pretty = pretty
			if err := c.Run(&out, "COMMAND"); err != nil || out.String() != want+"\n" {
				t.Errorf("%q is printed as %q (%v), want %q", tt.wire, &out, err, want)
			}
		}
	}
}

func TestAConversationGoesOnAfterMistakes(t *testing.T) {
	lines := bufio.NewReader(strings.NewReader("GET 'open\n\nWRONG\nPING\nexit\nPING\n"))
	var out strings.Builder
	refused, err := replying("-ERR no\r\n+PONG\r\n").Converse(func() (string, error) { return lines.ReadString('\n') }, &out, io.Discard)
	if refused != 2 || err != nil || out.String() != "PONG\n" {
		t.Errorf("%d refused, error %v, output %q", refused, err, &out)
	}
}

func TestASnapshotIsWholeOrAnError(t *testing.T) {
	mark := strings.Repeat("m", markLength)
	for _, wire := range []string{"+OK\r\n\n\n$5\r\nREDIS", "+OK\r\n\n$EOF:" + mark + "\r\nREDIS" + mark} {
		for cut := range len(wire) + 1 {
			var file strings.Builder
			if err := replying(wire[:cut]).Snapshot(&file); (err == nil) != (cut == len(wire)) || err == nil && file.String() != "REDIS" {
				t.Errorf("%q gives %q, %v", wire[:cut], &file, err)
			}
		}
	}
}

func TestRandomValuesComeBackAsWritten(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		values := make([][]byte, random.IntN(5))
		for i := range values {
			for range random.IntN(20) {
				values[i] = append(values[i], "\r\n$*-1\x00\xff"[random.IntN(8)])
			}
		}
		r, err := readReply(replying(string(resp.AppendCommand(nil, values...))).replies, 0)
		if err != nil || r.raw() != string(bytes.Join(values, []byte("\n"))) {
			t.Fatalf("%q is read as %q, %v", values, r.raw(), err)
		}
	}
}

func FuzzReply(f *testing.F) {
	for _, tt := range replies {
		f.Add(tt.wire)
	}
	f.Fuzz(func(t *testing.T, wire string) {
		if r, err := readReply(replying(wire).replies, 0); err == nil && len(r.raw()) > len(wire) {
			t.Errorf("%q has grown to %s", wire, r.pretty())
		}
		_ = replying("+OK\r\n" + wire).Snapshot(io.Discard) // it must end
	})
}

func TestTheOffsetIsReadOrAnError(t *testing.T) {
	for wire, want := range map[string]int64{
		"$45\r\nsecond_repl_offset:7\r\nmaster_repl_offset:42\r\n\r\n": 42, "$0\r\n\r\n": 0, "-NOPERM no\r\n": 0,
	} {
		if got, err := replying(wire).Offset(); got != want || (err == nil) != (want > 0) {
			t.Errorf("%q gives %d, %v", wire, got, err)
		}
	}
}
