package keycopy

import (
	"context"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

// Reading can harm a source in two ways. Its replies count towards maxmemory, so large ones make it evict keys or refuse
// writes. And each key that is read counts as used, so a cache later evicts the wrong ones.

// newSource returns the source that From names. Its connections, and those to its shards, leave access times alone.
func (j *job) newSource() (*end, error) {
	source, err := newEnd("source", j.From, j.FromPassword)
	if err != nil {
		return nil, err
	}
	source.options.OnConnect = func(ctx context.Context, conn *redis.Conn) error {
		err := conn.Do(ctx, "CLIENT", "NO-TOUCH", "ON").Err()
		if !answered(err) {
			return err
		}
		j.warn("the source refuses CLIENT NO-TOUCH, so all keys now count as recently used there, and an LRU or LFU policy may evict " +
			"the wrong ones. The command needs Redis 7.2 or Valkey, and the permission +client|no-touch")
		return nil
	}
	return source, nil
}

const (
	// headroomShare is the part of a source's free memory that replies may take. Its own clients need the rest, and
	// a reply is in memory twice while it is made.
	headroomShare = 4
	// leastPart is about what the source has allocated for each client anyway. Smaller parts would only be slower.
	leastPart = 32 << 10
	// mostParts is into how many parts a full cache is divided at most. It evicts with every write anyway, and a part
	// costs it no more than that share of its keys.
	mostParts = 1000
	// blindPart is for a source that does not tell its free memory.
	blindPart = 1 << 20
	// headroomLasts is how long the free memory counts as known. Clients may be filling it.
	headroomLasts = 100 * time.Millisecond
)

// headroom is how many bytes of replies one server of the source can hold without harm.
type headroom struct {
	most       int64 // Options.BatchBytes
	bytes      int64
	measuredAt time.Time
	// isSlow says that the server's data takes more than mostParts parts of that size, for lack of free memory.
	isSlow bool
}

// isTight reports whether the server's memory makes parts smaller than they would otherwise be.
func (h *headroom) isTight() bool { return h.bytes < h.most }

// update asks the server again if the last answer is old.
func (h *headroom) update(ctx context.Context, server *redis.Client) error {
	if time.Since(h.measuredAt) < headroomLasts {
		return nil
	}
	replies, err := pipeline(ctx, server, [][]any{{"INFO", "memory"}})
	if err != nil {
		return err
	}
	text, _ := replies[0].Text() // a refusal leaves no fields
	memory := parseInfo(text)
	h.bytes, h.measuredAt = min(h.most, memory.safeReplyBytes(h.most)), time.Now()
	limit, _ := memory.number("maxmemory")
	h.isSlow = h.isTight() && h.bytes < limit/mostParts
	return nil
}

// safeReplyBytes is how many bytes of replies a server can hold, going by its INFO memory. Without maxmemory that is most.
func (i info) safeReplyBytes(most int64) int64 {
	used, knowsUsed := i.number("used_memory")
	limit, knowsLimit := i.number("maxmemory")
	switch {
	case !knowsUsed || !knowsLimit:
		return blindPart
	case limit == 0:
		return most
	}
	exempt, _ := i.number("mem_not_counted_for_evict")
	safe := max((limit-used+exempt)/headroomShare, leastPart)
	if strings.HasPrefix(i["maxmemory_policy"], "allkeys-") { // any other policy may refuse its clients' writes instead
		return max(safe, limit/mostParts)
	}
	return safe
}

// warnOfEvictions is called when a server of the source has been read, also if that has failed.
func (j *job) warnOfEvictions(ctx context.Context, shard *end) {
	now, err := shard.info(ctx)
	if err != nil || shard.before == nil {
		return // the server is out of reach, which the caller reports
	}
	if _, known := now.number("evicted_keys"); !known {
		j.warn("%v does not answer INFO, so it is not known whether it has evicted keys meanwhile: allow +info", shard)
	} else if evicted := now.growth("evicted_keys", shard.before); evicted > 0 {
		j.warn("%v has evicted %d keys meanwhile, which may have been missed: raise its maxmemory, and run this again", shard, evicted)
	}
}
