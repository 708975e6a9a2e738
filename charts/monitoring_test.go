package charts

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// findCustom is find for a type without tags.
func findCustom[T any](t *testing.T, all []*unstructured.Unstructured, kind, nameEnd string) (typed T) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(encode(t, find[map[string]any](t, all, kind, nameEnd))), &typed); err != nil {
		t.Fatal(err)
	}
	return typed
}

func TestThePodMonitorsFindThePodsAndTheirPorts(t *testing.T) {
	type podMonitor struct {
		Spec struct {
			Selector            metav1.LabelSelector
			PodMetricsEndpoints []struct{ Port string }
		}
	}
	all := objects(t, "monitoring: {podMonitor: {create: true}}")
	instance := desired.Pod(&v1alpha1.LockstepCluster{}, "demo-1", desired.PodInputs{})
	for name, pod := range map[string]corev1.PodTemplateSpec{
		"operator":  find[appsv1.Deployment](t, all, "Deployment", "operator").Spec.Template,
		"instances": {ObjectMeta: instance.ObjectMeta, Spec: instance.Spec},
	} {
		monitor := findCustom[podMonitor](t, all, "PodMonitor", name).Spec
		port := corev1.ContainerPort{Name: monitor.PodMetricsEndpoints[0].Port, ContainerPort: 8080, Protocol: corev1.ProtocolTCP}
		if !labels.SelectorFromSet(monitor.Selector.MatchLabels).Matches(labels.Set(pod.Labels)) || !slices.Contains(pod.Spec.Containers[0].Ports, port) {
			t.Errorf("%+v does not scrape the %s", monitor, name)
		}
	}
}

func TestEveryAlertLinksToWhatToDo(t *testing.T) {
	type rule struct {
		Alert               string
		Labels, Annotations map[string]string
	}
	type prometheusRule struct {
		Spec struct{ Groups []struct{ Rules []rule } }
	}
	page, err := os.ReadFile("../docs/monitoring.md")
	if err != nil {
		t.Fatal(err)
	}
	all := objects(t, "monitoring: {rules: {create: true, labels: {team: data}, disabled: [LockstepStalled]}}")
	rules := findCustom[prometheusRule](t, all, "PrometheusRule", "").Spec.Groups[0].Rules
	if documented := strings.Count(string(page), "### Lockstep"); len(rules) != documented-1 {
		t.Errorf("%d alerts with one disabled, and %d in the docs", len(rules), documented)
	}
	for _, r := range rules {
		if !strings.Contains(string(page), "### "+r.Alert+"\n") || !strings.HasSuffix(r.Annotations["runbook_url"], "monitoring.md#"+strings.ToLower(r.Alert)) ||
			r.Labels["team"] != "data" || r.Labels["severity"] == "" {
			t.Errorf("%+v", r)
		}
	}
	if _, err := render(t, "monitoring: {rules: {create: true, disabled: [Stalled]}}"); err == nil || !strings.Contains(err.Error(), "no alert Stalled") {
		t.Errorf("a misspelt alert: %v", err)
	}
}

func TestGrafanasSidecarFindsTheDashboard(t *testing.T) {
	m := find[corev1.ConfigMap](t, objects(t, "monitoring: {dashboard: {create: true, namespace: grafana}}"), "ConfigMap", "dashboard")
	if m.Namespace != "grafana" || m.Labels["grafana_dashboard"] != "1" || !json.Valid([]byte(m.Data["lockstep.json"])) || !json.Valid([]byte(m.Data["lockstep-shard-sets.json"])) {
		t.Errorf("%v", m)
	}
}

func TestMonitoringWhereNamespacesAreConfinedAndClusterIsTaken(t *testing.T) {
	all := objects(t, "monitoring: {namespaces: [shop], clusterLabel: lockstep_cluster, podMonitor: {create: true}, rules: {create: true}, dashboard: {create: true}}")
	for _, tt := range []struct{ kind, name, want, never string }{
		{"PodMonitor", "instances", `"namespace":"shop".*"targetLabel":"lockstep_cluster"`, `"any"`},
		{"PodMonitor", "operator", `"targetLabel":"lockstep_cluster"`, `"honorLabels":true`},
		{"PrometheusRule", "instances", `"namespace":"shop".*ReplicaLagging.*VolumeFull.*\(namespace, lockstep_cluster`, `lockstep_operator_|\bcluster\b`},
		{"PrometheusRule", "operator", `NoPrimary.*\(exported_namespace, lockstep_cluster.*ReplicaLagging.*NoOperator.*runbook_url.*absent`, `[(.]namespace|lockstep_epoch|VolumeFull`},
		{"ConfigMap", "dashboard", `lockstep_role\{namespace\S+ lockstep_cluster=\W+cluster.*_condition\{exported_namespace`, `, cluster`},
		{"ConfigMap", "dashboard", `_shard_set_slots\{exported_namespace.*\{\{lockstep_cluster`, `\{cluster`},
	} {
		text, err := json.Marshal(find[map[string]any](t, all, tt.kind, tt.name))
		if err != nil || !regexp.MustCompile(tt.want).Match(text) || regexp.MustCompile(tt.never).Match(text) {
			t.Errorf("%+v (%v): %s", tt, err, text)
		}
	}
}
