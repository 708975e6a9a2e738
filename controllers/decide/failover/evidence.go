package failover

import (
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

// The leader collects evidence about replicas that are down, so that an election need not wait for them.

// recordCeilings notes for each replica that has stopped acknowledging how far the primary had come by then.
func (d Driver) recordCeilings(obs *decide.Observation) {
	primary, _ := obs.Member(d.Cluster.Status.Primary)
	for i := range obs.Members {
		m := &obs.Members[i]
		ceiling := m.NextCeiling(primary.View, obs.Self)
		if m.Name != primary.Name && ceiling != m.View.Ceiling {
			m.View.Ceiling = ceiling
			d.Host.Note(m.Name, func(c *Contact) { c.View.Ceiling = ceiling })
		}
	}
}

// confirmPodsWithoutNode asks the API server about each voter whose pod has no node, and reports whether that has brought new
// evidence. Such a voter cannot renew the old primary's lease. The cache is no proof of that: it may lag so far that an earlier
// leader has seen the pod run, and has told its server to follow.
func (d Driver) confirmPodsWithoutNode() (confirmed bool) {
	askedAt, othersUntil := d.Host.Now(), d.Obs.Self.OthersUntil
	for _, m := range d.Obs.Members {
		hasNoNode := m.Voter && m.Pod.State == decide.PodPending && m.Pod.Node == ""
		if !hasNoNode || m.View.NoNodeAt.After(othersUntil) || !askedAt.After(othersUntil) {
			continue
		}
		stillNone, err := d.Host.HasNoNode(m.Name, m.Pod.UID)
		if err != nil {
			d.Host.Failed("read the pod of "+m.Name, err)
		}
		if stillNone {
			confirmed = d.recordNoNode(m, askedAt) || confirmed
		}
	}
	return confirmed
}

func (d Driver) recordNoNode(m decide.Member, askedAt time.Time) (recorded bool) {
	d.Host.Note(m.Name, func(c *Contact) {
		recorded = c.pod == Pod{UID: m.Pod.UID}
		if recorded {
			c.View.NoNodeAt = askedAt
		}
	})
	return recorded
}
