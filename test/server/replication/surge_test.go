package replication_test

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestWritesBehindAFullTurnOutlastTheirSender: a client may send a few commands and leave, however much is written
// in that turn.
func TestWritesBehindAFullTurnOutlastTheirSender(t *testing.T) {
	t.Parallel()
	e := rig.StartTLS(t, rig.NewAuthority(t, "server", "client"), "server", "--enable-debug-command", "yes",
		"--appendonly", "yes", "--client-output-buffer-limit", "replica 16mb 0 0") // 2 MiB fill a turn
	observer := e.Client(t)
	observer.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
	// The server goes on keeping a stream, and the writes cannot wait for the disk as well.
	observer.Must("OK", "CONFIG", "SET", "appendonly", "no")
	fill := servertest.Request("EVAL", "redis.call('SET', KEYS[1], string.rep('v', 3e6))", "1", "large")
	requests := append(append(fill, fill...), fill...)
	requests = append(requests, "INCR n\r\n"...)
	for name, dial := range map[string]func(*testing.T) *servertest.Client{
		"plain":     func(t *testing.T) *servertest.Client { return e.Client(t) },
		"encrypted": func(t *testing.T) *servertest.Client { return e.Dial(t, "client") },
	} {
		t.Run(name+", which still reads", func(t *testing.T) {
			c := dial(t)
			c.Do("DEL", "n")
			rig.Hold(observer, func() {
				c.Write(requests)
				if err := c.Conn().(interface{ CloseWrite() error }).CloseWrite(); err != nil {
					t.Fatal(err)
				}
			})
			observer.Receive()
			if got := c.AwaitClose(); got != "$-1\r\n$-1\r\n$-1\r\n:1\r\n" {
				t.Errorf("the replies: %q", got)
			}
		})
		t.Run(name+", which is gone", func(t *testing.T) {
			c := dial(t)
			c.Do("DEL", "n")
			rig.Hold(observer, func() {
				c.Write(requests)
				c.Close()
			})
			observer.Receive()
			observer.AwaitInfo("clients", "connected_clients", "1")
			if n := observer.Do("GET", "n"); n != "1" {
				t.Errorf("the last write has left %v", n)
			}
		})
	}
}
