package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

const (
	callTimeout = 2 * time.Second
	// shortestLife keeps a node that rejects the archiver's pod from causing a loop of new ones.
	shortestLife = 10 * time.Second
)

var (
	errPaused   = errors.New("the cluster is paused, so it gets no new archiver")
	errStarting = errors.New("the archiver is starting")
)

// assign makes sure that an archiver runs and knows its work. The error says why none does.
//
// An outdated archiver goes on until its successor answers. Two at once only overlap, and a
// mistake in the spec or a missing Secret does not stop the backup.
func (r *Controller) assign(ctx context.Context, c *v1alpha1.LockstepCluster, pods pods, requests []*v1alpha1.LockstepBackup) (control.Status, error) {
	s, err := r.session(ctx, c)
	if err != nil {
		return control.Status{}, err
	}
	wanted := desired.ArchiverPod(c, r.Pods, s.storeSecrets)
	current, outdated, useless := sortArchivers(pods.archivers, wanted, r.Now())
	work := assignment(c, pods.instances, s.password)
	if current == nil && c.Spec.Paused {
		current, outdated = outdated, nil
	}
	if outdated != nil {
		_, _ = s.tell(ctx, outdated, work) // the status is about its successor
	}
	var status control.Status
	switch {
	case s.storeErr != nil:
		err = s.storeErr
	case current == nil:
		err = cmp.Or(r.createArchiver(ctx, c, wanted), errStarting)
	default:
		work.Backups = r.startRequests(ctx, s, pods.instances[c.Status.Primary], requests)
		status, err = s.tell(ctx, current, work)
	}
	if err == nil && status.Source != "" && status.StoreError == "" {
		useless = append(useless, outdated)
	}
	if err := r.remove(ctx, c, useless...); err != nil {
		log.FromContext(ctx).Error(err, "remove old archivers")
	}
	return status, err
}

// sortArchivers finds the pod that is as wanted and one that runs otherwise, each nil if there is none.
func sortArchivers(all []*corev1.Pod, wanted *corev1.Pod, now time.Time) (current, outdated *corev1.Pod, useless []*corev1.Pod) {
	for _, pod := range all {
		switch {
		case pod.DeletionTimestamp != nil:
		case onLostNode(pod), finished(pod) && now.Sub(pod.CreationTimestamp.Time) >= shortestLife:
			useless = append(useless, pod)
		case current == nil && sameRevision(pod, wanted):
			current = pod
		case outdated == nil && containerOf(pod, desired.ComponentArchiver).State.Running != nil:
			outdated = pod // the oldest is the last that was seen to work
		default:
			useless = append(useless, pod)
		}
	}
	return current, outdated, useless
}

func (r *Controller) createArchiver(ctx context.Context, c *v1alpha1.LockstepCluster, wanted *corev1.Pod) error {
	if c.Spec.Paused {
		return errPaused
	}
	// The name is generated, so only the API server can tell whether the last reconcile has created one.
	live, err := listPods(ctx, r.Live, c, client.MatchingLabels(desired.Labels(c, desired.ComponentArchiver)))
	if err != nil {
		return err
	}
	if current, _, _ := sortArchivers(live.archivers, wanted, r.Now()); current == nil {
		if err := r.Client.Create(ctx, wanted); err != nil {
			return fmt.Errorf("create the archiver's pod: %w", err)
		}
	}
	return nil
}

func (s *session) tell(ctx context.Context, pod *corev1.Pod, work control.Assignment) (control.Status, error) {
	if containerOf(pod, desired.ComponentArchiver).State.Running == nil || pod.Status.PodIP == "" {
		return control.Status{}, errors.New(whyNotRunning(pod, desired.ComponentArchiver))
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return control.Client{HTTP: s.http, Address: address(pod, desired.InstancePort)}.Assign(ctx, work)
}

// assignment lists the replicas by name and then the primary. A fenced or unreachable instance is
// left out: it may hold writes that the cluster has given up.
func assignment(c *v1alpha1.LockstepCluster, instances map[string]*corev1.Pod, password string) control.Assignment {
	var replicas, primary []control.Source
	for _, m := range c.Status.Members {
		pod := instances[m.Name]
		if pod == nil || pod.Status.PodIP == "" {
			continue
		}
		source := control.Source{Address: address(pod, desired.ClientPort), TLS: servesTLS(c, pod), User: instance.ReplicationUser, Password: password}
		switch {
		case m.Name == c.Status.Primary:
			primary = append(primary, source)
		case m.Role == v1alpha1.MemberReplica && m.State == v1alpha1.MemberReady:
			replicas = append(replicas, source)
		}
	}
	return control.Assignment{Sources: append(replicas, primary...), SnapshotOnPrimary: c.Spec.Instances == 1}
}

// servesTLS goes by the pod, which differs from the spec during a rolling update.
func servesTLS(c *v1alpha1.LockstepCluster, pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.Secret != nil && v.Secret.SecretName == desired.ClientSecretName(c.Name)
	})
}

func address(pod *corev1.Pod, port int) string {
	return instance.Endpoint{Host: pod.Status.PodIP, Port: port}.Address()
}
