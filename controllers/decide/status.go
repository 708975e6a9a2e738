package decide

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/human"
)

// Reported is the cluster with everything that was seen in its status and conditions.
// problems are those met while acting.
func Reported(c *v1alpha1.LockstepCluster, obs Observation, d Decision, problems []Problem, now time.Time) *v1alpha1.LockstepCluster {
	next := c.DeepCopy()
	newReport(c, obs, now).fillStatus(&next.Status, d)
	SetConditions(next, obs, d, problems, now)
	return next
}

// fillStatus sets what is observed. Decisions are not touched: they were stored
// when they were made.
func (rp report) fillStatus(st *v1alpha1.LockstepClusterStatus, d Decision) {
	st.ObservedGeneration = rp.cluster.Generation
	st.Selector = desired.Selector(rp.cluster)
	if st.LastFailover != nil {
		old, _ := rp.obs.Member(st.LastFailover.From)
		st.LastFailover = corrected(st.LastFailover, old)
	}
	if rp.facts.primaryActs() {
		st.StaleBelowOffset = staleToStore(st.StaleBelowOffset, rp.primary.View.Status.Recency)
	}
	st.EvictionsBlocked = redundancyOf(rp.facts).evictions().Blocked
	if redundancyOf(rp.facts).mayForgetMove() {
		st.Spreading = nil
	}
	st.Standby, st.Copies = rp.standbySeen(), 1
	if rp.facts.keepsQuorum() {
		st.Copies += st.SyncReplicas
	}
	rp.countEvictions(st.Recovery)
	if rp.facts.movesIn() {
		st.Bootstrap.Link, st.Bootstrap.LagBytes = "", rp.source.originLag()
		if u := rp.primary.View.Status; rp.facts.primaryActs() && u.Upstream != nil {
			st.Bootstrap.Link = string(u.Upstream.State)
		}
		if answer := d.DropCutover; answer != nil {
			st.Bootstrap.Remark = answer.Message
		} else if rp.source.cutoverMode() != "" {
			st.Bootstrap.Remark = "" // of the last one
		}
	}
	st.Instances, st.ReadyInstances = 0, rp.readyInstances()
	st.LagBytes, st.Members = nil, nil
	describePrimary(st, rp.primary.View.Status)
	for _, m := range rp.obs.Members {
		if m.Pod.State != PodMissing {
			st.Instances++
		}
		if !rp.upkeep.hasToRun(m) && m.Pod.State == PodMissing {
			continue
		}
		member := rp.member(m, d)
		if member.LagBytes != nil && (st.LagBytes == nil || *member.LagBytes > *st.LagBytes) {
			lag := *member.LagBytes
			st.LagBytes = &lag
		}
		st.Members = append(st.Members, member)
	}
}

// describePrimary sets the version and the windows; p is nil when the primary was never heard.
func describePrimary(st *v1alpha1.LockstepClusterStatus, p *instance.Status) {
	st.Version = ""
	st.Window, st.WindowBytes, st.DiskWindow, st.DiskWindowBytes = "", nil, "", nil
	if p == nil {
		return
	}
	memory := p.Window.CapacityBytes
	st.Version, st.Window, st.WindowBytes = p.Version, inWords(lasts(p, memory)), &memory
	if d := p.Window.Disk; d != nil {
		disk := max(d.Bytes, d.CapacityBytes)
		st.DiskWindow, st.DiskWindowBytes = inWords(lasts(p, disk)), &disk
	}
}

func (rp report) member(m Member, d Decision) v1alpha1.Member {
	member := v1alpha1.Member{Name: m.Name, Role: v1alpha1.MemberUnknown, Node: m.Pod.Node}
	member.State, member.Message = rp.stateOf(m, d)
	st := m.View.Status
	if st == nil {
		last := lastReported(rp.status, m.Name) // an operator that has just started has not heard of it
		member.InstanceID, member.SavedTail, member.SetAside = last.InstanceID, last.SavedTail, last.SetAside.DeepCopy()
		return member
	}
	if st.SavedTail != nil {
		member.SavedTail = st.SavedTail.File
	}
	if st.Copy != nil && st.Copy.SetAside.File != "" {
		kept := st.Copy.SetAside
		member.SetAside = &v1alpha1.SetAsideData{
			File: kept.File, Bytes: kept.Bytes, Time: metav1.Unix(kept.AtMillis/1000, 0), GaveWay: kept.GaveWay,
		}
	}
	epoch := int64(st.Epoch)
	member.InstanceID, member.Epoch = st.InstanceID, &epoch
	if !m.heard() {
		return member
	}
	switch st.Role {
	case instance.RolePrimary:
		member.Role = v1alpha1.MemberPrimary
	case instance.RoleReplica:
		member.Role = v1alpha1.MemberReplica
	case instance.RoleUnassigned:
		member.Role = v1alpha1.MemberUnassigned
	}
	member.ReplicationID, member.Offset = st.History.ReplicationID, st.Offset
	member.LagBytes, member.Window = rp.facts.lagOf(m), inWords(lasts(st, st.Window.CapacityBytes))
	return member
}

// SavedTail is the file with an instance's divergent writes that the status names; empty when it
// names none.
func SavedTail(status *v1alpha1.LockstepClusterStatus, instance string) string {
	return lastReported(status, instance).SavedTail
}

// lastReported is what the status says of an instance; zero when it says nothing.
func lastReported(status *v1alpha1.LockstepClusterStatus, instance string) v1alpha1.Member {
	for _, m := range status.Members {
		if m.Name == instance {
			return m
		}
	}
	return v1alpha1.Member{}
}

// inWords spells how long a window lasts; empty when that is not known.
func inWords(length time.Duration, unlimited, known bool) string {
	switch {
	case !known:
		return ""
	case unlimited:
		return "unlimited"
	}
	return human.Duration(length)
}

// stateOf returns an instance's state as a word, and what is wrong with it as a
// sentence.
func (rp report) stateOf(m Member, d Decision) (v1alpha1.MemberState, string) {
	st := m.View.Status
	heard := m.heard()
	switch {
	case m.Pod.State == PodMissing && rp.facts.mustStop(m):
		return v1alpha1.MemberStopped, ""
	case m.Pod.State == PodMissing:
		return v1alpha1.MemberMissing, "the instance has no pod"
	case m.Pod.State == PodEnded && m.Pod.Deleting && len(m.Pod.Finalizers) > 0:
		return v1alpha1.MemberTerminating, fmt.Sprintf("the pod has terminated, and cannot be replaced until these finalizers are removed from it: %s", strings.Join(m.Pod.Finalizers, ", "))
	case m.Pod.State == PodEnded && !m.Pod.Deleting:
		return v1alpha1.MemberFailed, "the pod has terminated, and is being replaced: " + m.Pod.End
	case m.Pod.Deleting:
		return v1alpha1.MemberTerminating, rp.heldBySilentNode(m)
	case m.Pod.Trouble != "" && !heard:
		return v1alpha1.MemberFailed, m.Pod.Trouble
	case m.Pod.Unschedulable != "":
		return v1alpha1.MemberPending, m.Pod.Unschedulable
	case m.Pod.State == PodPending:
		return v1alpha1.MemberPending, ""
	case !heard && st == nil && m.View.Failure == instance.FailureTLS:
		return v1alpha1.MemberUnreachable, "the TLS handshake with the operator fails: one side does not accept the other's certificate"
	case !heard && st == nil && rp.unanswered(m):
		return v1alpha1.MemberUnreachable, fmt.Sprintf(
			"port %d of %s (%s) does not answer the operator: "+
				"if its server runs, a network policy or a firewall is blocking the connection", desired.InstancePort, m.Name, m.Pod.IP)
	case !heard && (st == nil || m.View.Failure == instance.FailureRefused):
		return v1alpha1.MemberStarting, rp.startInWords(m)
	case !heard && m.Pod.NodeLost:
		return v1alpha1.MemberUnreachable, "its node " + m.Pod.Node + " is not ready"
	case !heard:
		return v1alpha1.MemberUnreachable, "the operator cannot reach the instance: " + string(m.View.Failure)
	case st.Loading != nil:
		return v1alpha1.MemberLoading, loadInWords(st.Loading)
	case Stalled(st, rp.silence):
		return v1alpha1.MemberBusy, fmt.Sprintf("one command has been running for more than %v", rp.silence)
	}
	return rp.roleState(m, d)
}

// loadInWords says how far a load has come. It counts in tenths, because each new text costs a write
// of the status.
func loadInWords(p *instance.Progress) string {
	if p.TotalBytes == nil || *p.TotalBytes <= 0 {
		return ""
	}
	return fmt.Sprintf("the server has loaded %d%% of its data", 10*(10*p.DoneBytes / *p.TotalBytes))
}

// unanswered reports whether an instance has never been heard for too long, and
// packets to it seem to get lost. A starting server refuses connections instead.
func (rp report) unanswered(m Member) bool {
	lost := m.View.Failure == instance.FailureTimeout || m.View.Failure == instance.FailureUnreachable || m.View.Failure == instance.FailureSilence
	return lost && !m.Pod.NodeLost && rp.facts.listenedLongEnough(m)
}

// startInWords says where to find out why a server does not answer yet; empty when it has
// not had much time. It may wait for the last process of its instance, which still has the
// data file.
func (rp report) startInWords(m Member) string {
	if m.Pod.State != PodRunning || !rp.facts.listenedLongEnough(m) {
		return ""
	}
	return fmt.Sprintf("the server is running, but does not answer yet; its log says what it waits for: kubectl logs -n %s %s",
		rp.cluster.Namespace, m.Name)
}

// heldBySilentNode says why a deleted pod does not go away, and what to do; empty when
// that is not known. Only the node itself could confirm that the pod has ended.
func (rp report) heldBySilentNode(m Member) string {
	if !m.Pod.Deleting || !m.Pod.NodeLost || m.heard() {
		return ""
	}
	return fmt.Sprintf("its node %s is unreachable, so Kubernetes cannot remove the pod; if you are sure that the machine is off, run: kubectl taint node %s %s", m.Pod.Node, m.Pod.Node, outOfService)
}

// outOfService is the taint by which a person vouches that a machine is off. Kubernetes
// then removes its pods and detaches their volumes.
const outOfService = "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute"

// roleState is stateOf for an instance that answers.
func (rp report) roleState(m Member, d Decision) (v1alpha1.MemberState, string) {
	st := m.View.Status
	switch {
	case slices.Contains(d.Withheld, m.Name):
		return v1alpha1.MemberWaiting, "queued for a full resync"
	case st.Role == instance.RoleUnassigned && m.Name != rp.status.Primary && rp.facts.primaryActs() && rp.source.awaitsOrigin(m):
		return v1alpha1.MemberWaiting, "it follows the primary once that receives the stream of the server outside the cluster"
	case st.Role == instance.RoleUnassigned:
		return v1alpha1.MemberWaiting, ""
	case st.Writes == instance.WritesFenced || st.Epoch > st.RoleEpoch:
		return v1alpha1.MemberFenced, diskInWords(st)
	case st.Role == instance.RolePrimary && st.Writes == instance.WritesLeaseExpired:
		return v1alpha1.MemberFenced, "the primary's lease has expired, so it refuses writes: it reaches neither a majority of the instances nor the operator"
	case st.Role == instance.RolePrimary && st.Refusal != nil:
		return v1alpha1.MemberReady, "the primary refuses writes: " + st.Refusal.Message
	case st.Role == instance.RolePrimary:
		return v1alpha1.MemberReady, diskInWords(st)
	case st.Divergence != nil && (st.Upstream == nil || st.Upstream.State != instance.LinkSyncing):
		return v1alpha1.MemberConnecting, st.Divergence.String()
	case st.Upstream == nil || st.Upstream.State == instance.LinkNone:
		return v1alpha1.MemberConnecting, ""
	case st.Upstream.State == instance.LinkSyncing:
		return v1alpha1.MemberSyncing, transferInWords(st.Upstream.Transfer)
	case st.Upstream.State != instance.LinkConnected:
		return v1alpha1.MemberConnecting, st.Upstream.LastError
	case rp.facts.excluded(m):
		return v1alpha1.MemberExcluded, "its data differs from that of the primary and a majority; the condition ReplicasConsistent says more"
	}
	return v1alpha1.MemberReady, diskInWords(st)
}

func transferInWords(t *instance.Progress) string {
	if t == nil || t.TotalBytes == nil {
		return "a full resync is in progress"
	}
	// Rounded, so that the status is not written for every chunk.
	tenths := 0
	if *t.TotalBytes > 0 {
		tenths = int(10 * t.DoneBytes / *t.TotalBytes)
	}
	return fmt.Sprintf("a full resync is in progress: %d%% of %s", 10*tenths, human.Bytes(*t.TotalBytes))
}
