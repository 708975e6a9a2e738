package sim

import (
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// What Kubernetes and its users do to a cluster in the ordinary course of things.

// platformFaults each strike one instance, which is alive.
var platformFaults = map[string]func(w *world, s *server, lasts time.Duration){
	"drain":        (*world).drain,
	"lose-node":    (*world).loseNode,
	"force-delete": (*world).forceDelete,
	"switchover":   (*world).askForSwitchover,
	"update":       (*world).update,
}

var randomPlatformFaults = strings.Fields(`drain lose-node force-delete switchover update stop-operator slow-api`)

// drain cordons the instance's node, and evicts its pod.
func (w *world) drain(s *server, _ time.Duration) {
	if s.hasPod {
		s.cordoned = true
		s.deletePod()
	}
}

// loseNode takes a node's power, so that nobody is told of the end of its process.
func (w *world) loseNode(s *server, lasts time.Duration) {
	s.nodeDown, s.nodeDownAt = true, w.now
	for _, other := range w.servers {
		if other != s {
			w.cutPair(s.name, other.name, lasts)
		}
	}
	s.crash(servertest.PowerLoss)
	w.after(lasts, func() {
		s.nodeDown = false
		if !s.alive && s.hasPod {
			s.start()
		}
	})
}

// forceDelete removes a pod from the API server. The process of a primary runs on for a while. That of a replica does
// not, as the guarantees assume: an election forgets one that does not vote, and the primary counts its acknowledgements.
func (w *world) forceDelete(s *server, lasts time.Duration) {
	s.hasPod = false
	if s != w.clients.primary {
		lasts = 0
	}
	boot := s.boots
	w.after(lasts/2, func() {
		if s.alive && s.boots == boot {
			s.crash(servertest.PodLoss)
		}
	})
}

// askForSwitchover names the instance after the victim, since that is often the primary.
func (w *world) askForSwitchover(s *server, _ time.Duration) {
	for i, one := range w.servers {
		if one == s {
			target := w.servers[(i+1)%int(w.api.cluster.Spec.Instances)]
			w.api.change(func(c *v1alpha1.LockstepCluster) {
				metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationSwitchover, target.name)
			})
		}
	}
}

// update changes the spec so that every pod is outdated.
func (w *world) update(*server, time.Duration) {
	w.api.change(func(c *v1alpha1.LockstepCluster) { c.Spec.Image += "'" })
}

// handOver carries out a request, and judges the result.
func (s *server) handOver(r instance.HandoverRequest, answer func(*instance.Error)) {
	s.core.Handover(r, func(err *instance.Error) {
		for _, target := range s.world.servers {
			if err == nil && target.id == r.TargetInstanceID {
				s.handedTo(target, r.Epoch)
			}
		}
		answer(err)
	})
}

// handedTo fails if the target lacks a write, and notes the process that must still have all when it is promoted.
func (s *server) handedTo(target *server, epoch uint64) {
	w := s.world
	if s.newest != 0 {
		last := s.writes[len(s.writes)-1]
		replicated := last < len(w.reached) && w.reached[last]&target.bit != 0
		if !replicated && !slices.Contains(target.writes, last) { // a former primary may have made the write itself
			w.fail("G9: %s has handed over to %s, which has never had write %d", s.name, target.name, last)
		}
	}
	if s.hasHeard(target) {
		w.clients.heir = heir{epoch, target.boot}
	}
}

// hasHeard reports whether what a server knows of another one comes from its present process.
func (s *server) hasHeard(other *server) bool {
	for _, k := range s.sockets {
		if k.peer.on.server == other && !k.peer.on.lives() {
			return false
		}
	}
	return other.alive
}

// heir is the process to which the primary of an epoch has handed over.
type heir struct {
	epoch uint64
	boot  string
}
