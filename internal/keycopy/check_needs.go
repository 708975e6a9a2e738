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
