package rig

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// WireReplica plays the replica's side by hand, one line at a time.
type WireReplica struct {
	t testing.TB
	C net.Conn
	R *bufio.Reader
}

func DialReplica(t testing.TB, i *servertest.Instance) *WireReplica {
	t.Helper()
	c, err := net.Dial("tcp", i.Addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	if err := c.SetDeadline(time.Now().Add(servertest.Deadline)); err != nil {
		t.Fatal(err)
	}
	return newWire(t, c)
}

func newWire(t testing.TB, c net.Conn) *WireReplica { return &WireReplica{t, c, bufio.NewReader(c)} }

func (w *WireReplica) Say(args ...string) {
	w.t.Helper()
	b := make([][]byte, len(args))
	for i, a := range args {
		b[i] = []byte(a)
	}
	if _, err := w.C.Write(resp.AppendCommand(nil, b...)); err != nil {
		w.t.Fatal(err)
	}
}

func (w *WireReplica) line() string {
	w.t.Helper()
	s, err := w.R.ReadString('\n')
	if err != nil {
		w.t.Fatalf("read a line: %v (so far %q)", err, s)
	}
	return strings.TrimRight(s, "\r\n")
}

func (w *WireReplica) Expect(args []string, want string) {
	w.t.Helper()
	w.Say(args...)
	if got := w.line(); got != want {
		w.t.Fatalf("%v: got %q, want %q", args, got, want)
	}
}

// LineAfterNewlines skips the keepalives and counts them.
func (w *WireReplica) LineAfterNewlines() (line string, newlines int) {
	w.t.Helper()
	for {
		if line = w.line(); line != "" {
			return line, newlines
		}
		newlines++
	}
}

func (w *WireReplica) Read(n int) []byte {
	w.t.Helper()
	p := make([]byte, n)
	if _, err := io.ReadFull(w.R, p); err != nil {
		w.t.Fatalf("read %d bytes: %v", n, err)
	}
	return p
}

// Snapshot takes a snapshot of either framing.
func (w *WireReplica) Snapshot() []byte {
	w.t.Helper()
	header, _ := w.LineAfterNewlines()
	if mark, ok := strings.CutPrefix(header, "$EOF:"); ok {
		var all []byte
		for !bytes.HasSuffix(all, []byte(mark)) {
			all = append(all, w.Read(1)...)
		}
		return all[:len(all)-len(mark)]
	}
	size, err := strconv.Atoi(strings.TrimPrefix(header, "$"))
	if err != nil {
		w.t.Fatalf("a snapshot begins with %q", header)
	}
	return w.Read(size)
}

// Silent asserts that nothing arrives for a moment.
func (w *WireReplica) Silent(d time.Duration) {
	w.t.Helper()
	if err := w.C.SetReadDeadline(time.Now().Add(d)); err != nil {
		w.t.Fatal(err)
	}
	if b, err := w.R.Peek(1); err == nil {
		rest, _ := w.R.Peek(w.R.Buffered())
		w.t.Fatalf("got %q (%q) where silence was due", b, rest)
	}
	if err := w.C.SetDeadline(time.Now().Add(servertest.Deadline)); err != nil {
		w.t.Fatal(err)
	}
	w.R.Reset(w.C)
}

// Command reads one command of the stream.
func (w *WireReplica) Command() string {
	w.t.Helper()
	n, err := strconv.Atoi(strings.TrimPrefix(w.line(), "*"))
	if err != nil {
		w.t.Fatal(err)
	}
	words := make([]string, n)
	for i := range words {
		size, err := strconv.Atoi(strings.TrimPrefix(w.line(), "$"))
		if err != nil {
			w.t.Fatal(err)
		}
		words[i] = string(w.Read(size))
		w.Read(2)
	}
	return strings.Join(words, " ")
}

func (w *WireReplica) Online(capa ...string) (id string, offset int64) {
	w.t.Helper()
	for _, c := range capa {
		w.Expect([]string{"REPLCONF", "capa", c}, "+OK")
	}
	w.Say("PSYNC", "?", "-1")
	line, _ := w.LineAfterNewlines()
	if _, err := fmt.Sscanf(line, "+FULLRESYNC %40s %d", &id, &offset); err != nil {
		w.t.Fatalf("%q: %v", line, err)
	}
	w.Snapshot()
	return id, offset
}

// LaggingPair is a primary with a write that its replica has not acknowledged.
func LaggingPair(t *testing.T, directives ...string) (*servertest.Instance, *servertest.Client) {
	t.Helper()
	i := servertest.Start(t, append(directives, "--repl-diskless-sync-delay", "0", "--shutdown-timeout", "600")...)
	DialReplica(t, i).Online()
	c := i.Client(t)
	c.Must("OK", "SET", "k", "v")
	return i, c
}
