package keycopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// verify compares both sides. With BestEffort, keys may differ if clients are known to have written to the source
// meanwhile, as in a rehearsal. That does not hold for a copy that prunes, which is meant to be the last one.
func (j *job) verify(ctx context.Context) error {
	written := false
	for _, shard := range j.shards {
		if err := errors.Join(j.findDatabases(ctx, shard), j.eachBatch(ctx, shard, nil, j.inParts(j.compare))); err != nil {
			return fmt.Errorf("compare: %w", err)
		}
		now, err := shard.info(ctx)
		if err != nil {
			return err
		}
		if now["run_id"] != shard.before["run_id"] {
			return fmt.Errorf("%v was restarted or replaced during the copy: see that it has its data, and copy again", shard)
		}
		written = written || now.writtenSince(shard.before)
	}
	if err := j.checkSlots(ctx); err != nil {
		return err
	}
	if err := j.uncompared.err("%d keys could not be compared"); err != nil {
		j.warnOfGap("%v", err)
	}
	differences := j.differing.err("%d keys differ at the end")
	switch err := j.target.checkKept(ctx); {
	case err != nil:
		return errors.Join(err, differences)
	case written && j.Prune: // also without a difference: a key may have changed after its comparison
		return errors.Join(differences, errors.New("clients have written to the source meanwhile: stop them, and copy again"))
	case written:
		j.warnOfGap("clients have written to the source meanwhile (%d keys differed when they were compared): "+
			"stop them, and copy again with -replace", j.differing.count)
		return nil
	}
	return differences
}

// compare looks twice at keys that differ, since a field of a hash may expire between the two sides.
func (j *job) compare(ctx context.Context, b batch) error {
	keys := b.keys
	for _, last := range []bool{false, true} {
		soon := time.Now().Add(timeout).UnixMilli()
		copies, err := outlines(ctx, b.target, keys, soon) // first: what has expired there has at the source too
		if err != nil {
			return err
		}
		originals, err := outlines(ctx, b.atHolder, keys, soon)
		if err != nil {
			return err
		}
		var again []string
		for i, key := range keys {
			original, copied := originals[i], copies[i]
			j.sizes.note(original.bytes)
			unknown, difference := cmp.Or(original.err, copied.err), original.against(copied)
			if unknown == nil && difference == nil {
				unknown = cmp.Or(original.unread, copied.unread)
			}
			switch {
			case redirected(unknown):
				return fmt.Errorf("%.200q: %w", key, errSlotsMoved)
			case original.ttl == noKey: // it has expired, or was deleted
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

// outline is what is compared of a key.
type outline struct {
	err    error // why nothing is known
	ttl    int64
	kind   string // "": kind and length are unknown
	length int64
	bytes  int // of its DUMP
	digest uint64
	unread error // why the digest is unknown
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
	case o.unread == nil && copied.unread == nil && o.digest != copied.digest:
		return errors.New("the target has another value")
	}
	return nil
}

var lengthCommands = map[string]string{"string": "STRLEN", "list": "LLEN", "hash": "HLEN", "set": "SCARD", "zset": "ZCARD", "stream": "XLEN"}

func outlines(ctx context.Context, send sender, keys []string, soon int64) ([]outline, error) {
	kinds, err := send(ctx, forEach(keys, "TYPE"))
	if err != nil {
		return nil, err
	}
	all := make([]outline, len(keys))
	var commands [][]any
	for i, key := range keys {
		if kind, _ := kinds[i].Text(); lengthCommands[kind] != "" {
			all[i].kind, commands = kind, append(commands, []any{lengthCommands[kind], key})
		}
		commands = append(commands, readValues(key)...)
	}
	replies, err := send(ctx, commands)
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
		var payload string
		if payload, o.unread = replies[1].Text(); o.unread == nil {
			o.digest, o.unread = digest([]byte(payload), soon)
		} else if errors.Is(o.unread, redis.Nil) {
			o.ttl = noKey // it has gone since PTTL
		}
		o.bytes = len(payload)
		replies = replies[2:]
	}
	return all, nil
}
