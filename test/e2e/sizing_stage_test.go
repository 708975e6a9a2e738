package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// envSizing is set by make test-e2e-sizing.
const envSizing = "LOCKSTEP_E2E_SIZING"

const mebi = 1 << 20

// expansionTime is how long the played storage takes to expand a volume.
const expansionTime = 10 * time.Second

func skipWithoutSizing(t *testing.T) {
	t.Helper()
	if os.Getenv(envSizing) == "" {
		t.Skip("has a target of its own: make test-e2e-sizing")
	}
	needPlugin(t, "test-e2e-sizing")
}

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// storageClass is one whose volumes the test expands. They are folders without a size, so it only has to say so.
type storageClass struct {
	t       *testing.T
	name    string
	offline bool // it refuses while a pod uses the volume, as CSI prescribes
}

func newStorageClass(t *testing.T, offline bool) *storageClass {
	t.Helper()
	skipWithoutSizing(t)
	s := &storageClass{t: t, name: "e2e-expandable", offline: offline}
	s.allowExpansion(true)
	var resizer sync.WaitGroup
	resizer.Go(func() { s.resize(t.Context()) })
	t.Cleanup(func() {
		resizer.Wait()
		_ = kubectl("delete", "storageclass", s.name) // one that stays disturbs nobody
	})
	return s
}

func (s *storageClass) allowExpansion(allow bool) {
	s.t.Helper()
	apply := exec.Command("kubectl", "apply", "-f", "-")
	apply.Stdin = strings.NewReader(fmt.Sprintf("---\n{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: %s}, "+
		"volumeBindingMode: WaitForFirstConsumer, provisioner: cluster.lockstep.dev/node-disk, allowVolumeExpansion: %t}", s.name, allow))
	if out, err := apply.CombinedOutput(); err != nil {
		s.t.Fatalf("apply the storage class: %v\n%s", err, out)
	}
}

// resize plays the storage driver. A request that fails is made again at the next look.
func (s *storageClass) resize(ctx context.Context) {
	askedAt := map[types.UID]time.Time{}
	for looks := time.Tick(500 * time.Millisecond); ctx.Err() == nil; <-looks {
		var claims corev1.PersistentVolumeClaimList
		_ = kube.List(ctx, &claims)
		for _, claim := range claims.Items {
			tooSmall := claim.Status.Capacity.Storage().Cmp(*claim.Spec.Resources.Requests.Storage()) < 0
			if claim.Status.Phase != corev1.ClaimBound || !tooSmall {
				delete(askedAt, claim.UID)
				continue
			}
			user := client.ObjectKey{Namespace: claim.Namespace, Name: claim.Labels[v1alpha1.LabelInstance]}
			switch {
			case s.offline && kube.Get(ctx, user, &corev1.Pod{}) == nil:
				delete(askedAt, claim.UID)
				claim.Status.Conditions = []corev1.PersistentVolumeClaimCondition{{
					Type: corev1.PersistentVolumeClaimControllerResizeError, Status: corev1.ConditionTrue,
					Message: "rpc error: code = FailedPrecondition desc = the volume is in use",
				}}
			case askedAt[claim.UID].IsZero():
				askedAt[claim.UID] = time.Now()
			case time.Since(askedAt[claim.UID]) >= expansionTime:
				claim.Status.Capacity, claim.Status.Conditions = claim.Spec.Resources.Requests, nil
			}
			_ = kube.Status().Update(ctx, &claim)
		}
	}
}

// autoscaling starts at a floor, or at the default if that is empty.
func autoscaling(floor, ceiling string) func(*v1alpha1.LockstepCluster) {
	return func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Autoscaling = &v1alpha1.AutoscalingSpec{MaxMemoryLimit: *quantity(ceiling)}
		if floor != "" {
			lc.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: *quantity(floor)}
		}
	}
}

// autoscaling also puts the volumes into this class.
func (s *storageClass) autoscaling(floor, ceiling string) func(*v1alpha1.LockstepCluster) {
	return func(lc *v1alpha1.LockstepCluster) {
		autoscaling(floor, ceiling)(lc)
		lc.Spec.Storage.ClassName = &s.name
	}
}

// neighbours is the namespace of the pods that fill nodes.
const neighbours = "e2e-neighbours"

// neighbour is an idle container that requests so many bytes of memory.
func (c *cluster) neighbour(bytes int64) corev1.Container {
	return corev1.Container{
		Name: "neighbour", Image: c.pod(c.name + "-1").Spec.Containers[0].Image, Command: []string{"lockstep-server", "--save", ""},
		Resources: corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceMemory: *quantity(fmt.Sprint(bytes))}},
	}
}

// fillNodes gives each node a pod that requests all the memory that is left, and returns a function that removes them.
func (c *cluster) fillNodes(nodes ...string) (release func()) {
	c.t.Helper()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: neighbours}}
	succeed(c.t, kube.Create(c.t.Context(), ns))
	c.t.Cleanup(func() { removeNamespace(c.t, ns) })
	var pods corev1.PodList
	succeed(c.t, kube.List(c.t.Context(), &pods))
	for _, name := range nodes {
		var node corev1.Node
		succeed(c.t, kube.Get(c.t.Context(), client.ObjectKey{Name: name}, &node))
		free := node.Status.Allocatable.Memory().Value() - 16*mebi
		for _, pod := range pods.Items {
			if pod.Spec.NodeName == name {
				free -= pod.Spec.Containers[0].Resources.Requests.Memory().Value()
			}
		}
		neighbour := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns.Name, Name: name}, Spec: corev1.PodSpec{
			NodeName: name, Containers: []corev1.Container{c.neighbour(free)},
		}}
		eventually(c.t, settle, "a neighbour on "+name, func() (bool, string) {
			err := client.IgnoreAlreadyExists(kube.Create(c.t.Context(), neighbour.DeepCopy())) // the namespace's account comes later
			var seen corev1.Pod
			_ = kube.Get(c.t.Context(), client.ObjectKeyFromObject(neighbour), &seen)
			return seen.Status.Phase == corev1.PodRunning, fmt.Sprint(err, seen.Status.Phase, seen.Status.Message)
		})
	}
	return func() { succeed(c.t, kube.DeleteAllOf(c.t.Context(), &corev1.Pod{}, client.InNamespace(ns.Name))) }
}

// says waits until a condition of the present spec has a reason, and returns its message.
func (c *cluster) says(limit time.Duration, kind, reason string) string {
	c.t.Helper()
	var is *metav1.Condition
	eventually(c.t, limit, kind+" to be "+reason, func() (bool, string) {
		lc := c.get()
		is = meta.FindStatusCondition(lc.Status.Conditions, kind)
		return is != nil && is.Reason == reason && is.ObservedGeneration == lc.Generation, is.String()
	})
	c.t.Logf("%s=%s %s: %s", kind, is.Status, reason, is.Message)
	return is.Message
}

// waitLimit waits until every instance has a memory limit, and its server the maxmemory of that limit.
func (c *cluster) waitLimit(limit string, maxmemoryMiB int64) {
	c.t.Helper()
	eventually(c.t, settle, "a limit of "+limit, func() (bool, string) {
		var seen []string
		for _, pod := range c.instancePods() {
			if status := pod.Status.ContainerStatuses; len(status) > 0 && status[0].Resources != nil && pod.Status.PodIP != "" {
				var bytes int64
				_, _ = fmt.Sscan(c.infoField(pod.Status.PodIP+":6379", "memory", "maxmemory"), &bytes) // 0 while it does not answer
				seen = append(seen, fmt.Sprint(status[0].Resources.Limits.Memory(), " ", bytes/mebi))
			}
		}
		want := slices.Repeat([]string{fmt.Sprint(limit, " ", maxmemoryMiB)}, int(c.get().Spec.Instances))
		return slices.Equal(seen, want), strings.Join(seen, ", ")
	})
}

func (c *cluster) instancePods() []corev1.Pod {
	c.t.Helper()
	var pods corev1.PodList
	own := client.MatchingLabels{v1alpha1.LabelCluster: c.name, "app.kubernetes.io/component": "server"}
	succeed(c.t, kube.List(c.t.Context(), &pods, client.InNamespace(c.namespace), own))
	return pods.Items
}

// undisturbed returns a check that fails if there has been a new pod, a restart or a failover since.
func (c *cluster) undisturbed() (check func()) {
	describe := func() string {
		text := fmt.Sprint("epoch ", c.get().Status.Epoch)
		for _, pod := range c.instancePods() {
			text += fmt.Sprintf("; %s is %s after %d restarts", pod.Name, pod.UID, pod.Status.ContainerStatuses[0].RestartCount)
		}
		return text
	}
	before := describe()
	return func() {
		c.t.Helper()
		if now := describe(); now != before {
			c.t.Errorf("the cluster was disturbed:\nbefore: %s\nnow:    %s", before, now)
		}
	}
}

// mustBeUnharmed fails if a server was restarted, as by an OOM kill, or has evicted a key.
func (c *cluster) mustBeUnharmed() {
	c.t.Helper()
	for _, pod := range c.instancePods() {
		status, evicted := pod.Status.ContainerStatuses[0], c.infoNumber(c.address(pod.Name), "stats", "evicted_keys")
		if status.RestartCount > 0 || evicted > 0 {
			c.t.Errorf("%s has evicted %d keys, and was restarted %d times: %v",
				pod.Name, evicted, status.RestartCount, status.LastTerminationState)
		}
	}
	for _, warning := range c.events("NeedsMemory") {
		c.t.Errorf("growth is reported as a failure: %s", warning)
	}
	for _, event := range c.events("MemoryGrowing") {
		if strings.HasPrefix(event, c.name+" ") && strings.Contains(event, "OOM") {
			c.t.Error(event)
		}
	}
}
