package consistency

import (
	"fmt"
	"time"
)

// Action is something that only a person may do about an instance's data.
type Action string

// The values of ActionResync and ActionSwitchover are verbs of the kubectl plugin.
const (
	ActionResync      Action = "resync"       // give the instance a new volume, which discards the instance's data
	ActionSwitchover  Action = "switchover"   // name the instance as the primary, which declares the instance's data right
	ActionLowerQuorum Action = "lower-quorum" // lower spec.durability.minSyncReplicas, so that writes go on during a repair

	// Package decide offers the next two.

	ActionDeleteVolume    Action = "delete-volume"    // delete the pod and the claim of an instance with another cluster's data
	ActionPromoteExcluded Action = "promote-excluded" // accept the loss, and name an excluded replica as the primary
)

// Remedy is an action on one instance. Messages spell their commands from remedies, so the simulation can follow the operator's
// advice without parsing text.
type Remedy struct {
	Action   Action
	Instance string
}

func resync(name string) Remedy     { return Remedy{ActionResync, name} }
func switchover(name string) Remedy { return Remedy{ActionSwitchover, name} }

// Remedies returns what the condition ReplicasConsistent offers to a person, in the order of the condition's message.
func Remedies(c Cluster, now time.Time) []Remedy { return newSituation(c, now).difference().remedies }

// advice is a reason and a message for a condition, with the remedies that the message offers. The zero value reports no problem.
type advice struct {
	reason, message string
	remedies        []Remedy
}

// option is one thing that a person can do about a dispute or a blocked resync, with the case in which to choose the option.
type option struct {
	when     string // the case in which to choose the option, such as "If the primary is right"
	remedy   Remedy
	nextStep string // what the person has to do afterwards; empty when the operator does the rest
}

// advise describes a problem, and adds one sentence with a command for each option.
func (c Cluster) advise(reason, problem string, options ...option) advice {
	a := advice{reason: reason, message: problem}
	for _, o := range options {
		a.message += ". " + o.when + ": " + c.command(o.remedy)
		if o.nextStep != "" {
			a.message += ", and then " + o.nextStep
		}
		a.remedies = append(a.remedies, o.remedy)
	}
	return a
}

// command spells a resync or a switchover as a command of the kubectl plugin.
func (c Cluster) command(r Remedy) string {
	return fmt.Sprintf("kubectl lockstep %s -n %s %s %s", r.Action, c.Namespace, c.Name, r.Instance)
}

// verifyCommand spells the command that starts a check.
func (c Cluster) verifyCommand() string {
	return fmt.Sprintf("kubectl lockstep verify -n %s %s", c.Namespace, c.Name)
}
