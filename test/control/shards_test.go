package control

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/test/internal/shardload"
)

// shardsOf syncs each write, so that no acknowledged one may be lost with a pod.
func shardsOf(shards, instances int32) v1alpha1.LockstepShardSetSpec {
	spec := v1alpha1.LockstepShardSetSpec{Shards: shards, Template: v1alpha1.LockstepClusterSpec{Instances: instances}}
	spec.Template.Durability.Fsync = v1alpha1.FsyncAlways
	// A busy machine is no fault.
	spec.Template.Failover.DetectionTimeout.Duration, spec.Template.Failover.LeaseDuration.Duration = 3*time.Second, 3*time.Second
	return spec
}

// Of two shards, the first has lowKey and the second highKey.
const lowKey, highKey = "b", "a"

func (s *shardSet) put(value string, keys ...string) {
	s.t.Helper()
	app := s.client()
	for _, key := range keys {
		s.home.succeeds(app.Set(s.t.Context(), key, value, 0).Err())
	}
}

func (s *shardSet) mustHold(value string, keys ...string) {
	s.t.Helper()
	app := s.client()
	for _, key := range keys {
		if got, err := app.Get(s.t.Context(), key).Result(); got != value || err != nil && !errors.Is(err, redis.Nil) {
			s.t.Fatalf("%s is %.20q (%v), want %.20q", key, got, err, value)
		}
	}
}

func (s *shardSet) mustConsistOf(want ...string) {
	s.t.Helper()
	var names []string
	for _, c := range s.clusters() {
		names = append(names, c.Name)
	}
	if n := s.get().Status.CurrentShards; !slices.Equal(names, want) || int(n) != len(want) {
		s.t.Fatalf("the clusters are %v, and %d have slots; want %v", names, n, want)
	}
}

// valkey-io/valkey-operator#305
func TestASetScalesOutAndInWithTLSAndRestrictedUsers(t *testing.T) {
	t.Parallel()
	spec := shardsOf(2, 2)
	spec.Template.TLS = &v1alpha1.TLSSpec{}
	spec.Template.Users = []v1alpha1.UserSpec{{Name: "default", Rules: "~load:* +@read +@write +@connection -@dangerous +cluster|slots"}}
	s := newSet(t, spec)
	s.balanced()
	load := shardload.Start(t, s.options())
	s.scale(3)
	s.balanced()
	s.mustConsistOf("big-0", "big-1", "big-2")
	if err := s.client().ForEachShard(t.Context(), func(ctx context.Context, node *redis.Client) error { return node.Ping(ctx).Err() }); err != nil {
		t.Errorf("an announced name or its certificate does not work: %v", err)
	}
	s.scale(2)
	s.balanced()
	s.mustConsistOf("big-0", "big-1")
	load.Verify()
	load.MustHaveNoFailures()
}

// OT-CONTAINER-KIT/redis-operator#1164
func TestASetLosesAllPodsInTheMiddleOfAMove(t *testing.T) {
	t.Parallel()
	spec := shardsOf(1, 2)
	spec.Template.Durability.Mode = v1alpha1.DurabilityQuorum
	s := newSet(t, spec)
	s.balanced()
	load := shardload.Start(t, s.options())
	watcher, err := client.NewWithWatch(stage.api.Config, client.Options{Scheme: scheme()})
	s.home.succeeds(err)
	shardload.AwaitPhase(t, watcher, s.get(), shardset.Handing, func() { s.scale(2) })
	for _, pod := range s.home.kubelet.Pods() {
		s.home.succeeds(pod.Process.Kill())
	}
	s.home.succeeds(stage.client.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(s.home.namespace)))
	s.shard("big-0").healthyAfter(1)
	s.shard("big-1").healthyAfter(1)
	if loss := s.balanced().Status.LastLoss; loss != nil {
		t.Errorf("the set reports a loss: %+v", loss)
	}
	load.Verify()
}

func TestASetAdoptsARunningCluster(t *testing.T) {
	t.Parallel()
	spec := shardsOf(1, 1)
	spec.Template.TLS = &v1alpha1.TLSSpec{Plaintext: v1alpha1.PlaintextAccepted}
	c := newCluster(t, spec.Template)
	epoch, pods, password := c.ready().Status.Epoch, c.podsByUID(), c.password()
	old := c.clientOf("demo-1").Conn()
	mset := func() error { return old.MSet(t.Context(), lowKey, "kept", highKey, "kept").Err() }
	c.succeeds(mset())

	spec.Adopt, spec.CrossSlot, spec.Template.Instances = "demo", v1alpha1.CrossSlotCount, 2
	s := c.addSet("big", spec)
	s.says(v1alpha1.ConditionStalled, v1alpha1.ReasonCannotAdopt, v1alpha1.AnnotationAdoptBy+"=big")
	c.annotate(v1alpha1.AnnotationAdoptBy, "big")
	s.says(v1alpha1.ConditionStalled, v1alpha1.ReasonCannotAdopt, "differs from spec.template in instances")
	if o := c.get(); len(o.OwnerReferences)+len(o.Labels) > 0 {
		t.Fatalf("the cluster was changed before its adoption: %+v", o.ObjectMeta)
	}
	s.mergeSpec(`{"template": {"instances": 1}}`)
	s.eventually("adopted, while an old client goes on", func(set *v1alpha1.LockstepShardSet) bool {
		c.succeeds(mset())
		return set.Status.Phase == v1alpha1.PhaseHealthy
	})
	if !maps.Equal(pods, c.podsByUID()) || c.get().Status.Epoch != epoch || string(s.secret("-app", "password")) != password {
		t.Error("the adoption has changed a pod, the primary or the password")
	}

	s.mergeSpec(`{"crossSlot": "Refuse", "shards": 2}`)
	s.balanced()
	if err := mset(); !redis.HasErrorPrefix(err, "CROSSSLOT") {
		t.Errorf("MSET of two slots: %v", err)
	}
	s.mustHold("kept", lowKey, highKey)
}

func TestASetRefusesAMoveThatCannotFit(t *testing.T) {
	t.Parallel()
	spec := shardsOf(2, 1)
	spec.Template.Config = map[string]v1alpha1.DirectiveValue{"maxmemory": "32mb"}
	s := newSet(t, spec)
	before := s.balanced().Status.LastMove
	value := strings.Repeat("x", 1<<20)
	var keys []string
	for i := range 18 {
		keys = append(keys, fmt.Sprintf("{%s}%d", lowKey, i), fmt.Sprintf("{%s}%d", highKey, i))
	}
	s.put(value, keys...)
	s.mergeSpec(`{"template": {"config": {"timeout": 300}}}`) // its shards report anew
	s.balanced()
	s.scale(1)
	if set := s.says(v1alpha1.ConditionStalled, v1alpha1.ReasonDoesNotFit, "raise"); set.Status.LastMove != before {
		t.Error("a move was begun")
	}
	s.mergeSpec(`{"template": {"config": {"maxmemory": "128mb"}}}`)
	s.balanced()
	s.mustConsistOf("big-0")
	s.mustHold(value, keys...)
}

func TestASetThatIsFullScalesOutTwice(t *testing.T) {
	t.Parallel()
	spec := shardsOf(1, 1)
	spec.Template.Config = map[string]v1alpha1.DirectiveValue{"maxmemory": "32mb"}
	s := newSet(t, spec)
	s.balanced()
	value := strings.Repeat("x", 128<<10)
	var keys []string
	for _, shards := range []int32{2, 3} {
		for app := s.client(); len(keys) < 1000; {
			key := fmt.Sprint("key", len(keys))
			err := app.Set(t.Context(), key, value, 0).Err()
			if redis.IsOOMError(err) {
				break
			}
			s.home.succeeds(err)
			keys = append(keys, key)
		}
		s.says(v1alpha1.ConditionStalled, v1alpha1.ReasonShardStalled, "add shards")
		s.scale(shards)
		s.balanced()
	}
	s.mustHold(value, keys...)
}

func TestASetOutlivesAShardThatLosesAllVolumesTwice(t *testing.T) {
	t.Parallel()
	s := newSet(t, shardsOf(2, 1))
	s.balanced()
	for range 2 {
		s.put("kept", lowKey, highKey)
		app, before, epoch := s.client(), s.get().Status.LastMove, s.shard("big-1").get().Status.Epoch
		for _, kind := range []client.Object{&corev1.PersistentVolumeClaim{}, &corev1.Pod{}} {
			s.home.succeeds(stage.client.DeleteAllOf(t.Context(), kind, client.InNamespace(s.home.namespace), client.MatchingLabels{v1alpha1.LabelCluster: "big-1"}))
		}
		s.says(v1alpha1.ConditionStalled, v1alpha1.ReasonShardStalled, fmt.Sprint(v1alpha1.AnnotationStartEmpty, "=", epoch))
		s.shard("big-1").annotate(v1alpha1.AnnotationStartEmpty, fmt.Sprint(epoch))
		s.eventually("repaired, while the other shard serves", func(set *v1alpha1.LockstepShardSet) bool {
			s.home.succeeds(app.Get(t.Context(), lowKey).Err())
			return set.Status.LastMove > before && set.Status.Phase == v1alpha1.PhaseHealthy
		})
		s.says(v1alpha1.ConditionSlotsIntact, v1alpha1.ReasonSlotsLost, "slots 8192-16383 began empty")
		s.mustHold("", highKey)
		reply, err := say(s.home.kubelet.clientAddress("big-1-1"), string(s.secret("-app", "password")), "SET "+lowKey+" stray")
		if !strings.HasPrefix(reply, "-MOVED") {
			t.Fatalf("the emptied shard answers for the other's slot: %s (%v)", reply, err)
		}
	}
}

func TestASetKeepsItsDataThroughDeletions(t *testing.T) {
	t.Parallel()
	spec := shardsOf(2, 1)
	spec.Paused, spec.Template.Storage.WhenDeleted = true, v1alpha1.DeleteClaims
	s := newSet(t, spec)
	s.balanced()
	s.put("kept", lowKey, highKey)

	t.Log("a deleted shard is served and failed over until another has its slots")
	doomed, claim := s.shard("big-0"), &corev1.PersistentVolumeClaim{}
	s.home.succeeds(stage.client.Get(t.Context(), s.key("big-0-1-data"), claim))
	volume := claim.UID
	s.home.succeeds(stage.client.Delete(t.Context(), doomed.get(), client.PropagationPolicy(metav1.DeletePropagationForeground)))
	s.says(v1alpha1.ConditionReady, v1alpha1.ReasonPaused, "")
	s.home.succeeds(s.home.kubelet.signal("big-0-1", syscall.SIGKILL))
	doomed.eventually("a later epoch", func(o *v1alpha1.LockstepCluster) bool { return o.Status.Epoch > 1 })
	doomed.upToDate()
	s.mustHold("kept", lowKey)
	s.mergeSpec(`{"paused": false}`)
	s.balanced()
	s.mustConsistOf("big-1", "big-2")
	if err := stage.client.Get(t.Context(), s.key("big-0-1-data"), claim); !apierrors.IsNotFound(err) && claim.UID == volume {
		t.Errorf("its claim has stayed in spite of whenDeleted: %v", err)
	}

	t.Log("a set of the same name continues with the volumes")
	s.mergeSpec(`{"template": {"storage": {"whenDeleted": "Retain"}}}`)
	s.balanced()
	s.delete()
	s = s.home.addSet("big", shardsOf(2, 1))
	s.balanced()
	s.mustConsistOf("big-1", "big-2")
	s.mustHold("kept", lowKey, highKey)
}

func TestASetUpdatesShardByShard(t *testing.T) {
	t.Parallel()
	s := newSet(t, shardsOf(2, 1))
	s.balanced()
	s.put("kept", lowKey, highKey)

	t.Log("a mistake stops at the first shard, and does not hold up a change of users")
	s.mergeSpec(`{"template": {"config": {"maxmemory-polcy": "allkeys-lru"}, "users": [{"name": "default", "rules": "~* +@all -flushall"}]}}`)
	s.says(v1alpha1.ConditionStalled, v1alpha1.ReasonShardStalled, "shard big-")
	first, second := s.shard("big-0"), s.shard("big-1")
	if len(first.get().Spec.Config) == 0 { // a shard goes first if it is not settled, as while its backlog is being resized
		first, second = second, first
	}
	s.says(v1alpha1.ConditionStalled, v1alpha1.ReasonShardStalled, "shard "+first.get().Name)
	if spec := second.get().Spec; len(spec.Config) != 0 || len(spec.Users) != 1 {
		t.Fatalf("the second shard has the directives %v and the users %v", spec.Config, spec.Users)
	}

	s.mergeSpec(`{"template": {"config": {"maxmemory-polcy": null, "databases": 1}}}`)
	second.eventually("its turn", func(o *v1alpha1.LockstepCluster) bool { return len(o.Spec.Config) > 0 })
	if first := first.get(); first.Status.Epoch < 2 || first.Status.Phase != v1alpha1.PhaseHealthy {
		t.Fatalf("the second shard did not wait for the first: %s", inWords(first))
	}
	s.balanced()

	t.Log("hibernation takes all at once")
	s.mergeSpec(`{"template": {"hibernated": true}}`)
	s.eventually("hibernated", func(set *v1alpha1.LockstepShardSet) bool {
		return set.Status.Phase == v1alpha1.PhaseHibernated && len(s.home.podsByUID()) == 0
	})
	s.mergeSpec(`{"template": {"hibernated": false}}`)
	s.balanced()
	s.mustHold("kept", lowKey, highKey)
}
