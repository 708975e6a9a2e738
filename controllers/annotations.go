package controllers

import (
	"context"
	"errors"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// answerRequests removes the annotations whose requests are done or refused.
func (p *pass) answerRequests(ctx context.Context) error {
	var failures []error
	if why := p.Decision.RefuseResync; why != "" {
		failures = append(failures, p.refuseResync(ctx, why))
	}
	if answer := p.Decision.DropSwitchover; answer != nil {
		failures = append(failures, p.dropSwitchover(ctx, *answer))
	}
	if answer := p.Decision.DropCutover; answer != nil {
		failures = append(failures, p.dropCutover(ctx, *answer))
	}
	if p.Decision.DropAcceptedLoss {
		failures = append(failures, p.dropAcceptedLoss(ctx))
	}
	return errors.Join(failures...)
}

// dropAnnotation removes a request of the user from the cluster, unless that has changed: the annotation may hold
// the next request by now, and the rest of the pass would report on a spec that it has not looked at.
func (p *pass) dropAnnotation(ctx context.Context, name string) error {
	without := p.Cluster.DeepCopy()
	delete(without.Annotations, name)
	if err := p.Client.Patch(ctx, without, client.MergeFromWithOptions(p.Cluster, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("remove annotation %s: %w", name, err)
	}
	p.Cluster = without
	p.memory.status.Saw(without)
	return nil
}

// dropAcceptedLoss removes what a person has said about a primary that has come back since.
func (p *pass) dropAcceptedLoss(ctx context.Context) error {
	for _, name := range []string{v1alpha1.AnnotationAcceptLoss, v1alpha1.AnnotationPrimaryStopped, v1alpha1.AnnotationStartEmpty} {
		if _, present := p.Cluster.Annotations[name]; !present {
			continue
		}
		if err := p.dropAnnotation(ctx, name); err != nil {
			return err
		}
		p.Note("LossNotNeeded", "Failover",
			"%s is the primary and nothing was lost: the annotation %s is removed, so that it cannot apply to a later loss",
			p.Cluster.Status.Primary, name)
	}
	return nil
}

func (p *pass) dropSwitchover(ctx context.Context, answer decide.Answer) error {
	if err := p.dropAnnotation(ctx, v1alpha1.AnnotationSwitchover); err != nil {
		return err
	}
	last := p.Cluster.Status.LastFailover
	moved := last != nil && last.Reason == v1alpha1.FailoverSwitchover && last.Epoch == p.Cluster.Status.Epoch && p.memory.switched != last.Epoch
	switch {
	case !answer.Done:
		p.Warn("SwitchoverRefused", "Switchover", "%s", answer.Message)
	case moved:
		p.memory.switched = last.Epoch
		p.Note("SwitchoverDone", "Switchover", "%s", answer.Message)
	default:
		p.Note("SwitchoverNotNeeded", "Switchover", "%s already: nothing was moved", answer.Message)
	}
	return nil
}

// dropCutover removes the annotation that asked for a cutover, and says why. It stores a refusal
// first: without the annotation, no later pass would know that an answer is owed.
func (p *pass) dropCutover(ctx context.Context, answer decide.Answer) error {
	if err := p.driver(ctx).StoreRemark(answer.Message); err != nil {
		return err
	}
	if err := p.dropAnnotation(ctx, v1alpha1.AnnotationCutover); err != nil {
		return err
	}
	p.memory.failover.ForgetCutover()
	if answer.Done {
		p.Note("CutoverDone", "Cutover", "%s", answer.Message)
	} else {
		p.Warn("CutoverRefused", "Cutover", "%s", answer.Message)
	}
	return nil
}

func (p *pass) refuseResync(ctx context.Context, why string) error {
	if err := p.dropAnnotation(ctx, v1alpha1.AnnotationResync); err != nil {
		return err
	}
	p.Warn("ResyncRefused", "Resync", "%s", why)
	return nil
}

// answerResync ends the resync that the user has asked for, if it is that of an instance whose volume was just deleted.
func (p *pass) answerResync(ctx context.Context, instance string) error {
	if p.Cluster.Annotations[v1alpha1.AnnotationResync] != instance {
		return nil
	}
	p.NoteOf(instance, "ResyncStarted", "Resync", "%s restarts with an empty volume, and takes a full resync", instance)
	return p.dropAnnotation(ctx, v1alpha1.AnnotationResync)
}
