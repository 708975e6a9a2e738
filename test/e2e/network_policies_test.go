package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/storetest"
)

const operatorHealthPort = 8081

func needEnforcedPolicies(t *testing.T) {
	t.Helper()
	if os.Getenv("CLUSTER_NETWORK_POLICIES") != "enforced" {
		t.Skip("needs a Kubernetes that enforces them: run make test-networks")
	}
	needPlugin(t, "test-networks")
}

// advisedPolicies returns the examples of the section to which the production checklist links: a cluster's policy, and
// the values of the operator's chart.
func advisedPolicies(t *testing.T) (policy *v1alpha1.NetworkPolicySpec, chartValues string) {
	t.Helper()
	read := func(name string) string {
		text, err := os.ReadFile(name)
		succeed(t, err)
		return string(text)
	}
	if !strings.Contains(read("docs/production.md"), "(access-control.md#network-policies)") {
		t.Fatal("the checklist no longer links to the section that this test reads")
	}
	_, section, _ := strings.Cut(read("docs/access-control.md"), "\n## Network policies\n")
	section, _, _ = strings.Cut(section, "\n#")
	examples := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(section, -1)
	if len(examples) != 2 {
		t.Fatalf("the section has %d examples, want a cluster's and the chart's", len(examples))
	}
	var advised, sample v1alpha1.LockstepCluster
	succeed(t, yaml.UnmarshalStrict([]byte(examples[0][1]), &advised))
	succeed(t, yaml.UnmarshalStrict([]byte(read("config/samples/lockstep_v1alpha1_production.yaml")), &sample))
	if !equality.Semantic.DeepEqual(advised.Spec.NetworkPolicy, sample.Spec.NetworkPolicy) {
		t.Errorf("the production sample has the policy %+v, and the manual %+v", sample.Spec.NetworkPolicy, advised.Spec.NetworkPolicy)
	}
	return advised.Spec.NetworkPolicy, examples[1][1]
}

// setOperatorValues upgrades the operator's release with more values.
func setOperatorValues(t *testing.T, values string) {
	t.Helper()
	helm := exec.Command("helm", "upgrade", "lockstep", "charts/lockstep", "--namespace", operatorNamespace,
		"--reuse-values", "--values", "-")
	helm.Stdin = strings.NewReader(values)
	if out, err := helm.CombinedOutput(); err != nil {
		t.Fatalf("helm upgrade with %q: %v\n%s", values, err, out)
	}
}

func createNamespace(t *testing.T, name string) string {
	t.Helper()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}
	succeed(t, kube.Create(t.Context(), ns))
	t.Cleanup(func() { removeNamespace(t, ns) })
	return name
}

// tlsDialer connects from a pod, and trusts the cluster's certificate for the name of its writers' service.
func (c *cluster) tlsDialer(from networkStack) func(context.Context, string, string) (net.Conn, error) {
	trust := &corev1.Secret{}
	succeed(c.t, kube.Get(c.t.Context(), client.ObjectKey{Namespace: c.namespace, Name: c.name + "-trust"}, trust))
	config := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: c.name + "-rw"}
	config.RootCAs.AppendCertsFromPEM(trust.Data["ca.crt"])
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := from.dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return tls.Client(conn, config), nil
	}
}

// mustServe writes a value through -rw from a pod, and reads it through -ro.
func (c *cluster) mustServe(from networkStack, value string) {
	c.t.Helper()
	writer := redis.NewClient(&redis.Options{Addr: c.service("rw"), Password: c.password(), Dialer: c.tlsDialer(from)})
	defer writer.Close()
	reader := redis.NewClient(&redis.Options{Addr: c.service("ro"), Password: c.password(), Dialer: c.tlsDialer(from)})
	defer reader.Close()
	eventually(c.t, settle, from.name+" to write and read "+value, func() (bool, string) {
		written, read := writer.Set(c.t.Context(), "state", value, 0), reader.Get(c.t.Context(), "state")
		return written.Err() == nil && read.Val() == value, fmt.Sprint(written, "; ", read)
	})
}

// waitEpochAfter waits until a failover into a later epoch is complete.
func (c *cluster) waitEpochAfter(epoch int64) {
	c.t.Helper()
	eventually(c.t, settle, "a new primary", func() (bool, string) {
		now := c.get().Status
		return now.Epoch > epoch && now.Failover == nil, fmt.Sprintf("epoch %d, failover %+v", now.Epoch, now.Failover)
	})
}

// scrape returns the metrics at a port as a pod sees them.
func scrape(from networkStack, port openPort) (string, error) {
	scraper := &http.Client{Transport: &http.Transport{DialContext: from.dial, DisableKeepAlives: true}, Timeout: settle}
	response, err := scraper.Get("http://" + port.address() + "/metrics")
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return string(body), err
}

// waitStandbySeenFrom is waitStandby for operators whose metrics only that pod may read.
func waitStandbySeenFrom(t *testing.T, from networkStack) {
	t.Helper()
	eventually(t, settle, "the leading operator to have a standby", func() (bool, string) {
		leader, ports := operatorLeader(t), openPorts(t, operatorNamespace)
		return slices.ContainsFunc(ports, func(port openPort) bool {
			if port.pod == leader.Name || port.number != desired.HTTPPort {
				return false
			}
			metrics, err := scrape(from, port)
			return err == nil && standbyMetric.MatchString(metrics)
		}), fmt.Sprint(leader.Name, " leads; open ports: ", ports)
	})
}

// TestNetworkPoliciesOfTheChecklist: with the manual's policies, all works and each pod reaches only what it should.
func TestNetworkPoliciesOfTheChecklist(t *testing.T) {
	needEnforcedPolicies(t)
	policy, chartValues := advisedPolicies(t)
	const noOperatorPolicy = "networkPolicy: {create: false}"
	setOperatorValues(t, chartValues)
	t.Cleanup(func() { setOperatorValues(t, noOperatorPolicy) })
	stranger := startIdlePod(t, createNamespace(t, "e2e-stranger"), "stranger")
	prometheus := startIdlePod(t, createNamespace(t, "monitoring"), "prometheus")
	c := &cluster{t: t, name: "orders", namespace: createNamespace(t, "e2e-orders")}
	application := startIdlePod(t, c.namespace, "application")
	c.create(func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.TLS, lc.Spec.NetworkPolicy, lc.Spec.Services.Sentinel = &v1alpha1.TLSSpec{}, policy, &v1alpha1.SentinelSpec{}
	})
	c.mustServe(application, "first")

	c.backUpTo(storetest.S3(t, controlPlane))
	c.waitTrue(v1alpha1.ConditionBackupVerified)
	c.succeeds("backup orders --name first", "Done: 1 keys")

	ports := openPorts(t, c.namespace, operatorNamespace)
	for _, component := range []string{desired.ComponentServer, desired.ComponentArchiver, "operator"} {
		if !slices.ContainsFunc(ports, func(p openPort) bool { return p.component == component }) {
			t.Fatalf("found no port of the component %s among %v", component, ports)
		}
	}
	services := []string{c.service("rw"), c.service("ro"), c.service("r"), "lockstep-operator-metrics." + operatorNamespace + ":8080"}
	if reached := stranger.reaches(t, services...); slices.Contains(reached, true) {
		t.Errorf("the stranger reaches the services %v: %v", services, reached)
	}
	stranger.mustReachExactly(t, ports, func(openPort) bool { return false })
	application.mustReachExactly(t, ports, func(p openPort) bool {
		return p.number == desired.ClientPort || p.number == desired.SentinelPort
	})
	prometheus.mustReachExactly(t, ports, func(p openPort) bool { return p.number == desired.HTTPPort })
	for _, port := range ports {
		if port.number != desired.HTTPPort || port.component == desired.ComponentArchiver { // the operator exports the archiver's state
			continue
		}
		if metrics, err := scrape(prometheus, port); err != nil || !strings.Contains(metrics, "\n# TYPE ") {
			t.Errorf("%s gives no metrics: %v\n%.200s", port, err, metrics)
		}
	}
	leader := operatorLeader(t)
	networkOf(t, leader).mustReachExactly(t, ports, func(p openPort) bool {
		return p.component != "operator" || p.pod == leader.Name || p.number == operatorHealthPort
	})

	for i, strike := range []strike{killProcess, withOperatorKilled(killProcess), deletePod} {
		waitStandbySeenFrom(t, prometheus)
		before := c.waitReady().Status
		strike(c, c.pod(before.Primary))
		c.waitEpochAfter(before.Epoch)
		c.mustServe(application, fmt.Sprint("after fault ", i))
		last := c.waitReady().Status.LastFailover
		t.Logf("%s: %s", last.Reason, stepsText(last.Steps))
	}
	c.waitTrue(v1alpha1.ConditionBackupCurrent)
	c.succeeds("restore-keys orders --match state --backup first --replace", "")
	c.succeeds("cli orders GET state", "^first\n$")

	// Without the policies the stranger reaches everything, so nothing else has stopped it.
	setOperatorValues(t, noOperatorPolicy)
	c.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.NetworkPolicy = nil })
	eventually(t, settle, "the policies to end", func() (bool, string) {
		var left networkingv1.NetworkPolicyList
		succeed(t, kube.List(t.Context(), &left, client.InNamespace(c.namespace)))
		reached := stranger.reaches(t, services...)
		ended := len(left.Items) == 0 && !slices.Contains(reached, false)
		return ended, fmt.Sprint(len(left.Items), " policies; services reached: ", reached)
	})
	stranger.mustReachExactly(t, openPorts(t, c.namespace, operatorNamespace), func(openPort) bool { return true })
}

// TestNetworkPoliciesLetShardsMoveKeys: the shards of a set admit each other, even if clients names none of them.
func TestNetworkPoliciesLetShardsMoveKeys(t *testing.T) {
	needEnforcedPolicies(t)
	s := newShardSet(t, "guarded")
	// The test is the only client. Its connections come from the control plane.
	own := netip.MustParseAddr(controlPlane)
	block := netip.PrefixFrom(own, own.BitLen()).String()
	s.kubectl("patch", "--type", "merge", "--patch",
		`{"spec": {"template": {"networkPolicy": {"clients": [{"ipBlock": {"cidr": "`+block+`"}}]}}}}`)
	neighbour := startIdlePod(t, s.seed.namespace, "neighbour")
	for _, shard := range s.get().Status.Shards {
		eventually(t, settle, "the policy of "+shard.Name, func() (bool, string) {
			return !neighbour.reaches(t, s.shard(shard.Name).service("rw"))[0], "a pod that is no client connects"
		})
	}
	s.fill()
	s.scale(3)
	s.waitReady()
	s.mustHaveRestingKeys()
}
