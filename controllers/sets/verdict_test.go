package sets

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

func TestWhatASetSaysOfAShardsProblem(t *testing.T) {
	for _, tt := range []struct {
		reason       string
		shardStalled bool
		why          shardset.Why
		want         string
		wantStalled  bool
	}{
		{v1alpha1.ReasonCertificatesInvalid, false, shardset.WhyWaiting, v1alpha1.ReasonCertificatesInvalid, false},
		{v1alpha1.ReasonCertificatesInvalid, true, shardset.WhyWaiting, v1alpha1.ReasonShardStalled, true},
		{v1alpha1.ReasonMemoryFull, true, shardset.WhyBalanced, v1alpha1.ReasonShardStalled, true},
		{v1alpha1.ReasonMemoryFull, true, shardset.WhyMoving, v1alpha1.ReasonNotStalled, false},
	} {
		p := testPass(t, "a")
		status := &p.oldest().Status
		meta.SetStatusCondition(&status.Conditions, condition(v1alpha1.ConditionStalled, tt.shardStalled, tt.reason, "the cause"))
		meta.SetStatusCondition(&status.Conditions, condition(v1alpha1.ConditionReconciling, true, tt.reason, "the cause"))
		status.Problems = []v1alpha1.ProblemStatus{{Reason: tt.reason, StallsAt: metav1.NewTime(time.Now().Add(time.Minute))}}
		var seen survey
		seen.addProblem(p.oldest())

		got := p.verdict(shardset.Decision{Why: tt.why}, seen, nil)
		named := strings.HasSuffix(got.Message, "big-0: the cause")
		if got.Reason != tt.want || got.Stalled != tt.wantStalled || named == (tt.want == v1alpha1.ReasonNotStalled) {
			t.Errorf("%+v: the verdict is %+v", tt, got)
		}
		p.set.Status.Problems = got.Records
		p.set.Generation++
		if got := p.verdict(shardset.Decision{Why: tt.why}, seen, nil); got.Stalled {
			t.Errorf("%+v: a new spec gets no time to reach the shard", tt)
		}
	}
}
