package sim

import (
	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Under lasting faults, servers report and operators reconcile as the real ones do: when something has changed, and otherwise
// seldom. The other simulations do both all the time, which finds more races and takes far longer.

// serverStanding is what a server reports immediately when it changes.
type serverStanding struct {
	boots                                          int
	epoch, roleEpoch                               uint64
	acts, sustained, linked, refuses, whole, stops bool
}

// pushNews sends a status if the server's standing has changed.
func (o *operator) pushNews(s *server) {
	c := o.contacts[s.name]
	if !s.alive || c == nil {
		return
	}
	lease, _ := s.machine.Lease(s.clock())
	now := serverStanding{
		s.boots, s.machine.Epoch(), s.machine.RoleEpoch(),
		s.machine.ActingPrimary(), lease.Sustained, s.linked(), s.core.Refuses(), s.node.Whole(), s.stopping,
	}
	if now != c.pushed {
		c.pushed = now
		o.listen(s)
	}
}

// standings is what triggers a reconcile when it changes.
type standings struct {
	cluster   *v1alpha1.LockstepCluster
	instances [5]standing
}

type standing struct {
	pods, restarts                      int
	hasPod, deleting, open, refuses, up bool
	boot                                string
	epochs                              [3]uint64
	writes                              instance.WriteVerdict
	link                                instance.LinkState
	disk                                instance.DiskVerdict
}

// hasNews reports whether a watch or a status stream would trigger a reconcile.
func (o *operator) hasNews() bool {
	if !o.world.mutation.lasting {
		return false
	}
	now := standings{cluster: o.cached}
	for i, s := range o.world.servers {
		seen := standing{pods: s.pods, restarts: s.restarts, hasPod: s.hasPod, deleting: s.deleting}
		if c := o.contacts[s.name]; c != nil && c.View.Status != nil {
			st := c.View.Status
			seen.open, seen.refuses, seen.up, seen.boot = c.View.Open(), st.Refusal != nil, st.Offset != nil, st.BootID
			seen.epochs, seen.writes, seen.disk = [3]uint64{st.Epoch, st.ObeyedEpoch, st.RoleEpoch}, st.Writes, st.DiskVerdict()
			if st.Upstream != nil {
				seen.link = st.Upstream.State
			}
		}
		now.instances[i] = seen
	}
	changed := now != o.reconciled
	o.reconciled = now
	return changed
}
