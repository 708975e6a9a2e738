package sim

import (
	"flag"
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Stories in which one fault follows on another, or on the operator's answer to it. The table of lasting faults has only one
// fault for each instance.

var sequelSeeds = flag.Int("sequel-seeds", 4, "how many seeds to run of each story in which a fault follows on another")

// newHealthyWorld has three instances, Kubernetes' default timers, and many writes.
func newHealthyWorld(durability string, seed uint64) (w *world, primary *server, replicas []*server) {
	w = newLastingWorld(situation{durability: durability, replicas: []state{well, {lead: lagBuildsUp}}}, seed)
	w.run(w.now + w.upTo(time.Second))
	primary = w.clients.primary
	return w, primary, slices.DeleteFunc(slices.Clone(w.servers), func(s *server) bool { return s == primary })
}

func (w *world) mustServe(within time.Duration, after string) {
	if !w.serves(within, time.Second) {
		w.fail("G17: no write within %v after %s: %s", within, after, w.primaryAvailable().Message)
	}
}

// acknowledgedAndLost counts the acknowledged writes that the primary lacks.
func (w *world) acknowledgedAndLost() (lost int) {
	for write := range w.times.acknowledged {
		if _, kept := slices.BinarySearch(w.clients.primary.writes, write); !kept {
			lost++
		}
	}
	return lost
}

// replicasKeepCrashing kills both replicas six times, each time after writes have resumed. No back-off holds writes up.
func replicasKeepCrashing(seed uint64) *world {
	w, _, replicas := newHealthyWorld([]string{"quorum", "max-loss"}[seed%2], seed)
	defer w.end()
	for range 6 {
		for _, s := range replicas {
			s.killForgetting()
		}
		w.mustServe(podStart, "the replicas were killed")
		w.run(w.now + podStart)
	}
	return w
}

// allKeepCrashing kills all servers again and again, as one write that exceeds their memory would. Nobody is ever asked, and
// nothing is lost while the kubelet backs off for less than a minute.
func allKeepCrashing(seed uint64) *world {
	durability := sortedKeys(durabilities)[seed%3]
	w, _, _ := newHealthyWorld(durability, seed)
	defer w.end()
	for round := range 7 {
		bound := podStart
		if durability != "quorum" {
			bound += min(w.clients.primary.backOff(), time.Minute)
		}
		for _, s := range w.servers {
			s.killForgetting()
		}
		w.mustServe(bound+restartGrace, "all servers were killed")
		w.run(w.now + podStart)
		if lost := w.acknowledgedAndLost(); round < 4 && lost > 0 {
			w.fail("G17: skipping a back-off has lost %d writes", lost)
		}
	}
	return w
}

// allCrashAroundAPromotion kills the primary, and the replicas once a successor is committed: before its promotion, or before the
// operator has stored its new history. All AOFs are intact, so nobody is asked. The disaster strikes twice.
func allCrashAroundAPromotion(seed uint64) *world {
	w, _, _ := newHealthyWorld([]string{"quorum", "max-loss"}[seed%2], seed)
	defer w.end()
	for round := 0; round < 2 && w.broken == ""; round++ {
		primary, epoch := w.clients.primary, w.api.cluster.Status.Epoch
		primary.killForgetting()
		successor := func() int {
			return slices.IndexFunc(w.servers, func(s *server) bool { return s.name == w.clients.committed[uint64(epoch+1)] })
		}
		awaitsPromotion := seed%4 < 2
		if !w.runUntil(func() bool { return successor() >= 0 && (!awaitsPromotion || w.servers[successor()].node.Leads()) }) {
			w.fail("no successor was committed")
		}
		for _, s := range w.servers {
			if s != primary {
				s.killForgetting()
			}
		}
		w.mustServe(podStart+time.Minute, "all servers were killed around a promotion")
		w.mustSoon("recover", w.isWhole)
		if lost := w.acknowledgedAndLost(); lost > 0 {
			w.fail("G17: %d acknowledged writes are lost, although only processes were killed", lost)
		}
	}
	return w
}

// storageFailsAgain shuts all file systems down, and again as soon as the cluster has recovered. The age of the pods holds no write up.
// With even seeds the replicas have already written all that they have got, and find out only at their next sync.
func storageFailsAgain(seed uint64) *world {
	w, _, _ := newHealthyWorld(sortedKeys(durabilities)[seed%3], seed)
	defer w.end()
	for round := 0; round < 3 && w.broken == ""; round++ {
		for _, s := range w.servers {
			if seed%2 == 0 && s != w.clients.primary {
				s.shutDownUnnoticed()
			} else {
				s.shutDownFileSystem()
			}
		}
		w.run(w.now + time.Second)
		w.mustServe(2*podStart, "all file systems had shut down")
		w.mustSoon("recover", w.isWholeAndMounted)
		if lost := w.acknowledgedAndLost(); lost > 0 {
			w.fail("G17: mounting the volumes again has lost %d writes", lost)
		}
	}
	return w
}

// restartGrace is how long G14 waits for an instance that is out of reach.
const restartGrace = 10 * time.Second

// longLoad outlasts the time that a new operator takes to become the leader.
const longLoad = 20 * time.Second

// lateRestart kills a primary whose replicas are stale. The kubelet is overloaded, and starts it only after a minute.
// checkSuccessor fails if a replica is chosen meanwhile.
func lateRestart(seed uint64) *world {
	w, primary, _ := newHealthyWorld("async", seed)
	defer w.end()
	w.cutFromReplicas(primary, forGood)
	w.run(w.now + betweenFaults)
	primary.crash(servertest.Kill)
	primary.endedAt = w.now
	w.run(w.now + time.Minute)
	primary.start()
	w.mustServe(podStart, "the restart")
	return w
}

// freshReplicaRestarts loses the primary's volume while one replica is stale, and the other one waits for the kubelet. That one
// then loads its data, and with every other seed the operator is too new to know what the replica had.
func freshReplicaRestarts(seed uint64) *world {
	w, primary, replicas := newHealthyWorld("async", seed)
	defer w.end()
	w.cutPair(primary.name, replicas[0].name, forGood)
	w.run(w.now + betweenFaults + failoverStep)
	replicas[1].restarts, replicas[1].disk.loadTime = 1, longLoad
	replicas[1].killForgetting()
	primary.loseVolume()
	if seed%2 == 0 {
		w.run(w.now + 3*time.Second)
		w.operators[0].start()
	}
	w.mustServe(restartGrace+podStart+longLoad, "the loss of the volume")
	if w.clients.primary != replicas[1] {
		w.fail("G17: %s is the primary, although %s was coming back with more", w.clients.primary.name, replicas[1].name)
	}
	return w
}

// drainUntilSuccessorFails drains the primary while one replica is cut off. The successor's disk hangs as soon as it is committed.
func drainUntilSuccessorFails(seed uint64) (w *world, drained, successor *server) {
	w, primary, replicas := newHealthyWorld("async", seed)
	w.cutPair(primary.name, replicas[1].name, forGood)
	w.run(w.now + 3*time.Second)
	w.mutation.wrong = func(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
		d := decide.Decide(c, obs, now)
		if d.Step.Kind == decide.StepElect && c.Status.Primary == primary.name {
			replicas[0].lasting.diskHangs = true
			replicas[0].prolongFaults()
		}
		return d
	}
	w.evictForGood(primary)
	w.run(w.now + 2*time.Minute)
	w.mustKeepDrainedWrites()
	return w, primary, replicas[0]
}

func (w *world) mustKeepDrainedWrites() {
	if lost := w.acknowledgedAndLost(); lost > 0 {
		w.fail("G9: the drain has lost %d writes", lost)
	}
}

func successorFails(seed uint64) *world {
	w, _, _ := drainUntilSuccessorFails(seed)
	defer w.end()
	w.endLastingFaults()
	w.mustServe(podStart, "the faults have ended")
	return w
}

// successorIsLost leaves the drained primary's volume with the only copy of the last writes. That instance takes a while to load
// them, and with every other seed the operator has never heard it.
func successorIsLost(seed uint64) *world {
	w, drained, successor := drainUntilSuccessorFails(seed)
	defer w.end()
	if seed%2 == 0 {
		w.operators[0].start()
	}
	successor.lasting.diskHangs = false
	successor.loseVolume()
	w.run(w.now + time.Minute)
	drained.disk.loadTime = longLoad
	w.endLastingFaults()
	w.mustServe(podStart+longLoad, "the faults have ended")
	w.mustKeepDrainedWrites()
	return w
}

// cutOffWithFirstReplica leaves the primary a majority, out of reach of the operator and of the second replica.
func (w *world) cutOffWithFirstReplica(primary *server, replicas []*server) {
	for _, s := range []*server{primary, replicas[0]} {
		s.lasting.nodeCutAt = w.now
		w.cutPair(s.name, replicas[1].name, forGood)
		w.cutPair(s.name, w.operators[0].name, forGood)
	}
}

// lastVoterLosesItsNode cuts the primary off together with a replica, which keeps the lease alive until its pod is deleted. The next
// pod finds no node. The operator has never heard that replica, so only the API server can tell that the lease will end.
func lastVoterLosesItsNode(seed uint64) *world {
	w, primary, replicas := newHealthyWorld("async", seed)
	defer w.end()
	w.cutOffWithFirstReplica(primary, replicas)
	w.operators[0].start()
	w.run(w.now + 30*time.Second)
	w.unschedulable[replicas[0]] = true
	w.forceDelete(replicas[0], 0)
	w.run(w.now + restartGrace)
	w.mustServe(podStart, "the last voter has lost its node")
	return w
}

// primaryReturnsEmpty kills all servers, and loses the primary's volume. The last writes are then only in the shared memory of the
// replicas' pods, which wait for the kubelet.
func primaryReturnsEmpty(seed uint64) *world {
	w, primary, replicas := newHealthyWorld("async", seed)
	defer w.end()
	received := slices.Clone(replicas[0].writes)
	for _, s := range replicas {
		s.restarts = 2
		s.killForgetting()
	}
	primary.loseVolume()
	w.mustServe(time.Minute, "the loss of the volume")
	if lost := missing(received, w.clients.primary.writes); len(lost) > 0 {
		w.fail("G17: skipping a back-off has lost %d writes", len(lost))
	}
	return w
}

// replacedWhileCutOff cuts the primary off together with a replica. A person deletes its pod by force, and its volume, and another
// server takes its name. The first one still has its lease.
func replacedWhileCutOff(seed uint64) *world {
	w, primary, replicas := newHealthyWorld("async", seed)
	defer w.end()
	w.cutOffWithFirstReplica(primary, replicas)
	w.run(w.now + 3*time.Second)
	// A simulated instance has one process, so the operator is only told of the second.
	successor := replicas[1].status()
	successor.Name, successor.InstanceID, successor.BootID = primary.name, hexID("another volume"), hexID("another process")
	successor.Offset, successor.Keys, successor.Upstream = new(int64(0)), new(int64(0)), nil
	successor.History.ReplicationID = hexID("another history")
	w.operators[0].contacts[primary.name].Stream(successor, w.operators[0].Now())
	w.run(w.now + 10*time.Second)
	return w
}

// nextLeaderMissesARestart has the primary restart and lead again, out of reach of the operator that leads next. That operator's
// last status is from another process, but from an earlier one.
func nextLeaderMissesARestart(seed uint64) *world {
	w := newLaggingWorld(seed, mutation{})
	defer w.end()
	w.smooth = true
	w.api.change(func(c *v1alpha1.LockstepCluster) { c.Spec.Failover.LeaseDuration.Duration = 5 * time.Second }) // to outlast a takeover
	w.run(w.now + time.Second)
	primary, leader, epoch := w.clients.primary, w.leader(), w.clients.epoch
	for _, p := range w.processes() {
		if p.name != primary.name && p.name != leader.name {
			w.cutPair(p.name, primary.name, time.Minute)
		}
	}
	w.run(w.now + time.Second) // the primary gets ahead of its replicas
	primary.crash(servertest.Kill)
	primary.start()
	for deadline := w.now + 30*time.Second; (w.clients.epoch == epoch || !primary.takesWrites()) && w.now < deadline; {
		w.run(w.now + time.Millisecond)
	}
	leader.terminate()
	w.run(w.now + 10*time.Second)
	return w
}

// lastHoldersFail has one replica fall behind by a moment. Then the primary loses its power, and the other replica its volume, so
// that the last acknowledged writes are gone.
func lastHoldersFail(seed uint64) *world {
	w, primary, replicas := newHealthyWorld("quorum", seed)
	defer w.end()
	w.cutPair(primary.name, replicas[1].name, forGood)
	w.run(w.now + 2*writeEvery + w.upTo(100*time.Millisecond))
	w.powerOff(primary)
	replicas[0].loseVolume()
	w.run(w.now + 20*time.Second)
	return w
}

// powerLossUnderBound has the primary's disk sync nothing for longer than the bound. Then all nodes lose their power, and the
// operator, which has seen how much the disks had, is replaced too.
func powerLossUnderBound(seed uint64) *world {
	w, _, _ := newHealthyWorld("max-loss", seed)
	defer w.end()
	synced := map[*server]servertest.ModelDisk{}
	for _, s := range w.servers {
		synced[s] = s.disk.aof.Clone()
	}
	w.run(w.now + betweenFaults)
	w.restartAll(func(s *server) {
		s.disk.aof = synced[s]
		s.disk.aof.SimulateCrash(servertest.PowerLoss, 0)
	})
	w.operators[0].start()
	w.run(w.now + 20*time.Second)
	return w
}

// joiningReplicaIsDeleted cuts the primary off together with a replica that does not vote yet, and deletes that replica's pod a
// little later. Until then its acknowledgements have kept the lease.
func joiningReplicaIsDeleted(seed uint64) *world {
	w := newLaggingWorld(seed, mutation{})
	defer w.end()
	w.smooth = true
	w.api.scale(2)
	w.mustSoon("shrink", w.isWhole)
	primary, joining := w.clients.primary, w.servers[2]
	w.api.scale(3)
	for deadline := w.now + 20*time.Second; !joining.linked() && w.now < deadline; {
		w.run(w.now + time.Millisecond)
	}
	for _, p := range w.processes() {
		if p.name != primary.name && p.name != joining.name {
			w.cutPair(p.name, primary.name, time.Minute)
			w.cutPair(p.name, joining.name, time.Minute)
		}
	}
	w.api.scale(2) // so that the operator forgets the instance with its pod
	w.run(w.now + 3*time.Second)
	w.forceDelete(joining, 0)
	w.run(w.now + 10*time.Second)
	return w
}

// drawSituation has three instances in any durability, of which the first replica is in the given state.
func drawSituation(seed uint64, first state) situation {
	dice := rand.New(rand.NewPCG(seed, 18))
	modes, ofPrimary := append(sortedKeys(durabilities), auto), slices.Concat(statesOfAnyInstance, plannedMoves)
	return situation{durability: modes[seed%4], primary: ofPrimary[dice.IntN(len(ofPrimary))], replicas: []state{first, well}}
}

// diskKeepsFailing has a disk return errors, whatever the mount. The oracle says what the cluster owes beside another fault.
func diskKeepsFailing(seed uint64) *world {
	fails := state{name: "disk-fails", begin: func(_ *world, s *server) { s.failDisk(syscall.EIO) }}
	s := drawSituation(seed, fails)
	switch other := statesOfAReplica[seed/12%uint64(len(statesOfAReplica))]; seed / 4 % 3 {
	case 1:
		s.replicas[1] = other
	case 2:
		s.primary, s.replicas[0] = fails, other
	}
	w, _ := playSituation(s, replicasFirst, seed)
	return w
}

// leaderChangesBetweenFaults owes as much as without that change.
func leaderChangesBetweenFaults(seed uint64) *world {
	w, _ := playSituation(drawSituation(seed, statesOfAReplica[seed/4%uint64(len(statesOfAReplica))]), newLeader, seed)
	return w
}

// In the first seed the status named no way out. In the second, the failing replica took the place of one whose handover had failed once.
func TestAReplicaWithAFailingDiskIsNoSuccessor(t *testing.T) {
	seeds := []uint64{55, 137}
	playSeeds(t, len(seeds), func(i uint64) *world { return diskKeepsFailing(seeds[i%2]) })
}

func TestOneFaultAfterAnother(t *testing.T) {
	stories := map[string]func(uint64) *world{
		"the replicas keep crashing": replicasKeepCrashing, "all keep crashing": allKeepCrashing, "a late restart": lateRestart,
		"the successor fails": successorFails, "replaced while cut off": replacedWhileCutOff, "the last holders fail": lastHoldersFail,
		"a power loss under a bound": powerLossUnderBound, "a joining replica is deleted": joiningReplicaIsDeleted,
		"the fresh replica restarts": freshReplicaRestarts, "the successor is lost": successorIsLost,
		"the last voter loses its node": lastVoterLosesItsNode, "the primary returns empty": primaryReturnsEmpty,
		"the storage fails again": storageFailsAgain, "all crash around a promotion": allCrashAroundAPromotion,
		"a disk keeps failing": diskKeepsFailing, "the leader changes between faults": leaderChangesBetweenFaults,
		"the next leader misses a restart": nextLeaderMissesARestart,
	}
	for _, name := range sortedKeys(stories) {
		t.Run(name, func(t *testing.T) { playSeeds(t, *sequelSeeds, stories[name]) })
	}
}
