package sets

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/growth"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

// keepClusters deletes, updates and creates the shards' LockstepClusters.
func (p *pass) keepClusters(ctx context.Context, d shardset.Decision) error {
	var failures []error
	for _, name := range d.Delete {
		delete(p.memory.checked, name)
		if s := p.shards[name]; s != nil {
			p.memory.reach.Forget(s.UID)
			failures = append(failures, p.release(ctx, s.LockstepCluster, slices.Contains(d.Discard, name)))
		}
	}
	if s := p.oldest(); s == nil && len(d.Create) == 0 || s != nil && p.candidate(s) {
		return errors.Join(failures...)
	}
	secrets := p.keepSecrets(ctx, len(d.Create) > 0)
	for _, s := range p.members {
		if slices.Contains(d.Delete, s.Name) {
			continue
		}
		if secrets == nil || s.ShardSet() != "" { // nobody joins without them
			failures = append(failures, p.update(ctx, s, s.Name == d.Update), p.expect(ctx, s, d.Expect))
		}
	}
	err := secrets
	for _, name := range d.Create {
		if err == nil {
			err = p.create(ctx, name)
		}
	}
	return errors.Join(append(failures, err)...)
}

func (p *pass) create(ctx context.Context, name string) error {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: p.set.Namespace, Name: name}}
	desired.ApplyTemplate(p.set, c)
	desired.JoinSet(p.set, c)
	p.restore(c)
	if p.Installation != "" {
		c.Annotations[v1alpha1.AnnotationCreatedBy] = p.Installation
	}
	err := p.Client.Create(ctx, c)
	if err == nil {
		p.note(name, "ShardCreated", "created shard %s", name)
	}
	if !apierrors.IsAlreadyExists(err) {
		return failed("create shard", name, err)
	}
	// The cache is behind. The next pass sees whose cluster that is: another installation may be creating the set's shards.
	return apierrors.NewConflict(v1alpha1.GroupVersion.WithResource("lockstepclusters").GroupResource(), name, err)
}

// checked are the versions of a set's spec and of a shard between which update has found nothing to do.
type checked struct {
	generation int64
	version    string
}

// update gives a shard what all have at all times, and the whole template if it is its turn.
func (p *pass) update(ctx context.Context, s *shard, turn bool) error {
	versions := checked{p.set.Generation, s.ResourceVersion}
	if !turn && p.memory.checked[s.Name] == versions {
		return nil
	}
	next := &v1alpha1.LockstepCluster{TypeMeta: s.TypeMeta, ObjectMeta: *s.ObjectMeta.DeepCopy(), Spec: *s.Spec.DeepCopy()}
	if turn {
		desired.ApplyTemplate(p.set, next)
	}
	if p.toAdopt(s.Name) && s.SlotFloor() == 0 {
		// Its server may yet refuse the slots. Until it has them, deleting the set must not delete the cluster.
		metav1.SetMetaDataLabel(&next.ObjectMeta, v1alpha1.LabelShardSet, p.set.Name)
		metav1.SetMetaDataAnnotation(&next.ObjectMeta, v1alpha1.AnnotationAdopting, "true")
	} else {
		desired.JoinSet(p.set, next)
		delete(next.Annotations, v1alpha1.AnnotationAdopting)
	}
	if equality.Semantic.DeepEqual(&next.ObjectMeta, &s.ObjectMeta) && equality.Semantic.DeepEqual(&next.Spec, &s.Spec) {
		p.memory.checked[s.Name] = versions
		return nil
	}
	if err := p.mayOwn(ctx, s.LockstepCluster); err != nil {
		return err
	}
	next.Status = *s.Status.DeepCopy()
	if err := p.patch(ctx, s.LockstepCluster, next); err != nil {
		return err
	}
	s.LockstepCluster = next
	if turn {
		p.note(s.Name, "ShardUpdated", "shard %s is being updated to the current spec.template", s.Name)
	}
	return nil
}

// expect tells the target of the next move how much data to grow for, and takes that back once the shard has room.
// Otherwise a shard gets its share of the data that the set's own annotation announces.
func (p *pass) expect(ctx context.Context, s *shard, e shardset.Expectation) error {
	const unit = 32 << 20 // so that writes do not change the annotation all the time
	want := growth.ShareOfExpectation(p.set.Annotations[v1alpha1.AnnotationExpectedData], int(p.set.Spec.Shards))
	if e.Shard == s.Name {
		want = fmt.Sprintf("%dMi", (e.Bytes/unit+1)*unit>>20)
	}
	if s.Annotations[v1alpha1.AnnotationExpectedData] == want {
		return nil
	}
	next := s.DeepCopy()
	metav1.SetMetaDataAnnotation(&next.ObjectMeta, v1alpha1.AnnotationExpectedData, want)
	if want == "" {
		delete(next.Annotations, v1alpha1.AnnotationExpectedData)
	}
	if err := p.patch(ctx, s.LockstepCluster, next); err != nil {
		return err
	}
	s.LockstepCluster = next
	return nil
}

// patch changes that version of a cluster on which the change was decided.
func (r *Controller) patch(ctx context.Context, was, next *v1alpha1.LockstepCluster) error {
	return failed("update shard", was.Name, r.Client.Patch(ctx, next, client.MergeFromWithOptions(was, client.MergeFromWithOptimisticLock{})))
}
