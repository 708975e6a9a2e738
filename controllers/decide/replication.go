package decide

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/history"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/internal/consistency"
)

// planReplication tells the instances to follow the acting primary, and keeps the
// terms of its lease and the sizes of the windows.
//
// It tells no instance to follow before the primary's own history is stored:
// otherwise an instance could hold a history that the next election does not know.
func (s situation) planReplication(d *Decision) {
	if !s.acting() || s.status.Failover != nil {
		return
	}
	s.planFollowers(d)
	s.planWindows(d)
	s.planVoters(d)
}

// planFollowers gives the orders that are due. Replicas that need a full copy take
// turns, because each copy costs its source processor time and network.
//
// A primary whose pod was deleted by force acts as long as its process is heard, but has
// no address that an order could name.
func (s situation) planFollowers(d *Decision) {
	if s.primary.Pod.IP == "" {
		return
	}
	if s.followsOrigin() && !s.originLinked() {
		return // it has nothing yet to pass on
	}
	free := max(1, int(s.cluster.Spec.Replication.MaxConcurrentFullResyncs)) - s.fullCopiesUnderWay()
	for _, m := range s.obs.Members {
		if !s.followable(m) || !s.mayLearnEpoch(m) || s.wouldWipe(m) {
			continue
		}
		order := FollowOrder{Name: m.Name, Request: s.followRequest(m), Full: needsFullCopy(m.View.Status, s.primary.View.Status)}
		switch {
		case order.Full && leaving(m):
			continue
		case s.follows(m) && sameOrder(m.View.Followed, order.Request):
			continue
		case s.follows(m):
			// It was told already, perhaps by another operator; the order only repeats the terms.
			order.Full = false
			if order.Request.RepairAfter != "" {
				order.Request.Source = s.copyFrom(m)
			}
		case order.Full && free <= 0:
			d.Withheld = append(d.Withheld, m.Name)
			continue
		case order.Full:
			free--
			order.Request.Source = s.copyFrom(m)
		}
		d.Follow = append(d.Follow, order)
	}
}

// copyFrom is FollowRequest.Source for an instance that takes a full copy.
func (s situation) copyFrom(to Member) *instance.Endpoint {
	if source, ok := s.copySource(to); ok {
		return new(clientEndpoint(source))
	}
	return nil
}

// smallCopy is the size of a snapshot, in bytes, that the primary's clients hardly notice.
const smallCopy = 64 << 20

// copySource returns a replica from which another instance takes its full copy, so that clients of
// the primary do not feel it; ok is false if it has to be the primary. The new replica then
// continues from the primary, which must still keep what was written during the copy. A source in its own
// zone comes first, even the primary: bytes between zones cost money.
func (s situation) copySource(to Member) (source Member, ok bool) {
	near := func(m Member) bool { return m.Pod.Zone == to.Pod.Zone }
	volume := s.primary.View.Status.Volume
	if volume == nil || volume.NextSnapshotBytes < smallCopy || s.backlogSufficient().Status != metav1.ConditionTrue {
		return Member{}, false
	}
	for _, m := range s.obs.Members {
		if m.Name != s.status.Primary && m.Name != to.Name && !leaving(m) && s.ready(m) && !needsFullCopy(m.View.Status, s.primary.View.Status) &&
			consistency.MayBeSource(s.status.Consistency, m.View.Status, m.Name, s.excluded(to)) && (!ok || (!near(source) && near(m))) {
			source, ok = m, true
		}
	}
	return source, ok && (near(source) || !near(s.primary))
}

// slowLinks describes the replicas that take the stream more slowly than it grows.
func (s situation) slowLinks() (all []string) {
	for _, m := range s.obs.Members {
		for _, l := range s.primary.View.Status.SlowLinks {
			if m.Wanted && m.View.Status != nil && m.View.Status.InstanceID == l.InstanceID {
				all = append(all, m.Name+" "+l.String())
			}
		}
	}
	return all
}

// followable reports whether an instance should get an order to follow. One that is
// about to end gets none, unless it was the primary: that one waits for the order before
// it saves, and sends its clients to the new primary.
func (s situation) followable(m Member) bool {
	return m.Name != s.status.Primary && m.Pod.IP != "" &&
		(!leaving(m) || m.View.Status != nil && m.View.Status.Role == instance.RolePrimary) &&
		m.View.Heard(s.now, s.silence) && m.View.Status.Epoch <= s.epoch && m.View.Status.Loading == nil
}

// wouldWipe reports whether an instance holds data from outside the cluster, which a full copy would
// replace. A volume with a backup can arrive when there is a primary already: bound late, or
// made for an instance that is added. Only a person knows whether that data is wanted.
func (s situation) wouldWipe(m Member) bool {
	st := m.View.Status
	return m.Name != s.status.Primary && s.acting() && m.View.Heard(s.now, s.silence) &&
		(fromOutside(st) || hasContent(st) && s.ofAnotherCluster(st) || s.outlivedOrigin(m)) && needsFullCopy(st, s.primary.View.Status)
}

// unwiped describes each instance that is not told to follow because of that.
func (s situation) unwiped() []string {
	var all []string
	for _, m := range s.obs.Members {
		if s.wouldWipe(m) {
			all = append(all, fmt.Sprintf("%s does not replicate from %s, because its volume holds %s that are not the cluster's: to discard that data, delete the volume claim and the pod of %s; "+
				"to keep it, create a new cluster with only that volume",
				m.Name, s.status.Primary, contentInWords(m.View.Status), m.Name))
		}
	}
	return all
}

// follows reports whether an instance follows the primary in this epoch, linked or
// not.
func (s situation) follows(m Member) bool {
	st := m.View.Status
	return st != nil && st.Role == instance.RoleReplica && st.RoleEpoch == s.epoch && st.Epoch == s.epoch &&
		st.Upstream != nil && followsAddress(st, s.primary)
}

func (s situation) followRequest(m Member) instance.FollowRequest {
	primary := clientEndpoint(s.primary)
	primary.Name = desired.AnnouncedHost(s.cluster, s.primary.Name)
	return instance.FollowRequest{
		Epoch:       s.epoch,
		ClusterUID:  s.ownUID(),
		BootID:      m.View.Status.BootID,
		StatusSeq:   m.View.Status.Seq,
		Primary:     primary,
		LeaseMillis: s.lease.Milliseconds(),
		Zone:        m.Pod.Zone,

		ReplicationID: s.status.ReplicationID,
		Ancestors:     Ancestors(s.status),
		RepairAfter:   consistency.RepairAfter(s.status, m.View.Status.InstanceID),
	}
}

// sameOrder reports whether an instance is known to have accepted an order that
// asks for the same.
func sameOrder(followed *instance.FollowRequest, want instance.FollowRequest) bool {
	return followed != nil && followed.Epoch == want.Epoch && followed.Primary == want.Primary && followed.LeaseMillis == want.LeaseMillis &&
		followed.RepairAfter == want.RepairAfter && (want.Zone == "" || followed.Zone == want.Zone)
}

// fullCopiesUnderWay counts the replicas that take a full copy, or have been told
// to follow and are about to find out that they need one.
func (s situation) fullCopiesUnderWay() int {
	n := 0
	for _, m := range s.obs.Members {
		if m.Name == s.status.Primary || !m.View.Heard(s.now, s.silence) || !s.follows(m) {
			continue
		}
		switch m.View.Status.Upstream.State {
		case instance.LinkSyncing:
			n++
		case instance.LinkConnecting, instance.LinkHandshake:
			n += oneIf(needsFullCopy(m.View.Status, s.primary.View.Status) && !resting(m.View.Status.Upstream))
		}
	}
	return n
}

// resting reports whether a replica pauses before its next attempt because full copies
// have failed: others take their turn meanwhile.
func resting(u *instance.Upstream) bool { return u.RetryMillis != nil && *u.RetryMillis > 1000 }

// needsFullCopy reports whether an instance cannot continue from the primary's
// window. Unknown counts as yes.
func needsFullCopy(replica, primary *instance.Status) bool {
	if replica.Offset == nil || primary.Offset == nil {
		return true
	}
	held := *replica.Offset
	if replica.Role == instance.RoleReplica && replica.RoleEpoch == primary.RoleEpoch && replica.History.ReplicationID == primary.History.ReplicationID {
		// It has all of this from this primary, whose status can be older than the replica's.
		held = min(held, *primary.Offset)
	}
	return !primary.History.Stream().Relation(replica.History.ReplicationID, held).Belongs() ||
		primary.Window.Kept(*primary.Offset).Reach(held) != history.Reaches
}

// WhyFull says in numbers why a replica cannot continue where it is.
func WhyFull(replica, primary Member) string {
	st, ps := replica.View.Status, primary.View.Status
	switch {
	case st == nil || st.Offset == nil:
		return "the replica does not know its offset"
	case ps == nil || ps.Offset == nil:
		return "the primary does not know its offset"
	}
	relation, kept := ps.History.Stream().Relation(st.History.ReplicationID, *st.Offset), ps.Window.Kept(*ps.Offset)
	switch {
	case relation == history.Foreign:
		return "the replica's data is of another replication history"
	case relation == history.Parted, kept.Reach(*st.Offset) == history.Ahead:
		return fmt.Sprintf("the replica has writes up to offset %d that %s does not have", *st.Offset, primary.Name)
	case kept.First > kept.End:
		return fmt.Sprintf("the replica is at offset %d, and the backlog of %s is still empty", *st.Offset, primary.Name)
	}
	return fmt.Sprintf("the replica is at offset %d, and the backlog of %s (%d bytes) begins at offset %d, so %d bytes are missing",
		*st.Offset, primary.Name, kept.End-kept.First+1, kept.First, max(0, kept.First-1-*st.Offset))
}

// linked reports whether an instance receives the stream of the primary.
func (s situation) linked(m Member) bool {
	return m.View.Heard(s.now, s.silence) && s.follows(m) && m.View.Status.Upstream.State == instance.LinkConnected
}

// ready reports whether an instance serves its role.
func (s situation) ready(m Member) bool {
	if m.Name == s.status.Primary {
		return s.acting() && m.View.Status.Writes != instance.WritesFenced
	}
	return s.linked(m) && m.View.Status.Offset != nil
}

// Serving are the instances that serve their role, and are neither about to end nor excluded, so that
// clients may be led to them.
func Serving(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) []string {
	s := newSituation(c, obs, now)
	var names []string
	for _, m := range obs.Members {
		if s.ready(m) && !leaving(m) && !s.excluded(m) {
			names = append(names, m.Name)
		}
	}
	return names
}

// Roles are the instances that have their part in the present epoch, each with its
// role as a value of v1alpha1.LabelRole.
func Roles(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) map[string]string {
	s := newSituation(c, obs, now)
	roles := map[string]string{}
	for _, m := range obs.Members {
		switch {
		case m.Name == c.Status.Primary && s.acting():
			roles[m.Name] = v1alpha1.RoleLabelPrimary
		case s.excluded(m):
			roles[m.Name] = v1alpha1.RoleLabelExcluded
		case s.follows(m):
			roles[m.Name] = v1alpha1.RoleLabelReplica
		}
	}
	return roles
}

// lagOf is how many bytes an instance is behind the primary, by their last
// statuses; nil when it is not known.
func (s situation) lagOf(m Member) *int64 {
	p, st := s.primary.View.Status, m.View.Status
	if p == nil || st == nil || p.Offset == nil || st.Offset == nil || !s.follows(m) {
		return nil
	}
	lag := max(0, *p.Offset-*st.Offset)
	return &lag
}

// planWindows finds windows that are not of the size that the spec asks for. All
// instances keep one of the same size, since each may be the next primary. The window of an outdated
// pod does not grow: its memory was divided for the old one, and the kernel would end all such pods at once.
// A server that takes directives while it runs gets the size with those.
func (s situation) planWindows(d *Decision) {
	want := desired.BacklogInMemory(s.cluster)
	for _, m := range s.obs.Members {
		if want == 0 || m.Pod.Live || !m.View.Heard(s.now, s.silence) || m.View.Status.Epoch != s.epoch {
			continue
		}
		if has := m.View.Status.Window.CapacityBytes; want < has || want > has && !m.Pod.Outdated {
			d.Resize = append(d.Resize, m.Name)
		}
	}
}

// lasts is how long an instance may be away and still continue from a window of so many bytes
// at the present write rate. known is false when it has not been measured;
// unlimited means that nothing is being written.
func lasts(st *instance.Status, bytes int64) (length time.Duration, unlimited, known bool) {
	if st == nil || st.Window.WriteBytesPerSecond == nil {
		return 0, false, false
	}
	rate := *st.Window.WriteBytesPerSecond
	if rate < 1 {
		return 0, true, true
	}
	seconds := float64(bytes) / rate
	const longest = 1000 * 24 * time.Hour // more is of no interest, and would overflow
	if seconds > longest.Seconds() {
		return longest, false, true
	}
	return time.Duration(seconds * float64(time.Second)), false, true
}
