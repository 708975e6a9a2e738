// Package status writes a cluster's status by compare-and-swap, and notices when the API server refuses or drops a
// part of it (crd.go). What the status says is decided by package decide, except for the stopgap in watchdog.go.
//
// A Memory belongs to its cluster's reconcile.
package status

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// Memory is what outlasts a reconcile. The zero value is ready for use.
type Memory struct {
	// written is the last version of the cluster that the API server has returned. A cache may be behind it.
	written *v1alpha1.LockstepCluster
	// refused is why the API server refused the last whole status; empty when it accepted it.
	refused string
	dropped droppedField
}

// Saw records a version of the cluster that the API server has returned.
func (m *Memory) Saw(c *v1alpha1.LockstepCluster) { m.written = c.DeepCopy() }

// Written reports whether this operator has written the cluster, or has tried to.
func (m *Memory) Written() bool { return m.written != nil }

// Newest is the cluster from the cache, or as it was last written if the cache does
// not show that yet.
func (m *Memory) Newest(cached *v1alpha1.LockstepCluster) *v1alpha1.LockstepCluster {
	written := m.written
	if written == nil || written.UID != cached.UID {
		return cached.DeepCopy()
	}
	order, err := resourceversion.CompareResourceVersion(cached.ResourceVersion, written.ResourceVersion)
	if err != nil || order >= 0 {
		return cached.DeepCopy()
	}
	return written.DeepCopy()
}

// Writer writes the status of one cluster, for one reconcile.
type Writer struct {
	*scope.Scope
	Memory *Memory
	// Refused is called for each status that the API server refuses as invalid.
	Refused func(client.ObjectKey)
}

// RecallProblems adds those that the last write has shown.
func (w Writer) RecallProblems() {
	for _, said := range []string{w.Memory.refused, w.Memory.dropped.said} {
		if said != "" {
			w.Problem(v1alpha1.ReasonStatusRefused, "%s", said)
		}
	}
}

// Store writes the status by compare-and-swap. Elections store their decisions with
// it before they act on them; the report uses it once at the end.
//
// An error in the rest of the status must not stop a decision. So if the API server
// refuses the status as invalid, because of a fault in the operator or a CRD of
// another version, Store writes the decisions alone, and the condition Stalled, an
// event, a metric and the log report it.
func (w Writer) Store(ctx context.Context, next *v1alpha1.LockstepCluster) error {
	err := w.write(ctx, next.DeepCopy())
	if err == nil {
		w.Memory.refused = ""
	}
	if !apierrors.IsInvalid(err) {
		return err
	}
	w.noteRefusal(ctx, err)
	essence := w.withoutDescriptions(next)
	if equality.Semantic.DeepEqual(essence.Status, w.Cluster.Status) {
		return nil // it was stored before
	}
	return w.write(ctx, essence)
}

func (w Writer) write(ctx context.Context, next *v1alpha1.LockstepCluster) error {
	if plan := w.Cluster.MemoryPlan(); plan == v1alpha1.MemoryDense || w.Cluster.Spec.MemoryPlan != "" {
		next.Status.MemoryPlan = plan // with the first write, after which the cluster is not new
	}
	sent := next.Status.DeepCopy()
	if err := w.Client.Status().Update(ctx, next); err != nil {
		return fmt.Errorf("write status: %w", err)
	}
	was := w.Cluster.Status.Recovery
	w.Cluster = next
	w.announceRecovery(was)
	w.Memory.Saw(next)
	return w.noteDropped(ctx, sent, &next.Status)
}

// StoreStep stores a decision together with the conditions that follow from it, so
// that nobody reads "Ready" beside an election.
func (w Writer) StoreStep(ctx context.Context, next *v1alpha1.LockstepCluster) error {
	decide.SetConditions(next, w.Obs, decide.Decision{}, w.Problems, w.Now())
	return w.Store(ctx, next)
}

func (w Writer) noteRefusal(ctx context.Context, err error) {
	said := "the API server rejects the status as invalid, so parts of it are outdated; update the CRD to the operator's version: " + scope.Shortened(err.Error())
	log.FromContext(ctx).Error(err, "the API server refuses the status")
	w.Refused(w.Key)
	stalled := meta.FindStatusCondition(w.Cluster.Status.Conditions, v1alpha1.ConditionStalled)
	if w.Memory.refused == "" && (stalled == nil || stalled.Reason != v1alpha1.ReasonStatusRefused) {
		w.Warn(v1alpha1.ReasonStatusRefused, "Report", "%s", said)
	}
	w.Memory.refused = said
}

// withoutDescriptions is the stored status with the decisions and conditions of next:
// the descriptions of instances and of past changes of primary stay as they were.
func (w Writer) withoutDescriptions(next *v1alpha1.LockstepCluster) *v1alpha1.LockstepCluster {
	out := next.DeepCopy()
	was := w.Cluster.Status.DeepCopy()
	out.Status.Members, out.Status.LastFailover = was.Members, was.LastFailover
	out.Status.LagBytes, out.Status.Version = was.LagBytes, was.Version
	out.Status.Window, out.Status.WindowBytes = was.Window, was.WindowBytes
	out.Status.DiskWindow, out.Status.DiskWindowBytes = was.DiskWindow, was.DiskWindowBytes
	decide.SetRefused(out, w.Memory.refused)
	return out
}
