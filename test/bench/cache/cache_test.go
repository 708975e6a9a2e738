// Package cache measures the resident memory of a full cache, beside Valkey and Redis.
package cache

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// residentPerKey uses a server as a cache: a million pipelined GETs, with a SET of 100 to 900 random bytes after each miss.
func residentPerKey(b *testing.B, program, maxmemory string) float64 {
	const pipelines, depth = 2000, 500
	server := servertest.StartBinary(b, program, "--maxmemory", maxmemory, "--maxmemory-policy", "allkeys-lru")
	defer server.Stop(b)
	source := rand.NewChaCha8([32]byte{})
	c, random, value := server.Client(b), rand.New(source), make([]byte, 900)
	for range pipelines {
		var keys [depth]string
		var gets, sets []byte
		for i := range keys {
			keys[i] = fmt.Sprint("key:", random.IntN(5_000_000))
			gets = append(gets, servertest.Request("GET", keys[i])...)
		}
		c.Write(gets)
		misses := 0
		for _, key := range keys {
			if c.Receive() == nil {
				n, _ := source.Read(value[:100+random.IntN(801)])
				sets, misses = append(sets, servertest.Request("SET", key, string(value[:n]))...), misses+1
			}
		}
		c.Write(sets)
		for range misses {
			c.Receive()
		}
	}
	resident, err := strconv.ParseFloat(c.Info("memory")["used_memory_rss"], 64)
	if err != nil {
		b.Fatal(err)
	}
	keys := c.Do("DBSIZE").(int64)
	b.Logf("%s: %.1f MB for %d keys", program, resident/1e6, keys)
	return resident / float64(keys)
}

func BenchmarkFullCache(b *testing.B) {
	for _, maxmemory := range []string{"32mb", "320mb"} {
		b.Run(maxmemory, func(b *testing.B) {
			best := math.Inf(1)
			for _, peer := range []string{"valkey91", "redis86"} {
				best = min(best, residentPerKey(b, rig.Peer(b, peer), maxmemory))
			}
			b.ReportMetric(residentPerKey(b, rig.Program(b, "lockstep-server"), maxmemory)/best, "bytes-per-key/better-peer")
		})
	}
}
