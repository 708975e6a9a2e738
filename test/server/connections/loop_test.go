package connections_test

import (
	"fmt"
	"regexp"
	"strconv"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestReplicasAreFedBetweenLargeWrites: a turn added many times what their sockets took at its end, so the fastest
// replicas fell behind until they were dropped.
func TestReplicasAreFedBetweenLargeWrites(t *testing.T) {
	t.Parallel()
	const script = "redis.call('SET', 'large', string.rep('v', 600000)) return redis.call('INFO', 'stats')"
	sent := regexp.MustCompile(`total_net_repl_output_bytes:\d+`)
	for story, held := range map[string]bool{"that arrive together": false, "that were held back": true} {
		t.Run(story, func(t *testing.T) {
			primary := servertest.StartProcess(t, "--repl-diskless-sync-delay", "0")
			admin, writers := primary.Client(t), []*servertest.Client{primary.Client(t), primary.Client(t)}
			servertest.Start(t, "--replicaof", "127.0.0.1", strconv.Itoa(primary.Port))
			// The stream flows only when the replica has loaded its copy, which a write after that copy proves.
			admin.Do("WAIT", "1", "0")
			admin.Must("OK", "SET", "key", "value")
			admin.Do("WAIT", "1", "0")
			if held {
				admin.Must("OK", "CLIENT", "PAUSE", "100000", "WRITE")
			} else {
				primary.Signal(t, syscall.SIGSTOP)
			}
			for _, c := range writers {
				c.Send("EVAL", script, "0")
			}
			if held {
				admin.AwaitBlocked(len(writers))
				admin.Must("OK", "CLIENT", "UNPAUSE")
			} else {
				primary.Signal(t, syscall.SIGCONT)
			}
			if a, b := sent.FindString(fmt.Sprint(writers[0].Receive())), sent.FindString(fmt.Sprint(writers[1].Receive())); a == b {
				t.Errorf("both writers saw %q", a)
			}
		})
	}
}
