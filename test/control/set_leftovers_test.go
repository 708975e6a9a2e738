package control

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig"
)

// These are life stories with fixed steps. They keep the rules of all stories, and also say how they have to end.

func (w *world) does(steps ...step) {
	w.t.Helper()
	for _, s := range steps {
		w.t.Log(s)
		w.take(s)
		w.succeeds(w.check())
	}
}

func (w *world) big() *shardSet { return &shardSet{w.t, setName, w.cluster} }

// mustServeAll fails unless a store serves every key that has not been given up.
func (w *world) mustServeAll(name string, atLeast int) {
	w.t.Helper()
	keys, err := w.servedBy(w.store(name))
	if err != nil || len(keys) != len(w.keys) || len(keys) < atLeast {
		w.t.Fatalf("%s serves %d of %d keys (%v), want all, and at least %d", name, len(keys), len(w.keys), err, atLeast)
	}
}

func TestAnAdoptionBesideTheClaimsOfAnEarlierSetLeavesTheClusterAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t, habits{instances: 1})
	w.does(step{verb: create, name: setName, shards: 1}, step{verb: remove, name: setName}, step{verb: create, name: "demo"},
		step{verb: adopt, name: setName, from: "demo", shards: 1}, step{verb: switchOver, name: "demo"})
	w.big().says(v1alpha1.ConditionStalled, v1alpha1.ReasonCannotAdopt, "pvc/big-0-1-data")
	if o := w.get(); len(o.OwnerReferences)+len(o.Labels) > 0 {
		t.Fatalf("the cluster was changed: %+v", o.ObjectMeta)
	}
	w.does(step{verb: followAdvice, name: setName})
	w.mustServeAll(setName, 3*keysPerStep)
}

func TestANewShardLeavesTheVolumesOfAnEarlierClusterAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t, habits{instances: 1})
	w.does(step{verb: create, name: "big-1"}, step{verb: remove, name: "big-1"})
	w.deleteClaims = true
	w.does(step{verb: create, name: setName, shards: 2})
	w.big().says(v1alpha1.ConditionStalled, v1alpha1.ReasonHoldsData, "pvc/big-1-1-data")

	t.Log("a claim without labels shows its keys only when a server has loaded them")
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: "big-1-1-data"}}
	w.patch(claim, `{"metadata": {"labels": {"`+v1alpha1.LabelCluster+`": null}}}`)
	w.big().says(v1alpha1.ConditionStalled, v1alpha1.ReasonHoldsData, "hold 12 keys")
	w.does(step{verb: followAdvice, name: setName})
	w.big().mustConsistOf("big-0", "big-2")

	t.Log("the keys outlast the set, whatever its whenDeleted says")
	w.does(step{verb: remove, name: setName}, step{verb: create, name: "big-1"})
	w.mustServeAll("big-1", 2*keysPerStep)
}

func TestASetRestoresWhatItsVolumesLack(t *testing.T) {
	t.Parallel()
	w := newWorld(t, habits{instances: 1, backup: true, oneManifest: true})
	rig.Program(t, "kubectl-lockstep")
	again := step{verb: create, name: setName, shards: 2}
	w.does(again)
	for _, lost := range []string{"big-1", "big-0"} {
		w.big().backUp("before-" + lost)
		written := len(w.keys)
		w.does(step{verb: remove, name: setName}, step{verb: loseCluster, name: lost}, again)
		w.mustServeAll(setName, written)
	}

	t.Log("a tool brings back all objects, and empty volumes")
	w.big().backUp("before-all")
	written, shards := len(w.keys), w.clusters()
	w.does(step{verb: remove, name: setName})
	w.loseVolumes(client.MatchingLabels{v1alpha1.LabelShardSet: setName})
	for _, c := range shards {
		c.ObjectMeta = metav1.ObjectMeta{Namespace: c.Namespace, Name: c.Name, Labels: c.Labels, Annotations: c.Annotations}
		c.Spec.Bootstrap, c.Spec.PasswordSecret = nil, nil
		w.succeeds(stage.client.Create(t.Context(), &c))
	}
	w.does(again)
	w.mustServeAll(setName, written)
}

func TestAShardThatNeverHadSlotsGivesItsQuotaBack(t *testing.T) {
	t.Parallel()
	w := newWorld(t, habits{instances: 1})
	w.does(step{verb: create, name: setName, shards: 2}, step{verb: limitPods})
	w.take(step{verb: scale, shards: 3, name: setName})
	w.big().says(v1alpha1.ConditionStalled, v1alpha1.ReasonObjectRefused, "quota")

	t.Log("the new shard takes the place of a serving pod")
	serving := w.big().shard("big-0")
	serving.mergeSpec(`{"fencedInstances": ["big-0-1"]}`)
	w.big().shard("big-2").eventually("a primary", func(c *v1alpha1.LockstepCluster) bool {
		w.updateQuota()
		return c.Status.Primary != ""
	})
	serving.mergeSpec(`{"fencedInstances": null}`)
	w.take(step{verb: scale, shards: 2, name: setName})
	w.big().eventually("healthy", func(set *v1alpha1.LockstepShardSet) bool {
		w.playKubernetes(w.look())
		return set.Status.Phase == v1alpha1.PhaseHealthy
	})
	w.mustServeAll(setName, keysPerStep)
}

func TestARemovedShardLeavesNoClaims(t *testing.T) {
	t.Parallel()
	w := newWorld(t, habits{instances: 1})
	w.does(step{verb: create, name: setName, shards: 2}, step{verb: scale, name: setName, shards: 1})
	for _, claim := range w.claims() {
		if strings.HasPrefix(claim.Name, "big-1-") && claim.Status.Phase == corev1.ClaimBound {
			t.Errorf("%s has stayed", claim.Name)
		}
	}
	w.mustServeAll(setName, 2*keysPerStep)
}
