package top

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
)

// reactionTime is longer than the operator takes to notice a lost primary, with the default detection timeout.
const reactionTime = 5 * time.Second

// servesClients reports whether a reading is that of a primary in order. A pause is no outage: its writers show as waiting.
func (r reading) servesClients(now time.Time) bool {
	writes := instance.WriteVerdict(r.info["lockstep_writes"])
	return r.leads(now) && (writes == instance.WritesAllowed || writes == instance.WritesOrigin || writes == instance.WritesPaused)
}

// diagnoseOutage says why the primary is not seen to serve clients. found is false if it is.
func (o *observations) diagnoseOutage(primary string, now time.Time) (_ Finding, found bool) {
	own := o.instances[primary]
	r := own.latest()
	if script, runs := o.diagnoseScript(primary, now); runs {
		return script, true
	}
	silence, _ := o.silenceOfPrimary(now)
	switch {
	case r.servesClients(now):
		return Finding{}, false
	case r.leads(now) && r.info["lockstep_writes"] == string(instance.WritesLeaseExpired):
		return o.noPrimary("the lease of "+primary+" has expired, as neither most replicas nor the operator confirm it", now), true
	case r.leads(now):
		return o.noPrimary(primary+" has been fenced, and no successor is promoted", now), true
	case r.fresh(now):
		return o.noPrimary(fmt.Sprintf("%s should be the primary, but its role is %q", primary, r.info["lockstep_role"]), now), true
	case own == nil:
		return o.noPrimary("there is no primary", now), true
	case own.full:
		return o.diagnoseConnections(primary, now)
	case own.shutOut && silence >= staleAfter: // an instance that has restarted may admit nobody until the operator tells it whom
		return o.noPrimary(fmt.Sprintf("the replicas have lost %s, which refuses the plugin (%s)", primary, own.problem), now), true
	case own.shutOut:
		return Finding{"NoAccess", Unconfirmed, "cannot ask the primary",
			fmt.Sprintf("The plugin cannot ask %s how its clients fare: %s.", primary, own.problem)}, true
	case own.problem == "" && r.info == nil && !own.isSilent(now):
		return pending, true
	case age(o.readAt, now) != nil: // the tunnels pass through the API server, which has a finding of its own
		return Finding{Cause: "NoAPIServer", Health: Unconfirmed, Impact: "no API server"}, true
	}
	return o.diagnoseSilence(primary, now), true
}

// diagnoseSilence asks the replicas about a primary that does not answer, because the fault may be the tunnel's.
func (o *observations) diagnoseSilence(primary string, now time.Time) Finding {
	problem := cmp.Or(o.instances[primary].problem, errSilent.Error())
	isBusy := func(c metav1.Condition) bool { return c.Reason == v1alpha1.ReasonPrimaryBusy }
	switch silence, witnessed := o.silenceOfPrimary(now); {
	case slices.ContainsFunc(o.cluster.Status.Conditions, isBusy):
		return Finding{"LongCommand", Unavailable, "blocked by a command",
			primary + " answers nobody, because one command is still running. Its client shows here when the command ends, " +
				"or when a script has run for busy-reply-threshold."}
	case !witnessed:
		return Finding{"NoAnswer", Unavailable, "the primary does not answer",
			fmt.Sprintf("%s, the primary, cannot be reached through the API server (%s), and no replica confirms that it runs.",
				primary, problem)}
	case silence < staleAfter:
		return Finding{"NoAccess", Unconfirmed, "cannot ask the primary",
			fmt.Sprintf("The plugin cannot reach %s (%s), but the replicas still hear from it.", primary, problem)}
	}
	return o.noPrimary(primary+", the primary, answers neither the plugin nor its replicas", now)
}

// silenceOfPrimary is how long ago any replica has last heard from its primary. A replica whose link is down has lost the primary,
// however short that is ago. witnessed is false if no replica answers.
func (o *observations) silenceOfPrimary(now time.Time) (least time.Duration, witnessed bool) {
	for _, own := range o.instances {
		r := own.latest()
		if !r.fresh(now) || r.info["master_link_status"] == "" {
			continue
		}
		silence := time.Duration(r.info.orZero("master_last_io_seconds_ago")) * time.Second
		if r.info["master_link_status"] != "up" {
			silence = max(time.Duration(r.info.orZero("master_link_down_since_seconds"))*time.Second, staleAfter)
		}
		if !witnessed || silence < least {
			least, witnessed = silence, true
		}
	}
	return least, witnessed
}

func (o *observations) noPrimary(why string, now time.Time) Finding {
	finding := Finding{"NoPrimary", Unavailable, "no writes", "No instance accepts writes: " + why + "."}
	lasted := o.outageLength(now)
	if lasted > staleAfter {
		finding.Impact += " for " + display.Duration(lasted)
	}
	if lasted >= reactionTime && claimsHealth(o.cluster.Status.Phase) {
		finding.Message += " The operator has not reacted."
	}
	return finding
}

// outageLength is a lower bound if the outage began before the plugin looked.
func (o *observations) outageLength(now time.Time) time.Duration {
	if !o.servedAt.IsZero() {
		return now.Sub(o.servedAt)
	}
	lasted, _ := o.silenceOfPrimary(now)
	if own := o.instances[o.cluster.Status.Primary]; own != nil && own.latest().info["lockstep_role"] == string(instance.RoleUnassigned) {
		return max(lasted, time.Duration(own.latest().info.orZero("uptime_in_seconds"))*time.Second)
	}
	return lasted
}

// diagnoseScript names the script because of which an instance answers BUSY.
func (o *observations) diagnoseScript(name string, now time.Time) (_ Finding, found bool) {
	script := o.instances[name].runningScript(now)
	if script == nil {
		return Finding{}, false
	}
	what := "a script"
	if script.command != "" {
		what = fmt.Sprintf("a script that has run for %s: %s", display.Duration(script.took), o.spellCommand(script.slowEntry))
	}
	return Finding{"LongScript", Unavailable, "blocked by a script", fmt.Sprintf(
		"%s answers BUSY to all clients, because of %s. Unless the script has written, this ends it: %s",
		name, what, o.cliCommand(name, script.killCommand))}, true
}

// spellCommand is as in "EVAL on orders from deploy/reports".
func (o *observations) spellCommand(e slowEntry) string {
	text := display.Name(e.command).String()
	if e.key != nil {
		text += " on key " + display.Name(*e.key).String()
	}
	return text + " from " + display.Name(e.client.label(cmp.Or(e.workload, o.workloads[e.client.host].name))).String()
}

// cliCommand is the command line that sends a command to an instance.
func (o *observations) cliCommand(name, command string) string {
	line := fmt.Sprintf("kubectl lockstep cli %s -n %s", o.cluster.Name, o.cluster.Namespace)
	if name != o.cluster.Status.Primary {
		line += " --instance " + name
	}
	return line + " -- " + command
}
