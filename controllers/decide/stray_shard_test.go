package decide

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestALedgerOutsideASetIsReported(t *testing.T) {
	for _, tt := range []struct {
		ledger, set string
		problems    int
	}{{"", "", 0}, {"1 Assigned 0 - 0@1", "big", 0}, {"1 Assigned 0 - 0@1", "", 1}} {
		c := &v1alpha1.LockstepCluster{}
		c.Labels = map[string]string{v1alpha1.LabelShardSet: tt.set}
		rp := newReport(c, Observation{}, testNow)
		rp.primary.View.Status = &instance.Status{Shard: &instance.ShardState{Ledger: tt.ledger}}
		if got := rp.strayShard(); len(got) != tt.problems {
			t.Errorf("%+v: %v", tt, got)
		}
	}
}
