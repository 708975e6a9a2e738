package decide

import (
	"slices"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/lineage"
)

// Each promotion begins a new history, with a new replication ID. status.ancestors lists the earlier histories, oldest first, each
// with the offset at which the next history forked off. A standby reads the list to tell a failover of its source, which the standby
// may follow, from a rollback, which would discard data. An election reads the list to recognize a replica of an earlier history.

// mostAncestors is how many changes of primary a standby may miss and still follow without a person's help.
const mostAncestors = 32

// Ancestors returns status.ancestors in the text form that the orders to instances carry.
func Ancestors(status *v1alpha1.LockstepClusterStatus) string {
	all := make([]lineage.Ancestor, len(status.Ancestors))
	for i, a := range status.Ancestors {
		all[i] = lineage.Ancestor(a)
	}
	return lineage.FormatAncestors(all)
}

// pastHistories are the histories from which the last primary's own history descends, oldest first.
type pastHistories []v1alpha1.Ancestor

func pastOf(status *v1alpha1.LockstepClusterStatus, l Lineage) pastHistories {
	return append(slices.Clone(status.Ancestors), v1alpha1.Ancestor{ID: l.Previous, Through: l.PreviousThrough})
}

// takenOver returns how many bytes of a copy the last primary has taken over, given the replication ID and the offset at which
// the copy ends. Each later fork may have cut the copy's history shorter. known is false for a history that is not in the list.
func (past pastHistories) takenOver(id string, offset int64) (shared int64, known bool) {
	for _, fork := range slices.Backward(past) {
		if fork.ID == "" {
			continue
		}
		offset = min(offset, fork.Through)
		if fork.ID == id {
			return offset, true
		}
	}
	return 0, false
}

// past returns the histories in which an election looks for stale candidates. A primary may lead several times while its replicas
// are away, so they can be many promotions behind. The result is nil if status.ancestors does not lead up to the lineage, as when
// the status is older than the instances, or an earlier operator has chosen a primary since.
func (fs facts) past() *pastHistories {
	chain, l := fs.status.Ancestors, fs.lineage
	if len(chain) == 0 || l.Previous == "" || chain[len(chain)-1].Through != l.PreviousThrough {
		return nil
	}
	return new(pastOf(fs.status, l))
}

// ancestorsAfter returns status.ancestors for the history that the chosen instance will begin. The list ends with the point at which
// the chosen instance's data ends. Reloaded marks a fork at which the cluster may have gone on with old data. If the chosen data does
// not continue the stored list, the list begins again with the one earlier history that the restore or the server knows.
func (ds dataSource) ancestorsAfter(choice *Choice) []v1alpha1.Ancestor {
	m, _ := ds.obs.Member(choice.Name)
	if ds.facts.followsOrigin() || m.View.Status == nil {
		return nil // in a standby or a migration, only the origin begins histories
	}
	fork := v1alpha1.Ancestor{ID: choice.History, Through: choice.Offset, Reloaded: ds.mayBeOld(m, choice)}
	chain := slices.Clone(ds.status.Ancestors)
	at := slices.IndexFunc(chain, func(a v1alpha1.Ancestor) bool { return a.ID == fork.ID })
	forkedEarlier := func(a v1alpha1.Ancestor) bool { return a.Through < fork.Through }
	beganWithCopy := ds.hasRestored(m) && !ds.isRestoreTarget(m) && desired.BeginsWithCopy(ds.cluster, m.Name)
	switch own := m.View.Status.History; {
	case at >= 0 && ds.lineage.ID != "" && !slices.ContainsFunc(chain[at:], forkedEarlier):
		// The chosen data is a prefix of the lost primary's data, which a standby knows under the lost primary's ID.
		fork.ID = ds.lineage.ID
	case at >= 0:
		// The chosen data continues a branch that the cluster had left, so the later histories are no ancestors.
		fork.Reloaded = fork.Reloaded || chain[at].Reloaded
		chain = chain[:at]
	case choice.Standing.Eligible() && choice.Standing != StandingBefore && len(chain) > 0:
		// The chosen instance has the lost primary's own history, so the chain only grows.
	case beganWithCopy && ds.restoreOf(m).Position.ID != "":
		from := ds.restoreOf(m).Position // the copy has a new ID, and the offsets of the original
		chain = []v1alpha1.Ancestor{{ID: from.ID, Through: from.Offset, Reloaded: true}}
	case own.SecondReplicationID != "" && own.SecondValidThrough >= 0:
		chain = []v1alpha1.Ancestor{{ID: own.SecondReplicationID, Through: own.SecondValidThrough, Reloaded: true}}
	default:
		chain = nil
	}
	return append(chain[max(0, len(chain)+1-mostAncestors):], fork)
}

// mayBeOld reports whether a choice may take the cluster back further than a failover does. Data from a volume or an
// archive can be of any age, unless the data reaches the watermark: the offset that the lost primary was seen to have synced.
func (ds dataSource) mayBeOld(m Member, choice *Choice) bool {
	if !choice.Standing.Eligible() || restoring(ds.status) || ds.status.Failover.Reason == v1alpha1.FailoverCutover {
		return true
	}
	if !restarted(m) && m.View.Status.CaughtUp {
		return false
	}
	old, _ := ds.obs.Member(ds.facts.oldPrimary().Name)
	mark := old.View.Watermark
	return knownOffset(old.View, ds.facts.oldPrimary().BootID) == nil || mark.History.ReplicationID != choice.History ||
		choice.Offset < mark.Offset
}
