package keycopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

// What PTTL says in place of a time.
const (
	noKey    = -2
	noExpiry = -1
)

// inParts has visit take a batch in parts whose values fit into BatchBytes.
func (j *job) inParts(visit func(context.Context, batch) error) func(context.Context, batch) error {
	return func(ctx context.Context, b batch) error {
		sizes, err := askEach(ctx, b.holder, b.keys, "MEMORY", "USAGE")
		if err != nil {
			return fmt.Errorf("read from the source: %w", err)
		}
		for keys := b.keys; len(keys) > 0; {
			n := j.sizes.fitting(sizes, j.BatchBytes)
			b.keys, keys, sizes = keys[:n], keys[n:], sizes[n:]
			if err := visit(ctx, b); err != nil {
				return err
			}
			j.report()
		}
		return nil
	}
}

// sizeGuess stands in for MEMORY USAGE where a server refuses that: parts begin with one key, double, and
// reckon with the largest value of late.
type sizeGuess struct{ seen, largest int64 }

func (g *sizeGuess) note(bytes int) {
	g.seen++
	g.largest = max(g.largest-g.largest/batchKeys, int64(bytes))
}

// fitting returns how many of the first keys fit into limit bytes, and at least 1.
func (g *sizeGuess) fitting(sizes []*redis.Cmd, limit int64) int {
	room := limit
	for i, reply := range sizes {
		size, err := reply.Int64()
		if err != nil {
			size = max(g.largest, limit/(g.seen+1))
		}
		if room -= size; room < 0 {
			return max(i, 1)
		}
	}
	return len(sizes)
}

// transfer leaves out keys that have gone since they were named.
func (j *job) transfer(ctx context.Context, b batch) error {
	keys := b.keys
	var reads, restores [][]any
	for _, key := range keys {
		reads = append(reads, []any{"DUMP", key}, []any{"PTTL", key})
	}
	replies, err := b.atHolder(ctx, reads)
	if err != nil {
		return fmt.Errorf("read from the source: %w", err)
	}
	var sent []string
	for i, key := range keys {
		payload, dumpErr := replies[2*i].Text()
		ttl, ttlErr := replies[2*i+1].Int64()
		j.sizes.note(len(payload))
		switch err := cmp.Or(dumpErr, ttlErr); {
		case errors.Is(err, redis.Nil) || ttl == noKey:
		case err != nil:
			j.unread.add(key, err)
		default:
			sent, restores = append(sent, key), append(restores, []any{"RESTORE", key, restoreTTL(ttl), payload, "REPLACE"})
			j.done.Bytes += int64(len(payload))
		}
	}
	if replies, err = b.target(ctx, restores); err != nil {
		return fmt.Errorf("write to the target: %w", err)
	}
	for i, reply := range replies {
		if err := reply.Err(); err != nil {
			j.refused.add(sent[i], err)
		} else {
			j.done.Copied++
			j.warnOfFormat(footerOf(restores[i][3].(string)))
		}
	}
	return nil
}

// footerOf returns the version and the checksum of a payload, without a copy of its value.
func footerOf(payload string) []byte {
	var footer [10]byte
	copy(footer[:], payload[max(0, len(payload)-len(footer)):])
	return footer[:]
}

// restoreTTL converts what PTTL says. It stays in milliseconds: a time.Duration ends at 292 years, and programs
// write more for "never". The target adds its own time, which must not overflow either.
func restoreTTL(pttl int64) int64 {
	if pttl == noExpiry {
		return 0
	}
	return min(max(pttl, 1), math.MaxInt64-time.Now().Add(ttlTolerance/2).UnixMilli())
}

// copyFunctions copies the function libraries, which Redis has since 7.0.
func (j *job) copyFunctions(ctx context.Context, source *end) error {
	from := source.client(0)
	defer from.Close()
	libraries, err := from.FunctionList(ctx, redis.FunctionListQuery{WithCode: true}).Result()
	switch count, known := source.before.number("number_of_libraries"); {
	case err == nil:
		for _, library := range libraries {
			j.libraries = append(j.libraries, library.Name)
		}
	case !answered(err) || count > 0:
		return fmt.Errorf("read the function libraries of %v: %w", source, err)
	case !known && !strings.Contains(err.Error(), "unknown command"):
		j.librariesUnknown = true
		j.warn("if %v has function libraries, they were not copied: %v", source, err)
	}
	return j.target.load(ctx, libraries)
}
