package robustness

import (
	"context"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// Finish returns the record, after the clients have stopped. With a client for the recovered cluster, it finds out which writes
// are there, and when they ran. final is nil if the cluster has not recovered.
func (r *Recorder) Finish(ctx context.Context, final redis.Cmdable) (*Record, error) {
	var record Record
	r.Change(func(present *Record) { record = *present })
	record.End, record.Recovered = r.Now(), final != nil
	for i := range record.Faults {
		record.Faults[i].Until = min(record.Faults[i].Until, record.End)
	}
	if final == nil {
		return &record, nil
	}
	pipeline := final.Pipeline()
	expiries := map[int]*redis.DurationCmd{}
	for i, q := range record.Requests {
		if q.Key != "" {
			expiries[i] = pipeline.PExpireTime(ctx, q.Key)
		}
	}
	if _, err := pipeline.Exec(ctx); err != nil {
		return nil, fmt.Errorf("read the writes back: %w", err)
	}
	for i, expiry := range expiries {
		if exists := expiry.Val() > 0; exists {
			// Servers and clients share one machine, and so one clock.
			record.Requests[i].Ran = max(time.UnixMilli(expiry.Val().Milliseconds()).Add(-keyLife).Sub(r.began), time.Nanosecond)
		}
	}
	return &record, nil
}
