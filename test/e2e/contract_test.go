package e2e

import (
	"crypto/rand"
	"fmt"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/test/rig/contract"
)

// The simulations' pods, claims, scheduler and kubelet pass the same tests: see test/rig/contract/README.md.
func TestContractOfKubernetes(t *testing.T) {
	t.Run("pods and claims", func(t *testing.T) {
		t.Parallel()
		i := newBareInstance(t, "e2e-contract-pods")
		i.CreateClaim()
		i.CreatePod()
		contract.Pods(t, i)
	})
	t.Run("nodes", func(t *testing.T) {
		t.Parallel()
		i := newBareInstance(t, "e2e-contract-nodes")
		contract.Nodes(t, contract.Cluster{
			Client: kube, Pod: i.pod, Claim: i.claim, Await: i.Await, AddNeighbour: i.addNeighbour,
			Cordon: func(node string, cordoned bool) {
				patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec": {"unschedulable": %t}}`, cordoned))
				succeed(t, kube.Patch(t.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: node}}, patch))
			},
		})
	})
}

// bareInstance is a server's pod and claim that no operator looks after. It implements contract.Instance.
type bareInstance struct {
	t *testing.T
	// pod and claim are what is created.
	pod   *corev1.Pod
	claim *corev1.PersistentVolumeClaim
	// lastRan is the last pod that was seen with a running server.
	lastRan *corev1.Pod
}

func newBareInstance(t *testing.T, namespace string) *bareInstance {
	t.Helper()
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}
	succeed(t, kube.Create(t.Context(), ns))
	t.Cleanup(func() { removeNamespace(t, ns) })
	meta := metav1.ObjectMeta{Namespace: namespace, Name: "bare"}
	i := &bareInstance{t: t, pod: &corev1.Pod{ObjectMeta: meta}, claim: &corev1.PersistentVolumeClaim{ObjectMeta: meta}}
	i.claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	i.claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: *quantity("1Gi")}
	i.pod.Spec = corev1.PodSpec{
		Containers: []corev1.Container{{
			Name: "server", Image: operatorLeader(t).Spec.Containers[0].Image,
			Command:      []string{serverProgram, "--dir", "/data", "--appendonly", "yes", "--protected-mode", "no"},
			VolumeMounts: []corev1.VolumeMount{{Name: "data", MountPath: "/data"}},
		}},
		Volumes: []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: meta.Name},
		}}},
		SecurityContext: &corev1.PodSecurityContext{FSGroup: new(int64(65532))},
	}
	i.Await("the namespace's service account", func() (bool, string) {
		err := kube.Create(t.Context(), i.pod.DeepCopy(), client.DryRunAll)
		return err == nil, fmt.Sprint(err)
	})
	return i
}

func (i *bareInstance) Await(what string, look func() (bool, string)) {
	i.t.Helper()
	eventually(i.t, settle, what, look)
}

func (i *bareInstance) Pass(d time.Duration) { time.Sleep(d) }
func (i *bareInstance) CreatePod()           { succeed(i.t, kube.Create(i.t.Context(), i.pod.DeepCopy())) }
func (i *bareInstance) CreateClaim()         { succeed(i.t, kube.Create(i.t.Context(), i.claim.DeepCopy())) }
func (i *bareInstance) Kill()                { signal(i.t, processOf(i.t, i.lastRan, serverProgram), syscall.SIGKILL) }

func (i *bareInstance) Pod() contract.Pod {
	pod := &corev1.Pod{}
	succeed(i.t, client.IgnoreNotFound(kube.Get(i.t.Context(), client.ObjectKeyFromObject(i.pod), pod)))
	said := contract.Pod{UID: string(pod.UID)}
	for _, s := range pod.Status.ContainerStatuses {
		if s.State.Running != nil && pod.Status.PodIP != "" {
			said.Running, i.lastRan = s.ContainerID, pod
		}
		for _, end := range []*corev1.ContainerStateTerminated{s.LastTerminationState.Terminated, s.State.Terminated} {
			if end != nil && end.ContainerID != "" {
				said.Ended = append(said.Ended, end.ContainerID)
			}
		}
	}
	return said
}

func (i *bareInstance) Claim() contract.Claim {
	claim := &corev1.PersistentVolumeClaim{}
	succeed(i.t, client.IgnoreNotFound(kube.Get(i.t.Context(), client.ObjectKeyFromObject(i.claim), claim)))
	return contract.Claim{UID: string(claim.UID), Deleting: claim.DeletionTimestamp != nil}
}

func (i *bareInstance) DeletePod(uid string) bool { return i.delete(i.pod.DeepCopy(), uid) }
func (i *bareInstance) DeleteClaim(uid string)    { i.delete(i.claim.DeepCopy(), uid) }

func (i *bareInstance) delete(object client.Object, uid string) (found bool) {
	err := kube.Delete(i.t.Context(), object, client.Preconditions{UID: new(types.UID(uid))})
	if !apierrors.IsConflict(err) {
		succeed(i.t, client.IgnoreNotFound(err))
	}
	return err == nil
}

func (i *bareInstance) HasProcess() bool {
	_, found := findProcess(i.t, string(i.lastRan.UID), serverProgram)
	return found
}

func (i *bareInstance) VolumeID() (id string) {
	server := redis.NewClient(&redis.Options{Addr: net.JoinHostPort(i.lastRan.Status.PodIP, "6379")})
	defer server.Close()
	i.Await("the server to answer", func() (bool, string) {
		err := server.SetNX(i.t.Context(), "volume", rand.Text(), 0).Err()
		if err == nil {
			id, err = server.Get(i.t.Context(), "volume").Result()
		}
		return err == nil, fmt.Sprint(err)
	})
	return id
}

func (i *bareInstance) addNeighbour(node string) {
	pod := contract.WithMemory(i.pod, 64*mebi)
	pod.Name, pod.Spec.NodeName, pod.Spec.Volumes = "neighbour", node, nil
	pod.Spec.Containers[0].Command, pod.Spec.Containers[0].VolumeMounts = []string{serverProgram, "--save", ""}, nil
	succeed(i.t, kube.Create(i.t.Context(), pod))
	i.Await("the neighbour to run", func() (bool, string) {
		err := kube.Get(i.t.Context(), client.ObjectKeyFromObject(pod), pod)
		return pod.Status.Phase == corev1.PodRunning, fmt.Sprint(err, pod.Status.Phase)
	})
}
