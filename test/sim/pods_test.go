package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// pod is what Kubernetes has of an instance beside its volume.
type pod struct {
	hasPod   bool        // false: scaled away or deleted; its volume is kept
	pods     int         // counts them
	seed     decide.Seed // of the present one
	image    string
	deleting bool
	ended    []string // the containers of the present one whose end the kubelet has reported
	container

	// lastCopyFor is what its server was told: see instance.PromoteRequest.LastCopyMillis.
	lastCopyFor time.Duration

	// failsProbes: the kubelet finds its server too slow, as during a long script.
	failsProbes bool

	cordoned   bool
	nodeDown   bool
	nodeDownAt time.Duration
}

const (
	// nodeGrace is after how long the API server says that a silent node is not ready.
	nodeGrace = time.Second
	// shutdownTimeout is how long a primary that gets SIGTERM waits for a successor.
	shutdownTimeout = 10 * time.Second
	// gracePeriod is that of a pod, and exitMargin how much of it a primary without a volume leaves unused.
	gracePeriod, exitMargin = time.Minute, 3 * time.Second
	// lateClients is how long a replica that gets SIGTERM goes on serving.
	lateClients = 3 * time.Second
)

// Observe implements failover.Kubernetes.
func (o *operator) Observe() (decide.Observation, error) {
	o.noteClaims()
	obs := o.observe(o.Cluster)
	obs.Vacancies = o.world.vacancies()
	return obs, nil
}

// observe looks at the instances that are wanted, have a pod, vote, or take part in a change of the primary.
func (o *operator) observe(c *v1alpha1.LockstepCluster) decide.Observation {
	members, running := make([]decide.Member, 0, len(o.world.servers)), map[string]string{}
	for i, s := range o.world.servers {
		m := decide.Member{
			Name: s.name, Ordinal: i + 1, Wanted: i < int(c.Spec.Instances), Voter: slices.Contains(c.Status.Voters, s.name),
			Claim: decide.ClaimBound, Pod: s.podFacts(c), Volume: decide.Volume{BeganEmpty: o.world.recreated},
		}
		replaced := c.Status.Failover != nil && c.Status.Failover.From == s.name
		if !m.Wanted && !m.Voter && !s.hasPod && s.name != c.Status.Primary && !replaced {
			continue
		}
		if c.Spec.Storage.Ephemeral {
			m.Claim = decide.ClaimEphemeral
		}
		s.describeClaim(&m, c)
		if s.alive && s.hasPod {
			running[s.name] = s.boot
		}
		members = append(members, m)
	}
	o.aim(members)
	obs := failover.Observe(c, members, running, o, o.Now(), o.Now())
	if !desired.BeforeFirstPrimary(c) { // until then a cluster has no archiver
		obs.Archive = o.world.archive.end(o.Now())
	}
	return obs
}

func (s *server) podFacts(c *v1alpha1.LockstepCluster) decide.Pod {
	if !s.hasPod {
		return decide.Pod{State: decide.PodMissing}
	}
	p := decide.Pod{
		State: decide.PodRunning, UID: s.podUID(), Image: "lockstep" + s.image, IP: s.ip, Seed: s.seed, Deleting: s.deleting,
		Outdated: s.image != c.Spec.Image, NodeCordoned: s.cordoned, NodeLost: s.nodeDown && s.world.now-s.nodeDownAt > nodeGrace,
		Node: cmp.Or(s.world.nodeOf[s], s.name), GracePeriod: gracePeriod,
	}
	p.EndedContainers = s.rememberedEnds()
	if s.failsProbes {
		p.NotReadySince = s.world.api.cluster.CreationTimestamp.Add(time.Second)
	}
	if s.seeding() {
		p.State = decide.PodPending
	}
	p.VolumeShutDown = s.disk.shutDown && !s.alive && s.startedIn == s.pods
	p.CrashLoops = p.VolumeShutDown
	if s.world.mutation.lasting {
		s.describeContainer(&p)
	}
	if s.lacksNode() {
		p.State, p.IP, p.Node, p.Unschedulable = decide.PodPending, "", "", "no node fits the volume"
	}
	return p
}

// rememberedEnds are the ended containers that a pod's status still names. A status has room for two containers, and one
// that runs takes a place.
func (s *server) rememberedEnds() []string {
	room := 2
	if s.alive {
		room = 1
	}
	return s.ended[max(0, len(s.ended)-room):]
}

// lacksNode reports whether the instance's pod waits for the scheduler.
func (s *server) lacksNode() bool { return s.world.unschedulable[s] && s.startedIn != s.pods }

func (s *server) podUID() string { return s.name + "/" + strconv.Itoa(s.pods) }

// createPods creates what the decision names.
func (o *operator) createPods() {
	w, c := o.world, o.Cluster
	for _, name := range o.Decision.CreatePods {
		_, _ = o.awaitAPI(0, func() error { // the next reconcile tries again
			if s := w.server(name); !s.hasPod && !w.deleted {
				w.say("%s makes the pod of %s", o.name, name)
				s.createPod(c)
			}
			return nil
		})
	}
}

func (s *server) createPod(c *v1alpha1.LockstepCluster) {
	id := desired.HealingSeed(c, s.name)
	if s.world.mutation.lasting {
		s.leavePod()
	}
	s.pod = pod{hasPod: true, pods: s.pods + 1, seed: decide.Seed{ID: id, FromArchive: id != ""}, image: c.Spec.Image}
	s.createdAt = s.world.now
	s.world.schedule(s)
	s.runPod(s.pods)
}

// hasPodWith is the precondition of a deletion.
func (s *server) hasPodWith(uid string) bool { return s.hasPod && s.podUID() == uid }

// MayReplace implements failover.Kubernetes. The dry run takes its time.
func (o *operator) MayReplace(decide.PodDeletion) (bool, error) {
	_, err := o.awaitAPI(0, func() error { return nil })
	return err == nil, err
}

// HasNoNode implements failover.Kubernetes.
func (o *operator) HasNoNode(name, uid string) (lacksNode bool, err error) {
	_, err = o.awaitAPI(0, func() error {
		s := o.world.server(name)
		lacksNode = s.hasPodWith(uid) && s.lacksNode()
		return nil
	})
	return lacksNode && err == nil, err
}

// DeletePod implements failover.Kubernetes.
func (o *operator) DeletePod(d decide.PodDeletion) (bool, error) {
	w, s := o.world, o.world.server(d.Name)
	if m, _ := o.Obs.Member(d.Name); m.Claim == decide.ClaimDeleted && m.Pod.State == decide.PodRunning {
		o.checkNotTheLastCopy(s, "the pod")
	}
	found := false
	_, err := o.awaitAPI(0, func() error {
		found = s.hasPodWith(d.UID)
		if found {
			w.say("%s deletes the pod of %s: %s", o.name, d.Name, d.Reason)
			w.occurs("deletion", string(d.Reason))
			w.checkDeletion(s)
			if d.Reason == decide.DeleteCrowded {
				w.checkEviction(s)
			}
			if w.mutation.lasting && d.Reason == decide.DeleteShutDown {
				w.checkRemount(s)
			}
			s.deletePod()
		}
		if found && d.Reason == decide.DeleteRebuilt {
			w.rebuildBegins(s)
		}
		return nil
	})
	return found && err == nil, err
}

// deletePod sends SIGTERM. A primary that could have a successor waits for that, and gives its role up if none comes.
func (s *server) deletePod() {
	if s.deleting {
		return
	}
	s.deleting = true
	w, pod, deadline := s.world, s.pods, s.world.now+max(shutdownTimeout, s.lastCopyFor-exitMargin)
	s.thread().run(func() {
		s.stopping = true
		s.core.SetStopping(true)
	})
	var servesUntil time.Duration
	if s.linked() {
		servesUntil = w.now + lateClients
	}
	var await func()
	await = func() {
		leads := s.alive && s.machine.ActingPrimary()
		isAlone := leads && s.machine.Verdict(s.clock()) == instance.WritesLeaseExpired && (s.lastCopyFor == 0 || !s.node.Behind())
		switch {
		case !s.hasPod || s.pods != pod:
			return
		case s.nodeDown, s.alive && (s.stopped() || w.now < servesUntil):
		case leads && (w.now >= deadline || isAlone || s.status().Lease.Members < 2):
			s.thread().run(s.core.Retire)
		case !leads:
			s.stop()
			if w.api.cluster.Spec.Storage.Ephemeral {
				s.wipe()
			}
			return
		}
		w.after(150*time.Millisecond, await)
	}
	w.after(w.upTo(50*time.Millisecond), await)
}

// deletePodNow is kubectl delete --now. The kubelet gives no container less than two seconds.
func (s *server) deletePodNow() {
	s.deletePod()
	pod := s.pods
	s.world.after(2*time.Second, func() {
		if s.hasPod && s.pods == pod && s.alive && !s.nodeDown {
			s.crash(servertest.PodLoss)
		}
	})
}

// reportEnd is the kubelet, which tells a little later that the container has terminated.
func (s *server) reportEnd() {
	container, pod := s.boot, s.pods
	s.world.after(s.world.upTo(time.Second), func() {
		if s.pods == pod && !s.nodeDown {
			s.ended = append(slices.Clone(s.ended), container)
		}
	})
}

// runPod is the kubelet. It tries the init container until that succeeds, and then starts the server.
func (s *server) runPod(pod int) {
	s.world.after(s.world.upTo(time.Second), func() {
		if !s.hasPod || s.pods != pod || s.startedIn == pod {
			return
		}
		if s.alive { // the process of a pod that was deleted by force still has the volume
			s.runPod(pod)
			return
		}
		if s.seeding() {
			s.seed.Result = s.world.archive.restore(s)
		}
		if s.start(); !s.alive {
			s.runPod(pod)
		}
	})
}

func (s *server) seeding() bool {
	return s.seed.FromArchive && (s.seed.Result == nil || !s.seed.Result.Outcome.Succeeded())
}

// wipe gives an instance that does not run an empty volume.
func (s *server) wipe() {
	s.id, s.disk = hexID(fmt.Sprintf("id %s %d", s.name, s.boots)), disk{}
	s.disk.state.InstanceID, s.highestEpoch, s.condemned = s.id, 0, false
	s.claim = s.claim.successor(&s.world.api.cluster.Spec, "")
}

// loseVolume is somebody deleting an instance's claim and pod.
func (s *server) loseVolume() {
	s.world.say("the volume and the pod of %s are lost", s.name)
	if s.alive {
		s.crash(servertest.PowerLoss)
	}
	s.hasPod = false
	s.wipe()
}

// held is the instance's copy of the data, whether or not it runs.
func (s *server) held() []int {
	switch {
	case s.alive:
		return s.writes
	case s.disk.aof.Exists():
		return writesOn(&s.disk.aof)
	case s.disk.snapshot != nil:
		_, _, writes := parse(s.disk.snapshot)
		return writes
	}
	return nil
}
