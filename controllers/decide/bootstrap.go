package decide

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// BootstrapOutcome is the result of the search for a primary that has no known
// history to continue: in a new cluster, in one that was created again over its old
// volumes, or when every instance has lost its data.
type BootstrapOutcome string

const (
	BootstrapWaiting  BootstrapOutcome = "Waiting"  // an instance that may hold data has not been heard
	BootstrapEmpty    BootstrapOutcome = "Empty"    // no instance holds data: any will do
	BootstrapData     BootstrapOutcome = "Data"     // one holds everything that the others hold
	BootstrapDiverged BootstrapOutcome = "Diverged" // two hold data of which neither contains the other's
)

// Bootstrap is an outcome with its details.
type Bootstrap struct {
	Outcome BootstrapOutcome
	Name    string // the one to promote; of Empty and Data
	Message string // of Waiting and Diverged: which instances, and what to do
}

// bootstrap looks for an instance whose data contains that of all others. First it
// must have heard every instance, or know that it has no data: otherwise an empty
// instance could become the primary over one with data, and wipe it.
func bootstrap(members []Member, epoch uint64, fenced bool, silence time.Duration, now time.Time) Bootstrap {
	var heard []Member
	var waiting []string
	for _, m := range members {
		switch why := unreadyForBootstrap(m, epoch, fenced, silence, now); {
		case why == "":
			heard = append(heard, m)
		case !knownEmpty(m) && !m.Wanted:
			waiting = append(waiting, fmt.Sprintf("%s %s (its volume is left over from an earlier cluster: if you do not need that data, delete the volume claim and the pod of %s)", m.Name, why, m.Name))
		case !knownEmpty(m):
			waiting = append(waiting, m.Name+" "+why)
		}
	}
	if len(waiting) > 0 {
		return Bootstrap{Outcome: BootstrapWaiting, Message: "the first primary is elected once every instance that may hold data has answered: " + strings.Join(waiting, ", ")}
	}
	if len(heard) == 0 {
		return Bootstrap{Outcome: BootstrapWaiting, Message: "no instance is running yet"}
	}
	return mostComplete(heard)
}

// beginsWithCopy reports whether the cluster is new, and its first instance begins with the data that
// spec.bootstrap names.
func (s situation) beginsWithCopy() bool {
	return slices.ContainsFunc(s.obs.Members, func(m Member) bool { return desired.BeginsWithCopy(s.cluster, m.Name) })
}

// copyWouldBeLost refuses to begin with an older volume instead of the copy. The volume may have the same history as
// the copy, and more of it: just what a recovery was to leave out.
func (s situation) copyWouldBeLost(name string) Step {
	return Step{Kind: StepWait, Why: WhyHoldsData, Message: fmt.Sprintf(
		"the volume of %s holds data beyond what spec.bootstrap restores: to discard that data, delete the volume claim and the pod of %s; to keep it, create the cluster again without spec.bootstrap",
		name, name)}
}

// backupWouldBeLost says why not to begin, if volumes of an earlier cluster hold what was written after a backup on
// another volume. They contain the backup, so one of them would lead, and bring back what the restore was to undo.
func (s situation) backupWouldBeLost() string {
	heard := slices.DeleteFunc(slices.Clone(s.obs.Members), func(m Member) bool { return unreadyForBootstrap(m, 0, false, s.silence, s.now) != "" })
	for _, backup := range heard {
		var newer []string
		for _, m := range heard {
			if st, old := m.View.Status, backup.View.Status; (fromOutside(old) || hasContent(old) && differ(old.ClusterUID, st.ClusterUID)) && st.Epoch > 0 &&
				sharesHistory(st, old) && *st.Offset > *old.Offset {
				newer = append(newer, m.Name)
			}
		}
		if len(newer) > 0 {
			return fmt.Sprintf("the volume of %s holds a backup, and an earlier cluster has left newer data: delete the volume claims and the pods of %s to begin with the backup, or the claim and the pod of %s to keep the newer data",
				backup.Name, strings.Join(newer, ", "), backup.Name)
		}
	}
	return ""
}

func unreadyForBootstrap(m Member, epoch uint64, fenced bool, silence time.Duration, now time.Time) string {
	s := m.View.Status
	switch {
	case !m.View.Heard(now, silence):
		return "is unreachable"
	case s.Loading != nil || s.Offset == nil || s.Keys == nil:
		return "is loading"
	case Stalled(s, silence):
		return "is busy"
	case fenced && !fencedAt(m, epoch):
		return "is not fenced"
	}
	return ""
}

// knownEmpty reports whether an instance that is not heard cannot hold data.
func knownEmpty(m Member) bool {
	switch m.Claim {
	case ClaimMissing:
		return true
	case ClaimUnbound:
		return m.Pod.State != PodRunning // a pod that runs has a volume, whatever was last seen of its claim
	case ClaimEphemeral, ClaimNew:
		return m.Pod.State == PodMissing || m.Pod.State == PodPending
	}
	return false
}

// mostComplete finds the instance that contains all others.
func mostComplete(heard []Member) Bootstrap {
	best := heard[0]
	for _, m := range heard[1:] {
		if preferred(m, best) {
			best = m
		}
	}
	if isEmpty(best.View.Status) {
		return Bootstrap{Outcome: BootstrapEmpty, Name: best.Name}
	}
	for _, m := range heard {
		if !contains(best.View.Status, m.View.Status) {
			return Bootstrap{Outcome: BootstrapDiverged, Message: fmt.Sprintf(
				"%s and %s hold different data, and neither contains the other's: delete the volume claim and the pod of the instance whose data you do not need",
				best.Name, m.Name)}
		}
	}
	return Bootstrap{Outcome: BootstrapData, Name: best.Name}
}

// preferred reports whether a is a better guess than z for the one that contains
// all others. The guess is checked afterwards.
func preferred(a, z Member) bool {
	as, zs := a.View.Status, z.View.Status
	return cmp.Or(
		oneIf(!isEmpty(as))-oneIf(!isEmpty(zs)),
		oneIf(strictlyContains(as, zs))-oneIf(strictlyContains(zs, as)),
		cmp.Compare(as.Epoch, zs.Epoch),
		oneIf(as.Role == instance.RolePrimary)-oneIf(zs.Role == instance.RolePrimary),
		cmp.Compare(*as.Offset, *zs.Offset),
		oneIf(changesServedData(nil, z))-oneIf(changesServedData(nil, a)),
		cmp.Compare(z.Ordinal, a.Ordinal),
	) > 0
}

func isEmpty(s *instance.Status) bool { return *s.Offset == 0 && !hasContent(s) }

// hasContent reports whether an instance is known to hold anything that a full copy would replace.
func hasContent(s *instance.Status) bool { return s.Keys != nil && *s.Keys > 0 || s.Libraries > 0 }

func contentInWords(s *instance.Status) string {
	if s.Libraries > 0 {
		return fmt.Sprintf("%d keys and %d function libraries", *s.Keys, s.Libraries)
	}
	return fmt.Sprintf("%d keys", *s.Keys)
}

// contains reports whether a holds everything that z holds: z is empty, or its
// data is a part of a's history, or it has seen only epochs before a's.
//
// Only the epochs can compare two unrelated histories. An instance that missed an
// epoch was neither primary nor replica in it, so the cluster has moved on from its
// data. That says nothing about data that no cluster has had yet, such as a backup, and the
// epochs of two clusters say nothing about each other.
func contains(a, z *instance.Status) bool {
	return isEmpty(z) || sharesHistory(a, z) || a.Epoch > z.Epoch && !fromOutside(z) && !differ(a.ClusterUID, z.ClusterUID)
}

// fromOutside reports whether an instance holds data and has never had a part in any
// cluster: somebody has put the data on its volume.
func fromOutside(s *instance.Status) bool {
	return s.Epoch == 0 && hasContent(s)
}

// outsider reports whether an instance may hold data from outside the cluster: what it has is not known
// yet, or is such data.
func outsider(v View) bool {
	st := v.Status
	return st != nil && st.Epoch == 0 && (st.Keys == nil || st.Loading != nil || hasContent(st))
}

// MayLearnEpoch reports whether an instance may get a request that names the cluster's epoch, as all do that
// change anything. Once the cluster has data of its own, an outsider may not: its data would then look like that
// of a member which has missed something since, and a full copy would replace it.
func MayLearnEpoch(c *v1alpha1.LockstepCluster, obs Observation, name string, now time.Time) bool {
	m, _ := obs.Member(name)
	return newSituation(c, obs, now).mayLearnEpoch(m)
}

func (s situation) mayLearnEpoch(m Member) bool { return !s.keptOut(m) || s.holdsPartOfOurs(m) }

// keptOut reports whether an instance is an outsider to a cluster that has data of its own.
func (s situation) keptOut(m Member) bool {
	return HadPrimary(s.status) && outsider(m.View) && !s.hasRestored(m) && !s.restoredAnyway(m) && !s.electionKeepsAll()
}

// keptOutForItsData reports whether an instance that is kept out is in touch, and has loaded its data.
func (s situation) keptOutForItsData(m Member) bool {
	return s.keptOut(m) && m.View.Heard(s.now, s.silence) && m.View.Status.Keys != nil && m.View.Status.Loading == nil
}

// electionKeepsAll reports whether an election is under way whose winner will have all that any outsider holds, as when
// the volumes were lost and somebody has put a backup on a new one. Nobody could win it if the outsiders stayed out.
func (s situation) electionKeepsAll() bool {
	if !s.status.Failover.Electing() || s.followsOrigin() {
		return false
	}
	b := bootstrap(s.obs.Members, 0, false, s.silence, s.now)
	if b.Outcome != BootstrapData {
		return false
	}
	standing := func(m Member) Standing {
		st := m.View.Status
		if st == nil || st.Offset == nil {
			return StandingUnrelated // it is known to be empty
		}
		return s.lineage.standingOf(st.InstanceID, st.History, *st.Offset)
	}
	// The stored history comes first in an election, even before data that contains it.
	best, _ := s.obs.Member(b.Name)
	return best.Voter && standing(best).Eligible() ||
		!slices.ContainsFunc(s.obs.Members, func(m Member) bool { return standing(m) != StandingUnrelated })
}

// holdsPartOfOurs reports whether an outsider turns out to hold nothing but a part of the primary's data, so
// that it can simply go on from there. One that has taken the primary's name would be compared with itself.
func (s situation) holdsPartOfOurs(m Member) bool {
	st, primary := m.View.Status, s.primary.View.Status
	return st.Keys != nil && primary != nil && primary.InstanceID == s.status.PrimaryInstanceID && !needsFullCopy(st, primary)
}

func strictlyContains(a, z *instance.Status) bool {
	return contains(a, z) && !contains(z, a)
}

func sharesHistory(a, z *instance.Status) bool {
	return a.History.Stream().Relation(z.History.ReplicationID, *z.Offset).Belongs() && *z.Offset <= *a.Offset
}
