package desired

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	podsecurity "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestPodsSatisfyTheRestrictedPodSecurityStandard(t *testing.T) {
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		t.Fatal(err)
	}
	restricted := podsecurity.LevelVersion{Level: podsecurity.LevelRestricted, Version: podsecurity.LatestVersion()}
	for _, file := range []string{"lockstep_v1alpha1_lockstepcluster.yaml", "lockstep_v1alpha1_ephemeral.yaml"} {
		pod := Pod(sample(t, file), "demo-1", inputs)
		for _, result := range evaluator.EvaluatePod(restricted, &pod.ObjectMeta, &pod.Spec) {
			if !result.Allowed {
				t.Errorf("%s: %s: %s", file, result.ForbiddenReason, result.ForbiddenDetail)
			}
		}
	}
}

func TestContainersHaveTheSeccompProfileOfTheSpec(t *testing.T) {
	file := "lockstep.json"
	for want, asked := range map[corev1.SeccompProfileType]*corev1.SeccompProfile{
		corev1.SeccompProfileTypeRuntimeDefault: nil,
		corev1.SeccompProfileTypeLocalhost:      {Type: corev1.SeccompProfileTypeLocalhost, LocalhostProfile: &file},
	} {
		cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
		cluster.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Snapshot: &v1alpha1.SnapshotSpec{ClaimName: "backup"}}
		cluster.Spec.PodSecurityContext = &corev1.PodSecurityContext{SeccompProfile: asked}
		pod := Pod(cluster, "demo-1", inputs).Spec
		for _, container := range slices.Concat(pod.InitContainers, pod.Containers) {
			if got := container.SecurityContext.SeccompProfile.Type; got != want {
				t.Errorf("%s has the profile %s, want %s", container.Name, got, want)
			}
		}
	}
}

func TestPodsHaveNoAccessToTheKubernetesAPI(t *testing.T) {
	pod := Pod(sample(t, "lockstep_v1alpha1_lockstepcluster.yaml"), "demo-1", inputs)
	if mount := pod.Spec.AutomountServiceAccountToken; mount == nil || *mount {
		t.Error("the token of the service account would be mounted")
	}
}

func TestThePodMountsNoKeyButItsOwn(t *testing.T) {
	pod := Pod(sample(t, "lockstep_v1alpha1_lockstepcluster.yaml"), "demo-1", inputs)
	for _, volume := range pod.Spec.Volumes {
		if s := volume.Secret; s != nil && s.SecretName != ServerSecretName("demo") && s.SecretName != ClientSecretName("demo") {
			t.Errorf("the pod mounts the secret %s", volume.Secret.SecretName)
		}
	}
}

func TestWhichChangesNeedANewPod(t *testing.T) {
	tests := []struct {
		name   string
		change func(*v1alpha1.LockstepCluster, *PodInputs)
		want   bool
	}{
		{"no change does not", func(*v1alpha1.LockstepCluster, *PodInputs) {}, false},
		{"another number of instances does not", func(c *v1alpha1.LockstepCluster, _ *PodInputs) { c.Spec.Instances = 5 }, false},
		{"other times for the failover do not", func(c *v1alpha1.LockstepCluster, _ *PodInputs) { c.Spec.Failover.LeaseDuration.Duration *= 2 }, false},
		{"a larger volume does not", func(c *v1alpha1.LockstepCluster, _ *PodInputs) { c.Spec.Storage.Size = resource.MustParse("5Gi") }, false},
		{"annotations of a service do not", func(c *v1alpha1.LockstepCluster, _ *PodInputs) {
			c.Spec.Services.ReadWrite.Annotations = map[string]string{"a": "b"}
		}, false},
		{"another schedule of consistency checks does not", func(c *v1alpha1.LockstepCluster, _ *PodInputs) {
			c.Spec.ConsistencyChecks = v1alpha1.ConsistencyCheckSpec{Interval: c.Spec.Failover.BusyTimeout, Disabled: true}
		}, false},
		{"a request for a check does not", func(c *v1alpha1.LockstepCluster, _ *PodInputs) {
			c.Annotations = map[string]string{v1alpha1.AnnotationVerify: "now"}
		}, false},
		{"another status does not", func(c *v1alpha1.LockstepCluster, _ *PodInputs) { c.Status.Epoch = 7 }, false},
		{"an image does", func(c *v1alpha1.LockstepCluster, _ *PodInputs) { c.Spec.Image = "other:2" }, true},
		{"a newer operator's own image does", func(_ *v1alpha1.LockstepCluster, in *PodInputs) { in.DefaultImage = "lockstep:2" }, true},
		{"a directive does", func(c *v1alpha1.LockstepCluster, _ *PodInputs) {
			c.Spec.Config = map[string]v1alpha1.DirectiveValue{"timeout": "5"}
		}, true},
		{"a larger backlog does", func(c *v1alpha1.LockstepCluster, _ *PodInputs) {
			c.Spec.Replication.Backlog.Memory = resource.MustParse("128Mi")
		}, true},
		{"a memory limit does", func(c *v1alpha1.LockstepCluster, _ *PodInputs) {
			c.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Gi")}
		}, true},
		{"a toleration does", func(c *v1alpha1.LockstepCluster, _ *PodInputs) {
			c.Spec.Scheduling.Tolerations = []corev1.Toleration{{Key: "a", Operator: corev1.TolerationOpExists}}
		}, true},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			cluster, in := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml"), inputs
			running := Pod(cluster, "demo-1", in)
			// What happens to a pod after it was created.
			running.Labels[v1alpha1.LabelRole] = v1alpha1.RoleLabelPrimary
			running.Annotations["mesh.example/injected"] = "yes"
			running.Spec.NodeName = "w1"
			running.Spec.Tolerations = append(running.Spec.Tolerations, corev1.Toleration{Key: "node.kubernetes.io/not-ready"})
			test.change(cluster, &in)
			if got := Outdated(running, Pod(cluster, "demo-1", in)); got != test.want {
				t.Errorf("outdated is %v, want %v", got, test.want)
			}
		})
	}
}

func TestTheConfigurationFile(t *testing.T) {
	tests := []struct {
		name   string
		change func(*v1alpha1.LockstepClusterSpec)
		want   []string // lines that are there
		not    []string // beginnings of lines that are not
	}{
		{
			name:   "says where the server is and that it is managed",
			change: func(*v1alpha1.LockstepClusterSpec) {},
			want: []string{"tls-port 6379", "lockstep-tls-plaintext yes", "dir /data", "lockstep-managed yes",
				"lockstep-cluster default/demo", "repl-backlog-size 67108864",
				"appendonly yes", "appendfsync everysec", "auto-aof-rewrite-min-size 67108864", `save ""`},
			not: []string{"maxmemory", "requirepass", "replicaof", "client-output-buffer-limit"},
		},
		{
			name:   "limits what clients and replicas that do not read can occupy when the pod's memory is limited",
			change: limitMemory("1Gi"),
			want: []string{
				"maxmemory-clients 134217728", "client-output-buffer-limit normal 134217728 0 0 replica 107374182 0 0",
				"tracking-table-max-keys 524288",
			},
		},
		{
			name:   "has the disk keep up with the writes when the spec says so",
			change: func(s *v1alpha1.LockstepClusterSpec) { s.Durability.Fsync = v1alpha1.FsyncAlways },
			want:   []string{"appendfsync always"},
		},
		{
			name:   "keeps no log where nothing is kept",
			change: func(s *v1alpha1.LockstepClusterSpec) { s.Storage.Ephemeral = true },
			not:    []string{"append", "save"},
		},
		{
			name:   "begins the log anew before it fills a small volume",
			change: func(s *v1alpha1.LockstepClusterSpec) { s.Storage.Size = resource.MustParse("64Mi") },
			want:   []string{"auto-aof-rewrite-min-size 8388608"},
		},
		{
			name:   "limits the data when the pod's memory is limited",
			change: limitMemory("1Gi"),
			want:   []string{"maxmemory 594542592"}, // (1024 - 32 - 16 - 72 - 128 - 128) Mi * 7/8
		},
		{
			name:   "limits the data also when the limit leaves nothing",
			change: limitMemory("64Mi"),
			want:   []string{"maxmemory 4194304"},
		},
		{
			name: "leaves the limit of the data to who has set it",
			change: func(s *v1alpha1.LockstepClusterSpec) {
				limitMemory("1Gi")(s)
				s.Config = map[string]v1alpha1.DirectiveValue{"maxmemory": "100mb"}
			},
			want: []string{"maxmemory 100mb"}, // behind the derived one, so that it wins
		},
		{
			name: "spells an empty value as one",
			change: func(s *v1alpha1.LockstepClusterSpec) {
				s.Config = map[string]v1alpha1.DirectiveValue{"save": ""}
			},
			want: []string{`save ""`},
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
			test.change(&cluster.Spec)
			lines := strings.Split(Config(cluster), "\n")
			for _, want := range test.want {
				if !slices.Contains(lines, want) {
					t.Errorf("no line %q in:\n%s", want, Config(cluster))
				}
			}
			for _, not := range test.not {
				if slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, not) }) {
					t.Errorf("a line begins with %q in:\n%s", not, Config(cluster))
				}
			}
		})
	}
}

func limitMemory(quantity string) func(*v1alpha1.LockstepClusterSpec) {
	return func(s *v1alpha1.LockstepClusterSpec) {
		s.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(quantity)}
	}
}

func TestARestartedPodReadsTheConfigurationThatItWasStartedWith(t *testing.T) {
	cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
	before := ConfigMap(cluster)
	cluster.Spec.Config = map[string]v1alpha1.DirectiveValue{"no-such-directive": "1"}
	after := ConfigMap(cluster)
	if before.Name == after.Name {
		t.Errorf("both configurations are in %s: a mistake would reach every instance that restarts", before.Name)
	}
}

func TestNamesLeadBackToTheirInstance(t *testing.T) {
	tests := []struct {
		name     string
		instance string
		ordinal  int
		ok       bool
	}{
		{"the second of demo", "demo-2", 2, true},
		{"another cluster whose name begins alike", "demo-b-2", 0, false},
		{"no number", "demo-", 0, false},
		{"ordinals begin at one", "demo-0", 0, false},
		{"a number with a zero before it is another name", "demo-02", 0, false},
		{"a service is not an instance", "demo-rw", 0, false},
		{"a sign is not part of a number", "demo-+2", 0, false},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			ordinal, ok := Ordinal("demo", test.instance)
			if ordinal != test.ordinal || ok != test.ok {
				t.Errorf("Ordinal(demo, %s) = %d, %v; want %d, %v", test.instance, ordinal, ok, test.ordinal, test.ok)
			}
		})
	}
}

func TestTheLongestNameFitsEverywhere(t *testing.T) {
	cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
	cluster.Name = strings.Repeat("a", 50)
	for _, name := range []string{
		InstanceName(cluster.Name, MaxInstances), HeadlessName(cluster.Name), ServerSecretName(cluster.Name),
		OperatorSecretName(cluster.Name), ReadWriteName(cluster.Name) + "-ipv4",
	} {
		if problems := validation.IsDNS1123Label(name); len(problems) > 0 {
			t.Errorf("%s: %v", name, problems)
		}
	}
	for key, value := range Pod(cluster, InstanceName(cluster.Name, MaxInstances), inputs).Labels {
		if problems := validation.IsValidLabelValue(value); len(problems) > 0 {
			t.Errorf("label %s=%s: %v", key, value, problems)
		}
	}
}

func TestNoTwoClustersWantTheSameName(t *testing.T) {
	names := func(cluster string) []string {
		return []string{
			InstanceName(cluster, 1), ClaimName(InstanceName(cluster, 1)), ReadWriteName(cluster), ReadOnlyName(cluster),
			ReadName(cluster), HeadlessName(cluster), AuthoritySecretName(cluster), ServerSecretName(cluster), OperatorSecretName(cluster),
			ClientSecretName(cluster), TrustSecretName(cluster),
		}
	}
	for _, other := range []string{"demo-rw", "demo-r", "demo-1", "demo-instances", "demo-1-data", "demo-ca", "demo-client", "demo-server", "demo-trust"} {
		for _, name := range names(other) {
			if slices.Contains(names("demo"), name) {
				t.Errorf("the clusters demo and %s both want %s", other, name)
			}
		}
	}
}

func TestWhereServicesLeadTo(t *testing.T) {
	primary := Backend{Instance: "demo-1", Addresses: []netip.Addr{netip.MustParseAddr("10.0.0.1")}, Primary: true}
	second := Backend{Instance: "demo-2", Addresses: []netip.Addr{netip.MustParseAddr("10.0.0.2")}, ReadyReplica: true}
	third := Backend{Instance: "demo-3", Addresses: []netip.Addr{netip.MustParseAddr("10.0.0.3")}, ReadyReplica: true}
	behind := Backend{Instance: "demo-3", Addresses: []netip.Addr{netip.MustParseAddr("10.0.0.3")}}
	tests := []struct {
		name         string
		backends     []Backend
		rw, ro, read string
	}{
		{"all is well", []Backend{third, primary, second}, "demo-1", "demo-2 demo-3", "demo-1 demo-2 demo-3"},
		{"a replica is too far behind", []Backend{primary, second, behind}, "demo-1", "demo-2", "demo-1 demo-2"},
		{"no replica is ready: the primary is read from", []Backend{primary, behind}, "demo-1", "demo-1", "demo-1"},
		{"there is no primary: nobody is written to", []Backend{second, third}, "", "demo-2 demo-3", "demo-2 demo-3"},
		{"nobody is there", nil, "", "", ""},
		{"a pod without an address gets no clients", []Backend{{Instance: "demo-1", Primary: true}, second}, "", "demo-2", "demo-2"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			routes := Route(test.backends)
			for _, check := range []struct {
				service string
				got     []Backend
				want    string
			}{{"rw", routes.ReadWrite, test.rw}, {"ro", routes.ReadOnly, test.ro}, {"r", routes.Read, test.read}} {
				if got := instances(check.got); got != check.want {
					t.Errorf("-%s leads to %q, want %q", check.service, got, check.want)
				}
			}
		})
	}
}

func instances(backends []Backend) string {
	var names []string
	for _, backend := range backends {
		names = append(names, backend.Instance)
	}
	return strings.Join(names, " ")
}

func TestASliceHoldsOnlyAddressesOfItsFamily(t *testing.T) {
	cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
	backends := []Backend{
		{Instance: "demo-1", Addresses: []netip.Addr{netip.MustParseAddr("fd00::1")}},
		{Instance: "demo-2", Addresses: []netip.Addr{netip.MustParseAddr("::ffff:10.0.0.2")}},
		{Instance: "demo-3", Addresses: []netip.Addr{netip.MustParseAddr("10.0.0.3"), netip.MustParseAddr("fd00::3")}},
	}
	got := map[string]string{}
	for _, slice := range EndpointSlices(cluster, "demo-ro", []corev1.IPFamily{corev1.IPv6Protocol, corev1.IPv4Protocol}, backends) {
		for _, endpoint := range slice.Endpoints {
			got[slice.Name] += endpoint.Addresses[0] + " "
		}
	}
	want := map[string]string{"demo-ro-ipv6": "fd00::1 fd00::3 ", "demo-ro-ipv4": "10.0.0.2 10.0.0.3 "}
	if !maps.Equal(got, want) {
		t.Errorf("slices hold %v, want %v", got, want)
	}
}

func TestAServiceWithoutBackendsHasAnEmptySliceNotNone(t *testing.T) {
	slicesOf := EndpointSlices(sample(t, "lockstep_v1alpha1_lockstepcluster.yaml"), "demo-rw", nil, nil)
	if len(slicesOf) != 1 || len(slicesOf[0].Endpoints) != 0 {
		t.Errorf("got %d slices", len(slicesOf))
	}
}

func TestAClaimThatTheOperatorHasNotMadeMayHoldDataAndIsNeverOwned(t *testing.T) {
	cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
	cluster.Spec.Storage.WhenDeleted = v1alpha1.DeleteClaims
	own := Claim(cluster, "demo-1")
	if !BeginsEmpty(own) || len(own.OwnerReferences) != 1 || Adopted(cluster, "demo-1", own) != nil {
		t.Errorf("the operator's own claim: begins empty %v, owners %v", BeginsEmpty(own), own.OwnerReferences)
	}
	filled := own.DeepCopy()
	filled.Spec.DataSource = &corev1.TypedLocalObjectReference{Kind: "VolumeSnapshot", Name: "yesterday"}
	foreign := own.DeepCopy()
	foreign.Labels, foreign.OwnerReferences = map[string]string{"app.kubernetes.io/managed-by": "Helm"}, nil
	if BeginsEmpty(filled) || BeginsEmpty(foreign) {
		t.Errorf("a claim from a snapshot begins empty: %v; one of somebody else: %v; both may bring data", BeginsEmpty(filled), BeginsEmpty(foreign))
	}
	awaited := own.DeepCopy()
	awaited.Spec.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{"restore": "demo-1-data"}}
	if BeginsEmpty(awaited) {
		t.Error("a restored claim that waits for a certain volume begins empty")
	}
	adopted := Adopted(cluster, "demo-1", foreign)
	if adopted == nil || len(adopted.OwnerReferences) > 0 || adopted.Labels["app.kubernetes.io/managed-by"] != "Helm" || adopted.Labels[v1alpha1.LabelCluster] != "demo" {
		t.Errorf("a foreign claim becomes %+v, want the cluster's label, no owner and its own labels", adopted)
	}
	cluster.Spec.Storage.WhenDeleted = v1alpha1.RetainClaims
	if kept := Adopted(cluster, "demo-1", own); kept == nil || len(kept.OwnerReferences) > 0 {
		t.Errorf("a claim that is to be kept stays owned: %+v", kept)
	}
}

// TestArgoCDDoesNotTakeVolumeClaimsForItsOwn: it finds the objects of an application by a label, and deletes those
// that have no owner and are not in Git. A cluster often has the name of its application.
func TestArgoCDDoesNotTakeVolumeClaimsForItsOwn(t *testing.T) {
	const argo = "app.kubernetes.io/instance"
	cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
	claim := Claim(cluster, "demo-1")
	if len(claim.OwnerReferences) > 0 || claim.Labels[argo] != "" {
		t.Errorf("a new claim has owners %v and the label %s=%s", claim.OwnerReferences, argo, claim.Labels[argo])
	}
	claim.Labels[argo] = "demo"
	if mended := Adopted(cluster, "demo-1", claim); mended == nil || mended.Labels[argo] != "" {
		t.Errorf("a claim of an earlier version stays as it is: %+v", mended)
	}
	claim.Labels["app.kubernetes.io/managed-by"] = "Helm"
	if adopted := Adopted(cluster, "demo-1", claim); adopted != nil {
		t.Errorf("the labels of somebody else's claim are changed: %v", adopted.Labels)
	}
}

// TestABusyServerLivesAsLongAsTheSpecAllows: the kubelet ended it after 50 seconds, in the middle of a command for
// which failover.busyTimeout gave it an hour.
func TestABusyServerLivesAsLongAsTheSpecAllows(t *testing.T) {
	cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
	for busy, want := range map[time.Duration]string{time.Second: "/livez", v1alpha1.DefaultBusyTimeout: "/livez", time.Hour: "/livez?busy=1h0m0s"} {
		cluster.Spec.Failover.BusyTimeout.Duration = busy
		if got := Pod(cluster, "demo-1", inputs).Spec.Containers[0].LivenessProbe.HTTPGet.Path; got != want {
			t.Errorf("with a busyTimeout of %v the kubelet asks %s, want %s", busy, got, want)
		}
	}
}

func TestThePlatformMayChooseTheUser(t *testing.T) {
	cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
	cluster.Spec.PodSecurityContext = &corev1.PodSecurityContext{}
	if user := Pod(cluster, "demo-1", inputs).Spec.SecurityContext.RunAsUser; user != nil {
		t.Errorf("the pod insists on user %d", *user)
	}
}

func TestEphemeralStorageHasRoomForAllSnapshotsOfWhatFitsTheMemory(t *testing.T) {
	cluster := sample(t, "lockstep_v1alpha1_ephemeral.yaml")
	for memory, snapshot := range map[string]int64{"1Gi": cluster.Spec.Storage.Size.Value(), "16Gi": 16 << 30} {
		limitMemory(memory)(&cluster.Spec)
		limit := Pod(cluster, "demo-1", inputs).Spec.Volumes[0].EmptyDir.SizeLimit
		if limit.Value() <= 3*snapshot {
			t.Errorf("the limit is %v with %s of memory: the kubelet would evict the pod while it saves", limit, memory)
		}
	}
}

func TestAFrozenServerIsReplacedAfterHalfAMinute(t *testing.T) {
	pod := Pod(sample(t, "lockstep_v1alpha1_lockstepcluster.yaml"), "demo-1", inputs).Spec
	probe := pod.Containers[0].LivenessProbe
	grace := cmp.Or(probe.TerminationGracePeriodSeconds, pod.TerminationGracePeriodSeconds)
	if seconds := int64(probe.FailureThreshold*probe.PeriodSeconds) + *grace; seconds > 30 {
		t.Errorf("the kubelet kills it after %d s", seconds)
	}
}

func TestADrainTakesOneInstanceAtATime(t *testing.T) {
	cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
	for size, stay := range map[int32]int{1: 0, 2: 1, 3: 2, 9: 8} {
		cluster.Spec.Instances = size
		if got := DisruptionBudget(cluster).Spec.MinAvailable.IntValue(); got != stay {
			t.Errorf("of %d instances %d have to stay, want %d", size, got, stay)
		}
	}
}

// TestADrainReckonsWithVotersThatAreScaledAway: it could evict the one replica that held the writes.
func TestADrainReckonsWithVotersThatAreScaledAway(t *testing.T) {
	cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
	cluster.Status.Voters = []string{"demo-1", "demo-2", "demo-3"}
	for size, stay := range map[int32]int{2: 2, 5: 4} {
		cluster.Spec.Instances = size
		if got := DisruptionBudget(cluster).Spec.MinAvailable.IntValue(); got != stay {
			t.Errorf("on the way from 3 to %d instances %d have to stay, want %d", size, got, stay)
		}
	}
}

// TestAllMemoryTogetherFitsItsLimit: data, backlog and all that can wait for clients and replicas
// were not counted together, and a container was killed during a snapshot.
func TestAllMemoryTogetherFitsItsLimit(t *testing.T) {
	for _, size := range []struct{ limit, backlog string }{
		{"128Mi", ""}, {"256Mi", ""}, {"1Gi", ""}, {"64Gi", ""},
		{"256Mi", "64Mi"}, {"512Mi", "64Mi"}, {"1Gi", "64Mi"}, {"2Gi", "512Mi"}, {"8Gi", "512Mi"}, {"64Gi", "16Gi"},
		{"128Mi", "64Mi"}, {"256Mi", "256Mi"}, {"1Gi", "64Gi"}, {"8Gi", "7Gi"},
	} {
		t.Run(cmp.Or(size.backlog, "default")+" of "+size.limit, func(t *testing.T) {
			cluster := sample(t, "lockstep_v1alpha1_lockstepcluster.yaml")
			limitMemory(size.limit)(&cluster.Spec)
			if size.backlog != "" {
				cluster.Spec.Replication.Backlog.Memory = resource.MustParse(size.backlog)
			}
			for _, cluster.Spec.MemoryPlan = range []v1alpha1.MemoryPlan{v1alpha1.MemoryBuffered, v1alpha1.MemoryDense} {
				plan, _ := planMemory(cluster)
				limit := resource.MustParse(size.limit)
				all := plan.data + plan.data/8 + plan.clients + plan.replica + plan.disk + plan.backlog*9/8 + v1alpha1.ServerMemory
				if all > limit.Value() || plan.data < limit.Value()/5 {
					t.Errorf("%+v: %d MiB of %s in all", plan, all>>20, size.limit)
				}
			}
		})
	}
}
