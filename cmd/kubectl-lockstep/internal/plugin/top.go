package plugin

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"golang.org/x/term"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/top"
)

// topVerb is one invocation of "top", and its top.Kubernetes.
type topVerb struct {
	*plugin
	login login
	once  bool
}

func (p *plugin) topCommand() *cobra.Command {
	t := &topVerb{plugin: p}
	cmd := p.withOutput(p.verb("top NAME", "Watch what clients experience, replication, load and failovers, live",
		p.onEither(t.ofCluster, t.ofSet), "top demo", "top demo --instance demo-3", "top demo --once", "top demo -o json"))
	t.login.addFlags(cmd)
	flags := cmd.Flags()
	flags.BoolVar(&t.once, "once", false, "print one plain frame, as into a pipe")
	flags.Lookup("instance").Usage = "show the load of this instance instead of the primary's"
	flags.Lookup("output").Usage = "print what one frame shows as json or yaml"
	return cmd
}

func (t *topVerb) ofCluster(ctx context.Context, c *v1alpha1.LockstepCluster, _ []string) error {
	subject := top.Subject{Cluster: c}
	if t.login.instance != "" {
		m, err := member(c, t.login.instance)
		if err != nil {
			return err
		}
		subject.Instance = m.Name
	}
	if t.login.user != "" {
		if _, err := passwordSecret(c, t.login.user); err != nil {
			return err
		}
	}
	return t.show(ctx, subject)
}

func (t *topVerb) ofSet(ctx context.Context, set *v1alpha1.LockstepShardSet, _ []string) error {
	if t.login.instance != "" {
		return needsAShard(ctx, set, nil)
	}
	shards, err := t.shardsOf(ctx, set)
	if err != nil {
		return err
	}
	return t.show(ctx, top.Subject{Set: set, Shards: shards})
}

// silenceClientGo keeps client-go from logging each tunnel that breaks, which would tear the screen.
var silenceClientGo = sync.OnceFunc(func() { klog.SetLogger(logr.Discard()) })

func (t *topVerb) show(ctx context.Context, subject top.Subject) error {
	silenceClientGo()
	out := terminal(t.Out)
	if out != nil && terminal(t.In) != nil && !t.once && t.output == "" {
		return top.Run(ctx, t, subject, t.In, t.Out)
	}
	model, err := top.Once(ctx, t, subject)
	if err != nil {
		return err
	}
	if t.output != "" {
		return t.printModel(model)
	}
	var width, height int
	if out != nil {
		width, height, _ = term.GetSize(int(out.Fd())) // a terminal without a size is like a pipe
	}
	_, err = io.WriteString(t.Out, top.Plain(model, width, height))
	return err
}

func (t *topVerb) Cluster(ctx context.Context, name string) (*v1alpha1.LockstepCluster, error) {
	return get(ctx, t.client, t.key(name))
}

func (t *topVerb) Set(ctx context.Context, name string) (*v1alpha1.LockstepShardSet, []v1alpha1.LockstepCluster, error) {
	set, err := t.getSet(ctx, name)
	if err != nil {
		return nil, nil, err
	}
	shards, err := t.shardsOf(ctx, set)
	return set, shards, err
}

func (t *topVerb) Connect(ctx context.Context, c *v1alpha1.LockstepCluster, instance string) (top.Session, error) {
	l := t.login
	l.instance = instance
	return t.openSession(ctx, c, l)
}

func (t *topVerb) LeaseRenewal(ctx context.Context, namespace, name string) (time.Time, error) {
	lease := &coordinationv1.Lease{}
	if err := t.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, lease); err != nil || lease.Spec.RenewTime == nil {
		return time.Time{}, err
	}
	return lease.Spec.RenewTime.Time, nil
}

func (t *topVerb) WatchEvents(ctx context.Context, kind, name string, seen func(*corev1.Event)) error {
	about := fields.Set{"involvedObject.kind": kind, "involvedObject.name": name}
	watcher, err := t.core.Events(t.namespace).Watch(ctx, metav1.ListOptions{FieldSelector: about.String()})
	if err != nil {
		return fmt.Errorf("watch events: %w", err)
	}
	defer watcher.Stop()
	for change := range watcher.ResultChan() {
		if event, ok := change.Object.(*corev1.Event); ok && change.Type != watch.Deleted {
			seen(event)
		}
	}
	return nil
}

// Workload looks in all namespaces if the user may, and otherwise in the cluster's.
func (t *topVerb) Workload(ctx context.Context, ip string) (string, error) {
	withAddress := metav1.ListOptions{FieldSelector: fields.Set{"status.podIP": ip}.String(), ResourceVersion: "0"} // from the cache
	list, err := t.core.Pods(metav1.NamespaceAll).List(ctx, withAddress)
	if apierrors.IsForbidden(err) {
		list, err = t.core.Pods(t.namespace).List(ctx, withAddress)
	}
	if err != nil {
		return "", fmt.Errorf("find the pod at %s: %w", ip, err)
	}
	// A node's address also stands for whatever is masqueraded there.
	pods := slices.DeleteFunc(list.Items, func(pod corev1.Pod) bool {
		return pod.Status.Phase != corev1.PodRunning || pod.Spec.HostNetwork
	})
	if len(pods) != 1 {
		return "", nil
	}
	name := t.workloadOf(ctx, &pods[0])
	if pods[0].Namespace != t.namespace {
		name += " in " + pods[0].Namespace
	}
	return name, nil
}

// shortKinds are kubectl's.
var shortKinds = map[string]string{"Deployment": "deploy", "StatefulSet": "sts", "DaemonSet": "ds", "ReplicaSet": "rs"}

// workloadOf names what controls a pod, or what controls that, as a Deployment does a ReplicaSet.
func (t *topVerb) workloadOf(ctx context.Context, pod *corev1.Pod) string {
	owner := metav1.GetControllerOf(pod)
	if owner == nil || owner.Kind == "LockstepCluster" {
		return "pod/" + pod.Name
	}
	if owner.Kind == "ReplicaSet" || owner.Kind == "Job" {
		between := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: owner.APIVersion, Kind: owner.Kind}}
		err := t.client.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: owner.Name}, between)
		if above := metav1.GetControllerOf(between); err == nil && above != nil {
			owner = above
		}
	}
	kind, short := shortKinds[owner.Kind]
	if !short {
		kind = strings.ToLower(owner.Kind)
	}
	return kind + "/" + owner.Name
}
