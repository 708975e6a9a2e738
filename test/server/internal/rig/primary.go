package rig

import (
	"fmt"
	"net"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/servertest"
)

var (
	HistoryA = strings.Repeat("a", 40)
	HistoryB = strings.Repeat("b", 40)
)

// WirePrimary plays the primary's side by hand.
type WirePrimary struct {
	t testing.TB
	L net.Listener
}

func ListenPrimary(t testing.TB) *WirePrimary {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return &WirePrimary{t, l}
}

func (p *WirePrimary) Directive() string {
	return "127.0.0.1 " + strconv.Itoa(p.L.Addr().(*net.TCPAddr).Port)
}

// WireLink is one connection of a replica to a primary played by hand.
type WireLink struct {
	*WireReplica // its methods read lines and commands
}

// Accept takes the next connection up to its PSYNC, which it returns. It passes over those that only ask for the offset.
func (p *WirePrimary) Accept() (*WireLink, string) {
	p.t.Helper()
	for deadline := time.Now().Add(servertest.Deadline); time.Now().Before(deadline); {
		if l, request := p.greet(); l != nil {
			return l, request
		}
	}
	p.t.Fatal("the replica asks for no stream")
	return nil, ""
}

// greet returns nil if the next connection ends before its PSYNC.
func (p *WirePrimary) greet() (*WireLink, string) {
	p.t.Helper()
	if err := p.L.(*net.TCPListener).SetDeadline(time.Now().Add(servertest.Deadline)); err != nil {
		p.t.Fatal(err)
	}
	c, err := p.L.Accept()
	if err != nil {
		p.t.Fatalf("wait for the replica: %v", err)
	}
	p.t.Cleanup(func() { _ = c.Close() })
	if err := c.SetDeadline(time.Now().Add(servertest.Deadline)); err != nil {
		p.t.Fatal(err)
	}
	l := &WireLink{WireReplica: newWire(p.t, c)}
	for {
		if _, err := l.R.Peek(1); err != nil {
			return nil, ""
		}
		reply := "+OK\r\n"
		switch cmd := l.Command(); {
		case cmd == "PING":
			reply = "+PONG\r\n"
		case strings.HasPrefix(cmd, "INFO"):
			reply = "-NOPERM\r\n"
		case !strings.HasPrefix(cmd, "AUTH") && !strings.HasPrefix(cmd, "REPLCONF"):
			return l, cmd
		}
		_, _ = c.Write([]byte(reply)) // the next read notices an end
	}
}

func (l *WireLink) Send(s string) {
	l.t.Helper()
	if _, err := l.C.Write([]byte(s)); err != nil {
		l.t.Fatal(err)
	}
}

// Stream sends commands of the stream and returns their length.
func (l *WireLink) Stream(commands ...string) (n int64) {
	l.t.Helper()
	for _, c := range commands {
		p := StreamBytes(c)
		n += int64(len(p))
		l.Send(p)
	}
	return n
}

func StreamBytes(command string) string {
	words := strings.Fields(command)
	args := make([][]byte, len(words))
	for i, w := range words {
		args[i] = []byte(w)
	}
	return string(resp.AppendCommand(nil, args...))
}

// Ack waits for an acknowledgement of at least offset and returns it.
func (l *WireLink) Ack(offset int64) int64 {
	l.t.Helper()
	for {
		var n int64
		cmd := l.CommandAfterNewlines()
		if _, err := fmt.Sscanf(cmd, "REPLCONF ACK %d", &n); err != nil {
			l.t.Fatalf("the replica says %q", cmd)
		}
		if n >= offset {
			return n
		}
	}
}

// CommandAfterNewlines skips the signs of life of a replica that loads.
func (l *WireLink) CommandAfterNewlines() string {
	l.t.Helper()
	for {
		b, err := l.R.Peek(1)
		if err != nil {
			l.t.Fatalf("wait for the replica: %v", err)
		}
		if b[0] != '\n' {
			return l.Command()
		}
		l.Read(1)
	}
}

func SnapshotWith(entries ...string) []byte {
	p := rdb.AppendHeader(nil)
	p = rdb.AppendSelectDB(p, 0, len(entries), 0)
	for _, e := range entries {
		k, v, _ := strings.Cut(e, "=")
		p = append(p, StringEntry(k, v)...)
	}
	return rdb.AppendEOF(p, rdb.Checksum(0, p))
}

// SnapshotThatFailsToLoad passes the check of a replica that has data. It has a key twice, with more between the two
// than the check remembers.
func SnapshotThatFailsToLoad() []byte {
	entries := []string{"twice=1"}
	for i := range 6 {
		entries = append(entries, fmt.Sprint(i, strings.Repeat("k", 1<<20), "=v"))
	}
	return SnapshotWith(append(entries, "twice=2")...)
}

func StringEntry(key, value string) []byte {
	var enc rdb.Encoder
	enc.Entry(rdb.ShapeString, []byte(key), 0, rdb.NoAccess)
	enc.String([]byte(value))
	return enc.Buf
}

// Feed gives a full resynchronization.
func (l *WireLink) Feed(id string, offset int64, snapshot []byte) {
	l.t.Helper()
	l.Send(fmt.Sprintf("\n\n+FULLRESYNC %s %d\r\n\n$%d\r\n%s", id, offset, len(snapshot), snapshot))
}

// StartReplica starts one that answers reads of any age, because a WirePrimary does not say how far its stream is.
func StartReplica(t *testing.T, p *WirePrimary, directives ...string) *servertest.Instance {
	t.Helper()
	return servertest.Start(t, append([]string{"--replicaof", p.Directive(), "--replica-serve-stale-data", "yes"}, directives...)...)
}

func CountFiles(dir, pattern string, want int) error {
	names, err := filepath.Glob(filepath.Join(dir, pattern))
	if err != nil {
		return err
	}
	if len(names) != want {
		return fmt.Errorf("%d files %s, want %d", len(names), pattern, want)
	}
	return nil
}
