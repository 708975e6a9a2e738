package commands_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestClientSideCachingWorksAsInRedis(t *testing.T) {
	for _, scene := range []struct{ name, lines string }{
		{"a key that was read is announced once when it changes", `
			alice> HELLO 3
			alice> CLIENT TRACKING ON
			alice> CLIENT TRACKINGINFO
			alice> CLIENT GETREDIR
			alice> GET a
			alice> MGET b c
			alice> EXISTS d
			bob> SET a 1
			bob> SET a 2
			alice> GET a
			bob> DEL a
			bob> MSET b 1 c 1
			bob> SET d 1
			bob> SET x 1
			alice> STRLEN d
			alice> GET a
			alice> GET a
			alice> INCR a
			alice> GET a
			alice> MULTI
			alice> SET a 5
			alice> GET a
			alice> SET a 6
			alice> EXEC
			alice> GET y
			bob> FLUSHDB
			alice> GET y
			alice> FLUSHALL
			alice> CLIENT TRACKING OFF
			alice> CLIENT TRACKINGINFO
			alice> GET a
			bob> SET a 1`},
		{"keys that run out are announced", `
			alice> HELLO 3
			alice> CLIENT TRACKING ON
			bob> DEBUG SET-ACTIVE-EXPIRE 0
			bob> SET a 1 PX 400
			alice> GET a
			bob> WAIT-MS 420
			bob> GET a`},
		{"another connection may be told instead", `
			alice> SUBSCRIBE __redis__:invalidate
			bob> CLIENT TRACKING ON REDIRECT {alice}
			bob> CLIENT GETREDIR
			bob> CLIENT TRACKINGINFO
			bob> GET a
			carol> SET a 1
			bob> GET a
			bob> SET a 2
			carol> FLUSHALL
			dave> HELLO 3
			bob> CLIENT TRACKING ON REDIRECT {dave}
			bob> GET a
			carol> SET a 3
			carol> FLUSHALL
			dave> HANGUP
			bob> GET a
			carol> SET a 4
			bob> CLIENT TRACKINGINFO
			bob> HELLO 3
			bob> GET a
			carol> SET a 5
			bob> CLIENT TRACKING ON`},
		{"a broadcast tells of all keys with a prefix, read or not", `
			alice> HELLO 3
			alice> CLIENT TRACKING ON BCAST PREFIX user: PREFIX item:
			alice> CLIENT TRACKINGINFO
			bob> HELLO 3
			bob> CLIENT TRACKING ON BCAST
			bob> CLIENT TRACKINGINFO
			carol> SET user:1 x
			carol> MSET user:3 x item:9 x user:2 x other x
			alice> SET user:5 x
			bob> SET y x
			carol> DEL user:1 user:2
			carol> FLUSHALL
			alice> CLIENT TRACKING ON BCAST PREFIX user:1
			alice> CLIENT TRACKING ON BCAST PREFIX z: PREFIX z:z
			alice> CLIENT TRACKING ON BCAST PREFIX z:
			alice> CLIENT TRACKINGINFO
			carol> SET z:1 x
			alice> CLIENT TRACKING OFF
			carol> SET user:1 x`},
		{"a broadcast of all keys comes on top of prefixes", `
			alice> HELLO 3
			alice> CLIENT TRACKING ON BCAST PREFIX user:
			alice> CLIENT TRACKING ON BCAST
			alice> CLIENT TRACKINGINFO
			bob> SET user:1 x
			bob> SET other x
			alice> CLIENT TRACKING ON BCAST PREFIX z:
			alice> CLIENT TRACKING OFF
			bob> SET user:1 x`},
		{"nobody need be told of what it has changed itself", `
			alice> HELLO 3
			alice> CLIENT TRACKING ON NOLOOP
			alice> CLIENT TRACKINGINFO
			alice> GET a
			alice> SET a 1
			alice> GET a
			bob> SET a 1
			bob> HELLO 3
			bob> CLIENT TRACKING ON BCAST NOLOOP
			bob> CLIENT TRACKINGINFO
			bob> SET a 2
			carol> SET a 3
			bob> MSET a 4 b 5
			bob> FLUSHALL`},
		{"what to remember may be opted in and out", `
			alice> HELLO 3
			alice> CLIENT TRACKING ON OPTIN
			alice> CLIENT TRACKINGINFO
			alice> GET a
			bob> SET a 1
			alice> CLIENT CACHING YES
			alice> CLIENT TRACKINGINFO
			alice> GET a
			alice> GET b
			bob> MSET a 1 b 1
			alice> CLIENT CACHING YES
			alice> MULTI
			alice> GET a
			alice> GET b
			alice> EXEC
			alice> CLIENT TRACKINGINFO
			bob> SET a 2
			bob> SET b 2
			alice> CLIENT CACHING NO
			alice> CLIENT CACHING YES
			alice> nosuchcommand
			alice> CLIENT TRACKINGINFO
			alice> CLIENT TRACKING ON OPTOUT
			alice> CLIENT TRACKING OFF
			alice> CLIENT TRACKING ON OPTOUT
			alice> CLIENT CACHING YES
			alice> CLIENT CACHING NO
			alice> CLIENT TRACKINGINFO
			alice> GET a
			alice> GET b
			bob> SET a 2
			bob> SET b 2`},
		{"what scripts read and change counts", `
			alice> HELLO 3
			alice> CLIENT TRACKING ON
			alice> EVAL "return redis.call('get',KEYS[1])" 1 a
			bob> SET a 1
			bob> EVAL "redis.call('set','a','2'); return redis.call('set','b','2')" 0
			alice> GET b
			bob> EVAL "redis.call('set','a','3'); return redis.call('set','b','3')" 0
			alice> GET a
			alice> EVAL "return redis.call('set','a','3')" 0
			alice> GET a
			alice> EVAL "return redis.call('flushall')" 0`},
		{"wrong modes are refused", `
			alice> CLIENT TRACKING
			alice> CLIENT TRACKING maybe
			alice> CLIENT TRACKING ON NOPE
			alice> CLIENT TRACKING ON REDIRECT
			alice> CLIENT TRACKING ON REDIRECT x
			alice> CLIENT TRACKING ON REDIRECT 99999
			bob> PING
			alice> CLIENT TRACKING ON REDIRECT {bob} REDIRECT {bob}
			alice> CLIENT TRACKING ON PREFIX a
			alice> CLIENT TRACKING ON BCAST OPTIN
			alice> CLIENT TRACKING ON BCAST OPTOUT
			alice> CLIENT TRACKING ON OPTIN OPTOUT
			alice> CLIENT CACHING YES
			alice> CLIENT TRACKING OFF NOPE
			alice> CLIENT TRACKING ON
			alice> CLIENT CACHING YES
			alice> CLIENT CACHING NO
			alice> CLIENT CACHING MAYBE
			alice> CLIENT CACHING
			alice> CLIENT TRACKING ON BCAST
			alice> CLIENT TRACKING ON OPTIN
			alice> CLIENT TRACKING ON OPTOUT
			alice> CLIENT TRACKINGINFO x
			alice> RESET
			alice> CLIENT TRACKINGINFO
			alice> CLIENT GETREDIR`},
	} {
		t.Run(scene.name, func(t *testing.T) { perform(t, scene.lines, "--enable-debug-command", "yes") })
	}
}

// As of Redis 7.2: before, it was the keys that the script had declared.
func TestKeysThatAScriptReadsAreTracked(t *testing.T) {
	i := servertest.Start(t)
	c, other := i.Client(t), i.Client(t)
	c.Do("HELLO", "3")
	c.Must("OK", "CLIENT", "TRACKING", "ON")
	c.Must("<nil>", "EVAL_RO", "return redis.call('get','read')", "1", "declared")
	other.Must("OK", "MSET", "declared", "1", "read", "1")
	if got := fmt.Sprint(c.Receive()); got != "[invalidate [read]]" {
		t.Errorf("got %s", got)
	}
	c.Must("1", "EVAL", "redis.call('set','a','1'); return redis.call('get','a')", "0")
	other.Must("OK", "SET", "a", "2")
	if got := fmt.Sprint(c.Receive()); got != "[invalidate [a]]" {
		t.Errorf("got %s", got)
	}
}

// Redis and Valkey tell nobody, and clients go on with the values of the other database.
func TestSwappedDatabasesInvalidateWhatClientsCache(t *testing.T) {
	for _, mode := range []string{"", "BCAST", "NOLOOP"} {
		i := servertest.Start(t)
		c, other := i.Client(t), i.Client(t)
		other.Must("OK", "SET", "a", "0")
		other.Must("OK", "SELECT", "1")
		other.Must("OK", "SET", "a", "1")
		c.Do("HELLO", "3")
		c.Must("OK", strings.Fields("CLIENT TRACKING ON "+mode)...)
		c.Must("0", "GET", "a")
		other.Must("OK", "SWAPDB", "0", "1")
		if got := fmt.Sprint(c.Receive()); got != "[invalidate <nil>]" {
			t.Errorf("with mode %q the client is told %s", mode, got)
		}
		c.Must("1", "GET", "a")
	}
}

func TestTheTrackingTableIsBounded(t *testing.T) { fillTrackingTable(t) }

// NOLOOP is about changes that the client has made itself. Redis and Valkey do not tell
// it of forgotten keys either, and it keeps stale values for ever.
func TestAForgottenKeyIsAnnouncedAlsoWithNoLoop(t *testing.T) { fillTrackingTable(t, "NOLOOP") }

func fillTrackingTable(t *testing.T, mode ...string) {
	i := servertest.Start(t, "--tracking-table-max-keys", "10")
	c, admin := i.Client(t), i.Client(t)
	c.Do("HELLO", "3")
	c.Must("OK", append([]string{"CLIENT", "TRACKING", "ON"}, mode...)...)
	for n := range 30 {
		c.Send("GET", "k"+strconv.Itoa(n))
	}
	replies, invalid := 0, 0
	for replies+invalid < 30+20 {
		if v := c.Receive(); v == nil {
			replies++
		} else {
			invalid++
		}
	}
	if invalid != 20 {
		t.Errorf("%d keys were announced as invalid, want 20", invalid)
	}
	want := map[string]string{"tracking_total_keys": "10", "tracking_total_items": "10", "tracking_total_prefixes": "0"}
	info := admin.Info("stats")
	for field, value := range want {
		if info[field] != value {
			t.Errorf("%s is %s, want %s", field, info[field], value)
		}
	}
	if n := admin.Info("clients")["tracking_clients"]; n != "1" {
		t.Errorf("tracking_clients is %s", n)
	}
	c.Close()
	admin.AwaitInfo("clients", "tracking_clients", "0")
}

func TestWhatTheTrackingTableHasNoPlaceForAnyMoreIsAnnounced(t *testing.T) {
	i := servertest.Start(t)
	c, admin := i.Client(t), i.Client(t)
	c.Do("HELLO", "3")
	c.Must("OK", "CLIENT", "TRACKING", "ON")
	const keys = 12000 // more than leave the table at a time
	for n := range keys {
		c.Send("GET", "k"+strconv.Itoa(n))
	}
	for range keys {
		if v := c.Receive(); v != nil {
			t.Fatalf("a key that does not exist has the value %v", v)
		}
	}
	admin.Must("OK", "CONFIG", "SET", "tracking-table-max-keys", "1")
	for n := range keys - 1 {
		if got := fmt.Sprint(c.Receive()); !strings.HasPrefix(got, "[invalidate [k") {
			t.Fatalf("message %d is %s", n, got)
		}
	}
	if n := admin.Info("stats")["tracking_total_keys"]; n != "1" {
		t.Errorf("%s keys are tracked, want 1", n)
	}
}

func TestManyPrefixesAreHeldAgainstEachOtherQuickly(t *testing.T) {
	c := servertest.Start(t).Client(t)
	const prefixes = 200_000 // all pairs of which would take minutes
	args := []string{"CLIENT", "TRACKING", "ON", "BCAST"}
	for i := range prefixes {
		args = append(args, "PREFIX", fmt.Sprintf("prefix-%d-", i))
	}
	want := "ERR Prefix 'prefix-199999-more' overlaps with another provided prefix 'prefix-199999-'. Prefixes for a single client must not overlap."
	c.Must(want, append(args, "PREFIX", "prefix-199999-more")...)
	c.Must("OK", args...)
	c.Must("OK", "CLIENT", "TRACKING", "OFF")
}

// announced returns what a client that tracks has been told so far. It takes two round trips,
// because broadcasts leave at the end of a turn of the loop.
func announced(c *servertest.Client) (messages string) {
	for range 2 {
		for v := c.Do("PING"); v != "PONG"; v = c.Receive() {
			messages += fmt.Sprint(v)
		}
	}
	return messages
}

func TestNoLoopDoesNotHideAnothersWriteInTheSameMoment(t *testing.T) {
	i := servertest.Start(t)
	c, worker := i.Client(t), i.Client(t)
	c.Do("HELLO", "3")
	c.Must("OK", "CLIENT", "TRACKING", "ON", "BCAST", "NOLOOP")
	worker.Send("BLPOP", "jobs", "0")
	i.Client(t).AwaitInfo("clients", "blocked_clients", "1")
	c.Send("RPUSH", "jobs", "a")
	if got := announced(c); !strings.Contains(got, "jobs") {
		t.Errorf("the worker has taken the job, and the client hears only %q", got)
	}
}

func TestNoLoopDoesNotHideAnExpiryThatTheClientsOwnCommandFinds(t *testing.T) {
	for _, mode := range []string{"NOLOOP", "NOLOOP BCAST"} {
		t.Run(mode, func(t *testing.T) {
			c := servertest.Start(t, "--enable-debug-command", "yes").Client(t)
			c.Must("OK", "DEBUG", "SET-ACTIVE-EXPIRE", "0")
			c.Do("HELLO", "3")
			c.Must("OK", strings.Fields("CLIENT TRACKING ON "+mode)...)
			c.Must("v", "EVAL", "redis.call('SET', 'session', 'v', 'PX', 1) return redis.call('GET', 'session')", "0")
			for c.Do("RANDOMKEY") == "session" {
				continue // until the command finds the key expired
			}
			if got := announced(c); !strings.Contains(got, "session") {
				t.Errorf("the key has expired, and the client hears only %q", got)
			}
		})
	}
}

func TestTheTrackingTableForgetsConnectionsThatAreGone(t *testing.T) {
	i := servertest.Start(t)
	stays := i.Client(t)
	stays.Must("OK", "CLIENT", "TRACKING", "ON")
	for range 100 {
		c := i.Client(t)
		c.Must("OK", "CLIENT", "TRACKING", "ON")
		c.Do("GET", "key")
		c.Must("OK", "QUIT")
		c.AwaitClose()
	}
	if items := stays.Info("stats")["tracking_total_items"]; len(items) > 1 {
		t.Errorf("%s readers are remembered", items)
	}
}

func TestTheTrackingTableCountsAsMemory(t *testing.T) {
	c := servertest.Start(t).Client(t)
	c.Must("OK", "CLIENT", "TRACKING", "ON")
	before, _ := strconv.Atoi(c.Info("memory")["used_memory"])
	for n := range 1000 {
		c.Do("GET", fmt.Sprintf("%02000d", n))
	}
	if after, _ := strconv.Atoi(c.Info("memory")["used_memory"]); after-before < 2_000_000 {
		t.Errorf("2 MB of names take %d bytes", after-before)
	}
}

func TestNoLoopHidesOnlyTheClientsOwnKeysInLargeAndSmallTurns(t *testing.T) {
	i := servertest.Start(t)
	writer, reader, worker := i.Client(t), i.Client(t), i.Client(t)
	for _, c := range []*servertest.Client{writer, reader} {
		c.Do("HELLO", "3")
		c.Must("OK", "CLIENT", "TRACKING", "ON", "BCAST", "NOLOOP")
	}
	for _, keys := range []int{3000, 2} {
		worker.Send("BLPOP", "jobs", "0")
		i.Client(t).AwaitBlocked(1)
		writer.Send("EVAL", "for n = 1, tonumber(ARGV[1]) do redis.call('SET', 'own' .. n, 1) end redis.call('RPUSH', 'jobs', 1)", "0", strconv.Itoa(keys))
		worker.Receive()
		if got := announced(writer); strings.Contains(got, "own") || !strings.Contains(got, "jobs") {
			t.Errorf("the writer of %d keys hears %.80q", keys, got)
		}
		if got := announced(reader); strings.Count(got, "own") != keys || !strings.Contains(got, "jobs") {
			t.Errorf("another client hears of %d keys, want %d and the list", strings.Count(got, "own"), keys)
		}
	}
}
