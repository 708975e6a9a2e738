package e2e

import (
	"context"
	"errors"
	"net"
	"os"
	"runtime"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/internal/robustness"
)

// followStatus records every status of the cluster, until the context ends.
func (c *cluster) followStatus(ctx context.Context, recorder *robustness.Recorder) {
	for ; ctx.Err() == nil; time.Sleep(poll) {
		changes, err := kube.Watch(ctx, &v1alpha1.LockstepClusterList{}, client.InNamespace(c.namespace))
		if err != nil {
			continue
		}
		for change := range changes.ResultChan() {
			if lc, ok := change.Object.(*v1alpha1.LockstepCluster); ok && lc.Name == c.name {
				recorder.Saw(robustness.StatusOf(&lc.Status))
			}
		}
		changes.Stop()
	}
}

// dialFromItsNode connects to an instance from the network namespace of the instance's node.
func (c *cluster) dialFromItsNode(ctx context.Context, name string) (net.Conn, error) {
	pod := &corev1.Pod{}
	if err := kube.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: name}, pod); err != nil || pod.Status.PodIP == "" {
		time.Sleep(10 * poll) // or a missing pod would keep the API server busy
		return nil, errors.Join(err, errors.New("the instance has no address"))
	}
	type dialed struct {
		conn net.Conn
		err  error
	}
	result := make(chan dialed)
	go func() {
		runtime.LockOSThread() // for good: the thread ends with this goroutine, and takes its namespace along
		var d dialed
		if d.err = enterNetwork("/run/netns/" + clusterPrefix() + "-" + pod.Spec.NodeName); d.err == nil {
			d.conn, d.err = (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", net.JoinHostPort(pod.Status.PodIP, "6379"))
		}
		result <- d
	}()
	d := <-result
	return d.conn, d.err
}

func enterNetwork(path string) error {
	namespace, err := os.Open(path)
	if err != nil {
		return err
	}
	defer namespace.Close()
	return unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET)
}
