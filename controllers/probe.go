package controllers

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/controllers/decide/liveness"
)

// What the fleet does about a status that is overdue. Either the instance has failed, or the operator is short of CPU and
// reads all statuses late. More work would make the second case worse, so an overdue status triggers no reconcile. The end
// of the stream does, and the socket decides that.

// verdictWait bounds how long a reconcile waits for overdue statuses.
const verdictWait = 5 * time.Second

// late is called when an instance has missed a heartbeat.
func (f *Fleet) late(ctx context.Context, l *listener) {
	if !f.leads() {
		return
	}
	l.shard.mu.Lock()
	sustained := false
	for _, other := range l.shard.clusters[l.cluster] {
		sustained = sustained || other.View.Sustained()
	}
	isPrimary := l.View.Open() && l.View.Status.Role == instance.RolePrimary
	mayProbe := ctx.Err() == nil && !l.probing && l.client != nil
	if isPrimary && mayProbe && !f.starved() {
		l.probing = true
		client, silence := l.client, l.silence
		f.wg.Go(func() { f.probe(ctx, l, client, silence) })
	}
	l.shard.mu.Unlock()
	if !sustained {
		f.leaseAtRisk(l.cluster)
	}
}

// probe asks a quiet primary for its status. If the primary is lost, that is confirmed before its stream times out,
// and the election need not wait for another request.
func (f *Fleet) probe(ctx context.Context, l *listener, client Instance, silence time.Duration) {
	sentAt := f.now()
	asking, cancel := withTimeout(ctx, client, failover.ProbeTimeout(silence))
	defer cancel()
	st, err := client.Status(asking)
	if err == nil && ctx.Err() == nil {
		f.Record(l.cluster, l.name, sentAt, st)
	}
	l.shard.mu.Lock()
	defer l.shard.mu.Unlock()
	l.probing = false
	if liveness.IsEvidence(err) && ctx.Err() == nil {
		l.Unanswered(sentAt, f.now())
	}
}

// awaitVerdicts returns when each overdue stream of a cluster has been read or has ended, or after verdictWait. A blocked
// reconcile costs no CPU, and a decision on the verdict Unknown would have to be repeated.
func (f *Fleet) awaitVerdicts(ctx context.Context, cluster types.NamespacedName, asOf time.Time) {
	changed := f.overdue(cluster, asOf)
	if changed == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, verdictWait)
	defer cancel()
	for changed != nil {
		select {
		case <-ctx.Done():
			return
		case <-changed:
			changed = f.overdue(cluster, asOf)
		}
	}
}

// overdue returns a channel that is closed at the next change of a cluster's views; nil if no stream is overdue.
func (f *Fleet) overdue(cluster types.NamespacedName, asOf time.Time) <-chan struct{} {
	s := f.lock(cluster)
	defer s.mu.Unlock()
	for _, l := range s.clusters[cluster] {
		m := decide.Member{View: l.View, Pod: decide.Pod{IP: l.IP()}}
		m.Liveness = m.Verdict(asOf, l.silence)
		if l.stop != nil && isOverdue(m) {
			return s.heard.next(cluster)
		}
	}
	return nil
}

// lacksVerdict reports whether a status was still overdue after Fleet.awaitVerdicts. The instance may be healthy, and must
// not be reported as lost.
func lacksVerdict(obs decide.Observation) bool { return slices.ContainsFunc(obs.Members, isOverdue) }

// isOverdue reports whether an instance's status is old, although its stream has neither broken nor been found silent.
func isOverdue(m decide.Member) bool {
	return m.Liveness == liveness.Unknown && m.View.Open() && m.View.Failure == ""
}
