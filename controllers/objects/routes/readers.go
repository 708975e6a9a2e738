package routes

import (
	"context"
	"slices"
	"time"

	discoveryv1 "k8s.io/api/discovery/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// readable are the replicas to which the readers' services lead, by their names.
type readable map[string]servedBy

type servedBy struct {
	boot   string    // of the process that served last
	lostAt time.Time // when it was first seen not to serve any more; zero while it does
	stale  bool      // see isStale
}

// lostLinkKept is how long readers are led to a replica that has lost its link. It says so at once, often before
// the operator knows that the primary was killed. A kube-proxy takes changes in once a second by default, so the
// writers would have to wait if the readers' services changed first. After a failover, most replicas have a new
// link within that time.
const lostLinkKept = 2 * time.Second

// keeps reports whether to lead readers to a replica, which serves or does not at this moment.
func (r readable) keeps(m decide.Member, serves bool, lag time.Duration, now time.Time) bool {
	if isTerminating(m) {
		delete(r, m.Name)
		return false
	}
	if !m.View.Open() {
		return false
	}
	boot := m.View.Status.BootID
	last := r[m.Name]
	switch {
	case serves:
		last = servedBy{boot: boot, stale: isStale(m.View.Status.Reads, lag, last.stale)}
	case last.boot != boot:
		return false
	case last.lostAt.IsZero():
		last.lostAt = now
	}
	r[m.Name] = last
	return !last.stale && (serves || now.Sub(last.lostAt) < lostLinkKept)
}

// isStale reports whether a replica refuses reads, or should: one of 0.8.0 does not judge that itself. It stays so until its
// lag has halved, or else a replica near the limit would rewrite the Services at every status.
func isStale(reads instance.ReadVerdict, lag time.Duration, was bool) bool {
	lags := lag >= instance.StaleAfter || (was && lag >= instance.StaleAfter/2)
	return reads == instance.ReadsStale || (lags && reads != instance.ReadsAnyAge)
}

// lagOf is the age of the oldest write that a replica lacks, as the primary has last reported it; 0 if it has not.
func (k Keeper) lagOf(m decide.Member) time.Duration {
	if slices.Contains(k.Decision.Current, m.Name) {
		return 0 // the primary's last report may be from long ago
	}
	primary, _ := k.Obs.Member(k.Cluster.Status.Primary)
	return decide.Lag(m.View.Status, primary.View.Status)
}

func isTerminating(m decide.Member) bool {
	return m.Pod.Deleting || (m.View.Status != nil && m.View.Status.Stopping)
}

// readableBesides returns the replicas other than the successor that the read-only Service lists. Terminating replicas are the last
// resort: they serve for the routing delay, and would stay in the Service until the end of the switchover anyway. The old primary
// is no choice, because in mode Quorum it answers no read that might be stale.
func (k Keeper) readableBesides(successor string) []desired.Backend {
	var staying, terminating []desired.Backend
	for _, m := range k.Obs.Members {
		served := k.Memory.readable[m.Name]
		hasServed := m.View.Open() && served.boot == m.View.Status.BootID && served.lostAt.IsZero() && !served.stale
		switch {
		case !hasServed || m.Name == successor || m.Name == k.Proxying() || m.View.Status.Role != instance.RoleReplica:
		case isTerminating(m):
			terminating = append(terminating, k.backend(m, false, true))
		default:
			staying = append(staying, k.backend(m, false, true))
		}
	}
	if len(staying) == 0 {
		return desired.Route(terminating).ReadOnly
	}
	return desired.Route(staying).ReadOnly
}

// LeadReadersFrom points the read-only Service at the other replicas that have served until now, if there are any. It waits for
// nothing, and the next Sync corrects a write that has failed.
func (k Keeper) LeadReadersFrom(ctx context.Context, name string) {
	backends := k.readableBesides(name)
	if len(backends) == 0 {
		return
	}
	r := &routing{to: "the replicas other than " + name, written: map[*discoveryv1.EndpointSlice]string{}}
	writer, c := k.Writer(), k.Accepted()
	k.Background.Go(func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), routingTimeout)
		defer cancel()
		if err := r.write(ctx, writer, c, desired.ReadOnlyName(c.Name), backends); err != nil {
			log.FromContext(ctx).Info("could not lead readers away from the next primary", "error", err.Error())
		}
	})
}
