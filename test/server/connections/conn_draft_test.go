package connections_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// largeRequests are a few that bring large values, and that change or read those. Half of the time
// they are a transaction.
func largeRequests(rng *rand.Rand) (requests [][]string) {
	pick := func(names ...string) string { return names[rng.IntN(len(names))] }
	value := func() string {
		sizes := []int{1, 12<<10 - 1, 16 << 10, 33_000, 64<<10 - 1, 300_000}
		return rig.Large(sizes[rng.IntN(len(sizes))]+rng.IntN(2), rng.Int())
	}
	for range 1 + rng.IntN(4) {
		key, other := pick("a", "b", "a longer key"), pick("a", rig.Large(5000, 0))
		one, two := value(), value()
		all := [][]string{
			{"SET", key, one, "GET"}, {"SETEX", key, "1000", one}, {"MSET", other, one, key, two}, {"MSETNX", key, one, key, two},
			{"APPEND", key, one}, {"SETRANGE", key, "5", "changed"}, {"RENAME", key, other}, {"GET", key},
			{"HSET", "hash", other, one, key, two}, {"HSETNX", "hash", key, one}, {"HDEL", "hash", key}, {"HGET", "hash", key},
			{"RPUSH", "list", one, two}, {"LPUSHX", "list", one}, {"LSET", "list", "0", one}, {"LPOP", "list", "3"},
			{"HSET", key, "of the wrong type", one}, {"DEL", pick(key, "hash", "list")}, {"ECHO", one}, {"PUBLISH", "news", one},
		}
		requests = append(requests, all[rng.IntN(len(all))])
	}
	if rng.IntN(2) == 0 {
		return requests
	}
	return append(append([][]string{{"MULTI"}}, requests...), []string{pick("EXEC", "EXEC", "EXEC", "DISCARD")})
}

func TestLargeValuesOfAllCommandsArriveAndAreReplicatedWhole(t *testing.T) {
	server := rig.StartTLS(t, rig.NewAuthority(t, "server"), "server", "--repl-diskless-sync-delay", "0")
	debug := []string{"--enable-debug-command", "yes"}
	replica, redis := rig.StartReplicaOf(t, server.Instance, debug...).Client(t), servertest.StartRedis(t, debug...).Client(t)
	clients := []*servertest.Client{server.Client(t), server.Dial(t, "server")}
	rng := rand.New(rand.NewPCG(1, 2))
	for round := range 600 {
		c, requests := clients[round%2], largeRequests(rng)
		var stream []byte
		for _, r := range requests {
			stream = append(stream, servertest.Request(r...)...)
		}
		for len(stream) > 0 {
			// Pieces end anywhere, and often in or just before a line end.
			n := min(len(stream), 1+rng.IntN(200_000))
			if rng.IntN(2) == 0 {
				n = min(len(stream), n+max(0, bytes.IndexByte(stream[n:], '\r'))+rng.IntN(2))
			}
			c.Write(stream[:n])
			stream = stream[n:]
			clients[1-round%2].Must("PONG", "PING") // the server has had a turn
		}
		for _, r := range requests {
			if got, want := c.RawReply(), redis.Raw(r...); got != want {
				t.Fatalf("round %d, %.20q: %.100q; want %.100q", round, r, got, want)
			}
		}
		c.Must("1", "WAIT", "1", "0")
		if round%10 == 0 {
			replica.Must(redis.Text("DEBUG", "DIGEST"), "DEBUG", "DIGEST")
		}
	}
	awaitClientMemoryBelow(t, clients[0], 2<<20)
}

func awaitClientMemoryBelow(t *testing.T, c *servertest.Client, most int) {
	t.Helper()
	servertest.Until(t, "clients hold little memory", func() error {
		if n, err := strconv.Atoi(c.Info("memory")["mem_clients_normal"]); err != nil || n >= most {
			return fmt.Errorf("%d bytes (%v); want less than %d", n, err, most)
		}
		return nil
	})
}

func TestALargeValueAmongThousandsOfArgumentsIsSetAfterAPause(t *testing.T) {
	i := servertest.Start(t)
	admin, writer := i.Client(t), i.Client(t)
	request := []string{"MSET", "large", rig.Large(100_000, 1)}
	for n := range 2000 {
		request = append(request, strconv.Itoa(n), "v")
	}
	admin.Must("OK", "CLIENT", "PAUSE", "100000", "WRITE")
	writer.Send(request...)
	admin.AwaitBlocked(1)
	admin.Must("OK", "CLIENT", "UNPAUSE")
	if got := writer.Receive(); got != "OK" {
		t.Fatalf("MSET: %v", got)
	}
	admin.Must("2001", "DBSIZE")
	admin.Must(request[2], "GET", "large")
}

func TestSubscribersShareLargeMessages(t *testing.T) {
	const messages, size = 20, 1 << 20
	i := servertest.Start(t)
	publisher, subscribers := i.Client(t), make([]*servertest.Client, 8)
	for n := range subscribers {
		subscribers[n] = i.Client(t)
		subscribers[n].Do("SUBSCRIBE", "news")
	}
	for n := 0; n < messages; n += 2 {
		publisher.Must("8", "PUBLISH", "news", rig.Large(size, n))
		publisher.Must("8", "EVAL", "return redis.call('PUBLISH', 'news', ARGV[1])", "0", rig.Large(size, n+1))
	}
	awaitClientMemoryBelow(t, publisher, 2*messages*size)
	for _, c := range subscribers {
		for n := range messages {
			if !reflect.DeepEqual(c.Receive(), []any{"message", "news", rig.Large(size, n)}) {
				t.Fatalf("message %d is not what was published", n)
			}
		}
	}
	awaitClientMemoryBelow(t, publisher, size)
}

func TestOnlyUnreadMessagesCountTowardsASubscribersLimit(t *testing.T) {
	i := servertest.Start(t)
	publisher, behind, stuck := i.Client(t), i.Client(t), i.Client(t)
	behind.Do("SUBSCRIBE", "news")
	stuck.Do("SUBSCRIBE", "news")
	for n := range 100 {
		if got := publisher.Text("PUBLISH", "news", rig.Large(1<<20, n)); n < 30 && got != "2" || n > 60 && got != "1" {
			t.Fatalf("message %d of 1 MiB, with a limit of 32, has %s receivers", n, got)
		}
		if n >= 24 {
			behind.Receive()
		}
	}
}

// TestAClientIsNotEvictedInTheMiddleOfItsTransaction: during a slow script, another client's request evicted
// it, and the rest of the transaction ran with values that had been freed.
func TestAClientIsNotEvictedInTheMiddleOfItsTransaction(t *testing.T) {
	i := servertest.Start(t, "--maxmemory-clients", "10mb", "--busy-reply-threshold", "1")
	admin, writer, other := i.Client(t), i.Client(t), i.Client(t)
	value := rig.Large(8<<20, 1)
	other.Must("OK", "CLIENT", "NO-EVICT", "ON")
	admin.Must("OK", "CLIENT", "NO-EVICT", "ON")
	writer.Must("OK", "MULTI")
	writer.Must("QUEUED", "EVAL", "while true do end", "0")
	writer.Must("QUEUED", "SET", "key", value)
	writer.Send("EXEC")
	servertest.Until(t, "the script is slow", func() error {
		if got := admin.Do("PING"); got == "PONG" {
			return fmt.Errorf("PING is answered with %s", got)
		}
		return nil
	})
	other.Do("SET", "other", value)
	admin.Must("OK", "SCRIPT", "KILL")
	writer.Receive()
	admin.Must(value, "GET", "key")
}

// TestValuesThatAreOnlyAnnouncedGetLittleRoom: each got addresses for all of its length, until there were no more.
func TestValuesThatAreOnlyAnnouncedGetLittleRoom(t *testing.T) {
	const size, fit = 60 << 20, 4 // in 256 MiB
	i := servertest.Start(t)
	admin := i.Client(t)
	value := rig.Large(size, 1)
	request := servertest.Request("SET", "k", value)
	announcement := len(request) - size
	send := func(c *servertest.Client, id string, part []byte) {
		t.Helper()
		received := func() int {
			_, values := rig.FieldsOf(admin.Text("CLIENT", "LIST", "ID", id))
			n, _ := strconv.Atoi(values["tot-net-in"])
			return n
		}
		before := received()
		c.Write(part)
		servertest.Until(t, "all is received", func() error {
			if n := received() - before; n != len(part) {
				return fmt.Errorf("%d of %d bytes", n, len(part))
			}
			return nil
		})
	}
	announce := func() (c *servertest.Client, id string) {
		c = i.Client(t)
		id = c.Text("CLIENT", "ID")
		send(c, id, request[:announcement])
		return c, id
	}
	mustHaveRoom := func(values int) {
		t.Helper()
		servertest.Until(t, fmt.Sprint(values, " values have room"), func() error {
			if n, err := strconv.Atoi(admin.Info("memory")["allocator_active"]); err != nil || n/size != values {
				return fmt.Errorf("%d bytes are reserved (%v)", n, err)
			}
			return nil
		})
	}
	for range fit + 2 {
		announce()
	}
	last, id := announce()
	mustHaveRoom(fit)

	// A client that does send its value gets room all the same, and does not pay for it twice.
	send(last, id, request[announcement:size/4])
	mustHaveRoom(fit + 1)
	if n := rig.MemoryOf(t, admin, id); n > size/4+64<<10 {
		t.Errorf("%d bytes occupy %d", size/4, n)
	}
	last.Write(request[size/4:])
	if got := last.Receive(); got != "OK" {
		t.Fatalf("SET: %v", got)
	}
	if admin.Text("GET", "k") != value {
		t.Error("the value is not what was sent")
	}

	// Clients that are gone leave their room to others.
	admin.Must(strconv.Itoa(fit+3), "CLIENT", "KILL", "TYPE", "normal")
	admin.Must("OK", "MEMORY", "PURGE")
	mustHaveRoom(1)
	announce()
	mustHaveRoom(2)
}
