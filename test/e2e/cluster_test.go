package e2e

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const (
	// settle bounds every wait for the cluster to become whole again. It is
	// generous: what is measured is measured by the client.
	settle = 2 * time.Minute
	poll   = 50 * time.Millisecond
)

// cluster is one LockstepCluster in a namespace of its own.
type cluster struct {
	t         *testing.T
	name      string
	namespace string
}

// newCluster creates a cluster of three instances and waits until it is Ready.
// The test's end removes it. Change may be nil.
func newCluster(t *testing.T, name string, change func(*v1alpha1.LockstepCluster)) *cluster {
	t.Helper()
	c := &cluster{t: t, name: name, namespace: "e2e-" + name}
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{
		Name:   c.namespace,
		Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"},
	}}
	if err := kube.Create(t.Context(), ns); err != nil {
		t.Fatalf("create namespace %s: %v", c.namespace, err)
	}
	t.Cleanup(func() { removeNamespace(t, ns) })

	c.create(change)
	return c
}

// async is for a test that needs lost writes, or that mode itself. The others have the installed CRD's default.
func async(lc *v1alpha1.LockstepCluster) { lc.Spec.Durability.Mode = v1alpha1.DurabilityAsync }

// create creates the cluster in its namespace, which exists, and waits until it is Ready.
func (c *cluster) create(change func(*v1alpha1.LockstepCluster)) {
	c.t.Helper()
	c.submit(change)
	c.waitReady()
}

// submit is create without the wait.
func (c *cluster) submit(change func(*v1alpha1.LockstepCluster)) {
	c.t.Helper()
	lc := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Name: c.name, Namespace: c.namespace}}
	lc.Spec.Instances = 3
	if change != nil {
		change(lc)
	}
	if err := kube.Create(c.t.Context(), lc); err != nil {
		c.t.Fatalf("create LockstepCluster %s: %v", c.name, err)
	}
	c.t.Cleanup(func() {
		if c.t.Failed() {
			c.describe()
		}
	})
}

func removeNamespace(t *testing.T, ns *corev1.Namespace) {
	ctx, cancel := context.WithTimeout(context.Background(), settle)
	defer cancel()
	if err := kube.Delete(ctx, ns); err != nil && !apierrors.IsNotFound(err) {
		t.Errorf("delete namespace %s: %v", ns.Name, err)
		return
	}
	eventuallyEvery(t, 10*poll, settle, "the pods of "+ns.Name+" to be gone", func() (bool, string) {
		pods := &corev1.PodList{}
		err := kube.List(ctx, pods, client.InNamespace(ns.Name))
		for _, pod := range pods.Items {
			// A primary would wait half a minute for a successor.
			if grace := pod.DeletionGracePeriodSeconds; grace == nil || *grace > 1 {
				err = errors.Join(err, kube.Delete(ctx, &pod, client.GracePeriodSeconds(1)))
			}
		}
		return err == nil && len(pods.Items) == 0, fmt.Sprintf("error %v, %d pods", err, len(pods.Items))
	})
	// Kubernetes looks again only after half of the pods' grace period, or when the namespace changes.
	touch := client.RawPatch(types.MergePatchType, []byte(`{"metadata": {"annotations": {"e2e/pods": "gone"}}}`))
	if err := client.IgnoreNotFound(kube.Patch(ctx, ns, touch)); err != nil {
		t.Errorf("annotate namespace %s: %v", ns.Name, err)
	}
	eventuallyEvery(t, 10*poll, settle, "namespace "+ns.Name+" to be gone", func() (bool, string) {
		err := kube.Get(ctx, client.ObjectKeyFromObject(ns), ns)
		return apierrors.IsNotFound(err), fmt.Sprintf("error %v, phase %s", err, ns.Status.Phase)
	})
}

func (c *cluster) get() *v1alpha1.LockstepCluster {
	c.t.Helper()
	lc := &v1alpha1.LockstepCluster{}
	if err := kube.Get(context.Background(), types.NamespacedName{Namespace: c.namespace, Name: c.name}, lc); err != nil {
		c.t.Fatalf("get LockstepCluster %s: %v", c.name, err)
	}
	return lc
}

// waitReady waits until Ready is true for the present generation, with all
// instances of the spec counted.
func (c *cluster) waitReady() *v1alpha1.LockstepCluster {
	c.t.Helper()
	var lc *v1alpha1.LockstepCluster
	eventuallyEvery(c.t, 5*poll, settle, c.name+" to be Ready", func() (bool, string) {
		lc = c.get()
		ready := meta.FindStatusCondition(lc.Status.Conditions, v1alpha1.ConditionReady)
		if ready == nil {
			return false, "no Ready condition yet"
		}
		whole := ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == lc.Generation &&
			lc.Status.ReadyInstances == lc.Spec.Instances && lc.Status.Failover == nil
		return whole, fmt.Sprintf("Ready=%s %s: %s; %d of %d ready", ready.Status, ready.Reason, ready.Message, lc.Status.ReadyInstances, lc.Spec.Instances)
	})
	return lc
}

// waitServicesAtRest waits until no service of the whole Kubernetes has changed for a while. The measured fault would
// otherwise wait for what is left of the one before it: a kube-proxy takes in the first of several changes at once, the
// others when its interval is over, and the next one an interval after those.
func (c *cluster) waitServicesAtRest() {
	c.t.Helper()
	interval := 100 * time.Millisecond // as hack/cluster sets it
	if text := os.Getenv(envProxySync); text != "" {
		var err error
		if interval, err = time.ParseDuration(text); err != nil {
			c.t.Fatalf("%s: %v", envProxySync, err)
		}
	}
	last, since := "", time.Now()
	eventually(c.t, settle, "the services to be at rest", func() (bool, string) {
		list := &discoveryv1.EndpointSliceList{}
		if err := kube.List(context.Background(), list); err != nil {
			c.t.Fatalf("list endpoint slices: %v", err)
		}
		var versions []string
		for _, slice := range list.Items {
			if _, headless := slice.Labels[corev1.IsHeadlessService]; !headless { // kube-proxy ignores those
				versions = append(versions, slice.Namespace+"/"+slice.Name+" "+slice.ResourceVersion)
			}
		}
		if now := strings.Join(versions, ", "); now != last {
			last, since = now, time.Now()
		}
		return time.Since(since) > 2*interval+200*time.Millisecond, last
	})
}

func (c *cluster) pod(name string) *corev1.Pod {
	c.t.Helper()
	pod := &corev1.Pod{}
	if err := kube.Get(context.Background(), types.NamespacedName{Namespace: c.namespace, Name: name}, pod); err != nil {
		c.t.Fatalf("get pod %s: %v", name, err)
	}
	return pod
}

// address of the pod's Redis port.
func (c *cluster) address(pod string) string {
	c.t.Helper()
	return net.JoinHostPort(c.pod(pod).Status.PodIP, "6379")
}

// service returns host:port of one of the cluster's services: "rw", "ro", "r".
func (c *cluster) service(suffix string) string {
	c.t.Helper()
	svc := &corev1.Service{}
	if err := kube.Get(context.Background(), types.NamespacedName{Namespace: c.namespace, Name: c.name + "-" + suffix}, svc); err != nil {
		c.t.Fatalf("get service %s-%s: %v", c.name, suffix, err)
	}
	return net.JoinHostPort(svc.Spec.ClusterIP, "6379")
}

func (c *cluster) replicas(lc *v1alpha1.LockstepCluster) []string {
	var names []string
	for _, m := range lc.Status.Members {
		if m.Name != lc.Status.Primary {
			names = append(names, m.Name)
		}
	}
	return names
}

// instanceOn returns the name of the instance that runs on a node.
func (c *cluster) instanceOn(node string) string {
	c.t.Helper()
	for _, m := range c.get().Status.Members {
		if m.Node == node {
			return m.Name
		}
	}
	c.t.Fatalf("no instance of %s is on the node %s", c.name, node)
	return ""
}

// waitSameData waits until every instance reports the primary's offset, with
// nobody writing.
func (c *cluster) waitSameData() {
	c.t.Helper()
	lc := c.get()
	eventually(c.t, settle, "all instances of "+c.name+" to have the same offset", func() (bool, string) {
		seen := map[string]string{}
		for _, m := range lc.Status.Members {
			seen[m.Name] = c.replicationField(c.address(m.Name), "master_repl_offset")
		}
		same := true
		for _, offset := range seen {
			// Idle clusters carry heartbeats: equal at one look is enough.
			same = same && offset != "" && offset == seen[lc.Status.Primary]
		}
		return same, fmt.Sprint(seen)
	})
}

// password is the one that the operator has made for programs.
func (c *cluster) password() string {
	c.t.Helper()
	secret := &corev1.Secret{}
	if err := kube.Get(context.Background(), types.NamespacedName{Namespace: c.namespace, Name: c.name + "-app"}, secret); err != nil {
		c.t.Fatalf("get secret %s-app: %v", c.name, err)
	}
	return string(secret.Data[corev1.BasicAuthPasswordKey])
}

// replicationField reads one field of INFO replication; "" when it cannot be had.
func (c *cluster) replicationField(addr, field string) string {
	return c.infoField(addr, "replication", field)
}

// infoField returns a field of INFO; empty when the server does not answer.
func (c *cluster) infoField(addr, section, field string) string {
	rdb := redis.NewClient(&redis.Options{Addr: addr, Password: c.password(), DialTimeout: time.Second, ReadTimeout: time.Second, MaxRetries: -1, DisableIdentity: true})
	defer func() { _ = rdb.Close() }()
	info, err := rdb.Info(context.Background(), section).Result()
	if err != nil {
		return ""
	}
	for line := range strings.Lines(info) {
		if v, ok := strings.CutPrefix(strings.TrimSpace(line), field+":"); ok {
			return v
		}
	}
	return ""
}

// events returns the cluster's events with the given reason.
func (c *cluster) events(reason string) []string {
	c.t.Helper()
	list := &corev1.EventList{}
	if err := kube.List(context.Background(), list, client.InNamespace(c.namespace)); err != nil {
		c.t.Fatalf("list events: %v", err)
	}
	var found []string
	for _, e := range list.Items {
		if reason == "" || e.Reason == reason {
			found = append(found, fmt.Sprintf("%s %s: %s", e.InvolvedObject.Name, e.Reason, e.Message))
		}
	}
	return found
}

// describe prints what a person would look at first.
func (c *cluster) describe() {
	lc := c.get()
	c.t.Logf("status of %s: phase %s, epoch %d, primary %s, failover %+v", c.name, lc.Status.Phase, lc.Status.Epoch, lc.Status.Primary, lc.Status.Failover)
	for _, cond := range lc.Status.Conditions {
		c.t.Logf("  %s=%s %s: %s", cond.Type, cond.Status, cond.Reason, cond.Message)
	}
	for _, m := range lc.Status.Members {
		c.t.Logf("  member %+v", m)
	}
	for _, e := range c.events("") {
		c.t.Logf("  event %s", e)
	}
}

// tool runs hack/cluster/cluster.
func tool(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command(os.Getenv(envTool), args...).CombinedOutput(); err != nil {
		t.Fatalf("cluster %s: %v\n%s", strings.Join(args, " "), err, out)
	}
}

// eventually polls until ok, and fails the test with the last observation.
func eventually(t *testing.T, limit time.Duration, what string, look func() (ok bool, seen string)) {
	t.Helper()
	eventuallyEvery(t, poll, limit, what, look)
}

// eventuallyEvery is eventually with another pause. Frequent looks take the API server's time from the tests that run beside.
func eventuallyEvery(t *testing.T, pause, limit time.Duration, what string, look func() (ok bool, seen string)) {
	t.Helper()
	var seen string
	for deadline := time.Now().Add(limit); time.Now().Before(deadline); time.Sleep(pause) {
		var ok bool
		if ok, seen = look(); ok {
			return
		}
	}
	t.Fatalf("waited %s for %s; last seen: %s", limit, what, seen)
}
