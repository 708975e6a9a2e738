package connections_test

import (
	"bytes"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestSlowReadersOfLargeValuesInCollections cost next to no memory, and get what was there when they asked,
// whatever happens to the collection meanwhile.
func TestSlowReadersOfLargeValuesInCollections(t *testing.T) {
	const size, times = 256 << 10, 60 // more than the sockets' buffers take
	values := map[string]string{"OLD": rig.Large(size, 1), "NEW": rig.Large(size, 2), "SHORTER": rig.Large(size-100, 3)}
	words := func(command string) []string {
		args := strings.Fields(command)
		for i, arg := range args {
			if value, ok := values[arg]; ok {
				args[i] = value
			}
		}
		return args
	}
	i := servertest.Start(t, "--stream-node-max-bytes", "0") // so that entries share a node
	writer := i.Client(t)
	do := func(t *testing.T, commands string) {
		for command := range strings.SplitSeq(commands, ";") {
			if reply, failed := writer.Do(words(command)...).(servertest.ReplyError); failed {
				t.Fatalf("%s: %v", command, reply)
			}
		}
	}
	for _, c := range []struct{ fill, read, change string }{
		{"HSET k f OLD", "HGET k f", "HSET k f NEW"},
		{"HSET k f OLD", "HMGET k none f", "HSET k f SHORTER"},
		{"HSET k f OLD", "HGETALL k", "HEXPIRE k 100 FIELDS 1 f; HSET k f NEW"},
		{"HSET k f OLD g small", "HVALS k", "HDEL k f; HSET k f NEW"},
		{"HSET k f OLD", "HGET k f", "BGSAVE; DEL k; HSET k f NEW"},
		{"RPUSH k OLD", "LINDEX k 0", "LSET k 0 NEW"},
		{"RPUSH k a OLD b", "LRANGE k 0 -1", "LPOP k 2; RPUSH k NEW"},
		{"RPUSH k OLD", "LMOVE k k LEFT RIGHT", "LMOVE k other LEFT LEFT; RPUSH k NEW"},
		{"XADD k 1 f OLD", "XRANGE k - +", "XTRIM k MAXLEN 0; XADD k 2 f NEW"},
		// The 128th entry makes the number at the beginning of the node longer.
		{"XADD k 1 f OLD; CONFIG SET stream-node-max-entries 0", "XREAD STREAMS k 0", strings.Repeat("XADD k * f v;", 130) + "XDEL k 1"},
	} {
		t.Run(c.read, func(t *testing.T) {
			do(t, "FLUSHALL;"+c.fill)
			want := writer.Do(words(c.read)...)
			reader := i.Client(t)
			id := strconv.FormatInt(reader.Do("CLIENT", "ID").(int64), 10)
			reader.Write(bytes.Repeat(servertest.Request(words(c.read)...), times))
			reader.Send("LPUSH", "executed", "x")
			writer.Do("BLPOP", "executed", "0")
			line := writer.Text("CLIENT", "LIST", "ID", id)
			if used, _ := strconv.Atoi(regexp.MustCompile(`tot-mem=(\d+)`).FindStringSubmatch(line)[1]); used > 2*size {
				t.Errorf("the reader takes %d bytes for one value of %d", used, size)
			}
			do(t, c.change)
			for n := range times {
				if got := reader.Receive(); !reflect.DeepEqual(got, want) {
					t.Fatalf("reply %d is %.80v, want %.80v", n, got, want)
				}
			}
		})
	}
}

// TestLargeJobsPassQueuesUnchanged, although their memory and the buffers of their requests are used again at once.
func TestLargeJobsPassQueuesUnchanged(t *testing.T) {
	i := servertest.Start(t)
	producer, worker := i.Client(t), i.Client(t)
	job := func(n int) string { return rig.Large(20_000+n%7*100_000, n) }
	const jobs = 50
	for range jobs {
		worker.Send("BLMOVE", "waiting", "active", "LEFT", "RIGHT", "0")
		worker.Send("LPOP", "active")
	}
	for n := range jobs {
		producer.Do("RPUSH", "waiting", job(n))
	}
	for n := range 2 * jobs {
		if got := worker.Receive(); got != job(n/2) {
			t.Fatalf("reply %d is %.80v, want %.80v", n, got, job(n/2))
		}
	}
}

// TestOldValuesThatAClientKeepsCountAtOnce towards its limit: they were weighed once a second, in which a
// pipeline can leave gigabytes behind.
func TestOldValuesThatAClientKeepsCountAtOnce(t *testing.T) {
	i := servertest.Start(t, "--client-output-buffer-limit", "normal 4mb 0 0")
	admin := i.Client(t)
	admin.Must("OK", "SET", "string", rig.Large(1<<20, 1))
	admin.Must("2", "RPUSH", "list", rig.Large(1<<20, 2), rig.Large(1<<20, 3))
	for _, round := range []string{"GET string\r\nAPPEND string x\r\n", "LMOVE list list LEFT RIGHT\r\n"} {
		admin.Must("OK", "CONFIG", "RESETSTAT")
		admin.Do("DEL", "rounds")
		i.Client(t).Write([]byte(strings.Repeat(round+"INCR rounds\r\n", 100)))
		admin.AwaitInfo("stats", "client_output_buffer_limit_disconnections", "1")
		if left := unsentRounds(admin); left > 6 {
			t.Errorf("%q has left %d MiB behind", round, left)
		}
	}
}

// unsentRounds is the counter "rounds" of a pipeline that reads a MiB in each, less the replies that have left. On a busy
// machine the pipeline takes several turns, between which the socket takes some.
func unsentRounds(admin *servertest.Client) int {
	rounds, _ := strconv.Atoi(admin.Text("GET", "rounds"))
	sent, _ := strconv.Atoi(admin.Info("stats")["total_net_output_bytes"])
	return rounds - sent>>20
}

func TestAnEntryWithManyLargeValuesCountsOnceWhenItIsDeleted(t *testing.T) {
	c := servertest.Start(t, "--client-output-buffer-limit", "normal 8mb 0 0").Client(t)
	add := []string{"XADD", "k", "1"}
	for n := range 100 {
		add = append(add, strconv.Itoa(n), rig.Large(16<<10, n))
	}
	c.Must("1-0", add...)
	want := []any{c.Do("XRANGE", "k", "-", "+"), int64(1)}
	c.Must("OK", "MULTI")
	c.Must("QUEUED", "XRANGE", "k", "-", "+")
	c.Must("QUEUED", "XDEL", "k", "1")
	if got := c.Do("EXEC"); !reflect.DeepEqual(got, want) {
		t.Errorf("the reply is %.80v", got)
	}
}

func TestThousandsOfLargeRepliesArriveInOrder(t *testing.T) {
	c := servertest.Start(t).Client(t)
	const values = 2000
	for n := range values {
		c.Do("RPUSH", "list", rig.Large(13_000, n))
	}
	c.Write([]byte(strings.Repeat("LPOP list\r\n", values)))
	for n := range values {
		if got := c.Receive(); got != rig.Large(13_000, n) {
			t.Fatalf("reply %d is %.40v", n, got)
		}
	}
}

// TestAHighOutputLimitHoldsNearlyExactly, though the server weighs less often the more a client keeps.
func TestAHighOutputLimitHoldsNearlyExactly(t *testing.T) {
	i := servertest.Start(t, "--client-output-buffer-limit", "normal 64mb 0 0")
	admin := i.Client(t)
	admin.Must("OK", "SET", "k", rig.Large(1<<20, 1))
	i.Client(t).Write([]byte(strings.Repeat("GET k\r\nSETRANGE k 0 x\r\nINCR rounds\r\n", 100)))
	admin.AwaitInfo("stats", "client_output_buffer_limit_disconnections", "1")
	if left := unsentRounds(admin); left > 64+64/16 {
		t.Errorf("the client has left %d MiB behind", left)
	}
}
