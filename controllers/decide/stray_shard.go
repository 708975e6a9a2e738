package decide

import (
	"fmt"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// strayShard reports a cluster that began with a shard's volume or snapshot. The ledger has come along, so the
// cluster would look healthy and refuse most keys.
func (rp report) strayShard() []Problem {
	st := rp.primary.View.Status
	if st == nil || st.Shard == nil || st.Shard.Ledger == "" || rp.cluster.ShardSet() != "" || rp.cluster.SlotFloor() != 0 {
		return nil
	}
	return []Problem{{v1alpha1.ReasonHoldsData, fmt.Sprintf("%s has the data of one shard of a LockstepShardSet, and serves no key of other slots: "+
		"restore the whole set, or fill an empty cluster with lockstep-copy", rp.status.Primary)}}
}
