package controllers

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/fleet/schedule"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// leaderOf is an operator that has just begun to lead, and finds these clusters.
func leaderOf(now *time.Time, stored ...client.Object) *Reconciler {
	kube := fake.NewClientBuilder().WithScheme(testScheme()).WithObjects(stored...).Build()
	return &Reconciler{Options: Options{Client: kube, Now: func() time.Time { return *now }}}
}

func TestAnUpgradeOfTheOperatorUpdatesOneClusterAfterTheOther(t *testing.T) {
	now := testNow
	r := leaderOf(&now)
	// updates says whether a cluster's pods are replaced, and for whom it waits.
	updates := func(name string, outdated, upgrade bool) (replaced bool, waitsFor string) {
		c, obs := wellCluster()
		c.Name = name
		for i := range obs.Members {
			obs.Members[i].Pod.Outdated, obs.Members[i].Pod.Upgrade = outdated, upgrade
		}
		p := passOf(r, c, decide.Observation{})
		if err := p.awaitTurn(t.Context(), &obs); err != nil {
			t.Fatal(err)
		}
		return obs.Members[1].Pod.Outdated, obs.UpdatesAfter
	}
	for _, step := range []struct {
		story             string
		cluster           string
		outdated, upgrade bool
		replaced          bool
		waitsFor          string
		after             time.Duration // that has passed before
	}{
		{"the first one begins", "a", true, true, true, "", 0},
		{"the second one waits", "b", true, true, false, "default/a", 0},
		{"a change of the spec waits for nobody", "c", true, false, true, "", 0},
		{"the first one is done", "a", false, false, false, "", 0},
		{"the second one begins", "b", true, true, true, "", 0},
		{"a third one waits", "d", true, true, false, "default/b", 0},
		{"but not for ever", "d", true, true, true, "", schedule.UpgradeHold},
	} {
		now = now.Add(step.after)
		if replaced, waitsFor := updates(step.cluster, step.outdated, step.upgrade); replaced != step.replaced || waitsFor != step.waitsFor {
			t.Fatalf("%s: replaced %v, waits for %q; want %v, %q", step.story, replaced, waitsFor, step.replaced, step.waitsFor)
		}
	}
}

// TestAnImageThatNobodyCanPullReachesOneClusterOnly: each ten minutes the next one lost an instance, and those of one
// instance were away altogether.
func TestAnImageThatNobodyCanPullReachesOneClusterOnly(t *testing.T) {
	for _, tt := range []struct {
		name     string
		before   string // what was wrong with the first cluster before the update
		edited   bool   // its spec has changed since
		repaired bool
		want     bool // the next one is updated
	}{
		{"the new pod does not start", "", false, false, false},
		{"it starts after all", "", false, true, true},
		{"somebody has changed the spec meanwhile, which may be the reason", "", true, false, true},
		{"the cluster was in trouble before", "CrashLoopBackOff", false, false, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			now := testNow
			r := leaderOf(&now)
			turn := func(name string, generation int64, change func(replica *decide.Member)) (waitsFor string) {
				c, obs := wellCluster()
				c.Name, c.Generation = name, generation
				for i := range obs.Members {
					obs.Members[i].Pod.Outdated, obs.Members[i].Pod.Upgrade = true, true
				}
				change(&obs.Members[1])
				p := passOf(r, c, decide.Observation{})
				if err := p.awaitTurn(t.Context(), &obs); err != nil {
					t.Fatal(err)
				}
				return obs.UpdatesAfter
			}
			turn("a", 1, func(m *decide.Member) {
				if m.Pod.Trouble = tt.before; tt.before != "" {
					m.View.HeardAt = time.Time{}
				}
			})
			generation := int64(1)
			if tt.edited {
				generation++
			}
			replaced := func(trouble string) func(*decide.Member) {
				return func(m *decide.Member) {
					m.Pod.Outdated, m.Pod.Upgrade, m.Pod.Trouble = false, false, trouble
				}
			}
			turn("a", generation, replaced("ImagePullBackOff"))
			if tt.repaired {
				turn("a", generation, replaced(""))
			}
			now = now.Add(schedule.UpgradeHold)
			if waitsFor := turn("b", 1, func(*decide.Member) {}); (waitsFor == "") != tt.want {
				t.Errorf("the next cluster waits for %q; want it updated: %t", waitsFor, tt.want)
			}
		})
	}
}

// Otherwise every other cluster would wait ten minutes for one that nobody here updates.
func TestAClusterThatIsLeftToAnotherInstallationGivesItsTurnBack(t *testing.T) {
	left, next := types.NamespacedName{Name: "left"}, types.NamespacedName{Name: "next"}
	r := &Reconciler{Leases: NewLeaseKeeper(nil, nil)}
	r.schedule.BeginUpgrade(left, schedule.Health{Ready: true}, testNow)
	p := passOf(r, &v1alpha1.LockstepCluster{}, decide.Observation{})
	p.Key, p.memory.leftTo = left, "elsewhere"
	p.Metrics = NewMetrics(prometheus.NewRegistry())
	p.leaveTo("elsewhere")
	if holder, _ := r.schedule.BeginUpgrade(next, schedule.Health{Ready: true}, testNow); holder != next {
		t.Errorf("still the turn of %s", holder)
	}
}

// TestAnEditThatConcernsNoPodDoesNotBringAnUpgradeForward: whoever had once changed the number of instances had all
// pods replaced at once with those of all other such clusters.
func TestAnEditThatConcernsNoPodDoesNotBringAnUpgradeForward(t *testing.T) {
	c, obs := wellCluster()
	c.Generation = 1
	pods, kube := map[string]*corev1.Pod{}, fake.NewClientBuilder().WithScheme(testScheme()).Build()
	for _, m := range obs.Members {
		pods[m.Name] = desired.Pod(c, m.Name, desired.PodInputs{DefaultImage: "old"})
		if err := kube.Create(t.Context(), pods[m.Name]); err != nil {
			t.Fatal(err)
		}
	}
	c.Generation = 2 // an instance was added and removed
	obs.Members[2].Pod.Outdated = true
	p := passOf(&Reconciler{Options: Options{Client: kube}}, c, obs)
	p.Pods = pods
	if err := p.pods().NotePresentSpec(t.Context()); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{"demo-1": true, "demo-2": true, "demo-3": false} {
		pod := &corev1.Pod{}
		if err := kube.Get(t.Context(), client.ObjectKeyFromObject(pods[name]), pod); err != nil {
			t.Fatal(err)
		}
		if got := desired.MadeFromPresentSpec(pod, c); got != want {
			t.Errorf("%s counts as made from the present spec: %v, want %v", name, got, want)
		}
	}
}

// upgraded has an operator look at a cluster whose pods are all of another version, but for what change does to demo-2.
func upgraded(t *testing.T, r *Reconciler, c *v1alpha1.LockstepCluster, change func(*decide.Member)) decide.Observation {
	_, obs := wellCluster()
	for i := range obs.Members {
		obs.Members[i].Pod.Outdated, obs.Members[i].Pod.Upgrade = true, true
	}
	change(&obs.Members[1])
	p := passOf(r, c, decide.Observation{})
	if err := p.awaitTurn(t.Context(), &obs); err != nil {
		t.Fatal(err)
	}
	return obs
}

func clusterNamed(name string) *v1alpha1.LockstepCluster {
	c, _ := wellCluster()
	c.Name = name
	return c
}

func untouched(*decide.Member) {}

func crashing(m *decide.Member) { m.Pod.Trouble, m.View = "CrashLoopBackOff", decide.View{} }

func replacedAndCrashing(m *decide.Member) {
	crashing(m)
	m.Pod.Outdated, m.Pod.Upgrade = false, false
}

// TestABrokenPodWaitsForNoOtherCluster: after a rollback of the operator, a cluster that was down waited for healthy ones.
func TestABrokenPodWaitsForNoOtherCluster(t *testing.T) {
	r := leaderOf(&testNow)
	upgraded(t, r, clusterNamed("a"), untouched)
	if m := upgraded(t, r, clusterNamed("b"), crashing).Members; !m[1].Pod.Outdated || m[0].Pod.Outdated || m[2].Pod.Outdated {
		t.Errorf("to be replaced: %t, %t, %t; want the second one only", m[0].Pod.Outdated, m[1].Pod.Outdated, m[2].Pod.Outdated)
	}
	upgraded(t, r, clusterNamed("a"), replacedAndCrashing)
	if upgraded(t, r, clusterNamed("b"), crashing).Members[1].Pod.Outdated {
		t.Error("it is replaced by a pod that is known not to start")
	}
}

// TestTheNextLeaderKnowsThatAnUpgradeFails: each change of leader gave the bad image to one more cluster.
func TestTheNextLeaderKnowsThatAnUpgradeFails(t *testing.T) {
	now := testNow
	a, b, first := clusterNamed("a"), clusterNamed("b"), leaderOf(&now)
	upgraded(t, first, a, untouched)
	decide.SetConditions(a, upgraded(t, first, a, replacedAndCrashing), decide.Decision{}, nil, now)

	for _, order := range []string{"the broken one first", "the other one first"} {
		now = testNow
		next := leaderOf(&now, a.DeepCopy(), b.DeepCopy())
		if order == "the other one first" && upgraded(t, next, b, untouched).UpdatesAfter != "default/a" {
			t.Errorf("%s: it does not wait", order)
		}
		upgraded(t, next, a, replacedAndCrashing)
		now = now.Add(schedule.UpgradeHold)
		if upgraded(t, next, b, untouched).UpdatesAfter != "default/a" {
			t.Errorf("%s: the other one waits only for a while", order)
		}
		upgraded(t, next, a, crashing) // the operator was rolled back, so the pod is of another version
		if waitsFor := upgraded(t, next, b, untouched).UpdatesAfter; waitsFor != "" {
			t.Errorf("%s: after a rollback the other one waits for %s without end", order, waitsFor)
		}
	}

	now = testNow
	a.Generation++
	if waitsFor := upgraded(t, leaderOf(&now, a.DeepCopy()), b, untouched).UpdatesAfter; waitsFor != "" {
		t.Errorf("the other one waits for %s, whose spec has changed since", waitsFor)
	}
}

// TestAPodThatWaitsForItsVolumeDoesNotStopAGoodUpgrade: it kept all other clusters from their updates and repairs.
func TestAPodThatWaitsForItsVolumeDoesNotStopAGoodUpgrade(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(members []decide.Member)
		fails  bool
	}{
		{"the other new pods run", func([]decide.Member) {}, false},
		{"only old pods run", func(m []decide.Member) { m[0].Pod.Outdated, m[1].Pod.Outdated = true, true }, true},
		{"no other pod is heard", func(m []decide.Member) { m[0].View, m[1].View = decide.View{}, decide.View{} }, true},
		{"its server has run, and crashes", func(m []decide.Member) { m[2].Pod.State, m[2].Pod.Trouble = decide.PodRunning, "CrashLoopBackOff" }, true},
	} {
		now := testNow
		r, a := leaderOf(&now), clusterNamed("a")
		upgraded(t, r, a, untouched)
		_, obs := wellCluster()
		obs.Members[2].Pod.State, obs.Members[2].Pod.Trouble, obs.Members[2].View = decide.PodPending, "its volumes are not ready", decide.View{}
		tt.change(obs.Members)
		p := passOf(r, a, decide.Observation{})
		if err := p.awaitTurn(t.Context(), &obs); err != nil {
			t.Fatal(err)
		}
		repaired := upgraded(t, r, clusterNamed("b"), crashing).Members[1].Pod.Outdated
		now = now.Add(schedule.UpgradeHold)
		waitsFor := upgraded(t, r, clusterNamed("b"), untouched).UpdatesAfter
		if obs.UpgradeFails != tt.fails || repaired == tt.fails || (waitsFor != "") != tt.fails {
			t.Errorf("%s: the upgrade fails: %t; the next cluster is repaired: %t, and waits for %q", tt.name, obs.UpgradeFails, repaired, waitsFor)
		}
	}
}

// TestNoRepairWithAnImageThatFailsInAClusterThatWasNotReady: pods that the kubelet would have started again got it too.
func TestNoRepairWithAnImageThatFailsInAClusterThatWasNotReady(t *testing.T) {
	for name, looks := range map[string][]func(*decide.Member){
		"it was in trouble before":              {crashing, replacedAndCrashing},
		"a new leader finds it with such a pod": {replacedAndCrashing},
	} {
		r := leaderOf(&testNow)
		for _, look := range looks {
			upgraded(t, r, clusterNamed("a"), look)
		}
		if upgraded(t, r, clusterNamed("b"), crashing).Members[1].Pod.Outdated {
			t.Errorf("%s: another cluster gets a pod that is known not to start", name)
		}
		upgraded(t, r, clusterNamed("a"), func(m *decide.Member) { m.Pod.Outdated, m.Pod.Upgrade = false, false })
		if !upgraded(t, r, clusterNamed("b"), crashing).Members[1].Pod.Outdated {
			t.Errorf("%s: the other cluster is not repaired after the new pod has started", name)
		}
	}
}
