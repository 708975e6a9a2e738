package controllers

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/backup"
	"github.com/lockstep-db/lockstep/controllers/sets"
)

// Metrics are the operator's counters. Those about a cluster carry its namespace and name.
type Metrics struct {
	failovers  *prometheus.CounterVec
	duration   *prometheus.HistogramVec
	lost       *prometheus.CounterVec
	unbounded  *prometheus.CounterVec
	copies     *prometheus.CounterVec
	differed   *prometheus.CounterVec
	refused    *prometheus.CounterVec
	epoch      *prometheus.GaugeVec
	ready      *prometheus.GaugeVec
	node       *prometheus.GaugeVec
	lag        prometheus.Histogram
	conditions *conditionMetrics
	backups    *backup.Metrics
	sets       *sets.Metrics
}

// conditionMetrics has one series for each condition of each cluster. With a GaugeVec, a scrape could come between
// the deletion of the old reason and the creation of the new one, and restart an alert's timer.
type conditionMetrics struct {
	latest sync.Map // types.NamespacedName -> []metav1.Condition, which is never changed
}

var conditionDesc = prometheus.NewDesc("lockstep_operator_cluster_condition", "1 for the current status and reason of each condition.",
	[]string{"namespace", "cluster", "condition", "status", "reason"}, nil)

// Describe implements prometheus.Collector.
func (m *conditionMetrics) Describe(out chan<- *prometheus.Desc) { out <- conditionDesc }

// Collect implements prometheus.Collector.
func (m *conditionMetrics) Collect(out chan<- prometheus.Metric) {
	for key, conditions := range m.latest.Range {
		cluster := key.(types.NamespacedName)
		for _, c := range conditions.([]metav1.Condition) {
			out <- prometheus.MustNewConstMetric(conditionDesc, prometheus.GaugeValue, 1, cluster.Namespace, cluster.Name, c.Type, string(c.Status), c.Reason)
		}
	}
}

// NewMetrics registers the metrics.
func NewMetrics(registry prometheus.Registerer) *Metrics {
	labels := []string{"namespace", "cluster"}
	m := &Metrics{
		backups:    &backup.Metrics{},
		sets:       sets.NewMetrics(),
		conditions: &conditionMetrics{},
		failovers: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "lockstep_operator_failovers_total",
			Help: "Completed changes of primary, planned ones included, by reason.",
		}, append([]string{"reason"}, labels...)),
		duration: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "lockstep_operator_failover_duration_seconds",
			Help:    "Time from a suspected failure or a planned change until the new primary accepts writes and is routed to.",
			Buckets: []float64{.025, .05, .1, .25, .5, 1, 2, 3, 5, 10, 30, 60},
		}, labels),
		lost: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "lockstep_operator_failover_lost_bytes_total",
			Help: "Bytes of the replication stream that are known to have been lost by changes of primary.",
		}, labels),
		unbounded: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "lockstep_operator_failover_unknown_loss_total",
			Help: "Changes of primary of which it is not known what was lost.",
		}, labels),
		copies: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "lockstep_operator_full_resyncs_total",
			Help: "Orders to follow a primary for which the replica needs a full resync.",
		}, labels),
		differed: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "lockstep_operator_data_differences_total",
			Help: "Times that consistency checks have confirmed that instances hold different data.",
		}, labels),
		refused: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "lockstep_operator_refused_status_writes_total",
			Help: "Statuses that the API server refused as invalid. The operator continues, and stores only its decisions.",
		}, labels),
		epoch: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "lockstep_operator_cluster_epoch",
			Help: "The cluster's epoch.",
		}, labels),
		ready: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "lockstep_operator_cluster_ready_instances",
			Help: "Instances that serve their role.",
		}, labels),
		node: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "lockstep_operator_node_info",
			Help: "1 for the node on which this operator pod runs. The installation is the namespace of the leader's lock.",
		}, []string{"installation", "node"}),
		lag: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "lockstep_operator_timer_lag_seconds",
			Help:    "How late a timer of this operator fires, sampled four times a second. It grows when the operator is short of CPU.",
			Buckets: []float64{.005, .025, .1, .25, 1, 5},
		}),
	}
	registry.MustRegister(m.lag, m.node)
	registry.MustRegister(m.failovers, m.duration, m.lost, m.unbounded, m.copies, m.differed, m.refused, m.epoch, m.ready, m.conditions, m.backups, m.sets)
	return m
}

// RunsOn publishes the node of this operator, so that an alert can tell when all replicas share one. An empty node is left out.
func (m *Metrics) RunsOn(installation, node string) {
	if node != "" {
		m.node.WithLabelValues(installation, node).Set(1)
	}
}

func (m *Metrics) failover(c types.NamespacedName, r *v1alpha1.FailoverReport) {
	m.failovers.WithLabelValues(string(r.Reason), c.Namespace, c.Name).Inc()
	m.duration.WithLabelValues(c.Namespace, c.Name).Observe(r.CompletedAt.Sub(r.StartedAt.Time).Seconds())
	switch {
	case r.AcknowledgedWritesKept: // people alert on both counters
	case r.BytesLost != nil:
		m.lost.WithLabelValues(c.Namespace, c.Name).Add(float64(*r.BytesLost))
	case r.From != "":
		m.unbounded.WithLabelValues(c.Namespace, c.Name).Inc()
	}
}

// corrected adds the further loss that a returning primary has revealed. A counter
// cannot go down if the first report was too high.
func (m *Metrics) corrected(c types.NamespacedName, before, after *v1alpha1.FailoverReport) {
	if before == nil || after == nil || before.Epoch != after.Epoch || after.BytesLost == nil || after.AcknowledgedWritesKept {
		return
	}
	more := *after.BytesLost
	if before.BytesLost != nil {
		more -= *before.BytesLost
	}
	if more > 0 {
		m.lost.WithLabelValues(c.Namespace, c.Name).Add(float64(more))
	}
}

func (m *Metrics) timerLag(lag time.Duration) { m.lag.Observe(lag.Seconds()) }

func (m *Metrics) fullCopy(c types.NamespacedName) {
	m.copies.WithLabelValues(c.Namespace, c.Name).Inc()
}

func (m *Metrics) difference(c types.NamespacedName) {
	m.differed.WithLabelValues(c.Namespace, c.Name).Inc()
}

func (m *Metrics) refusedStatus(c types.NamespacedName) {
	m.refused.WithLabelValues(c.Namespace, c.Name).Inc()
}

// begin has the counters that people alert on begin at 0: Prometheus sees no increase in the first
// sample of a series, so it would miss a cluster's first loss. An operator that stands by needs them
// too, because it may fail over the moment it takes the lock.
func (m *Metrics) begin(c types.NamespacedName) {
	for _, counter := range []*prometheus.CounterVec{m.lost, m.unbounded, m.copies, m.differed, m.refused} {
		counter.WithLabelValues(c.Namespace, c.Name)
	}
}

// cluster sets the gauges.
func (m *Metrics) cluster(c types.NamespacedName, epoch int64, ready int32) {
	m.epoch.WithLabelValues(c.Namespace, c.Name).Set(float64(epoch))
	m.ready.WithLabelValues(c.Namespace, c.Name).Set(float64(ready))
}

// leave drops the gauges of a cluster that another installation looks after.
func (m *Metrics) leave(c types.NamespacedName) {
	m.conditions.latest.Delete(c)
	m.epoch.DeleteLabelValues(c.Namespace, c.Name)
	m.ready.DeleteLabelValues(c.Namespace, c.Name)
}

// resign drops all gauges. Only the leader sets them, so those of a former one would contradict its successor's.
func (m *Metrics) resign() {
	m.conditions.latest.Clear()
	m.sets.Resign()
	m.epoch.Reset()
	m.ready.Reset()
}

// forget drops a cluster that is gone.
func (m *Metrics) forget(c types.NamespacedName) {
	m.conditions.latest.Delete(c)
	of := prometheus.Labels{"namespace": c.Namespace, "cluster": c.Name}
	for _, vec := range []interface {
		DeletePartialMatch(prometheus.Labels) int
	}{m.failovers, m.duration, m.lost, m.unbounded, m.copies, m.differed, m.refused, m.epoch, m.ready} {
		vec.DeletePartialMatch(of)
	}
}
