package e2e

import (
	"context"
	"errors"
	"net"
	"os"
	"runtime"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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
				recorder.Saw(statusForTheJudge(&lc.Status))
			}
		}
		changes.Stop()
	}
}

func statusForTheJudge(st *v1alpha1.LockstepClusterStatus) robustness.Status {
	s := robustness.Status{Phase: string(st.Phase), Primary: st.Primary, Electing: st.Failover != nil}
	if available := meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionPrimaryAvailable); available != nil {
		s.Available, s.Message = available.Status == metav1.ConditionTrue, available.Message
		s.Electing = s.Electing || available.Reason == v1alpha1.ReasonPrimaryUnreachable
	}
	if report := st.LastFailover; report != nil {
		s.Epoch, s.Replaced = report.Epoch, report.From
		rulesLossOut := report.AcknowledgedWritesKept || (report.BytesLostLimit != nil && *report.BytesLostLimit == 0)
		s.ReportsLoss, s.MostBytesLost = !rulesLossOut, -1
		if limit := report.BytesLostLimit; limit != nil {
			s.MostBytesLost = *limit
		}
	}
	return s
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
		if d.err = enterNetwork("/run/netns/lockstep-" + pod.Spec.NodeName); d.err == nil {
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
