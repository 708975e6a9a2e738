package trial

import (
	"context"
	"time"
)

const (
	watchInterval = time.Second
	// mostBuffered is how much a source may have to hold for the trial beyond its backlog: half of the soft limit at which it
	// would disconnect a replica by default.
	mostBuffered = 32 << 20
	// slowLooks is how often in a row the trial may be further behind than that. One large value is no reason to give up.
	slowLooks = 3
)

// watch protects the source and this machine until ctx ends.
func (t *trial) watch(ctx context.Context, f *follower, r *recording, before sourceState) error {
	var slow int
	var lastStreamBytes int64
	for sleep(ctx, watchInterval) {
		state, err := t.source.look(ctx)
		if err != nil {
			continue // the follower decides when the source counts as lost
		}
		if err := t.Check(state.info); err != nil { // a failover has promoted it
			return err
		}
		slow++
		if f.lagBehind(position{state.id, state.offset}) <= state.backlogSize+mostBuffered {
			slow = 0
		}
		if slow == slowLooks {
			return errTooSlow
		}
		streamBytes := r.stream.size.Load()
		needed := stillNeeded(r.first.size.Load(), streamBytes, streamBytes-lastStreamBytes, state.dataBytes-before.dataBytes, t.Keep)
		lastStreamBytes = streamBytes
		written := r.first.size.Load() + streamBytes
		if space, err := t.Space(t.Scratch); err == nil && space.besideFiles(written).lacks(state.dataBytes, needed) != nil {
			t.finishEarly("the scratch space or the memory ran low")
		}
	}
	return ctx.Err()
}

// secondsUntilSnapshot is how long the stream goes on after the decision to end: twice the default repl-diskless-sync-delay.
const secondsUntilSnapshot = 10

// stillNeeded is how many bytes of files a trial would write if it ended now. growth is that of the source's data in memory.
func stillNeeded(firstSnapshot, stream, streamPerSecond, growth int64, keep bool) int64 {
	needed := firstSnapshot + max(0, growth) + secondsUntilSnapshot*streamPerSecond
	if keep { // the archive is a copy of everything
		return 2*needed + firstSnapshot + stream
	}
	return needed
}
