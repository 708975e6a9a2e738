package decide

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// report describes the cluster to people: the conditions, the members, what a change of primary or a restore has done, and the
// answers to requests. The promise is to claim only what was observed. report uses all other parts, and no part uses report.
//
// Invariants:
//   - Only report builds a metav1.Condition.
//   - report shows the verdicts of the other parts. No order depends on a verdict that report makes.
//   - No message holds a number that keeps growing, because each change would be a write of the status.
type report struct {
	*input
	facts    facts
	source   dataSource
	election election
	upkeep   upkeep
	words    wording
}

func newReport(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) report {
	source := newDataSource(c, obs, now)
	in, fs := source.input, source.facts
	return report{in, fs, source, election{in, fs, source}, upkeep{in, fs, source}, wording{in, fs, source}}
}

// slowLinks describes the replicas that receive the replication stream more slowly than the primary writes.
func (rp report) slowLinks() (all []string) {
	for _, m := range rp.obs.Members {
		for _, l := range rp.primary.View.Status.SlowLinks {
			if m.Wanted && m.View.Status != nil && m.View.Status.InstanceID == l.InstanceID {
				all = append(all, m.Name+" "+l.String())
			}
		}
	}
	return all
}

// outsideDataInWords describes each instance that is not told to follow, because a full resync would wipe data from outside
// the cluster.
func (rp report) outsideDataInWords() []string {
	var all []string
	for _, m := range rp.obs.Members {
		if rp.source.wouldWipe(m) {
			all = append(all, fmt.Sprintf("%s does not replicate from %s, because its volume holds %s that are not the cluster's: "+
				"to discard that data, delete the volume claim and the pod of %s; "+
				"to keep it, create a new cluster with only that volume",
				m.Name, rp.status.Primary, contentInWords(m.View.Status), m.Name))
		}
	}
	return all
}
