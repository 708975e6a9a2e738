package failover

import (
	"time"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/internal/consistency"
)

// droppedRetry is how long checks rest after the API server has dropped a part of their status. Only an update of the
// CRD helps then, and no event tells of that.
const droppedRetry = time.Minute

func (d Driver) forChecks() consistency.Cluster {
	return decide.ForChecks(d.Cluster, d.Obs, d.Decision.Step, d.Obs.At)
}

// check stores what package consistency decides, and starts the check that is due. An exclusion and a repair take
// effect with the next decision, which reads them from the stored status.
func (d Driver) check() error {
	if d.Obs.At.Before(d.Memory.checksRestUntil) {
		d.ChecksDue = d.Memory.checksRestUntil
		return nil
	}
	want := consistency.Decide(d.forChecks(), d.Obs.At)
	d.ChecksDue = want.Wake
	if want.Store != nil {
		next := d.Cluster.DeepCopy()
		next.Status.Consistency = want.Store.DeepCopy()
		if err := d.store(next); err != nil {
			return err
		}
		if !equality.Semantic.DeepEqual(d.Cluster.Status.Consistency, want.Store) {
			// An older CRD has dropped a field. Each reconcile would store it again, and start another check.
			d.Memory.checksRestUntil = d.Obs.At.Add(droppedRetry)
			d.ChecksDue = d.Memory.checksRestUntil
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

// recordFindings writes onto the volumes what the stored status says of their data. It returns the instances that
// may not know of a finding yet.
func (d Driver) recordFindings() (untold []string) {
	if d.Cluster.Status.Consistency == nil {
		return nil
	}
	orders := consistency.RecordOrders(d.forChecks())
	failures := make([]error, len(orders))
	d.Host.Concurrently(len(orders), func(i int) {
		_, failures[i] = d.Host.Ask(orders[i].Name, orders[i].Request, RequestTimeout)
	})
	for i, err := range failures {
		if err != nil {
			d.Host.Failed("record the result of a consistency check on the volume of "+orders[i].Name, err)
		}
		if err != nil && orders[i].Request.Finding.Verdict != "" {
			untold = append(untold, orders[i].Name)
		}
	}
	return untold
}
