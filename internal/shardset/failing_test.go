package shardset

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/slots"
)

// Otherwise Stalled would end with each new attempt.
func TestAMoveCountsAsFailingAlsoWhileItIsTriedAgain(t *testing.T) {
	for failures, want := range map[int]bool{stalledAfter - 1: false, stalledAfter: true} {
		f := halves()
		f.moving(Copying, slots.Assigned, slots.Arriving)
		f.state.Retry = &Retry{Failures: failures, Error: "no memory"}
		if d := f.decide(); (d.Why == WhyMoveFailing) != want || strings.Contains(d.Message, "no memory") != want {
			t.Errorf("after %d failures it is %s: %s", failures, d.Why, d.Message)
		}
	}
}
