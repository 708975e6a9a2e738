package keycopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/redis/go-redis/v9"
)

// verify compares both sides. Keys may differ only if clients are known to have written to the source meanwhile,
// as in a rehearsal; a copy that prunes is meant to be the last one.
func (j *job) verify(ctx context.Context) error {
	written := false
	for _, shard := range j.shards {
		if err := errors.Join(j.findDatabases(ctx, shard), j.eachBatch(ctx, shard, []*end{j.target}, j.compare)); err != nil {
			return fmt.Errorf("compare: %w", err)
		}
		now, err := shard.info(ctx)
		if err != nil {
			return err
		}
		written = written || now.writtenSince(shard.before)
	}
	now, err := j.target.info(ctx)
	if err != nil {
		return err
	}
	if err := j.uncompared.err("%d keys could not be compared"); err != nil {
		j.warn("%v", err)
	}
	differences := j.differing.err("%d keys differ at the end")
	switch evicted := now.growth("evicted_keys", j.target.before); {
	case evicted > 0:
		return errors.Join(fmt.Errorf("the target has evicted %d keys during the copy: raise its maxmemory, and copy again", evicted), differences)
	case now["run_id"] != j.target.before["run_id"]:
		return errors.Join(errors.New("the target was restarted or replaced during the copy: copy again"), differences)
	case written && differences != nil && j.Prune:
		return fmt.Errorf("%w. Clients have written to the source meanwhile: stop them, and copy again", differences)
	case written:
		j.warn("clients have written to the source meanwhile, and at least %d keys differ: stop them, and copy again", j.differing.count)
		return nil
	}
	return differences
}

// compare looks twice at keys that differ, since a field of a hash may expire between the two sides.
func (j *job) compare(ctx context.Context, b batch) error {
	keys := b.keys
	for _, last := range []bool{false, true} {
		copies, err := outlines(ctx, b.others[0], keys) // first: what has expired there has at the source too
		if err != nil {
			return err
		}
		originals, err := outlines(ctx, b.holder, keys)
		if err != nil {
			return err
		}
		var again []string
		for i, key := range keys {
			switch unknown, difference := cmp.Or(originals[i].err, copies[i].err), originals[i].against(copies[i]); {
			case unknown != nil:
				j.uncompared.add(key, unknown)
			case difference == nil:
				j.done.Compared++
			case last:
				j.differing.add(key, difference)
			default:
				again = append(again, key)
			}
		}
		keys = again
	}
	return nil
}

// outline is what is compared of a key. Equal values can have different DUMP payloads, and the checksum that
// RESTORE verifies protects the content.
type outline struct {
	err    error // why nothing is known
	ttl    int64
	kind   string // "": kind and length are unknown
	length int64
}

// ttlTolerance is more than a value can be under way.
const ttlTolerance = 5 * timeout

func (o outline) against(copied outline) error {
	switch {
	case o.ttl == noKey:
	case copied.ttl == noKey:
		return errors.New("the target does not have it")
	case (o.ttl == noExpiry) != (copied.ttl == noExpiry), max(o.ttl-copied.ttl, copied.ttl-o.ttl) > ttlTolerance.Milliseconds():
		return fmt.Errorf("its PTTL is %d, and %d at the target", o.ttl, copied.ttl)
	case o.kind != "" && copied.kind != "" && (o.kind != copied.kind || o.length != copied.length):
		return fmt.Errorf("it is a %s of length %d, and a %s of length %d at the target", o.kind, o.length, copied.kind, copied.length)
	}
	return nil
}

var lengthCommands = map[string]string{"string": "STRLEN", "list": "LLEN", "hash": "HLEN", "set": "SCARD", "zset": "ZCARD", "stream": "XLEN"}

func outlines(ctx context.Context, c *redis.Client, keys []string) ([]outline, error) {
	kinds, err := askEach(ctx, c, keys, "TYPE")
	if err != nil {
		return nil, err
	}
	all := make([]outline, len(keys))
	var commands [][]any
	for i, key := range keys {
		if kind, _ := kinds[i].Text(); lengthCommands[kind] != "" {
			all[i].kind, commands = kind, append(commands, []any{lengthCommands[kind], key})
		}
		commands = append(commands, []any{"PTTL", key})
	}
	replies, err := pipeline(ctx, c, commands)
	if err != nil {
		return nil, err
	}
	for i := range all {
		o := &all[i]
		if o.kind != "" {
			if o.length, err = replies[0].Int64(); err != nil {
				o.kind = ""
			}
			replies = replies[1:]
		}
		o.ttl, o.err = replies[0].Int64()
		replies = replies[1:]
	}
	return all, nil
}
