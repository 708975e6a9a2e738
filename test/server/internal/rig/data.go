package rig

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// FillTo writes n keys of a KiB each, named by number; more says what follows the
// value in SET.
func FillTo(t *testing.T, c *servertest.Client, prefix string, n int, more ...string) {
	t.Helper()
	value := strings.Repeat("x", 1024)
	for i := range n {
		c.Must("OK", append([]string{"SET", prefix + strconv.Itoa(i), value}, more...)...)
	}
}

// Large is a string that no other call returns.
func Large(size, seed int) string {
	line := fmt.Sprintf("%d of %d bytes. ", seed, size)
	return strings.Repeat(line, size/len(line)+1)[:size]
}

// dataOfAllTypes is commands that make values of every type in every encoding.
func dataOfAllTypes() [][]string {
	random := rand.New(rand.NewPCG(7, 7))
	text := func() string {
		switch random.IntN(6) {
		case 0:
			return strconv.Itoa(random.IntN(300) - 150)
		case 1:
			return strconv.FormatInt(int64(random.Uint64())>>random.IntN(60), 10)
		case 2:
			return strings.Repeat("compressible ", 1+random.IntN(8))
		case 3:
			return fmt.Sprintf("\x00\xff%d\r\n", random.Uint32())
		}
		return fmt.Sprintf("text:%d", random.IntN(1e6))
	}
	var all [][]string
	for _, n := range []int{1, 5, 100, 2000} {
		list, set, ints := []string{"RPUSH", fmt.Sprintf("list:%d", n)}, []string{"SADD", fmt.Sprintf("set:%d", n)}, []string{"SADD", fmt.Sprintf("ints:%d", n)}
		hash, sorted := []string{"HSET", fmt.Sprintf("hash:%d", n)}, []string{"ZADD", fmt.Sprintf("zset:%d", n)}
		for i := range n {
			list = append(list, text())
			set = append(set, text())
			ints = append(ints, strconv.Itoa(random.IntN(1<<(1+random.IntN(40)))))
			hash = append(hash, fmt.Sprintf("%s/%d", text(), i), text())
			score := []string{strconv.Itoa(random.IntN(100)), "3.5", "-inf", "+inf", "1e300", "0.1", "12345678901234567"}[random.IntN(7)]
			sorted = append(sorted, score, fmt.Sprintf("%s/%d", text(), i))
		}
		all = append(all, list, set, ints, hash, sorted)
	}
	large := strings.Repeat("large", 40_000)
	all = append(all,
		[]string{"RPUSH", "list:large", "a", large, "b", large + "2", "c"},
		[]string{"HSET", "hash:large", "field", large, large, "value"},
		[]string{"SADD", "set:large", large, "small"},
		[]string{"ZADD", "zset:large", "1", large, "2", "small"},
		[]string{"SET", "string:large", large},
		[]string{"SET", "string", "text"}, []string{"SET", "int", "-70000"}, []string{"SET", "int64", "1234567890123"},
		[]string{"PFADD", "hll", "a", "b", "c"},
		[]string{"XADD", "stream", "1-1", "f", "v"}, []string{"XADD", "stream", "2-1", "f", large}, []string{"XGROUP", "CREATE", "stream", "g", "0"},
		[]string{"XREADGROUP", "GROUP", "g", "consumer", "COUNT", "1", "STREAMS", "stream", ">"},
		[]string{"EXPIRE", "hash:5", "100000"}, []string{"EXPIRE", "list:2000", "100000"}, []string{"EXPIRE", "zset:100", "100000"},
		[]string{"SELECT", "9"}, []string{"HSET", "elsewhere", "f", "v"}, []string{"SELECT", "0"},
	)
	return all
}

func FillWithAllTypes(c *servertest.Client) {
	commands := dataOfAllTypes()
	for _, args := range commands {
		c.Send(args...)
	}
	for range commands {
		c.Receive()
	}
}

// SameData fails the test unless both servers have the same data; it names the keys
// that differ.
func SameData(t *testing.T, ours, redis *servertest.Client) {
	t.Helper()
	SameValues(t, AllValues(ours), AllValues(redis))
}

func SameValues(t *testing.T, got, want map[string]string) {
	t.Helper()
	if len(got) != len(want) || len(got) == 0 {
		t.Errorf("%d keys; want %d", len(got), len(want))
	}
	for key, value := range want {
		if got[key] != value {
			t.Errorf("%s is %.200s; want %.200s", key, got[key], value)
		}
	}
}

// AllValues describes the values by database and key.
func AllValues(c *servertest.Client) map[string]string {
	all := map[string]string{}
	for _, db := range []string{"9", "0"} {
		c.Must("OK", "SELECT", db)
		for _, key := range c.Do("KEYS", "*").([]any) {
			all[db+" "+key.(string)] = describeValue(c, key.(string))
		}
	}
	return all
}

// describeValue is a digest, and for a sorted set what is in it: Redis 7.0 spells scores
// with fractions in a way of its own in its digests.
func describeValue(c *servertest.Client, key string) string {
	if c.Text("TYPE", key) != "zset" {
		return fmt.Sprint(c.Do("DEBUG", "DIGEST-VALUE", key))
	}
	all := c.Do("ZRANGE", key, "0", "-1", "WITHSCORES").([]any)
	for i := 1; i < len(all); i += 2 {
		score, err := strconv.ParseFloat(all[i].(string), 64)
		if err != nil {
			return err.Error()
		}
		all[i] = score
	}
	return fmt.Sprintf("expires: %v, holds %v", c.Do("PEXPIRETIME", key) != int64(-1), all)
}
