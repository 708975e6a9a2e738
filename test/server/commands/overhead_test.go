package commands_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// Memory that is not data counts towards maxmemory, so something has to bound or free it.

func TestScriptsDoNotEvictTheData(t *testing.T) {
	c := servertest.Start(t, "--maxmemory", "16mb", "--maxmemory-policy", "allkeys-lru").Client(t)
	c.Must("OK", "SET", "k", "v")
	script := func(n int) string { return fmt.Sprintf("return %d --%s", n, strings.Repeat("x", 100<<10)) }
	for n := range 300 {
		c.Must(fmt.Sprint(n), "EVAL", script(n), "0")
	}
	first, refused := c.Text("SCRIPT", "LOAD", script(0)), 0
	for n := range 300 {
		if strings.HasPrefix(c.Raw("SCRIPT", "LOAD", script(n)), "-OOM loaded scripts") {
			refused++
		}
	}
	if refused == 0 || refused > 290 {
		t.Errorf("%d of 300 scripts were refused", refused)
	}
	c.Must(first, "SCRIPT", "LOAD", script(0))
	c.Must("7", "EVAL", "return 7", "0")
	c.Must("v", "GET", "k")
	c.Must("OK", "SCRIPT", "FLUSH")
	c.Text("SCRIPT", "LOAD", script(299))
}

func TestTrackingForgetsClientsThatHaveLeft(t *testing.T) {
	i := servertest.Start(t)
	stays := i.Client(t)
	stays.Do("HELLO", "3")
	stays.Must("OK", "CLIENT", "TRACKING", "ON")
	stays.Do("GET", "7")
	read := []string{"EXISTS"}
	for n := range 20000 { // more than one step of the sweep
		read = append(read, fmt.Sprint(n))
	}
	for range 3 {
		leaves := i.Client(t)
		leaves.Must("OK", "CLIENT", "TRACKING", "ON")
		leaves.Do(read...)
		leaves.Close()
	}
	c := i.Client(t)
	c.AwaitInfo("stats", "tracking_total_items", "1")
	c.AwaitInfo("stats", "tracking_total_keys", "1")
	c.Must("OK", "SET", "7", "v")
	if got := stays.RawReply(); !strings.Contains(got, "invalidate") {
		t.Errorf("the client that has stayed gets %q", got)
	}
}
