package failover

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

const (
	// handoverPause is how long a handover may hold back clients' writes.
	handoverPause = 500 * time.Millisecond
	// cutoverPause is how long a cutover may have the origin's writers wait.
	cutoverPause = time.Second
	// cutoverTimeout is how long the whole cutover may take, with the questions before the pause.
	cutoverTimeout = cutoverPause + 10*time.Second
)

// handover asks the primary to hand over. Afterwards its status says that it takes no more writes, which leads to
// the election.
func (d Driver) handover(step decide.Step) {
	target, _ := d.Obs.Member(step.Target)
	seen, m := d.primary().View.Status, d.Memory
	request := instance.HandoverRequest{
		Epoch: step.Epoch, BootID: seen.BootID, StatusSeq: seen.Seq,
		TargetInstanceID: target.View.Status.InstanceID, TimeoutMillis: handoverPause.Milliseconds(),
	}
	_, err := d.Order(d.Cluster.Status.Primary, request, handoverPause+RequestTimeout)
	if err == nil {
		m.handover = nil
		m.yielded = &decide.PlannedMove{Epoch: step.Epoch, Target: step.Target, Reason: step.Reason, Since: step.Since}
		return
	}
	failed := &decide.FailedHandover{At: d.Host.Now(), Target: step.Target, Reason: step.Reason, Failures: 1, Err: err}
	if last := m.handover; last != nil && last.Target == step.Target && last.Reason == step.Reason {
		failed.Failures += last.Failures
	}
	m.handover = failed
	if failed.Failures == 1 {
		d.Host.HandoverFailed(step, err)
	}
}

// cutover asks the primary to leave the origin. Afterwards its status says that it has, which leads to the election.
func (d Driver) cutover(step decide.Step) error {
	// Whoever waits for the outcome would take the last refusal for it if the annotation were removed meanwhile.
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
		m.cutover = nil
		return nil
	}
	failed := &decide.FailedCutover{At: d.Host.Now(), Failures: 1, Err: err}
	if m.cutover != nil {
		failed.Failures += m.cutover.Failures
	}
	m.cutover = failed
	return nil
}

// StoreRemark stores why the last cutover was refused, while the cluster still migrates.
func (d Driver) StoreRemark(remark string) error {
	if !decide.MovesIn(&d.Cluster.Status) || d.Cluster.Status.Bootstrap.Remark == remark {
		return nil
	}
	next := d.Cluster.DeepCopy()
	next.Status.Bootstrap.Remark = remark
	return d.store(next)
}

// ForgetCutover is for a cutover whose request has been answered.
func (m *Memory) ForgetCutover() { m.cutover = nil }

// forgetEndedRequests keeps the failures of a switchover or a cutover that was answered or taken back from
// becoming the answer to the next one.
func (m *Memory) forgetEndedRequests(c *v1alpha1.LockstepCluster) {
	if f := m.handover; f != nil && f.Reason == v1alpha1.FailoverSwitchover && c.Annotations[v1alpha1.AnnotationSwitchover] != f.Target {
		f.Failures = 0 // its time stays, because writes must not wait again at once
	}
	_, asked := c.Annotations[v1alpha1.AnnotationCutover]
	// Removing spec.bootstrap asks for a cutover, too.
	if b := c.Spec.Bootstrap; !asked && b != nil && b.ReplicaOf != nil {
		m.cutover = nil
	}
}
