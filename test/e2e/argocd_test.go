package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The life of an operator, a cluster and a shard set that nobody but Argo CD installs, changes and deletes.
func TestArgoCDManagesBothCharts(t *testing.T) {
	const (
		clusterValues = "spec: {instances: 2, resources: {limits: {memory: %s}}}\n"
		setValues     = "kind: LockstepShardSet\nspec: {shards: 2, template: {instances: 1, resources: {limits: {memory: %s}}}}\n"
		nextVersion   = "99.0.0"
	)
	argo := startArgoCD(t)
	image := os.Getenv("LOCKSTEP_IMAGE")
	repository, tag, _ := strings.Cut(image, ":")
	c := &cluster{t: t, name: "orders", namespace: "e2e-argocd"}

	operator := argo.create("lockstep", "lockstep", operatorNamespace, fmt.Sprintf("image: {repository: %s, tag: %q}", repository, tag))
	operator.awaitSync()
	operator.awaitHealth("Healthy")
	orders := argo.create(c.name, "lockstep-cluster", c.namespace, fmt.Sprintf(clusterValues, "256Mi"))
	carts := argo.create("carts", "lockstep-cluster", c.namespace, fmt.Sprintf(setValues, "256Mi"))
	orders.awaitSync()
	carts.awaitSync()
	allIsWell := func(when string) {
		t.Helper()
		for _, app := range []application{operator, orders, carts} {
			app.awaitHealth("Healthy")
			app.mustNotDrift(when)
		}
	}
	orders.awaitHealth("Healthy")
	if status := c.get().Status; status.ReadyInstances != 2 {
		t.Fatalf("Argo CD calls a cluster healthy that has %d of 2 instances ready", status.ReadyInstances)
	}
	allIsWell("after the first sync")
	rdb := redis.NewClient(&redis.Options{Addr: c.service("rw"), Password: c.password()})
	defer rdb.Close()
	succeed(t, rdb.Set(t.Context(), "cart", "apples", 0).Err())
	mustServeItsKey := func(when string) {
		t.Helper()
		eventually(t, settle, "the key "+when, func() (bool, string) {
			reply := rdb.Get(t.Context(), "cart")
			return reply.Val() == "apples", reply.String()
		})
	}

	runKubectl(t, "scale", "lsc", c.name, "-n", c.namespace, "--replicas=3")
	before := c.waitReady().Status
	killProcess(c, c.pod(before.Primary))
	eventually(t, settle, "a failover", func() (bool, string) { return c.get().Status.Epoch > before.Epoch, "the same epoch" })
	c.waitReady()
	allIsWell("after kubectl scale and a failover")

	// The next version is this build under another tag, which the chart takes from its appVersion.
	for _, node := range strings.Fields(runKubectl(t, "get", "nodes", "-o", "jsonpath={.items[*].metadata.name}")) {
		tool(t, "exec", node, "ctr", "--namespace", "k8s.io", "images", "tag", image, repository+":"+nextVersion)
	}
	argo.setVersion("lockstep", nextVersion)
	argo.setVersion("lockstep-cluster", nextVersion)
	operatorValues := fmt.Sprintf("image: {repository: %s}\nlog: {format: text}\n", repository)
	operator.push(operatorValues)
	orders.push(fmt.Sprintf(clusterValues, "320Mi"))
	carts.push(fmt.Sprintf(setValues, "320Mi"))
	want := repository + ":" + nextVersion + " 320Mi\n"
	eventually(t, 2*settle, "five instances with the new image and limit", func() (bool, string) {
		var pods corev1.PodList
		succeed(t, kube.List(t.Context(), &pods, client.InNamespace(c.namespace)))
		seen := ""
		for _, pod := range pods.Items {
			seen += fmt.Sprintln(pod.Spec.Containers[0].Image, pod.Spec.Containers[0].Resources.Limits.Memory())
		}
		return seen == strings.Repeat(want, 5), seen // four if the sync has undone kubectl scale
	})
	allIsWell("after the upgrade")
	mustServeItsKey("after the upgrade")

	// No node has that much memory.
	orders.push(fmt.Sprintf(clusterValues, "64Ti"))
	carts.push(fmt.Sprintf(setValues, "64Ti"))
	c.waitTrue(v1alpha1.ConditionStalled)
	orders.awaitHealth("Degraded")
	carts.awaitHealth("Degraded")
	orders.push(fmt.Sprintf(clusterValues, "320Mi"))
	carts.push(fmt.Sprintf(setValues, "320Mi"))
	allIsWell("after a mistake has been reverted")

	mustBeKept := func(when string) {
		t.Helper()
		deleted := runKubectl(t, "get", "crd/lockstepclusters.lockstep.dev", "lsc/"+c.name, "-n", c.namespace,
			"-o", "jsonpath={.items[*].metadata.deletionTimestamp}")
		if strings.TrimSpace(deleted) != "" {
			t.Fatalf("%s, Argo CD has deleted the cluster or its CRD", when)
		}
		mustServeItsKey(when)
	}
	carts.delete()
	if left := runKubectl(t, "get", "pods,pvc", "-n", c.namespace, "-o", "name"); strings.Contains(left, "pod/carts") ||
		strings.Count(left, "carts") != 2 {
		t.Errorf("a deleted set should leave its two claims and no pod, but there are:\n%s", left)
	}
	orders.push("name: renamed\nspec: {instances: 1}")
	mustBeKept("after a change of the name")
	if drifted := orders.refresh().drifted(); !slices.Equal(drifted, []string{"LockstepCluster/orders"}) {
		t.Errorf("Argo CD should show the old cluster as one to prune, but shows %v", drifted)
	}
	operator.push(operatorValues + "crds: {install: false}")
	mustBeKept("after crds.install was turned off")
	operator.delete()
	mustBeKept("after the operator's application was deleted")
}

// setVersion changes a chart's version and appVersion for the next commit.
func (a *argoCD) setVersion(chart, version string) {
	a.t.Helper()
	path := filepath.Join(a.repository, "charts", chart, "Chart.yaml")
	text, err := os.ReadFile(path)
	succeed(a.t, err)
	text = regexp.MustCompile(`(?m)^(version|appVersion): .*`).ReplaceAll(text, []byte("$1: "+version))
	succeed(a.t, os.WriteFile(path, text, 0o600))
}
