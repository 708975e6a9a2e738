package persistence_test

import (
	"runtime"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestNoCopyOfALargeValueOutlivesItsCommand, since no limit and no line of used_memory would know of it.
func TestNoCopyOfALargeValueOutlivesItsCommand(t *testing.T) {
	const size = 12 << 20
	large := strings.Repeat("x", size)
	heap := func() int {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	for name, commands := range map[string][][]string{
		"the payload of DUMP":           {{"SET", "k", large}, {"DUMP", "k"}},
		"what SORT tells replicas":      {{"SET", "v1", large}, {"SADD", "s", "1"}, {"SORT", "s", "BY", "w*", "ALPHA", "GET", "v*", "STORE", "d"}},
		"a rewritten effect":            {{"GEOADD", "k", "1", "1", large}},
		"an effect rewritten twice":     {{"XADD", "k", "IDMP", "p", "n", "*", "f", large}},
		"the last one of a transaction": {{"MULTI"}, {"APPEND", "k", large}, {"EXEC"}},
		"the last one of a script":      {{"EVAL", "return redis.call('SETEX', 'k', 100, ARGV[1])", "0", large}},
	} {
		t.Run(name, func(t *testing.T) {
			c := servertest.Start(t).Client(t)
			before := heap()
			for _, args := range commands {
				if err, failed := c.Do(args...).(servertest.ReplyError); failed {
					t.Fatal(err)
				}
			}
			c.Must("PONG", "PING")
			if left := heap() - before; left > size/2 {
				t.Errorf("%d bytes are left on the heap", left)
			}
		})
	}
	runtime.KeepAlive(large)
}
