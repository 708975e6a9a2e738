package control

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/server/servertest/peers"
	"github.com/lockstep-db/lockstep/test/internal/deployed"
)

var (
	deployedPeers     = flag.String("deployed.peers", "", "run TestDeployed beside these servers of hack/get-peer, separated by commas")
	deployedRows      = flag.String("deployed.rows", "", "in each setup, measure only what matches, such as 'SET 64|memory|p99|killed'")
	deployedRounds    = flag.Int("deployed.rounds", 5, "rounds of each workload")
	deployedBurst     = flag.Duration("deployed.burst", 2*time.Second, "how long each round is")
	deployedFailovers = flag.Int("deployed.failovers", 5, "failovers for each setup and kind of fault")
	deployedDocs      = flag.String("deployed.docs", "", "publish the figures and the chart in this directory")
)

// TestDeployed is `make bench-deployed`. No figure fails it.
func TestDeployed(t *testing.T) {
	if *deployedPeers == "" {
		t.Skip("a benchmark: run `make bench-deployed`")
	}
	rows, err := regexp.Compile(*deployedRows)
	if err != nil {
		t.Fatalf("-deployed.rows: %v", err)
	}
	if *deployedRounds < 2 {
		t.Fatal("-deployed.rounds: a confidence interval needs at least 2")
	}
	report := deployed.Report{Plan: deployed.Plan{Rounds: *deployedRounds, Repeats: 1, Burst: *deployedBurst, Keys: 400_000,
		Rest: 10 * time.Second, Failovers: *deployedFailovers, Rows: rows}}
	if testing.Short() {
		report.Plan = deployed.Plan{Rounds: 3, Burst: 100 * time.Millisecond, Keys: 20_000, Failovers: 1, Rows: rows}
	}
	missing := len(deployed.InManual)
	for _, setup := range deployed.Setups {
		t.Run(strings.NewReplacer(", ", "-", " ", "-").Replace(setup.String()), func(t *testing.T) {
			report.Logf = t.Logf
			if err := report.Measure(t.Context(), setup, deployContestants(t, setup)); err != nil {
				t.Fatal(err)
			}
			if slices.Contains(deployed.InManual, setup) {
				missing--
			}
		})
	}
	fmt.Printf("%s\n%s", report.Details(), report.Summary())
	if *deployedDocs != "" && missing == 0 {
		if err := report.Publish(*deployedDocs); err != nil {
			t.Fatal(err)
		}
	}
}

func specOfSetup(setup deployed.Setup) (spec v1alpha1.LockstepClusterSpec) {
	spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Gi")}
	spec.Durability.Mode = v1alpha1.DurabilityAuto
	if setup.Quorum {
		spec.Durability.Mode = v1alpha1.DurabilityQuorum
	}
	if setup.Async {
		spec.Durability.Mode = v1alpha1.DurabilityAsync
	}
	if setup.MaxLoss {
		spec.Durability = boundedSpec(3, testBound).Durability
	}
	if setup.AlwaysCompress {
		spec.Replication.Compression = v1alpha1.CompressionAlways
	}
	if setup.TLS {
		spec.TLS = &v1alpha1.TLSSpec{}
	}
	if setup.NoRewrites {
		spec.Config = map[string]v1alpha1.DirectiveValue{"auto-aof-rewrite-percentage": "0"}
	}
	return spec
}

func deployLockstep(t *testing.T, setup deployed.Setup, spec v1alpha1.LockstepClusterSpec) (*cluster, *deployed.Contestant) {
	c := newNamespace(t)
	if setup.OneZone {
		c.addNodes(1)
	} else {
		c.addNodes(3)
	}
	c.kubelet.bindsSource = setup.Delay
	c.create(spec)
	c.start()
	c.ready()
	return c, &deployed.Contestant{Cluster: operated{c}, Name: "Lockstep", Password: c.password()}
}

func deployContestants(t *testing.T, setup deployed.Setup) []*deployed.Contestant {
	spec := specOfSetup(setup)
	c, ours := deployLockstep(t, setup, spec)
	if setup.MaxLoss {
		c.bounded()
		_, plain := deployLockstep(t, setup, specOfSetup(deployed.Setup{Async: true}))
		return []*deployed.Contestant{ours, plain}
	}
	if setup.BesideNever {
		spec.Replication.Compression = v1alpha1.CompressionNever
		_, plain := deployLockstep(t, setup, spec)
		return []*deployed.Contestant{ours, plain}
	}
	object := c.ready()
	v1alpha1.SetDefaults(object)
	object.Spec.MemoryPlan = v1alpha1.MemoryBuffered // the same backlog, which the peers can only keep in memory
	peer := deployed.Peer{Setup: setup, Config: desired.Config(object), DownAfter: object.Spec.Failover.DetectionTimeout.Duration}
	forClients := c.shareCertificate(&peer)
	if setup.TLS {
		ours.TLS = forClients
	}
	all := []*deployed.Contestant{ours}
	for name := range strings.SplitSeq(*deployedPeers, ",") {
		if setup.Peers == deployed.PeersCompress && !strings.HasPrefix(name, "valkey") {
			continue
		}
		program, err := peers.Server(name)
		c.succeeds(err)
		peer.Program, peer.Dir, peer.Host = program, t.TempDir(), stage.network.NewAddress()
		theirs, stop, err := peer.Start(t.Context(), ours)
		t.Cleanup(stop)
		c.succeeds(err)
		all = append(all, theirs)
	}
	if setup.Delay {
		for _, contestant := range all {
			address, err := contestant.LinkAddress(t.Context())
			c.succeeds(err)
			delayLinks(t, address)
			c.succeeds(contestant.Relink(t.Context()))
		}
	}
	return all
}

// shareCertificate gives a peer the certificate that the operator has issued, and returns what clients need to check it.
func (c *cluster) shareCertificate(peer *deployed.Peer) *tls.Config {
	export := func(name, key string) (file string, content []byte) {
		var secret corev1.Secret
		c.succeeds(stage.client.Get(c.t.Context(), types.NamespacedName{Namespace: c.namespace, Name: name}, &secret))
		file = filepath.Join(c.t.TempDir(), key)
		c.succeeds(os.WriteFile(file, secret.Data[key], 0o600))
		return file, secret.Data[key]
	}
	var ca []byte
	peer.CertFile, _ = export(desired.ClientSecretName("demo"), corev1.TLSCertKey)
	peer.KeyFile, _ = export(desired.ClientSecretName("demo"), corev1.TLSPrivateKeyKey)
	peer.CAFile, ca = export(desired.AppSecretName("demo"), desired.TrustKey)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	return &tls.Config{RootCAs: roots, ServerName: fmt.Sprintf("demo-rw.%s.svc", c.namespace)}
}

// operated is a cluster as the benchmark sees it.
type operated struct{ *cluster }

func (o operated) Primary() string { return o.primaryAddress() }

// Rejoin is the work of kubelet and operator.
func (operated) Rejoin(deployed.Instance) error { return nil }

func (o operated) Instances() (all []deployed.Instance) {
	for _, p := range o.kubelet.Pods() {
		if p.Process != nil {
			all = append(all, deployed.Instance{Address: net.JoinHostPort(p.IP, fmt.Sprint(desired.ClientPort)), PID: p.Process.Pid})
		}
	}
	return all
}

func (o operated) Ready() error {
	var object v1alpha1.LockstepCluster
	if err := stage.client.Get(o.t.Context(), o.key, &object); err != nil {
		return err
	}
	quorum := object.Spec.Durability.ResolvedMode() != v1alpha1.DurabilityAsync
	if s := object.Status; s.Phase != v1alpha1.PhaseHealthy || len(s.Voters) != 3 || (quorum && s.SyncReplicas != 1) {
		return errors.New(inWords(&object))
	}
	return nil
}
