package e2e

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig"
)

// The Prometheus Operator runs as a process on the control plane's network. Prometheus and its config reloader run in the
// pod that it makes, from images of this machine's programs. Nothing but the chart's objects tells Prometheus of Lockstep.
func TestPrometheusOperatorScrapesAndAlerts(t *testing.T) {
	programs := needed(t, "LOCKSTEP_PROMETHEUS_OPERATOR", "test-prometheus-operator")
	installCRDs(t, os.Getenv("LOCKSTEP_PROMETHEUS_CRDS"))
	reloader := imageOf(t, filepath.Join(programs, "prometheus-config-reloader"), "/bin/prometheus-config-reloader")
	rig.Start(t, exec.Command(filepath.Join(programs, "operator"), "--log-level=warn", "--prometheus-config-reloader="+reloader,
		"--web.listen-address=127.0.0.1:"+strconv.Itoa(rig.FreePort(t))), "")
	pinned, err := os.ReadFile("hack/tools/programs") // conda-forge's build does not know its own version
	succeed(t, err)
	version := regexp.MustCompile(`prometheus=(\S+)`).FindSubmatch(pinned)[1]
	common := fmt.Sprintf("image: %s, version: v%s", imageOf(t, os.Getenv("LOCKSTEP_PROMETHEUS"), "/bin/prometheus"), version)

	for _, tt := range []struct {
		name, values, prometheus string
		clusterLabels            string // by which the operator's series and their alerts name the cluster
	}{
		{name: "plain", clusterLabels: `namespace="e2e-plain", cluster="plain"`},
		{
			name:          "confined", // as OpenShift confines monitors and rules, and with the label for Thanos
			values:        "monitoring.namespaces={e2e-confined},monitoring.clusterLabel=lockstep_cluster",
			prometheus:    "enforcedNamespaceLabel: namespace, ignoreNamespaceSelectors: true, overrideHonorLabels: true",
			clusterLabels: `exported_namespace="e2e-confined", lockstep_cluster="confined"`,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := newCluster(t, tt.name, func(lc *v1alpha1.LockstepCluster) { lc.Spec.TLS = &v1alpha1.TLSSpec{} })
			turnOnMonitoring(t, tt.values)
			p := startPrometheus(t, "e2e-prometheus-"+tt.name, common+", "+tt.prometheus)

			p.awaitSeries(2, `up{job="lockstep-operator"} == 1`)
			p.awaitSeries(3, fmt.Sprintf(`up{job="lockstep", namespace=%q, cluster=%q, pod=~"%[2]s-.+"} == 1`, c.namespace, c.name))
			p.awaitSeries(1, fmt.Sprintf(`lockstep_operator_cluster_ready_instances{%s} == 3`, tt.clusterLabels))
			p.mustEvaluateEveryAlert()
			p.awaitSeries(0, `up == 0 or ALERTS{severity="critical"}`)

			// The quota keeps the deleted pods away. A kubelet would restart killed or frozen servers before the alert fires.
			runKubectl(t, "create", "quota", "no-pods", "-n", c.namespace, "--hard=pods=0")
			runKubectl(t, "wait", "quota/no-pods", "-n", c.namespace, "--for=jsonpath={.status.hard.pods}=0")
			runKubectl(t, "delete", "pods", "-n", c.namespace, "--all", "--grace-period=1", "--wait=false")
			alert := fmt.Sprintf(`ALERTS{alertname="LockstepNoPrimary", alertstate="firing", %s}`, tt.clusterLabels)
			p.awaitSeries(1, alert)
			runKubectl(t, "delete", "quota/no-pods", "-n", c.namespace)
			p.awaitSeries(0, alert)
		})
	}
}

// turnOnMonitoring gives the operator's release the values of the manual and some more, until the test ends.
func turnOnMonitoring(t *testing.T, more string) {
	t.Helper()
	upgrade := exec.Command("helm", "upgrade", "lockstep", "charts/lockstep", "--namespace", operatorNamespace, "--reuse-values",
		"--values", "-", "--set", "monitoring.podMonitor.interval=2s", "--set", more)
	upgrade.Stdin = strings.NewReader(yamlInManual(t, "docs/monitoring.md", "podMonitor"))
	outputOf(t, upgrade)
	t.Cleanup(func() { outputOf(t, exec.Command("helm", "rollback", "lockstep", "--namespace", operatorNamespace)) })
}

// prometheusPod is a Prometheus that the Prometheus Operator runs.
type prometheusPod struct {
	t   *testing.T
	api string
}

// startPrometheus selects monitors and rules as kube-prometheus-stack does. Spec is more fields, in YAML's flow style.
func startPrometheus(t *testing.T, namespace, spec string) prometheusPod {
	t.Helper()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}
	succeed(t, kube.Create(t.Context(), ns))
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(runKubectl(t, "get", "events,pods", "-n", namespace), runKubectl(t, "get", "prometheus", "-n", namespace, "-o", "yaml"))
		}
		runKubectl(t, "delete", "clusterrolebinding", namespace)
		removeNamespace(t, ns)
	})
	runKubectl(t, "create", "clusterrolebinding", namespace, "--clusterrole=view", "--serviceaccount="+namespace+":default")
	applyManifest(t, namespace, fmt.Sprintf(`
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: main}
spec: {
  podMonitorNamespaceSelector: {}, podMonitorSelector: {matchLabels: {release: kube-prometheus-stack}},
  ruleNamespaceSelector: {}, ruleSelector: {matchLabels: {release: kube-prometheus-stack}},
  evaluationInterval: 2s, %s}`, spec))
	pod := &corev1.Pod{}
	eventually(t, settle, "Prometheus to be ready", func() (bool, string) {
		err := kube.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "prometheus-main-0"}, pod)
		ready := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
		})
		return ready, fmt.Sprint(err, pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
	})
	return prometheusPod{t, "http://" + net.JoinHostPort(pod.Status.PodIP, "9090") + "/api/v1/"}
}

// get decodes the data of a reply of Prometheus's API.
func (p prometheusPod) get(path string, data any) {
	p.t.Helper()
	response, err := http.Get(p.api + path)
	succeed(p.t, err)
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		p.t.Fatalf("GET %s: %s", path, response.Status)
	}
	succeed(p.t, json.NewDecoder(response.Body).Decode(&struct{ Data any }{data}))
}

func (p prometheusPod) awaitSeries(want int, query string) {
	p.t.Helper()
	eventually(p.t, settle, fmt.Sprintf("%d series of %s", want, query), func() (bool, string) {
		var data struct {
			Result []struct{ Metric map[string]string }
		}
		p.get("query?query="+url.QueryEscape(query), &data)
		return len(data.Result) == want, fmt.Sprint(data.Result)
	})
	p.t.Logf("%d series of %s", want, query)
}

// mustEvaluateEveryAlert matters because the Prometheus Operator drops a PrometheusRule that it finds fault with.
func (p prometheusPod) mustEvaluateEveryAlert() {
	p.t.Helper()
	file, err := os.ReadFile("charts/lockstep/files/rules.yaml")
	succeed(p.t, err)
	alerts := regexp.MustCompile(`alert: (\w+)`).FindAllStringSubmatch(string(file), -1)
	eventually(p.t, settle, "every alert to be evaluated", func() (bool, string) {
		var data struct {
			Groups []struct {
				Rules []struct{ Name, Health, LastError string }
			}
		}
		p.get("rules", &data)
		loaded := map[string]bool{}
		for _, group := range data.Groups {
			for _, rule := range group.Rules {
				if rule.Health != "ok" {
					return false, fmt.Sprintf("%+v", rule)
				}
				loaded[rule.Name] = true
			}
		}
		return len(loaded) == len(alerts), fmt.Sprintf("%d of %d: %v", len(loaded), len(alerts), loaded)
	})
}
