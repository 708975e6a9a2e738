package failover

import (
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Observe adds each instance's view and the failure detector's verdict to what Kubernetes says of a cluster's members.
// running has, by the instance's name, the ID of the container that the kubelet reports as running.
//
// The verdicts are as of began, when the host started to observe. A status that was recent then stays good for this
// decision, however slowly the host has worked since.
//
// Every replica of the operator calls Observe when the cluster or a pod has changed, because the next leader needs what
// Observe records.
func Observe(
	c *v1alpha1.LockstepCluster, members []decide.Member, running map[string]string, contacts Contacts, began, now time.Time,
) decide.Observation {
	if f := c.Status.Failover; f.Electing() && f.From != "" {
		contacts.Note(f.From, func(old *Contact) { old.seeElection(uint64(f.FromEpoch), now) })
	}
	primary := leaseHolder(c)
	contacts.Note(primary, func(contact *Contact) { contact.seePeers(primary, members, now) })
	views := contacts.Views(uint64(c.Status.Epoch))
	for i := range members {
		m := &members[i]
		m.View = views[m.Name]
		if m.Pod.State == decide.PodMissing && m.View.Outlives != "" {
			m.Pod.IP, m.Pod.Deleting = m.View.Outlives, true
		}
		m.Liveness = m.Verdict(began, c.Spec.Failover.DetectionTimeout.Duration)
		bindContainer(m, running[m.Name], contacts)
	}
	return decide.Observation{At: began, Members: members}
}

// leaseHolder is the primary, or the one that an election replaces; empty when there is neither.
func leaseHolder(c *v1alpha1.LockstepCluster) string {
	if f := c.Status.Failover; f.Electing() {
		return f.From
	}
	return c.Status.Primary
}

// bindContainer remembers the container of a process: the one that the kubelet reports as running while the
// process's stream is open.
func bindContainer(m *decide.Member, container string, contacts Contacts) {
	v := &m.View
	if container == "" || v.Container != "" || v.Status == nil || !v.LostAt.IsZero() || v.Failure != "" {
		return
	}
	v.Container = container
	contacts.Note(m.Name, func(c *Contact) {
		c.ofBoot(v.Status.BootID, func(kept *decide.View) { kept.Container = container })
	})
}
