package sim

import (
	"cmp"
	"flag"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/consistency"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Data goes wrong silently, on a replica or on the primary, among all other faults (G11). A person takes the ways out
// that the operator names.

var corruptionSeeds = flag.Int("corruption-seeds", 16, "how many seeds to run with wrong data")

// corruption is the truth about checks.
type corruption struct {
	flaws    byte
	outcomes map[string][]outcome // by the check's ID
	voters   map[string]int       // how many instances had a say when the check was recorded
	offered  consistency.Remedy   // when a person last looked at the cluster

	questionOpen       bool // a person was asked which data is right
	answered           bool
	foundAt, checkedAt time.Duration                   // when the last finding, and the last check, were stored
	earlyStatus        *v1alpha1.LockstepClusterStatus // from before any finding
}

type outcome struct {
	of *server
	instance.CheckOutcome
	inARow int
	copied bool
}

// beginCorruption has the operator check every few seconds.
func (w *world) beginCorruption() {
	w.corruption = corruption{outcomes: map[string][]outcome{}, voters: map[string]int{}}
	w.api.cluster.Spec.ConsistencyChecks.Interval.Duration = 4 * time.Second
	for _, o := range w.operators {
		o.skew %= time.Second // a successor waits for stored times by its own clock
	}
	w.regularly(3*time.Second, w.takeWayOut)
}

func (w *world) corrupt(s *server, _ time.Duration) {
	w.corruption.flaws++
	s.flaw = w.corruption.flaws
}

func (w *world) noteOutcome(s *server, r *instance.CheckResult) {
	w.say("%s ends the check %.6s: %s", s.name, r.ID, r.Outcome)
	ended := outcome{s, r.Outcome, s.checker.state.Differences, s.disk.copied}
	w.corruption.outcomes[r.ID] = append(w.corruption.outcomes[r.ID], ended)
}

// checkRepair fails if a server is to give up its data while there is doubt that it is the wrong one.
func (w *world) checkRepair(s *server, check string) {
	w.say("%s is repaired after the check %.6s", s.name, check)
	agreed, inARow := 0, 0
	for _, o := range w.corruption.outcomes[check] {
		switch {
		case o.of == s:
			inARow = o.inARow
		case o.copied:
		case o.CheckOutcome == instance.CheckReference || o.CheckOutcome == instance.CheckSame:
			agreed++
		}
	}
	if voters := w.corruption.voters[check]; agreed <= voters/2 {
		w.fail("G11: the data of %s is replaced, although only %d of %d instances vouch for the primary's", s.name, agreed, voters)
	}
	if inARow < 2 {
		w.fail("G11: the data of %s is replaced, although no second check has confirmed the difference", s.name)
	}
}

// checksStored is called when the API server is about to store a status.
func (w *world) checksStored(was, next *v1alpha1.LockstepCluster) {
	checks := next.Status.Consistency
	if checks == nil {
		return
	}
	if last := checks.Last; last != nil && w.corruption.voters[last.ID] == 0 {
		w.corruption.voters[last.ID] = max(int(next.Spec.Instances), len(next.Status.Voters))
		w.corruption.checkedAt = w.now
		for _, name := range last.Majority {
			w.server(name).condemned = false
		}
		for _, o := range w.corruption.outcomes[last.ID] {
			o.of.disk.copied = o.of.disk.copied && !allAgreed(last)
		}
	}
	w.followQuestion(next)
	resyncing := 0
	for _, r := range checks.Repairs {
		s := w.server(r.Name)
		if checks.Excludes(s.id) && !was.Status.Consistency.Excludes(s.id) {
			w.excluded(s)
		}
		if r.Phase != v1alpha1.RepairResyncing {
			continue
		}
		resyncing++
		begins := consistency.RepairAfter(&was.Status, r.InstanceID) == ""
		if others := len(next.Status.Voters) - 2; begins && next.Status.Epoch == was.Status.Epoch && slices.Contains(next.Status.Voters, r.Name) && int(next.Status.SyncReplicas) > others {
			w.fail("G11: %s is to take a full resync, although writes need %d replicas and there are %d others", r.Name, next.Status.SyncReplicas, others)
		}
	}
	if resyncing > 1 {
		w.fail("G11: %d replicas are repaired at once", resyncing)
	}
}

// excluded lets an exclusion often meet with a restart of that replica, and with the loss of the primary.
func (w *world) excluded(s *server) {
	w.say("%s is excluded", s.name)
	w.occurs("check", "excluded")
	if recalled := s.disk.record.Finding.Verdict == instance.VerdictExcluded; recalled {
		return
	}
	if w.corruption.questionOpen {
		w.fail("G11: %s is excluded, although nobody has answered the question which data is right", s.name)
	}
	s.condemned, w.corruption.foundAt = true, w.now
	s.save() // or a restart would cure it
	for _, victim := range []*server{s, w.clients.primary} {
		if w.now < peaceFrom && w.chance(50) {
			w.after(w.upTo(5*time.Second), func() { w.crashServer(victim, servertest.Kill) })
		}
	}
}

// checkNotCondemned fails if an instance is to lead whose data the operator has found to be wrong, unless a person wants that.
func (w *world) checkNotCondemned(s *server) {
	if !s.condemned {
		return
	}
	if c := w.api.cluster; c.Annotations[v1alpha1.AnnotationSwitchover] != s.name || w.clients.accepted != c.Status.Failover.FromEpoch {
		w.fail("G11: %s is to be the primary, and has had the same wrong data since it was excluded", s.name)
	}
	s.condemned = false
}

// consistent is the condition as the leader would report it; zero when none leads.
func (w *world) consistent() metav1.Condition {
	o := w.leader()
	if o == nil {
		return metav1.Condition{}
	}
	r := o.report
	return consistency.Condition(decide.ForChecks(r.Cluster, r.Obs, r.Decision.Step, r.Obs.At), r.Obs.At)
}

// stalled is the leader's condition Stalled.
func (w *world) stalled() *metav1.Condition {
	r := w.leader().report
	reported := decide.Reported(r.Cluster, r.Obs, r.Decision, nil, r.Obs.At)
	return meta.FindStatusCondition(reported.Status.Conditions, v1alpha1.ConditionStalled)
}

// offeredRemedy is the operator's advice that a person would follow now; zero when there is none. Volumes go only in peace.
func (w *world) offeredRemedy() consistency.Remedy {
	step := w.leadersStep()
	if step.Why != decide.WhyNoCandidate && (w.now < peaceFrom || step.Why != decide.WhyActing) {
		return consistency.Remedy{}
	}
	r := w.leader().report
	offered := decide.Remedies(r.Cluster, r.Obs, step, r.Obs.At)
	first := func(actions ...consistency.Action) consistency.Remedy {
		for _, remedy := range offered {
			if slices.Contains(actions, remedy.Action) {
				return remedy
			}
		}
		return consistency.Remedy{}
	}
	switch {
	case step.Why == decide.WhyNoCandidate:
		return first(consistency.ActionPromoteExcluded)
	case w.stalled().Reason == v1alpha1.ReasonHoldsData: // the volumes of an earlier cluster have come back in a scale-up
		return first(consistency.ActionDeleteVolume)
	}
	return cmp.Or(first(consistency.ActionLowerQuorum), first(consistency.ActionSwitchover, consistency.ActionResync))
}

// waysOut names the actions in transcripts.
var waysOut = map[consistency.Action]string{
	consistency.ActionResync:          "resync",
	consistency.ActionDeleteVolume:    "resync",
	consistency.ActionSwitchover:      "switchover",
	consistency.ActionLowerQuorum:     "lower the quorum",
	consistency.ActionPromoteExcluded: "pardon",
}

// takeWayOut is a person who applies the remedy that the operator has offered twice in a row.
func (w *world) takeWayOut() {
	remedy := w.offeredRemedy()
	again := w.corruption.offered == remedy
	w.corruption.offered = remedy
	if remedy.Action == "" || !again {
		return
	}
	name := remedy.Instance
	way := waysOut[remedy.Action]
	w.say("a person takes a way out: %s %s", way, name)
	w.occurs("way out", way)
	w.corruption.offered = consistency.Remedy{}
	switch remedy.Action {
	case consistency.ActionResync, consistency.ActionDeleteVolume:
		w.server(name).loseVolume()
	case consistency.ActionLowerQuorum:
		w.api.promise(v1alpha1.DurabilitySpec{Mode: v1alpha1.DurabilityQuorum, MinSyncReplicas: new(int32(1))})
	case consistency.ActionPromoteExcluded:
		status := w.leader().report.Cluster.Status
		w.clients.accepted = status.Epoch
		if status.Failover.Electing() {
			w.clients.accepted = status.Failover.FromEpoch
		}
		w.api.acceptLoss(w.clients.accepted)
		fallthrough
	case consistency.ActionSwitchover:
		w.api.change(func(c *v1alpha1.LockstepCluster) {
			metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationSwitchover, name)
		})
	}
}

// awaitSameData fails unless all instances come to have the same data, and the operator says so.
func (w *world) awaitSameData() {
	same := func() bool {
		flawed := func(s *server) bool { return s.linked() && s.flaw != w.routedTo().flaw }
		return w.isWhole() && !slices.ContainsFunc(w.servers, flawed) && (w.api.cluster.Spec.Instances == 1 || w.consistent().Status == metav1.ConditionTrue)
	}
	for deadline := w.now + 90*time.Second; w.broken == "" && !w.waitsForAHuman() && !same(); w.run(w.now + time.Second) {
		if w.now > deadline {
			w.fail("G11: after 90 s of peace the instances are not known to have the same data: %+v; step %+v", w.consistent(), w.leadersStep())
		}
	}
}

func TestWrongDataIsFoundAndRepairedThroughRandomFaults(t *testing.T) {
	occurred := map[occurrence]int{}
	play := func(seed uint64) *world {
		w := run(seed, mutation{corrupts: true, quorum: seed%2 == 0})
		for what, times := range w.occurred {
			if what.kind == "check" || what.kind == "way out" {
				occurred[what] += times
			}
		}
		return w
	}
	playSeeds(t, *corruptionSeeds, play)
	// Only about one seed in fifteen gets as far as a repair, and any change of timing moves them.
	next := *firstHistory + uint64(*corruptionSeeds)
	for seed := next; *seedFlag == 0 && *corruptionSeeds > 0 && occurred[occurrence{"check", "repaired"}] == 0; seed++ {
		if seed == next+200 {
			t.Fatal("the simulation tests too little")
		}
		if w := play(seed); w.broken != "" {
			t.Fatalf("seed %d: %s\n%s", seed, w.broken, w.told())
		}
	}
	t.Log(occurred)
}
