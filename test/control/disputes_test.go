package control

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig"
)

// hasWarned waits for a Warning event with a reason and a part of its message.
func (c *cluster) hasWarned(reason, text string) {
	c.t.Helper()
	c.eventually("the warning "+reason, func(*v1alpha1.LockstepCluster) bool {
		var events corev1.EventList
		c.succeeds(stage.client.List(c.t.Context(), &events, client.InNamespace(c.namespace)))
		for _, event := range events.Items {
			if event.Type == corev1.EventTypeWarning && event.Reason == reason && strings.Contains(event.Message, text) {
				return true
			}
		}
		return false
	})
}

func TestAnUpdateWaitsForTheAnswerAndADrainWarns(t *testing.T) {
	t.Parallel()
	spec := checked(t)
	spec.Instances = 2
	c := newCluster(t, spec)
	epoch := c.ready().Status.Epoch
	c.write("key", "right")
	c.mustHold("demo-2", "key", "right")
	c.diverge(c.clientOf("demo-2"), "SET", "key", "wrong")
	c.rewriteAOF("demo-2")
	c.verify("demo", 1, `db 0: "key"`)
	c.says(v1alpha1.ConditionStalled, v1alpha1.ReasonNoMajorityAgrees, "resync -n "+c.namespace+" demo demo-2")

	before := c.kubelet.clientAddress("demo-2")
	c.annotate(v1alpha1.AnnotationRestart, "now")
	// For a moment after the deletion, the status still counts the old pod as ready.
	c.eventually("the update has replaced the replica", func(*v1alpha1.LockstepCluster) bool {
		return c.kubelet.clientAddress("demo-2") != before
	})
	c.mustHold("demo-2", "key", "wrong")
	c.eventually("the new pod is ready", func(o *v1alpha1.LockstepCluster) bool { return o.Status.ReadyInstances == 2 })
	o := c.says(v1alpha1.ConditionRollingUpdate, v1alpha1.ReasonUpdateWaiting, "does not move the primary")
	if o.Status.Epoch != epoch {
		t.Fatalf("the update has moved the primary: %s", inWords(o))
	}

	t.Log("a drain cannot wait, and the advice follows the new roles")
	c.succeeds(stage.client.Delete(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "demo-1"}}))
	c.hasWarned("PrimaryChanged", "clients may see different values")
	c.says(v1alpha1.ConditionStalled, v1alpha1.ReasonNoMajorityAgrees, "switchover -n "+c.namespace+" demo demo-1")
	c.mustHold("demo-1", "key", "right")
}

func TestAnExcludedInstanceDoesNotLeadAClusterThatIsCreatedAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, habits{instances: 3})
	w.does(step{verb: create, name: "demo"}, step{verb: switchOver, name: "demo"})
	w.mergeSpec(`{"paused": true}`) // holds the repair up
	w.differ("demo-1")
	w.verify(w.store("demo"))
	w.says(consistent, v1alpha1.ReasonReplicaDiffers, "the data of demo-1 differed")
	w.does(step{verb: remove, name: "demo"}, step{verb: create, name: "demo"})
	w.says(consistent, v1alpha1.ReasonSameData, "")
	w.hasWarned("DataSetAside", "--set-aside demo-1")
	for key := range w.differences {
		if w.volumeHasWrong("demo-2", key) || w.volumeHasWrong("demo-3", key) {
			t.Errorf("the wrong value of %s has spread", key)
		}
	}
}

func TestTheArchiveWinsAgainstTheStaleVolumeOfAnEarlierStore(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		habits
		store step
		stale string
	}{
		"with Quorum": {habits{instances: 3, quorum: true, backup: true}, step{verb: create, name: "demo"}, "demo-2"},
		"in a set":    {habits{instances: 2, backup: true, oneManifest: true}, step{verb: create, name: setName, shards: 1}, "big-0-1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, tt.habits)
			w.does(tt.store, step{verb: fence, name: tt.stale})
			w.awaitArchivesHaveAllKeys()
			written := len(w.keys)
			w.does(step{verb: remove, name: tt.store.name}, step{verb: keepOnly, name: tt.stale}, tt.store)
			if tt.quorum {
				w.says(v1alpha1.ConditionStalled, v1alpha1.ReasonFailoverRefused, v1alpha1.AnnotationAcceptLoss+"=0")
				w.does(step{verb: followAdvice, name: tt.store.name})
			}
			w.mustServeAll(tt.store.name, written)
		})
	}
}

func (w *world) awaitArchivesHaveAllKeys() {
	w.t.Helper()
	rig.Until(w.t, "the archives have all keys", func() error {
		archived := w.keysInArchives()
		for key := range w.keys {
			if !archived[key] {
				return fmt.Errorf("%s is missing", key)
			}
		}
		return nil
	})
}

func TestASetNamesItsClaimThatAPlainClusterHasUsed(t *testing.T) {
	t.Parallel()
	w := newWorld(t, habits{instances: 1})
	again := step{verb: create, name: setName, shards: 2}
	w.does(again, step{verb: remove, name: setName}, step{verb: create, name: "big-0"})
	stray := w.store("big-0")
	if stray.stalled() == nil || meta.IsStatusConditionTrue(stray.conditions, v1alpha1.ConditionReady) {
		t.Errorf("a plain cluster on a shard's data says %+v", stray.conditions)
	}
	w.does(step{verb: remove, name: "big-0"}, again)
	if stalled := w.store(setName).stalled(); stalled != nil {
		t.Fatalf("the set does not take its claim back: %s", stalled.Message)
	}
	w.mustServeAll(setName, keysPerStep)
}
