package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/archive/storetest"
	"github.com/lockstep-db/lockstep/test/internal/usercert"
)

// These tests meet Kubernetes' own garbage collector, claim protection and quotas. test/control has more such cases.

const (
	leftoversTarget = "test-nodes"
	someKeys        = 1000
)

// setIn returns a set named big that has yet to be created, in a namespace of its own.
func setIn(t *testing.T, namespace string) *shardSet {
	t.Helper()
	needPlugin(t, leftoversTarget)
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "e2e-" + namespace}}
	s := &shardSet{t, &cluster{t: t, name: "big", namespace: ns.Name}}
	s.must(kube.Create(t.Context(), ns))
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(strings.Join(s.seed.events(""), "\n"))
		}
		removeNamespace(t, ns)
	})
	return s
}

func smallShards(shards int32) v1alpha1.LockstepShardSetSpec {
	return v1alpha1.LockstepShardSetSpec{Shards: shards, Template: v1alpha1.LockstepClusterSpec{Instances: 1}, RedirectPeriod: &metav1.Duration{Duration: time.Second}}
}

func oneInstance(lc *v1alpha1.LockstepCluster) { lc.Spec.Instances = 1 }

func (s *shardSet) create(spec v1alpha1.LockstepShardSetSpec) {
	s.t.Helper()
	s.must(kube.Create(s.t.Context(), &v1alpha1.LockstepShardSet{ObjectMeta: metav1.ObjectMeta{Namespace: s.seed.namespace, Name: s.seed.name}, Spec: *spec.DeepCopy()}))
}

// remove deletes objects of the namespace, and waits until they are gone.
func (s *shardSet) remove(what ...string) {
	s.t.Helper()
	s.must(kubectl(append([]string{"delete", "--namespace", s.seed.namespace, "--timeout", settle.String()}, what...)...))
}

// delete returns when Kubernetes has collected the set's clusters and pods.
func (s *shardSet) delete() {
	s.t.Helper()
	s.remove("lss", s.seed.name)
	eventually(s.t, settle, "the shards to be gone", func() (bool, string) {
		pods, clusters, of := &corev1.PodList{}, &v1alpha1.LockstepClusterList{}, client.MatchingLabels{v1alpha1.LabelShardSet: s.seed.name}
		s.must(kube.List(s.t.Context(), pods, client.InNamespace(s.seed.namespace), of))
		s.must(kube.List(s.t.Context(), clusters, client.InNamespace(s.seed.namespace), of))
		return len(pods.Items)+len(clusters.Items) == 0, fmt.Sprint(len(pods.Items), " pods, ", len(clusters.Items), " clusters")
	})
}

// stalls waits for a reason and a part of the message, and returns the message.
func (s *shardSet) stalls(reason, text string) string {
	s.t.Helper()
	var stalled *metav1.Condition
	eventually(s.t, settle, "the set to stall with "+reason, func() (bool, string) {
		stalled = meta.FindStatusCondition(s.get().Status.Conditions, v1alpha1.ConditionStalled)
		return stalled != nil && stalled.Reason == reason && strings.Contains(stalled.Message, text), stalled.String()
	})
	s.t.Log(stalled.Message)
	return stalled.Message
}

// followAdvice runs the command at the end of a message.
func followAdvice(t *testing.T, message string) {
	t.Helper()
	if err := kubectl(strings.Fields(message[strings.LastIndex(message, "kubectl "):])[1:]...); err != nil {
		t.Fatal(err)
	}
}

// forSomeKeys sends a command for each of them, and repeats all until none fails.
func forSomeKeys(t *testing.T, app redis.UniversalClient, command func(redis.Pipeliner, string)) {
	t.Helper()
	eventually(t, settle, "all keys to be served", func() (bool, string) {
		batch := app.Pipeline()
		for i := range someKeys {
			command(batch, fmt.Sprint("key:", i))
		}
		_, err := batch.Exec(t.Context())
		return err == nil, fmt.Sprint(err)
	})
}

func putSomeKeys(t *testing.T, app redis.UniversalClient) {
	t.Helper()
	forSomeKeys(t, app, func(batch redis.Pipeliner, key string) { batch.Set(t.Context(), key, key, 0) })
}

func mustHaveSomeKeys(t *testing.T, app redis.UniversalClient) {
	t.Helper()
	forSomeKeys(t, app, func(batch redis.Pipeliner, key string) { batch.Get(t.Context(), key) })
}

func (s *shardSet) dial() *redis.ClusterClient {
	app := redis.NewClusterClient(s.options())
	s.t.Cleanup(func() { _ = app.Close() })
	return app
}

func TestLeftoversOfASetDoNotEraseAnAdoptedCluster(t *testing.T) {
	s := setIn(t, "adopting")
	s.create(smallShards(1))
	s.waitReady()
	s.delete()
	demo := s.shard("demo")
	demo.create(oneInstance)
	putSomeKeys(t, demo.dial("rw"))

	spec := smallShards(1)
	spec.Adopt = "demo"
	s.create(spec)
	advice := s.stalls(v1alpha1.ReasonCannotAdopt, "pvc/big-0-1-data")
	s.remove("pod", "demo-1")
	mustHaveSomeKeys(t, demo.dial("rw"))
	followAdvice(t, advice)
	followAdvice(t, s.stalls(v1alpha1.ReasonCannotAdopt, v1alpha1.AnnotationAdoptBy))
	s.waitReady()
	mustHaveSomeKeys(t, s.dial())
}

func TestLeftoversOfAClusterAreNotErasedByANewShard(t *testing.T) {
	s := setIn(t, "by-hand")
	earlier := s.shard("big-1")
	earlier.create(oneInstance)
	putSomeKeys(t, earlier.dial("rw"))
	s.create(smallShards(2))
	s.stalls(v1alpha1.ReasonObjectNotOwned, "big-1")
	s.remove("lsc", "big-1", "--cascade=foreground")
	s.stalls(v1alpha1.ReasonHoldsData, "pvc/big-1-1-data")
	s.scale(1)
	s.waitReady()
	earlier.create(oneInstance)
	mustHaveSomeKeys(t, earlier.dial("rw"))
}

func TestLeftoversOfASetAreCompletedFromS3(t *testing.T) {
	s := setIn(t, "restored")
	store := storetest.S3(t, controlPlane)
	s.seed.admitTo(store)
	spec, access := smallShards(2), storeAccess()
	spec.Template.Backup = &v1alpha1.BackupSpec{Destination: v1alpha1.StoreURL(store.URL("prod")), StoreAccess: access, DrillSchedule: v1alpha1.ScheduleNever}
	spec.Template.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{
		Archive: &v1alpha1.ArchiveSource{Source: spec.Template.Backup.Destination, StoreAccess: access, IfEmpty: v1alpha1.IfEmptyCreate},
	}}
	s.create(spec)
	s.waitReady()
	putSomeKeys(t, s.dial())
	for i, lost := range []string{v1alpha1.LabelCluster + "=big-1", v1alpha1.LabelShardSet + "=big"} {
		s.kubectl("wait", "--for", "condition="+v1alpha1.ConditionBackupCurrent, "--timeout", settle.String())
		s.seed.succeeds(fmt.Sprint("backup big --name round-", i), "Done")
		s.delete()
		s.remove("pvc", "--selector", lost)
		s.create(spec)
		s.waitReady()
		mustHaveSomeKeys(t, s.dial())
	}
	s.seed.succeeds("restore copy --from big --backup round-1 --archive "+s.get().Status.Recovery.ID, "Done")
	mustHaveSomeKeys(t, (&shardSet{t, s.shard("copy")}).dial())
}

func TestLeftoversOfOneNodeLoseAgainstTheArchive(t *testing.T) {
	c := setIn(t, "stale").shard("demo")
	c.create(nil)
	c.backUpTo(storetest.S3(t, controlPlane))
	// The operator has to outlast the node.
	lc, leader := c.get(), operatorLeader(t).Spec.NodeName
	stale := c.replicas(lc)[slices.IndexFunc(c.replicas(lc), func(name string) bool { return c.pod(name).Spec.NodeName != leader })]
	node := c.pod(stale).Spec.NodeName
	tool(t, "node", "poweroff", node)
	t.Cleanup(func() { tool(t, "node", "poweron", node) })
	putSomeKeys(t, c.dial("rw"))
	written := time.Now()
	eventually(t, 2*settle, "the archive to have the keys", func() (bool, string) {
		st := c.get().Status.Backup
		return st.CurrentAsOf.After(written), fmt.Sprintf("%+v", st)
	})

	others := fmt.Sprintf("%s,%[1]s!=%s", v1alpha1.LabelInstance, stale)
	if err := kubectl("delete", "--namespace", c.namespace, "pvc,pod", "--selector", others, "--wait=false", "--grace-period=1"); err != nil {
		t.Fatal(err)
	}
	eventually(t, settle, "the loss of the primary", func() (bool, string) {
		st := c.get().Status
		// An election begins only if the primary has lived to hand over. Otherwise the cluster waits for the stale instance.
		return st.Epoch > lc.Status.Epoch || st.Phase == v1alpha1.PhaseStalled, string(st.Phase)
	})
	tool(t, "node", "poweron", node)
	eventually(t, settle, stale+" to be back", func() (bool, string) {
		members := c.get().Status.Members
		isBack := func(m v1alpha1.Member) bool { return m.Name == stale && m.State == v1alpha1.MemberWaiting }
		return slices.ContainsFunc(members, isBack), fmt.Sprint(members)
	})
	c.acceptRestore()
	eventually(t, 2*settle, "the restore", func() (bool, string) {
		st := c.get().Status
		return st.Recovery != nil && st.Recovery.Phase == v1alpha1.RecoveryRestored, fmt.Sprint(st.Recovery, st.Conditions)
	})
	t.Log(c.waitReady().Status.Recovery.Message)
	mustHaveSomeKeys(t, c.dial("rw"))
}

func TestLeftoversOfAScaleInNeedANewCertificate(t *testing.T) {
	s := setIn(t, "certified")
	usercert.Issue(t, kube, s.seed.namespace, "big-rw", "big-0-rw", "big-1-rw")
	spec := smallShards(2)
	spec.Template.TLS = &v1alpha1.TLSSpec{CertificateSecret: &corev1.LocalObjectReference{Name: usercert.SecretName}}
	s.create(spec)
	s.waitReady()
	s.scale(1)
	eventually(t, settle, "one shard to be left", func() (bool, string) { return len(s.get().Status.Shards) == 1, fmt.Sprint(s.get().Status.Conditions) })
	s.scale(2)
	s.stalls(v1alpha1.ReasonCertificatesInvalid, "big-2-rw")
	s.shard("big-2").waitReady()
	if st := s.get().Status; st.Move != nil || st.CurrentShards != 1 {
		t.Errorf("slots move: %+v", st)
	}
}

func TestLeftoversOfAFailedScaleOutGiveTheQuotaBack(t *testing.T) {
	s := setIn(t, "quota")
	s.create(smallShards(2))
	s.waitReady()
	putSomeKeys(t, s.dial())
	s.must(kubectl("create", "quota", "pods", "--namespace", s.seed.namespace, "--hard", "pods=2"))
	s.scale(3)
	s.stalls(v1alpha1.ReasonObjectRefused, "quota")
	serving := s.shard("big-0")
	serving.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.FencedInstances = []string{"big-0-1"} })
	s.shard("big-2").waitReady()
	serving.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.FencedInstances = nil })
	s.scale(2)
	s.waitReady()
	mustHaveSomeKeys(t, s.dial())
}
