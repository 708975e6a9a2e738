package top

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// Model is all that a frame shows, and what -o json prints. A number that is not known is absent.
type Model struct {
	Time      time.Time `json:"time"`
	Namespace string    `json:"namespace"`
	Name      string    `json:"name"`
	Phase     string    `json:"phase"`
	// StatusAgeSeconds is set if the resource could not be read lately. Phase, Epoch and Warnings are that old.
	StatusAgeSeconds *float64 `json:"statusAgeSeconds,omitempty"`
	Warnings         []string `json:"warnings,omitempty"`

	// Of a cluster.
	Epoch       int64      `json:"epoch,omitempty"`
	Follows     string     `json:"follows,omitempty"` // the source of a standby or a migration
	Primary     *Usage     `json:"primary,omitempty"` // absent unless a primary answers
	Instances   []Instance `json:"instances,omitempty"`
	Load        *Load      `json:"load,omitempty"`
	Slow        []Slow     `json:"slow,omitempty"` // the newest first
	SlowProblem string     `json:"slowProblem,omitempty"`

	// Of a set.
	IsSet  bool    `json:"isSet,omitempty"`
	Shards []Shard `json:"shards,omitempty"`

	Events        []Event `json:"events,omitempty"` // the oldest first
	EventsProblem string  `json:"eventsProblem,omitempty"`
}

// Usage is how busy and how full an instance is.
type Usage struct {
	UsedBytes         *int64   `json:"usedBytes,omitempty"`
	MaxBytes          int64    `json:"maxBytes,omitempty"` // absent: there is no limit
	CommandsPerSecond *float64 `json:"commandsPerSecond,omitempty"`
	EventLoop         *float64 `json:"eventLoop,omitempty"` // its share of one core, with system calls
}

// Slow is an entry of an instance's slow log.
type Slow struct {
	Time     time.Time    `json:"time"`
	Instance string       `json:"instance"`
	Seconds  float64      `json:"seconds"`
	Command  display.Name `json:"command"`
	Client   display.Name `json:"client"`
}

// Event is a line of the timeline.
type Event struct {
	id      string    // a later event with the same one replaces it
	Time    time.Time `json:"time"`
	Warning bool      `json:"warning,omitempty"`
	Reason  string    `json:"reason"`
	Message string    `json:"message"`
}

// Shard is a row of a set's overview.
type Shard struct {
	Name      string `json:"name"`
	Phase     string `json:"phase"`
	Primary   string `json:"primary,omitempty"`
	Ready     int32  `json:"ready"`
	Instances int32  `json:"instances"`
	Keys      *int64 `json:"keys,omitempty"`
	Usage
	Slots int    `json:"slots"`
	Move  string `json:"move,omitempty"`
}

// age is nil for what counts as the present.
func age(at, now time.Time) *float64 {
	if now.Sub(at) <= staleAfter {
		return nil
	}
	return new(now.Sub(at).Seconds())
}

// buildModel shares nothing with the observations that a collector changes later.
func buildModel(o *observations, chosen string, now time.Time) *Model {
	m := &Model{Time: now, StatusAgeSeconds: age(o.readAt, now), Events: timeline(o.events), EventsProblem: o.eventsProblem}
	if m.StatusAgeSeconds != nil {
		m.Warnings = []string{"API server: " + cmp.Or(o.apiProblem, errSilent.Error())}
	}
	if o.set != nil {
		m.describeSet(o)
		return m
	}
	c := o.cluster
	m.Namespace, m.Name, m.Phase, m.Epoch = c.Namespace, c.Name, string(c.Status.Phase), c.Status.Epoch
	m.Warnings = slices.Concat(m.Warnings, operatorWarning(c, o.readAt), conditionWarnings(c.Status.Conditions))
	if s := c.Status.Standby; s != nil && s.Phase == v1alpha1.StandbyFollowing {
		m.Follows = s.Source
	} else if b := c.Status.Bootstrap; b != nil && b.Phase == v1alpha1.BootstrapFollowing {
		m.Follows = b.From
	}
	m.Primary = usageOf(o.instances[o.primary(now)], now)
	m.Instances = describeInstances(o, now)
	m.Load = describeLoad(o, o.shownInstance(chosen, now), now)
	m.Slow, m.SlowProblem = describeSlow(o)
	return m
}

func usageOf(o *instanceObservations, now time.Time) *Usage {
	r := o.latest()
	if !r.fresh(now) {
		return nil
	}
	used := r.info.number("used_memory")
	if used != nil {
		*used -= r.info.orZero("mem_not_counted_for_evict")
	}
	return &Usage{
		UsedBytes: used, MaxBytes: r.info.orZero("maxmemory"), CommandsPerSecond: o.rate(3, "total_commands_processed"),
		EventLoop: o.rate(3, "used_cpu_sys_main_thread", "used_cpu_user_main_thread"),
	}
}

// timeline leaves out the operator's ordinary event about a failover that has a line of its own.
func timeline(events []Event) []Event {
	return slices.DeleteFunc(slices.Clone(events), func(e Event) bool {
		return e.Reason == "PrimaryChanged" && !e.Warning && slices.ContainsFunc(events, func(other Event) bool {
			return other.Reason == reasonFailover && other.Time.Sub(e.Time).Abs() < patience
		})
	})
}

func operatorWarning(c *v1alpha1.LockstepCluster, readAt time.Time) []string {
	if seen := c.Status.OperatorSeenAt; seen != nil && readAt.Sub(seen.Time) > v1alpha1.OperatorGoneAfter {
		return []string{fmt.Sprintf("the operator was last seen %s ago, so nothing fails over", display.Duration(readAt.Sub(seen.Time)))}
	}
	return nil
}

// warnsWhenFalse are the conditions that tell of trouble, the most urgent first. Ready only sums others up.
var warnsWhenFalse = []string{
	v1alpha1.ConditionPrimaryAvailable, v1alpha1.ConditionSlotsServed, v1alpha1.ConditionSlotsIntact, v1alpha1.ConditionQuorumSatisfied,
	v1alpha1.ConditionReplicasConsistent, v1alpha1.ConditionReplicationHealthy, v1alpha1.ConditionStandbyInSync,
	v1alpha1.ConditionLossBounded, v1alpha1.ConditionStorageReady, v1alpha1.ConditionBacklogSufficient, v1alpha1.ConditionBackupCurrent,
	v1alpha1.ConditionBackupVerified, v1alpha1.ConditionCanGrow, v1alpha1.ConditionMemoryBounded, v1alpha1.ConditionCertificateValid,
	v1alpha1.ConditionUsersReady, v1alpha1.ConditionConfigApplied,
}

func conditionWarnings(conditions []metav1.Condition) (warnings []string) {
	add := func(kind string, status metav1.ConditionStatus) {
		for _, c := range conditions {
			if c.Type == kind && c.Status == status {
				warnings = append(warnings, c.Reason+": "+c.Message)
			}
		}
	}
	add(v1alpha1.ConditionStalled, metav1.ConditionTrue)
	for _, kind := range warnsWhenFalse {
		add(kind, metav1.ConditionFalse)
	}
	return slices.Compact(warnings)
}

func (m *Model) describeSet(o *observations) {
	set := o.set
	m.IsSet, m.Namespace, m.Name, m.Phase = true, set.Namespace, set.Name, string(set.Status.Phase)
	if len(o.shards) > 0 {
		m.Warnings = append(m.Warnings, operatorWarning(&o.shards[0], o.readAt)...)
	}
	m.Warnings = append(m.Warnings, conditionWarnings(set.Status.Conditions)...)
	for _, s := range set.Status.Shards {
		row := Shard{Name: s.Name, Phase: "Missing", Move: describeMove(set.Status.Move, s.Name)}
		if owned, err := slots.ParseSet(s.Slots); err == nil {
			row.Slots = owned.Len()
		}
		if u := s.Usage; u != nil {
			row.Keys, row.UsedBytes, row.MaxBytes = &u.Keys, &u.UsedBytes, u.MaxBytes
		}
		if c := o.shard(s.Name); c != nil {
			row.Phase, row.Primary = string(c.Status.Phase), c.Status.Primary
			row.Ready, row.Instances = c.Status.ReadyInstances, c.Spec.Instances
		}
		m.Shards = append(m.Shards, row)
	}
}

// shard is nil if its cluster does not exist.
func (o *observations) shard(name string) *v1alpha1.LockstepCluster {
	if i := slices.IndexFunc(o.shards, func(c v1alpha1.LockstepCluster) bool { return c.Name == name }); i >= 0 {
		return &o.shards[i]
	}
	return nil
}

func describeMove(move *v1alpha1.SlotMove, shard string) string {
	switch {
	case move == nil:
	case move.From == shard && move.TotalKeys > 0:
		return fmt.Sprintf("to %s, %s", move.To, display.Percent(min(1, float64(move.SentKeys)/float64(move.TotalKeys))))
	case move.From == shard:
		return "to " + move.To
	case move.To == shard:
		return "from " + move.From
	}
	return ""
}
