package top

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
)

// Model is all that a frame shows, and what -o json prints. A number that is not known is absent.
type Model struct {
	Time      time.Time `json:"time"`
	Namespace string    `json:"namespace"`
	Name      string    `json:"name"`
	Phase     string    `json:"phase"` // the operator's
	// Health and Impact are the headline: what clients experience, as far as the plugin has seen it itself.
	Health   Health    `json:"health"`
	Impact   string    `json:"impact,omitempty"`
	Findings []Finding `json:"findings,omitempty"` // the worst first
	// StatusAgeSeconds is set if the resource could not be read lately. Phase, Epoch and the conditions are that old.
	StatusAgeSeconds *float64 `json:"statusAgeSeconds,omitempty"`
	// Warnings are the messages of the findings, and then those of the conditions.
	Warnings []string `json:"warnings,omitempty"`
	// OperatorProblem says why the operator's Lease cannot be read.
	OperatorProblem string `json:"operatorProblem,omitempty"`

	// Of a cluster.
	Epoch       int64         `json:"epoch,omitempty"`
	Follows     string        `json:"follows,omitempty"` // the source of a standby or a migration
	Primary     *Usage        `json:"primary,omitempty"` // absent unless a primary answers
	Instances   []Instance    `json:"instances,omitempty"`
	Clients     *Clients      `json:"clients,omitempty"` // of the instance whose load is shown, if it answers
	Load        *Load         `json:"load,omitempty"`
	Slow        []SlowCommand `json:"slow,omitempty"` // the newest first
	SlowProblem string        `json:"slowProblem,omitempty"`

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

// SlowCommand is an entry of an instance's slow log.
type SlowCommand struct {
	Time     time.Time     `json:"time"`
	Instance string        `json:"instance"`
	Seconds  float64       `json:"seconds"`
	Command  display.Name  `json:"command"`
	Client   display.Name  `json:"client"`
	Key      *display.Name `json:"key,omitempty"`     // the first
	Slowest  bool          `json:"slowest,omitempty"` // of the last 15 minutes
}

// Event is a line of the timeline.
type Event struct {
	id          string // a later event with the same one replaces it
	ofCondition bool   // it announces a change of a condition, whose reason it has
	instance    string // whose readiness it is about

	Time    time.Time `json:"time"`
	Warning bool      `json:"warning,omitempty"`
	Ended   bool      `json:"ended,omitempty"` // the cause of the warning is gone
	Reason  string    `json:"reason"`
	Message string    `json:"message"`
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
	m := &Model{Time: now, StatusAgeSeconds: age(o.readAt, now), Events: o.timeline(), EventsProblem: o.eventsProblem}
	if m.StatusAgeSeconds == nil {
		m.OperatorProblem = o.operator.problem
	}
	if o.set != nil {
		m.describeSet(o)
		return m
	}
	c := o.cluster
	m.Namespace, m.Name, m.Epoch = c.Namespace, c.Name, c.Status.Epoch
	if s := c.Status.Standby; s != nil && s.Phase == v1alpha1.StandbyFollowing {
		m.Follows = s.Source
	} else if b := c.Status.Bootstrap; b != nil && b.Phase == v1alpha1.BootstrapFollowing {
		m.Follows = b.From
	}
	m.Primary = usageOf(o.instances[o.primary(now)], now)
	m.Instances = describeInstances(o, now)
	shown := o.shownInstance(chosen, now)
	m.Clients, m.Load = describeClients(shown, o.instances[shown], now), describeLoad(o, shown, now)
	m.Slow, m.SlowProblem = describeSlow(o, now)
	m.conclude(c.Status.Phase, slices.Concat(o.diagnoseControl(operatorSeenAt(c), now), o.diagnose(m.Instances, now)), c.Status.Conditions)
	return m
}

// conclude sets the headline and the warnings.
func (m *Model) conclude(phase v1alpha1.Phase, findings []Finding, conditions []metav1.Condition) {
	m.Phase = string(phase)
	m.Health, m.Impact = judge(phase, findings)
	for _, finding := range findings {
		if slices.Contains(m.Findings, finding) { // of several shards
			continue
		}
		m.Findings = append(m.Findings, finding)
		if finding.Message != "" {
			m.Warnings = append(m.Warnings, finding.Message)
		}
	}
	m.Warnings = append(m.Warnings, conditionWarnings(conditions, m.Health)...)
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
		EventLoop: o.eventLoop(3),
	}
}

// timeline marks the warnings that have ended. It leaves out the operator's ordinary events about a failover that has a line of its
// own: they are written when the failover is over, and would look like the beginning of another.
func (o *observations) timeline() []Event {
	events := slices.DeleteFunc(slices.Clone(o.events), func(e Event) bool {
		isOrdinary := e.Reason == "PrimaryReplaced" || (e.Reason == "PrimaryChanged" && !e.Warning)
		return isOrdinary && slices.ContainsFunc(o.events, func(other Event) bool {
			return other.Reason == reasonFailover && other.Time.Sub(e.Time).Abs() < patience
		})
	})
	for i, e := range events {
		events[i].Ended = e.Warning && o.hasEnded(e)
	}
	return events
}

// hasEnded is false for an event about something that has happened, rather than about a state.
func (o *observations) hasEnded(e Event) bool {
	if e.Reason == reasonNotReady {
		m, exists := findMember(o.cluster.Status.Members, e.instance)
		return !exists || m.State == v1alpha1.MemberReady
	}
	var conditions []metav1.Condition
	if o.set != nil {
		conditions = o.set.Status.Conditions
	} else {
		conditions = o.cluster.Status.Conditions
	}
	return e.ofCondition && !slices.ContainsFunc(conditions, func(c metav1.Condition) bool { return c.Reason == e.Reason })
}

// warnsWhenFalse are the conditions that tell of trouble, the most urgent first. Ready only sums others up.
var warnsWhenFalse = []string{
	v1alpha1.ConditionPrimaryAvailable, v1alpha1.ConditionSlotsServed, v1alpha1.ConditionSlotsIntact, v1alpha1.ConditionQuorumSatisfied,
	v1alpha1.ConditionReplicasConsistent, v1alpha1.ConditionReplicationHealthy, v1alpha1.ConditionStandbyInSync,
	v1alpha1.ConditionLossBounded, v1alpha1.ConditionStorageReady, v1alpha1.ConditionBacklogSufficient, v1alpha1.ConditionBackupCurrent,
	v1alpha1.ConditionBackupVerified, v1alpha1.ConditionCanGrow, v1alpha1.ConditionMemoryBounded, v1alpha1.ConditionCertificateValid,
	v1alpha1.ConditionUsersReady, v1alpha1.ConditionConfigApplied, v1alpha1.ConditionDrainable,
}

// needPrimary are the conditions that any outage of the primary makes false.
var needPrimary = []string{
	v1alpha1.ConditionQuorumSatisfied, v1alpha1.ConditionReplicationHealthy, v1alpha1.ConditionLossBounded,
	v1alpha1.ConditionBacklogSufficient,
}

// conditionWarnings leaves out what follows from the findings, or only repeats them.
func conditionWarnings(conditions []metav1.Condition, health Health) (warnings []string) {
	isToldTwice := health == Failing && meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionStalled)
	add := func(kind string, status metav1.ConditionStatus) {
		for _, c := range conditions {
			if c.Type == kind && c.Status == status && (!isToldTwice || c.Reason != v1alpha1.ReasonPrimaryRefusesWrites) {
				warnings = append(warnings, c.Reason+": "+c.Message)
			}
		}
	}
	add(v1alpha1.ConditionStalled, metav1.ConditionTrue)
	for _, kind := range warnsWhenFalse {
		if health != Unavailable || !slices.Contains(needPrimary, kind) {
			add(kind, metav1.ConditionFalse)
		}
	}
	return slices.Compact(warnings)
}
