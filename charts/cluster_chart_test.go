package charts

import (
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	v2 "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	"helm.sh/helm/v4/pkg/engine"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	podsecurity "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
	sigsyaml "sigs.k8s.io/yaml"
)

func loadChart(t *testing.T, dir string) *v2.Chart {
	t.Helper()
	chart, err := loader.LoadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	return chart
}

func decodeValues(t *testing.T, text string) map[string]any {
	t.Helper()
	values := map[string]any{}
	if err := sigsyaml.Unmarshal([]byte(text), &values); err != nil {
		t.Fatal(err)
	}
	return values
}

// renderCluster is "helm template shop charts/lockstep-cluster -n prod". The files are named from templates/ on.
func renderCluster(t *testing.T, values string) (map[string]string, error) {
	t.Helper()
	chart := loadChart(t, "lockstep-cluster")
	all, err := util.ToRenderValues(chart, decodeValues(t, values), common.ReleaseOptions{Name: "shop", Namespace: "prod", IsInstall: true}, common.DefaultCapabilities)
	if err != nil {
		return nil, err
	}
	rendered, err := engine.Engine{Strict: true}.RenderWithContext(t.Context(), chart, all)
	files := map[string]string{}
	for name, text := range rendered {
		files[strings.TrimPrefix(name, "lockstep-cluster/templates/")] = text
	}
	return files, err
}

func clusterObjects(t *testing.T, values, file string) []*unstructured.Unstructured {
	t.Helper()
	files, err := renderCluster(t, values)
	if err != nil {
		t.Fatalf("render the chart with %q: %v", values, err)
	}
	return parse(t, file, files[file])
}

func TestBothChartsHaveOneVersion(t *testing.T) {
	if operator, cluster := loadChart(t, "lockstep").Metadata.Version, loadChart(t, "lockstep-cluster").Metadata.Version; operator != cluster {
		t.Errorf("the operator's chart is %s, and that for clusters %s", operator, cluster)
	}
}

func TestTheSpecIsPassedOnAsItIs(t *testing.T) {
	for _, tt := range []struct{ values, kind, name string }{
		{"spec: {}", "LockstepCluster", "shop"},
		{`{name: "no", spec: {tls: {}, config: {save: "", activerehashing: "no", hash-seed: "{{ .Release.Name }}"}}}`, "LockstepCluster", "no"},
		{"{kind: LockstepShardSet, spec: {shards: 3, template: {networkPolicy: {}}}}", "LockstepShardSet", "shop"},
	} {
		got := clusterObjects(t, tt.values, "cluster.yaml")[0]
		spec := decodeValues(t, encode(t, got))["spec"]
		if got.GetKind() != tt.kind || got.GetName() != tt.name || !reflect.DeepEqual(spec, decodeValues(t, tt.values)["spec"]) {
			t.Errorf("%s gives:\n%s", tt.values, encode(t, got))
		}
	}
}

func TestTheChartForClustersRefusesMistakes(t *testing.T) {
	for values, want := range map[string]string{
		"replica: {replicaCount: 3}":           "replica", // left over from Bitnami's chart
		"instances: 3":                         "instances",
		"kind: Cluster":                        "LockstepShardSet",
		"kind: LockstepShardSet":               "shards",
		"name: Shop":                           "name",
		"spec: {durabilty: {mode: Quorum}}":    "durabilty",
		"spec: {users: [{name: a, rule: on}]}": "rule",
		"spec: {shards: 3}":                    "shards",
		"{kind: LockstepShardSet, spec: {shards: 2, template: {storage: {sise: 1Gi}}}}": "sise",
	} {
		if _, err := renderCluster(t, values); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error that names %s", values, err, want)
		}
	}
}

func TestHelmTestConnectsAsTheSpecRequires(t *testing.T) {
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		t.Fatal(err)
	}
	const host = "-e -h shop-rw.prod.svc "
	for values, want := range map[string]string{
		"":                              host + "DEL",
		"spec: {standby: {host: east}}": host + "EXISTS",
		"spec: {bootstrap: {replicaOf: {host: old}}}":                      host + "EXISTS",
		"{kind: LockstepShardSet, spec: {shards: 2, template: {tls: {}}}}": host + "-c --tls --cacert /trust/ca.crt DEL",
	} {
		pod := find[corev1.Pod](t, clusterObjects(t, values, "tests/connection.yaml"), "Pod", "shop-helm-test")
		if got := pod.Spec.Containers[0].Args; !slices.Equal(got, strings.Fields(want+" lockstep:helm-test")) {
			t.Errorf("with %q the arguments are %q, want %s", values, got, want)
		}
		restricted := podsecurity.LevelVersion{Level: podsecurity.LevelRestricted, Version: podsecurity.LatestVersion()}
		if result := policy.AggregateCheckResults(evaluator.EvaluatePod(restricted, &pod.ObjectMeta, &pod.Spec)); !result.Allowed {
			t.Errorf("with %q the pod is not restricted: %s", values, result.ForbiddenDetail())
		}
	}
	for _, values := range []string{"test: {enabled: false}", "spec: {tls: {clientCertificates: Required}}"} {
		if got := clusterObjects(t, values, "tests/connection.yaml"); len(got) > 0 {
			t.Errorf("with %q there is a test", values)
		}
	}
}

func TestTheNotesSayHowToConnectAndWhatUninstallingDeletes(t *testing.T) {
	for values, parts := range map[string][]string{
		"":                                   {"lockstepcluster/shop", "any Redis client to shop-rw.prod.svc:6379", "shop-app", "keeps its volume claims"},
		"spec: {storage: {ephemeral: true}}": {"deletes shop and its data"},
		"{kind: LockstepShardSet, spec: {shards: 2, template: {tls: {}}}}": {"lockstepshardset/shop", "a cluster client", "shop-trust"},
	} {
		files, err := renderCluster(t, values)
		if err != nil {
			t.Fatal(err)
		}
		for _, part := range parts {
			if !strings.Contains(files["NOTES.txt"], part) {
				t.Errorf("with %q, %q is missing from:\n%s", values, part, files["NOTES.txt"])
			}
		}
	}
}

func TestNullsAreLeftOutAndABareYesIsText(t *testing.T) {
	for values, want := range map[string]string{
		"spec: {tls: null, storage: {size: null}, config: {activerehashing: no, hz: 20}}": `
      {storage: {}, config: {activerehashing: "no", hz: 20}}`,
		"{kind: LockstepShardSet, spec: {instances: null, shards: 2, template: {config: {lazyfree-lazy-expire: yes}}}}": `
      {shards: 2, template: {config: {lazyfree-lazy-expire: "yes"}}}`,
	} {
		got := encode(t, clusterObjects(t, values, "cluster.yaml")[0])
		if !reflect.DeepEqual(decodeValues(t, got)["spec"], any(decodeValues(t, want))) {
			t.Errorf("%s gives:\n%s", values, got)
		}
	}
}

func TestTheChartTakesTheSpecOfEverySample(t *testing.T) {
	files, err := filepath.Glob("../config/samples/*_*.yaml")
	if err != nil || len(files) < 10 {
		t.Fatalf("found the samples %v: %v", files, err)
	}
	for _, sample := range readManifests(t, files...) {
		if kind := sample.GetKind(); kind == "LockstepCluster" || kind == "LockstepShardSet" {
			values, _ := sigsyaml.Marshal(map[string]any{"kind": kind, "spec": sample.Object["spec"]})
			clusterObjects(t, string(values), "cluster.yaml")
		}
	}
}

func TestTheTestPodFitsAQuotaAndOpenShift(t *testing.T) {
	objects := clusterObjects(t, "test: {platformAssignsUser: true}", "tests/connection.yaml")
	pod := find[corev1.Pod](t, objects, "Pod", "shop-helm-test")
	if resources := pod.Spec.Containers[0].Resources; len(resources.Requests) != 2 || len(resources.Limits) != 2 {
		t.Errorf("the resources are %v", resources)
	}
	if user := pod.Spec.SecurityContext.RunAsUser; user != nil {
		t.Errorf("the pod asks for the user %d", *user)
	}
}
