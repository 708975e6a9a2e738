package commands_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestInfoTellsHowSizesAreDistributed(t *testing.T) {
	c := servertest.Start(t).Client(t)
	if got := c.Text("INFO", "keysizes"); got != "# Keysizes\r\n" {
		t.Errorf("without keys: %q", got)
	}
	for _, command := range []string{
		"SET a 1", "SET n 12345678", "RPUSH l 1 2 3", "SADD s 1 2 3 4", "ZADD z 1 a", "HSET h a 1 b 2", "XADD x * a 1",
		"SETRANGE k511 510 x", "SETRANGE k512 511 x", "SETRANGE k2047 2046 x", "SETRANGE k2048 2047 x", "SETRANGE m 1048575 x",
	} {
		c.Do(strings.Fields(command)...)
	}
	c.Must("OK", "SET", "empty", "")
	c.Must("OK", "SELECT", "3")
	c.Must("OK", "SET", "q", "123")
	// As Redis 8.6.3 has it for the same keys.
	want := strings.Join([]string{"# Keysizes",
		"db0_distrib_strings_sizes:0=1,1=1,8=1,256=1,512=1,1K=1,2K=1,1M=1", "db0_distrib_lists_items:2=1", "db0_distrib_sets_items:4=1",
		"db0_distrib_zsets_items:1=1", "db0_distrib_hashes_items:2=1", "db3_distrib_strings_sizes:2=1", ""}, "\r\n")
	if got := c.Text("INFO", "keysizes"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestInfoEstimatesHowSizesOfManyKeysAreDistributed(t *testing.T) {
	c := servertest.Start(t).Client(t)
	const keys = 40_000
	for first := 0; first < keys; first += 1000 {
		args := []string{"MSET"}
		for i := first; i < first+1000; i++ {
			args = append(args, fmt.Sprint("key:", i), strings.Repeat("x", 1+99*(i%2)))
		}
		c.Must("OK", args...)
	}
	_, text, _ := strings.Cut(strings.TrimSpace(c.Text("INFO", "keysizes")), ":")
	counts := map[string]int{}
	for part := range strings.SplitSeq(text, ",") {
		class, n, _ := strings.Cut(part, "=")
		counts[class], _ = strconv.Atoi(n)
	}
	if sum := counts["1"] + counts["64"]; len(counts) != 2 || sum < keys-1 || sum > keys+1 || counts["1"] < keys/3 || counts["64"] < keys/3 {
		t.Errorf("%d keys, half with 1 and half with 100 bytes: %s", keys, text)
	}
}
