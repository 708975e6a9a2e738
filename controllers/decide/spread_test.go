package decide

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// placed is a well cluster whose pods are at some places, with some vacancies. Each place is NODE or NODE/ZONE, and a vacancy
// that ends in "!" is beyond the volumes.
func placed(pods, vacancies string) setting {
	s := settingWith(func(setting) {})
	s.Vacancies = map[string][]Vacancy{}
	for i, place := range strings.Fields(pods) {
		m := &s.Members[i]
		m.Pod.Node, m.Pod.Zone, _ = strings.Cut(place, "/")
		for vacancy := range strings.FieldsSeq(vacancies) {
			place, isBeyond := strings.CutSuffix(vacancy, "!")
			node, zone, _ := strings.Cut(place, "/")
			s.Vacancies[m.Name] = append(s.Vacancies[m.Name], Vacancy{Node: node, Zone: zone, BeyondVolume: isBeyond})
		}
	}
	return s
}

func (s setting) moves() string {
	if d := PodToDelete(s.LockstepCluster, s.Observation, testNow); d != nil && d.Reason == DeleteCrowded {
		return d.Name
	}
	return ""
}

func (s setting) crowdingMessage() string {
	return conditionOf(s.LockstepCluster, s.Observation, v1alpha1.ConditionReplicationHealthy).Message
}

func TestAReplicaMovesOnlyToAStrictlyBetterNode(t *testing.T) {
	for _, tt := range []struct{ name, pods, vacancies, moves, says string }{
		{"spread", "a b c", "a b c d", "", ""},
		{"after a drain", "a b b", "a b c", "demo-2", "the operator moves demo-2"},
		{"two nodes", "a b b", "a b", "", "add a node"},
		{"all on one of two nodes", "a a a", "a b", "demo-2", ""},
		{"a local volume", "a b b", "a! b c!", "", "kubectl lockstep resync demo demo-3 -n default"},
		{"a third zone", "a/1 b/2 c/2", "d/3", "demo-2", ""},
		{"two zones", "a/1 b/2 c/2", "d/1 e/2", "", "add nodes in a further zone"},
		{"a zonal volume still has another node", "a/1 b/2 b/2", "c/2 d/3!", "demo-2", ""},
		{"a node that names no zone is in no other", "a/1 b/2 c/2", "d", "", ""},
	} {
		s := placed(tt.pods, tt.vacancies)
		if got, message := s.moves(), s.crowdingMessage(); got != tt.moves || !strings.Contains(message, tt.says) {
			t.Errorf("%s: %q moves, want %q; the condition says %q, want %q", tt.name, got, tt.moves, message, tt.says)
		}
	}
}

func TestNoReplicaMovesWhileAnythingElseGoesOn(t *testing.T) {
	for name, change := range map[string]func(setting){
		"a drain":             func(s setting) { s.Members[0].Pod.NodeCordoned = true },
		"a deletion":          func(s setting) { s.Members[2].Pod.Deleting = true },
		"a lost primary":      func(s setting) { lost(&s.Observation) },
		"a replica is away":   func(s setting) { s.Members[2].View = View{} },
		"a pause":             func(s setting) { s.Spec.Paused = true },
		"an upgrade is ahead": func(s setting) { s.Members[1].Pod.Upgrade = true },
		"deleted claims":      func(s setting) { s.Members[1].Claim, s.Members[2].Claim = ClaimDeleted, ClaimDeleted },
		"a new primary": func(s setting) {
			s.Status.LastFailover = &v1alpha1.FailoverReport{CompletedAt: metav1.NewMicroTime(testNow)}
		},
		"writes need all": func(s setting) { inQuorum(s); s.Status.SyncReplicas = 2 },
	} {
		s := placed("a b b", "c")
		change(s)
		if got := s.moves(); got != "" {
			t.Errorf("%s: %s moves", name, got)
		}
	}
}

func TestAMoveThatDidNotHelpIsRepeatedOnlyForOtherNodesAndAfterARest(t *testing.T) {
	s := placed("a b b", "c")
	attempt := func(at time.Time) {
		s.LockstepCluster = Spreads(s.LockstepCluster, s.Observation, PodDeletion{UID: s.Members[1].Pod.UID}, at)
		if s.moves() != "demo-2" {
			t.Fatal("the stored attempt has called its own deletion off")
		}
		s.Members[1].Pod.UID += "'"
	}
	attempt(ago(time.Hour))
	if s.moves() != "" || !strings.Contains(s.crowdingMessage(), "make room") {
		t.Errorf("with the same nodes, %q moves: %s", s.moves(), s.crowdingMessage())
	}
	s.Vacancies = placed("a b b", "c d").Vacancies
	attempt(ago(spreadRest))
	s.Vacancies = placed("a b b", "c d e").Vacancies
	if s.moves() != "" {
		t.Error("the second rest is no longer than the first")
	}
	s.Members[1].Pod.Node = "c"
	if kept := Reported(s.LockstepCluster, s.Observation, Decision{}, nil, testNow).Status.Spreading; kept != nil {
		t.Errorf("a cluster that is spread keeps %+v", kept)
	}
}

func TestTheNextReplicaFollowsAMoveThatHelped(t *testing.T) {
	s := placed("a a a", "b c")
	s.LockstepCluster = Spreads(s.LockstepCluster, s.Observation, PodDeletion{UID: s.Members[1].Pod.UID}, testNow)
	s.Members[1].Pod.UID, s.Members[1].Pod.Node = "next", "b"
	if got := s.moves(); got != "demo-3" {
		t.Errorf("%q moves", got)
	}
}
