package sim

import (
	"flag"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Volume claims, among the disasters of disasters_test.go. The operator rebuilds replicas on empty volumes, people delete claims
// that are in use, and storage loses volumes. No request of the operator may destroy the last copy (G10).

var volumeSeeds = flag.Int("volume-seeds", 40, "how many histories with rebuilt, deleted and lost volumes to run")

func inVolumes(seed uint64) *world {
	return run(seed, mutation{disasters: true, volumes: true, appendOnly: true, quorum: seed%3 == 0})
}

// claim is an instance's volume claim. The zero value is a bound one of the default class.
type claim struct {
	uid   int
	class string
	state decide.ClaimState // empty: bound
}

// successor is the claim that is made after this one.
func (c claim) successor(spec *v1alpha1.LockstepClusterSpec, state decide.ClaimState) claim {
	return claim{uid: c.uid + 1, class: storageClass(spec), state: state}
}

func storageClass(spec *v1alpha1.LockstepClusterSpec) string {
	if class := spec.Storage.ClassName; class != nil {
		return *class
	}
	return ""
}

// describeClaim adds to a member what package volumes would, and what a claim does to its pod.
func (s *server) describeClaim(m *decide.Member, c *v1alpha1.LockstepCluster) {
	if !s.world.mutation.volumes {
		return
	}
	if s.claim.state != "" {
		m.Claim = s.claim.state
	}
	if m.Claim != decide.ClaimMissing {
		m.Volume = decide.Volume{Bytes: 1 << 30, Replaceable: true, Outdated: !c.Spec.Paused && s.claim.class != storageClass(&c.Spec)}
	}
	if s.hasPod && s.startedIn != s.pods && s.claim.state != "" {
		m.Pod.State = decide.PodPending
	}
	if s.hasPod && m.Claim == decide.ClaimLost {
		m.Pod.Trouble = "its volume cannot be mounted"
	}
}

// mount reports whether a process of the present pod can start, and binds a new claim. A deleted claim serves only the pod that
// has used it before.
func (s *server) mount() bool {
	if s.claim.state == decide.ClaimUnbound {
		s.claim.state = ""
	}
	return s.claim.state == "" || (s.claim.state == decide.ClaimDeleted && s.startedIn == s.pods)
}

// releaseClaims is Kubernetes, which removes a deleted claim and its data when no pod uses it any more.
func (w *world) releaseClaims() {
	for _, s := range w.servers {
		inUse := s.alive || (s.hasPod && s.startedIn == s.pods)
		if s.claim.state == decide.ClaimDeleted && !inUse {
			w.say("the deleted volume of %s is gone", s.name)
			s.wipe()
			s.claim.state = decide.ClaimMissing
		}
	}
}

// createClaims is volumes.Keeper.Ensure.
func (o *operator) createClaims() {
	for _, m := range o.Obs.Members {
		awaited := m.Wanted || (m.Voter && m.Pod.State == decide.PodPending)
		if m.Claim != decide.ClaimMissing || !awaited {
			continue
		}
		s, spec := o.world.server(m.Name), &o.Cluster.Spec
		_, _ = o.awaitAPI(0, func() error { // the next reconcile tries again
			s.createClaim(spec)
			return nil
		})
	}
}

func (s *server) createClaim(spec *v1alpha1.LockstepClusterSpec) {
	if s.claim.state == decide.ClaimMissing {
		s.claim = s.claim.successor(spec, decide.ClaimUnbound)
	}
}

// deleteClaim reports whether there was a claim with the UID.
func (s *server) deleteClaim(uid int) bool {
	found := s.claim.uid == uid && s.claim.state != decide.ClaimMissing
	if found {
		s.claim.state = decide.ClaimDeleted
	}
	return found
}

// noteClaims remembers the claims behind an observation, whose UIDs are the preconditions of deletions.
func (o *operator) noteClaims() {
	o.claims = o.claims[:0]
	for _, s := range o.world.servers {
		o.claims = append(o.claims, s.claim)
	}
}

// DeleteClaim implements failover.Kubernetes.
func (o *operator) DeleteClaim(name string) error {
	w, s := o.world, o.world.server(name)
	observed := o.claims[slices.Index(w.servers, s)]
	o.checkNotTheLastCopy(s, "the claim")
	_, err := o.awaitAPI(0, func() error {
		if s.deleteClaim(observed.uid) {
			w.say("%s deletes the claim of %s", o.name, name)
			w.occurs("claim", "Rebuilt")
		}
		return nil
	})
	if err == nil && o.Cluster.Annotations[v1alpha1.AnnotationResync] == name {
		o.dropAnnotation(v1alpha1.AnnotationResync)
	}
	return err
}

// checkNotTheLastCopy fails if the operator is about to destroy the only copy, although it has heard enough to know better. What
// happens while the request is under way is beyond any operator.
func (o *operator) checkNotTheLastCopy(s *server, with string) {
	w, status := o.world, &o.Cluster.Status
	if !w.hasCopy(s) || slices.ContainsFunc(w.servers, func(other *server) bool { return other != s && w.hasCopy(other) }) {
		return
	}
	primary := o.Views(0)[status.Primary]
	seemsWell := primary.Heard(o.Now(), o.Cluster.Spec.Failover.DetectionTimeout.Duration) && primary.Status.BootID == status.PrimaryBootID
	if s.name == status.Primary || !seemsWell {
		w.fail("G10: %s deletes the last copy with %s of %s", o.name, with, s.name)
	}
}

// beginVolumeEvents has claims change until the faults end.
func (w *world) beginVolumeEvents() {
	w.every(200*time.Millisecond, w.releaseClaims)
	w.every(5*time.Second, func() {
		if w.now < peaceFrom {
			w.nextVolumeEvent(w.servers[w.rng.IntN(int(w.api.cluster.Spec.Instances))])
		}
	})
}

func (w *world) nextVolumeEvent(victim *server) {
	switch n := w.rng.IntN(8); {
	case n < 3:
		w.say("a person asks for a resync of %s", victim.name)
		w.api.change(func(c *v1alpha1.LockstepCluster) {
			metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationResync, victim.name)
		})
	case n < 5:
		w.say("a person changes the storage class")
		w.api.change(func(c *v1alpha1.LockstepCluster) { c.Spec.Storage.ClassName = new(storageClass(&c.Spec) + "'") })
	case victim.claim.state != "":
	case n < 7:
		w.say("a person deletes the claim of %s", victim.name)
		w.occurs("claim", string(decide.ClaimDeleted))
		victim.claim.state = decide.ClaimDeleted
	default:
		w.say("the storage loses the volume of %s", victim.name)
		w.occurs("claim", string(decide.ClaimLost))
		if victim.alive {
			victim.crash(servertest.PowerLoss)
		}
		victim.wipe()
		victim.claim.state = decide.ClaimLost
	}
}

// rebuildBegins lets a rebuild often meet with the loss of all other copies, between the deletions of the pod and of the claim.
func (w *world) rebuildBegins(rebuilt *server) {
	if w.now >= peaceFrom || !w.chance(25) {
		return
	}
	w.after(0, func() {
		w.occurs("claim", "the last copy during a rebuild")
		for _, s := range w.servers {
			if s != rebuilt {
				s.loseVolume()
			}
		}
	})
}

// replaceClaims is a person who deletes the claim and the pod of an instance, once the condition Stalled names a problem.
func (w *world) replaceClaims() {
	if _, stalled := w.reported(); stalled.Reason == v1alpha1.ReasonNotStalled {
		return
	}
	for _, s := range w.servers {
		if s.claim.state == decide.ClaimLost || (s.claim.state == decide.ClaimDeleted && s.alive && !s.deleting) {
			s.loseVolume()
			return
		}
	}
}

// volumesAreSettled reports whether the cluster is whole on the volumes that the spec asks for. A single instance has nowhere to
// copy its data from, and keeps its volume.
func (w *world) volumesAreSettled() bool {
	c := w.api.cluster
	_, asked := c.Annotations[v1alpha1.AnnotationResync]
	return w.isWhole() && !asked && !slices.ContainsFunc(w.servers[:c.Spec.Instances], func(s *server) bool {
		return s.claim.state != "" || (c.Spec.Instances > 1 && s.claim.class != storageClass(&c.Spec))
	})
}

func TestNoVolumeIsDeletedWithTheLastCopy(t *testing.T) {
	rebuilds := 0
	playSeeds(t, *volumeSeeds, func(seed uint64) *world {
		w := inVolumes(seed)
		rebuilds += w.occurred[occurrence{"claim", "Rebuilt"}]
		return w
	})
	if *seedFlag == 0 && rebuilds < (*volumeSeeds+3)/4 {
		t.Errorf("only %d rebuilds in %d seeds: the simulation tests too little", rebuilds, *volumeSeeds)
	}
}
