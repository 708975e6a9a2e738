package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
)

// startLoad runs two applications until ctx ends, after a third has run one slow command.
func startLoad(ctx context.Context, running *sync.WaitGroup, address string) error {
	connect := func(name string) *redis.Client {
		return redis.NewClient(&redis.Options{Addr: address, Password: os.Getenv("REDISCLI_AUTH"), ClientName: name})
	}
	cleanup := connect("cleanup")
	defer cleanup.Close()
	_, err := cleanup.WithTimeout(patience).Pipelined(ctx, func(p redis.Pipeliner) error {
		for i := range 100_000 {
			p.Set(ctx, fmt.Sprint("sess:", i), strings.Repeat("x", 200), time.Hour)
			p.HSet(ctx, "cart:bestsellers", i%300, i)
		}
		p.Eval(ctx, `for i = 1, 6 do redis.call("KEYS", "sess:*") end return 0`, nil)
		return nil
	})
	if err != nil {
		return fmt.Errorf("fill the cluster: %w", err)
	}
	repeat := func(name string, batch func(redis.Pipeliner)) {
		running.Go(func() {
			app := connect(name)
			defer app.Close()
			for ; ctx.Err() == nil; time.Sleep(25 * time.Millisecond) {
				pipeline := app.Pipeline()
				batch(pipeline)
				_, _ = pipeline.Exec(ctx) // it fails during the failover
			}
		})
	}
	repeat("checkout", func(p redis.Pipeliner) {
		for i := range 60 {
			p.Get(ctx, fmt.Sprint("sess:", rand.IntN(100_000)))
			if i%6 == 0 {
				p.HGetAll(ctx, "cart:bestsellers")
			}
		}
	})
	repeat("mailer", func(p redis.Pipeliner) {
		for range 20 {
			p.LPush(ctx, "mail:outbox", strings.Repeat("x", 500))
			p.RPop(ctx, "mail:outbox")
		}
	})
	return nil
}
