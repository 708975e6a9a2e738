package origin

import (
	"context"
	"strconv"
	"time"
)

const (
	// sizeEvery is how often the origin is asked for its size. A resize takes about two seconds.
	sizeEvery = 500 * time.Millisecond
	// sizesPerConnection bounds how long the questions go to an instance that the origin's Service has left.
	sizesPerConnection = 10
)

// WatchSize asks the origin how much memory its data takes until ctx ends. It calls each with the bytes, which are 0 if
// the origin does not tell, or with reached false.
func WatchSize(ctx context.Context, login Login, each func(bytes int64, reached bool)) {
	tick := time.NewTicker(sizeEvery)
	defer tick.Stop()
	wait := func() bool {
		select {
		case <-tick.C:
		case <-ctx.Done():
		}
		return ctx.Err() == nil
	}
	for ctx.Err() == nil {
		peer, err := Dial(ctx, login)
		if err != nil {
			each(0, false)
			wait()
			continue
		}
		for range sizesPerConnection {
			fields, err := peer.info("memory")
			each(dataBytes(fields), true)
			if !wait() || err != nil {
				break
			}
		}
		peer.Close()
	}
}

// dataBytes reads from INFO memory what counts against maxmemory, in whole MiB so that an idle origin reports no change.
func dataBytes(fields map[string]string) int64 {
	// 56 bits keep all arithmetic with the figure from overflowing. A missing or larger one counts as unknown.
	used, err := strconv.ParseUint(fields["used_memory"], 10, 56)
	if err != nil {
		return 0
	}
	buffers, _ := strconv.ParseUint(fields["mem_not_counted_for_evict"], 10, 56) // Redis 4 lacks it
	return int64(used-min(buffers, used))>>20<<20 + 1<<20
}
