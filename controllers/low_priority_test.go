package controllers

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestUpkeepGivesWayToFailoversOfOthers(t *testing.T) {
	var u upkeeps
	one, other := types.NamespacedName{Name: "one"}, types.NamespacedName{Name: "other"}
	check := func(what string, cluster types.NamespacedName, now time.Time, want bool) {
		t.Helper()
		if got := u.giveWay(cluster, now); got != want {
			t.Errorf("%s: gives way %t, want %t", what, got, want)
		}
	}
	check("nothing is lost", other, testNow, false)
	u.noteFailover(one, true, testNow)
	check("another cluster's primary is lost", other, testNow, true)
	check("its own primary is lost: what is missing may be what it waits for", one, testNow, false)
	u.noteFailover(one, true, testNow.Add(longestPrecedence))
	check("the other failover does not come to an end", other, testNow.Add(longestPrecedence), false)
	u.noteFailover(one, false, testNow)
	check("the other failover is over", other, testNow, false)
}

// TestAPrimaryThatCrashesAgainAndAgainLetsTheUpkeepOfOthersBeDone: each crash interrupted the
// upkeep of all clusters.
func TestAPrimaryThatCrashesAgainAndAgainLetsTheUpkeepOfOthersBeDone(t *testing.T) {
	var u upkeeps
	one, other := types.NamespacedName{Name: "one"}, types.NamespacedName{Name: "other"}
	check := func(what string, lost types.NamespacedName, now time.Time, want bool) {
		t.Helper()
		got, err := u.run(t.Context(), types.NamespacedName{Name: "third"}, func(ctx context.Context) error {
			u.interrupt(lost, now)
			return ctx.Err()
		})
		if got != want || (err != nil) != want {
			t.Errorf("%s: interrupted %t (%v), want %t", what, got, err, want)
		}
	}
	check("a primary is lost", one, testNow, true)
	check("the same cluster's is lost again", one, testNow.Add(time.Second), false)
	check("another cluster's is lost", other, testNow.Add(time.Second), true)
	check("much later", one, testNow.Add(interruptedOnceIn), true)
}

// TestAnObjectIsNotAppliedAgainForItsStatus: Kubernetes writes the status of a disruption
// budget whenever a pod comes or goes.
func TestAnObjectIsNotAppliedAgainForItsStatus(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*policyv1.PodDisruptionBudget)
		want   bool
	}{
		{"status", func(b *policyv1.PodDisruptionBudget) { b.Status.CurrentHealthy = 2 }, true},
		{"label", func(b *policyv1.PodDisruptionBudget) { b.Labels = map[string]string{"a": "b"} }, false},
		{"spec", func(b *policyv1.PodDisruptionBudget) { b.Spec.Selector = &metav1.LabelSelector{} }, false},
	} {
		known := appliedObject{asked: "asked", version: "1"}
		budget := &policyv1.PodDisruptionBudget{}
		budget.ResourceVersion = "1"
		if !known.unchanged("asked", budget) {
			t.Fatal("the version that came of it counts as changed")
		}
		tt.change(budget)
		budget.ResourceVersion = "2"
		if got := known.unchanged("asked", budget); got != tt.want {
			t.Errorf("%s changed: unchanged %t, want %t", tt.name, got, tt.want)
		}
	}
	known := appliedObject{asked: "asked", version: "1"}
	if known.unchanged("something else", client.Object(&corev1.Service{})) {
		t.Error("what is asked for has changed, and it is not applied")
	}
}
