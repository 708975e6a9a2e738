package controllers

import (
	"context"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// sharedLock reports that this operator shares the leader's lock with another installation. The lock
// has the same name in each, so of two installations in one namespace only one works, and nobody sees
// whose settings count. Helm refuses the second one. Tools that only render the chart do not know of
// the first. A standby also reports that it shares the leader's node.
type sharedLock struct {
	leadership *Leadership // fixed, as the rest
	namespace  string
	live       client.Reader
	events     events.EventRecorder
}

// lookForOthers is how often to look whose operator leads.
const lookForOthers = time.Second

// NeedLeaderElection says that the one reports it that does not lead.
func (s sharedLock) NeedLeaderElection() bool { return false }

// Start looks until the context ends, and reports each other installation once.
func (s sharedLock) Start(ctx context.Context) error {
	look := time.NewTicker(lookForOthers)
	defer look.Stop()
	told, compared := "", ""
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-look.C:
		}
		self, holder := s.leadership.current().Identities()
		pod, own := deploymentOf(self)
		leader, other := deploymentOf(holder)
		if own != "" && other == own && leader != pod && leader != compared {
			compared = leader
			s.compareNodes(ctx, pod, leader)
		}
		if own == "" || other == "" || other == own || other == told {
			continue
		}
		told = other
		log.FromContext(ctx).Info("another installation in this namespace is the leader, so this one does nothing",
			"deployment", own, "leads", other)
		s.events.Eventf(s.pod(ctx, pod), nil, corev1.EventTypeWarning, "LockShared", "Lead",
			"%s does nothing, because another installation in the same namespace, %s, is the leader: "+
				"uninstall one of the two, or give it a namespace of its own", own, other)
	}
}

// compareNodes warns if this standby is on the leader's node. The scheduler only prefers separate nodes, and moves no pod back
// after a drain.
func (s sharedLock) compareNodes(ctx context.Context, standby, leader string) {
	own := s.pod(ctx, standby)
	if node := own.Spec.NodeName; node != "" && node == s.pod(ctx, leader).Spec.NodeName {
		s.events.Eventf(own, nil, corev1.EventTypeWarning, "OperatorsShareNode", "Lead",
			"%s shares the node %s with the leader, so no failover would follow the loss of that node for over a minute; "+
				"once another node is available, run: kubectl delete pod %s -n %s", standby, node, standby, s.namespace)
	}
}

// pod returns an operator's pod. Its UID matters to those who describe it.
func (s sharedLock) pod(ctx context.Context, name string) *corev1.Pod {
	pod := &corev1.Pod{}
	if err := s.live.Get(ctx, client.ObjectKey{Namespace: s.namespace, Name: name}, pod); err != nil {
		// It may look after other namespaces only. Then the event has the name alone.
		return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: name}}
	}
	return pod
}

// longestPodName is how long Kubernetes makes the names of a Deployment's pods. In one of that length
// the beginning may have been cut.
const longestPodName = 63

// deploymentOf returns the pod that an identity in the lock names, and its Deployment, which is empty
// when the name does not tell: DEPLOYMENT-HASH-RANDOM.
func deploymentOf(identity string) (pod, deployment string) {
	pod, _, _ = strings.Cut(identity, "_")
	parts := strings.Split(pod, "-")
	if len(parts) < 3 || len(pod) >= longestPodName {
		return pod, ""
	}
	return pod, strings.Join(parts[:len(parts)-2], "-")
}
