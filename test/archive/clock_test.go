package archive_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/seed"
	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestEveryInstanceUndoesAFlushAsTheArchiveDoes(t *testing.T) {
	t.Parallel()
	primary, replica, l := startServer(t), startServer(t), newDirectory(t)
	follow(t, replica, primary)
	replica.Client(t).AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
	replica.Stop(t)
	l.begin(primary)
	c := primary.Client(t)
	pipeline(c, strings.Repeat("INCR n\n", 100)+"FLUSHALL\nINCR n\n")
	flushed := l.settle(c).Flushes[0].Time
	late := startServer(t, "--dir", replica.Dir, "--replicaof", "127.0.0.1", fmt.Sprint(primary.Port))
	catchUp(t, late, primary)
	late.Stop(t)
	primary.Stop(t)

	for _, from := range []string{primary.Dir, replica.Dir} {
		dir := t.TempDir()
		_, err := seed.Fill(dir, from, flushed, "")
		must(t, err)
		startServer(t, "--dir", dir).Client(t).Must("100", "GET", "n")
	}
}

func TestRedisFollowsAStreamWithTimestamps(t *testing.T) {
	t.Parallel()
	primary, redis := startServer(t), servertest.StartRedis(t)
	follow(t, redis, primary)
	pipeline(primary.Client(t), "INCR n\nFLUSHALL\nINCR n\n")
	catchUp(t, redis, primary)
	redis.Client(t).Must("1", "GET", "n")
	redis.Client(t).AwaitInfo("stats", "unexpected_error_replies", "0")
}

func TestAFlushPostponesRewritesAlsoAcrossARestart(t *testing.T) {
	t.Parallel()
	first := startServer(t)
	first.Client(t).Must("OK", "FLUSHALL")
	time.Sleep(3100 * time.Millisecond) // an earlier flush, whose retention has ended
	before := time.Now()
	pipeline(first.Client(t), "SET k v\nFLUSHALL\n")
	first.Stop(t)
	c := startServer(t, "--dir", first.Dir, "--auto-aof-rewrite-min-size", "1kb", "--lockstep-flush-retention", "2").Client(t)
	c.Must("OK", "SET", "filler", strings.Repeat("x", 1<<16))
	c.AwaitInfo("persistence", "aof_rewrites", "1")
	if held := time.Since(before); held < 1900*time.Millisecond {
		t.Errorf("the AOF was rewritten %v after the flush", held)
	}
}
