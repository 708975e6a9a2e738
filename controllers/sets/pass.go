package sets

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// errNotCarriedOut keeps the status that stores a decision from reporting its result already.
var errNotCarriedOut = errors.New("the decision has yet to be carried out")

// pass is one reconcile of one set.
type pass struct {
	*Controller
	memory   *memory
	set      *v1alpha1.LockstepShardSet // as it is stored; replaced, never changed
	state    shardset.State             // as it is stored
	own      shardset.Ownership         // which clusters and claims are the set's
	recovery *v1alpha1.SetRecovery      // for status.recovery
	shards   map[string]*shard          // the clusters that exist, by name
	template string                     // see desired.TemplateHash
	slotMap  instance.SlotMapRequest
	again    time.Duration
}

// problem is an error that a person has to mend. The condition Stalled shows it.
type problem struct{ reason, message string }

func (p *problem) Error() string { return p.message }

func problemf(reason, format string, args ...any) error {
	return &problem{reason, fmt.Sprintf(format, args...)}
}

// failed wraps the error of a request, if there is one. A refusal that will last becomes a problem.
func failed(what, name string, err error) error {
	switch {
	case err == nil:
		return nil
	case owned.Refused(err):
		return problemf(v1alpha1.ReasonObjectRefused, "the API server refuses to %s %s: %v", what, name, err)
	}
	return fmt.Errorf("%s %s: %w", what, name, err)
}

func notOwned(kind, name string) error {
	return problemf(v1alpha1.ReasonObjectNotOwned, "%s %s exists and does not belong to this set: remove it, or give the set another name", kind, name)
}

// run observes, decides, stores the decision, acts on it, and reports.
func (p *pass) run(ctx context.Context) error {
	if err := p.observe(ctx); err != nil {
		return err
	}
	if p.leftToOther() {
		p.forget(p.key(p.set.Name))
		return nil
	}
	if o := p.own.Obstacle; o != nil {
		p.lookIn(lookAtLeftovers)
		return p.report(ctx, shardset.Decision{State: p.state, Why: o.Why, Message: o.Message}, nil)
	}
	if p.own.NeedsPlan {
		if err := p.planRecovery(ctx); err != nil {
			return errors.Join(err, p.report(ctx, shardset.Decision{State: p.state, Why: shardset.WhyWaiting, Message: err.Error()}, err))
		}
	}
	p.spreadMap(ctx)
	placed := p.spreadPrimaries(ctx) // before a new shard is chosen for a move
	if apierrors.IsConflict(placed) {
		return placed
	}
	d, mistake := p.decide(ctx)
	if d.Changed {
		if err := p.report(ctx, d, errors.Join(mistake, errNotCarriedOut)); err != nil {
			return err
		}
	}
	p.schedule(d)
	// Moves come first, and no failure stops the rest: slots in doubt must not wait for a Service.
	err := errors.Join(mistake, p.advance(ctx, d), p.keepClusters(ctx, d), p.keepSeed(ctx), placed, p.dropAcceptedLoss(ctx, d))
	return errors.Join(err, p.report(ctx, d, err))
}

// decide returns a decision that is usable in spite of a mistake.
func (p *pass) decide(ctx context.Context) (d shardset.Decision, mistake error) {
	spec, mistake := p.spec()
	obs := p.observation()
	d = shardset.Decide(spec, p.state, obs, p.Now())
	if name := p.tooOldShard(); name != "" && d.Why == shardset.WhyPaused {
		d.Message = "no slots move and no shard is removed while " + name + " runs a server that is older than 0.8.0"
	}
	if !d.NeedsPlan {
		return d, mistake
	}
	if err := p.planBesideVolumes(ctx); err != nil {
		return d, errors.Join(mistake, withWayWithoutBackup(err, d))
	}
	spec.Backup, spec.Restored, spec.Archived = shardset.BackupSearched, p.own.Restored, p.archived()
	return shardset.Decide(spec, p.state, obs, p.Now()), mistake
}

// spec is usable in spite of a mistake.
func (p *pass) spec() (spec shardset.Spec, mistake error) {
	asked := &p.set.Spec
	spec = shardset.Spec{
		Namespace: p.set.Namespace, Name: p.set.Name, Shards: int(asked.Shards),
		Adopt: p.own.Adopt, Restored: p.own.Restored, Occupied: p.own.Occupied,
		FromArchives: p.recovery != nil && !p.recovery.BesideVolumes, Archived: p.archived(), Backup: p.backup(),
	}
	spec.Paused = asked.Paused || asked.Template.Paused || asked.Template.Hibernated || p.tooOldShard() != ""
	if asked.RedirectPeriod != nil {
		spec.RedirectFor = asked.RedirectPeriod.Duration
	}
	var err error
	if spec.AcceptLoss, err = slots.ParseSet(p.set.Annotations[v1alpha1.AnnotationAcceptLoss]); err != nil {
		mistake = problemf(v1alpha1.ReasonSpecInvalid, "annotation %s: %v", v1alpha1.AnnotationAcceptLoss, err)
	}
	return spec, mistake
}

// dropAcceptedLoss keeps the annotation from counting for a later loss.
func (p *pass) dropAcceptedLoss(ctx context.Context, d shardset.Decision) error {
	if _, there := p.set.Annotations[v1alpha1.AnnotationAcceptLoss]; !there || d.Why != shardset.WhyBalanced {
		return nil
	}
	next := p.set.DeepCopy()
	delete(next.Annotations, v1alpha1.AnnotationAcceptLoss)
	return failed("remove an annotation of", next.Name, p.Client.Patch(ctx, next, client.MergeFrom(p.set)))
}

// schedule covers the progress that triggers no event.
func (p *pass) schedule(d shardset.Decision) {
	switch {
	case d.Changed:
		p.lookIn(0)
	case p.set.Spec.Template.Hibernated:
	case d.Why == shardset.WhyMoving, d.Why == shardset.WhyAssigning:
		p.lookIn(followOffsets)
	case d.Why != shardset.WhyBalanced:
		p.lookIn(lookSoon)
	}
	if !d.Wake.IsZero() {
		p.lookIn(d.Wake.Sub(p.Now()))
	}
}

func (p *pass) lookIn(d time.Duration) { p.again = min(p.again, max(d, time.Millisecond)) }

func (p *pass) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: p.set.Namespace, Name: name}
}
