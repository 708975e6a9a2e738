// Package stall holds the one rule for the condition Stalled, of clusters and of shard sets: it is true only when
// waiting will not help. Helm 4, Flux and Argo CD give up on it, and may then roll back or uninstall.
//
// A problem that may pass by itself is shown as Reconciling for Patience first. The deadlines are kept in
// status.problems, so they outlast a change of leader. The package is pure: the time is an argument.
package stall

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const (
	// Patience is long enough for an autoscaler's new node, an ACME certificate, or several attempts to pull an image.
	Patience = 5 * time.Minute
	// remembered is how long a deadline outlasts its problem. A crash loop looks mended whenever its pod is replaced,
	// and would otherwise never reach its deadline.
	remembered = 2 * time.Minute
)

// Outlook says what can end a problem.
type Outlook int

const (
	// NeedsPerson problems stall at once.
	NeedsPerson Outlook = iota
	// NeedsRollout problems stall at once too, but their remedy is a change of the spec that takes time to work.
	// So one that is older than the spec is given Patience: the upgrade that mends it must not fail on it.
	NeedsRollout
	// MayPass problems can end without a person. They are given Patience when they appear, and again with each new spec.
	MayPass
)

// outlooks classifies the reasons. A reason that is not listed needs a person.
var outlooks = map[string]Outlook{
	v1alpha1.ReasonAwaitsAOFRewrite:    MayPass, // the servers are at it
	v1alpha1.ReasonAwaitsBaseBackup:    MayPass, // the archiver is taking it
	v1alpha1.ReasonCertificatesInvalid: MayPass, // cert-manager has yet to write the Secret
	v1alpha1.ReasonCredentialMissing:   MayPass, // so has the controller of a secret store
	v1alpha1.ReasonObjectNotOwned:      MayPass, // the garbage collector has yet to remove an earlier release's object
	v1alpha1.ReasonObjectRefused:       MayPass, // terminating pods still count against a quota, or a ServiceAccount comes later
	v1alpha1.ReasonPasswordRefused:     MayPass, // a rotation has reached only one side
	v1alpha1.ReasonPodsCanNotStart:     MayPass, // the kubelet pulls and starts again
	v1alpha1.ReasonPodsUnschedulable:   MayPass, // an autoscaler adds a node
	v1alpha1.ReasonPortClosed:          MayPass, // a network policy has yet to learn of a new pod
	v1alpha1.ReasonRequestsFail:        MayPass, // a webhook or the API server restarts
	v1alpha1.ReasonRestoreFailing:      MayPass, // the restore is tried again
	v1alpha1.ReasonStorageClassMissing: MayPass, // the storage driver is installed at the same time
	v1alpha1.ReasonVolumesCannotGrow:   MayPass, // the resizer tries again
	v1alpha1.ReasonVolumesHung:         MayPass, // network volumes often come back
	v1alpha1.ReasonVolumesShutDown:     MayPass, // the pod is replaced

	v1alpha1.ReasonMemoryFull:       NeedsRollout,
	v1alpha1.ReasonResizeInfeasible: NeedsRollout,
	v1alpha1.ReasonSourceTooLarge:   NeedsRollout,
	v1alpha1.ReasonShardStalled:     NeedsRollout, // the shard has been patient already, and gets a new template in its turn
	v1alpha1.ReasonVolumesFailing:   NeedsRollout,
	v1alpha1.ReasonVolumesTooSmall:  NeedsRollout,
}

// Problem is something that keeps a cluster or a set from matching its spec.
type Problem struct {
	Reason  string
	Message string // what is wrong, and what to do
	Outlook Outlook
}

// New returns a problem with the outlook of its reason.
func New(reason, message string) Problem {
	return Problem{Reason: reason, Message: message, Outlook: outlooks[reason]}
}

// Verdict is what the conditions say about the problems.
type Verdict struct {
	Stalled bool
	// Reason is that of the most urgent problem, and Message has the messages of all. Without a problem, Reason is NotStalled.
	Reason, Message string
	// Until is the earliest deadline while all problems may still pass; zero otherwise.
	Until time.Time
	// Records are the next status.problems.
	Records []v1alpha1.ProblemStatus
}

// Waits reports whether there are problems, and all may still pass. Reconciling then has the verdict's reason and message.
func (v Verdict) Waits() bool { return !v.Until.IsZero() }

// Explanation is the message of the condition Stalled.
func (v Verdict) Explanation() string {
	if v.Waits() {
		deadline := v.Until.UTC().Format(time.RFC3339)
		return fmt.Sprintf("%s (this may resolve automatically, and counts as stalled from %s)", v.Message, deadline)
	}
	return v.Message
}

// Judge applies the rule to the present problems, which come with the most urgent first. records is status.problems.
func Judge(problems []Problem, records []v1alpha1.ProblemStatus, generation int64, now time.Time) Verdict {
	v := Verdict{
		Reason: v1alpha1.ReasonNotStalled, Message: "the operator can apply the spec without your help",
		Records: updated(records, problems, generation, now),
	}
	var due, waiting []Problem
	var deadlines []time.Time
	for _, p := range problems {
		if p.Outlook == NeedsPerson {
			due = append(due, p)
		} else if deadline := v.Records[indexOf(v.Records, p.Reason)].StallsAt.Time; now.Before(deadline) {
			waiting, deadlines = append(waiting, p), append(deadlines, deadline)
		} else {
			due = append(due, p)
		}
	}
	all := slices.Concat(due, waiting)
	if len(all) == 0 {
		return v
	}
	var messages []string
	for _, p := range all {
		if !slices.Contains(messages, p.Message) {
			messages = append(messages, p.Message)
		}
	}
	v.Stalled, v.Reason, v.Message = len(due) > 0, all[0].Reason, strings.Join(messages, "; also: ")
	if !v.Stalled {
		v.Until = slices.MinFunc(deadlines, time.Time.Compare)
	}
	return v
}

// updated returns a record for each present problem that can have a deadline, and for each that has gone lately.
func updated(records []v1alpha1.ProblemStatus, problems []Problem, generation int64, now time.Time) []v1alpha1.ProblemStatus {
	stamp := metav1.NewTime(now.Truncate(time.Second)) // as the API server stores it
	var next []v1alpha1.ProblemStatus
	for _, r := range records {
		if r.GoneAt != nil && (r.ObservedGeneration != generation || now.Sub(r.GoneAt.Time) >= remembered) {
			continue
		}
		if r.GoneAt == nil && !slices.ContainsFunc(problems, func(p Problem) bool { return p.Reason == r.Reason }) {
			r.GoneAt = &stamp
		}
		next = append(next, r)
	}
	for _, p := range problems {
		if p.Outlook == NeedsPerson {
			continue
		}
		fresh := v1alpha1.ProblemStatus{Reason: p.Reason, ObservedGeneration: generation, StallsAt: metav1.NewTime(stamp.Add(Patience))}
		switch i := indexOf(next, p.Reason); {
		case i < 0 && p.Outlook == NeedsRollout:
			fresh.StallsAt = stamp
			next = append(next, fresh)
		case i < 0:
			next = append(next, fresh)
		case next[i].ObservedGeneration != generation:
			next[i] = fresh
		default:
			next[i].GoneAt = nil
		}
	}
	return next
}

func indexOf(records []v1alpha1.ProblemStatus, reason string) int {
	return slices.IndexFunc(records, func(r v1alpha1.ProblemStatus) bool { return r.Reason == reason })
}
