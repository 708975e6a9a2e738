package e2e

import (
	"fmt"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/redis/go-redis/v9"
)

func quantity(text string) *resource.Quantity {
	q := resource.MustParse(text)
	return &q
}

func (c *cluster) infoNumber(addr, section, field string) int64 {
	c.t.Helper()
	text := c.infoField(addr, section, field)
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		c.t.Fatalf("INFO %s of %s: %s is %q: %v", section, addr, field, text, err)
	}
	return n
}

// leaveBehind writes until the server has forgotten the present end of its stream: in memory, and
// in the log on disk, where files go when a snapshot has taken their place and enough is left.
func (c *cluster) leaveBehind(addr string) {
	c.t.Helper()
	const most = 20
	end, window := c.infoNumber(addr, "replication", "master_repl_offset"), c.infoNumber(addr, "replication", "repl_backlog_size")
	for range most {
		c.overwrite(addr, 2*window)
		c.beginLogAnew(addr)
		if c.infoNumber(addr, "replication", "repl_backlog_first_byte_offset") > end+1 &&
			c.infoNumber(addr, "lockstep", "lockstep_disk_backlog_first_byte_offset") > end+1 {
			return
		}
	}
	c.t.Fatalf("%s still has its stream from offset %d on, after %d snapshots and %d bytes", addr, end, most, most*2*window)
}

// overwrite writes so many bytes to a handful of keys.
func (c *cluster) overwrite(addr string, bytes int64) {
	c.t.Helper()
	rdb := redis.NewClient(&redis.Options{Addr: addr, Password: c.password(), DisableIdentity: true})
	defer func() { _ = rdb.Close() }()
	const valueBytes, batch = 64 << 10, 16
	value := strings.Repeat("x", valueBytes)
	for written := int64(0); written < bytes; written += valueBytes * batch {
		pipe := rdb.Pipeline()
		for i := range batch {
			pipe.Set(c.t.Context(), fmt.Sprintf("fill:%d", i), value, 0)
		}
		if _, err := pipe.Exec(c.t.Context()); err != nil {
			c.t.Fatalf("fill %s: %v", addr, err)
		}
	}
}

// beginLogAnew has the log on disk begin with a snapshot of now.
func (c *cluster) beginLogAnew(addr string) {
	c.t.Helper()
	count := func() string { return c.infoField(addr, "persistence", "aof_rewrites") }
	before := count()
	if err := c.beginRewrite(addr); err != nil {
		c.t.Fatalf("begin the log of %s anew: %v", addr, err)
	}
	eventually(c.t, settle, "the log begins anew", func() (bool, string) {
		now := count()
		return now != before && now != "", now + " rewrites"
	})
}

// beginRewrite has a server write a new base for its log.
func (c *cluster) beginRewrite(addr string) error {
	c.t.Helper()
	// The server first executes what other clients have sent. With its memory at the limit, that can take long.
	rdb := redis.NewClient(&redis.Options{Addr: addr, Password: c.password(), ReadTimeout: settle, DisableIdentity: true})
	defer func() { _ = rdb.Close() }()
	return rdb.BgRewriteAOF(c.t.Context()).Err()
}
