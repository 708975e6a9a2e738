package kubelet

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/test/rig/apiserver"
)

// APIServerFlags are what an API server needs beside a Kubelet: nobody would remove the finalizer of a claim.
func APIServerFlags() map[string]string {
	return map[string]string{"disable-admission-plugins": "StorageObjectInUseProtection"}
}

// Kubelet runs pods. Set its exported fields before Run.
type Kubelet struct {
	API     *apiserver.Server
	Network *Network
	Dir     string // for volumes and logs
	// Program returns the file that stands for a command in an image.
	Program func(image, command string) (string, error)
	Logf    func(format string, args ...any)

	// The rest is optional.

	Namespace string // the only one whose pods it runs
	// Nodes is how many it registers and binds pods to. Without any, a deleted pod is gone at once, as
	// after a forced deletion.
	Nodes int
	// ForwardsPorts lets the API server forward ports to pods, and read their logs. The nodes then cannot be shared with another Kubelet.
	ForwardsPorts bool
	Zones         int    // over how many the nodes are spread; 0: they have no zone
	SharedMemory  string // a directory for that of the servers
	// Adjust may change a container's command before it starts.
	Adjust func(*corev1.Pod, *exec.Cmd)
	// MountClaim may put a file system on the directory of a claim. It is called for each new pod, until it succeeds.
	MountClaim func(pod *corev1.Pod, dir string) error
	// Simulate may take a pod over, which then counts as ready without a process. Its volumes are below dir, by name.
	Simulate func(pod *corev1.Pod, ip, dir string) (taken bool, err error)

	running sync.WaitGroup
	mu      sync.Mutex                   // guards what follows
	workers map[client.ObjectKey]*worker // the latest of each name
}

// Run runs pods until the context ends, and then stops them.
func (k *Kubelet) Run(ctx context.Context) error {
	core, err := corev1client.NewForConfig(k.API.Config)
	if err != nil {
		return err
	}
	var api *net.TCPAddr
	if k.ForwardsPorts {
		server := k.serveAPI()
		defer server.Close()
		api = server.Listener.Addr().(*net.TCPAddr)
	}
	for i := range k.Nodes {
		if err := k.register(ctx, i, api); err != nil {
			return fmt.Errorf("register %s: %w", nodeName(i), err)
		}
	}
	_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ListerWatcher: cache.NewListWatchFromClient(core.RESTClient(), "pods", k.Namespace, fields.Everything()),
		ObjectType:    &corev1.Pod{},
		Handler: cache.ResourceEventHandlerFuncs{
			AddFunc:    func(pod any) { k.observe(ctx, pod.(*corev1.Pod), false) },
			UpdateFunc: func(_, pod any) { k.observe(ctx, pod.(*corev1.Pod), false) },
			DeleteFunc: func(pod any) {
				if missed, ok := pod.(cache.DeletedFinalStateUnknown); ok {
					pod = missed.Obj
				}
				k.observe(ctx, pod.(*corev1.Pod), true)
			},
		},
	})
	informer.RunWithContext(ctx)
	k.running.Wait()
	return nil
}

func nodeName(i int) string { return fmt.Sprint("simulated-", i+1) }

// register takes the address of the kubelet's API; nil if it has none.
func (k *Kubelet) register(ctx context.Context, i int, api *net.TCPAddr) error {
	name := nodeName(i)
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelHostname: name}}}
	if k.Zones > 0 {
		node.Labels[corev1.LabelTopologyZone] = fmt.Sprint("zone-", i%k.Zones+1)
	}
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	if api != nil {
		node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: api.IP.String()}}
		node.Status.DaemonEndpoints.KubeletEndpoint.Port = int32(api.Port)
	}
	if err := k.API.Client.Create(ctx, node); err != nil {
		return client.IgnoreAlreadyExists(err) // the kubelets of several namespaces share their nodes
	}
	node.Spec.Taints = nil // admission has marked it as not ready
	return k.API.Client.Update(ctx, node)
}

func (k *Kubelet) observe(ctx context.Context, pod *corev1.Pod, gone bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.workers == nil {
		k.workers = map[client.ObjectKey]*worker{}
	}
	key, asked := client.ObjectKeyFromObject(pod), &pod.Spec.Containers[0].Resources
	if last := k.workers[key]; last == nil || last.pod.UID != pod.UID {
		w := &worker{Kubelet: k, pod: pod.DeepCopy(), ip: k.Network.NewAddress(), done: make(chan struct{})}
		w.wanted, w.stop = context.WithCancel(ctx)
		w.asked.Store(asked)
		k.workers[key] = w
		k.running.Go(func() {
			defer close(w.done)
			if last != nil { // it has the same volume
				last.stop()
				<-last.done
			}
			w.run(ctx)
		})
	} else {
		last.asked.Store(asked)
	}
	if gone || pod.DeletionTimestamp != nil {
		k.workers[key].stop()
	}
}

// Pod is one that has not been deleted.
type Pod struct {
	Name, Image, IP string
	Process         *os.Process // the latest; nil before the first
}

// Pods returns them in no order.
func (k *Kubelet) Pods() (pods []Pod) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, w := range k.workers {
		if w.wanted.Err() == nil {
			pods = append(pods, Pod{Name: w.pod.Name, Image: w.pod.Spec.Containers[0].Image, IP: w.ip, Process: w.process.Load()})
		}
	}
	return pods
}

// pause reports whether the context has outlasted it.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
