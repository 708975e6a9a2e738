package connections_test

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestLargeRepliesAreWhatWasThereWhenTheyWereAskedFor: they are sent from where they are in the
// keyspace, and may be on their way for long.
func TestLargeRepliesAreWhatWasThereWhenTheyWereAskedFor(t *testing.T) {
	i := servertest.Start(t, "--maxmemory-policy", "allkeys-lru")
	for name, change := range map[string][]string{
		"overwritten": {"SET", "k", rig.Large(1<<20, 2)},
		"changed":     {"SETRANGE", "k", "1000", "something else"},
		"appended to": {"APPEND", "k", rig.Large(1<<20, 3)},
		"a bit set":   {"SETBIT", "k", "80001", "1"},
		"deleted":     {"DEL", "k"},
		"expired":     {"PEXPIRE", "k", "0"},
		"renamed":     {"RENAME", "k", "other"},
		"flushed":     {"FLUSHALL"},
		"evicted":     {"CONFIG", "SET", "maxmemory", "1mb"},
	} {
		t.Run(name, func(t *testing.T) {
			writer, reader := i.Client(t), i.Client(t)
			want := rig.Large(1<<20, 1)
			writer.Must("OK", "SET", "k", want)
			const times = 40 // more than the sockets' buffers take
			reader.Write(bytes.Repeat(servertest.Request("GET", "k"), times))
			servertest.Until(t, "all are asked for", func() error {
				if line := writer.Text("CLIENT", "LIST"); !strings.Contains(line, fmt.Sprintf("tot-cmds=%d\n", times)) {
					return errors.New(line)
				}
				return nil
			})
			writer.Do(change...)
			writer.Do("SET", "new", rig.Large(1<<20, 4)) // refused where too little could be evicted
			writer.Must("OK", "CONFIG", "SET", "maxmemory", "0")
			writer.Must("OK", "SET", "newer", rig.Large(1<<20, 5))
			for n := range times {
				if got := reader.Receive(); got != want {
					t.Fatalf("reply %d is not the string that was asked for", n)
				}
			}
			reader.Must("PONG", "PING")
			writer.Must("OK", "FLUSHALL")
		})
	}
}

// plainAndEncrypted start a server, and return a client of it.
var plainAndEncrypted = map[string]func(t *testing.T) *servertest.Client{
	"plain": func(t *testing.T) *servertest.Client { return servertest.Start(t).Client(t) },
	"encrypted": func(t *testing.T) *servertest.Client {
		return rig.StartTLS(t, rig.NewAuthority(t, "server", "client"), "server").Dial(t, "client")
	},
}

// TestLargeAndSmallRepliesKeepTheirOrder, whatever command they come from.
func TestLargeAndSmallRepliesKeepTheirOrder(t *testing.T) {
	for name, start := range plainAndEncrypted {
		t.Run(name, func(t *testing.T) {
			c := start(t)
			a, b := rig.Large(20_000, 1), rig.Large(300_000, 2)
			c.Must("OK", "MSET", "a", a, "b", b, "small", "s")
			for range 20 {
				for _, r := range [][]string{
					{"MGET", "a", "small", "b", "none", "a"}, {"PING"}, {"GETRANGE", "b", "10", "200009"}, {"MULTI"}, {"GET", "b"}, {"GET", "small"},
					{"SET", "b", "now small", "GET"}, {"GET", "b"}, {"EXEC"}, {"EVAL", "return redis.call('GET', 'a')", "0"},
					{"CLIENT", "REPLY", "SKIP"}, {"GET", "a"}, {"GETSET", "b", b}, {"COPY", "a", "c"}, {"GETDEL", "c"}, {"GETEX", "a", "EX", "100"},
				} {
					c.Send(r...)
				}
				for n, want := range []any{
					[]any{a, "s", b, nil, a}, "PONG", b[10:200_010], "OK", "QUEUED", "QUEUED", "QUEUED", "QUEUED",
					[]any{b, "s", b, "now small"}, a, "now small", int64(1), a, a,
				} {
					if got := c.Receive(); fmt.Sprint(got) != fmt.Sprint(want) {
						t.Fatalf("reply %d is %.100v, want %.100v", n, got, want)
					}
				}
			}
		})
	}
}

// TestRepliesSurviveTheMoveToAMapping, which happens in the middle of one: with lent values around them, headers
// that are inserted later, parts that are taken back, and a buffer that shrinks while the client reads.
func TestRepliesSurviveTheMoveToAMapping(t *testing.T) {
	for name, start := range plainAndEncrypted {
		t.Run(name, func(t *testing.T) {
			c := start(t)
			var list, stream []any
			for n := range 3000 {
				id, value := fmt.Sprint(n+1, "-0"), rig.Large(8000, n)
				if n%100 == 0 {
					value = rig.Large(20_000, n)
				}
				c.Send("RPUSH", "l", value)
				c.Send("XADD", "x", id, "f", value)
				list, stream = append(list, value), append(stream, []any{id, []any{"f", value}})
			}
			for range 2 * len(list) {
				c.Receive()
			}
			for range 2 { // the second time after the first mapping is gone
				for _, r := range [][]string{
					{"XRANGE", "x", "-", "+"}, {"CLIENT", "REPLY", "SKIP"}, {"LRANGE", "l", "0", "-1"},
					{"MULTI"}, {"LRANGE", "l", "0", "-1"}, {"PING"}, {"EXEC"}, {"EVAL", "return redis.call('LRANGE', 'l', 0, -1)", "0"},
				} {
					c.Send(r...)
				}
				for n, want := range []any{stream, "OK", "QUEUED", "QUEUED", []any{list, "PONG"}, list} {
					if got := c.Receive(); !reflect.DeepEqual(got, want) {
						t.Fatalf("reply %d is not what was stored", n)
					}
				}
			}
		})
	}
}

// TestDeletedStringsThatAreNotReadYetCountForTheirReader: otherwise one that reads, overwrites and
// never takes its replies would fill the memory unseen.
func TestDeletedStringsThatAreNotReadYetCountForTheirReader(t *testing.T) {
	i := servertest.Start(t, "--client-output-buffer-limit", "normal 50mb 0 0")
	c, reader := i.Client(t), i.Client(t)
	asked := 0
	servertest.Until(t, "the reader is disconnected", func() error {
		line := c.Text("CLIENT", "LIST")
		if strings.Count(line, "\n") == 1 {
			return nil
		}
		if asked < 100 && (asked == 0 || strings.Contains(line, fmt.Sprintf("tot-cmds=%d\n", asked))) {
			asked++
			c.Must("OK", "SET", "k", rig.Large(1<<20, asked))
			_, _ = reader.Conn().Write(servertest.Request("GET", "k")) // fails when it is disconnected
		}
		return errors.New(line)
	})
	if used, _ := strconv.Atoi(c.Info("memory")["used_memory"]); used > 10<<20 {
		t.Errorf("%d bytes are in use after it has gone", used)
	}
}

// TestLargeValuesArriveWhole, in whatever pieces the network brings them, with whatever the command
// does with them.
func TestLargeValuesArriveWhole(t *testing.T) {
	i := servertest.Start(t)
	c, other := i.Client(t), i.Client(t)
	for _, size := range []int{12 << 10, 40_000, 1 << 20, 3<<20 + 1} {
		value, second := rig.Large(size, 1), rig.Large(size, 2)
		var pipeline []byte
		for _, r := range [][]string{
			{"SET", "a", value}, {"SET", "b", value, "EX", "1000"}, {"GET", "a"}, {"SETEX", "c", "1000", second}, {"SET", "a", second, "GET"},
			{"SET", "a", value, "XX", "KEEPTTL"}, {"SET", "none", value, "XX"}, {"SETNX", "a", second}, {"GETSET", "a", second}, {"SET", "b", "small"},
			{"SET", "a", value, "EX"}, {"APPEND", "b", value}, {"MULTI"}, {"SET", "d", value}, {"SET", "d", second}, {"EXEC"}, {"MGET", "a", "b", "c", "d"},
		} {
			pipeline = append(pipeline, servertest.Request(r...)...)
		}
		want := []any{
			"OK", "OK", value, "OK", value,
			"OK", nil, int64(0), value, "OK",
			servertest.ReplyError("ERR syntax error"), int64(len(value) + 5), "OK", "QUEUED", "QUEUED", []any{"OK", "OK"}, []any{second, "small" + value, second, second},
		}
		for _, piece := range []int{len(pipeline), 100_001, size + 40, size/2 + 7} {
			go func() {
				for p := range slices.Chunk(pipeline, piece) {
					_, _ = c.Conn().Write(p) // the replies tell whether all of it arrived
				}
			}()
			for n := range want {
				if got := c.Receive(); !reflect.DeepEqual(got, want[n]) {
					t.Fatalf("%d bytes in pieces of %d: reply %d is %.60v, want %.60v", size, piece, n, got, want[n])
				}
			}
			other.Must("4", "DBSIZE")
			other.Must("OK", "FLUSHALL")
		}
	}
}

// TestALargeValueThatHasToWaitIsSetLater: a request that was held back is presented again.
func TestALargeValueThatHasToWaitIsSetLater(t *testing.T) {
	i := servertest.Start(t)
	c, other := i.Client(t), i.Client(t)
	value := rig.Large(1<<20, 1)
	other.Must("OK", "CLIENT", "PAUSE", "100000", "WRITE")
	c.Send("SET", "k", value, "GET")
	c.Send("SET", "k", value+value)
	c.Send("GET", "k")
	other.AwaitBlocked(1)
	other.Must("OK", "CLIENT", "UNPAUSE")
	for n, want := range []any{nil, "OK", value + value} {
		if got := c.Receive(); got != want {
			t.Errorf("reply %d is %.60v, want %.60v", n, got, want)
		}
	}
}

// TestALargeValueMustEndWhereItsLengthSays, as small ones must.
func TestALargeValueMustEndWhereItsLengthSays(t *testing.T) {
	i := servertest.Start(t)
	c := i.Client(t)
	request := servertest.Request("SET", "k", rig.Large(100_000, 1))
	c.Write(append(request[:len(request)-2], "xy"...))
	if told := c.AwaitClose(); told != "-ERR Protocol error: invalid CRLF in request\r\n" {
		t.Errorf("the client was told %q", told)
	}
	i.Client(t).Must("0", "DBSIZE")
}

// TestAnnouncedValuesDisplaceNothing: room is made when a value is there.
func TestAnnouncedValuesDisplaceNothing(t *testing.T) {
	i := servertest.Start(t, "--maxmemory", "4mb", "--maxmemory-policy", "allkeys-lru")
	c := i.Client(t)
	rig.FillTo(t, c, "key:", 1000)
	for range 10 {
		i.Client(t).Write([]byte("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$60000000\r\nx"))
	}
	for range 20 {
		c.Info("memory")
	}
	c.Must("1000", "DBSIZE")
}

func TestASmallPartOfAStringDoesNotHoldAllOfIt(t *testing.T) {
	c := servertest.Start(t, "--client-output-buffer-limit", "normal 20mb 0 0").Client(t)
	c.Must("OK", "SET", "k", rig.Large(8<<20, 0))
	c.Must("OK", "MULTI")
	for range 10 {
		c.Must("QUEUED", "GETRANGE", "k", "0", "16383")
		c.Must("QUEUED", "APPEND", "k", "x")
	}
	if replies, _ := c.Do("EXEC").([]any); len(replies) != 20 {
		t.Errorf("EXEC has %d replies", len(replies))
	}
}
