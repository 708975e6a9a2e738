package keycopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"
)

// prune deletes the target's keys that the source does not have.
func (j *job) prune(ctx context.Context) error {
	for _, shard := range j.shards {
		now, err := shard.info(ctx)
		switch {
		case err != nil:
			return err
		case now["run_id"] != shard.before["run_id"]:
			return fmt.Errorf("%v was restarted or replaced during the copy, so nothing is pruned: see that it has its data, and copy again", shard)
		case j.done.Copied == 0 && now["role"] == "":
			return fmt.Errorf("%v has given no key, and does not say whether it is a replica without data, so nothing is pruned: FLUSHALL empties the target", shard)
		}
	}
	return j.pruneShards(ctx)
}

// pruneShards fails if keys may have moved to a shard of the target that was scanned already.
func (j *job) pruneShards(ctx context.Context) error {
	before, noMap := j.target.slotMap(ctx)
	primaries, err := j.target.primaries(ctx)
	if err := cmp.Or(noMap, err); err != nil {
		return err
	}
	for _, e := range primaries {
		if err := errors.Join(j.findDatabases(ctx, e), j.eachBatch(ctx, e, j.shards, j.pruneBatch), j.pruneFunctions(ctx, e)); err != nil {
			return err
		}
	}
	for _, e := range primaries { // the two shards of a move know of it before the others do
		if now, err := e.slotMap(ctx); err != nil || now != before {
			return cmp.Or(err, errors.New("slots of the target have moved while it was pruned, so it may have keys that the source lacks: copy again when its scaling is over"))
		}
	}
	return nil
}

// pruneFunctions deletes the function libraries of one of the target's primaries that the source does not have.
func (j *job) pruneFunctions(ctx context.Context, primary *end) error {
	if j.librariesUnknown {
		return nil
	}
	client := primary.client(0)
	defer client.Close()
	libraries, err := client.FunctionList(ctx, redis.FunctionListQuery{}).Result()
	switch count, known := primary.before.number("number_of_libraries"); {
	case err == nil:
	case !answered(err) || count > 0:
		return fmt.Errorf("read the function libraries of %v: %w", primary, err)
	case !known && !strings.Contains(err.Error(), "unknown command"):
		j.warnOfGap("if %v has function libraries that the source lacks, they were not deleted: %v", primary, err)
	}
	for _, library := range libraries {
		if slices.Contains(j.libraries, library.Name) {
			continue
		}
		if err := client.FunctionDelete(ctx, library.Name).Err(); err != nil {
			return fmt.Errorf("delete the function library %s from %v: %w", library.Name, primary, err)
		}
		j.warn("the function library %s was deleted, because the source does not have it", library.Name)
	}
	return nil
}

func (j *job) pruneBatch(ctx context.Context, b batch) error {
	missing, err := missingAt(ctx, b.others, b.keys)
	if err != nil {
		return err
	}
	replies, err := b.target(ctx, forEach(missing, "UNLINK"))
	if err != nil {
		return err
	}
	for _, reply := range replies {
		n, refusal := reply.Int64()
		j.done.Deleted, err = j.done.Deleted+n, cmp.Or(err, refusal)
	}
	return err
}

// missingAt returns the keys of which the shard that owns them says that they do not exist.
func missingAt(ctx context.Context, shards []*redis.Client, keys []string) (missing []string, err error) {
	for _, shard := range shards {
		replies, err := askEach(ctx, shard, keys, "PTTL")
		if err != nil {
			return nil, fmt.Errorf("read from the source: %w", err)
		}
		var elsewhere []string
		for i, key := range keys {
			switch ttl, err := replies[i].Int64(); {
			case redirected(err):
				elsewhere = append(elsewhere, key)
			case err != nil:
				return nil, fmt.Errorf("read from the source: %w", err)
			case ttl == noKey:
				missing = append(missing, key)
			}
		}
		keys = elsewhere
	}
	return missing, nil
}
