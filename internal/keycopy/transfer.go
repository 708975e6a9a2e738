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

// inParts has visit take the batches of one server in parts whose values fit into BatchBytes, and into the server's
// free memory.
func (j *job) inParts(visit func(context.Context, batch) error) func(context.Context, batch) error {
	room := headroom{most: j.BatchBytes}
	return func(ctx context.Context, b batch) error {
		sizes, err := b.sizes(ctx, &room)
		if err != nil {
			return fmt.Errorf("read from the source: %w", err)
		}
		for keys := b.keys; len(keys) > 0; {
			if err := room.update(ctx, b.holder); err != nil {
				return fmt.Errorf("read from the source: %w", err)
			}
			if room.isSlow {
				j.warn("the source has so little memory free that it is read in small batches, which is slow: " +
					"raise its maxmemory by a hundredth")
			}
			n := j.sizes.fitting(sizes, room.bytes)
			b.keys, keys, sizes = keys[:n], keys[n:], sizes[n:]
			if err := visit(ctx, b); err != nil {
				return err
			}
			j.report()
		}
		return nil
	}
}

// sizes asks how much memory each key takes. Where memory is tight, the estimate from a few elements is not good enough.
func (b batch) sizes(ctx context.Context, room *headroom) ([]*redis.Cmd, error) {
	if err := room.update(ctx, b.holder); err != nil {
		return nil, err
	}
	commands := forEach(b.keys, "MEMORY", "USAGE")
	if room.isTight() {
		for i := range commands {
			commands[i] = append(commands[i], "SAMPLES", 0)
		}
	}
	return pipeline(ctx, b.holder, commands)
}

// readValues returns the commands that read keys: two for each, of which DUMP is the second. A server evicts before it
// runs a command, so no command may follow the DUMP of a value that travels alone because it exceeds the free memory.
func readValues(keys ...string) (reads [][]any) {
	for _, key := range keys {
		reads = append(reads, []any{"PTTL", key}, []any{"DUMP", key})
	}
	return reads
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
	var restores [][]any
	replies, err := b.atHolder(ctx, readValues(keys...))
	if err != nil {
		return fmt.Errorf("read from the source: %w", err)
	}
	var sent []string
	for i, key := range keys {
		ttl, ttlErr := replies[2*i].Int64()
		payload, dumpErr := replies[2*i+1].Text()
		j.sizes.note(len(payload))
		switch err := cmp.Or(dumpErr, ttlErr); {
		case errors.Is(err, redis.Nil) || ttl == noKey:
		case err != nil:
			j.unread.add(key, err)
		default:
			sent, restores = append(sent, key), append(restores, j.restore(key, restoreTTL(ttl), payload))
			j.done.Bytes += int64(len(payload))
		}
	}
	if replies, err = b.target(ctx, restores); err != nil {
		return fmt.Errorf("write to the target: %w", err)
	}
	for i, reply := range replies {
		if err := reply.Err(); err != nil && !isTaken(err) {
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

// copyFunctions copies the function libraries.
func (j *job) copyFunctions(ctx context.Context, source *end) error {
	libraries, refusal, err := source.libraries(ctx)
	if err != nil {
		return err
	}
	if refusal != nil {
		if count, _ := source.before.number("number_of_libraries"); count > 0 {
			return fmt.Errorf("read the function libraries of %v: %w", source, refusal)
		}
		j.librariesUnknown = true
		j.warnOfGap("if %v has function libraries, they were not copied: %v", source, refusal)
	}
	for _, library := range libraries {
		j.libraries = append(j.libraries, library.Name)
	}
	return j.target.load(ctx, libraries)
}

// libraries returns a server's function libraries, which Redis has since 7.0. refusal is the answer of a server that
// may have some, and does not list them.
func (e *end) libraries(ctx context.Context) (all []redis.Library, refusal, err error) {
	client := e.client(0)
	defer client.Close()
	all, err = client.FunctionList(ctx, redis.FunctionListQuery{WithCode: true}).Result()
	switch count, known := e.before.number("number_of_libraries"); {
	case err == nil:
		return all, nil, nil
	case !answered(err):
		return nil, nil, fmt.Errorf("read the function libraries of %v: %w", e, err)
	case count > 0, !known && !strings.Contains(err.Error(), "unknown command"):
		return nil, err, nil
	}
	return nil, nil, nil
}
