package routes

import (
	"context"
	"time"

	discoveryv1 "k8s.io/api/discovery/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// readable are the replicas to which the readers' services lead, by their names.
type readable map[string]servedBy

type servedBy struct {
	boot   string    // of the process that served last
	lostAt time.Time // when it was first seen not to serve any more; zero while it does
}

// lostLinkKept is how long readers are led to a replica that has lost its link. It says so at once, often before
// the operator knows that the primary was killed. A kube-proxy takes changes in once a second by default, so the
// writers would have to wait if the readers' services changed first. After a failover, most replicas have a new
// link within that time.
const lostLinkKept = 2 * time.Second

// keeps reports whether to lead readers to a replica, which serves or does not at this moment.
func (r readable) keeps(m decide.Member, serves bool, now time.Time) bool {
	if !m.View.Open() || m.Pod.Deleting || m.View.Status.Stopping {
		return false
	}
	boot := m.View.Status.BootID
	last := r[m.Name]
	switch {
	case serves:
		last = servedBy{boot: boot}
	case last.boot != boot:
		return false
	case last.lostAt.IsZero():
		last.lostAt = now
	}
	r[m.Name] = last
	return serves || now.Sub(last.lostAt) < lostLinkKept
}

// LeadReadersFrom points the read-only Service at the other replicas that have served until now, if there are any. It waits for
// nothing, and the next Sync corrects a write that has failed.
func (k Keeper) LeadReadersFrom(ctx context.Context, name string) {
	var others []desired.Backend
	for _, m := range k.Obs.Members {
		served := k.Memory.readable[m.Name]
		hasServed := m.View.Open() && served.boot == m.View.Status.BootID && served.lostAt.IsZero()
		if hasServed && m.Name != name && m.Name != k.Proxying() && !m.Pod.Deleting && m.View.Status.Role == instance.RoleReplica {
			others = append(others, k.backend(m, false, true))
		}
	}
	backends := desired.Route(others).ReadOnly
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
