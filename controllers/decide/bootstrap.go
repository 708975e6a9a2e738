package decide

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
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

	reason waitReason // of Waiting and Diverged
}

// bootstrap looks for an instance whose data contains that of all others. First it
// must have heard every instance, or know that it has no data: otherwise an empty
// instance could become the primary over one with data, and wipe it.
func bootstrap(members []Member, epoch uint64, fenced bool, silence time.Duration) Bootstrap {
	var heard []Member
	var absent []absentInstance
	for _, m := range members {
		switch why := absenceOf(m, epoch, fenced, silence); {
		case why == present:
			heard = append(heard, m)
		case !knownEmpty(m):
			absent = append(absent, absentInstance{name: m.Name, why: why, leftOver: !m.Wanted})
		}
	}
	if len(absent) > 0 {
		return Bootstrap{Outcome: BootstrapWaiting, reason: waitAbsent{absent}}
	}
	if len(heard) == 0 {
		return Bootstrap{Outcome: BootstrapWaiting, reason: waitNoInstanceRuns{}}
	}
	return mostComplete(heard)
}

// wait is the step for the outcomes Waiting and Diverged.
func (b Bootstrap) wait() Step {
	if diverged, ok := b.reason.(waitDiverged); ok {
		return Step{Kind: StepWait, Why: WhyDiverged, Names: []string{diverged.one, diverged.other}, reason: diverged}
	}
	return Step{Kind: StepWait, Why: WhyBootstrap, reason: b.reason}
}

// beginsWithCopy reports whether the cluster is new, and its first instance begins with the data that
// spec.bootstrap names.
func (ds dataSource) beginsWithCopy() bool {
	return slices.ContainsFunc(ds.obs.Members, func(m Member) bool { return desired.BeginsWithCopy(ds.cluster, m.Name) })
}

// backupWouldBeLost says why not to begin, if volumes of an earlier cluster hold what was written after a backup on
// another volume. They contain the backup, so one of them would lead, and bring back what the restore was to undo.
func (ds dataSource) backupWouldBeLost() waitReason {
	heard := slices.DeleteFunc(slices.Clone(ds.obs.Members), func(m Member) bool {
		return absenceOf(m, 0, false, ds.silence) != present
	})
	for _, backup := range heard {
		var newer []string
		for _, m := range heard {
			if st, old := m.View.Status, backup.View.Status; (fromOutside(old) || hasContent(old) && differ(old.ClusterUID, st.ClusterUID)) && st.Epoch > 0 &&
				sharesHistory(st, old) && *st.Offset > *old.Offset {
				newer = append(newer, m.Name)
			}
		}
		if len(newer) > 0 {
			return waitNewerThanTheBackup{backup.Name, newer}
		}
	}
	return nil
}

// absenceOf says why an instance cannot take part in a bootstrap yet.
func absenceOf(m Member, epoch uint64, fenced bool, silence time.Duration) absence {
	s := m.View.Status
	switch {
	case !m.heard():
		return absentUnreachable
	case s.Loading != nil || s.Offset == nil || s.Keys == nil:
		return absentLoading
	case Stalled(s, silence):
		return absentBusy
	case fenced && !fencedAt(m, epoch):
		return absentUnfenced
	}
	return present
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
			return Bootstrap{Outcome: BootstrapDiverged, reason: waitDiverged{best.Name, m.Name}}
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
	ds := newDataSource(c, obs, now)
	m, _ := ds.obs.Member(name)
	return ds.mayLearnEpoch(m)
}

func (ds dataSource) mayLearnEpoch(m Member) bool { return !ds.isOutsider(m) || ds.holdsPartOfOurs(m) }

// isOutsider reports whether an instance is an outsider to a cluster that has data of its own.
func (ds dataSource) isOutsider(m Member) bool {
	return HadPrimary(ds.status) && outsider(m.View) && !ds.hasRestored(m) && !ds.restoredAnyway(m) && !ds.electionKeepsAll()
}

// isLoadedOutsider reports whether an outsider is in touch, and has loaded its data.
func (ds dataSource) isLoadedOutsider(m Member) bool {
	return ds.isOutsider(m) && m.heard() && m.View.Status.Keys != nil && m.View.Status.Loading == nil
}

// electionKeepsAll reports whether an election is under way whose winner will have all that any outsider holds, as when
// the volumes were lost and somebody has put a backup on a new one. Nobody could win it if the outsiders stayed out.
func (ds dataSource) electionKeepsAll() bool {
	if !ds.status.Failover.Electing() || ds.facts.followsOrigin() {
		return false
	}
	b := bootstrap(ds.obs.Members, 0, false, ds.silence)
	if b.Outcome != BootstrapData {
		return false
	}
	standing := func(m Member) Standing {
		st := m.View.Status
		if st == nil || st.Offset == nil {
			return StandingUnrelated // it is known to be empty
		}
		return ds.lineage.standingOf(st.InstanceID, st.History, *st.Offset)
	}
	// The stored history comes first in an election, even before data that contains it.
	best, _ := ds.obs.Member(b.Name)
	return best.Voter && standing(best).Eligible() ||
		!slices.ContainsFunc(ds.obs.Members, func(m Member) bool { return standing(m) != StandingUnrelated })
}

// holdsPartOfOurs reports whether an outsider turns out to hold nothing but a part of the primary's data, so
// that it can simply go on from there. One that has taken the primary's name would be compared with itself.
func (ds dataSource) holdsPartOfOurs(m Member) bool {
	st, primary := m.View.Status, ds.primary.View.Status
	return st.Keys != nil && primary != nil && primary.InstanceID == ds.status.PrimaryInstanceID && !needsFullCopy(st, primary)
}

func strictlyContains(a, z *instance.Status) bool {
	return contains(a, z) && !contains(z, a)
}

func sharesHistory(a, z *instance.Status) bool {
	return a.History.Stream().Relation(z.History.ReplicationID, *z.Offset).Belongs() && *z.Offset <= *a.Offset
}

// mostCompleteVolume is bootstrap among the instances whose data may lead. It names an excluded one only if no other
// has data, or if a person has chosen it.
func (ds dataSource) mostCompleteVolume(members []Member, epoch uint64, fenced bool) Bootstrap {
	ofAll := bootstrap(members, epoch, fenced, ds.silence)
	undecided := ofAll.Outcome == BootstrapWaiting || ofAll.Outcome == BootstrapDiverged
	if chosen, ok := ds.chosenByPerson(members, epoch, fenced); ok && undecided {
		return chosen
	}
	if ofAll.Outcome == BootstrapWaiting || !slices.ContainsFunc(members, ds.facts.excluded) {
		return ofAll
	}
	if m, _ := ds.obs.Member(ds.facts.pardoned()); ds.facts.excluded(m) && ds.facts.isUp(m) {
		return Bootstrap{Outcome: BootstrapData, Name: m.Name}
	}
	trusted := bootstrap(slices.DeleteFunc(slices.Clone(members), ds.facts.excluded), epoch, fenced, ds.silence)
	if trusted.Outcome == BootstrapData || trusted.Outcome == BootstrapDiverged {
		return trusted
	}
	return ofAll
}

// leftByEarlierCluster reports whether an instance has started with what an earlier cluster has written to its volume.
// Such data can be of any age. That is no concern for data that a person has brought or has named in spec.bootstrap, or
// for a server that has run on without its cluster.
func (ds dataSource) leftByEarlierCluster(m Member) bool {
	named := ds.beginsWithCopy() && !desired.ResumesLatest(ds.cluster)
	return ds.facts.isUp(m) && restarted(m) && m.View.Status.Offset != nil && !holdsNothing(m) && m.Volume.BeganEmpty && !named &&
		!ds.hasRestored(m)
}

// wouldWipe reports whether an instance holds data from outside the cluster, which a full copy would
// replace. A volume with a backup can arrive when there is a primary already: bound late, or
// made for an instance that is added. Only a person knows whether that data is wanted.
func (ds dataSource) wouldWipe(m Member) bool {
	st := m.View.Status
	return m.Name != ds.status.Primary && ds.facts.primaryActs() && m.heard() &&
		(fromOutside(st) || (hasContent(st) && ds.facts.ofAnotherCluster(st)) || ds.outlivedOrigin(m)) &&
		needsFullCopy(st, ds.primary.View.Status)
}
