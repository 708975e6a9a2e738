package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// dataSource says where the cluster's data comes from when no replica simply continues the primary: from the most complete
// volume, from the archive, or from a server outside. It promises that no copy with data gives way to an unrelated or older one
// unless a person says so (G10). It uses facts.
//
// Invariants:
//   - An instance that was not heard may hold data, unless its claim proves that it is empty.
//   - Offsets are compared only within one lineage.
//   - Data from outside the cluster never learns the cluster's epoch, because it would then pass for a stale member's.
//   - A restore deletes nothing: it goes to an empty instance, or sets the older data aside.
//   - It builds no text.
type dataSource struct {
	*input
	facts facts
}

func newDataSource(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) dataSource {
	fs := newFacts(c, obs, now)
	return dataSource{fs.input, fs}
}
