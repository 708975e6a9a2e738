package sim

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Besides the usual faults, users pause, hibernate and fence, and volumes are lost, often all at once. Nothing may
// delete or overwrite the last copy (G10), and no cluster may wait without the condition Stalled.

var disasterSeeds = flag.Int("disaster-seeds", 60, "how many histories with disasters to run")

// disastersFrom makes these histories shorter than the others, since they may have two clusters.
const disastersFrom = peaceFrom - 20*time.Second

// losses is the truth about lost data.
type losses struct {
	rolledBack map[int]bool   // writes that the cluster has lost with all its volumes
	lastCrash  time.Duration  // of any server
	outcomes   map[string]int // how often each rare thing has happened
}

func newDisasterWorld(seed uint64, m mutation) *world {
	w := newWorld(seed, m)
	w.losses.rolledBack, w.losses.outcomes = map[int]bool{}, map[string]int{}
	w.api.cluster.Spec.Storage.Ephemeral = !w.settings.AppendOnly
	return w
}

func (w *world) addArchive() {
	w.api.cluster.Spec.Backup = &v1alpha1.BackupSpec{Destination: "s3://backups"}
	w.archive = &archiver{world: w, bases: map[archive.Base][]int{}, segments: map[string][]byte{}}
	w.every(2*time.Second, w.archive.upload)
}

// disasters plays a seed. When the faults end, the modes stay as they are until the status has been judged.
func disasters(seed uint64, m mutation) *world {
	w := newDisasterWorld(seed, m)
	defer w.end()
	regions := []*world{w}
	if w.calm = 92; w.chance(75) {
		w.addArchive()
	}
	if w.chance(40) {
		w.addStandby()
		regions = append(regions, w.standby)
	}
	w.run(disastersFrom)
	w.every(5*time.Second, w.nextDisaster)
	if m.volumes {
		w.beginVolumeEvents()
	}
	for _, r := range regions {
		r.every(700*time.Millisecond, r.nextFaults)
	}
	w.every(2*time.Second, func() {
		if w.now < peaceFrom && m.quorum {
			w.person()
		}
	})
	w.run(peaceFrom)
	for _, r := range regions {
		r.peace()
		r.smooth = true
	}
	w.run(peaceFrom + 3*time.Second) // for a Stalled that only the last fault has caused
	for _, r := range regions {
		r.mustSoon("serve or say that it is stalled", r.servesOrSaysWhy)
	}
	w.changeModes(func(s *v1alpha1.LockstepClusterSpec) { s.Paused, s.Hibernated, s.FencedInstances = false, false, nil })
	for _, r := range regions {
		r.regularly(time.Second, r.answer)
	}
	if m.volumes {
		w.regularly(3*time.Second, w.replaceClaims)
		w.mustSoon("settle on its volumes", w.volumesAreSettled)
	}
	w.mustSoon("recover", w.isWhole)
	if w.standby != nil {
		w.standby.mustSoon("follow its source", w.standby.inStep)
		if w.chance(30) {
			w.standby.promoteStandby()
		}
	}
	return w
}

func (w *world) nextDisaster() {
	if w.now >= peaceFrom {
		return
	}
	victim, lasts := w.servers[w.rng.IntN(int(w.api.cluster.Spec.Instances))], w.upTo(12*time.Second)
	forAWhile := func(set func(s *v1alpha1.LockstepClusterSpec, on bool)) {
		w.changeModes(func(s *v1alpha1.LockstepClusterSpec) { set(s, true) })
		if w.now+lasts < peaceFrom {
			w.after(lasts, func() { w.changeModes(func(s *v1alpha1.LockstepClusterSpec) { set(s, false) }) })
		}
	}
	switch n := w.rng.IntN(12); {
	case n < 2:
		w.loseAllVolumes()
	case n == 2:
		victim.loseVolume()
	case n == 3:
		forAWhile(func(s *v1alpha1.LockstepClusterSpec, on bool) { s.Paused = on })
	case n == 4:
		forAWhile(func(s *v1alpha1.LockstepClusterSpec, on bool) { s.Hibernated = on && !s.Storage.Ephemeral })
	case n < 7:
		forAWhile(func(s *v1alpha1.LockstepClusterSpec, on bool) {
			if s.FencedInstances = slices.DeleteFunc(s.FencedInstances, func(name string) bool { return name == victim.name }); on {
				s.FencedInstances = append(s.FencedInstances, victim.name)
			}
		})
	case n == 7 && w.archive != nil:
		w.archive.down = w.chance(50)
		w.say("the store is down: %v", w.archive.down)
	case n == 8 && w.standby != nil:
		w.cutRegions(lasts)
	case n == 9: // the victim has the last copy
		for _, s := range w.servers {
			if s != victim {
				s.loseVolume()
			}
		}
	case n >= 10 && w.now+lasts < peaceFrom:
		w.leaveAStaleVolume(victim, lasts)
	}
}

// leaveAStaleVolume powers an instance off, and on again when all other volumes are lost.
func (w *world) leaveAStaleVolume(stale *server, off time.Duration) {
	w.say("%s is off for %v", stale.name, off)
	if stale.alive {
		stale.crash(servertest.PowerLoss)
	}
	w.after(off, func() {
		for _, s := range w.servers {
			if s != stale {
				s.loseVolume()
			}
		}
		if stale.hasPod && !stale.alive {
			stale.start()
		}
	})
}

func (w *world) loseAllVolumes() {
	for _, s := range w.servers {
		s.loseVolume()
	}
}

func (w *world) changeModes(change func(*v1alpha1.LockstepClusterSpec)) {
	w.api.change(func(c *v1alpha1.LockstepCluster) { change(&c.Spec) })
	spec := &w.api.cluster.Spec
	w.say("paused: %v, hibernated: %v, fenced: %v", spec.Paused, spec.Hibernated, spec.FencedInstances)
}

// reported is what the leading operator says of the cluster; zero when none leads.
func (w *world) reported() (status v1alpha1.LockstepClusterStatus, stalled metav1.Condition) {
	if o := w.leader(); o != nil {
		r := o.report
		status = decide.Reported(r.Cluster, r.Obs, r.Decision, nil, r.Obs.At).Status
		stalled = *meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionStalled)
	}
	return status, stalled
}

func (w *world) servesOrSaysWhy() bool {
	status, stalled := w.reported()
	switch writers, _ := w.census(); {
	case stalled.Reason != "" && stalled.Reason != v1alpha1.ReasonNotStalled: // the deadline of a problem is beyond the run
		return true
	case w.source != nil:
		return w.inStep() || !w.source.routedTo().canWrite()
	default:
		return writers == 1 || status.Phase == v1alpha1.PhaseHibernated
	}
}

// mustSoon fails unless something comes to hold for a whole second.
func (w *world) mustSoon(what string, holds func() bool) {
	for deadline, since := w.now+45*time.Second, w.now; w.now-since < time.Second && w.broken == ""; {
		if w.run(w.now + 330*time.Millisecond); !holds() {
			since = w.now
		}
		if w.now > deadline {
			status, stalled := w.reported()
			w.fail("%s does not %s: it is %s (%s), and the step is %+v", w.name(), what, status.Phase, stalled.Message, w.leadersStep())
		}
	}
}

// answer is a person who does what the condition Stalled asks for.
func (w *world) answer() {
	switch status, stalled := w.reported(); stalled.Reason {
	case v1alpha1.ReasonFailoverRefused:
		w.person()
		w.chooseData()
	case v1alpha1.ReasonHoldsData: // a restore has ended just after it was called off
		if s := w.server(strings.Fields(stalled.Message)[0]); s.disk.restored {
			s.loseVolume()
		}
	case v1alpha1.ReasonHistoryDiverged:
		w.source.note("a person discards the standby's data")
		w.api.change(func(c *v1alpha1.LockstepCluster) { c.Spec.Standby.DiscardHistory = status.ReplicationID })
	case v1alpha1.ReasonRestoreFailing:
		if w.archive.down = false; w.chance(50) {
			w.note("a person calls the restore off")
			w.api.change(func(c *v1alpha1.LockstepCluster) {
				metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationStartEmpty, fmt.Sprint(status.Recovery.Epoch))
			})
		}
	}
}

func (w *world) note(outcome string) {
	w.say("%s", outcome)
	w.losses.outcomes[outcome]++
}

// hasCopy reports whether an instance holds any of the cluster's present data.
func (w *world) hasCopy(s *server) bool { return commonPrefix(s.held(), w.clients.line) > 0 }

// hadData reports whether anything was written but the first record of a shard's slots.
func (w *world) hadData() bool {
	if w.api.cluster.ShardSet() != "" {
		return len(w.clients.line) > 1
	}
	return len(w.clients.line) > 0
}

// checkChoice fails if a cluster goes on empty beside a copy of its data.
func (w *world) checkChoice(s *server, choice *decide.Choice) {
	c := w.api.cluster
	switch {
	case !w.mutation.disasters || c.Status.Failover.From == "":
		return
	case s.disk.restored && s.machine.RoleEpoch() == 0 && choice.Offset > 0:
		w.note("the cluster goes on from its archive")
		if slices.ContainsFunc(w.servers, func(o *server) bool { return o != s && w.hasCopy(o) }) {
			w.note("the archive wins against a stale volume")
		}
	case choice.Offset > 0 || choice.Standing.Eligible():
		w.checkAgainstArchive(s, choice)
		return
	case slices.ContainsFunc(w.servers, func(o *server) bool { return w.hasCopy(o) && !o.disk.restored }):
		w.fail("G10: %s is to lead without data, and another instance has a copy", s.name)
	case w.archive != nil && len(w.archive.latest) > 0 && c.Annotations[v1alpha1.AnnotationStartEmpty] != fmt.Sprint(c.Status.Failover.FromEpoch):
		w.fail("G10: %s is to lead without data, and the archive has %d writes", s.name, len(w.archive.latest))
	case w.archive == nil && !c.Spec.Storage.Ephemeral && w.hadData() &&
		w.clients.accepted != c.Status.Failover.FromEpoch:
		w.fail("G10: %s is to lead without data, and nobody was asked", s.name)
	default:
		w.note("the cluster goes on empty")
	}
	s.disk.restored = false
	for _, write := range missing(w.clients.line, s.writes) {
		w.losses.rolledBack[write] = true
	}
}

// checkAgainstArchive fails if a volume that a restarted server has loaded is to lead, although the archive has more
// and the primary's volume is gone.
func (w *world) checkAgainstArchive(s *server, choice *decide.Choice) {
	c := w.api.cluster
	f := c.Status.Failover
	old := w.server(f.From)
	if w.archive == nil || !desired.Heals(c, f.FromEpoch) || f.AcknowledgedWritesKept || s.boot != choice.BootID {
		return
	}
	if !s.alive {
		return // it was lost while the choice was being stored
	}
	if r := c.Status.Recovery; r != nil && r.Phase == v1alpha1.RecoveryArchiveAhead && slices.Contains(c.Spec.FencedInstances, s.name) {
		return // a fenced instance restores nothing, so the operator only says where the other writes are
	}
	held, archived := commonPrefix(s.writes, w.clients.line), commonPrefix(w.archive.latest, w.clients.line)
	if old.id != f.FromInstanceID && s.status().Role == instance.RoleUnassigned && held < archived {
		w.fail("G10: %s is to lead with %d writes, and the archive has %d", s.name, held, archived)
	}
}

// checkDeletion fails if the last copy goes with a pod, unless the operator cannot know yet that it is the last.
func (w *world) checkDeletion(s *server) {
	known := w.now-w.losses.lastCrash > w.api.cluster.Spec.Failover.DetectionTimeout.Duration+100*time.Millisecond
	if w.api.cluster.Spec.Storage.Ephemeral && known && w.hasCopy(s) && !slices.ContainsFunc(w.servers, func(o *server) bool { return o != s && w.hasCopy(o) }) {
		w.fail("G10: the last copy goes with the pod of %s", s.name)
	}
}

// checkOverwrite fails if a standby gives up writes unasked that its source has lost with its volumes.
func (s *server) checkOverwrite(snapshot []byte) {
	if s.relay == nil || len(s.writes) == 0 || s.relay.Discard == s.node.History().ID {
		return
	}
	source := s.world.source
	_, _, next := parse(snapshot)
	switch gone := missing(s.writes, next); {
	case slices.ContainsFunc(gone, func(write int) bool { return source.losses.rolledBack[write] }):
		source.fail("G10: %s gives up %d writes of which the standby has the last copy", s.name, len(gone))
	case len(gone) > 0:
		source.note("the standby gives up a failover's lost tail")
	}
}

func TestTheLastCopyIsNeverLost(t *testing.T) {
	first, count, outcomes := *firstHistory, uint64(*disasterSeeds), map[string]int{}
	if *seedFlag != 0 {
		first, count = *seedFlag, 1
	}
	for seed := first; seed < first+count; seed++ {
		w := run(seed, mutation{disasters: true, quorum: seed%4 == 0})
		if w.broken != "" {
			t.Errorf("seed %d: %s\n%s", seed, w.broken, w.told())
		}
		for outcome, n := range w.losses.outcomes {
			outcomes[outcome] += n
		}
	}
	if t.Logf("in %d histories: %v", count, outcomes); count >= 60 && len(outcomes) < 4 {
		t.Error("the simulation tests too little")
	}
}

func TestTheArchiveWinsAgainstAStaleVolumeTwiceInARow(t *testing.T) {
	w := newDisasterWorld(1, mutation{disasters: true, appendOnly: true})
	defer w.end()
	w.api.cluster.Spec.Instances = 3
	w.addArchive()
	w.smooth = true
	w.run(peaceFrom)
	for round := 1; round <= 2; round++ {
		stale := w.servers[slices.IndexFunc(w.servers, (*server).linked)]
		w.leaveAStaleVolume(stale, 10*time.Second)
		w.run(w.now + 11*time.Second)
		w.mustSoon("heal", w.isWhole)
		if wins := w.losses.outcomes["the archive wins against a stale volume"]; wins != round || w.broken != "" {
			t.Fatalf("the archive has won %d times of %d. %s\n%s", wins, round, w.broken, w.told())
		}
	}
}

func TestAStandbyWaitsOnlyIfItIsAheadOfTheRestoredSource(t *testing.T) {
	w := newDisasterWorld(1, mutation{disasters: true, appendOnly: true})
	defer w.end()
	w.addArchive()
	w.addStandby()
	w.smooth, w.standby.smooth = true, true
	w.run(peaceFrom)
	lose := func() {
		w.loseAllVolumes()
		w.mustSoon("heal", w.isWhole)
	}

	w.cutRegions(6 * time.Second)
	w.run(w.now + 5*time.Second)
	lose()
	w.standby.mustSoon("go on from behind", w.standby.inStep)

	w.clients.pausedUntil = w.now + 5*time.Second
	w.run(w.clients.pausedUntil - time.Millisecond)
	lose()
	w.standby.mustSoon("give up mere heartbeats", w.standby.inStep)

	w.archive.down = true
	w.run(w.now + 5*time.Second)
	w.archive.down = false
	lose()
	for range 2 {
		w.standby.mustSoon("say that it is ahead", func() bool {
			_, stalled := w.standby.reported()
			return stalled.Reason == v1alpha1.ReasonHistoryDiverged
		})
		w.standby.restartAll(func(*server) {})
	}
	if w.broken != "" {
		t.Fatalf("%s\n%s", w.broken, w.told())
	}
}

func TestMistakesInDisastersAreCaught(t *testing.T) {
	believing := func(change func(*v1alpha1.LockstepCluster, []decide.Member)) func(*v1alpha1.LockstepCluster, decide.Observation, time.Time) decide.Decision {
		return func(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
			c = c.DeepCopy()
			change(c, obs.Members)
			return decide.Decide(c, obs, now)
		}
	}
	catch(t, []mutation{
		{name: "a standby takes any full resync", disasters: true, unguarded: true},
		{name: "the archive is forgotten", disasters: true, wrong: believing(func(c *v1alpha1.LockstepCluster, _ []decide.Member) {
			c.Spec.Backup, c.Spec.Storage.Ephemeral = nil, true // or the operator would ask before it starts empty
		})},
		{name: "the archive counts only when all volumes are empty", from: 41, disasters: true, wrong: func(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
			obs.Archive = control.End{AskedAt: now}
			return decide.Decide(c, obs, now)
		}},
		{name: "ephemeral data is believed to outlive its pod", from: 1309, disasters: true,
			wrong: believing(func(_ *v1alpha1.LockstepCluster, members []decide.Member) {
				for i := range members {
					members[i].Claim = decide.ClaimBound
				}
			})},
	})
}
