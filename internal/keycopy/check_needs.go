package keycopy

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/internal/needs"
)

// ReadNeeds asks a server for the directives and users that its applications rely on.
func ReadNeeds(ctx context.Context, server *redis.Options) (needs.Needs, error) {
	client := (&end{options: server}).client(0)
	defer client.Close()
	return needs.Read(func(words ...string) (reply []string, _ error) {
		command := make([]any, len(words))
		for i, word := range words {
			command[i] = word
		}
		replies, err := pipeline(ctx, client, [][]any{command})
		if err != nil {
			return nil, err
		}
		if err := replies[0].Err(); err != nil {
			return nil, fmt.Errorf("%w: %w", needs.ErrRefused, err)
		}
		if text, is := replies[0].Val().(string); is {
			return []string{text}, nil
		}
		return replies[0].StringSlice()
	})
}

// checkNeeds goes by the first shard, whose directives and users the others have too.
func (c *checker) checkNeeds(ctx context.Context) (err error) {
	c.report.note("%s", needs.Options)
	if c.report.Needs, err = ReadNeeds(ctx, c.shards[0].options); err != nil {
		return fmt.Errorf("%v: %w", c.shards[0], err)
	}
	for _, unseen := range c.report.Needs.Unseen {
		c.report.note("%s", unseen)
	}
	return nil
}

// blessed is what a snapshot's reader calls such a key.
const blessed = "a value that BLESS protects from eviction (BLESS CLEAR ends that)"

// checkBlessed finds the keys that are protected from eviction, which DUMP does not show.
func (c *checker) checkBlessed(ctx context.Context, shard *end) error {
	var major, minor int
	if _, err := fmt.Sscanf(shard.before["redis_version"], "%d.%d", &major, &minor); err != nil || major*100+minor < 812 {
		return nil // a server that hides its version is already among what is not checked
	}
	for _, db := range shard.databases {
		if err := c.scanBlessed(ctx, shard, db); err != nil {
			return fmt.Errorf("%v: %w", shard, err)
		}
	}
	return nil
}

func (c *checker) scanBlessed(ctx context.Context, shard *end, db int) error {
	client := shard.client(db)
	defer client.Close()
	for cursor := uint64(0); ; {
		scan := redis.NewScanCmd(ctx, nil, "BLESS", "SCAN", cursor, "NO-EVICT")
		if err := client.Process(ctx, scan); err != nil {
			if !answered(err) {
				return err
			}
			c.report.unchecked("the keys that BLESS protects at %v: allow +bless|scan (%v)", shard, err)
			return nil
		}
		keys, next := scan.Val()
		for _, key := range keys {
			c.report.lacks(blessed, db, []byte(key))
		}
		if cursor = next; cursor == 0 {
			return nil
		}
	}
}
