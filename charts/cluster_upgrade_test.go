package charts

import (
	"fmt"
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	"helm.sh/helm/v4/pkg/engine"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/fake"
)

// liveCluster is a Kubernetes cluster with one LockstepCluster.
type liveCluster struct{ *unstructured.Unstructured }

func (l liveCluster) GetClientFor(_, kind string) (dynamic.NamespaceableResourceInterface, bool, error) {
	resource := func(kind string) schema.GroupVersionResource {
		return schema.GroupVersionResource{Group: "lockstep.dev", Version: "v1alpha1", Resource: strings.ToLower(kind) + "s"}
	}
	lists := map[schema.GroupVersionResource]string{
		resource("LockstepCluster"):  "LockstepClusterList",
		resource("LockstepShardSet"): "LockstepShardSetList",
	}
	return fake.NewSimpleDynamicClientWithCustomListKinds(runtime.NewScheme(), lists, l.Unstructured).Resource(resource(kind)), true, nil
}

// upgrade renders the chart under the alias redis, for an upgrade of the release shop, which has one cluster.
func upgrade(t *testing.T, name, annotations, spec, values string) error {
	t.Helper()
	live := parse(t, "live", fmt.Sprintf(`
apiVersion: lockstep.dev/v1alpha1
kind: LockstepCluster
metadata: {name: %s, namespace: prod, annotations: {meta.helm.sh/release-name: shop, %s}}
spec: {%s}`, name, annotations, spec))[0]
	chart := loadChart(t, "lockstep-cluster")
	chart.Metadata.Name = "redis"
	release := common.ReleaseOptions{Name: "shop", Namespace: "prod", IsUpgrade: true}
	all, err := util.ToRenderValues(chart, decodeValues(t, values), release, common.DefaultCapabilities)
	if err != nil {
		t.Fatal(err)
	}
	_, err = engine.RenderWithClientProvider(chart, all, liveCluster{live})
	return err
}

func TestNoUpgradeReplacesTheStore(t *testing.T) {
	const own, sibling = "lockstep.dev/chart-alias: redis", "lockstep.dev/chart-alias: cache"
	const deleted, ephemeral = "storage: {whenDeleted: Delete}", "storage: {ephemeral: true}"
	for _, tt := range []struct{ what, name, annotations, spec, values, refusal string }{
		{"no change", "shop-redis", own, deleted, "", ""},
		{"a new name", "shop-redis", own, "", "name: other", "set name back to shop-redis"},
		{"a new name, although confirmed", "shop-redis", own, "", "{name: other, additional: true}", "set name back"},
		{"a name that is taken out", "orders", own, "", "", "set name back to orders"},
		{"a new name, coming from 0.4.0", "shop-redis", "", "", "name: other", "set name back"},
		{"a new name beside a cluster that is kept", "shop-redis", own + ", helm.sh/resource-policy: keep", deleted, "name: other", ""},
		{"a new kind", "shop-redis", own, "", "{kind: LockstepShardSet, spec: {shards: 2}}", "set kind back to LockstepCluster"},
		{"a new alias that deletes claims", "shop-cache", sibling, deleted, "", "set name to shop-cache"},
		{"a new alias for ephemeral data of 0.4.0", "shop-cache", "", ephemeral, "", "set name to shop-cache"},
		{"a new alias with the old name", "shop-cache", sibling, deleted, "name: shop-cache", ""},
		{"a second dependency", "shop-cache", sibling, "", "", ""},
		{"a second dependency, confirmed", "shop-cache", sibling, deleted, "additional: true", ""},
	} {
		err := upgrade(t, tt.name, tt.annotations, tt.spec, tt.values)
		if (err == nil) != (tt.refusal == "") || (err != nil && !strings.Contains(err.Error(), tt.refusal)) {
			t.Errorf("%s: got %v, want %q", tt.what, err, tt.refusal)
		}
	}
}

func TestArgoCDDoesNotPruneTheStore(t *testing.T) {
	for given, want := range map[string]string{
		"":              "Prune=false",
		"Delete=false":  "Delete=false,Prune=false",
		"Prune=confirm": "Prune=confirm",
	} {
		const key = "argocd.argoproj.io/sync-options"
		store := clusterObjects(t, fmt.Sprintf("annotations: {%s: %q}", key, given), "cluster.yaml")[0]
		if got := store.GetAnnotations()[key]; got != want {
			t.Errorf("the options %q become %q, want %q", given, got, want)
		}
	}
}
