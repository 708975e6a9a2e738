package control

import (
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

const (
	prometheusAddress = "127.0.0.1:9090" // in the tests' own network namespace
	chartFiles        = "../../charts/lockstep/files/"
)

func prometheusProgram(t *testing.T) string {
	program := os.Getenv("LOCKSTEP_TEST_PROMETHEUS")
	if program == "" || !kubelet.Isolated() {
		t.Skip("needs Prometheus and a mount namespace: run make test-monitoring")
	}
	return program
}

func TestPrometheusSeesFaultsComeAndGo(t *testing.T) {
	program := prometheusProgram(t)
	rig.Program(t, "lockstep-archiver")
	c := newCluster(t, v1alpha1.LockstepClusterSpec{
		Paused:     true, // until the volumes are mounted
		Failover:   v1alpha1.FailoverSpec{Automatic: new(false)},
		Config:     map[string]v1alpha1.DirectiveValue{"maxmemory": "64mb"},
		Monitoring: watchedQueue(),
	})
	volumes := c.kubelet.Dir
	c.succeeds(syscall.Mount("volumes", volumes, "tmpfs", 0, "size=400m"))
	t.Cleanup(func() { c.succeeds(syscall.Unmount(volumes, syscall.MNT_DETACH)) })
	c.mergeSpec(`{"paused": false}`)
	primary, replica := c.ready().Status.Primary, "demo-3"
	if primary == replica {
		replica = "demo-2"
	}
	c.startPrometheus(program)
	signal := func(name string, sig syscall.Signal) func() {
		return func() { c.succeeds(c.kubelet.signal(name, sig)) }
	}
	maxmemory := func(size string) func() {
		return func() { c.mergeSpec(`{"config": {"maxmemory": "` + size + `"}}`) }
	}
	filler := filepath.Join(volumes, "filler")

	c.alerts("LockstepReplicaLagging", func() {
		signal(replica, syscall.SIGSTOP)()
		c.succeeds(c.clientOf(primary).Set(t.Context(), "large", strings.Repeat("x", 8<<20), 0).Err())
		c.hasData("lockstep_replica_lag_bytes > 8e6")
	}, signal(replica, syscall.SIGCONT))
	c.alerts("LockstepNoPrimary", signal(primary, syscall.SIGSTOP), signal(primary, syscall.SIGCONT))
	c.alerts("LockstepMemoryFull", maxmemory("8mb"), maxmemory("64mb"))
	c.alerts("LockstepVolumeFull", func() {
		_ = os.WriteFile(filler, make([]byte, 400<<20), 0o600) // it fails when the volume is full
	}, func() { c.succeeds(os.Remove(filler)) })

	archiver := c.startBackup()
	c.alerts("LockstepBackupStale", func() {
		c.mergeSpec(`{"backup": {"credentialsSecret": {"name": "missing"}}}`) // so that it gets no successor
		_ = c.kubelet.signal(archiver, syscall.SIGSTOP)                       // the operator may have been faster
		c.hasData("time() - lockstep_operator_backup_current_timestamp_seconds > 45")
	}, func() { c.mergeSpec(`{"backup": {"credentialsSecret": null}}`) })

	if c.clientOf(primary).Incr(t.Context(), "large").Err() == nil {
		t.Error("no error reply for the dashboard to show")
	}
	c.everyPanelHasData("dashboard.json", "standby_lag", "backup_last_verified", "stream_group_lag")
}

func watchedQueue() v1alpha1.MonitoringSpec {
	return v1alpha1.MonitoringSpec{KeyGroups: []v1alpha1.KeyText{"c*"}, Keys: []v1alpha1.WatchedKey{{Name: "celery"}, {Name: "orders"}}}
}

func TestPrometheusSeesAQueueFillFailOverAndEmpty(t *testing.T) {
	program := prometheusProgram(t)
	c := newCluster(t, v1alpha1.LockstepClusterSpec{Monitoring: watchedQueue()})
	first := c.ready().Status.Primary
	c.startPrometheus(program)
	const length = `lockstep_key_length{key="celery"}`
	c.hasData(length + " == 0")
	var next string
	c.alerts("QueueTooLong", func() {
		primary := c.clientOf(first)
		c.succeeds(primary.XGroupCreateMkStream(t.Context(), "orders", "billing", "0").Err())
		c.succeeds(primary.RPush(t.Context(), "celery", slices.Repeat([]any{"job"}, 1500)...).Err())
		c.succeeds(primary.Do(t.Context(), "WAIT", 2, 0).Err())
	}, func() {
		c.signalAll(syscall.SIGKILL, first)
		next = c.failedOver(1).To
		c.hasData(fmt.Sprintf(`lockstep_key_length{key="celery", pod=%q} == 1500 and on () count(%s) == 1`, next, length))
		c.hasData(`ALERTS{alertname="QueueTooLong", alertstate="firing"}`)
		c.succeeds(c.clientOf(next).Del(t.Context(), "celery").Err())
	})
	c.hasData(length + " == 0")
	c.hasData(`max by (db, key, group) (lockstep_stream_group_lag{group="billing"}) == 0`)
	c.hasData(fmt.Sprintf(`count(lockstep_key_group_keys{pattern="c*"}) == 2 unless on () lockstep_key_group_keys{pod=%q}`, next))
}

// sampleAlert returns the rule file within the sample, with shorter times.
func (c *cluster) sampleAlert() []byte {
	text, err := os.ReadFile("../../config/samples/prometheus/queue_alert.yaml")
	c.succeeds(err)
	_, rules, _ := strings.Cut(string(text), "\nspec:\n")
	return []byte(strings.NewReplacer("for: 10m", "for: 1s", "[1m]", "[5s]").Replace(rules))
}

func (c *cluster) succeeds(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// startBackup returns the name of the archiver's pod, once the archive is current.
func (c *cluster) startBackup() string {
	c.mergeSpec(`{"backup": {"destination": "s3://unused?endpoint=http://127.0.0.1:1", "drillSchedule": "Never"}}`)
	c.says(v1alpha1.ConditionBackupCurrent, v1alpha1.ReasonArchiving, "")
	pods := slices.Collect(maps.Values(c.podsByUID()))
	return pods[slices.IndexFunc(pods, func(name string) bool { return strings.Contains(name, desired.ComponentArchiver) })]
}

// startPrometheus runs the chart's rules without their delays, on targets with the labels that its PodMonitors give.
func (c *cluster) startPrometheus(program string) {
	operator := httptest.NewServer(promhttp.HandlerFor(c.metrics, promhttp.HandlerOpts{}))
	c.t.Cleanup(operator.Close)
	config := fmt.Sprintf(`
global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [rules.yaml, sample.yaml]
scrape_configs:
- {job_name: lockstep-operator, honor_labels: true, static_configs: [{targets: [%q], labels: {namespace: lockstep-system}}]}
- job_name: lockstep
  static_configs:
`, operator.Listener.Addr())
	for _, m := range c.get().Status.Members {
		host, _, err := net.SplitHostPort(c.kubelet.clientAddress(m.Name))
		c.succeeds(err)
		config += fmt.Sprintf("  - {targets: ['%s:8080'], labels: {namespace: %s, cluster: %s, pod: %s}}\n", host, c.namespace, c.key.Name, m.Name)
	}
	rules, err := os.ReadFile(chartFiles + "rules.yaml")
	c.succeeds(err)
	server := exec.Command(program, "--config.file=config.yaml", "--storage.tsdb.path=data", "--web.listen-address="+prometheusAddress, "--log.level=warn")
	server.Dir = c.t.TempDir()
	c.succeeds(os.WriteFile(filepath.Join(server.Dir, "config.yaml"), []byte(config), 0o600))
	c.succeeds(os.WriteFile(filepath.Join(server.Dir, "rules.yaml"), regexp.MustCompile(`for: \w+`).ReplaceAll(rules, []byte("for: 1s")), 0o600))
	c.succeeds(os.WriteFile(filepath.Join(server.Dir, "sample.yaml"), c.sampleAlert(), 0o600))
	rig.Start(c.t, server, "")
	c.hasData(fmt.Sprint("sum(up) == ", 1+c.get().Spec.Instances))
}

// hasData waits until Prometheus answers a query with a series.
func (c *cluster) hasData(query string) {
	c.t.Helper()
	c.eventually("data for "+query, func(*v1alpha1.LockstepCluster) bool {
		reply, err := http.PostForm("http://"+prometheusAddress+"/api/v1/query", url.Values{"query": {query}})
		if err != nil {
			return false
		}
		defer reply.Body.Close()
		var answer struct{ Data struct{ Result []any } }
		return json.NewDecoder(reply.Body).Decode(&answer) == nil && len(answer.Data.Result) > 0
	})
}

func (c *cluster) alerts(name string, fault, repair func()) {
	c.t.Helper()
	firing := fmt.Sprintf(`ALERTS{alertname=%q, alertstate="firing", namespace=%q, cluster="demo"}`, name, c.namespace)
	c.ready()
	c.hasData("absent(" + firing + ")")
	fault()
	c.hasData(firing)
	repair()
	c.hasData("absent(" + firing + ")")
	c.t.Logf("%s fired and cleared", name)
}

// everyPanelHasData takes parts of the names of metrics that this cluster lacks. Their queries only have to be valid.
func (c *cluster) everyPanelHasData(file string, lacking ...string) {
	text, err := os.ReadFile(chartFiles + file)
	c.succeeds(err)
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	c.succeeds(json.Unmarshal(text, &dashboard))
	variables := strings.NewReplacer("$namespace", c.namespace, "$cluster", c.key.Name, "$shard", c.key.Name, "$set", c.get().ShardSet(), "$__rate_interval", "5m")
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			query := "(" + variables.Replace(target.Expr) + ") >= 0" // and not NaN
			if slices.ContainsFunc(lacking, func(metric string) bool { return strings.Contains(query, metric) }) {
				query = "absent(" + query + ")"
			}
			c.hasData(query)
		}
	}
	c.t.Logf("%d panels have data", len(dashboard.Panels))
}
