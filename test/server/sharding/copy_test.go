package sharding

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/lockstep-db/lockstep/internal/keycopy"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/shards"
	"github.com/lockstep-db/lockstep/test/rig"
)

const keysToCopy = 1200 // several batches

// stock gives each server a function, and those of so many keys that it takes.
func stock(keys int, servers ...*servertest.Client) {
	for _, c := range servers {
		c.Must("work", "FUNCTION", "LOAD", "REPLACE", fmt.Sprintf("#!lua name=work\nredis.register_function('f', function() return %d end)", keys))
		for i := range keys {
			c.Send("SET", fmt.Sprint("key", i), fmt.Sprint(keys), "EX", "9999")
		}
		for range keys {
			c.Receive()
		}
	}
}

// copies checks that the primaries end with so many keys between them, and each with the source's function.
func copies(t *testing.T, o keycopy.Options, keys int64, primaries ...*servertest.Client) {
	t.Helper()
	if done, err := keycopy.Run(t.Context(), o); err != nil || done.Compared != keys || len(done.Warnings) > 0 {
		t.Fatalf("%+v, %v", done, err)
	}
	for _, c := range primaries {
		c.Must(fmt.Sprint(keysToCopy), "FCALL", "f", "0")
		keys -= c.Do("DBSIZE").(int64)
	}
	if keys != 0 {
		t.Errorf("the target lacks %d keys", keys)
	}
}

func copyFails(t *testing.T, o keycopy.Options, want string) {
	t.Helper()
	if _, err := keycopy.Run(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("the error is %v; want %q", err, want)
	}
}

func TestCopyFromAServer(t *testing.T) {
	t.Parallel()
	from, to := servertest.Start(t, "--rdbcompression", "no"), shards.Start(t, shards.Plain)
	source, low, high := from.Client(t), to.Low.Client(t), to.High.Client(t)
	stock(keysToCopy, source)
	for i := range 20 { // larger than a batch
		source.Must("1", "HSET", "a", fmt.Sprint(i), strings.Repeat("v", 1<<20))
	}
	o := keycopy.Options{From: from.Addr, To: to.Replica.Addr, Replace: true, Prune: true}

	source.Must("1", "COPY", "key0", "other", "DB", "3")
	copyFails(t, o, "has 1 keys in database 3")
	low.Must("0", "DBSIZE")
	source.Must("OK", "SELECT", "3")
	source.Must("1", "DEL", "other")

	stock(keysToCopy+50, low, high)
	copies(t, o, keysToCopy+1, low, high)
	high.Must("20", "HLEN", "a")
	copyFails(t, keycopy.Options{From: to.High.Addr, To: to.Low.Addr}, "the same server")

	to.High.Stop(t)
	o.To += "?max_retries=-1"
	copyFails(t, o, "announces this shard")
}

func TestCopyFromAValkeyClusterAndBack(t *testing.T) {
	t.Parallel()
	from := shards.StartPeers(t, rig.Peer(t, "valkey81"), []string{"0-4999", "5000-9999", "10000-16383"})
	theirs := []*servertest.Client{from[0].Client(t), from[1].Client(t), from[2].Client(t)}
	to := shards.Start(t, shards.Plain)
	stock(keysToCopy, theirs...)
	copies(t, keycopy.Options{From: from[0].Addr, To: to.Low.Addr}, keysToCopy, to.Low.Client(t), to.High.Client(t))
	stock(keysToCopy+50, theirs...)
	copies(t, keycopy.Options{From: to.Low.Addr, To: from[0].Addr, Replace: true, Prune: true}, keysToCopy, theirs...)
}

func TestCopyWhileTheTargetScales(t *testing.T) {
	t.Parallel()
	from, set := servertest.Start(t), shards.StartManaged(t, shards.Options{Shards: 1, Password: "secret"})
	old, added := set.Shards[0], set.AddShard()
	stock(keysToCopy, from.Client(t))
	o := keycopy.Options{From: from.Addr, To: added.Address(), ToPassword: "secret", Replace: true, Prune: true}
	scaleOut := sync.OnceFunc(func() { set.Move(old, added, "0-8191") })
	o.Progress = func(keycopy.Result) { scaleOut() }
	copies(t, o, keysToCopy, old.Client(), added.Client())

	stock(2*keysToCopy, old.Client(), added.Client())
	rebalance := sync.OnceFunc(func() { set.Move(old, added, "8192-9999") })
	o.Progress = func(r keycopy.Result) {
		if r.Deleted > 0 {
			rebalance()
		}
	}
	copyFails(t, o, "moved while it was pruned")
}

func TestCopyWaitsForSlotsInDoubt(t *testing.T) {
	t.Parallel()
	from, set := servertest.Start(t), shards.StartManaged(t, shards.Options{Replicas: 1})
	from.Client(t).Must("OK", "SET", "b", "copied")
	low := set.Shards[0]
	move := set.Plan(low, set.Shards[1], "0-8191")
	move.Begin()
	move.Arm()
	low.Primary.Kill()
	c := low.Failover().Client()
	ended := make(chan error, 1)
	go func() {
		_, err := keycopy.Run(t.Context(), keycopy.Options{From: from.Addr, To: "redis://" + low.Address() + "?max_retries=-1"})
		ended <- err
	}()
	servertest.Until(t, "the copy has got TRYAGAIN", func() error {
		if replies := c.Info("errorstats"); replies["errorstat_TRYAGAIN"] == "" {
			return fmt.Errorf("the errors are %v", replies)
		}
		return nil
	})
	move.Undo()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	c.Must("copied", "GET", "b")
}
