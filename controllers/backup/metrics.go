package backup

import (
	"cmp"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func gauge(name, help string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, []string{"namespace", "cluster"}, nil)
}

var (
	currentAsOf     = gauge("lockstep_operator_backup_current_timestamp_seconds", "Time before which every write can be restored; the cluster's creation until there is a backup.")
	lastWrite       = gauge("lockstep_operator_backup_last_write_timestamp_seconds", "Time of the last archived write.")
	firstRestorable = gauge("lockstep_operator_backup_first_restorable_timestamp_seconds", "Earliest time that can be restored.")
	lastBase        = gauge("lockstep_operator_backup_last_base_timestamp_seconds", "Time of the newest base backup.")
	lastVerified    = gauge("lockstep_operator_backup_last_verified_timestamp_seconds", "End of the last successful restore drill.")
	ranges          = gauge("lockstep_operator_backup_restorable_ranges", "Periods that can be restored; more than one means a gap.")
	standbyLag      = gauge("lockstep_operator_standby_lag_seconds", "How far a standby cluster is behind its source.")
)

// Metrics collects what a disaster would cost each cluster. What is not known has no series.
// The zero value is ready, and safe for concurrent use.
type Metrics struct {
	clusters sync.Map // of []prometheus.Metric by client.ObjectKey
}

// Describe implements prometheus.Collector.
func (*Metrics) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{currentAsOf, lastWrite, firstRestorable, lastBase, lastVerified, ranges, standbyLag} {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(to chan<- prometheus.Metric) {
	for _, series := range m.clusters.Range {
		for _, one := range series.([]prometheus.Metric) {
			to <- one
		}
	}
}

func (m *Metrics) observe(c *v1alpha1.LockstepCluster) {
	var series []prometheus.Metric
	add := func(d *prometheus.Desc, value int64) {
		series = append(series, prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(value), c.Namespace, c.Name))
	}
	addTime := func(d *prometheus.Desc, t *metav1.Time) {
		if t != nil {
			add(d, t.Unix())
		}
	}
	if b := c.Status.Backup; b != nil && suspended(c) == "" {
		addTime(currentAsOf, cmp.Or(b.CurrentAsOf, &c.CreationTimestamp)) // a backup that never worked must alert too
		addTime(lastWrite, b.LastWrite)
		addTime(lastBase, b.LastBase)
		addTime(lastVerified, b.LastVerified)
		add(ranges, int64(len(b.Ranges)))
		if len(b.Ranges) > 0 {
			addTime(firstRestorable, &b.Ranges[0].From)
		}
	}
	if s := c.Status.Standby; s != nil && s.Phase != v1alpha1.StandbyPromoted && s.LagSeconds != nil {
		add(standbyLag, *s.LagSeconds)
	}
	m.clusters.Store(client.ObjectKeyFromObject(c), series)
}
