package failover

import (
	"time"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/consistency"
)

// droppedFieldRetry is how long consistency checks pause after the API server has pruned a field of status.consistency
// that the installed CRD lacks. Only an update of the CRD helps, and no event announces that update.
const droppedFieldRetry = time.Minute

// consistencyInput returns the last observation and decision in the form that package consistency reads.
func (d Driver) consistencyInput() consistency.Cluster {
	return decide.ForChecks(d.Cluster, d.Obs, d.Decision.Step, d.Obs.At)
}

// runConsistencyChecks stores status.consistency as package consistency decides it, and asks the primary to start a check
// if one is due. If the stored value excludes a replica or orders a repair, the next decision reads that value and acts.
func (d Driver) runConsistencyChecks() error {
	if d.Obs.At.Before(d.Memory.checksPausedUntil) {
		d.ChecksDue = d.Memory.checksPausedUntil
		return nil
	}
	want := consistency.Decide(d.consistencyInput(), d.Obs.At)
	d.ChecksDue = want.Wake
	if want.Store != nil {
		next := d.Cluster.DeepCopy()
		next.Status.Consistency = want.Store.DeepCopy()
		if err := d.store(next); err != nil {
			return err
		}
		if !equality.Semantic.DeepEqual(d.Cluster.Status.Consistency, want.Store) {
			// The API server has pruned a field that an older CRD lacks. Without a pause, each reconcile would store the
			// field again and start another check.
			d.Memory.checksPausedUntil = d.Obs.At.Add(droppedFieldRetry)
			d.ChecksDue = d.Memory.checksPausedUntil
			return nil
		}
		d.recordFindings()
	}
	if want.Start == nil {
		return nil
	}
	if _, err := d.Order(d.Cluster.Status.Primary, *want.Start, RequestTimeout); err != nil {
		d.Host.Failed("start a consistency check", err)
	}
	return nil
}

// recordFindings has the instances copy the findings from the cluster's status onto their volumes, where a finding
// survives the loss of that status. The result names the instances that have a finding, and whose request has failed.
func (d Driver) recordFindings() (unrecorded []string) {
	if d.Cluster.Status.Consistency == nil {
		return nil
	}
	orders := consistency.RecordOrders(d.consistencyInput())
	failures := make([]error, len(orders))
	d.Host.Concurrently(len(orders), func(i int) {
		_, failures[i] = d.send(orders[i].Name, orders[i].Request, RequestTimeout)
	})
	for i, err := range failures {
		if err != nil {
			d.Host.Failed("record the result of a consistency check on the volume of "+orders[i].Name, err)
		}
		hasFinding := orders[i].Request.Finding.Verdict != "" // other orders only clear or verify a volume's record
		if err != nil && hasFinding {
			unrecorded = append(unrecorded, orders[i].Name)
		}
	}
	return unrecorded
}
