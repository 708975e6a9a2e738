package controllers

import (
	"context"
	"errors"
	"fmt"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// command sends the instances the other orders of the decision.
func (p *pass) command(ctx context.Context) error {
	p.tellFollowers(ctx, p.decision.Follow)
	p.tellWindows(ctx, p.decision.Resize)
	return errors.Join(p.syncOrigin(ctx), p.changeVoters(ctx, p.decision))
}

// changePods makes and deletes pods.
func (p *pass) changePods(ctx context.Context) error {
	failures := []error{p.adoptPods(ctx)}
	for _, name := range p.decision.CreatePods {
		failures = append(failures, p.createPod(ctx, name))
	}
	for _, m := range p.obs.Members {
		if m.Pod.State == decide.PodMissing && m.View.Outlives != "" {
			_, err := p.findPod(ctx, m.Name)
			failures = append(failures, err)
		}
	}
	if d := p.decision.DeletePod; d != nil {
		may, err := p.mayDelete(ctx, *d)
		if may {
			err = p.deletePod(ctx, *d)
		}
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

// answerRequests removes the annotations whose requests are done or refused.
func (p *pass) answerRequests(ctx context.Context) error {
	var failures []error
	if why := p.decision.RefuseResync; why != "" {
		failures = append(failures, p.refuseResync(ctx, why))
	}
	if answer := p.decision.DropSwitchover; answer != nil {
		failures = append(failures, p.dropSwitchover(ctx, *answer))
	}
	if answer := p.decision.DropCutover; answer != nil {
		failures = append(failures, p.dropCutover(ctx, *answer))
	}
	if p.decision.DropAcceptedLoss {
		failures = append(failures, p.dropAcceptedLoss(ctx))
	}
	return errors.Join(failures...)
}

// mayDelete keeps a pod that may still serve while its successor could not be made, could not start, or might
// lock a user out. The volume of a pod in back-off keeps the users.
func (p *pass) mayDelete(ctx context.Context, d decide.PodDeletion) (bool, error) {
	switch {
	case d.Reason == decide.DeleteRebuilt && !p.rehearseClaim(ctx, d.Name):
		return false, nil
	case d.Reason != decide.DeleteOutdated && d.Reason != decide.DeleteBackedOff && d.Reason != decide.DeleteRebuilt:
		return true, nil
	case !p.configured(), d.Reason == decide.DeleteOutdated && !p.decidedOnPresentUsers():
		return false, nil
	}
	accepted, err := p.rehearsePod(ctx, d.Name)
	return accepted && p.stillDue(d), err
}

// stillDue decides on a deletion again, by what the instances have said since. A webhook may have held the
// requests in between for many seconds, in which another replica may have been lost.
func (p *pass) stillDue(d decide.PodDeletion) bool {
	views := p.Fleet.Views(p.key, uint64(p.c.Status.Epoch))
	due := decide.PodToDelete(p.c, p.obs.Seeing(views), p.Now())
	return due != nil && *due == d
}

// configured reports whether the configuration and the certificates that a new pod mounts have been stored.
func (p *pass) configured() bool {
	_, stored := p.memory.applied["ConfigMap/"+desired.ConfigMap(p.accepted()).Name]
	return stored && p.memory.clientCerts.serves(p.c.Spec.TLS)
}

func (p *pass) tellFollowers(ctx context.Context, orders []decide.FollowOrder) {
	ctx, cancel := context.WithTimeout(ctx, requestDeadline)
	defer cancel()
	var wg sync.WaitGroup
	told := make([]bool, len(orders))
	for n, order := range orders {
		wg.Go(func() {
			p.tellUsers(ctx, order.Name)
			_ = p.tellConfig(ctx, order.Name) // a replica can do without, and spreadConfig tries again
			st, err := p.order(ctx, order.Name, func(ctx context.Context, i Instance) (*instance.Status, error) { return i.Follow(ctx, order.Request) })
			if err != nil {
				log.FromContext(ctx).Info("follow", "instance", order.Name, "error", err.Error())
				return
			}
			p.Fleet.Note(p.key, order.Name, func(v *decide.View) {
				if v.Status != nil && v.Status.BootID == st.BootID {
					v.Followed = &order.Request
				}
			})
			told[n] = true
		})
	}
	wg.Wait()
	for n, order := range orders {
		if told[n] && order.Full {
			p.announceFullCopy(order)
		}
	}
}

func (p *pass) tellWindows(ctx context.Context, names []string) {
	ctx, cancel := context.WithTimeout(ctx, requestDeadline)
	defer cancel()
	want := desired.BacklogInMemory(p.c)
	var wg sync.WaitGroup
	for _, name := range names {
		wg.Go(func() {
			_, err := p.order(ctx, name, func(ctx context.Context, i Instance) (*instance.Status, error) {
				return i.Resize(ctx, instance.WindowRequest{Epoch: uint64(p.c.Status.Epoch), CapacityBytes: want})
			})
			if err != nil {
				log.FromContext(ctx).Info("resize window", "instance", name, "error", err.Error())
			}
		})
	}
	wg.Wait()
}

// changeVoters sends the primary new terms and stores a new list of voters, in this
// order. decide/membership.go says when each is due, and decide/quorum.go when to store how
// many replicas hold a write. A longer lease is stored before the primary learns of it, a
// shorter one after.
func (p *pass) changeVoters(ctx context.Context, d decide.Decision) error {
	if d.SyncReplicas != nil {
		next := p.c.DeepCopy()
		next.Status.SyncReplicas = *d.SyncReplicas
		return p.store(ctx, next)
	}
	stored := p.c.Status.LeaseMillis
	if d.LeaseLimit != nil && d.LeaseLimit.Milliseconds() > stored {
		next := p.c.DeepCopy()
		next.Status.LeaseMillis = d.LeaseLimit.Milliseconds()
		if err := p.store(ctx, next); err != nil {
			return err
		}
	}
	if d.Terms != nil && !p.tellTerms(ctx, *d.Terms) {
		return nil
	}
	next := p.c.DeepCopy()
	if d.LeaseLimit != nil && d.LeaseLimit.Milliseconds() < stored {
		next.Status.LeaseMillis = d.LeaseLimit.Milliseconds()
	} else if d.Voters == nil {
		return nil
	}
	if d.Voters != nil {
		next.Status.Voters = d.Voters
	}
	return p.store(ctx, next)
}

// tellTerms reports whether the primary has accepted the terms. If it has, no
// earlier request can change them.
func (p *pass) tellTerms(ctx context.Context, terms decide.Terms) bool {
	if !p.Leases.MayChangeTerms() {
		return false
	}
	primary, _ := p.obs.Member(p.c.Status.Primary)
	seen := primary.View.Status
	p.Fleet.Note(p.key, primary.Name, func(v *decide.View) { v.LeaseTold = max(v.LeaseTold, terms.Duration) })
	ctx, cancel := context.WithTimeout(ctx, requestDeadline)
	defer cancel()
	st, err := p.order(ctx, primary.Name, func(ctx context.Context, i Instance) (*instance.Status, error) {
		return i.Terms(ctx, instance.TermsRequest{
			Epoch: uint64(p.c.Status.Epoch), BootID: seen.BootID, StatusSeq: seen.Seq,
			Members: terms.Members, LeaseMillis: terms.Duration.Milliseconds(), Sync: terms.Sync,
		})
	})
	if err != nil {
		log.FromContext(ctx).Info("change the lease's terms", "error", err.Error())
		return false
	}
	p.Fleet.Note(p.key, primary.Name, func(v *decide.View) {
		if v.Status != nil && v.Status.BootID == st.BootID {
			v.LeaseTold, v.SyncTold = 0, decide.ToldSync{Epoch: st.RoleEpoch, Terms: terms.Sync}
		}
	})
	return true
}

func (p *pass) createPod(ctx context.Context, name string) error {
	if p.neverAccepted() {
		return nil
	}
	pod, err := p.submitPod(ctx, name)
	switch {
	case apierrors.IsAlreadyExists(err):
		_, err := p.findPod(ctx, name)
		return err
	case refusedForGood(err):
		// A quota that is used up refuses also a pod that exists.
		if found, err := p.findPod(ctx, name); found || err != nil {
			return err
		}
		p.problem(v1alpha1.ReasonObjectRefused, "the API server refuses the pod of %s: %s", name, refusalInWords(err))
		return nil
	case err != nil:
		return fmt.Errorf("create pod %s: %w", name, err)
	}
	p.noteOf(name, "PodCreated", "CreatePod", "created pod %s", name)
	p.warnOfAdditions(pod)
	return nil
}

func (p *pass) deletePod(ctx context.Context, d decide.PodDeletion) error {
	// An operator that was frozen would delete a replica that its successor has promoted since.
	live := &v1alpha1.LockstepCluster{}
	if err := p.Live.Get(ctx, client.ObjectKeyFromObject(p.c), live); err != nil {
		return client.IgnoreNotFound(fmt.Errorf("get cluster: %w", err))
	}
	if live.Status.Epoch != p.c.Status.Epoch || live.Status.Primary != p.c.Status.Primary {
		return nil // the next reconcile decides again
	}
	uid := types.UID(d.UID)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: p.c.Namespace, Name: d.Name}}
	err := p.Client.Delete(ctx, pod, client.Preconditions{UID: &uid})
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return nil // it is gone, or another one already
	}
	if err != nil {
		return fmt.Errorf("delete pod %s: %w", d.Name, err)
	}
	why := deletionInWords[d.Reason]
	if m, _ := p.obs.Member(d.Name); d.Reason == decide.DeleteEnded {
		why += ": " + m.Pod.End // nobody can look it up any more
	}
	p.noteOf(d.Name, "PodDeleted", "DeletePod", "deleted pod %s: %s", d.Name, why)
	if d.Reason == decide.DeleteRebuilt {
		return p.discardVolume(ctx, d.Name)
	}
	return nil
}

var deletionInWords = map[decide.DeletionReason]string{
	decide.DeleteOutdated:  "the spec asks for another one",
	decide.DeleteSurplus:   "the cluster was scaled down; its volume claim is kept",
	decide.DeleteStopped:   "the instance is fenced or the cluster hibernated; its volume claim is kept",
	decide.DeleteRebuilt:   "the replica gets an empty volume and a full resync",
	decide.DeleteRestore:   "it holds no data, and the restore from the archive begins, changes or is called off",
	decide.DeleteEnded:     "it has ended and does not come back by itself",
	decide.DeleteBackedOff: "there is no primary, and its server would not be started again for minutes",
}

// dropAnnotation removes a request of the user from the cluster, unless that has changed: the annotation may hold
// the next request by now, and the rest of the pass would report on a spec that it has not looked at.
func (p *pass) dropAnnotation(ctx context.Context, name string) error {
	without := p.c.DeepCopy()
	delete(without.Annotations, name)
	if err := p.Client.Patch(ctx, without, client.MergeFromWithOptions(p.c, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("remove annotation %s: %w", name, err)
	}
	p.c = without
	p.memory.written = without.DeepCopy()
	return nil
}

func (p *pass) dropAcceptedLoss(ctx context.Context) error {
	if err := p.dropAnnotation(ctx, v1alpha1.AnnotationAcceptLoss); err != nil {
		return err
	}
	p.note("LossNotNeeded", "Failover", "%s is the primary and nothing was lost: the annotation %s is removed, so that it cannot count for a later loss",
		p.c.Status.Primary, v1alpha1.AnnotationAcceptLoss)
	return nil
}

func (p *pass) dropSwitchover(ctx context.Context, answer decide.Answer) error {
	if err := p.dropAnnotation(ctx, v1alpha1.AnnotationSwitchover); err != nil {
		return err
	}
	last := p.c.Status.LastFailover
	moved := last != nil && last.Reason == v1alpha1.FailoverSwitchover && last.Epoch == p.c.Status.Epoch && p.memory.switched != last.Epoch
	switch {
	case !answer.Done:
		p.warn("SwitchoverRefused", "Switchover", "%s", answer.Message)
	case moved:
		p.memory.switched = last.Epoch
		p.note("SwitchoverDone", "Switchover", "%s", answer.Message)
	default:
		p.note("SwitchoverNotNeeded", "Switchover", "%s already: nothing was moved", answer.Message)
	}
	return nil
}

// labelRoles shows the roles on the pods, for people.
func (p *pass) labelRoles(ctx context.Context) error {
	for name, role := range decide.Roles(p.c, p.obs, p.observedAt()) {
		pod := p.objects.pods[name]
		if pod == nil || pod.DeletionTimestamp != nil || pod.Labels[v1alpha1.LabelRole] == role {
			continue
		}
		labelled := pod.DeepCopy()
		if labelled.Labels == nil {
			labelled.Labels = map[string]string{}
		}
		labelled.Labels[v1alpha1.LabelRole] = role
		if err := p.Client.Patch(ctx, labelled, client.MergeFrom(pod)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("label pod %s: %w", name, err)
		}
	}
	return nil
}

// refusedForGood reports whether trying again will not help until somebody changes
// something.
func refusedForGood(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
}
