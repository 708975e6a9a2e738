package controllers

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// store writes the status by compare-and-swap. Elections store their decisions with
// it before they act on them; the report uses it once at the end.
//
// An error in the rest of the status must not stop a decision. So if the API server
// refuses the status as invalid, because of a fault in the operator or a CRD of
// another version, store writes the decisions alone, and the condition Stalled, an
// event, a metric and the log report it.
func (p *pass) store(ctx context.Context, next *v1alpha1.LockstepCluster) error {
	err := p.write(ctx, next.DeepCopy())
	if err == nil {
		p.memory.refused = ""
	}
	if !apierrors.IsInvalid(err) {
		return err
	}
	p.noteRefusal(ctx, err)
	essence := p.withoutDescriptions(next)
	if equality.Semantic.DeepEqual(essence.Status, p.c.Status) {
		return nil // it was stored before
	}
	return p.write(ctx, essence)
}

func (p *pass) write(ctx context.Context, next *v1alpha1.LockstepCluster) error {
	if plan := p.c.MemoryPlan(); plan == v1alpha1.MemoryDense || p.c.Spec.MemoryPlan != "" {
		next.Status.MemoryPlan = plan // with the first write, after which the cluster is not new
	}
	sent := next.Status.DeepCopy()
	if err := p.Client.Status().Update(ctx, next); err != nil {
		return fmt.Errorf("write status: %w", err)
	}
	was := p.c.Status.Recovery
	p.c = next
	p.announceRecovery(was)
	p.memory.written, p.memory.uncertain = next.DeepCopy(), false
	return p.noteDropped(ctx, sent, &next.Status)
}

// storeStep stores a decision together with the conditions that follow from it, so
// that nobody reads "Ready" beside an election.
func (p *pass) storeStep(ctx context.Context, next *v1alpha1.LockstepCluster) error {
	decide.SetConditions(next, p.obs, decide.Decision{}, p.problems, p.observedAt())
	return p.store(ctx, next)
}

func (p *pass) noteRefusal(ctx context.Context, err error) {
	said := "the API server refuses what the operator reports, so parts of this status are old; update the CRD to the operator's version: " + shortened(err.Error())
	log.FromContext(ctx).Error(err, "the API server refuses the status")
	p.Metrics.refusedStatus(p.key)
	stalled := meta.FindStatusCondition(p.c.Status.Conditions, v1alpha1.ConditionStalled)
	if p.memory.refused == "" && (stalled == nil || stalled.Reason != v1alpha1.ReasonStatusRefused) {
		p.warn(v1alpha1.ReasonStatusRefused, "Report", "%s", said)
	}
	p.memory.refused = said
}

// withoutDescriptions is the stored status with the decisions and conditions of next:
// the descriptions of instances and of past changes of primary stay as they were.
func (p *pass) withoutDescriptions(next *v1alpha1.LockstepCluster) *v1alpha1.LockstepCluster {
	out := next.DeepCopy()
	was := p.c.Status.DeepCopy()
	out.Status.Members, out.Status.LastFailover = was.Members, was.LastFailover
	out.Status.LagBytes, out.Status.Version = was.LagBytes, was.Version
	out.Status.Window, out.Status.WindowBytes = was.Window, was.WindowBytes
	out.Status.DiskWindow, out.Status.DiskWindowBytes = was.DiskWindow, was.DiskWindowBytes
	decide.SetRefused(out, p.memory.refused)
	return out
}
