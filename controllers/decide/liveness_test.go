package decide

import (
	"go/ast"
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide/liveness"
)

// silentFor makes an instance one whose socket has shown a silence.
func silentFor(m *Member, d time.Duration) {
	m.View.HeardAt, m.View.LostAt, m.View.Failure = ago(d), testNow, instance.FailureSilence
}

// mayReadStatusAge names the functions that may read when an instance was last heard, and why that judges nobody.
var mayReadStatusAge = map[string]string{
	"Member.evidence": "hands the times to the failure detector",

	"View.Heard": "released, and not called", "View.Quiet": "released, and not called", "View.SilentSince": "a plain getter",
	"View.Open": "orders two events", "View.NotePeak": "computes a write rate",

	"election.judgeHeard":           "sets the time of the next reconcile",
	"election.awaitVerdict":         "sets the time of the next reconcile",
	"election.judgeSilent":          "dates the loss",
	"election.veto":                 "chooses between waiting for a replica and asking it",
	"election.hearsOnlyThePastFrom": "orders two events",
	"election.savedUntil":           "bounds the wait for a primary that has shut down",
	"election.slowUntil":            "delays an election after the verdict",
	"election.loadsUntil":           "bounds the wait for a restarted instance",
	"facts.listenedLongEnough":      "delays a deletion after the verdict",
	"severedFromReplica":            "orders two events",
	"lastAck":                       "dates an acknowledgement, for the lease",
	"dataSource.followedToTheEnd":   "dates an acknowledgement, for the archive",
}

func TestNoDecisionReadsAClockToJudgeLiveness(t *testing.T) {
	functions, _ := parsePackage(t)
	var deciding []function
	for _, part := range []string{"facts", "dataSource", "election", "upkeep"} {
		deciding = append(deciding, reachedFrom(part, functions)...)
	}
	for _, f := range functions {
		ast.Inspect(f.Body, func(node ast.Node) bool {
			selector, ok := node.(*ast.SelectorExpr)
			if !ok {
				return true
			}
			switch name := selector.Sel.Name; name {
			case "Heard", "Quiet":
				if pkg, ok := selector.X.(*ast.Ident); !ok || pkg.Name != "liveness" {
					t.Errorf("%s calls View.%s, which goes by the clock: use Member.Liveness", f, name)
				}
			case "HeardAt", "SilentSince", "ConfirmedAt":
				if slices.Contains(deciding, f) && mayReadStatusAge[f.String()] == "" {
					t.Errorf("%s reads %s: use Member.Liveness, or say in mayReadStatusAge why this judges nobody", f, name)
				}
			}
			return true
		})
	}
}

// The primary has no connected replica that could veto, as just after a failover, and an old request to it has failed.
func TestTimeAloneNeverStartsAnElection(t *testing.T) {
	for late := 100 * time.Millisecond; late < time.Hour; late *= 2 {
		c, obs := wellCluster()
		now := testNow.Add(late)
		obs.Members[0].View.ConfirmedAt = now
		for i := range obs.Members[1:] {
			replica := &obs.Members[i+1].View
			replica.HeardAt, replica.Status.Upstream.State = now, instance.LinkConnecting
		}
		d := Decide(c, obs, now)
		if d.Step.Acts() || d.Imminent || d.Lease == nil {
			t.Errorf("%v late: step %s, imminent %t, lease %v; want to wait and to keep the lease", late, d.Step.Kind, d.Imminent, d.Lease)
		}
		if !d.Wake.IsZero() && d.Wake.Before(now) {
			t.Errorf("%v late: the next reconcile is due in the past", late)
		}
	}
}

func TestADecisionKeepsToTheVerdictsOfItsObservation(t *testing.T) {
	c, obs := wellCluster()
	for i := range obs.Members {
		obs.Members[i].Liveness = liveness.Heard
	}
	muchLater := testNow.Add(time.Minute)
	if serving := Serving(c, obs, muchLater); len(serving) != 3 {
		t.Errorf("after a slow reconcile only %v serve", serving)
	}
	newer := obs.Seeing(map[string]View{"demo-3": obs.Members[2].View})
	if serving := Serving(c, newer, muchLater); slices.Contains(serving, "demo-3") {
		t.Error("a view that was read again keeps its old verdict")
	}
}

func TestAnElectionDoesNotPassOverAVoterThatTheOperatorReadsLate(t *testing.T) {
	c, obs := wellCluster()
	namedOneIsGone(c, &obs)
	if step := Decide(c, obs, testNow).Step; step.Kind != StepCommit {
		t.Fatalf("with a silent voter: %s %s, want a commit", step.Kind, step.Why)
	}
	obs.Members[1].View.LostAt, obs.Members[1].View.Failure = time.Time{}, ""
	if step := Decide(c, obs, testNow).Step; step.Why != WhyHeldMore {
		t.Errorf("with a voter whose stream is open: %s %s, want to wait", step.Kind, step.Why)
	}
}

func TestProofOfAnExitNeedsNoConfirmation(t *testing.T) {
	c, obs := wellCluster()
	lost(&obs)
	primary := &obs.Members[0]
	primary.View.ConfirmedAt, primary.View.Severed, primary.View.Container = time.Time{}, true, "c1"
	if step := Decide(c, obs, testNow).Step; step.Kind != StepConfirm {
		t.Errorf("after a reset: %s, want a confirmation", step.Kind)
	}
	primary.Pod.EndedContainers = []string{"c1"}
	step := Decide(c, obs, testNow).Step
	if step.Kind != StepElect {
		t.Fatalf("after the container has exited: %s, want an election", step.Kind)
	}
	if Elected(c, step, obs, testNow).Status.Failover.Steps.ConfirmedMillis == nil {
		t.Error("the report of the failover lacks the time of the confirmation")
	}
}
