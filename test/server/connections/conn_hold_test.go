package connections_test

import (
	"bytes"
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestHeldWritesRunInTheOrderOfTheirArrival: clients with more writes take turns if only one fits into a turn.
func TestHeldWritesRunInTheOrderOfTheirArrival(t *testing.T) {
	t.Parallel()
	const (
		names  = "abcdefgh"
		script = "redis.call('APPEND', 'order', ARGV[1]) redis.call('SET', 'large', string.rep('v', ARGV[2]))"
	)
	for name, row := range map[string]struct {
		size, each int
		want       string
	}{
		"after a pause":  {size: 1, each: 1, want: names},
		"under overload": {size: 3e6, each: 3, want: names + names + names},
	} {
		t.Run(name, func(t *testing.T) {
			i := servertest.Start(t, "--appendonly", "yes", "--client-output-buffer-limit", "replica 16mb 0 0") // 2 MiB fill a turn
			admin := i.Client(t)
			admin.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
			admin.Must("OK", "CLIENT", "PAUSE", "100000", "WRITE")
			var writers []*servertest.Client
			for _, letter := range names {
				c := i.Client(t)
				c.Write(bytes.Repeat(servertest.Request("EVAL", script, "0", string(letter), strconv.Itoa(row.size)), row.each))
				writers = append(writers, c)
				admin.AwaitInfo("clients", "blocked_clients", strconv.Itoa(len(writers)))
			}
			admin.Must("OK", "CLIENT", "UNPAUSE")
			for _, c := range writers {
				for range row.each {
					c.Receive()
				}
			}
			admin.Must(row.want, "GET", "order")
		})
	}
}
