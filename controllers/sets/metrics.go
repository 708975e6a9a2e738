package sets

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
)

func gauge(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, append([]string{"namespace"}, labels...), nil)
}

var (
	conditionGauge = gauge("lockstep_operator_shard_set_condition", "1 for the current status and reason of each condition of a set.",
		"set", "condition", "status", "reason")
	slotsGauge  = gauge("lockstep_operator_shard_set_slots", "Slots that a shard owns.", "set", "cluster")
	shardsGauge = gauge("lockstep_operator_shard_set_shards", "Shards of a set: desired, current (with slots) and ready.", "set", "state")
	phaseGauge  = gauge("lockstep_operator_shard_set_move_phase_timestamp_seconds", "When the open move entered its phase.", "set", "phase")
	keysGauge   = gauge("lockstep_operator_shard_set_move_keys", "Keys of the open move: sent and total.", "set", "state")
)

// Metrics collects the metrics of all sets. It is safe for concurrent use.
type Metrics struct {
	moves *prometheus.CounterVec
	sets  sync.Map // of *v1alpha1.LockstepShardSet, which is never changed, by client.ObjectKey
}

// NewMetrics returns a collector to register.
func NewMetrics() *Metrics {
	return &Metrics{moves: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "lockstep_operator_shard_set_moves_total",
		Help: "Moves of slots that have ended, as Done or Undone.",
	}, []string{"namespace", "set", "result"})}
}

// Describe implements prometheus.Collector.
func (m *Metrics) Describe(to chan<- *prometheus.Desc) {
	m.moves.Describe(to)
	for _, d := range []*prometheus.Desc{conditionGauge, slotsGauge, shardsGauge, phaseGauge, keysGauge} {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(to chan<- prometheus.Metric) {
	m.moves.Collect(to)
	for _, set := range m.sets.Range {
		collect(set.(*v1alpha1.LockstepShardSet), to)
	}
}

func collect(set *v1alpha1.LockstepShardSet, to chan<- prometheus.Metric) {
	add := func(d *prometheus.Desc, value int64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(value), append([]string{set.Namespace, set.Name}, labels...)...)
	}
	for _, c := range set.Status.Conditions {
		add(conditionGauge, 1, c.Type, string(c.Status), c.Reason)
	}
	for _, s := range set.Status.Shards {
		if owned, err := slots.ParseSet(s.Slots); err == nil {
			add(slotsGauge, int64(owned.Len()), s.Name)
		}
	}
	add(shardsGauge, int64(set.Spec.Shards), "desired")
	add(shardsGauge, int64(set.Status.CurrentShards), "current")
	add(shardsGauge, int64(set.Status.ReadyShards), "ready")
	if move := set.Status.Move; move != nil {
		add(phaseGauge, move.Since.Unix(), move.Phase)
		add(keysGauge, move.SentKeys, "sent")
		add(keysGauge, move.TotalKeys, "total")
	}
}

// Resign drops all gauges: those of a former leader would contradict its successor's.
func (m *Metrics) Resign() { m.sets.Clear() }

func (m *Metrics) observe(set *v1alpha1.LockstepShardSet) {
	m.sets.Store(client.ObjectKeyFromObject(set), set)
	// Prometheus sees no increase in the first sample of a series.
	m.ended(set, shardset.Done)
	m.ended(set, shardset.Undone)
}

func (m *Metrics) ended(set *v1alpha1.LockstepShardSet, as shardset.Phase) prometheus.Counter {
	return m.moves.WithLabelValues(set.Namespace, set.Name, string(as))
}

func (m *Metrics) forget(set client.ObjectKey) {
	m.sets.Delete(set)
	m.moves.DeletePartialMatch(prometheus.Labels{"namespace": set.Namespace, "set": set.Name})
}
