package decide

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/api/instance"
)

// What follows from replicas that lag: writers wait, and the primary must not be evicted.

// blocksEvictions returns status.evictionsBlocked. An evicted primary has seconds to hand over, and replicas that lag by
// instance.LagsAfter may need longer. The block lasts until the lag has halved, or a planned move has ended.
//
// One budget covers all instances. So there is no block while only a replica's node is being drained, or that drain would wait
// for as long as the replicas lag.
func (rp report) blocksEvictions() bool {
	if !rp.facts.primaryActs() || rp.primary.View.Status.Recency == nil {
		return false
	}
	drainsOnlyReplicas := !rp.primary.Pod.NodeCordoned && slices.ContainsFunc(rp.obs.Members, func(m Member) bool {
		return m.Pod.NodeCordoned
	})
	recency := rp.primary.View.Status.Recency
	stillLags := 2*recency.UnreplicatedMillis >= instance.LagsAfter.Milliseconds() || rp.facts.catchingUp() != ""
	return !drainsOnlyReplicas && (recency.ReplicasLag() || (rp.status.EvictionsBlocked && stillLags))
}

// heldBackInWords says that the acting primary holds its writers back, for which replicas, and what helps.
func (rp report) heldBackInWords() string {
	st := rp.primary.View.Status
	stuck := st.Sync != nil && st.Sync.Stuck
	names := strings.Join(rp.awaitedReplicas(), ", ")
	switch {
	case stuck:
		return fmt.Sprintf("%s refuses writes, because these replicas are not acknowledging any: %s; "+
			"check the network between them and the primary",
			rp.status.Primary, names)
	case st.Pacing.Successor != "":
		return fmt.Sprintf("%s is throttling writes until %s has caught up and can take over", rp.status.Primary, names)
	}
	return fmt.Sprintf("to meet spec.durability, %s throttles or blocks writes until these replicas catch up: %s; "+
		"give them more bandwidth or CPU, write less, or relax spec.durability", rp.status.Primary, names)
}

// awaitedReplicas names the replicas for which the acting primary holds its writers back.
func (rp report) awaitedReplicas() (names []string) {
	primary := rp.primary.View.Status
	for _, m := range rp.obs.Members {
		if m.Name == rp.status.Primary || (!m.Voter && !m.Wanted) {
			continue
		}
		var link instance.Replica // stays without an offset if the replica is disconnected
		if st := m.View.Status; st != nil {
			link.InstanceID = st.InstanceID
		}
		for _, r := range primary.Replicas { // oldest first, so a replica that has reconnected counts by its new link
			if r.InstanceID == link.InstanceID {
				link = r
			}
		}
		unknown := link.InstanceID == "" && primary.Pacing.Successor == ""
		if unknown || primary.HoldsWritersFor(link) {
			names = append(names, m.Name)
		}
	}
	return names
}
