package commands_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// Somebody looks for the key that fills the network, on a server whose slow log is off.
func TestHotKeysAreFoundByTheirTraffic(t *testing.T) {
	c := servertest.Start(t, "--slowlog-log-slower-than", "-1").Client(t)
	c.Must("<nil>", "HOTKEYS", "GET")
	c.Must("OK", "SET", "before", "the measurement")
	c.Must("OK", "HOTKEYS", "START", "METRICS", "2", "CPU", "NET", "COUNT", "2")
	for n := range 500 {
		c.Must("OK", "SET", fmt.Sprint("rare", n), "v")
		c.Must("OK", "MSET", "hot", "a value of some length", "warm", "v")
		c.Must("a value of some length", "GET", "hot")
	}
	c.Must("1", "EVAL", "redis.call('GET', KEYS[1]) return 1", "1", "warm")
	mustTell := func(active string) {
		t.Helper()
		if got := c.Info("hotkeys")["hotkeys-tracking-active"]; got != active {
			t.Errorf("INFO says %q of whether the measurement is active, want %s", got, active)
		}
	}
	mustTell("1")
	c.Must("OK", "HOTKEYS", "STOP")
	mustTell("0")
	c.Must("OK", "SET", "after", "the measurement")

	result := asMap(c.Do("HOTKEYS", "GET").([]any)[0])
	if active := result["tracking-active"]; active != int64(0) {
		t.Errorf("the measurement goes on: %v", active)
	}
	traffic := result["by-net-bytes"].([]any)
	if len(traffic) != 4 || traffic[0] != "hot" || traffic[2] != "warm" || traffic[1].(int64) < 500*len64("a value of some length") {
		t.Errorf("most traffic is said to be that of %v; want hot, then warm", traffic)
	}
	if times := result["by-cpu-time-us"].([]any); len(times) != 4 {
		t.Errorf("most time is said to be that of %v; want two keys", times)
	}
	c.Must("0", "SLOWLOG", "LEN")
	c.Must("OK", "HOTKEYS", "RESET")
	c.Must("<nil>", "HOTKEYS", "GET")
}

func len64(s string) int64 { return int64(len(s)) }

// TestMetricsOfHotKeys: a client that asks for a metric of a newer server gets the others.
func TestMetricsOfHotKeys(t *testing.T) {
	c := servertest.Start(t).Client(t)
	for _, row := range []struct{ metrics, start, have, lack string }{
		{"1 NET", "OK", "total-net-bytes", "total-cpu-time-user-ms"},
		{"2 CPU GPU", "OK", "total-cpu-time-user-ms", "total-net-bytes"},
		{"2 GPU NPU", "ERR METRICS no valid metrics passed. Supported: CPU|NET", "", ""},
		{"2 CPU CPU", "ERR METRICS CPU defined more than once!", "", ""},
		{"2 NET NET", "ERR METRICS NET defined more than once!", "", ""},
		{"2 NET", "ERR METRICS count does not match number of metric types provided", "", ""},
	} {
		c.Must(row.start, append([]string{"HOTKEYS", "START", "METRICS"}, strings.Fields(row.metrics)...)...)
		if row.start != "OK" {
			continue
		}
		result := asMap(c.Do("HOTKEYS", "GET").([]any)[0])
		if result[row.have] == nil || result[row.lack] != nil {
			t.Errorf("METRICS %s: %v", row.metrics, result)
		}
		c.Must("OK", "HOTKEYS", "STOP")
		c.Must("OK", "HOTKEYS", "RESET")
	}
}

// TestHotKeysCountATransactionOnce: EXEC added the replies and the time of its commands again.
func TestHotKeysCountATransactionOnce(t *testing.T) {
	c := servertest.Start(t).Client(t)
	value := strings.Repeat("x", 10_000)
	c.Must("OK", "SET", "k", value)
	c.Must("OK", "HOTKEYS", "START", "METRICS", "1", "NET")
	c.Must("OK", "MULTI")
	c.Must("QUEUED", "GET", "k")
	c.Do("EXEC")
	result := asMap(c.Do("HOTKEYS", "GET").([]any)[0])
	if total := result["total-net-bytes"].(int64); total < len64(value) || total >= 2*len64(value) {
		t.Errorf("a reply of %d bytes makes a total of %d", len(value), total)
	}
	if traffic := result["by-net-bytes"].([]any); len(traffic) != 2 || traffic[1].(int64) < len64(value) {
		t.Errorf("the traffic of keys is said to be %v", traffic)
	}
}

// TestColdKeysAreNotReportedAsHot: a new key was reported with the sum of all keys that had had its place before.
func TestColdKeysAreNotReportedAsHot(t *testing.T) {
	c := servertest.Start(t).Client(t)
	c.Must("OK", "HOTKEYS", "START", "METRICS", "1", "NET", "COUNT", "2")
	for n := range 4000 {
		c.Do("GET", fmt.Sprintf("cold:%04d", n))
		if n%5 == 0 {
			c.Do("GET", "hot:00000")
		}
	}
	one := int64(len(servertest.Request("GET", "cold:0000"))) + len64("$-1\r\n")
	traffic := asMap(c.Do("HOTKEYS", "GET").([]any)[0])["by-net-bytes"].([]any)
	if len(traffic) != 4 || traffic[0] != "hot:00000" || traffic[1] != 800*one || traffic[3] != one {
		t.Errorf("the traffic is said to be %v; want %d bytes for the hot key, and %d for a cold one", traffic, 800*one, one)
	}
}

// Each key of an MGET had the cost of the whole command, and SAMPLE took the same command of a loop each time.
func TestKeysShareTheCostOfTheirCommandAndSamplesAreRandom(t *testing.T) {
	c := servertest.Start(t).Client(t)
	traffic := func(sample string, requests ...[]string) []any {
		c.Must("OK", "HOTKEYS", "START", "METRICS", "1", "NET", "SAMPLE", sample)
		for range 500 {
			for _, request := range requests {
				c.Do(request...)
			}
		}
		c.Must("OK", "HOTKEYS", "STOP")
		return asMap(c.Do("HOTKEYS", "GET").([]any)[0])["by-net-bytes"].([]any)
	}
	many := []string{"MGET", "a", "b", "c", "d"}
	share := 500 * (int64(len(servertest.Request(many...))) + len64("*4\r\n") + 4*len64("$-1\r\n")) / 4
	if got := traffic("1", many, []string{"GET", "hot"}); got[0] != "hot" || got[3] != share {
		t.Errorf("the traffic is said to be %v; want hot, and then keys with %d bytes", got, share)
	}
	if got := traffic("10", []string{"GET", "hot"}, []string{"GET", "warm"}); len(got) != 4 {
		t.Errorf("of two keys in turn, the sample has %v", got)
	}
}
