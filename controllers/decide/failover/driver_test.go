package failover

import (
	"errors"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// The primary has lived on this operator's grants alone, so nothing else tells when its lease ends.
func TestAnElectionWaitsOutTheLeaseThatThisOperatorHasGranted(t *testing.T) {
	s := newStage(t)
	s.settle()
	granted := s.now
	if !s.renews() {
		t.Fatal("the primary gets no lease")
	}
	s.losePrimary()
	want := granted.Add(s.Cluster.Spec.Failover.LeaseDuration.Duration)
	if step := s.settle(); step.Why != decide.WhyLeaseRunning || !step.Until.Equal(want) {
		t.Fatalf("the step is %+v, want to wait for the lease until %v", step, want)
	}
	s.passes(want.Sub(s.now))
	s.settle()
	promotions := sent[instance.PromoteRequest](s)
	if len(promotions) != 1 || promotions[0].BootID != s.stored.Status.PrimaryBootID || promotions[0].StatusSeq == 0 {
		t.Errorf("the promotions are %+v, want one of the stored process, with a lease", promotions)
	}
	if !s.grants.From().Equal(s.now) {
		t.Error("the lease that came with the promotion is not recorded")
	}
}

func TestOnlyTheSuccessorInAPlannedMoveHoldsWrites(t *testing.T) {
	for want, endPrimary := range map[int64]func(*stage){
		0:                          func(s *stage) { s.losePrimary() },
		instance.MaxPatienceMillis: func(s *stage) { s.statuses["demo-1"].Writes = instance.WritesFenced },
	} {
		s := newStage(t)
		s.settle()
		endPrimary(s)
		for range 2 {
			s.passes(s.Cluster.Spec.Failover.LeaseDuration.Duration)
			s.settle()
		}
		if promotions := sent[instance.PromoteRequest](s); len(promotions) != 1 || promotions[0].PatienceMillis != want {
			t.Errorf("the promotions are %+v, want one with a patience of %d ms", promotions, want)
		}
	}
}

// The primary had counted its acknowledgements, and still accepted writes when its successor was promoted.
func TestAnElectionWaitsOutTheLastAcknowledgementOfAReplicaThatIsGone(t *testing.T) {
	s := newStage(t)
	s.others = []decide.Member{{Name: "demo-4", Pod: decide.Pod{State: decide.PodRunning, UID: "surplus"}}}
	s.settle()
	s.losePrimary()
	s.others = nil
	want := s.now.Add(s.Cluster.Spec.Failover.LeaseDuration.Duration)
	if step := s.settle(); step.Why != decide.WhyLeaseRunning || !step.Until.Equal(want) {
		t.Errorf("the step is %+v, want to wait for the lease until %v", step, want)
	}
}

// Whoever sees that election later relies on it that the primary has been granted nothing since.
func TestNoLeaseIsGrantedWhileAnElectionMayStillBeStored(t *testing.T) {
	for name, doubt := range map[string]func(*stage){
		"its own election had no clear answer": func(s *stage) {
			s.settle()
			heal := s.losePrimary()
			s.writeFails = []error{errTimeout}
			_ = s.Settle()
			heal()
		},
		"it is a new leader": func(*stage) {},
		"it is a new leader, whose cache was behind": func(s *stage) {
			heal := s.losePrimary()
			s.writeFails = []error{errConflict}
			_ = s.Settle()
			heal()
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStage(t)
			doubt(s)
			version := s.stored.ResourceVersion
			s.writeFails = []error{errTimeout}
			s.settle()
			if s.renews() {
				t.Fatal("it grants a lease before any write has succeeded")
			}
			s.settle()
			if !s.renews() || s.stored.ResourceVersion == version {
				t.Error("it does not write the status, and grant leases again")
			}
		})
	}
}

func TestAPromotionBringsNoLeaseWhileAnElectionMayStillBeStored(t *testing.T) {
	s := newStage(t)
	s.statuses["demo-1"].Role, s.statuses["demo-1"].RoleEpoch = instance.RoleUnassigned, 0
	s.passes(time.Millisecond)
	s.writeFails = []error{errTimeout}
	s.settle()
	if promotions := sent[instance.PromoteRequest](s); len(promotions) != 1 || promotions[0].StatusSeq != 0 {
		t.Errorf("the promotions are %+v, want one without a lease", promotions)
	}
}

func TestAnElectionEndsTheRenewalsBeforeItIsStored(t *testing.T) {
	s := newStage(t)
	s.settle()
	s.writeFails = []error{errTimeout}
	_ = s.elect(decide.Step{Kind: decide.StepElect, Epoch: 2})
	if s.renews() {
		t.Error("the lease is still renewed")
	}
}

// Its successor went on granting leases, and the leader after that counted them as over from when it saw the election.
func TestALeaderThatMayHaveBeenReplacedStoresNoElection(t *testing.T) {
	s := newStage(t)
	s.settle()
	s.losePrimary()
	s.passesWithoutRenewal(2 * time.Second)
	if err := s.Store(s.Cluster.DeepCopy()); err != nil { // as a successor does before it grants
		t.Fatal(err)
	}
	s.settle()
	if s.stored.Status.Epoch != 1 {
		t.Fatal("it elects on a version that it has read 2 s after its last renewal of the lock")
	}
	s.passes(time.Millisecond)
	s.passesWithoutRenewal(2 * time.Second) // on a slow API server, no renewal is ever fresh
	s.settle()
	if s.stored.Status.Epoch != 2 {
		t.Errorf("after a renewal the step is %+v", s.Decision.Step)
	}
}

// A leader that did not know of its successor promoted a replica while the old primary had a lease from that.
func TestAnElectionWaitsUntilNoSuccessorCanHaveGrantedALease(t *testing.T) {
	s := newStage(t)
	s.settle()
	s.settle() // its own write wakes it
	s.losePrimary()
	s.lock.Requested(LockRequest{Sent: s.now.Add(-3 * time.Second), Ended: s.now}) // so orders go on without a fresh renewal
	for range 3 {
		s.passesWithoutRenewal(2 * time.Second)
		if step := s.settle(); step.Why != decide.WhyLeaseRunning {
			t.Fatalf("without a renewal of the lock the step is %+v", step)
		}
	}
	s.passes(time.Millisecond)
	s.passesWithoutRenewal(2 * time.Second) // on a slow API server, no renewal is ever fresh
	s.settle()
	if s.stored.Status.Primary == "" {
		t.Errorf("after a renewal the step is %+v", s.Decision.Step)
	}
}

// An operator that takes an election over waits for the leases that others may have granted before.
func TestAnElectionCountsFromWhenItWasFirstSeen(t *testing.T) {
	s := newStage(t)
	began := s.now
	sees := func(phase v1alpha1.FailoverPhase, epoch int64, want time.Time) {
		t.Helper()
		s.Cluster.Status.Failover = &v1alpha1.FailoverProgress{Phase: phase, From: "demo-1", FromEpoch: epoch}
		obs, _ := s.Observe()
		if got := obs.Members[0].View.Replaced.SeenAt; !got.Equal(want) {
			t.Errorf("%s after epoch %d counts as seen at %v, want %v", phase, epoch, got, want)
		}
		s.passes(time.Second)
	}
	sees(v1alpha1.FailoverElecting, 1, began)
	sees(v1alpha1.FailoverElecting, 1, began)
	sees(v1alpha1.FailoverPromoting, 2, began)
	sees(v1alpha1.FailoverElecting, 3, began.Add(3*time.Second))
}

func TestDataFromOutsideLearnsNoEpochEvenIfItCameAfterTheDecision(t *testing.T) {
	s := newStage(t)
	s.settle()
	s.statuses["demo-3"] = &instance.Status{InstanceID: "other", BootID: "other", Offset: new(int64(50)), Keys: new(int64(5))}
	s.passes(time.Millisecond)
	s.fence(decide.Step{Epoch: 2, Names: []string{"demo-3"}})
	if _, err := s.Order("demo-3", instance.UsersRequest{Epoch: 1}, RequestTimeout); !errors.Is(err, ErrKeptOut) || len(s.requests) > 0 {
		t.Errorf("it was sent %+v; error: %v", s.requests, err)
	}
}

// The fence gave the epoch to a volume with a backup, which then looked out of date, and was overwritten.
func TestANewPodIsFencedOnlyOnceItHasBeenHeard(t *testing.T) {
	s := newStage(t)
	s.settle()
	if err := s.elect(decide.Step{Kind: decide.StepElect, Epoch: 2, Since: s.now}); err != nil {
		t.Fatal(err)
	}
	s.contacts["demo-3"].SetPod(Pod{UID: "new", IP: "10.0.0.3"}, true, s.now)
	s.fence(decide.Step{Epoch: 2, Names: names})
	if old, unheard := s.statuses["demo-2"].Epoch, s.statuses["demo-3"].Epoch; old != 2 || unheard != 1 {
		t.Fatalf("the old pod has epoch %d, and the new one %d", old, unheard)
	}
	s.passes(time.Millisecond)
	s.settle()
	if s.statuses["demo-3"].Epoch != 2 {
		t.Error("it is not fenced when it has been heard")
	}
}

// An election that counts more voters than the primary does could end while the primary still has its lease.
func TestAVoterIsStoredOnlyAfterThePrimaryCountsIt(t *testing.T) {
	for name, tt := range map[string]struct {
		fault func(*stage)
		want  int
	}{
		"the primary accepts":       {func(*stage) {}, 4},
		"the primary is silent":     {func(s *stage) { s.refusal = errTimeout }, 3},
		"another operator may lead": {func(s *stage) { s.passesWithoutRenewal(GrantWithin) }, 3},
	} {
		s := newStage(t)
		s.settle()
		tt.fault(s)
		s.Decision = decide.Decision{Terms: &decide.Terms{Members: 4}, Voters: []string{"demo-1", "demo-2", "demo-3", "demo-4"}}
		if err := s.Command(); err != nil || len(s.stored.Status.Voters) != tt.want {
			t.Errorf("%s: the voters are %v, want %d; error: %v", name, s.stored.Status.Voters, tt.want, err)
		}
	}
}

func TestTheStoredLeaseIsNeverShorterThanThePrimarys(t *testing.T) {
	for lease, want := range map[time.Duration]int64{5 * time.Second: 5000, time.Second: 2000} {
		s := newStage(t)
		s.settle()
		s.Cluster.Status.LeaseMillis, s.refusal = 2000, errTimeout // the request may still arrive
		s.Decision = decide.Decision{Terms: &decide.Terms{Members: 3, Duration: lease}, LeaseLimit: &lease}
		if err := s.Command(); err != nil || s.stored.Status.LeaseMillis != want || s.contacts["demo-1"].View.LeaseTold != lease {
			t.Errorf("from 2s to %v: %d ms are stored, want %d; error: %v", lease, s.stored.Status.LeaseMillis, want, err)
		}
	}
}

func TestAPodIsDeletedOnlyIfTheDecisionStillHolds(t *testing.T) {
	for name, tt := range map[string]struct {
		meanwhile func(*stage)
		deleted   bool
	}{
		"nothing happens":  {func(*stage) {}, true},
		"the primary acts": {func(s *stage) { s.passes(time.Millisecond) }, false},
		"another operator fails over": {func(s *stage) {
			s.stored = s.stored.DeepCopy()
			s.stored.Status.Epoch++
		}, false},
		"the lock is not renewed": {func(s *stage) { s.now = s.now.Add(GrantWithin) }, false},
	} {
		s := newStage(t)
		s.now = s.now.Add(time.Minute) // no primary acts, so a pod in back-off is replaced
		s.lock.renew("me", s.now, s.now)
		s.Obs, _ = s.Observe()
		s.Obs.Members[2].Pod.BackedOff = true
		s.Decision.DeletePod = decide.PodToDelete(s.Cluster, s.Obs, s.now)
		s.whileReplacing = func() { tt.meanwhile(s) }
		if err := s.Driver.DeletePod(); err != nil || (len(s.deleted) > 0) != tt.deleted {
			t.Errorf("%s: deleted %v; error: %v", name, s.deleted, err)
		}
	}
}

// Instead of waiting for its target, it was refused at once.
func TestASwitchoverIsNotRefusedForTheFailuresOfAnEarlierOne(t *testing.T) {
	for _, earlier := range []v1alpha1.FailoverReason{v1alpha1.FailoverSwitchover, v1alpha1.FailoverRollingUpdate} {
		s := newStage(t)
		s.settle()
		s.refusal = errTimeout
		fail := func(reason v1alpha1.FailoverReason) {
			s.handover(decide.Step{Epoch: 1, Reason: reason, Target: "demo-2"})
		}
		for range 5 {
			fail(earlier)
		}
		s.settle()
		s.Cluster.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-2"}
		for attempts := range 6 {
			s.settle()
			if got := s.Decision.DropSwitchover; (got != nil) != (attempts == 5) {
				t.Errorf("after a %s that failed, and %d attempts of its own, the answer is %v", earlier, attempts, got)
			}
			fail(v1alpha1.FailoverSwitchover)
		}
	}
}

// Its failure was kept, and became the answer to the next request.
func TestACutoverIsNotRefusedForOneThatWasTakenBack(t *testing.T) {
	for _, asked := range []bool{true, false} {
		c := &v1alpha1.LockstepCluster{}
		c.Spec.Bootstrap = &v1alpha1.BootstrapSpec{ReplicaOf: &v1alpha1.OriginSpec{}}
		if asked {
			c.Annotations = map[string]string{v1alpha1.AnnotationCutover: v1alpha1.CutoverStopWriters}
		}
		m := &Memory{failedCutover: &decide.FailedCutover{Failures: 1}}
		m.forgetEndedRequests(c)
		if (m.failedCutover != nil) != asked {
			t.Errorf("it is still asked for: %t; the operator remembers %v", asked, m.failedCutover)
		}
	}
}

// If somebody removed the annotation meanwhile, kubectl lockstep cutover printed that refusal, while the cluster took
// the writes over.
func TestACutoverBeginsWithoutTheLastRefusal(t *testing.T) {
	s := newStage(t)
	s.settle()
	s.Cluster.Status.Bootstrap = &v1alpha1.BootstrapStatus{Phase: v1alpha1.BootstrapFollowing, From: "old:6379", Remark: "too slow"}
	if err := s.cutover(decide.Step{Kind: decide.StepCutover, Epoch: 1}); err != nil {
		t.Fatal(err)
	}
	if remark := s.stored.Status.Bootstrap.Remark; remark != "" {
		t.Errorf("the status still says %q", remark)
	}
}

func TestAWriteThatChangesNothingRulesNoElectionOut(t *testing.T) {
	s := newStage(t)
	s.keepsVersion = true
	s.settle()
	if s.renews() {
		t.Error("it grants a lease, although an older request can still store an election")
	}
}

func TestChecksRestWhileTheAPIServerDropsTheirStatus(t *testing.T) {
	s := newStage(t)
	s.settle()
	s.Cluster.Annotations = map[string]string{v1alpha1.AnnotationVerify: "now"}
	s.dropsChecks = true
	writesOfAPass := func() int {
		before := s.writes
		s.settle()
		if err := s.runConsistencyChecks(); err != nil {
			t.Fatal(err)
		}
		return s.writes - before
	}
	if writes := writesOfAPass(); writes != 1 {
		t.Fatalf("%d writes for a request, want 1", writes)
	}
	s.passes(time.Second)
	if writes := writesOfAPass(); writes != 0 || s.ChecksDue.Sub(s.now) < droppedFieldRetry/2 {
		t.Errorf("a second later it writes %d times, and wakes after %v", writes, s.ChecksDue.Sub(s.now))
	}
	s.dropsChecks = false
	s.passes(droppedFieldRetry)
	writesOfAPass()
	if s.Cluster.Status.Consistency == nil {
		t.Error("checks do not go on with a newer CRD")
	}
}

func TestALeaderWhoseLockIsOverdueGivesNoOrder(t *testing.T) {
	s := newStage(t)
	s.settle()
	s.settle()
	s.losePrimary()
	s.requests = nil
	s.passesWithoutRenewal(GrantWithin)
	if step := s.settle(); step.Kind != decide.StepFence || !s.Decision.Imminent {
		t.Errorf("the step is %+v, want a fence that waits for the lock", step)
	}
	if _, err := s.Order("demo-2", instance.ConfigRequest{}, RequestTimeout); !errors.Is(err, ErrMayBeDeposed) {
		t.Errorf("an order ends with %v", err)
	}
	if orders := len(s.requests) - len(sent[StatusRequest](s)); orders > 0 {
		t.Errorf("it has sent %v", s.requests)
	}
}
