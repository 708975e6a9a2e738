package failover

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/liveness"
)

// maxStreamDelay is how old a streamed status is assumed to be, at most, on arrival. The bound also holds after the
// operator was suspended. The operator then reads all buffered statuses, and the last status is either recent or was made
// shortly before the stream ended.
const maxStreamDelay = 100 * time.Millisecond

// Contact is what an operator has heard of one instance. The zero value has heard nothing.
type Contact struct {
	// View is the part of the contact that decisions read.
	View decide.View
	// pod is the pod to which the operator connects.
	pod Pod
	// fenceEpoch is the epoch of the fence request that was tried at View.FenceTriedAt.
	fenceEpoch uint64
	// podUnheard is true while no status has come from the current pod. View.Status is then from an earlier pod, and may
	// describe another volume.
	podUnheard bool
	// podChangedAt is when the current pod was first seen, or was dialed anew for the sake of the succession.
	podChangedAt time.Time
	// peers are the UIDs of the cluster's other running pods. The list is kept only for a primary, and is nil until the
	// instance is first observed as the primary.
	peers []string
	// peerLeftAt is when a pod in peers was last found to run no longer, or else when peers was first filled.
	peerLeftAt time.Time
	// chosenBoot is the last process of the instance that the cluster's status has named as the primary.
	chosenBoot string
	succession succession
}

// Pod identifies the pod in which an instance runs. The zero value means that the instance has no pod.
type Pod struct{ UID, IP string }

// IP returns the address from which to stream the instance's statuses, or "" if the instance has no address.
func (c *Contact) IP() string { return c.pod.IP }

// ViewIn returns the view for a decision in the given epoch. A fence request of another epoch does not count as tried.
func (c *Contact) ViewIn(epoch uint64) decide.View {
	view := c.View
	if c.succession != inOrder {
		view = withoutProcess(view)
	}
	if c.fenceEpoch != epoch {
		view.FenceTriedAt = time.Time{}
	}
	return view
}

// SetPod records the instance's current pod, and reports whether the host must close its status stream: the pod has changed, or
// the stream may be that of a process before the primary's. listening says whether the host has a stream, or is dialing one.
//
// A force-deleted pod vanishes from the API server while its server still runs, and that server may still accept writes.
// So a missing pod does not count as a change while the stream is open, and View.Outlives keeps the address.
func (c *Contact) SetPod(pod Pod, listening bool, now time.Time) (redial bool) {
	serverOutlivesPod := pod == (Pod{}) && listening && c.View.Open()
	if serverOutlivesPod {
		c.View.Outlives, c.pod.UID = c.pod.IP, ""
		return false
	}
	redial = pod != c.pod
	if c.succession == mayPrecede {
		redial, c.succession = true, redialed
	}
	if redial {
		c.pod, c.podUnheard, c.podChangedAt = pod, true, now
		c.View.Failure, c.View.Outlives, c.View.NoNodeAt = "", "", time.Time{}
		if c.View.Open() {
			c.View.LostAt = now // the end of that stream will never be read
		}
	}
	if pod.IP != "" && c.View.TryingSince.IsZero() {
		c.View.TryingSince = now
	}
	return redial
}

// Stream records a status that has arrived on the instance's status stream, and marks the stream as open. The result is
// false, and nothing changes, if a newer status is known already.
func (c *Contact) Stream(st *instance.Status, now time.Time) bool {
	if !c.recordStatus(st, now.Add(-maxStreamDelay), now) {
		return false
	}
	c.View.LostAt = time.Time{}
	return true
}

// Answer records the instance's status that came with the answer to a request, which was sent at sentAt. The result is false, and
// nothing changes, if the status is outdated.
func (c *Contact) Answer(st *instance.Status, sentAt, now time.Time) bool {
	// Boot IDs have no order, so a late answer from the previous process would look like another restart. The answer may
	// be such a late one if the request was sent before the current process was first heard.
	fromOtherProcess := c.View.Status != nil && c.View.Status.BootID != st.BootID
	if fromOtherProcess && sentAt.Before(c.View.BootHeardAt) {
		return false
	}
	if sentAt.Before(c.podChangedAt) {
		return false // the request went to the previous pod
	}
	isNewest := c.recordStatus(st, sentAt, now)
	if sentAt.After(c.View.AskedAt) { // a status of the same process that is known already is even newer
		c.View.AskedAt = sentAt
	}
	return isNewest
}

// recordStatus puts an instance's status into the view, and reports whether the status was accepted. The server made the
// status at some time after madeAfter. A status with a lower sequence number than the known status of the same process is
// dropped: answers and the stream use separate connections, so statuses can arrive out of order.
func (c *Contact) recordStatus(st *instance.Status, madeAfter, now time.Time) bool {
	v := &c.View
	old := v.Status
	if old != nil && old.BootID == st.BootID && st.Seq < old.Seq {
		return false
	}
	if old == nil || old.BootID != st.BootID {
		// The status is from a new process. Keep the previous process's last status, from which an election learns what
		// data the instance had, and reset the fields that describe only one process.
		v.LastBoot, v.LastBootMadeAfter, v.LastBootPeakRate, v.BootHeardAt = old, v.MadeAfter, v.Peak.Highest(), now
		v.LastBootExit, v.AskedAt = v.Exit, time.Time{}
		v.Container, v.Followed, v.LeaseTold, v.SyncTold, v.LinkDown, v.Peak = "", nil, 0, decide.ToldSync{}, decide.LinkDown{}, decide.PeakRate{}
	}
	c.recordSuccession(st.BootID)
	if c.podUnheard {
		c.podUnheard, v.FenceTriedAt = false, time.Time{} // the new pod was never fenced, so a fence is due at once
	}
	// Update what the view derives from successive statuses: the peak write rate, the last break of the replication link,
	// the highest durable offset, and the progress of loading.
	v.NotePeak(st, now)
	v.NoteLink(st, now)
	v.NoteLog(st)
	v.NoteLoad(st, now)
	switch {
	case st.Refusal == nil:
		v.RefusesSince = time.Time{}
	case v.RefusesSince.IsZero():
		v.RefusesSince = now
	}
	v.Status, v.HeardAt, v.MadeAfter = st, now, madeAfter
	v.Exit, v.NoNodeAt, v.PodUID = decide.Exit{}, time.Time{}, c.pod.UID
	v.Severed, v.Closed, v.SaidGoodBye, v.Failure = false, false, false, ""
	return true
}

// Break records that the status stream has ended with err, or could not be opened. heard says whether the stream had
// delivered any status. The result tells the host to stop dialing: the server had outlived its pod, so the next process at
// that address belongs to another pod.
func (c *Contact) Break(err error, heard bool, now time.Time) (gone bool) {
	if !heard && !liveness.IsEvidence(err) {
		return false // the failure says nothing about the instance, as when the operator was short of CPU
	}
	v := &c.View
	v.Failure = instance.FailureOf(err)
	if v.Failure == "" {
		v.Failure = instance.FailureProtocol
	}
	if heard {
		v.LostAt, v.PortsClosedAt = now, time.Time{}
		v.Severed, v.Closed = instance.Severed(err), instance.KernelClosed(err)
		v.SaidGoodBye = v.Failure == instance.FailureEnded
	}
	gone = v.Outlives != ""
	v.Outlives = ""
	return gone
}

// RecordPortCheck records whether the instance's client port and API port both refuse connections. The host checks the
// ports after the instance's kernel has closed the status stream at lostAt, because closed ports confirm that the server
// has exited. The result is false, and nothing is recorded, if a status has arrived or the stream has broken again since
// lostAt.
func (c *Contact) RecordPortCheck(bothRefuse bool, lostAt, now time.Time) (current bool) {
	current = c.View.Closed && c.View.LostAt.Equal(lostAt)
	if current && bothRefuse {
		c.View.PortsClosedAt = now
	}
	return current
}

// Unanswered records that a status request to a suspected primary has failed, which confirms the loss of that primary. The
// host calls Unanswered only for an error that liveness.IsEvidence accepts. The failure confirms nothing if a status has
// arrived since the request was sent.
func (c *Contact) Unanswered(sentAt, now time.Time) {
	if !c.View.HeardAt.After(sentAt) {
		c.View.ConfirmedAt = now
	}
}

// TryFence records that a fence request with the given epoch is about to be sent. Package decide times the next attempt
// from this record.
func (c *Contact) TryFence(epoch uint64, now time.Time) {
	c.View.FenceTriedAt, c.fenceEpoch = now, epoch
}

// recordElection records when this operator first saw the stored election that replaces the instance as the primary of the
// given epoch. The operator that stored the election had stopped granting leases to the instance by then. An operator that
// is not the leader records the time too, in case of a takeover.
func (c *Contact) recordElection(epoch uint64, now time.Time) {
	if c.View.Replaced.Epoch != epoch {
		c.View.Replaced = decide.Replacement{Epoch: epoch, SeenAt: now}
	}
}

// recordPeers updates the list of the other running pods, and sets peerLeftAt if a pod has left the list. c is the contact
// with the primary, and name is the primary's name. A departed replica may have renewed the primary's lease until
// peerLeftAt: see Driver.addLeaseBounds.
func (c *Contact) recordPeers(name string, members []decide.Member, now time.Time) {
	running := make([]string, 0, len(members))
	for _, m := range members {
		if m.Name != name && m.Pod.State == decide.PodRunning {
			running = append(running, m.Pod.UID)
		}
	}
	firstObservation := c.peers == nil // a pod may have left just before, unseen by this operator
	peerLeft := slices.ContainsFunc(c.peers, func(uid string) bool { return !slices.Contains(running, uid) })
	if firstObservation || peerLeft {
		c.peerLeftAt = now
	}
	c.peers = running
}

// updateIfSameBoot applies change to the view, unless the server has restarted. boot is the boot ID of the process to
// which the change applies.
func (c *Contact) updateIfSameBoot(boot string, change func(*decide.View)) {
	if st := c.View.Status; st != nil && st.BootID == boot {
		change(&c.View)
	}
}
