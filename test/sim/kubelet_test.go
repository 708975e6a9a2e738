package sim

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// With mutation.lasting, Kubernetes has its default timers: the kubelet backs off, and a silent node counts as ready for 50 s.

const (
	defaultNodeGrace = 50 * time.Second
	firstBackOff     = 10 * time.Second
	longestBackOff   = 5 * time.Minute
)

// container is what the kubelet knows of the server in the present pod.
type container struct {
	createdAt time.Duration // of the pod
	restarts  int
	startedAt time.Duration
	endedAt   time.Duration // 0 while it has never ended
	// withoutMemory is the AOF that another pod would find while the container is down, since the shared memory goes with the pod.
	withoutMemory *servertest.ModelDisk
}

// backOff is how long the kubelet waits before the next start: not at all, and then 10 s, 20 s and so on.
func (c container) backOff() time.Duration {
	if c.restarts == 0 {
		return 0
	}
	return min(firstBackOff<<(c.restarts-1), longestBackOff)
}

// killContainer is a crash of the server, after which the kubelet starts it again.
func (s *server) killContainer() {
	if !s.alive {
		return
	}
	inNewPod := s.disk.aof.Clone()
	inNewPod.SimulateCrash(servertest.PodLoss, 0)
	s.crash(servertest.Kill)
	s.withoutMemory = &inNewPod
	s.restartLater()
}

func (s *server) restartLater() {
	w, pod := s.world, s.pods
	s.endedAt = w.now
	w.after(s.backOff()+w.upTo(time.Second), func() {
		if s.pods == pod && s.hasPod && !s.alive && !s.deleting && !s.nodeDown {
			s.restarts++
			s.start()
		}
	})
}

// runsContainer reports whether a start of the container leads to a server that answers.
func (s *server) runsContainer() bool {
	s.startedAt = s.world.now
	if !s.lasting.crashes {
		s.withoutMemory = nil
		return true
	}
	s.world.say("%s crashes at its start", s.name)
	s.startedIn, s.ended = s.pods, append(slices.Clone(s.ended), "crashed")
	s.restartLater()
	return false
}

// leavePod takes from the AOF what does not reach the next pod.
func (s *server) leavePod() {
	if s.withoutMemory != nil && s.disk.aof.Exists() {
		s.disk.aof = *s.withoutMemory
	}
	if s.disk.shutDown {
		// The note on the volume could not be changed any more, so it claims what it did before.
		claim := s.disk.aof.Claim
		s.disk.aof.SimulateCrash(servertest.PowerLoss, 0)
		s.disk.aof.Claim, s.disk.orderly, s.world.mutation.rollsBack = claim, false, true
	}
}

// describeContainer is pods.Facts of package controllers.
func (s *server) describeContainer(p *decide.Pod) {
	silentSince := max(s.nodeDownAt, s.lasting.nodeCutAt)
	p.NodeLost = (s.nodeDown || s.lasting.nodeCutAt > 0) && s.world.now-silentSince > defaultNodeGrace
	p.CreatedAt = origin.Add(s.createdAt)
	if s.pods == 0 {
		p.CreatedAt = origin.Add(-time.Hour)
	}
	if s.startedIn != s.pods {
		p.State = decide.PodPending
		return
	}
	if s.alive || s.nodeDown {
		p.RunningSince = origin.Add(s.startedAt)
	} else if s.endedAt > 0 && s.restarts > 0 {
		p.CrashLoops, p.Trouble, p.BacksOff, p.BackedOff = true, "CrashLoopBackOff", true, s.backOff() > time.Minute
	}
	if s.endedAt > 0 {
		p.EndedAt = origin.Add(s.endedAt)
	}
}
