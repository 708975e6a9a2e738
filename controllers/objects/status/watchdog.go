package status

import (
	"context"
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// watchEvery is how often a Watchdog looks. Nearly all upkeep ends before the first look.
const watchEvery = time.Second

// Watchdog takes the phase Healthy away from a cluster whose primary holds writes back while a reconcile is busy. The report
// cannot do that in time: it follows the upkeep, and admission may take seconds for each request of the upkeep.
type Watchdog struct {
	Client client.Client
	Key    client.ObjectKey
	Views  func() map[string]decide.View
	Memory *Memory
}

// During watches for as long as work runs. The Watchdog shares no object with the reconcile, whose next write of the status
// therefore conflicts with a correction, and is decided anew.
func (d Watchdog) During(ctx context.Context, work func(context.Context) error) error {
	watched, stop := context.WithCancel(ctx)
	var corrected *v1alpha1.LockstepCluster
	var watching sync.WaitGroup
	watching.Go(func() {
		for corrected == nil {
			select {
			case <-watched.Done():
				return
			case <-time.After(watchEvery):
				corrected = d.correct(watched)
			}
		}
	})
	err := work(ctx)
	stop()
	watching.Wait()
	if corrected != nil {
		d.Memory.Saw(corrected)
	}
	return err
}

// correct returns the cluster as it has stored it; nil if it has stored nothing.
func (d Watchdog) correct(ctx context.Context) *v1alpha1.LockstepCluster {
	c := &v1alpha1.LockstepCluster{}
	if d.Client.Get(ctx, d.Key, c) != nil || c.Status.Phase != v1alpha1.PhaseHealthy {
		return nil
	}
	c.Status.Phase = phaseBy(d.Views()[c.Status.Primary].Status)
	if c.Status.Phase == v1alpha1.PhaseHealthy {
		return nil
	}
	if err := d.Client.Status().Update(ctx, c); err != nil {
		log.FromContext(ctx).V(1).Info("the phase could not be corrected ahead of the report", "error", err)
		return nil
	}
	return c
}

// phaseBy is the phase of a cluster that was Healthy, as far as its primary's status tells.
func phaseBy(primary *instance.Status) v1alpha1.Phase {
	switch {
	case primary == nil:
		return v1alpha1.PhaseHealthy
	case primary.Memory != nil && primary.Memory.WritesDelayed:
		return v1alpha1.PhaseUpdating
	case primary.Refusal != nil:
		return v1alpha1.PhaseUnavailable
	case primary.Pacing.HeldBack:
		return v1alpha1.PhaseDegraded
	}
	return v1alpha1.PhaseHealthy
}
