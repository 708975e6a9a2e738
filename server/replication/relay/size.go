package relay

import (
	"context"

	"github.com/lockstep-db/lockstep/server/replication/origin"
	"github.com/lockstep-db/lockstep/server/replication/resync"
)

// boundOrigin keeps the link to the origin down while the origin's data would not fit, until ctx ends. The operator
// sees the origin's size in the status, and raises maxmemory if it can.
func (r *Relay) boundOrigin(ctx context.Context, f *followed) {
	room := &resync.Room{MaxMemory: func() int64 { return r.host.Config().Maxmemory }}
	f.guard.Room = room
	note := func(bytes int64, reached bool) {
		if ctx.Err() != nil {
			return
		}
		if !reached {
			room.NoteUnreachable()
			return
		}
		room.Note(bytes)
		link := r.node.Uplink()
		if lack := room.Lack(); lack != nil && link != nil && (link.Connected() || link.Transfer() != nil) {
			link.Reconnect(lack)
		}
	}
	r.work.Go(func() {
		origin.WatchSize(ctx, f.login, func(bytes int64, reached bool) { r.host.Post(func() { note(bytes, reached) }) })
	})
}
