package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// probePause is far shorter than the time in which an operator reaches a server that has just started.
const probePause = 10 * time.Millisecond

// prober is a client without a password. It keeps connecting to each pod of a cluster, for as long as the pod has an address.
type prober struct {
	cluster *cluster

	mu       sync.Mutex
	admitted map[string]time.Time // when that first happened, by pod and image
	refused  map[string]int       // how often with NOAUTH, by image
}

// startProber probes until the test ends.
func (c *cluster) startProber() *prober {
	p := &prober{cluster: c, admitted: map[string]time.Time{}, refused: map[string]int{}}
	var running sync.WaitGroup
	running.Go(func() { p.followPods(c.t.Context(), &running) })
	c.t.Cleanup(running.Wait)
	return p
}

func (p *prober) followPods(ctx context.Context, running *sync.WaitGroup) {
	stops := map[types.UID]context.CancelFunc{}
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		var pods corev1.PodList
		if kube.List(ctx, &pods, client.InNamespace(p.cluster.namespace), client.HasLabels{v1alpha1.LabelInstance}) != nil {
			return // the known pods are still probed
		}
		gone := maps.Clone(stops)
		for _, pod := range pods.Items {
			delete(gone, pod.UID)
			if stops[pod.UID] == nil && pod.Status.PodIP != "" {
				podCtx, stop := context.WithCancel(ctx)
				stops[pod.UID] = stop
				running.Go(func() { wait.UntilWithContext(podCtx, func(context.Context) { p.probe(&pod) }, probePause) })
			}
		}
		for _, stop := range gone {
			stop()
		}
	}, 2*poll)
}

// probe sends a command that needs a login, and that a server also runs while it loads or has no role.
func (p *prober) probe(pod *corev1.Pod) {
	conn, err := net.DialTimeout("tcp", net.JoinHostPort(pod.Status.PodIP, "6379"), time.Second)
	if err != nil {
		return // no server runs
	}
	defer func() { _ = conn.Close() }()
	_ = conn.SetDeadline(time.Now().Add(time.Second)) // fails only on a closed connection
	_, err = respclient.New(conn, 256).Ask("ACL", "WHOAMI")

	p.mu.Lock()
	defer p.mu.Unlock()
	image := pod.Spec.Containers[0].Image
	switch server := pod.Name + " with " + image; {
	case errors.Is(err, respclient.ErrRefused) && strings.Contains(err.Error(), "NOAUTH"):
		p.refused[image]++
	case err == nil && p.admitted[server].IsZero():
		p.admitted[server] = time.Now()
	}
}

// mustHaveBeenRefused checks that no server has admitted the prober so far, and that servers of these images were asked.
func (p *prober) mustHaveBeenRefused(images ...string) {
	t := p.cluster.t
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	for server, at := range p.admitted {
		t.Errorf("%s has admitted a client without a password at %s", server, at.Format(time.StampMilli))
	}
	for _, image := range images {
		if p.refused[image] == 0 {
			t.Errorf("no server of %s with %s has refused the prober", p.cluster.name, image)
		}
	}
	t.Logf("%s has refused clients without a password, by image: %v", p.cluster.name, p.refused)
}

// mustNoticeAnOpenCluster opens the cluster, which shows that the prober can tell.
func (p *prober) mustNoticeAnOpenCluster() {
	p.cluster.t.Helper()
	p.cluster.mergeIntoSpec(`{"access": "Open"}`)
	eventually(p.cluster.t, settle, "the prober to be admitted to an open cluster", func() (bool, string) {
		p.mu.Lock()
		defer p.mu.Unlock()
		return len(p.admitted) > 0, fmt.Sprint("refusals: ", p.refused)
	})
}
