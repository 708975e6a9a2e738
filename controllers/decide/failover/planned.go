package failover

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

const (
	// handoverPause is how long a handover may hold back clients' writes.
	handoverPause = 500 * time.Millisecond
	// cutoverPause is how long a cutover may pause the writes at the origin.
	cutoverPause = time.Second
	// cutoverTimeout is how long the whole cutover may take, including the primary's checks of the origin before the
	// pause.
	cutoverTimeout = cutoverPause + 10*time.Second
)

// handover asks the primary to pause writes, let the replica step.Target catch up, and give up the primary role. On success, the
// primary's status shows that writes have stopped, and the next decision starts the election. A failure is kept in Memory,
// so that package decide can back off or give up.
func (d Driver) handover(step decide.Step) {
	target, _ := d.Obs.Member(step.Target)
	seen, m := d.primary().View.Status, d.Memory
	request := instance.HandoverRequest{
		Epoch: step.Epoch, BootID: seen.BootID, StatusSeq: seen.Seq,
		TargetInstanceID: target.View.Status.InstanceID, TimeoutMillis: handoverPause.Milliseconds(),
		// Three writes of the cluster's status follow the handover, and a slow API server must not turn them into errors.
		CatchUp: true, PatienceMillis: instance.MaxPatienceMillis,
		OnlyCatchUp: step.OnlyCatchUp, LastCopyMillis: d.lastCopyMillis(),
	}
	_, err := d.Order(d.Cluster.Status.Primary, request, handoverPause+RequestTimeout)
	if err == nil {
		m.failedHandover = nil
		m.acceptedHandover = &decide.PlannedMove{Epoch: step.Epoch, Target: step.Target, Reason: step.Reason, Since: step.Since}
		return
	}
	failed := &decide.FailedHandover{At: d.Host.Now(), Target: step.Target, Reason: step.Reason, Err: err}
	if last := m.failedHandover; last != nil && last.Target == step.Target && last.Reason == step.Reason {
		failed.Failures = last.Failures
	}
	m.failedHandover = failed
	if instance.CodeOf(err) == instance.CodeCatchingUp {
		return // the move makes progress, so this is no failure
	}
	failed.Failures++
	if failed.Failures == 1 {
		d.Host.HandoverFailed(step, err)
	}
}

// lastCopyMillis returns the grace period of the primary's pod if the primary's data ends with that pod, and otherwise 0.
func (d Driver) lastCopyMillis() int64 {
	if !d.dataGoesWithPod(d.Cluster.Status.Primary) {
		return 0
	}
	return d.primary().Pod.GracePeriod.Milliseconds()
}

// oldPrimaryHoldsClients reports whether the old primary has given up its role, and still runs. Its clients then wait for the
// successor, and get no error.
func (d Driver) oldPrimaryHoldsClients() bool {
	f := d.Cluster.Status.Failover
	if f == nil {
		return false
	}
	old, _ := d.Obs.Member(f.From)
	return old.View.Open() && old.View.Status.BootID == f.FromBootID && old.View.Status.Writes == instance.WritesFenced
}

// cutover ends a migration: the primary is asked to take the origin's last writes and to stop replicating. On success, the
// primary's status shows that the origin was left, and the next decision starts an election for a writable primary. A
// failed request is kept in Memory for package decide, and is not returned as an error. The request's Successor is the
// writers' Service, which takes the origin's place for clients.
func (d Driver) cutover(step decide.Step) error {
	// Clear the reason for the previous refusal. A client that waits for the outcome reads the remark once the cutover
	// annotation is gone, and would mistake the old refusal for the outcome of this attempt.
	if err := d.StoreRemark(""); err != nil {
		return err
	}
	seen, m := d.primary().View.Status, d.Memory
	request := instance.CutoverRequest{
		Epoch: step.Epoch, BootID: seen.BootID, StatusSeq: seen.Seq, Mode: step.Mode, TimeoutMillis: cutoverPause.Milliseconds(),
		Successor: instance.Endpoint{Host: desired.WriterHost(d.Cluster), Port: desired.ClientPort},
	}
	_, err := d.Order(d.Cluster.Status.Primary, request, cutoverTimeout)
	if err == nil {
		m.failedCutover = nil
		return nil
	}
	failed := &decide.FailedCutover{At: d.Host.Now(), Failures: 1, Err: err}
	if m.failedCutover != nil {
		failed.Failures += m.failedCutover.Failures
	}
	m.failedCutover = failed
	return nil
}

// StoreRemark stores the reason why the last cutover was refused in status.bootstrap.remark. An empty remark clears the
// field. StoreRemark does nothing unless the cluster is still migrating, that is, replicating from its origin.
func (d Driver) StoreRemark(remark string) error {
	if !decide.MovesIn(&d.Cluster.Status) || d.Cluster.Status.Bootstrap.Remark == remark {
		return nil
	}
	next := d.Cluster.DeepCopy()
	next.Status.Bootstrap.Remark = remark
	return d.store(next)
}

// ForgetCutover forgets the failed attempts at a cutover. The host calls ForgetCutover after answering the user's request,
// so that the next request starts without failures.
func (m *Memory) ForgetCutover() { m.failedCutover = nil }

// forgetEndedRequests forgets the failures of a switchover or a cutover that the user no longer requests, because the
// request was answered or withdrawn. Otherwise the old failures would count against the user's next request.
func (m *Memory) forgetEndedRequests(c *v1alpha1.LockstepCluster) {
	failed := m.failedHandover
	switchoverFailed := failed != nil && failed.Reason == v1alpha1.FailoverSwitchover
	if switchoverFailed && c.Annotations[v1alpha1.AnnotationSwitchover] != failed.Target {
		// The time of the failure stays, so that the next handover does not pause writes again at once.
		failed.Failures = 0
	}
	// A user requests a cutover with the annotation, or by removing spec.bootstrap.replicaOf.
	_, cutoverAnnotated := c.Annotations[v1alpha1.AnnotationCutover]
	specHasOrigin := c.Spec.Bootstrap != nil && c.Spec.Bootstrap.ReplicaOf != nil
	if !cutoverAnnotated && specHasOrigin {
		m.failedCutover = nil
	}
}
