package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

const (
	callTimeout = 2 * time.Second
	// briefTimeout is for an archiver that may be lost already, since its successor waits meanwhile.
	briefTimeout = time.Second
	// shortestLife keeps a node that rejects the archiver's pod from causing a loop of new ones.
	shortestLife = 10 * time.Second
)

var errStarting = errors.New("the archiver is starting")

// answer is what the archiver that does the work has said.
type answer struct {
	control.Status
	unavailable error // why none has answered
	notApplied  error // why it is not the one with the spec's settings; nil while that one is only starting
}

// works reports whether the archiver follows the cluster, and has shown that it may write to the store.
func (a answer) works() bool {
	return a.unavailable == nil && a.Source != "" && a.StoreError == "" && !a.Unproven
}

// assign makes sure that an archiver runs and knows its work.
//
// An outdated archiver goes on until its successor works. Two at once only overlap, and a
// mistake in the spec or in a Secret does not stop the backup.
func (r *Controller) assign(ctx context.Context, c *v1alpha1.LockstepCluster, pods pods, requests []*v1alpha1.LockstepBackup) answer {
	s, err := r.session(ctx, c)
	if err != nil {
		return answer{unavailable: err}
	}
	wanted, primary := desired.ArchiverPod(c, r.Pods, s.storeSecrets), pods.instances[c.Status.Primary]
	current, outdated, useless := sortArchivers(pods.archivers, wanted, r.Now())
	if current == nil && lifecycle.Paused(c) { // it is replaced only when it is lost
		current, outdated = outdated, nil
	}
	work := assignment(c, pods.instances, s.password, slices.Concat(r.startRequests(ctx, s, primary, requests), repairs(c), sizeBase(c)))
	r.nearFirst(ctx, work.Sources, cmp.Or(current, outdated), pods.instances, primary)
	_, badSchedule := parseSchedule("schedule", cmp.Or(c.Spec.Backup.Schedule, control.DefaultSchedule), r.Now())
	mistake := cmp.Or(s.storeErr, badSchedule)

	var got answer
	switch {
	case current == nil:
		if mistake == nil {
			mistake = r.createArchiver(ctx, c, placed(wanted, primary))
		}
		got.unavailable = cmp.Or(mistake, errStarting)
	case outdated != nil:
		got = s.tell(ctx, current, work, callTimeout)
	default:
		if got = s.tell(ctx, current, work, callTimeout); silent(got.unavailable) {
			got = s.tell(ctx, current, work, briefTimeout) // one connection may have been lost
		}
		if next := successor(c, wanted, current, primary, got); next != nil && mistake == nil {
			err = r.createArchiver(ctx, c, next)
		}
	}
	if got.works() {
		useless = append(useless, outdated)
	} else if outdated != nil {
		if old := s.tell(ctx, outdated, work, briefTimeout); old.works() && sameLocation(outdated, wanted) {
			old.notApplied = cmp.Or(mistake, failureOf(current, got, r.Now()))
			got = old
		}
	}
	if err = errors.Join(err, r.delete(ctx, useless...)); err != nil {
		log.FromContext(ctx).Error(err, "replace the archiver")
	}
	return got
}

// failureOf says why a new archiver does not work; nil while it may still be starting. pod may be nil.
func failureOf(pod *corev1.Pod, got answer, now time.Time) error {
	switch {
	case got.StoreError != "":
		return errors.New(got.StoreError)
	case pod != nil && now.Sub(pod.CreationTimestamp.Time) > tolerance:
		return got.unavailable
	}
	return nil
}

func sameLocation(a, b *corev1.Pod) bool {
	return slices.ContainsFunc(a.Spec.Containers[0].Args, func(arg string) bool {
		return strings.HasPrefix(arg, control.Arg(control.FlagTo, "")) && slices.Contains(b.Spec.Containers[0].Args, arg)
	})
}

// sortArchivers finds the pod that is as wanted and one that runs otherwise, each nil if there is none.
func sortArchivers(all []*corev1.Pod, wanted *corev1.Pod, now time.Time) (current, outdated *corev1.Pod, useless []*corev1.Pod) {
	for _, pod := range all {
		switch {
		case pod.DeletionTimestamp != nil:
		case onLostNode(pod), finished(pod) && now.Sub(pod.CreationTimestamp.Time) >= shortestLife:
			useless = append(useless, pod)
		case current == nil && sameRevision(pod, wanted) && !replaces(wanted, pod) && !replaced(pod, all):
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

func (s *session) tell(ctx context.Context, pod *corev1.Pod, work control.Assignment, timeout time.Duration) (got answer) {
	if containerOf(pod, desired.ComponentArchiver).State.Running == nil || pod.Status.PodIP == "" {
		return answer{unavailable: errors.New(whyNotRunning(pod, desired.ComponentArchiver))}
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	got.Status, got.unavailable = control.Client{HTTP: s.http, Address: address(pod, desired.InstancePort)}.Assign(ctx, work)
	return got
}

// assignment lists the replicas by name and then the primary. A fenced or unreachable instance is
// left out: it may hold writes that the cluster has given up.
func assignment(c *v1alpha1.LockstepCluster, instances map[string]*corev1.Pod, password string, backups []control.BackupRequest) control.Assignment {
	var replicas, primary []control.Source
	for _, m := range c.Status.Members {
		pod := instances[m.Name]
		if pod == nil || pod.Status.PodIP == "" {
			continue
		}
		source := control.Source{
			Address: address(pod, desired.ClientPort), TLS: desired.ServesTLS(pod), User: instance.ReplicationUser, Password: password,
		}
		switch {
		case m.Name == c.Status.Primary:
			primary = append(primary, source)
		case m.Role == v1alpha1.MemberReplica && m.State == v1alpha1.MemberReady:
			replicas = append(replicas, source)
		}
	}
	// A scheduled base can wait for a replica that is on its way. One that somebody has asked for cannot.
	cannotWait := len(replicas) == 0 && (len(backups) > 0 || len(c.Spec.FencedInstances) > 0)
	return control.Assignment{Sources: append(replicas, primary...), SnapshotOnPrimary: c.Spec.Instances == 1 || cannotWait,
		Backups: backups, AcceptHistory: true, Set: desired.ArchivedSet(c)}
}

func address(pod *corev1.Pod, port int) string {
	return instance.Endpoint{Host: pod.Status.PodIP, Port: port}.Address()
}
