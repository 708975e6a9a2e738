package failover

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Observe builds the input of a decision. members are the cluster's instances as Kubernetes describes them, and Observe
// adds each instance's view and liveness verdict. running maps an instance's name to the ID of the container that the
// kubelet reports as running.
//
// The verdicts are as of began, the time at which the host started to observe. A status that was recent at began stays
// valid for this decision, however slowly the host has worked since.
//
// Every replica of the operator calls Observe when the cluster or a pod has changed, because the next leader needs the
// times that Observe records in the contacts.
func Observe(
	c *v1alpha1.LockstepCluster, members []decide.Member, running map[string]string, contacts Contacts, began, now time.Time,
) decide.Observation {
	if f := c.Status.Failover; f.Electing() && f.From != "" {
		contacts.Note(f.From, func(old *Contact) { old.recordElection(uint64(f.FromEpoch), now) })
	}
	primary, boot := leaseHolder(c)
	contacts.Note(primary, func(contact *Contact) {
		contact.recordPeers(primary, members, now)
		contact.recordChoice(boot, now)
	})
	views := contacts.Views(uint64(c.Status.Epoch))
	for i := range members {
		m := &members[i]
		m.View = views[m.Name]
		if m.Pod.State == decide.PodMissing && m.View.Outlives != "" {
			// The pod was force-deleted, but its server is still connected. Treat the pod as terminating.
			m.Pod.IP, m.Pod.Deleting = m.View.Outlives, true
		}
		m.Liveness = m.Verdict(began, c.Spec.Failover.DetectionTimeout.Duration)
		recordContainer(m, running[m.Name], contacts)
		recordExit(m, now, contacts)
	}
	return decide.Observation{At: began, Members: members}
}

// leaseHolder names the instance that may hold a lease, and its process: the primary or, during an election, the old primary.
// The name is empty if the cluster has neither.
func leaseHolder(c *v1alpha1.LockstepCluster) (name, boot string) {
	if f := c.Status.Failover; f.Electing() {
		return f.From, f.FromBootID
	}
	return c.Status.Primary, c.Status.PrimaryBootID
}

// recordContainer records, once for each server process, the container in which the process runs. When the kubelet later
// reports that container as terminated, an election has proof that the process has exited. container is the ID that the
// kubelet reports as running, and is attributed to the process only while the status stream is open.
func recordContainer(m *decide.Member, container string, contacts Contacts) {
	v := &m.View
	streamOpen := v.Status != nil && v.LostAt.IsZero() && v.Failure == ""
	alreadyRecorded := v.Container != ""
	if container == "" || alreadyRecorded || !streamOpen {
		return
	}
	// The member's view is a copy for this decision. The contact keeps the ID for later decisions.
	v.Container = container
	contacts.Note(m.Name, func(c *Contact) {
		c.updateIfSameBoot(v.Status.BootID, func(kept *decide.View) { kept.Container = container })
	})
}

// recordExit keeps the proof that an instance's process has exited, because the pod's status soon forgets an ended container.
// A stronger proof replaces a weaker one, because it may suffice for a primary.
func recordExit(m *decide.Member, now time.Time, contacts Contacts) {
	weakestFirst := []decide.Ended{decide.EndedUnknown, decide.EndedReplaced, decide.EndedKernel, decide.EndedContainer}
	v, proof := &m.View, m.ExitProof()
	if slices.Index(weakestFirst, proof) <= slices.Index(weakestFirst, v.Exit.Proof) {
		return
	}
	if v.Exit.Proof == decide.EndedUnknown {
		v.Exit.At = now
	}
	v.Exit.Proof = proof
	contacts.Note(m.Name, func(c *Contact) {
		if c.View.Status == v.Status { // no status has arrived since the view was copied
			c.View.Exit = v.Exit
		}
	})
}
