package compat

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// values has how each kind is written and read. KEY stands for its name, N for a number that counts up.
var values = []struct{ write, read string }{
	{"APPEND KEY N-text-that-compresses", "GET KEY"},
	{"SET KEY N PXAT 4102444800000", "PEXPIRETIME KEY"},
	{"RPUSH KEY N", "LRANGE KEY 0 -1"},
	{"SADD KEY N", "SORT KEY"},
	{"SADD KEY mN", "SORT KEY ALPHA"},
	{"HSET KEY fN N", "HMGET KEY f1 f3 f600"},
	{"HSETEX KEY PXAT 4102444800000 FIELDS 1 fN N", "HPEXPIRETIME KEY FIELDS 2 f1 f600"},
	{"ZADD KEY N.5 mN", "ZRANGE KEY 0 -1 WITHSCORES"},
	{"PFADD KEY N", "PFCOUNT KEY"},
	{"XADD KEY N-1 f N", "XRANGE KEY - +"},
	{"XGROUP CREATE KEY gN 0 MKSTREAM", "XINFO GROUPS KEY"},
}

// The numbers of elements in a value. Small values are stored in packed forms.
const small, large = 3, 600

// populate writes values of all kinds that a server knows, in each size, and returns how to read them.
func populate(t *testing.T, c *servertest.Client, db string, sizes ...int) (reads [][]string) {
	t.Helper()
	c.Must("OK", "SELECT", db)
	c.Do("FUNCTION", "LOAD", "#!lua name=l"+db+"\nredis.register_function('f"+db+"', function() return 1 end)")
	reads = [][]string{{"SELECT", db}, {"DBSIZE"}, {"FCALL", "f" + db, "0"}}
	for kind, v := range values {
		name, args, _ := strings.Cut(v.write, " ")
		if c.Do("COMMAND", "INFO", name).([]any)[0] == nil {
			continue
		}
		for _, size := range sizes {
			key := fmt.Sprint(kind, ":", size)
			var pipeline []byte
			for n := range size {
				command := name + " " + strings.NewReplacer("KEY", key, "N", fmt.Sprint(n+1)).Replace(args)
				pipeline = append(pipeline, servertest.Request(strings.Fields(command)...)...)
			}
			c.Write(pipeline)
			for range size {
				reply, err := c.Read()
				if _, refused := reply.(error); refused || err != nil {
					t.Fatalf("%s: %v, %v", v.write, reply, err)
				}
			}
			reads = append(reads, strings.Fields(strings.Replace(v.read, "KEY", key, 1)))
		}
	}
	return reads
}

// content is what a server has replied to reads, in their order.
type content []exchange

type exchange struct{ Command, Reply string }

func remember(c *servertest.Client, reads [][]string) (seen content) {
	for _, command := range append(slices.Clone(reads), []string{"DEBUG", "DIGEST"}) {
		seen = append(seen, exchange{strings.Join(command, " "), abridged(c.Raw(command...))})
	}
	return seen
}

func (want content) heldBy(t *testing.T, c *servertest.Client) {
	t.Helper()
	if len(want) == 0 {
		t.Fatal("no replies were recorded")
	}
	for _, e := range want {
		if got := abridged(c.Raw(strings.Fields(e.Command)...)); got != e.Reply {
			t.Errorf("%s: %q, want %q", e.Command, got, e.Reply)
		}
	}
}

// abridged keeps the stored data small.
func abridged(reply string) string {
	if len(reply) <= 80 {
		return reply
	}
	return fmt.Sprintf("%.40s... with the hash %.8x", reply, sha256.Sum256([]byte(reply)))
}
