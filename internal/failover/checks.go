package failover

import (
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/internal/consistency"
)

// check stores what package consistency decides, and starts the check that is due. An exclusion and a repair take
// effect with the next decision, which reads them from the stored status.
func (d Driver) check() error {
	want := consistency.Decide(decide.ForChecks(d.Cluster, d.Obs, d.Decision.Step, d.Obs.At), d.Obs.At)
	d.ChecksDue = want.Wake
	if want.Store != nil {
		next := d.Cluster.DeepCopy()
		next.Status.Consistency = want.Store
		if err := d.stored(d.Host.Store(next)); err != nil {
			return err
		}
	}
	// An older CRD drops the field. Nobody would read the results, and each reconcile would start another check.
	if want.Start == nil || d.Cluster.Status.Consistency == nil {
		return nil
	}
	if _, err := d.Order(d.Cluster.Status.Primary, *want.Start, d.within(RequestTimeout)); err != nil {
		d.Host.Failed("start a consistency check", err)
	}
	return nil
}
