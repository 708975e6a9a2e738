package decide

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

type poolChange = func(*v1alpha1.LockstepCluster, *Observation)

// poolCluster has each instance on a node of its own, and a primary that reports the lag of each replica.
func poolCluster(changes ...poolChange) (*v1alpha1.LockstepCluster, Observation) {
	c, o := wellCluster()
	primary := o.Members[0].View.Status
	primary.Pacing, primary.Replicas = instance.Pacing{Supported: true, PerReplica: true}, nil
	for i := range o.Members {
		m := &o.Members[i]
		m.Pod.Node, m.Pod.Ready, m.View.BootHeardAt = "node-"+m.Name, true, ago(time.Hour)
		if i > 0 {
			m.View.Status.Upstream.LastIOMillis = new(int64(0))
			primary.Replicas = append(primary.Replicas, instance.Replica{InstanceID: m.View.Status.InstanceID, AckedOffset: primary.Offset})
		}
	}
	for _, change := range changes {
		change(c, &o)
	}
	return c, o
}

func lagsOf(second, third time.Duration) poolChange {
	return func(_ *v1alpha1.LockstepCluster, o *Observation) {
		replicas := o.Members[0].View.Status.Replicas
		replicas[0].LagMillis, replicas[1].LagMillis = second.Milliseconds(), third.Milliseconds()
	}
}

func cordons(ordinals ...int) poolChange {
	return func(_ *v1alpha1.LockstepCluster, o *Observation) {
		for _, n := range ordinals {
			o.Members[n-1].Pod.NodeCordoned = true
		}
	}
}

func inModeQuorum(c *v1alpha1.LockstepCluster, _ *Observation) {
	c.Spec.Durability.Mode, c.Status.SyncReplicas = v1alpha1.DurabilityQuorum, 1
}

func underALossBound(c *v1alpha1.LockstepCluster, _ *Observation) {
	bound := metav1.Duration{Duration: 5 * time.Second}
	c.Spec.Durability.MaxLoss, c.Status.LossBound = &bound, &v1alpha1.LossBound{Replicas: 1, MaxLoss: bound}
}

// thirdIsDead leaves the pod ready, as Kubernetes does for 50 s.
func thirdIsDead(_ *v1alpha1.LockstepCluster, o *Observation) {
	v := &o.Members[2].View
	v.HeardAt, v.MadeAfter, v.TryingSince, v.LostAt, v.Failure = ago(20*time.Second), ago(20*time.Second), ago(time.Hour),
		ago(19*time.Second), instance.FailureSilence
}

// thirdIsHidden cuts the replica off from the operator alone.
func thirdIsHidden(c *v1alpha1.LockstepCluster, o *Observation) {
	thirdIsDead(c, o)
	o.Members[0].View.Status.Replicas[1].LastAckAgeMillis = new(int64(100))
}

func thirdIsPending(_ *v1alpha1.LockstepCluster, o *Observation) {
	o.Members[2].Pod, o.Members[2].View = Pod{State: PodPending, Unschedulable: "no node fits"}, View{}
}

func allUnready(_ *v1alpha1.LockstepCluster, o *Observation) {
	for i := range o.Members {
		o.Members[i].Pod.Ready, o.Members[i].Pod.NotReadySince = false, ago(time.Minute)
	}
}

func asAPair(c *v1alpha1.LockstepCluster, o *Observation) {
	c.Spec.Instances, c.Status.Voters, o.Members = 2, c.Status.Voters[:2], o.Members[:2]
}

func wasBlocked(c *v1alpha1.LockstepCluster, _ *Observation) { c.Status.EvictionsBlocked = true }

func closedExcept(name string) desired.Evictions {
	return desired.Evictions{Blocked: true, Except: name}
}

func TestAPodMayGoIfTheOthersCanHoldAllWrites(t *testing.T) {
	const s = time.Second
	var open desired.Evictions
	for _, tt := range []struct {
		name    string
		changes []poolChange
		spare   string // the ordinals
		want    desired.Evictions
	}{
		{"a sound cluster", nil, "123", open},
		{"a short lag", []poolChange{lagsOf(3*s/2, 3*s/2)}, "123", open},
		{"which keeps a block", []poolChange{lagsOf(s, s), wasBlocked}, "23", closedExcept("demo-2")},
		{"until it has halved", []poolChange{lagsOf(s/2, s/2), wasBlocked}, "123", open},
		{"a lagging primary beside a cordoned replica", []poolChange{lagsOf(9*s, 5*s), cordons(3)}, "23", closedExcept("demo-3")},
		{"one slow link", []poolChange{lagsOf(0, 9*s), underALossBound}, "3", closedExcept("demo-3")},
		{"whoever is cordoned", []poolChange{lagsOf(0, 9*s), underALossBound, cordons(1, 2)}, "3", closedExcept("demo-3")},
		{"a replica that has returned far behind", []poolChange{lagsOf(2*s, 9*s), underALossBound}, "3", closedExcept("demo-3")},
		{"links that are equally slow", []poolChange{lagsOf(2*s, 5*s/2), underALossBound, cordons(2)}, "23", closedExcept("demo-2")},
		{"half a second in mode Quorum", []poolChange{lagsOf(0, s/2), inModeQuorum}, "3", closedExcept("demo-3")},
		{"a dead node that counts as ready", []poolChange{thirdIsDead, inModeQuorum, cordons(1)}, "3", closedExcept("demo-3")},
		{"a cordoned replica that is down", []poolChange{thirdIsDead, cordons(3)}, "3", closedExcept("demo-3")},
		{"the only replica that keeps up, unheard",
			[]poolChange{lagsOf(9*s, 0), thirdIsHidden, inModeQuorum}, "", closedExcept("")},
		{"a replica without a node", []poolChange{thirdIsPending}, "3", closedExcept("")},
		{"pods that all fail their probes", []poolChange{allUnready, cordons(3)}, "123", closedExcept("demo-3")},
		{"a pair, although its writes will stop", []poolChange{asAPair, inModeQuorum}, "12", open},
		{"but not the primary of a pair that lags", []poolChange{lagsOf(5*s, 0), asAPair}, "2", closedExcept("demo-2")},
	} {
		c, o := poolCluster(tt.changes...)
		rd, spare := redundancyOf(newFacts(c, o, testNow)), ""
		for _, m := range rd.obs.Members {
			if rd.canSpare(m) {
				spare += strings.TrimPrefix(m.Name, "demo-")
			}
		}
		if got := AllowedEvictions(c, o, testNow); spare != tt.spare || got != tt.want {
			t.Errorf("%s: the instances %q can be spared, and the budget is %+v; want %q and %+v", tt.name, spare, got, tt.spare, tt.want)
		}
	}
}

// The budget let only the first of two cordoned replicas go, and the drain of the other one's node never ended.
func TestInstancesOnCordonedNodesTakeTurns(t *testing.T) {
	allowedFor, last := map[string]time.Duration{}, ""
	for passed := time.Duration(0); passed < 30*time.Second; passed += time.Second {
		name := whoseTurn([]string{"demo-2", "demo-3"}, testNow.Add(passed))
		if name != last && name != "" && last != "" {
			t.Errorf("the turn passes from %s to %s without a pause", last, name)
		}
		allowedFor[name] += time.Second
		last = name
		if only := whoseTurn([]string{"demo-2"}, testNow.Add(passed)); only != "demo-2" {
			t.Errorf("after %v, the only instance on a cordoned node has to wait", passed)
		}
	}
	if allowedFor["demo-2"] <= 10*time.Second || allowedFor["demo-3"] <= 10*time.Second {
		t.Errorf("a drain that retries every 10 s may miss its turn: %v", allowedFor)
	}
}

// With local volumes on three nodes, one node has two of five instances.
func TestTwoOfFiveInstancesCanLeaveANode(t *testing.T) {
	c, o := poolCluster(inModeQuorum, cordons(2))
	c.Spec.Instances, c.Status.SyncReplicas, c.Status.Voters = 5, 2, append(c.Status.Voters, "demo-4", "demo-5")
	fourth := o.Members[2]
	fourth.Name, fourth.Ordinal = "demo-4", 4
	o.Members = append(o.Members, fourth, Member{Name: "demo-5", Ordinal: 5, Wanted: true, Voter: true, Pod: Pod{State: PodPending}})
	if got := AllowedEvictions(c, o, testNow); got != closedExcept("demo-2") {
		t.Errorf("the budget is %+v, want one that lets demo-2 go", got)
	}
}

// Kubernetes counted the pods that a scale-down had yet to delete, so they opened a closed budget, and widened an open one.
func TestPodsThatAreScaledAwayAllowNoFurtherEviction(t *testing.T) {
	for name, tt := range map[string]struct {
		lag   time.Duration
		mayGo int
	}{"a sound cluster": {0, 1}, "replicas that lag": {9 * time.Second, 0}} {
		c, o := poolCluster(lagsOf(tt.lag, tt.lag))
		for ordinal := 4; ordinal <= 5; ordinal++ {
			surplus := o.Members[2]
			surplus.Name, surplus.Ordinal, surplus.Wanted, surplus.Voter = fmt.Sprint("demo-", ordinal), ordinal, false, false
			o.Members = append(o.Members, surplus)
		}
		allowed := AllowedEvictions(c, o, testNow)
		healthy := len(o.Members) - oneIf(allowed.Except != "")
		if mayGo := max(0, healthy-allowed.Budget(c).Spec.MinAvailable.IntValue()); mayGo != tt.mayGo {
			t.Errorf("%s: the budget %+v lets %d of its pods go, want %d", name, allowed, mayGo, tt.mayGo)
		}
	}
}

func TestARefusedDrainIsExplained(t *testing.T) {
	c, o := poolCluster(thirdIsPending, cordons(2))
	c = Reported(c, o, Decide(c, o, testNow), nil, testNow)
	got := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionDrainable)
	for _, want := range []string{"node-demo-2 cannot be drained", "demo-3 has no node, so uncordon", "kubectl delete pod demo-2"} {
		if got == nil || got.Status != metav1.ConditionFalse || !strings.Contains(got.Message, want) {
			t.Errorf("the condition is %+v, want %q", got, want)
		}
	}
	_, o = poolCluster(cordons(2))
	c = Reported(c, o, Decide(c, o, testNow), nil, testNow)
	if got := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionDrainable); got != nil {
		t.Errorf("the drain can go on, and the condition is %+v", got)
	}
}

func TestThePrimaryMovesOnlyToABetterNode(t *testing.T) {
	shares := func(_ *v1alpha1.LockstepCluster, o *Observation) { o.Members[1].Pod.Node = o.Members[0].Pod.Node }
	after := func(reason v1alpha1.FailoverReason) poolChange {
		return func(c *v1alpha1.LockstepCluster, _ *Observation) {
			completed := metav1.NewMicroTime(ago(time.Minute))
			c.Status.LastFailover = &v1alpha1.FailoverReport{Reason: reason, From: "demo-3", CompletedAt: completed}
		}
	}
	failedAgo := func(d time.Duration) poolChange {
		return func(_ *v1alpha1.LockstepCluster, o *Observation) {
			late := &instance.Error{Code: instance.CodeHandoverTimeout}
			o.Handover = &FailedHandover{At: ago(d), Target: "demo-3", Failures: 3, Err: late}
		}
	}
	outdated := func(_ *v1alpha1.LockstepCluster, o *Observation) {
		o.Members[0].Pod.Outdated, o.Members[1].Pod.Outdated = true, true
	}
	deleted := func(_ *v1alpha1.LockstepCluster, o *Observation) { o.Members[0].Pod.Deleting = true }
	thirdIsAhead := func(_ *v1alpha1.LockstepCluster, o *Observation) {
		second := o.Members[1].View.Status
		second.Offset = new(*second.Offset - 1)
	}
	// The third instance has just come back, and lacks 17 MB.
	thirdFetches := func(bytesPerSecond ...float64) poolChange {
		return func(_ *v1alpha1.LockstepCluster, o *Observation) {
			primary, second, third := &o.Members[0].View, &o.Members[1].View, &o.Members[2].View
			primary.Status.Offset = new(*primary.Status.Offset + 17e6)
			second.Status.Offset = primary.Status.Offset
			third.BootHeardAt = ago(time.Second)
			for _, rate := range bytesPerSecond {
				third.Peak.Note(rate, testNow)
			}
		}
	}
	const lag = 9 * time.Second
	for _, tt := range []struct {
		name    string
		changes []poolChange
		want    string
	}{
		{"a spot notice for two nodes", []poolChange{cordons(1, 2)}, "NodeDrain demo-3"},
		{"also to a replica that lags", []poolChange{cordons(1, 2), lagsOf(0, lag)}, "NodeDrain demo-3"},
		{"not to another cordoned node", []poolChange{cordons(1, 2, 3)}, ""},
		{"nor to a dead one", []poolChange{cordons(1, 2), thirdIsDead}, ""},
		{"nor back to a disk that has failed", []poolChange{cordons(1, 2), after(v1alpha1.FailoverStorageFailed)}, ""},
		{"nor to one that no replica reached", []poolChange{cordons(1, 2), after(v1alpha1.FailoverPrimaryBlocked)}, ""},
		{"but past it", []poolChange{cordons(1), thirdIsAhead, after(v1alpha1.FailoverPrimaryBlocked)}, "NodeDrain demo-2"},
		{"also when it has to go", []poolChange{deleted, thirdIsAhead, after(v1alpha1.FailoverPrimaryBlocked)}, "PodDeleted demo-2"},
		{"unless the other lags", []poolChange{deleted, thirdIsAhead, lagsOf(lag, 0), after(v1alpha1.FailoverStorageFailed)},
			"PodDeleted demo-3"},
		{"otherwise to the one ahead", []poolChange{deleted, thirdIsAhead, after(v1alpha1.FailoverSwitchover)}, "PodDeleted demo-3"},
		{"failures make it rest", []poolChange{cordons(1, 2), failedAgo(5 * time.Second)}, ""},
		{"for a while", []poolChange{cordons(1, 2), failedAgo(6 * time.Second)}, "NodeDrain demo-3"},
		{"a majority on its node", []poolChange{shares}, "NodeShared demo-3"},
		{"unless a person has put it there", []poolChange{shares, after(v1alpha1.FailoverSwitchover)}, ""},
		{"or writers would be throttled", []poolChange{shares, lagsOf(0, lag)}, ""},
		{"lag holds up the drain of all nodes", []poolChange{cordons(1, 2, 3), lagsOf(lag, lag/2)}, "NodeDrain catch-up demo-3"},
		{"or that of the replica that keeps up", []poolChange{cordons(2), lagsOf(0, lag)}, "NodeDrain catch-up demo-3"},
		{"or an update", []poolChange{outdated, lagsOf(0, lag)}, "RollingUpdate catch-up demo-3"},
		{"a new process may catch up unaided", []poolChange{cordons(2), lagsOf(0, lag), thirdFetches(50e6)}, ""},
		{"also while its speed is unknown", []poolChange{cordons(2), lagsOf(0, lag), thirdFetches()}, ""},
		{"or before its first bytes", []poolChange{cordons(2), lagsOf(0, lag), thirdFetches(0)}, ""},
		{"but not over a slow link", []poolChange{cordons(2), lagsOf(0, lag), thirdFetches(0, 200e3)}, "NodeDrain catch-up demo-3"},
		{"lag does not hold up the drain of the one that lags", []poolChange{cordons(3), lagsOf(0, lag)}, ""},
		{"lag alone throttles nothing", []poolChange{lagsOf(0, lag)}, ""},
		{"no switchover to a cordoned node", []poolChange{cordons(2), annotated(v1alpha1.AnnotationSwitchover, "demo-2")}, ""},
	} {
		c, o := poolCluster(tt.changes...)
		step, got := Decide(c, o, testNow).Step, ""
		if step.Acts() {
			got = string(step.Reason) + map[bool]string{true: " catch-up ", false: " "}[step.OnlyCatchUp] + step.Target
		}
		if got != tt.want {
			t.Errorf("%s: the step is %q, want %q", tt.name, got, tt.want)
		}
	}
}

// The condition flapped, and was mostly true, while one replica fell megabytes behind.
func TestOneLaggingReplicaIsReportedUntilItsLagHasHalved(t *testing.T) {
	c, _ := poolCluster()
	for _, step := range []struct {
		lag      time.Duration
		reported bool
	}{{3 * time.Second / 2, false}, {2 * time.Second, true}, {time.Second, true}, {time.Second / 2, false}} {
		_, o := poolCluster(lagsOf(0, step.lag))
		c = Reported(c, o, Decision{}, nil, testNow)
		got := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReplicationHealthy)
		if reported := got.Reason == v1alpha1.ReasonReplicasLag && strings.Contains(got.Message, ": demo-3;"); reported != step.reported {
			t.Errorf("with a lag of %v the condition is %+v", step.lag, got)
		}
	}
}

// The condition said only "pods to replace: demo-1", for as long as the links were slow.
func TestAnUpdateSaysThatThePrimaryOfAStandbyCannotThrottle(t *testing.T) {
	c, o := laggingCluster()
	o.Members[0].Pod.Outdated, o.Members[0].View.Status.Pacing.Supported = true, false
	if got := conditionOf(c, o, v1alpha1.ConditionRollingUpdate); !strings.Contains(got.Message, "cannot throttle the writers") {
		t.Errorf("the condition is %+v", got)
	}
}

func TestWithoutAPrimaryOnlyAnInstanceOfNoUseCanBeDrained(t *testing.T) {
	isNew := func(claim ClaimState) func(setting) {
		return func(s setting) {
			s.Status = v1alpha1.LockstepClusterStatus{}
			for i := range s.Members {
				s.Members[i].Claim, s.Members[i].View, s.Members[i].Voter = claim, View{}, false
			}
		}
	}
	for name, tt := range map[string]struct {
		change func(setting)
		except string
	}{
		"a new cluster whose servers crash": {isNew(ClaimNew), "demo-3"},
		"the same over old volumes":         {isNew(ClaimBound), ""},
		"a replica that crashes":            {func(s setting) { lost(&s.Observation); s.Members[2].View = View{} }, ""},
		"one that is scaled away": {func(s setting) {
			lost(&s.Observation)
			s.Members[2].Wanted, s.Members[2].Voter = false, false
		}, "demo-3"},
	} {
		s := settingWith(tt.change)
		s.Members[2].Pod.NodeCordoned = true
		if got, want := AllowedEvictions(s.LockstepCluster, s.Observation, testNow), closedExcept(tt.except); got != want {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
	}
}
