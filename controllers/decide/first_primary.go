package decide

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// A cluster that is created again over its volumes has no status to go by, and still owes its users what a failover
// does: data that is known to be wrong does not lead, the archive is one more copy (best_copy.go), and mode Quorum asks
// before it may lose an acknowledged write. This file says what stands in for the status.

// firstElection reports whether no primary of this cluster has been chosen yet.
func (s situation) firstElection() bool { return s.old().Name == "" }

// mostCompleteVolume is bootstrap among the instances whose data may lead. It names an excluded one only if no other
// has data, or if a person has chosen it.
func (s situation) mostCompleteVolume(members []Member, epoch uint64, fenced bool) Bootstrap {
	ofAll := bootstrap(members, epoch, fenced, s.silence, s.now)
	if ofAll.Outcome == BootstrapWaiting || !slices.ContainsFunc(members, s.excluded) {
		return ofAll
	}
	if m, _ := s.obs.Member(s.pardoned()); s.excluded(m) && s.up(m) {
		return Bootstrap{Outcome: BootstrapData, Name: m.Name}
	}
	trusted := bootstrap(slices.DeleteFunc(slices.Clone(members), s.excluded), epoch, fenced, s.silence, s.now)
	if trusted.Outcome == BootstrapData || trusted.Outcome == BootstrapDiverged {
		return trusted
	}
	return ofAll
}

// chooseFirstPrimary continues the first election.
func (s situation) chooseFirstPrimary(f *v1alpha1.FailoverProgress) Step {
	if i := slices.IndexFunc(s.obs.Members, func(m Member) bool { return s.awaitsUID(m) && !knownEmpty(m) }); i >= 0 {
		return Step{Kind: StepWait, Why: WhyBootstrap, Message: s.obs.Members[i].Name + " has not marked its volume as belonging to this cluster yet"}
	}
	b := s.mostCompleteVolume(s.obs.Members, s.epoch, true)
	chosen, _ := s.obs.Member(b.Name)
	switch b.Outcome {
	case BootstrapWaiting:
		return Step{Kind: StepWait, Why: WhyBootstrap, Message: b.Message}
	case BootstrapDiverged:
		// Before the fence, their epochs may have told their data apart. And a restore knows what its archive continues.
		chosen, _ = s.obs.Member(f.Target)
		if i := slices.IndexFunc(s.obs.Members, func(m Member) bool { return s.restores(m) && s.hasRestored(m) }); i >= 0 {
			chosen = s.obs.Members[i]
		}
		if unreadyForBootstrap(chosen, s.epoch, true, s.silence, s.now) != "" {
			return Step{Kind: StepWait, Why: WhyDiverged, Message: b.Message}
		}
	default:
	}
	if s.excluded(chosen) && chosen.Name != s.pardoned() {
		return s.onlyWrongData(chosen)
	}
	if why := s.firstPrimaryMayLose(chosen); why != "" {
		return s.firstPrimaryWouldLose(why)
	}
	return s.commit(chosen.Name, "", EndedUnknown)
}

func (s situation) onlyWrongData(m Member) Step {
	return Step{Kind: StepWait, Why: WhyNoCandidate, Message: fmt.Sprintf(
		"only the volume of %s has data, and it %s. To do without that data, delete the volume claim and the pod of %[1]s%[3]s",
		m.Name, standingInWords[standingExcluded], s.wayWithExcluded())}
}

// leftByEarlierCluster reports whether an instance has started with what an earlier cluster has written to its volume.
// Such data can be of any age. That is no concern for data that a person has brought or has named in spec.bootstrap, or
// for a server that has run on without its cluster.
func (s situation) leftByEarlierCluster(m Member) bool {
	named := s.beginsWithCopy() && !desired.ResumesLatest(s.cluster)
	return s.up(m) && restarted(m) && m.View.Status.Offset != nil && !holdsNothing(m) && m.Volume.BeganEmpty && !named && !s.hasRestored(m)
}

// firstPrimaryMayLose is mayLose for the volumes of an earlier cluster, which is taken to have had this one's spec.
func (s situation) firstPrimaryMayLose(chosen Member) string {
	durability := s.cluster.Spec.Durability
	recreated := restoring(s.status) || slices.ContainsFunc(s.obs.Members, s.leftByEarlierCluster)
	if durability.Mode != v1alpha1.DurabilityQuorum || s.followsOrigin() || !recreated || s.lossAccepted(s.old()) {
		return ""
	}
	if s.hasRestored(chosen) {
		return "the volumes are stale, and " + chosen.Name + " has restored the backup, which lacks the last seconds"
	}
	promised := max(1, s.cluster.Spec.Instances/2)
	if durability.MinSyncReplicas != nil {
		promised = *durability.MinSyncReplicas
	}
	var missing []string
	for _, m := range s.obs.Members {
		switch st := m.View.Status; {
		case !m.Wanted:
		case s.excluded(m) && st != nil && st.Offset != nil && *st.Offset > *chosen.View.Status.Offset:
			missing = append(missing,
				fmt.Sprintf("%s has more data than %s, but %s", m.Name, chosen.Name, standingInWords[standingExcluded]))
		case knownEmpty(m) || holdsNothing(m) || s.hasRestored(m):
			missing = append(missing, m.Name+" has none of the earlier data")
		}
	}
	if len(missing) <= int(promised) {
		return ""
	}
	return fmt.Sprintf("an acknowledged write may be on only %d volumes, and %s", promised+1, strings.Join(missing, ", and "))
}

func (s situation) firstPrimaryWouldLose(why string) Step {
	way := "go on with the most complete copy"
	if s.heals() {
		way += ", which may be the backup"
	}
	return Step{Kind: StepWait, Why: WhyWouldLose, Until: s.now.Add(s.silence), Message: fmt.Sprintf(
		"the cluster begins with the volumes of an earlier one, and could lose writes that it had acknowledged: %s. "+
			"Bring the missing volumes back if you can. To %s: %s%s", why, way, s.acceptLossCommand(), s.wayWithExcluded())}
}
