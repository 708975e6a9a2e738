package decide

import (
	"slices"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/internal/lineage"
)

// mostAncestors is how many changes of primary a standby may miss and still follow without a person.
const mostAncestors = 32

// Ancestors is status.ancestors as instances are told it.
func Ancestors(status *v1alpha1.LockstepClusterStatus) string {
	all := make([]lineage.Ancestor, len(status.Ancestors))
	for i, a := range status.Ancestors {
		all[i] = lineage.Ancestor(a)
	}
	return lineage.FormatAncestors(all)
}

// ancestorsAfter are those of the history that a chosen instance is going to begin.
func (ds dataSource) ancestorsAfter(choice *Choice) []v1alpha1.Ancestor {
	m, _ := ds.obs.Member(choice.Name)
	if ds.facts.followsOrigin() || m.View.Status == nil {
		return nil // the origin begins the histories
	}
	fork := v1alpha1.Ancestor{ID: choice.History, Through: choice.Offset, Reloaded: ds.mayBeOld(m, choice)}
	chain := slices.Clone(ds.status.Ancestors)
	at := slices.IndexFunc(chain, func(a v1alpha1.Ancestor) bool { return a.ID == fork.ID })
	switch own := m.View.Status.History; {
	case at >= 0 && ds.lineage.ID != "" && !slices.ContainsFunc(chain[at:], func(a v1alpha1.Ancestor) bool {
		return a.Through < fork.Through
	}):
		fork.ID = ds.lineage.ID // its data is a prefix of the lost primary's, under whose ID a standby has it
	case at >= 0: // it goes on from a branch that the cluster had left
		fork.Reloaded = fork.Reloaded || chain[at].Reloaded
		chain = chain[:at]
	case choice.Standing.Eligible() && choice.Standing != StandingBefore && len(chain) > 0:
		// It has the lost primary's own history, so the chain just grows.
	case ds.hasRestored(m) && !ds.isRestoreTarget(m) && desired.BeginsWithCopy(ds.cluster, m.Name) && ds.restoreOf(m).Position.ID != "":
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
// archive can be of any age, unless it reaches what the lost primary was seen to have synced.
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
