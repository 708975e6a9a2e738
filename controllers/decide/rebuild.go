package decide

import (
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/lifecycle"
)

// A rebuilt replica loses its pod and its volume, and takes a full resync. That moves it to another storage class
// or zone, and cures whatever is wrong with its files.

// nextToRebuild is the replica to rebuild now; nil when there is none, or while its data may be needed.
func (s situation) nextToRebuild() *PodDeletion {
	if !s.acting() || s.status.Failover != nil || s.primary.View.Status.DiskError != "" || len(s.mistakesInTheWay()) > 0 {
		return nil
	}
	for _, m := range s.obs.Members {
		asked := m.Name == s.resyncTarget() && s.resyncRefusal() == ""
		moves := m.Wanted && m.Volume.Outdated && m.Claim.HasVolume() && m.Name != s.status.Primary && !s.wouldWipe(m) && !s.disputed()
		if m.Pod.UID == "" || m.Pod.Deleting || !asked && !moves {
			continue
		}
		// One that serves nobody need not wait for the others, which may be broken in the same way.
		if s.othersSuffice(m) || asked && !s.ready(m) && s.listenedTo(m) && !s.relinks(m) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteRebuilt}
		}
	}
	return nil
}

// othersSuffice reports whether all instances but one are ready, have caught up and keep their volumes.
func (s situation) othersSuffice(goes Member) bool {
	return len(s.awaitedInsteadOf(goes)) == 0 && !slices.ContainsFunc(s.obs.Members, func(m Member) bool {
		return m.Wanted && m.Name != goes.Name && (!s.ready(m) || leaving(m) || m.Claim != ClaimEphemeral && !m.Claim.HasVolume())
	})
}

func (s situation) resyncTarget() string { return s.cluster.Annotations[v1alpha1.AnnotationResync] }

// resyncRefusal says why the resync that the user has asked for cannot be done; empty when it can, now or later.
func (s situation) resyncRefusal() string {
	name := s.resyncTarget()
	switch m, _ := s.obs.Member(name); {
	case name == "":
		return ""
	case !m.Wanted:
		return fmt.Sprintf("there is no instance %q; the instances are %v", name, s.wanted())
	case name == s.old().Name:
		return name + " is the primary: switch over first"
	case s.intent(m) != lifecycle.Run:
		return name + " is fenced, or the cluster is hibernated or paused"
	case m.Volume.Bytes > 0 && !m.Volume.Replaceable:
		return fmt.Sprintf("the operator has not created the volume claim %s, and never deletes it: delete the claim and the pod yourself", desired.ClaimName(name))
	}
	return ""
}
