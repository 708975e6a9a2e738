package decide

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func diskIs(m Member, verdict instance.DiskVerdict) {
	st := m.View.Status
	st.Disk, st.DiskError = &instance.Disk{Verdict: verdict}, ""
	if verdict == instance.DiskHung || verdict == instance.DiskFailed {
		st.DiskError = "it does not work"
	}
}

func shutDown(m Member) {
	diskIs(m, instance.DiskFailed)
	m.View.Status.Disk.ShutDown = true
}

// electingBesideADisk is an election in which demo-2 obeys the epoch, and only demo-3 has stored it.
func electingBesideADisk(c *v1alpha1.LockstepCluster, obs *Observation) {
	electing(c)
	c.Status.Failover.FromEnded = string(EndedKernel)
	fencedIn2(obs)
	lost(obs)
	st := obs.Members[1].View.Status
	st.Epoch, st.ObeyedEpoch = 1, 2
	obs.Members[1].View.FenceTriedAt = ago(10 * time.Millisecond)
}

func TestWhoLeadsBesideADiskThatHangs(t *testing.T) {
	for _, tt := range []struct {
		name              string
		quorum            bool
		verdict           instance.DiskVerdict
		offset, lastWrite int64  // of demo-2; demo-3 is at 900
		want, says        string // the choice, or words of the wait
	}{
		{"the stored epoch wins a tie", false, instance.DiskWorking, 900, 900, "demo-3", ""},
		{"more writes win against the stored epoch", false, instance.DiskWorking, 950, 950, "demo-2", ""},
		{"more writes win on a slow disk too", false, instance.DiskSlow, 950, 950, "demo-2", ""},
		{"a heartbeat does not", false, instance.DiskSlow, 914, 900, "demo-3", ""},
		{"Async gives up what only a hung instance has", false, instance.DiskHung, 950, 950, "demo-3", ""},
		{"in Quorum its memory shows that nothing is lost", true, instance.DiskHung, 914, 900, "demo-3", ""},
		{"Quorum waits for what only a hung instance has", true, instance.DiskHung, 950, 950, "",
			"demo-2 has 50 bytes more than demo-3, but cannot write to its volume"},
	} {
		c, obs := wellCluster()
		if tt.quorum {
			c, obs = quorumCluster()
		}
		electingBesideADisk(c, &obs)
		diskIs(obs.Members[1], tt.verdict)
		st := obs.Members[1].View.Status
		st.Offset, st.Recency = &tt.offset, &instance.Recency{LastWriteOffset: tt.lastWrite}
		step, chosen := Decide(c, obs, testNow).Step, ""
		if step.Kind == StepCommit {
			chosen = step.Choice.Name
		}
		if chosen != tt.want || !strings.Contains(step.Message, tt.says) {
			t.Errorf("%s: %s %q (%s), want %q", tt.name, step.Kind, chosen, step.Message, tt.want)
		}
	}
}

func TestHowLongACommittedPrimaryMayTakeToStoreTheEpoch(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*v1alpha1.FailoverProgress, []Member)
		want   StepKind
	}{
		{"a second has passed", func(*v1alpha1.FailoverProgress, []Member) {}, StepElect},
		{"less has", func(f *v1alpha1.FailoverProgress, _ []Member) { *f.Steps.CommittedMillis += 500 }, StepPromote},
		{"the other one is as slow", func(_ *v1alpha1.FailoverProgress, m []Member) {
			m[2].View.Status.Epoch, m[2].View.Status.ObeyedEpoch = 1, 1
		}, StepPromote},
		{"the other one lacks a write", func(_ *v1alpha1.FailoverProgress, m []Member) { *m[2].View.Status.Offset = 850 }, StepPromote},
		{"a person has named it", func(f *v1alpha1.FailoverProgress, _ []Member) { f.Reason = v1alpha1.FailoverSwitchover }, StepPromote},
		{"a person has named it, and it hangs", func(f *v1alpha1.FailoverProgress, m []Member) {
			f.Reason = v1alpha1.FailoverSwitchover
			diskIs(m[1], instance.DiskHung)
		}, StepElect},
	} {
		c, obs := wellCluster()
		electingBesideADisk(c, &obs)
		obs.Members[2].View.Status.ObeyedEpoch = 2
		choice := &Choice{Name: "demo-2", InstanceID: "id-demo-2", BootID: "boot-demo-2", History: "H", Offset: 900, Standing: StandingSame}
		c = Committed(c, Step{Choice: choice}, obs, time.Time{}, testNow)
		f := c.Status.Failover
		f.StartedAt.Time, f.Steps.CommittedMillis = ago(2*time.Second), ptr(int64(1000))
		tt.change(f, obs.Members)
		if step := Decide(c, obs, testNow).Step; step.Kind != tt.want {
			t.Errorf("%s: %s (%s), want %s", tt.name, step.Kind, step.Message, tt.want)
		}
	}
}

func TestTheTargetOfAPlannedMoveByItsDisk(t *testing.T) {
	for _, tt := range []struct {
		second, third instance.DiskVerdict
		want          string
	}{
		{instance.DiskWorking, instance.DiskWorking, "demo-2"},
		{instance.DiskSlow, instance.DiskWorking, "demo-3"},
		{instance.DiskFailed, instance.DiskSlow, "demo-3"},
		{instance.DiskHung, instance.DiskFailed, "demo-3"},
		{instance.DiskHung, instance.DiskHung, ""},
	} {
		c, obs := wellCluster()
		diskIs(obs.Members[1], tt.second)
		diskIs(obs.Members[2], tt.third)
		if got := newElection(c, obs, testNow).bestTarget(); got != tt.want {
			t.Errorf("of %s and %s the target is %q, want %q", tt.second, tt.third, got, tt.want)
		}
	}
}

// A replica whose AOF was incomplete counted as synced. The primary handed over at once, although all disks had failed.
func TestWhenAPrimaryWhoseDiskFailsHandsOver(t *testing.T) {
	for _, tt := range []struct {
		name       string
		ephemeral  bool
		log        *instance.Log // of the replicas; the last write ends at 900
		refusesFor time.Duration
		want       string
	}{
		{"at once to a replica that has synced all", false, &instance.Log{SyncedOffset: 900}, 0, "demo-2"},
		{"not to one that has yet to sync", false, &instance.Log{SyncedOffset: 800}, errorsShow / 2, ""},
		{"nor to one that is beginning a new AOF", false, nil, errorsShow / 2, ""},
		{"but when the replicas have had the time to report an error", false, nil, errorsShow, "demo-2"},
		{"at once where there is no AOF to sync", true, nil, 0, "demo-2"},
	} {
		c, obs := wellCluster()
		c.Spec.Storage.Ephemeral = tt.ephemeral
		diskIs(obs.Members[0], instance.DiskFailed)
		obs.Members[0].View.RefusesSince = ago(tt.refusesFor)
		obs.Members[1].View.Status.Log, obs.Members[2].View.Status.Log = tt.log, tt.log
		if got := newElection(c, obs, testNow).targetWithDisk(); got != tt.want {
			t.Errorf("%s: the target is %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestWhosePodIsReplacedForANewMount(t *testing.T) {
	exited := func(m *Member) {
		m.View, m.Pod.VolumeShutDown, m.Pod.CrashLoops = View{Failure: instance.FailureRefused}, true, true
	}
	for _, tt := range []struct {
		name     string
		change   func(*v1alpha1.LockstepCluster, []Member)
		replaced bool
	}{
		{"a replica", func(*v1alpha1.LockstepCluster, []Member) {}, true},
		{"one whose server cannot start", func(_ *v1alpha1.LockstepCluster, m []Member) { exited(&m[1]) }, true},
		{"one whose pod is new", func(_ *v1alpha1.LockstepCluster, m []Member) { m[1].Pod.CreatedAt = ago(remountRest / 2) }, false},
		{"one whose disk only fails", func(_ *v1alpha1.LockstepCluster, m []Member) { diskIs(m[1], instance.DiskFailed) }, false},
		{"one whose data goes with the pod", func(_ *v1alpha1.LockstepCluster, m []Member) { m[1].Claim = ClaimDeleted }, false},
		{"one in a paused cluster", func(c *v1alpha1.LockstepCluster, _ []Member) { c.Spec.Paused = true }, false},
		{"one whose primary cannot write either", func(_ *v1alpha1.LockstepCluster, m []Member) { shutDown(m[0]) }, false},
		{"the last one that follows", func(_ *v1alpha1.LockstepCluster, m []Member) {
			m[2].View.Status.Upstream.State = instance.LinkSyncing
		}, false},
	} {
		c, obs := wellCluster()
		shutDown(obs.Members[1])
		tt.change(c, obs.Members)
		got := Decide(c, obs, testNow).DeletePod
		if (got != nil) != tt.replaced || (got != nil && *got != PodDeletion{"demo-2", "uid-demo-2", DeleteShutDown}) {
			t.Errorf("%s: deletes %+v", tt.name, got)
		}
	}
}

// allShutDown is a cluster in which the storage has failed, and demo-2 and demo-3 have pods that are a few seconds old.
func allShutDown() (*v1alpha1.LockstepCluster, Observation) {
	c, obs := wellCluster()
	for _, m := range obs.Members {
		shutDown(m)
	}
	obs.Members[0].View.Status.Refusal = &instance.Refusal{Reason: instance.RefusesDisk}
	obs.Members[1].Pod.CreatedAt, obs.Members[2].Pod.CreatedAt = ago(remountRest/3), ago(remountRest/2)
	return c, obs
}

func TestWritesWaitForNoYoungPodAndTheOldestIsMountedAgainFirst(t *testing.T) {
	c, obs := allShutDown()
	if got, want := Decide(c, obs, testNow).DeletePod, (PodDeletion{"demo-3", "uid-demo-3", DeleteShutDown}); got == nil || *got != want {
		t.Errorf("deletes %+v, want %+v", got, want)
	}
}

// A replica that had synced less was mounted again first. The election then waited for the other one, and named a loss to accept.
func TestTheDiskWithTheMostWritesIsMountedAgainFirst(t *testing.T) {
	for _, best := range []string{"demo-2", "demo-3"} {
		c, obs := allShutDown()
		for i, m := range obs.Members[1:] {
			obs.Members[1+i].Pod.CreatedAt = ago(time.Duration(1+i) * time.Hour)
			m.View.Status.Log = &instance.Log{SyncedOffset: 100 + int64(oneIf(m.Name == best))}
		}
		if got := Decide(c, obs, testNow).DeletePod; got == nil || got.Name != best {
			t.Errorf("deletes %+v, want %s", got, best)
		}
	}
}

// The status advised deleting the primary's pod while the operator replaced a replica's. In mode Quorum that ended in a question.
func TestTheAdviceForANewMountWaitsForAPodThatIsUnderWay(t *testing.T) {
	const wait, command = "Wait for the new pod of demo-3 first", "kubectl delete pod demo-1"
	for _, isUnderWay := range []bool{false, true} {
		c, obs := allShutDown()
		obs.Members[2].Pod.Deleting = isUnderWay
		source := newDataSource(c, obs, testNow)
		way := wording{source.input, source.facts, source}.wayByRemount(obs.Members[0])
		beforeCommand, _, hasCommand := strings.Cut(way, command)
		if !hasCommand || strings.Contains(beforeCommand, wait) != isUnderWay {
			t.Errorf("a pod is under way: %v; the message says %q", isUnderWay, way)
		}
	}
}

func TestTheConditionNamesTheDisk(t *testing.T) {
	for _, tt := range []struct {
		change       func(Member)
		ready        bool
		reason, says string
	}{
		{func(m Member) { diskIs(m, instance.DiskSlow) }, true, v1alpha1.ReasonVolumesSlow, "the disk of demo-2 is slow"},
		{func(m Member) {
			diskIs(m, instance.DiskSlow)
			m.View.Status.DiskError = "too far behind"
		}, false, v1alpha1.ReasonVolumesSlow, "demo-2 is slow (too far behind)"},
		{func(m Member) { diskIs(m, instance.DiskHung) }, false, v1alpha1.ReasonVolumesHung, "the disk of demo-2 hangs"},
		{func(m Member) { diskIs(m, instance.DiskFailed) }, false, v1alpha1.ReasonVolumesFailing, "demo-2 cannot write"},
		{shutDown, false, v1alpha1.ReasonVolumesShutDown, "the operator replaces its pod"},
	} {
		c, obs := wellCluster()
		tt.change(obs.Members[1])
		got := newReport(c, obs, testNow).ephemeralStorageReady()
		if (got.Status == "True") != tt.ready || got.Reason != tt.reason || !strings.Contains(got.Message, tt.says) {
			t.Errorf("%+v, want %s with %q", got, tt.reason, tt.says)
		}
	}
}

// A primary with a hung disk handed over in a cluster of two, and could not follow. For four more leases the status said that the
// successor accepted writes.
func TestDisksThatPreventTheQuorumAreReportedAtOnce(t *testing.T) {
	for _, tt := range []struct {
		name          string
		hung          int
		connected     bool
		maxLossMillis int64
		available     bool
	}{
		{name: "no replica can connect", hung: 2},
		{name: "a sound replica is about to connect", hung: 1, available: true},
		{name: "the replicas are still connected", hung: 2, connected: true, available: true},
		{name: "maxLoss lets writes pass for now", hung: 2, maxLossMillis: 5000, available: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, o := quorumCluster()
			primary, replicas := o.Members[0].View.Status, o.Members[1:]
			primary.Sync.MaxLossMillis = tt.maxLossMillis
			for _, m := range replicas[:tt.hung] {
				diskIs(m, instance.DiskHung)
			}
			if !tt.connected {
				primary.Replicas = nil
				for _, m := range replicas {
					m.View.Status.Upstream.State = instance.LinkConnecting
				}
			}
			SetConditions(c, o, Decide(c, o, testNow), nil, testNow)
			got := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionPrimaryAvailable)
			if meta.IsStatusConditionTrue(c.Status.Conditions, got.Type) != tt.available {
				t.Fatalf("%+v", got)
			}
			for _, advice := range []string{"demo-2 cannot write to its volume", "kubectl patch lsc demo"} {
				if !tt.available && !strings.Contains(got.Message, advice) {
					t.Errorf("%q lacks %q", got.Message, advice)
				}
			}
		})
	}
}
