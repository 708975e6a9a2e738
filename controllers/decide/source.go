package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// dataSource says where the cluster's data comes from when no replica simply continues the primary: from the most complete
// volume, from the archive, or from a server outside. The promise is that no copy with data is replaced by an unrelated or older
// copy unless a person says so (G10). dataSource uses only facts.
//
// Invariants:
//   - An instance that was not heard may hold data, unless the instance's claim proves the volume empty.
//   - Offsets are compared only within one lineage.
//   - Data from outside the cluster never learns the cluster's epoch, because the data would then look like a stale member's.
//   - A restore deletes nothing: the target is empty, or sets the older data aside.
//   - No method builds text.
type dataSource struct {
	*input
	facts facts
}

func newDataSource(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) dataSource {
	fs := newFacts(c, obs, now)
	return dataSource{fs.input, fs}
}
