package decide

import (
	"fmt"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// strayShard reports a cluster that began with a shard's volume or snapshot. The shard's ledger is part of that
// data, so the cluster would look healthy, but refuse the keys of all other slots.
func (rp report) strayShard() []Problem {
	st := rp.primary.View.Status
	hasLedger := st != nil && st.Shard != nil && st.Shard.Ledger != ""
	isShard := rp.cluster.ShardSet() != "" || rp.cluster.SlotFloor() != 0
	if !hasLedger || isShard {
		return nil
	}
	return []Problem{{v1alpha1.ReasonHoldsData, fmt.Sprintf("%s has the data of one shard of a LockstepShardSet, and serves no key of other slots: "+
		"restore the whole set, or fill an empty cluster with lockstep-copy", rp.status.Primary)}}
}
