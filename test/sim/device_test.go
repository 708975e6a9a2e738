package sim

import (
	"flag"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// With mutation.disks, storing an epoch takes time, disks hang, crawl and shut down, and servers report the product's
// verdict on them. Without it, servers report only errors.

var diskSeeds = flag.Int("disk-seeds", 6, "how many seeds to run with disks that hang, crawl and shut down")

var randomDiskFaults = strings.Fields(`hang-disk hang-disk hang-disk crawl-disk shut-down-disk`)

// device is what lies beneath a disk's files.
type device struct {
	hungUntil, crawlUntil time.Duration
	shutDown              bool // until another pod mounts the volume
}

// diskWatch is what a process knows of its disk.
type diskWatch struct {
	judge        servertest.DiskJudge
	storing      int // epochs on their way to the disk
	storingSince time.Duration
}

func (w *world) hangDisk(s *server, d time.Duration) {
	s.disk.hungUntil = max(s.disk.hungUntil, w.now+2*d) // random faults last six seconds at most
	s.disk.stalledUntil = max(s.disk.stalledUntil, s.disk.hungUntil)
}

func (w *world) crawlDisk(s *server, d time.Duration) { s.disk.crawlUntil = w.now + d }

func (w *world) shutDownDisk(s *server, _ time.Duration) {
	if s.aof != nil {
		s.shutDownFileSystem()
		w.remountUnlessLed(s)
	}
}

// remountUnlessLed is a person who deletes the pod, as the condition asks when no other instance takes over.
func (w *world) remountUnlessLed(s *server) {
	w.after(13*time.Second, func() {
		if writers, _ := w.census(); s.disk.shutDown && s.hasPod && writers == 0 {
			w.say("a person deletes the pod of %s", s.name)
			s.deletePod()
		} else if s.disk.shutDown {
			w.remountUnlessLed(s)
		}
	})
}

// mountsDevice reports whether a new process can use the volume.
func (s *server) mountsDevice() bool {
	s.disk.shutDown = s.disk.shutDown && s.startedIn == s.pods
	return !s.disk.shutDown
}

// crawl returns how much longer the next operation takes.
func (s *server) crawl() time.Duration {
	crawls := s.world.now < s.disk.crawlUntil && s.world.now >= s.disk.stalledUntil
	if s.aof != nil {
		s.aof.Crawls = crawls
	}
	if !crawls {
		return 0
	}
	return s.world.upTo(min(8*time.Second, s.disk.crawlUntil-s.world.now+1))
}

// storeEpoch is RecordEpoch of package server. It calls then when the epoch is on the disk.
func (s *server) storeEpoch(epoch uint64, clusterUID string, then func(error)) {
	w, h := s.world, host{s.thread()}
	if !w.mutation.disks || s.ledger.Has(epoch, clusterUID) {
		then(s.ledger.RaiseIn(epoch, clusterUID))
		return
	}
	s.ledger.See(epoch)
	s.core.NoticeFencing()
	s.storing++
	if s.storing == 1 {
		s.storingSince = w.now
	}
	var store func()
	store = func() {
		if w.now < s.disk.hungUntil {
			h.After(s.disk.hungUntil-w.now, store)
			return
		}
		s.storing, s.storingSince = s.storing-1, w.now
		then(s.ledger.RaiseIn(epoch, clusterUID))
	}
	took := w.upTo(10 * time.Millisecond)
	if w.now < s.disk.crawlUntil {
		took = w.upTo(3 * time.Second)
	}
	h.After(took, store)
}

// obeyAndServe stores the epoch of an order that gives or takes a role, and then serves it.
func (s *server) obeyAndServe(request failover.Request, answer func(*instance.Error)) {
	var epoch uint64
	var clusterUID string
	switch r := request.(type) {
	case instance.FenceRequest:
		epoch, clusterUID = r.Epoch, r.ClusterUID
	case instance.PromoteRequest:
		epoch, clusterUID = r.Epoch, r.ClusterUID
	case instance.FollowRequest:
		epoch, clusterUID = r.Epoch, r.ClusterUID
	case instance.UsersRequest:
		epoch = r.Epoch
	}
	if epoch == 0 || !s.world.mutation.disks {
		s.serve(request, answer)
		return
	}
	s.storeEpoch(epoch, clusterUID, func(err error) {
		if err != nil {
			answer(&instance.Error{Code: instance.CodeStorage, Message: err.Error()})
			return
		}
		s.serve(request, answer)
	})
}

// describeDisk is Health of package live.
func (s *server) describeDisk(st *instance.Status) {
	w := s.world
	if !w.mutation.disks {
		return
	}
	seen := servertest.DiskObservation{Failed: s.ledger.Failure() != nil}
	if s.aof != nil {
		p := s.aof.Progress()
		seen.Writing, seen.SinceProgress, seen.Failed = p.Writing, p.SinceProgress, seen.Failed || p.Err != nil
		seen.SinceOwnProgress = p.SinceOwnProgress
	}
	if s.storing > 0 {
		seen.Writing = max(seen.Writing, w.now-s.storingSince)
	}
	st.Disk = &instance.Disk{Verdict: s.judge.Verdict(seen, w.now)}
	st.Disk.ShutDown = s.disk.shutDown && st.Disk.Verdict == instance.DiskFailed
	if st.DiskError == "" && (seen.Failed || st.Disk.Verdict == instance.DiskHung) {
		st.DiskError = string(st.Disk.Verdict)
	}
}

// newWorldOfDisks has a healthy cluster of three or more, in any durability, to which no random fault comes.
func newWorldOfDisks(seed uint64) *world {
	w := newLaggingWorld(seed, mutation{disks: true, quorum: seed%3 == 1, bounded: seed%3 == 2})
	w.api.scale(max(3, w.api.cluster.Spec.Instances))
	w.mustSoon("begin", w.isWhole)
	return w
}

// mustLeadWithin fails unless another instance than hung leads in time, in a later epoch than the present one. If the operator has
// no proof of a killed primary's end, the time grows by withoutProof.
func (w *world) mustLeadWithin(d, withoutProof time.Duration, hung *server) {
	epoch, old, began := w.clients.epoch, w.clients.primary, w.now
	serves := func(s *server) bool { return s != hung && s.canWrite() && s.machine.RoleEpoch() > epoch }
	for ; !slices.ContainsFunc(w.servers, serves) && w.broken == ""; w.run(w.now + 50*time.Millisecond) {
		if w.now > began+d && w.missedEndOf(old) {
			d, withoutProof = d+withoutProof, 0
		}
		if w.now > began+d {
			w.fail("a hanging disk: no other instance leads after %v, and the step is %+v", d, w.leadersStep())
		}
	}
}

// missedEndOf reports whether the network has held the close of a killed server up until the leader had given the connection up.
// That server then counts as silent (G3), and its lease ends only when all replicas have stored the next epoch.
func (w *world) missedEndOf(s *server) bool {
	leader := w.leader()
	return !s.alive && !s.saidGoodBye && leader != nil && !slices.Contains(s.closeReached, leader)
}

func (w *world) recoverFromDisks() {
	for _, s := range w.servers {
		s.disk.hungUntil, s.disk.stalledUntil, s.disk.crawlUntil = 0, 0, 0
	}
	w.clients.pausedUntil = 0
	w.recoverFromLag()
}

// hangingReplica plays a seed: twice in a row a replica's disk hangs, and the primary is killed or its pod deleted.
func hangingReplica(seed uint64) *world {
	w := newWorldOfDisks(seed)
	defer w.end()
	for round := 0; round < 2 && w.broken == ""; round++ {
		primary := w.clients.primary
		replicas := slices.DeleteFunc(slices.Clone(w.servers), func(s *server) bool { return !s.linked() })
		hung, lasts := replicas[w.rng.IntN(2)], 30*time.Second
		w.clients.pausedUntil = w.now + lasts // so that the other replica has every write
		w.run(w.now + 3*time.Second)
		w.hangDisk(hung, lasts/2)
		hungFor, bound := w.upTo(w.upTo(8*time.Second)), 5*time.Second
		w.run(w.now + hungFor)
		const absence, countsAsHung = 10 * time.Second, 5 * time.Second
		if w.chance(30) {
			primary.deletePod()
		} else {
			w.loseServer(primary, absence, true)
			if w.mutation.bounded && len(replicas) == 2 && hungFor >= countsAsHung {
				bound += absence // G15: the other replica could accept no write, so the old primary is awaited
			}
		}
		w.mustLeadWithin(bound, absence, hung)
		w.run(w.now + lasts)
		w.recoverFromDisks()
	}
	return w
}

// failingPrimary plays a seed: twice in a row the primary's disk hangs, fails or shuts down. Another instance has to
// lead, no client may be left waiting at the old one, and that has to come back.
func failingPrimary(seed uint64) *world {
	w := newWorldOfDisks(seed)
	defer w.end()
	for round := 0; round < 2 && w.broken == ""; round++ {
		const lasts = 40 * time.Second
		primary := w.clients.primary
		switch kind := w.rng.IntN(3); {
		case kind == 0 && round == 0: // the operator leaves a disk that only fails once in ten minutes
			primary.aof.SyncErr = syscall.EIO
			w.after(2*writeEvery, func() { serverFaults["fail-writes"](w, primary, lasts/2) })
		case kind == 1:
			w.shutDownDisk(primary, 0)
		default:
			w.hangDisk(primary, lasts/2)
		}
		w.mustLeadWithin(12*time.Second, 0, primary)
		w.run(w.now + 15*time.Second)
		for _, c := range primary.connected {
			if primary.alive && c != nil && len(c.replies) > 0 && w.now-c.replies[0].made > 10*time.Second {
				w.fail("a held reply: a client waits at %s, whose role has ended", primary.name)
			}
		}
		w.clients.pausedUntil = w.now + time.Hour // writes would only make the test slow
		w.run(w.now + lasts + time.Minute)        // after which the disk no longer counts as slow
		w.recoverFromDisks()
	}
	return w
}

// crawlingDisks plays a seed in which all disks take seconds for each operation. That must cost no failover.
func crawlingDisks(seed uint64) *world {
	w := newWorldOfDisks(seed)
	defer w.end()
	primary, epoch := w.clients.primary, w.clients.epoch
	for _, s := range w.servers {
		w.crawlDisk(s, time.Minute)
	}
	for until := w.now + time.Minute; w.now < until && w.broken == ""; w.run(w.now + 200*time.Millisecond) {
		if err := primary.core.Failure(); err != nil || w.clients.epoch != epoch {
			w.fail("a slow disk: it is epoch %d after %d, and %s refuses writes for %v", w.clients.epoch, epoch, primary.name, err)
		}
	}
	w.recoverFromDisks()
	return w
}

// amongDiskFaults plays a seed with all random faults, those of disks included.
func amongDiskFaults(seed uint64) *world {
	return run(seed, mutation{disks: true, appendOnly: true, quorum: seed%3 == 1, bounded: seed%3 == 2})
}

func TestNoElectionWaitsForADiskThatHangs(t *testing.T) { playSeeds(t, *diskSeeds, hangingReplica) }

func TestThePrimaryLeavesADiskThatIsDown(t *testing.T) { playSeeds(t, *diskSeeds, failingPrimary) }

func TestASlowDiskCostsNoFailover(t *testing.T) { playSeeds(t, *diskSeeds, crawlingDisks) }

func TestTheGuaranteesHoldWhileDisksHang(t *testing.T) { playSeeds(t, *diskSeeds, amongDiskFaults) }
