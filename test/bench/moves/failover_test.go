package moves

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/test/internal/shards"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/apiserver"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

const namespace = metav1.NamespaceDefault

// victim is the first of three shards. It has movingKey, and two replicas.
type victim struct {
	password string
	primary  func() string // where a client would be sent now; empty for nowhere
	kill     func()
}

func BenchmarkKilledPrimary(b *testing.B) {
	log.SetLogger(logr.Discard())
	logging.Disable() // each dial that fails would be a line
	var results table
	b.Run("lockstep", func(b *testing.B) {
		nodes := startOperator(b)
		set := &v1alpha1.LockstepShardSet{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "set"}, Spec: v1alpha1.LockstepShardSetSpec{Shards: 3}}
		check(b, nodes.API.Client.Create(b.Context(), set))
		for range *rounds {
			results.column(0)("write gap", operatedVictim(b, nodes, set).gap(b))
		}
	})
	for i, peer := range []string{"valkey91", "redis86"} {
		for range *rounds {
			b.Run(peer, func(b *testing.B) { results.column(1+i)("write gap", peerVictim(b, peer).gap(b)) })
		}
	}
	if !b.Failed() {
		results.print()
	}
}

// gap is the time from the kill to the next acknowledged write.
func (v victim) gap(b *testing.B) time.Duration {
	write := func() error {
		address := v.primary()
		if address == "" {
			return errors.New("there is no primary")
		}
		c := redis.NewClient(&redis.Options{Addr: address, Password: v.password, MaxRetries: -1, DialerRetries: 1, DialerRetryTimeout: time.Nanosecond})
		defer c.Close()
		return c.Incr(b.Context(), movingKey).Err()
	}
	rig.Until(b, "the shard takes writes", write)
	killed := time.Now()
	v.kill()
	rig.Until(b, "the shard takes writes again", write)
	return time.Since(killed)
}

// peerVictim suspects a node as soon as the operator would, and not after the default 15 seconds.
func peerVictim(b *testing.B, peer string) victim {
	var defaults v1alpha1.LockstepCluster
	v1alpha1.SetDefaults(&defaults)
	nodes := shards.StartPeers(b, rig.Peer(b, peer), []string{"0-5460", "replica", "replica", "5461-10921", "10922-16383"},
		"--appendonly", "yes", "--cluster-node-timeout", fmt.Sprint(defaults.Spec.Failover.DetectionTimeout.Milliseconds()))
	bystander := nodes[3].Client(b)
	return victim{kill: nodes[0].Kill, primary: func() string {
		if words := strings.Fields(fmt.Sprint(bystander.Do("GET", movingKey))); words[0] == "MOVED" {
			return words[2]
		}
		return ""
	}}
}

func operatedVictim(b *testing.B, nodes *kubelet.Kubelet, set *v1alpha1.LockstepShardSet) victim {
	get := func(name string, into client.Object) {
		check(b, nodes.API.Client.Get(b.Context(), client.ObjectKey{Namespace: namespace, Name: name}, into))
	}
	var shard v1alpha1.LockstepCluster
	rig.Until(b, "the set is healthy", func() error {
		time.Sleep(time.Second) // leaves the CPU to the operator
		if get(set.Name, set); set.Status.ReadyShards < set.Spec.Shards {
			return fmt.Errorf("%+v", set.Status)
		}
		if get(set.Status.Shards[0].Name, &shard); shard.Status.Phase != v1alpha1.PhaseHealthy || len(shard.Status.Voters) < 3 {
			return fmt.Errorf("%+v", shard.Status)
		}
		return nil
	})
	if last := shard.Status.LastFailover; last != nil && last.From != "" {
		steps, _ := json.Marshal(last.Steps) // they came as JSON
		b.Logf("the last failover, by the operator: %s, %s", last.Reason, steps)
	}
	var secret corev1.Secret
	get(desired.AppSecretName(set.Name), &secret)
	v := victim{password: string(secret.Data[corev1.BasicAuthPasswordKey]), primary: func() string {
		address, err := nodes.Network.Route(b.Context(), namespace, shard.Name+"-rw")
		check(b, err)
		return address
	}}
	for _, pod := range nodes.Pods() {
		if pod.Name == shard.Status.Primary {
			v.kill = func() { check(b, pod.Process.Kill()) }
		}
	}
	return v
}

// startOperator runs the operator's program on a real API server, and returns the simulated nodes.
func startOperator(b *testing.B) *kubelet.Kubelet {
	apiserver.Require(b)
	operator, server := rig.Program(b, "lockstep-operator"), rig.Program(b, "lockstep-server")
	scheme := runtime.NewScheme()
	check(b, errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	api, err := apiserver.Start(apiserver.Options{Scheme: scheme, CRDFolders: []string{"../../../config/crd/bases"}, Flags: kubelet.APIServerFlags()})
	check(b, err)
	b.Cleanup(func() { check(b, api.Stop()) })
	network, err := kubelet.NewNetwork(b.Context(), api.Client)
	check(b, err)
	b.Cleanup(network.Close)

	nodes := &kubelet.Kubelet{API: api, Network: network, Dir: b.TempDir(), Logf: b.Logf, Program: func(_, _ string) (string, error) { return server, nil }}
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	b.Cleanup(func() { stop(); running.Wait() })
	running.Go(func() {
		if err := nodes.Run(ctx); err != nil {
			b.Error(err)
		}
	})

	kubeconfig := filepath.Join(nodes.Dir, "kubeconfig")
	check(b, os.WriteFile(kubeconfig, api.Kubeconfig, 0o600))
	cmd := exec.Command(operator, "--instance-image=lockstep:bench",
		fmt.Sprint("--metrics-address=127.0.0.1:", rig.FreePort(b)), fmt.Sprint("--health-address=127.0.0.1:", rig.FreePort(b)))
	cmd.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig, "POD_NAME=operator", "POD_IP=127.0.0.1", "POD_NAMESPACE="+namespace)
	rig.Start(b, cmd, "")
	return nodes
}

func check(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}
