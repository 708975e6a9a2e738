package commands_test

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

func exist(c *servertest.Client, prefix string, n int) int {
	found := 0
	for i := range n {
		if c.Do("EXISTS", prefix+strconv.Itoa(i)) == int64(1) {
			found++
		}
	}
	return found
}

func TestEvictionKeepsMemoryBelowTheLimit(t *testing.T) {
	for _, policy := range []string{"allkeys-lru", "allkeys-lfu", "allkeys-lrm", "allkeys-random", "volatile-lru", "volatile-lfu", "volatile-lrm", "volatile-random", "volatile-ttl"} {
		t.Run(policy, func(t *testing.T) {
			c := servertest.Start(t, "--maxmemory", "4mb", "--maxmemory-policy", policy, "--maxmemory-eviction-tenacity", "100").Client(t)
			rig.FillTo(t, c, "key:", 6000, "EX", "1000")
			info := fmt.Sprint(c.Do("INFO", "stats"))
			if evicted := infoNumber(t, info, "evicted_keys"); evicted < 2000 || evicted > 5000 {
				t.Errorf("%d keys were evicted of 6 MB for a limit of 4 MB", evicted)
			}
			if used := infoNumber(t, fmt.Sprint(c.Do("INFO", "memory")), "used_memory"); used > 4<<20+64<<10 {
				t.Errorf("%d bytes are in use", used)
			}
		})
	}
}

// Each write got as much time for eviction as a small one, so the data grew until the kernel ended the server.
func TestLargeWritesDoNotOutrunEviction(t *testing.T) {
	const limit, size, writes = 8 << 20, 64 << 10, 60
	c := servertest.Start(t, "--maxmemory", strconv.Itoa(limit), "--maxmemory-policy", "allkeys-random",
		"--maxmemory-eviction-tenacity", "0", "--enable-debug-command", "yes").Client(t)
	c.Must("OK", "DEBUG", "POPULATE", "150000")
	servertest.Until(t, "the data fits", func() error {
		if used := infoNumber(t, fmt.Sprint(c.Do("INFO", "memory")), "used_memory"); used > limit+size {
			return fmt.Errorf("%d bytes are in use", used)
		}
		return nil
	})
	// In one pipeline of short requests, so that no timer comes between them.
	var pipeline []byte
	for i := range writes {
		pipeline = fmt.Appendf(pipeline, "SETRANGE large:%d %d x\r\n", i, size)
	}
	c.Write(append(pipeline, "INFO memory\r\n"...))
	for range writes {
		if reply := c.Receive(); reply != int64(size+1) {
			t.Fatalf("SETRANGE has answered %v", reply)
		}
	}
	if used := infoNumber(t, fmt.Sprint(c.Receive()), "used_memory"); used > limit+limit/8 {
		t.Errorf("%d bytes are in use", used)
	}
}

func TestVolatilePoliciesLeaveKeysWithoutAnExpiryTimeAlone(t *testing.T) {
	for _, policy := range []string{"volatile-lru", "volatile-lfu", "volatile-random", "volatile-ttl"} {
		t.Run(policy, func(t *testing.T) {
			c := servertest.Start(t, "--maxmemory", "4mb", "--maxmemory-policy", policy, "--maxmemory-eviction-tenacity", "100").Client(t)
			rig.FillTo(t, c, "keep:", 1000)
			rig.FillTo(t, c, "volatile:", 4000, "EX", "1000")
			if n := exist(c, "keep:", 1000); n != 1000 {
				t.Errorf("%d of 1000 keys without an expiry time are left", n)
			}
			if n := exist(c, "volatile:", 4000); n == 4000 || n == 0 {
				t.Errorf("%d of 4000 keys with an expiry time are left", n)
			}
			value := strings.Repeat("x", 1024)
			for i := 0; c.Do("SET", "more:"+strconv.Itoa(i), value) == "OK"; i++ {
				if i == 4000 {
					t.Fatal("without anything to evict, writes are to be refused")
				}
			}
			if n := exist(c, "volatile:", 4000); n != 0 {
				t.Errorf("writes are refused while %d keys could be evicted", n)
			}
		})
	}
}

func TestTheKeyThatExpiresFirstIsEvictedFirst(t *testing.T) {
	c := servertest.Start(t, "--maxmemory", "4mb", "--maxmemory-policy", "volatile-ttl", "--maxmemory-samples", "20", "--maxmemory-eviction-tenacity", "100").Client(t)
	rig.FillTo(t, c, "late:", 1000, "EX", "100000")
	rig.FillTo(t, c, "soon:", 1000, "EX", "1000")
	rig.FillTo(t, c, "new:", 1500, "EX", "50000")
	late, soon := exist(c, "late:", 1000), exist(c, "soon:", 1000)
	if late < 950 || soon > 600 {
		t.Errorf("left are %d that expire late and %d that expire soon", late, soon)
	}
}

func TestKeysInUseOutliveOthersUnderLFU(t *testing.T) {
	c := servertest.Start(t, "--maxmemory", "4mb", "--maxmemory-policy", "allkeys-lfu", "--maxmemory-samples", "20",
		"--lfu-log-factor", "0", "--maxmemory-eviction-tenacity", "100").Client(t)
	rig.FillTo(t, c, "hot:", 500)
	for i := range 10 * 500 { // more than once, because each counter falls by one when the minute changes
		c.Do("GET", "hot:"+strconv.Itoa(i%500))
	}
	rig.FillTo(t, c, "cold:", 6000)
	if n := exist(c, "hot:", 500); n < 490 {
		t.Errorf("%d of 500 keys in use are left", n)
	}
}

// With the default number of samples, and keys in use that take half of the memory, as in most caches.
func TestKeysThatNobodyUsesDoNotStayForEver(t *testing.T) {
	c := servertest.Start(t, "--maxmemory", "6mb", "--maxmemory-policy", "allkeys-lfu", "--lfu-log-factor", "0", "--lfu-decay-time", "0").Client(t)
	const hot, old = 2000, 2000
	rig.FillTo(t, c, "hot:", hot)
	rig.FillTo(t, c, "old:", old)
	value := strings.Repeat("x", 1024)
	// Every later key is used once, and so is worth more than the old ones.
	c.Must("OK", "EVAL", "for i = 0, 3*ARGV[1]-1 do redis.call('GET', 'hot:'..i%ARGV[1]) end return redis.status_reply('OK')", "0", strconv.Itoa(hot))
	for i := range 10_000 {
		c.Must("OK", "EVAL", "redis.call('SET', KEYS[1], ARGV[1]) return redis.call('SET', KEYS[1], ARGV[1])", "1", "new:"+strconv.Itoa(i), value)
	}
	if n := exist(c, "old:", old); n > old/100 {
		t.Errorf("%d of %d keys that nobody uses are left", n, old)
	}
}

// TestEvictedKeysVanishFromReplicas: a replica holds what its primary holds, and
// evicts nothing itself.
func TestEvictedKeysVanishFromReplicas(t *testing.T) {
	primary := servertest.StartProcess(t, "--maxmemory", "4mb", "--maxmemory-policy", "allkeys-lru", "--repl-diskless-sync-delay", "0")
	c := primary.Client(t)
	replica := servertest.StartProcess(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(primary.Port), "--maxmemory", "2mb", "--maxmemory-policy", "allkeys-lru")
	r := replica.Client(t)
	servertest.Until(t, "the replica is in sync", func() error {
		if info := fmt.Sprint(r.Do("INFO", "replication")); !strings.Contains(info, "master_link_status:up") {
			return errors.New(info)
		}
		return nil
	})
	rig.FillTo(t, c, "key:", 6000)
	servertest.Until(t, "both hold the same", func() error {
		if ours, theirs := c.Do("DBSIZE"), r.Do("DBSIZE"); ours != theirs {
			return fmt.Errorf("%v keys here, %v there", ours, theirs)
		}
		return nil
	})
	if n := infoNumber(t, fmt.Sprint(r.Do("INFO", "stats")), "evicted_keys"); n != 0 {
		t.Errorf("the replica has evicted %d keys by itself", n)
	}
	if n := c.Do("DBSIZE").(int64); n < 1000 || n > 4000 {
		t.Errorf("%d keys are left on the primary", n)
	}
}

func infoNumber(t *testing.T, info, field string) int {
	t.Helper()
	_, rest, found := strings.Cut(info, field+":")
	if !found {
		t.Fatalf("INFO has no %s", field)
	}
	line, _, _ := strings.Cut(rest, "\r\n")
	n, err := strconv.Atoi(line)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// TestScriptsCountTowardsMaxmemory: INFO said that they occupy memory, and eviction did
// not look at it.
func TestScriptsCountTowardsMaxmemory(t *testing.T) {
	c := servertest.Start(t).Client(t)
	c.Must("1", "EVAL", "return 1", "0")
	c.Must("OK", "SET", "k", "v")
	used, err := strconv.Atoi(c.Info("memory")["used_memory"])
	if err != nil {
		t.Fatal(err)
	}
	c.Must("OK", "CONFIG", "SET", "maxmemory", strconv.Itoa(used-10_000))
	c.Must("OOM command not allowed when used memory > 'maxmemory'.", "SET", "k", "w")
}

// TestInfoDoesNotCountWhatWasFlushed: deleted values are freed in the background, and
// used_memory after FLUSHALL was still that of before.
func TestInfoDoesNotCountWhatWasFlushed(t *testing.T) {
	c := servertest.Start(t, "--enable-debug-command", "yes").Client(t)
	c.Must("OK", "DEBUG", "POPULATE", "20000", "key", "500")
	c.Must("OK", "MULTI")
	c.Must("QUEUED", "FLUSHALL")
	c.Must("QUEUED", "INFO", "memory")
	text := fmt.Sprint(c.Do("EXEC"))
	var used int
	_, rest, _ := strings.Cut(text, "used_memory:")
	if _, err := fmt.Sscan(rest, &used); err != nil || used > 5<<20 {
		t.Errorf("%d bytes are in use after FLUSHALL (%v)", used, err)
	}
}

// TestALimitThatIsLiftedIsNotExceededAnyMore: the time in which more was in use than
// maxmemory went on for ever once there was no limit.
func TestALimitThatIsLiftedIsNotExceededAnyMore(t *testing.T) {
	for _, lift := range []string{"CONFIG SET maxmemory 0", "CONFIG RESETSTAT"} {
		t.Run(lift, func(t *testing.T) {
			c := servertest.Start(t, "--maxmemory", "1").Client(t)
			servertest.Until(t, "the limit is exceeded for a millisecond", func() error {
				c.Do("SET", "k", "v")
				if n := c.Info("stats")["current_eviction_exceeded_time"]; n == "0" {
					return errors.New("exceeded for 0 ms")
				}
				return nil
			})
			c.Must("OK", strings.Fields(lift)...)
			if n := c.Info("stats")["current_eviction_exceeded_time"]; n != "0" {
				t.Errorf("exceeded for %s ms after %s", n, lift)
			}
		})
	}
}

// TestReadingDoesNotEvict: replies that had not been written yet counted as used memory,
// so that one client which read a cache in a pipeline emptied it.
func TestReadingDoesNotEvict(t *testing.T) {
	i := servertest.Start(t, "--maxmemory", "11mb", "--maxmemory-policy", "allkeys-lru")
	c := i.Client(t)
	value := strings.Repeat("x", 100_000)
	for n := range 50 {
		c.Must("OK", "SET", "key:"+strconv.Itoa(n), value)
	}
	var pipeline []byte
	for n := range 200 {
		pipeline = append(pipeline, servertest.Request("GET", "key:"+strconv.Itoa(n%50))...)
		if n%50 == 49 { // which looks at what clients occupy
			pipeline = append(pipeline, servertest.Request("INFO", "memory")...)
		}
	}
	c.Write(pipeline)
	for n := range 204 {
		if reply, _ := c.Receive().(string); n%51 != 50 && len(reply) != len(value) {
			t.Fatalf("reply %d has %d bytes", n, len(reply))
		}
	}
	c.Must("50", "DBSIZE")
}

// TestEvictedKeysDoNotEvictOthers: every evicted key is announced to those who cache it,
// and the announcements counted as used memory.
func TestEvictedKeysDoNotEvictOthers(t *testing.T) {
	i := servertest.Start(t, "--maxmemory-policy", "allkeys-lru")
	c := i.Client(t)
	name := strings.Repeat("k", 1000)
	for n := range 300 {
		c.Must("OK", "SET", name+strconv.Itoa(n), "v")
	}
	for range 10 {
		cache := i.Client(t) // which does not read what it is told afterwards
		cache.Do("HELLO", "3")
		cache.Must("OK", "CLIENT", "TRACKING", "ON")
		for n := range 300 {
			cache.Must("v", "GET", name+strconv.Itoa(n))
		}
	}
	used, err := strconv.Atoi(c.Info("memory")["used_memory"])
	if err != nil {
		t.Fatal(err)
	}
	c.Must("OK", "CONFIG", "SET", "maxmemory", strconv.Itoa(used-40_000))
	for range 50 {
		c.Info("memory") // which looks at what clients occupy, and evicts
	}
	if left := c.Do("DBSIZE").(int64); left < 230 || left == 300 {
		t.Errorf("%d of 300 keys are left; 40 of them made room enough", left)
	}
}

// With a policy for the least recently modified keys, reading does not keep a key.
func TestReadingIsNoUseToTheLeastRecentlyModified(t *testing.T) {
	c := servertest.Start(t, "--maxmemory-policy", "allkeys-lrm").Client(t)
	for _, key := range []string{"read", "written", "unchanged"} {
		c.Must("OK", "SET", key, "a")
	}
	servertest.Until(t, "the keys are idle", func() error {
		if c.Do("OBJECT", "IDLETIME", "unchanged") == int64(0) {
			return errors.New("it is idle for 0 s")
		}
		return nil
	})
	c.Do("GET", "read")
	c.Do("SETNX", "unchanged", "b")
	c.Do("APPEND", "written", "b")
	for key, idle := range map[string]bool{"read": true, "unchanged": true, "written": false} {
		if got := c.Do("OBJECT", "IDLETIME", key).(int64); got > 0 != idle {
			t.Errorf("%s is idle for %d s", key, got)
		}
	}
}

func TestTimesOfModificationSurviveARestart(t *testing.T) {
	c := servertest.Start(t, "--maxmemory-policy", "allkeys-lrm", "--enable-debug-command", "yes").Client(t)
	c.Must("OK", "SET", "k", "v")
	c.Must("OK", "RESTORE", "k", "0", c.Text("DUMP", "k"), "REPLACE", "IDLETIME", "1000")
	c.Must("OK", "DEBUG", "RELOAD")
	if idle := c.Do("OBJECT", "IDLETIME", "k").(int64); idle < 1000 {
		t.Errorf("the key is idle for %d s, want 1000", idle)
	}
}

func TestAKeyWithoutANameIsEvictedLikeAnyOther(t *testing.T) {
	for _, policy := range []string{"allkeys-random", "volatile-random", "allkeys-lru"} {
		t.Run(policy, func(t *testing.T) {
			c := servertest.Start(t, "--maxmemory", "4mb", "--maxmemory-policy", policy).Client(t)
			c.Must("OK", "SET", "", "", "EX", "1000")
			c.Must("5000001", "SETRANGE", "", "5000000", "x")
			c.Must("OK", "SET", "next", "v")
		})
	}
}

func TestAValueThatWasQueuedCountsOnce(t *testing.T) {
	i := servertest.Start(t, "--maxmemory", "40mb", "--maxmemory-policy", "allkeys-lru")
	c, other := i.Client(t), i.Client(t)
	c.Must("OK", "SET", "old", "value")
	c.Must("OK", "MULTI")
	c.Must("QUEUED", "SET", "new", strings.Repeat("x", 24<<20))
	other.Info("memory") // which looks at what clients occupy
	c.Must("[OK]", "EXEC")
	c.Must("OK", "SET", "next", "value")
	c.Must("3", "DBSIZE")
}
