package controllers

import (
	"context"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// probeDeadline is long because a request that is cancelled takes its connection along, and handshakes are dear.
const probeDeadline = 5 * time.Second

// late is called when a status of an instance is overdue. An operator that is short of CPU hears all of them late, and
// a reconcile for each would keep it so. Only the end of the stream triggers one, which the socket decides.
func (f *Fleet) late(ctx context.Context, l *listener) {
	if !f.leads() {
		return
	}
	l.shard.mu.Lock()
	sustained := false
	for _, other := range l.shard.clusters[l.cluster] {
		sustained = sustained || other.view.Sustained()
	}
	if ctx.Err() == nil && !l.probing && l.client != nil && l.view.Open() && l.view.Status.Role == instance.RolePrimary {
		l.probing = true
		client, target := l.client, l.target
		f.wg.Go(func() { f.probe(ctx, l, client, target) })
	}
	l.shard.mu.Unlock()
	if !sustained {
		f.leaseAtRisk(l.cluster)
	}
}

// probe asks a quiet primary for its status. If it is lost, that is confirmed before its stream times out,
// and the election need not wait for another request: see decide.View.Quiet.
func (f *Fleet) probe(ctx context.Context, l *listener, client Instance, target Target) {
	sentAt := f.now()
	patience := confirmDeadline(target.Silence) * 7 / 8 // all of it would end together with the stream
	unanswered := time.AfterFunc(patience, func() {
		f.Note(l.cluster, target.Name, func(v *decide.View) {
			if !v.HeardAt.After(sentAt) {
				v.ConfirmedAt = f.now()
			}
		})
	})
	asking, cancel := context.WithTimeout(ctx, probeDeadline)
	defer cancel()
	if st, err := client.Status(asking); err == nil && ctx.Err() == nil {
		unanswered.Stop()
		f.Record(l.cluster, target.Name, sentAt, st)
	}
	l.shard.mu.Lock()
	defer l.shard.mu.Unlock()
	l.probing = false
}
