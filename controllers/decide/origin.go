package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/lineage"
)

// A cluster that moves in follows a server outside, its origin. Elections are the same as
// ever, but their winner takes its data from the origin instead of writes. That ends with the
// election after the cutover, and is stored with it: whoever looks later finds an ordinary
// cluster.

// FailedCutover is a cutover that the origin or the primary refused. Writers go on at the
// origin.
type FailedCutover struct {
	At       time.Time
	Failures int // in a row
	Err      error
}

// MovesIn reports whether the cluster follows its origin.
func MovesIn(status *v1alpha1.LockstepClusterStatus) bool {
	return status.Bootstrap != nil && status.Bootstrap.Phase == v1alpha1.BootstrapFollowing
}

// toMoveIn reports whether the cluster is new and is to follow an origin from its first
// election on.
func (ds dataSource) toMoveIn() bool {
	return ds.epoch == 0 && ds.status.Bootstrap == nil && ds.originSpec() != nil
}

func (ds dataSource) originSpec() *v1alpha1.OriginSpec {
	if b := ds.cluster.Spec.Bootstrap; b != nil {
		return b.ReplicaOf
	}
	return nil
}

// originAddress is the origin as host:port.
func originAddress(o *v1alpha1.OriginSpec) string {
	return instance.Endpoint{Host: o.Host, Port: int(o.Port)}.Address()
}

// originWouldWipe reports whether an instance holds data of another cluster, which it would replace with the origin's
// if it became the primary.
func (ds dataSource) originWouldWipe(m Member) bool {
	st := m.View.Status
	return ds.facts.followsOrigin() && !ds.forsakesOrigin() && st != nil && hasContent(st) && differ(st.ClusterUID, ds.facts.provenUID())
}

// originLeft reports whether the committed primary has given its role up because it has
// everything from the origin.
func (ds dataSource) originLeft() bool {
	st := ds.primary.View.Status
	return ds.facts.followsOrigin() && st != nil && st.Origin != nil && st.Origin.Left && ds.facts.isPrimaryOfEpoch(st)
}

// originLinked reports whether the origin's stream flows into the primary.
func (ds dataSource) originLinked() bool {
	st := ds.primary.View.Status
	return st != nil && st.Upstream != nil && st.Upstream.State == instance.LinkConnected && st.Offset != nil
}

// originIsDown reports whether the primary is to follow an origin, and gets no stream from it.
func (ds dataSource) originIsDown() bool { return ds.facts.followsOrigin() && !ds.originLinked() }

// awaitsOrigin reports whether an instance must not follow the acting primary before the origin's stream flows: the primary has
// nothing to pass on, or the instance has data that the primary lacks, and that the origin may never send again.
func (ds dataSource) awaitsOrigin(m Member) bool {
	st, ps := m.View.Status, ds.primary.View.Status
	switch {
	case !ds.originIsDown():
		return false
	case ps.Offset == nil || isEmpty(ps) || (ps.Upstream != nil && ps.Upstream.State == instance.LinkSyncing):
		return true
	}
	return !ds.facts.follows(m) && hasContent(st) && (st.Offset == nil || !sharesHistory(ps, st))
}

// originLag is how many bytes of the origin's stream have not arrived; nil when it is not
// known.
func (ds dataSource) originLag() *int64 {
	st := ds.primary.View.Status
	if !ds.originLinked() || st.Origin == nil || st.Origin.Offset == nil {
		return nil
	}
	lag := max(0, *st.Origin.Offset-*st.Offset)
	return &lag
}

// cutoverMode is what the user asks for; empty when the cluster is to go on following.
func (ds dataSource) cutoverMode() instance.CutoverMode {
	switch wish, asked := ds.cluster.Annotations[v1alpha1.AnnotationCutover]; {
	case ds.facts.standsBy():
		return ds.promotionMode()
	case !ds.facts.movesIn():
		return ""
	case ds.originSpec() == nil:
		return instance.CutoverLeave
	case asked && wish == v1alpha1.CutoverWritersStopped:
		return instance.CutoverStopped
	case asked:
		return instance.CutoverStop
	}
	return ""
}

// obstacle is what keeps a migrating cluster from taking over the origin's writes.
type obstacle int

const (
	noObstacle obstacle = iota
	noFollower
	originNeedsAPerson
	resyncingFromOrigin
	originDisconnected
	lagUnmeasured
	wouldRefuseWrites
	originKeepsWriting
	settingsDiffer
	writingAOF
	primaryBehind
	replicaBehind
)

// cutoverObstacle returns the first one.
func (ds dataSource) cutoverObstacle(mode instance.CutoverMode) obstacle {
	st, lag := ds.primary.View.Status, ds.originLag()
	switch {
	case ds.status.Failover != nil || !ds.facts.primaryActs() || st.Upstream == nil:
		return noFollower
	case (ds.originRefusal() != "" || ds.originRefusesPassword()) && (st.Origin.Refusal != "" || ds.originLinked()):
		return originNeedsAPerson
	case ds.originIsFull():
		return originNeedsAPerson
	case st.Upstream.State == instance.LinkSyncing:
		return resyncingFromOrigin
	case !ds.originLinked():
		return originDisconnected
	case lag == nil:
		return lagUnmeasured
	case st.Refusal != nil:
		return wouldRefuseWrites
	case st.Origin.Obstacle != "" && mode != instance.CutoverStopped:
		return originKeepsWriting
	case st.Origin.Differences != "" && ds.cluster.Annotations[v1alpha1.AnnotationAcceptDifferences] != "true":
		return settingsDiffer
	case st.Origin.AwaitsLog:
		return writingAOF
	case *lag > catchUp:
		return primaryBehind
	}
	if _, straggles := ds.straggler(); straggles {
		return replicaBehind
	}
	return noObstacle
}

// followsNow reports whether the acting primary is to follow an origin, and has taken that order.
func (ds dataSource) followsNow() bool {
	origin, _ := Followed(ds.cluster)
	return origin != nil && ds.facts.primaryActs() && ds.primary.View.Status.Origin != nil
}

// originRefusal is the primary's own word on why it refuses the origin's history; empty when it does not.
func (ds dataSource) originRefusal() string {
	if !ds.followsNow() {
		return ""
	}
	origin := ds.primary.View.Status.Origin
	if origin.Standby.Diverged {
		return origin.Standby.Waits
	}
	return origin.Refusal
}

// originRefusesPassword reports whether the password in the spec's Secret is wrong.
func (ds dataSource) originRefusesPassword() bool {
	origin, _ := Followed(ds.cluster)
	return ds.followsNow() && ds.primary.View.Status.Origin.LoginRefused && origin.PasswordSecret != nil
}

// straggler names a replica for which a cutover would pause the origin's writers in vain: the primary waits
// for every instance that it has online, even for one whose node has vanished, until repl-timeout. The
// primary's offset must be known.
func (ds dataSource) straggler() (who string, is bool) {
	st := ds.primary.View.Status
	for i, r := range st.Replicas {
		superseded := slices.ContainsFunc(st.Replicas[i+1:], func(o instance.Replica) bool { return o.InstanceID == r.InstanceID })
		if r.InstanceID == "" || r.State != instance.FeedOnline || superseded {
			continue
		}
		// Either may hear it: one that only the operator cannot reach must not hold up the cutover for good.
		name, heard := r.Address, r.LastAckAgeMillis != nil && *r.LastAckAgeMillis < ds.silence.Milliseconds()
		for _, m := range ds.obs.Members {
			if m.View.Status != nil && m.View.Status.InstanceID == r.InstanceID {
				name, heard = m.Name, heard || m.heard()
			}
		}
		if !heard || r.AckedOffset == nil || *st.Offset-*r.AckedOffset > catchUp {
			return name, true
		}
	}
	return "", false
}

// migrationSubstitute is an instance to promote while the cluster moves in and nobody holds the
// history of the last primary. The origin has everything, so any will do; the one with the
// most data is likely to need no full copy. It is empty when none is in touch.
func (ds dataSource) migrationSubstitute(members []Member, epoch uint64) string {
	best, most := "", int64(-2)
	for _, m := range members {
		st := m.View.Status
		if !ds.facts.movesIn() || !m.heard() || !Obeys(st, epoch) || st.Stopping || Stalled(st, ds.silence) ||
			st.Loading != nil {
			continue
		}
		if !hasContent(st) && slices.ContainsFunc(members, ds.mayOutliveOrigin) {
			continue // it would take whatever the origin has by now, and pass that on to the other one
		}
		offset := int64(-1)
		if st.Offset != nil {
			offset = *st.Offset
		}
		if offset > most {
			best, most = m.Name, offset
		}
	}
	return best
}

// mayOutliveOrigin reports whether an instance may have data that the origin has lost. Nobody waits for the lost primary
// unless its link was last seen to be down; outlivedOrigin keeps its data when it returns.
func (ds dataSource) mayOutliveOrigin(m Member) bool {
	st := m.View.Status
	return st != nil && hasContent(st) && !knownEmpty(m) &&
		(m.Name != ds.facts.oldPrimary().Name || st.Upstream != nil && st.Upstream.State != instance.LinkConnected)
}

// outlivedOrigin reports whether an instance comes back with data that the origin has lost meanwhile: a substitute
// had nothing to lose, and has taken another history. One that follows already was there when that was judged.
func (ds dataSource) outlivedOrigin(m Member) bool {
	st, ps := m.View.Status, ds.primary.View.Status
	if !ds.facts.movesIn() || ds.originSpec() == nil || !ds.originLinked() || !hasContent(st) || st.Offset == nil || ds.facts.follows(m) {
		return false
	}
	id, own := st.History.ReplicationID, lineage.Copy{History: lineage.FromStream(st.History.Stream(), *st.Offset)}
	return id != ps.History.ReplicationID && id != ds.cluster.Spec.Bootstrap.DiscardHistory &&
		!lineage.Judge(own, lineage.FromStream(ps.History.Stream(), *ps.Offset)).MayGiveWay()
}

// originIsFull reports whether the primary holds its link back, because the origin has no room for a backlog.
func (ds dataSource) originIsFull() bool {
	origin, _ := Followed(ds.cluster)
	return ds.followsNow() && ds.primary.View.Status.Origin.SourceFull != "" && !origin.AllowFull
}
