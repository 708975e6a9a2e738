package compat

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/apiserver"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

// patience is long, because the machine may have much else to do.
const patience = 2 * time.Minute

// kubernetes is an API server with simulated nodes, and with the CRDs, the operator and the servers of one version.
type kubernetes struct {
	client.Client
	nodes      *kubelet.Kubelet
	kubeconfig string
	operator   *rig.Process
	stopNodes  func() // kills all servers
}

func scheme(t *testing.T) *runtime.Scheme {
	t.Helper()
	s := runtime.NewScheme()
	must(t, clientgoscheme.AddToScheme(s))
	must(t, v1alpha1.AddToScheme(s))
	return s
}

// startKubernetes takes the CRDs from the source below root. The operator waits for startOperator. prepare may change the nodes.
func startKubernetes(t *testing.T, root, server string, prepare func(*kubelet.Kubelet)) *kubernetes {
	t.Helper()
	log.SetLogger(logr.Discard())
	api, err := apiserver.Start(apiserver.Options{
		Scheme: scheme(t), CRDFolders: []string{filepath.Join(root, "config/crd/bases")}, Flags: kubelet.APIServerFlags(),
	})
	must(t, err)
	t.Cleanup(func() { must(t, api.Stop()) })
	network, err := kubelet.NewNetwork(t.Context(), api.Client)
	must(t, err)
	t.Cleanup(network.Close)
	k := &kubernetes{Client: api.Client, kubeconfig: filepath.Join(t.TempDir(), "kubeconfig")}
	must(t, os.WriteFile(k.kubeconfig, api.Kubeconfig, 0o600))
	k.nodes = &kubelet.Kubelet{
		API: api, Network: network, Dir: t.TempDir(), Logf: t.Logf, Nodes: 3, ForwardsPorts: true,
		Program: func(string, string) (string, error) { return server, nil },
	}
	prepare(k.nodes)

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		if err := k.nodes.Run(ctx); err != nil {
			t.Errorf("kubelet: %v", err)
		}
	})
	k.stopNodes = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(k.stopNodes)
	return k
}

func (k *kubernetes) startOperator(t *testing.T, program string) {
	t.Helper()
	command := exec.Command(program, "--instance-image=lockstep:test", "--health-address=0", "--metrics-address=0", "--log-level=warn")
	command.Env = []string{"KUBECONFIG=" + k.kubeconfig}
	k.operator = rig.Start(t, command, "")
}

func (k *kubernetes) createNamespace(t *testing.T, name string) {
	t.Helper()
	must(t, k.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}))
}

// volume returns the directory of a claim.
func (k *kubernetes) volume(claim client.Object) string {
	return filepath.Join(k.nodes.Dir, "claims", claim.GetName()+"_"+string(claim.GetUID()))
}

// untyped has just the fields that an API server has stored, whatever the present types have.
type untyped = unstructured.Unstructured

// await polls an object until it passes a check.
func (k *kubernetes) await(t *testing.T, kind, namespace, name, what string, ok func(*untyped) bool) *untyped {
	t.Helper()
	object := &untyped{}
	object.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
	err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, patience, true, func(ctx context.Context) (bool, error) {
		err := k.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, object)
		return err == nil && ok(object), err
	})
	if err != nil {
		t.Fatalf("waiting until %s in %s: %v; the status is %v", what, namespace, err, object.Object["status"])
	}
	return object
}

// awaitCluster is await with a check of a typed cluster.
func (k *kubernetes) awaitCluster(t *testing.T, namespace, what string, ok func(*v1alpha1.LockstepCluster) bool) *untyped {
	t.Helper()
	return k.await(t, clusterKind, namespace, storeName, what, func(object *untyped) bool {
		return ok(typed[v1alpha1.LockstepCluster](t, object))
	})
}

// awaitReady waits for a cluster or a set.
func (k *kubernetes) awaitReady(t *testing.T, kind, namespace string) *untyped {
	t.Helper()
	return k.await(t, kind, namespace, storeName, "it is ready", func(object *untyped) bool {
		var common struct {
			Status struct {
				Phase      v1alpha1.Phase     `json:"phase"`
				Conditions []metav1.Condition `json:"conditions"`
			} `json:"status"`
		}
		must(t, runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &common))
		return common.Status.Phase == v1alpha1.PhaseHealthy && meta.IsStatusConditionTrue(common.Status.Conditions, v1alpha1.ConditionReady)
	})
}

// typed fails if the present types lack a field that the object has.
func typed[T any](t *testing.T, object *untyped) *T {
	t.Helper()
	value := new(T)
	must(t, runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(object.Object, value, true))
	return value
}

// connect logs in to an instance, with the password of programs if the cluster has one.
func (k *kubernetes) connect(t *testing.T, namespace, name string) *servertest.Client {
	t.Helper()
	pod, secret := &corev1.Pod{}, &corev1.Secret{}
	must(t, k.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, pod))
	err := k.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: desired.AppSecretName(storeName)}, secret)
	must(t, client.IgnoreNotFound(err))
	c := servertest.Dial(t, fmt.Sprint(pod.Status.PodIP, ":", desired.ClientPort))
	if err == nil {
		c.Must("OK", "AUTH", string(secret.Data[corev1.BasicAuthUsernameKey]), string(secret.Data[corev1.BasicAuthPasswordKey]))
	}
	return c
}

// keys runs "kubectl lockstep keys".
func (k *kubernetes) keys(t *testing.T, plugin, namespace string, flags ...string) string {
	t.Helper()
	return run(t, ".", plugin, slices.Concat([]string{"keys", storeName, "--kubeconfig", k.kubeconfig, "-n", namespace}, flags)...)
}

// allowDebug lets tests use DEBUG in the servers.
func allowDebug(_ *corev1.Pod, command *exec.Cmd) {
	if strings.HasSuffix(command.Path, "lockstep-server") {
		command.Args = append(command.Args, "--enable-debug-command", "yes")
	}
}
