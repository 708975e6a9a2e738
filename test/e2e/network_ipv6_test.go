package e2e

import (
	"fmt"
	"net/netip"
	"os"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/archive/storetest"
	"github.com/lockstep-db/lockstep/test/chaos"
)

func needIPv6(t *testing.T) {
	t.Helper()
	if os.Getenv("CLUSTER_IP_FAMILY") != "IPv6" {
		t.Skip("needs a Kubernetes with IPv6 only: run make test-networks")
	}
	needPlugin(t, "test-networks")
}

// mustHaveOnlyIPv6 checks the addresses of all nodes, pods and services.
func mustHaveOnlyIPv6(t *testing.T) {
	t.Helper()
	check := func(name, address string) {
		if ip, err := netip.ParseAddr(address); err != nil || !ip.Is6() {
			t.Errorf("%s has the address %q", name, address)
		}
	}
	var nodes corev1.NodeList
	succeed(t, kube.List(t.Context(), &nodes))
	for _, node := range nodes.Items {
		for _, address := range node.Status.Addresses {
			if address.Type != corev1.NodeHostName {
				check(node.Name, address.Address)
			}
		}
	}
	var pods corev1.PodList
	succeed(t, kube.List(t.Context(), &pods))
	for _, pod := range pods.Items {
		for _, address := range pod.Status.PodIPs {
			check(pod.Name, address.IP)
		}
	}
	var services corev1.ServiceList
	succeed(t, kube.List(t.Context(), &services))
	for _, service := range services.Items {
		for _, address := range service.Spec.ClusterIPs {
			if address != corev1.ClusterIPNone {
				check(service.Name, address)
			}
		}
	}
}

func TestIPv6ClusterFailsOverWithoutLosingAWrite(t *testing.T) {
	needIPv6(t)
	c := newCluster(t, "six", func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Durability.Mode, lc.Spec.Services.Sentinel = v1alpha1.DurabilityQuorum, &v1alpha1.SentinelSpec{}
	})
	c.waitTrue(v1alpha1.ConditionQuorumSatisfied)
	mustHaveOnlyIPv6(t)

	named := func(service string) string { return fmt.Sprintf("%s-%s.%s.svc:6379", c.name, service, c.namespace) }
	for _, fault := range []fault{processKilled, {name: "pod deleted", strike: deletePod}, {name: "node cut off", strike: cutNodeOff}} {
		waitStandby(t)
		before := c.waitReady().Status
		c.waitServicesAtRest()
		writer := chaos.Start(t.Context(), named("rw"), chaos.Options{Password: c.password(), Prefix: fault.name})
		c.waitWrites(writer, steady)
		struck, undo := fault.strike(c, c.pod(before.Primary))
		c.waitEpochAfter(before.Epoch)
		c.waitWrites(writer, writer.Acknowledged()+steady)
		if undo != nil {
			undo()
		}
		c.waitReady()
		history := writer.Stop()
		for _, overlap := range history.Overlaps() {
			t.Errorf("two primaries: %s", overlap)
		}
		c.waitSameData()
		for service, role := range map[string]string{"rw": "master", "ro": "slave"} {
			eventually(t, settle, "-"+service+" to lead to a "+role, func() (bool, string) {
				got := c.replicationField(named(service), "role")
				return got == role, got
			})
			if lost, err := history.Lost(t.Context(), named(service)); err != nil || len(lost) > 0 {
				t.Errorf("%s: -%s lacks %d of %d acknowledged writes: %v", fault.name, service, len(lost), len(history.Acked), err)
			}
		}
		t.Logf("%s: write gap %v; compared %d acknowledged writes", fault.name, history.GapAfter(struck), len(history.Acked))
	}

	discovering := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: "mymaster", SentinelAddrs: []string{c.name + "-sentinel." + c.namespace + ".svc:26379"},
		Password: c.password(), SentinelPassword: c.password(),
	})
	defer discovering.Close()
	succeed(t, discovering.Set(t.Context(), "found", "by Sentinel", 0).Err())
}

func TestIPv6ClusterWithTLSIsBackedUpAndRestored(t *testing.T) {
	needIPv6(t)
	c := newCluster(t, "kept", func(lc *v1alpha1.LockstepCluster) { lc.Spec.Instances, lc.Spec.TLS = 2, &v1alpha1.TLSSpec{} })
	c.backUpTo(storetest.S3(t, controlPlane))
	c.waitTrue(v1alpha1.ConditionBackupVerified)
	c.succeeds("cli kept SET state named", "OK")
	c.succeeds("backup kept --name release", "Done: 1 keys")
	if frame := c.succeeds("top kept -o json", `(?s).*"kept-2".*`); strings.Contains(frame, `"problem"`) {
		t.Error("top has a problem with an instance")
	}
	c.succeeds("switchover kept", "Done: kept-. is the primary")
	c.succeeds("cli kept SET state latest", "OK")
	c.succeeds("status kept", "Restorable:")
	c.succeeds("keys kept", `\nstate`)
	c.succeeds("restore copy --from kept", "Done")
	c.succeeds("cli copy GET state", "^latest\n$")
	c.succeeds("restore-keys kept --match state --backup release --replace", "")
	c.succeeds("cli kept GET state", "^named\n$")
}

func TestIPv6ShardSetIsScaled(t *testing.T) {
	needIPv6(t)
	s := newShardSet(t, "spread")
	s.fill()
	s.scale(3)
	s.waitReady()
	s.mustHaveRestingKeys()
}
