// Package moves tests how real servers move slots. The test plays the operator.
package moves

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/shard/move"
	"github.com/lockstep-db/lockstep/test/internal/shards"
)

func TestMain(m *testing.M) { servertest.Main(m) }

// Of two shards, the first has the keys b and c, and the second a. These slots have b, and not c.
const moving = "0-4095"

func start(t *testing.T, o shards.Options) (set *shards.Managed, source, target *shards.Shard) {
	t.Parallel()
	set = shards.StartManaged(t, o)
	return set, set.Shards[0], set.Shards[len(set.Shards)-1]
}

// expect takes pairs of a command and the beginning of its reply.
func expect(t *testing.T, c *servertest.Client, pairs ...string) {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if got := c.Raw(strings.Fields(pairs[i])...); !strings.HasPrefix(got, pairs[i+1]) {
			t.Fatalf("%s: %.200q, want %q", pairs[i], got, pairs[i+1])
		}
	}
}

func contains(t *testing.T, got any, want string) {
	t.Helper()
	if text := fmt.Sprint(got); !strings.Contains(text, want) {
		t.Fatalf("%.300q lacks %q", text, want)
	}
}

// repeat runs a call of Lua for i from 1 to n, in scripts that each take a moment.
func repeat(c *servertest.Client, n int, call string) {
	for from := 1; from <= n; from += 5000 {
		c.Must("<nil>", "EVAL", fmt.Sprintf("for i=%d,%d do redis.call(%s) end", from, min(n, from+4999), call), "0")
	}
}

func digest(s *shards.Shard) string { return s.Client().Text("DEBUG", "DIGEST") }

func replicasAgree(t *testing.T, all ...*shards.Shard) {
	t.Helper()
	for _, s := range all {
		s.AwaitClean()
		s.AwaitReplicas()
		for _, r := range s.Replicas() {
			r.Client().Must(digest(s), "DEBUG", "DIGEST")
			if got, want := r.Ledger().String(), s.Primary.Ledger().String(); got != want {
				t.Errorf("%s has the ledger %q, and its primary %q", r.Name, got, want)
			}
		}
	}
}

// gate stands in the link of a move, and stops at the first message of a kind until it is told to pass it.
type gate struct {
	reached chan struct{}
	pass    chan bool // whether answers still get back
}

func stopAt(t *testing.T, m *shards.Move, kind move.Kind) *gate {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	target := servertest.Dial(t, m.To.Primary.Addr).Conn()
	m.Target.Port = listener.Addr().(*net.TCPAddr).Port
	g, running := &gate{make(chan struct{}), make(chan bool, 1)}, new(sync.WaitGroup)
	t.Cleanup(func() { _, _ = listener.Close(), target.Close(); running.Wait() })
	running.Go(func() {
		source, err := listener.Accept()
		if err != nil {
			return
		}
		context.AfterFunc(t.Context(), func() { _ = source.Close() })
		running.Go(func() { _, _ = io.Copy(source, target) })
		var seen []byte
		for buf, sign := make([]byte, 64<<10), fmt.Appendf(nil, `"Kind":%d`, kind); ; {
			n, err := source.Read(buf)
			if err != nil {
				return
			}
			if seen = append(seen, buf[:n]...); bytes.Contains(seen, sign) {
				seen = buf[:n]
				break
			}
			_, _ = target.Write(buf[:n])
		}
		close(g.reached)
		select {
		case answers := <-g.pass:
			if !answers {
				_ = source.Close()
			}
			_, _ = io.Copy(target, io.MultiReader(bytes.NewReader(seen), source))
		case <-t.Context().Done():
		}
	})
	return g
}

// reach orders the hand-over until the gate has stopped it.
func (g *gate) reach(t *testing.T, m *shards.Move) {
	t.Helper()
	servertest.Until(t, "the message has come", func() error {
		select {
		case <-g.reached:
			return nil
		default:
			_, err := m.Try("HandOver")
			return fmt.Errorf("not yet (the order: %w)", err)
		}
	})
}
