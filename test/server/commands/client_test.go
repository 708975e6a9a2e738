package commands_test

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

func TestALineOfTheListOfClientsHasTheFieldsOfRedis(t *testing.T) {
	ours, real := servertest.Start(t).Client(t), servertest.StartRedis(t).Client(t)
	list := func(c *servertest.Client) ([]string, map[string]string) {
		c.Must("OK", "CLIENT", "SETNAME", "me")
		c.Must("OK", "SELECT", "3")
		c.Must("OK", "WATCH", "k")
		return rig.FieldsOf(c.Text("CLIENT", "LIST"))
	}
	names, values := list(ours)
	wantNames, wantValues := list(real)
	// Redis 7.2, 7.4 and Valkey 8 have some more.
	names = slices.DeleteFunc(names, func(n string) bool {
		return slices.Contains([]string{"capa", "watch", "lib-name", "lib-ver", "io-thread", "tot-net-in", "tot-net-out", "tot-cmds"}, n)
	})
	if !slices.Equal(names, wantNames) {
		t.Errorf("fields %v\nRedis  %v", names, wantNames)
	}
	for _, name := range []string{"name", "flags", "db", "sub", "psub", "ssub", "multi", "qbuf", "argv-mem", "multi-mem",
		"obl", "oll", "omem", "events", "cmd", "user", "redir", "resp"} {
		if values[name] != wantValues[name] {
			t.Errorf("%s=%s, Redis has %s", name, values[name], wantValues[name])
		}
	}
	for name, want := range map[string]string{"watch": "1", "tot-cmds": "3"} {
		if values[name] != want {
			t.Errorf("%s=%s, want %s", name, values[name], want)
		}
	}
}

func TestFlagsOfClientsAreThoseOfRedis(t *testing.T) {
	perform(t, `
		watcher> MONITOR
		alice> MULTI
		bob> CLIENT NO-EVICT ON
		carol> HELLO 3
		carol> CLIENT TRACKING ON BCAST
		dave> CLIENT TRACKING ON REDIRECT {carol}
		erin> WATCH k
		frank> SUBSCRIBE x
		frank> SET k v
		gina> CLIENT LIST ID {alice} {bob} {carol} {dave} {erin} {frank}
		gina> CLIENT KILL ID {frank}
		gina> CLIENT KILL ID {carol} SKIPME yes TYPE normal
		gina> CLIENT KILL TYPE pubsub
		gina> CLIENT KILL TYPE normal ID {gina}
		gina> CLIENT KILL TYPE normal ID {gina} SKIPME no`)
}

func TestClientsAreListedInTheOrderInWhichTheyAreAskedFor(t *testing.T) {
	for name, i := range map[string]*servertest.Instance{"ours": servertest.Start(t), "Redis": servertest.StartRedis(t)} {
		first, second := i.Client(t), i.Client(t)
		a, b := first.Text("CLIENT", "ID"), second.Text("CLIENT", "ID")
		var got []string
		for _, line := range strings.Split(strings.TrimSpace(first.Text("CLIENT", "LIST", "ID", b, "999999", a, b)), "\n") {
			_, values := rig.FieldsOf(line)
			got = append(got, values["id"])
		}
		if want := []string{b, a, b}; !slices.Equal(got, want) {
			t.Errorf("%s lists %v, want %v", name, got, want)
		}
	}
}

func TestTheLinkToThePrimaryIsAClient(t *testing.T) {
	primary := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	replica := rig.StartReplicaOf(t, primary)
	c := replica.Client(t)
	primary.Client(t).Must("OK", "SET", "k", "v")
	servertest.Until(t, "the write has come down the link", func() error {
		if v := c.Do("GET", "k"); v != "v" {
			return fmt.Errorf("GET: %v", v)
		}
		return nil
	})
	_, values := rig.FieldsOf(c.Text("CLIENT", "LIST", "TYPE", "master"))
	for name, want := range map[string]string{"flags": "M", "addr": primary.Addr, "user": "(superuser)", "cmd": "set", "db": "0"} {
		if values[name] != want {
			t.Errorf("%s=%s, want %s", name, values[name], want)
		}
	}
	// In one transaction, lest the replica connects anew in between.
	c.Must("OK", "MULTI")
	c.Must("QUEUED", "CLIENT", "KILL", "TYPE", "master")
	c.Must("QUEUED", "CLIENT", "KILL", "TYPE", "master")
	c.Must("[1 0]", "EXEC")
	primary.Client(t).Must("OK", "SET", "k", "w")
	servertest.Until(t, "the link is made anew", func() error {
		if v := c.Do("GET", "k"); v != "w" {
			return fmt.Errorf("GET: %v", v)
		}
		return nil
	})
}

// hog makes a client occupy memory by a request that is not complete.
func hog(t *testing.T, c *servertest.Client, bytes int) {
	t.Helper()
	c.Write([]byte("*2\r\n$4\r\nECHO\r\n$" + strconv.Itoa(10*bytes) + "\r\n" + strings.Repeat("x", bytes)))
}

// TestATinyLimitForClientsLocksNobodyOut: a limit that was meant in megabytes disconnected everybody, also who
// came to correct it.
func TestATinyLimitForClientsLocksNobodyOut(t *testing.T) {
	i := servertest.Start(t)
	waits := i.Client(t)
	waits.Send("BLPOP", "list", "0")
	i.Client(t).Must("OK", "CONFIG", "SET", "maxmemory-clients", "1")
	admin := i.Client(t)
	admin.Must("OK", "CONFIG", "SET", "maxmemory-clients", "0")
	admin.Must("1", "RPUSH", "list", "element")
	if got := fmt.Sprint(waits.Receive()); got != "[list element]" {
		t.Errorf("BLPOP: %s", got)
	}
}

func TestClientsAreEvictedByWeight(t *testing.T) {
	i := servertest.Start(t)
	admin, small, large, spared := i.Client(t), i.Client(t), i.Client(t), i.Client(t)
	spared.Must("OK", "CLIENT", "NO-EVICT", "ON")
	ids := []string{small.Text("CLIENT", "ID"), large.Text("CLIENT", "ID"), spared.Text("CLIENT", "ID")}
	hog(t, small, 100<<10)
	hog(t, large, 1<<20)
	hog(t, spared, 4<<20)
	weights := make([]int, 3)
	servertest.Until(t, "all is received", func() error {
		for n, id := range ids {
			weights[n] = rig.MemoryOf(t, admin, id)
		}
		if weights[0] < 100<<10 || weights[1] < 1<<20 || weights[2] < 4<<20 {
			return fmt.Errorf("they occupy %v", weights)
		}
		return nil
	})
	limit := weights[0] + weights[2] + 100<<10
	admin.Must("OK", "CONFIG", "SET", "maxmemory-clients", strconv.Itoa(limit))
	large.AwaitClose()
	if n := admin.Info("stats")["evicted_clients"]; n != "1" {
		t.Errorf("evicted_clients is %s, want 1", n)
	}
	admin.Must("OK", "CONFIG", "SET", "maxmemory", strconv.Itoa(20*(weights[2]+50<<10)))
	admin.Must("OK", "CONFIG", "SET", "maxmemory-clients", "5%")
	admin.Must("[maxmemory-clients 5%]", "CONFIG", "GET", "maxmemory-clients")
	small.AwaitClose()
	if rig.MemoryOf(t, admin, ids[2]) == 0 {
		t.Error("a client was evicted that is not to be")
	}
}

func TestAReplyThatOnlyOneClientCouldHoldEvictsIt(t *testing.T) {
	i := servertest.Start(t, "--maxmemory-clients", "3mb")
	admin, reader := i.Client(t), i.Client(t)
	admin.Must("1", "SADD", "k", strings.Repeat("x", 1<<20)) // replies have copies of members
	for range 8 {
		reader.Send("SMEMBERS", "k")
	}
	admin.AwaitInfo("stats", "evicted_clients", "1")
}

func TestRefusalsOfClientCommandsAreThoseOfRedis(t *testing.T) {
	c := servertest.Start(t).Client(t)
	id := c.Text("CLIENT", "ID")
	for _, row := range []struct{ say, want string }{
		{"KILL MAXAGE x", "ERR maxage is not an integer or out of range"},
		{"KILL MAXAGE 0", "ERR maxage should be greater than 0"},
		{"KILL ID 0", "ERR client-id should be greater than 0"},
		{"LIST ID -1", ""},
		{"LIST ID x", "ERR Invalid client ID"},
		{"PAUSE x", "ERR timeout is not an integer or out of range"},
		{"PAUSE 9223372036854775807", "ERR timeout is out of range"},
		{"PAUSE 1 SOME", "ERR CLIENT PAUSE mode must be WRITE or ALL"},
		{"PAUSE 1 WRITE x", "ERR unknown subcommand or wrong number of arguments for 'PAUSE'. Try CLIENT HELP."},
		{"UNBLOCK " + id + " ERROR x", "ERR unknown subcommand or wrong number of arguments for 'UNBLOCK'. Try CLIENT HELP."},
		{"PAUSE 9000000000000000000 WRITE", "OK"},
		{"UNPAUSE", "OK"},
	} {
		c.Must(row.want, append([]string{"CLIENT"}, strings.Fields(row.say)...)...)
	}
}

// TestALargeArgumentOccupiesWhatItIsLong: the last read of one doubled the buffer, and
// what CLIENT LIST calls qbuf had the request's beginning in it.
func TestALargeArgumentOccupiesWhatItIsLong(t *testing.T) {
	i := servertest.Start(t)
	admin := i.Client(t)
	for _, size := range []int{1 << 20, 3_000_001} {
		c := i.Client(t)
		id := c.Text("CLIENT", "ID")
		c.Write([]byte("*3\r\n$4\r\nECHO\r\n$" + strconv.Itoa(size) + "\r\n" + strings.Repeat("x", size)))
		var values map[string]string
		servertest.Until(t, "all is received", func() error {
			_, values = rig.FieldsOf(admin.Text("CLIENT", "LIST", "ID", id))
			if values["qbuf"] != strconv.Itoa(size) {
				return fmt.Errorf("qbuf=%s, want %d", values["qbuf"], size)
			}
			return nil
		})
		if n := rig.MemoryOf(t, admin, id); n > size+8<<10 {
			t.Errorf("%d bytes occupy %d", size, n)
		}
		if values["argv-mem"] != "4" {
			t.Errorf("argv-mem=%s, want the four bytes of ECHO", values["argv-mem"])
		}
	}
}

func TestWhoSendsMoreThanClientsMayOccupyIsEvictedBeforeItIsExecuted(t *testing.T) {
	i := servertest.Start(t, "--maxmemory-clients", "3mb")
	c := i.Client(t)
	c.Must("OK", "MSET", "k", "v", "l", strings.Repeat("x", 1<<20))
	_, _ = c.Conn().Write(servertest.Request("MSET", "k", "w", "l", strings.Repeat("x", 4<<20))) // it may be evicted in the middle
	c.AwaitClose()
	i.Client(t).Must("v", "GET", "k")
}

func TestWaitingRepliesAreToldToTheByte(t *testing.T) {
	i := servertest.Start(t)
	admin, listener := i.Client(t), i.Client(t)
	id := listener.Text("CLIENT", "ID")
	listener.Send("SUBSCRIBE", "c")
	listener.Receive()
	last := 0
	servertest.Until(t, "its messages wait", func() error {
		for range 20 {
			admin.Do("PUBLISH", "c", strings.Repeat("x", 10_000))
			_, values := rig.FieldsOf(admin.Text("CLIENT", "LIST", "ID", id))
			omem, _ := strconv.Atoi(values["omem"])
			if last > 0 && omem > 0 && omem-last > 11_000 {
				t.Fatalf("omem went from %d to %d for 10,000 bytes", last, omem)
			}
			if want := (omem + 16383) / 16384; values["oll"] != strconv.Itoa(want) || omem > 0 && values["obl"] != "0" {
				t.Fatalf("obl=%s oll=%s omem=%d", values["obl"], values["oll"], omem)
			}
			last = omem
		}
		if last < 200_000 {
			return fmt.Errorf("omem=%d", last)
		}
		return nil
	})
}

// TestCommandsOfAClientAreCountedWhenTheyHaveRun: also those of its scripts and transactions, as in
// Redis 8.6 and Valkey 9.1. One that waits does not count yet.
func TestCommandsOfAClientAreCountedWhenTheyHaveRun(t *testing.T) {
	rig.WithPeers(t, []string{"redis86", "valkey91"}, func(t *testing.T, i *servertest.Instance) {
		c := i.Client(t)
		counted := 0
		for _, step := range []struct {
			lines string
			count int
		}{
			{"", 0},
			{"EVAL redis.call('ping')redis.call('ping') 0", 3},
			{"MULTI;PING;PING;EXEC", 4},
			{"NOSUCH;GET", 0},
			{"BLPOP none 0.01", 1},
		} {
			for _, line := range strings.Split(step.lines, ";") {
				if line != "" {
					c.Do(strings.Fields(line)...)
				}
			}
			counted += step.count
			if _, has := rig.FieldsOf(c.Text("CLIENT", "INFO")); has["tot-cmds"] != strconv.Itoa(counted) {
				t.Errorf("after %q %s commands are counted, want %d", step.lines, has["tot-cmds"], counted)
			}
			counted++ // CLIENT INFO
		}
	})
}

// TestManyShortArgumentsCountTowardsTheLimitForClients: only their bytes counted, which are a seventh
// of what they occupy.
func TestManyShortArgumentsCountTowardsTheLimitForClients(t *testing.T) {
	const keys = 50_000 // 350 kB, and 2 MB in the parser
	request := servertest.Request(append([]string{"EXISTS"}, slices.Repeat([]string{"k"}, keys)...)...)
	begun, end := request[:len(request)-1], request[len(request)-1:]
	i := servertest.Start(t, "--client-query-buffer-limit", "1mb")
	admin, c := i.Client(t), i.Client(t)
	id := c.Text("CLIENT", "ID")
	c.Write(begun)
	servertest.Until(t, "the arguments count", func() error {
		if n := rig.MemoryOf(t, admin, id); n < keys*40 {
			return fmt.Errorf("tot-mem=%d", n)
		}
		return nil
	})
	c.Write(end)
	if got := c.Receive(); got != int64(0) {
		t.Fatalf("a request below client-query-buffer-limit is answered with %v", got)
	}

	admin.Must("OK", "CONFIG", "SET", "maxmemory-clients", "1mb")
	c.Must("PONG", "PING")       // the request that is over does not count any more
	_, _ = c.Conn().Write(begun) // it may be evicted in the middle
	admin.AwaitInfo("stats", "evicted_clients", "1")
}

// TestWhatAClientLeavesWithTheServerCountsTowardsItsSize: of these only the name counted, once the request
// had left the input buffer.
func TestWhatAClientLeavesWithTheServerCountsTowardsItsSize(t *testing.T) {
	long := strings.Repeat("x", 300<<10)
	_, silent := silentTarget(t)
	for name, request := range map[string][]string{
		"its name":                   {"CLIENT", "SETNAME", long},
		"the name of its library":    {"CLIENT", "SETINFO", "lib-name", long},
		"the version of its library": {"CLIENT", "SETINFO", "lib-ver", long},
		"a key that it waits for":    {"BLPOP", long, "0"},
		"the arguments of MIGRATE":   {"MIGRATE", "127.0.0.1", silent, "", "0", "3600000", "KEYS", "k", long},
	} {
		t.Run(name, func(t *testing.T) {
			i := servertest.Start(t)
			admin, c := i.Client(t), i.Client(t)
			c.Must("OK", "SET", "k", "v")
			if request[0] == "CLIENT" {
				c.Must("OK", request...)
			} else {
				c.Send(request...)
				admin.AwaitBlocked(1)
			}
			admin.Must("OK", "CONFIG", "SET", "maxmemory-clients", "200kb")
			admin.AwaitInfo("stats", "evicted_clients", "1")
		})
	}
}

// TestRepliesThatNobodyReadsDoNotHideInTheKernel: there maxmemory-clients would not see them, and a
// container's limit would.
func TestRepliesThatNobodyReadsDoNotHideInTheKernel(t *testing.T) {
	for name, args := range map[string][]string{"from the start": {"--maxmemory-clients", "1gb"}, "after CONFIG SET": nil} {
		t.Run(name, func(t *testing.T) {
			i := servertest.Start(t, args...)
			admin := i.Client(t)
			admin.Must("OK", "CONFIG", "SET", "maxmemory-clients", "1gb")
			admin.Must("OK", "SET", "k", strings.Repeat("v", 8<<20))
			slow := i.Client(t)
			if err := slow.Conn().(*net.TCPConn).SetReadBuffer(64 << 10); err != nil {
				t.Fatal(err)
			}
			slow.Send("GET", "k")
			if _, err := slow.Conn().Read(make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
			if sent, _ := strconv.Atoi(admin.Info("stats")["total_net_output_bytes"]); sent > 512<<10 {
				t.Errorf("the kernel has taken %d bytes", sent)
			}
		})
	}
}
