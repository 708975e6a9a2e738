package compat

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

const (
	clusterKind, setKind, claimKind = "LockstepCluster", "LockstepShardSet", "PersistentVolumeClaim"
	// storeName is that of each stored cluster or set. Each has a namespace of its own.
	storeName = "demo"
	// onlyWithRescheduling is the release that moved a pod to another node in order to grow it.
	onlyWithRescheduling release = "d3c02946"
)

// situation is a cluster or a set that a release's operator has looked after. Its objects are in NAME.yaml.
type situation struct {
	name       string
	kind, spec string
	isIn       func(release) bool
	// reach brings the situation about, and returns the cluster or set as it is then, and what its primaries have.
	reach func(t *testing.T, k *kubernetes, namespace string) (*untyped, primaries)
	// hasVolumes: the directories of its claims are in NAME-volumes.zip.
	hasVolumes bool
}

// primaries is the content of each cluster, by the cluster's name.
type primaries map[string]content

var (
	healthyCluster = situation{
		name: "cluster", kind: clusterKind, spec: "{instances: 2, resources: {limits: {memory: 1Gi}}}",
		isIn: func(release) bool { return true }, reach: fillCluster, hasVolumes: true,
	}
	healthySet = situation{
		name: "set", kind: setKind, spec: "{shards: 2, template: {instances: 1}}",
		isIn: func(r release) bool { return r.since(firstWithShards) }, reach: fillShards, hasVolumes: true,
	}
	differingCluster = situation{
		name: "difference", kind: clusterKind, spec: "{instances: 2}",
		isIn: func(r release) bool { return r.since(firstWithChecks) }, reach: findDifference,
	}
	rescheduledCluster = situation{
		name: "reschedule", kind: clusterKind,
		spec: "{instances: 3, resources: {limits: {memory: 256Mi}}, autoscaling: {maxMemoryLimit: 1Gi}}",
		isIn: func(r release) bool { return r == onlyWithRescheduling }, reach: growOnFullNodes,
	}
	situations = []situation{healthyCluster, healthySet, differingCluster, rescheduledCluster}
)

// namespace differs between releases, so that one API server can take the objects of all.
func (s situation) namespace(r release) string { return s.name + "-" + string(r) }

// keyReportFormats are the values of --output that --compare reads.
var keyReportFormats = []string{"json", "yaml"}

// writeObjects runs a release's operator, servers and plugin, unless the release's objects are stored.
func writeObjects(t *testing.T, r release) {
	t.Helper()
	if !r.mustWrite(t, healthyCluster.name+".yaml") {
		return
	}
	operator := r.program(t, "lockstep-operator")
	k := startKubernetes(t, r.source(t), r.program(t, "lockstep-server"), func(nodes *kubelet.Kubelet) {
		api := *nodes.API
		api.Client = fullNodes{Client: api.Client, namespace: rescheduledCluster.namespace(r), granted: &sync.Map{}}
		nodes.API = &api
		nodes.Adjust = func(pod *corev1.Pod, command *exec.Cmd) {
			if !r.since(firstWithAOF) {
				i := slices.Index(command.Args, "--lockstep-shared-memory")
				command.Args = slices.Delete(command.Args, i, i+2)
			}
			allowDebug(pod, command)
		}
	})
	k.startOperator(t, operator)

	files, contents := map[string][]byte{}, map[string]primaries{}
	for _, s := range situations {
		if s.isIn(r) {
			k.createNamespace(t, s.namespace(r))
			manifest := fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {namespace: %s, name: %s}, spec: %s}",
				v1alpha1.GroupVersion, s.kind, s.namespace(r), storeName, s.spec)
			must(t, k.Create(t.Context(), decode[*untyped](t, []byte(manifest))))
			k.awaitReady(t, s.kind, s.namespace(r))
			store, content := s.reach(t, k, s.namespace(r))
			files[s.name+".yaml"], contents[s.name] = k.export(t, store), content
		}
	}
	if r.since(firstWithKeyReports) {
		for _, format := range keyReportFormats {
			files["keys."+format] = []byte(k.keys(t, r.program(t, "kubectl-lockstep"), healthyCluster.namespace(r), "-o", format) + "\n")
		}
	}
	k.operator.Kill()
	k.stopNodes()
	for _, s := range situations {
		if s.isIn(r) && s.hasVolumes {
			dir := t.TempDir()
			for _, claim := range k.list(t, corev1.SchemeGroupVersion.WithKind(claimKind), s.namespace(r)) {
				must(t, os.CopyFS(filepath.Join(dir, claim.GetName()), os.DirFS(k.volume(&claim))))
			}
			r.keepFolder(t, s.name+"-volumes.zip", dir, contents[s.name])
		}
	}
	for name, data := range files {
		r.keep(t, name, data)
	}
}

func (k *kubernetes) list(t *testing.T, kind runtimeschema.GroupVersionKind, namespace string) []untyped {
	t.Helper()
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind)
	must(t, k.List(t.Context(), list, client.InNamespace(namespace)))
	return list.Items
}

// export returns a cluster, or a set and its clusters, and then the Secrets and claims. So owners come before what they own.
func (k *kubernetes) export(t *testing.T, store *untyped) []byte {
	t.Helper()
	objects, namespace := []untyped{*store}, store.GetNamespace()
	if store.GetKind() == setKind {
		objects = append(objects, k.list(t, v1alpha1.GroupVersion.WithKind(clusterKind), namespace)...)
	}
	for _, kind := range []string{"Secret", claimKind} {
		objects = append(objects, k.list(t, corev1.SchemeGroupVersion.WithKind(kind), namespace)...)
	}
	var documents []string
	for _, object := range objects {
		object.SetManagedFields(nil)
		object.SetResourceVersion("")
		text, err := yaml.Marshal(object.Object)
		must(t, err)
		documents = append(documents, string(text))
	}
	return []byte(strings.Join(documents, documentSeparator))
}

const documentSeparator = "---\n"

// ballastBytes is enough data for the operator to record a size on claims. Zeros take next to no space in the stored files.
const ballastBytes = 20 << 20

func fillCluster(t *testing.T, k *kubernetes, namespace string) (*untyped, primaries) {
	status := typed[v1alpha1.LockstepCluster](t, k.awaitReady(t, clusterKind, namespace)).Status
	c := k.connect(t, namespace, status.Primary)
	c.Must(fmt.Sprint(ballastBytes), "SETRANGE", "ballast", fmt.Sprint(ballastBytes-1), "x")
	want := remember(c, populate(t, c, "0", small))
	c.Must("1", "WAIT", "1", "0")
	for _, m := range status.Members {
		k.connect(t, namespace, m.Name).Must("OK", "SAVE")
	}
	return k.awaitCluster(t, namespace, "the status has the size of the data, if any size", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Phase == v1alpha1.PhaseHealthy && (c.Status.Memory.UsedBytes == 0 || c.Status.Memory.UsedBytes > ballastBytes)
	}), primaries{storeName: want}
}

func fillShards(t *testing.T, k *kubernetes, namespace string) (*untyped, primaries) {
	all := primaries{}
	for _, shard := range k.list(t, v1alpha1.GroupVersion.WithKind(clusterKind), namespace) {
		c := k.connect(t, namespace, typed[v1alpha1.LockstepCluster](t, &shard).Status.Primary)
		var reads [][]string
		for i := range 10 {
			if key := fmt.Sprint("key", i); c.Raw("SET", key, shard.GetName()) == "+OK\r\n" { // the other shard's keys are redirected
				reads = append(reads, []string{"GET", key})
			}
		}
		if len(reads) == 0 {
			t.Fatalf("%s has taken no key", shard.GetName())
		}
		all[shard.GetName()] = remember(c, reads)
	}
	return k.awaitReady(t, setKind, namespace), all
}

// findDifference leaves two instances with different data, so that no majority can say which is right.
func findDifference(t *testing.T, k *kubernetes, namespace string) (*untyped, primaries) {
	cluster := k.awaitReady(t, clusterKind, namespace)
	k.connect(t, namespace, storeName+"-2").Must("OK", "DEBUG", "DIVERGE", "SET", "only-here", "v")
	request := fmt.Appendf(nil, `{"metadata": {"annotations": {%q: "now"}}}`, v1alpha1.AnnotationVerify)
	must(t, k.Patch(t.Context(), cluster, client.RawPatch(types.MergePatchType, request)))
	return k.awaitCluster(t, namespace, "the difference is confirmed", func(c *v1alpha1.LockstepCluster) bool {
		lacksMajority := func(c metav1.Condition) bool { return c.Reason == v1alpha1.ReasonNoMajorityAgrees }
		return slices.ContainsFunc(c.Status.Conditions, lacksMajority)
	}), nil
}

func growOnFullNodes(t *testing.T, k *kubernetes, namespace string) (*untyped, primaries) {
	status := typed[v1alpha1.LockstepCluster](t, k.awaitReady(t, clusterKind, namespace)).Status
	fill(k.connect(t, namespace, status.Primary), status.Memory.MaxBytes*9/10)
	return k.awaitCluster(t, namespace, "a pod is to move", func(c *v1alpha1.LockstepCluster) bool {
		return c.Status.Size.Outage != nil
	}), nil
}

func fill(c *servertest.Client, bytes int64) {
	for i := range bytes >> 20 {
		c.Do("SETRANGE", fmt.Sprint("ballast", i), fmt.Sprint(1<<20-1024), "x") // a full server refuses
	}
}

// fullNodes is the client of a kubelet that has no memory left for the running pods of one namespace.
type fullNodes struct {
	client.Client
	namespace string
	granted   *sync.Map // by a pod's UID: the resources with which it has started
}

func (f fullNodes) Status() client.SubResourceWriter { return fullNodeReports{f.Client.Status(), f} }

type fullNodeReports struct {
	client.SubResourceWriter
	nodes fullNodes
}

// Patch replaces a pod's new resources by the refusal to grant them.
func (r fullNodeReports) Patch(ctx context.Context, pod client.Object, patch client.Patch, _ ...client.SubResourcePatchOption) error {
	if pod.GetNamespace() != r.nodes.namespace {
		return r.SubResourceWriter.Patch(ctx, pod, patch)
	}
	var report corev1.Pod
	data, err := patch.Data(pod)
	if err := errors.Join(err, json.Unmarshal(data, &report)); err != nil {
		return err
	}
	server := &report.Status.ContainerStatuses[0]
	if granted, _ := r.nodes.granted.LoadOrStore(pod.GetUID(), server.Resources); !equality.Semantic.DeepEqual(granted, server.Resources) {
		server.Resources = granted.(*corev1.ResourceRequirements)
		refusal := corev1.PodCondition{Type: corev1.PodResizePending, Status: corev1.ConditionTrue, Reason: corev1.PodReasonInfeasible}
		report.Status.Conditions = append(report.Status.Conditions, refusal)
	}
	data, err = json.Marshal(map[string]any{"metadata": report.ObjectMeta, "status": report.Status})
	if err != nil {
		return err
	}
	return r.SubResourceWriter.Patch(ctx, pod, client.RawPatch(patch.Type(), data))
}
