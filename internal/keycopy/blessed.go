package keycopy

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"
)

// Redis 8.12 can protect keys from eviction. DUMP does not show that, and Lockstep has no such protection.

// blessed is what a snapshot's reader calls such a key.
const blessed = "a value that BLESS protects from eviction (BLESS CLEAR ends that)"

const blessedUnseen = "the keys that BLESS protects at %v: allow +bless|scan (%v)"

func (c *checker) checkBlessed(ctx context.Context, shard *end) error {
	err := shard.eachBlessed(ctx, func(db int, key string) { c.report.lacks(blessed, db, []byte(key)) })
	if answered(err) {
		c.report.unchecked(blessedUnseen, shard, err)
		return nil
	}
	return err
}

// warnOfBlessed fails a copy that would leave such keys without their protection.
func (j *job) warnOfBlessed(ctx context.Context, shard *end) error {
	found := 0
	err := shard.eachBlessed(ctx, func(int, string) { found++ })
	if answered(err) {
		j.warn("not looked for: "+blessedUnseen, shard, err)
		return nil
	}
	if found > 0 {
		j.warnOfGap("BLESS protects %d keys of %v from eviction, and does not protect their copies", found, shard)
	}
	return err
}

func (e *end) eachBlessed(ctx context.Context, visit func(db int, key string)) error {
	var major, minor int
	if _, err := fmt.Sscanf(e.before["redis_version"], "%d.%d", &major, &minor); err != nil || major*100+minor < 812 {
		return nil // a server that hides its version is already among what is not checked
	}
	for _, db := range e.databases {
		if err := e.scanBlessed(ctx, db, visit); answered(err) {
			return err
		} else if err != nil {
			return fmt.Errorf("%v: %w", e, err)
		}
	}
	return nil
}

func (e *end) scanBlessed(ctx context.Context, db int, visit func(db int, key string)) error {
	client := e.client(db)
	defer client.Close()
	for cursor := uint64(0); ; {
		scan := redis.NewScanCmd(ctx, nil, "BLESS", "SCAN", cursor, "NO-EVICT")
		if err := client.Process(ctx, scan); err != nil {
			return err
		}
		keys, next := scan.Val()
		for _, key := range keys {
			visit(db, key)
		}
		if cursor = next; cursor == 0 {
			return nil
		}
	}
}
