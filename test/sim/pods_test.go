package sim

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// changePods creates and deletes what a decision names.
func (o *operator) changePods(d decide.Decision) {
	w := o.world
	for _, name := range d.CreatePods {
		w.say("%s makes the pod of %s", o.name, name)
		s, id := w.server(name), desired.HealingSeed(o.cluster, name)
		s.hasPod, s.seed = true, decide.Seed{ID: id, FromArchive: id != ""}
		s.pods++
		s.runPod(s.pods)
	}
	if d.DeletePod == nil {
		return
	}
	if live := w.api.cluster.Status; w.mutation.disasters && (live.Epoch != o.cluster.Status.Epoch || live.Primary != o.cluster.Status.Primary) {
		o.outdated = true // the product reads the cluster once more before it deletes
		return
	}
	w.say("%s deletes the pod of %s: %s", o.name, d.DeletePod.Name, d.DeletePod.Reason)
	s := w.server(d.DeletePod.Name)
	w.checkDeletion(s)
	if s.stop(); o.cluster.Spec.Storage.Ephemeral {
		s.wipe()
	}
}

// runPod is the kubelet. It tries the init container until that succeeds, and then starts the server.
func (s *server) runPod(pod int) {
	s.world.after(s.world.upTo(time.Second), func() {
		if !s.hasPod || s.alive || s.pods != pod {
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
	s.disk.state.InstanceID, s.highestEpoch = s.id, 0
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
