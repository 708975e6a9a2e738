package top

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
)

// Health is the first word of the headline: one of the constants, or else the operator's phase.
type Health string

// What the plugin can find out itself.
const (
	Unavailable Health = "Unavailable" // no instance takes writes
	Failing     Health = "Failing"     // clients get errors
	Slow        Health = "Slow"        // clients wait
	Degraded    Health = "Degraded"    // clients are served, but the next failure may be an outage
	Unconfirmed Health = "Unconfirmed" // the plugin cannot see whether clients are served
)

// worstFirst orders the findings. One without a Health comes last.
var worstFirst = []Health{Unavailable, Failing, Slow, Degraded, Unconfirmed, ""}

// Finding is a cause of trouble that the plugin has seen itself.
type Finding struct {
	// Cause is a name for programs, which docs/reference/diagnostics.md#the-headline-of-top-and-status lists.
	Cause  string `json:"cause"`
	Health Health `json:"health,omitempty"`
	// Impact is a few words for the headline, and Message is whole sentences that begin with their subject.
	Impact  string `json:"impact,omitempty"`
	Message string `json:"message,omitempty"`
}

// pending is the finding of the first moments, when a question has been neither answered nor waited for.
var pending = Finding{Cause: "Pending", Health: Unconfirmed, Impact: "checking"}

// claimsHealth reports whether a phase says that all is well.
func claimsHealth(phase v1alpha1.Phase) bool {
	return phase == v1alpha1.PhaseHealthy || phase == v1alpha1.PhaseFollowing || phase == v1alpha1.PhaseStandby
}

// judge sorts the findings, and returns the headline. The operator's phase stands if nothing contradicts it, or if it already says
// more than that the cluster is degraded or unconfirmed.
func judge(phase v1alpha1.Phase, findings []Finding) (_ Health, impact string) {
	slices.SortStableFunc(findings, func(a, b Finding) int {
		return cmp.Compare(slices.Index(worstFirst, a.Health), slices.Index(worstFirst, b.Health))
	})
	if len(findings) == 0 || findings[0].Health == "" {
		return Health(phase), ""
	}
	worst := findings[0]
	if mild := worst.Health == Degraded || worst.Health == Unconfirmed; mild && !claimsHealth(phase) {
		return Health(phase), worst.Impact
	}
	return worst.Health, worst.Impact
}

// diagnose finds what troubles the clients of a cluster. It names causes, and leaves out their consequences: without a primary the
// replicas are disconnected too, and under a CPU limit every command is slow.
func (o *observations) diagnose(rows []Instance, now time.Time) []Finding {
	switch o.cluster.Status.Phase {
	case v1alpha1.PhaseHibernated, v1alpha1.PhaseDeleting, v1alpha1.PhaseCreating, v1alpha1.PhaseRestoring:
		return nil // no primary is expected
	default:
	}
	primary := o.primary(now)
	if outage, found := o.diagnoseOutage(primary, now); found {
		return []Finding{outage}
	}
	findings := slices.Concat(o.diagnoseService(primary, now), o.diagnoseReplicas(primary, rows, now))
	if len(o.instances[primary].readings) < 2 { // errors and waits show only as rates
		findings = append(findings, pending)
	}
	return findings
}

// diagnoseReplicas finds the trouble of replicas that the status calls ready.
func (o *observations) diagnoseReplicas(primary string, rows []Instance, now time.Time) (findings []Finding) {
	for _, row := range rows {
		if row.Name == primary || row.State != string(v1alpha1.MemberReady) {
			continue
		}
		finding, found := o.diagnoseScript(row.Name, now)
		if !found {
			finding, found = o.diagnoseConnections(row.Name, now)
		}
		switch {
		case found:
			finding.Health, finding.Impact = Degraded, "a replica refuses clients"
		case row.Role == roleAway:
			finding = Finding{"ReplicaAway", Degraded, "a replica is away",
				fmt.Sprintf("%s does not acknowledge the primary's writes, although the status calls it ready.", row.Name)}
		default:
			findings = append(findings, o.diagnoseReplicaErrors(row.Name, now)...)
			continue
		}
		findings = append(findings, finding)
	}
	return findings
}

// diagnoseReplicaErrors finds the errors of a replica's clients, such as writers that have stayed with a former primary. A replica's
// memory is full only because its primary's is.
func (o *observations) diagnoseReplicaErrors(name string, now time.Time) []Finding {
	clients := describeClients(name, o.instances[name], now)
	if clients == nil {
		return nil
	}
	return slices.DeleteFunc(o.diagnoseErrors(clients, false, now), func(f Finding) bool { return f.Cause == "MemoryFull" })
}

// diagnoseControl finds out whether the status can be trusted, and whether anybody would fail over. seenAt is status.operatorSeenAt.
func (o *observations) diagnoseControl(seenAt time.Time, now time.Time) []Finding {
	if old := age(o.readAt, now); old != nil {
		return []Finding{{"NoAPIServer", Unconfirmed, "the status is " + display.Duration(seconds(*old)) + " old",
			"API server: " + cmp.Or(o.apiProblem, errSilent.Error())}}
	}
	gone := func(evidence string) []Finding {
		where := "its pods"
		if namespace, _, found := strings.Cut(o.operator.lease, "/"); found {
			where = "kubectl get pods -n " + namespace
		}
		return []Finding{{"NoOperator", Degraded, "no operator",
			fmt.Sprintf("The operator %s, so nothing fails over, and the status is out of date. Check %s.", evidence, where)}}
	}
	silence, known := o.operator.silence()
	switch readable := o.operator.lease != "" && o.operator.problem == ""; {
	case readable && !known:
		return []Finding{pending}
	case readable && silence >= operatorGoneAfter:
		return gone("has not renewed its Lease for " + display.Duration(silence))
	case !seenAt.IsZero() && o.readAt.Sub(seenAt) > v1alpha1.OperatorGoneAfter:
		return gone("last looked at this cluster " + display.Duration(o.readAt.Sub(seenAt)) + " ago")
	case !o.specUnseenSince.IsZero() && now.Sub(o.specUnseenSince) >= staleAfter:
		return []Finding{{Cause: "StaleStatus", Health: Unconfirmed, Impact: "the status is out of date",
			Message: "The status is older than the last change of the spec. If that lasts, check that the operator is running."}}
	}
	return nil
}

// operatorSeenAt is zero if the status does not say.
func operatorSeenAt(c *v1alpha1.LockstepCluster) time.Time {
	if c.Status.OperatorSeenAt == nil {
		return time.Time{}
	}
	return c.Status.OperatorSeenAt.Time
}
