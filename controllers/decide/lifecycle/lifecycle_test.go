package lifecycle

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestTheStageOfEveryCombination(t *testing.T) {
	facts := [4]Facts{{HasPods: true}, {HasPods: true, PrimaryAway: true}, {PrimaryAway: true}, {}}
	for _, tt := range []struct {
		asked, begun, paused bool
		want                 [4]Stage // by facts
	}{
		{want: [4]Stage{Running, Running, Running, Running}},
		{paused: true, want: [4]Stage{Running, Running, Running, Running}},
		{asked: true, want: [4]Stage{Hibernating, Hibernating, Hibernated, Hibernated}},
		{asked: true, paused: true, want: [4]Stage{Running, Running, Running, Running}},
		{asked: true, begun: true, want: [4]Stage{Hibernating, Hibernating, Hibernated, Hibernated}},
		{asked: true, begun: true, paused: true, want: [4]Stage{Running, Hibernating, Hibernated, Hibernated}},
		{begun: true, want: [4]Stage{Running, Waking, Waking, Running}},
		{begun: true, paused: true, want: [4]Stage{Running, Waking, Waking, Running}},
	} {
		c := &v1alpha1.LockstepCluster{}
		c.Spec.Hibernated, c.Status.Hibernated, c.Spec.Paused = tt.asked, tt.begun, tt.paused
		for i, f := range facts {
			if got := Of(c, f).Stage; got != tt.want[i] {
				t.Errorf("%+v with %+v: %s, want %s", tt, f, got, tt.want[i])
			}
		}
	}
}

func TestTheIntentOfEveryCombination(t *testing.T) {
	awake, asleep := []Stage{Running, Waking}, []Stage{Hibernating, Hibernated}
	for _, tt := range []struct {
		stages []Stage
		paused bool
		want   [4]Intent // with a pod and without; then the same for a fenced instance
	}{
		{awake, false, [4]Intent{Run, Run, Stop, Stop}},
		{awake, true, [4]Intent{Keep, Keep, Keep, Stop}},
		{asleep, false, [4]Intent{Stop, Stop, Stop, Stop}},
		{asleep, true, [4]Intent{Keep, Stop, Keep, Stop}},
	} {
		for _, stage := range tt.stages {
			l := Lifecycle{Stage: stage, Paused: tt.paused, fenced: []string{"b"}}
			if got := [4]Intent{l.Intent("a", true), l.Intent("a", false), l.Intent("b", true), l.Intent("b", false)}; got != tt.want {
				t.Errorf("%+v: %v, want %v", l, got, tt.want)
			}
		}
	}
}
