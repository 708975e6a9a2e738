package e2e

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"
)

// grower adds keys with consecutive numbers, and never tries a write again. So what was acknowledged is a number.
type grower struct {
	c *cluster
	// valueBytes is the size of each value; with 0 the keys are counters.
	valueBytes   int
	acknowledged int
}

const largeValue = 4 << 10

func (c *cluster) grower() *grower { return &grower{c: c, valueBytes: largeValue} }

func (g *grower) dial(addr string) *redis.Client {
	return redis.NewClient(&redis.Options{Addr: addr, Password: g.c.password(), MaxRetries: -1, ReadTimeout: settle, DisableIdentity: true})
}

// mark is what the value of a key begins with.
func (g *grower) mark(n int) string {
	if g.valueBytes == 0 {
		return "1"
	}
	return fmt.Sprintf("%010d", n)
}

// growTo writes until the data takes so many MiB, and returns the first refusal. A rate of 0 is as fast as it goes.
func (g *grower) growTo(mib, mibPerSecond int) error {
	rdb := g.dial(g.c.address(g.c.get().Status.Primary))
	defer rdb.Close()
	// Random bytes, so that snapshots and archives are as large as the data.
	noise := make([]byte, max(g.valueBytes-10, 0))
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise) // it cannot fail
	batch, began := 20_000, time.Now()
	if g.valueBytes > 0 {
		batch = mebi / g.valueBytes
	}
	for written := 0; ; written++ {
		pipe := rdb.Pipeline()
		for n := g.acknowledged; n < g.acknowledged+batch; n++ {
			if g.valueBytes == 0 {
				pipe.Incr(g.c.t.Context(), "key:"+strconv.Itoa(n))
			} else {
				pipe.Set(g.c.t.Context(), "key:"+strconv.Itoa(n), append([]byte(g.mark(n)), noise...), 0)
			}
		}
		info := pipe.InfoMap(g.c.t.Context(), "memory")
		if _, err := pipe.Exec(g.c.t.Context()); err != nil {
			return fmt.Errorf("after %d acknowledged writes in %v: %w", g.acknowledged, time.Since(began), err)
		}
		g.acknowledged += batch
		used, _ := strconv.Atoi(info.Item("Memory", "allocator_allocated"))
		if used >= mib*mebi {
			took := time.Since(began)
			g.c.t.Logf("%d keys take %d MiB after %v: %.0f writes/s", g.acknowledged, used/mebi, took.Round(time.Second),
				float64((written+1)*batch)/took.Seconds())
			return nil
		}
		if mibPerSecond > 0 {
			time.Sleep(time.Until(began.Add(time.Duration(written+1) * time.Second / time.Duration(mibPerSecond))))
		}
	}
}

// mustBeIn checks that every instance of a cluster has as many keys as were acknowledged, and reads the primary's:
// all of them, or an even half million.
func (g *grower) mustBeIn(c *cluster) {
	c.t.Helper()
	reader := grower{c: c}
	lc := c.waitReady()
	for _, m := range lc.Status.Members {
		rdb := reader.dial(c.address(m.Name))
		eventually(c.t, settle, fmt.Sprintf("%s to have %d keys", m.Name, g.acknowledged), func() (bool, string) {
			size := rdb.DBSize(c.t.Context())
			return size.Val() == int64(g.acknowledged), size.String()
		})
		_ = rdb.Close()
	}
	rdb := reader.dial(c.address(lc.Status.Primary))
	defer rdb.Close()
	for n, stride := 0, g.acknowledged/600_000+1; n < g.acknowledged; {
		pipe, marks := rdb.Pipeline(), map[int]*redis.StringCmd{}
		for ; len(marks) < 10_000 && n < g.acknowledged; n += stride {
			marks[n] = pipe.GetRange(c.t.Context(), "key:"+strconv.Itoa(n), 0, 9)
		}
		_, err := pipe.Exec(c.t.Context())
		for key, mark := range marks {
			if mark.Val() != g.mark(key) {
				c.t.Fatalf("%s: %v, want %s (%v)", c.name, mark, g.mark(key), err)
			}
		}
	}
}
