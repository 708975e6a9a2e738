package plugin

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/top"
	"github.com/lockstep-db/lockstep/internal/human"
)

// describe prints a cluster's status for people, below what the plugin has seen itself.
func describe(out io.Writer, c *v1alpha1.LockstepCluster, seen *top.Model) error {
	w := tabwriter.NewWriter(out, 0, 4, 2, ' ', 0)
	st := c.Status
	fmt.Fprintf(w, "Cluster:\t%s/%s\n", c.Namespace, c.Name)
	if set := c.ShardSet(); set != "" {
		fmt.Fprintf(w, "Shard of:\t%s\n", set)
	}
	describeHealth(w, seen)
	fmt.Fprintf(w, "Primary:\t%s\n", orDash(st.Primary))
	fmt.Fprintf(w, "Epoch:\t%d\n", st.Epoch)
	fmt.Fprintf(w, "Instances:\t%d of %d ready%s\n", st.ReadyInstances, c.Spec.Instances, unanswered(seen))
	fmt.Fprintf(w, "Memory:\t%s\n", memoryInWords(c))
	fmt.Fprintf(w, "Access:\t%s\n", accessInWords(c))
	fmt.Fprintf(w, "Backlog:\t%s in memory, %s on disk\n", window(st.Window, st.WindowBytes), window(st.DiskWindow, st.DiskWindowBytes))
	fmt.Fprintf(w, "Version:\t%s\n", orDash(st.Version))
	if b := st.Bootstrap; b != nil && b.Phase == v1alpha1.BootstrapFollowing {
		fmt.Fprintf(w, "Migrating from:\t%s, link %s, %s bytes behind\n", b.From, orDash(b.Link), number(b.LagBytes))
	}
	describeRecovery(w, c)
	if f := st.LastFailover; f != nil && f.From != "" {
		fmt.Fprintf(w, "Last failover:\t%s to %s at %s (%s), took %v; lost: %s\n", f.From, f.To, f.CompletedAt.Format(time.RFC3339),
			f.Reason, f.CompletedAt.Sub(f.StartedAt.Time).Round(time.Millisecond), lost(f))
	}
	fmt.Fprintln(w, "\nINSTANCE\tROLE\tSTATE\tNODE\tEPOCH\tOFFSET\tLAG\tMESSAGE")
	for _, m := range st.Members {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", m.Name, m.Role, m.State, orDash(m.Node), number(m.Epoch), number(m.Offset), number(m.LagBytes), m.Message)
	}
	describeReplication(w, c)
	describeConditions(w, st.Conditions)
	return w.Flush()
}

// describeHealth prints the headline of top, and its findings.
func describeHealth(w io.Writer, seen *top.Model) {
	headline := seen.Headline()
	if string(seen.Health) != seen.Phase {
		headline += fmt.Sprintf(" (the operator last reported %s)", orDash(seen.Phase))
	}
	fmt.Fprintf(w, "Status:\t%s\n", headline)
	for _, finding := range seen.Findings {
		if finding.Message != "" {
			fmt.Fprintf(w, "Warning:\t%s\n", display.Escape(finding.Message))
		}
	}
	if seen.OperatorProblem != "" {
		fmt.Fprintf(w, "Operator:\tits absence shows only after three minutes: %s\n", display.Escape(seen.OperatorProblem))
	}
}

// unanswered qualifies the number of ready instances; it is empty if all of those answer the plugin.
func unanswered(seen *top.Model) string {
	var names []string
	for _, row := range seen.Instances {
		if row.Problem != "" && row.State == string(v1alpha1.MemberReady) {
			names = append(names, row.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return ", but not confirmed for " + strings.Join(names, ", ")
}

func describeConditions(w io.Writer, conditions []metav1.Condition) {
	fmt.Fprintln(w, "\nCONDITION\tSTATUS\tREASON\tMESSAGE")
	for _, condition := range conditions {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", condition.Type, condition.Status, condition.Reason, strings.ReplaceAll(condition.Message, "\n", " "))
	}
}

// describeRecovery prints what would be left after a disaster.
func describeRecovery(w io.Writer, c *v1alpha1.LockstepCluster) {
	if s := c.Status.Standby; isStandby(c) {
		fmt.Fprintf(w, "Standby of:\t%s (%s), %s seconds behind\n", s.Source, s.Phase, number(s.LagSeconds))
	}
	if s := c.Status.Standby; s != nil && s.Message != "" {
		fmt.Fprintf(w, "Promotion:\t%s\n", s.Message)
	}
	if r := c.Status.Recovery; r != nil {
		fmt.Fprintf(w, "Recovery:\t%s, %s keys, %d evicted: %s\n", r.Phase, number(r.Keys), r.EvictedKeys, r.Message)
		describeWarnings(w, r.Warnings)
	}
	b := c.Status.Backup
	if b == nil {
		return
	}
	fmt.Fprintf(w, "Archive:\t%s in %s\n", b.Archive, b.Location)
	fmt.Fprintf(w, "Backup:\tcurrent as of %s; last base backup %s; last successful drill %s\n", moment(b.CurrentAsOf), moment(b.LastBase), moment(b.LastVerified))
	for _, r := range b.Ranges {
		fmt.Fprintf(w, "Restorable:\t%s to %s\n", moment(&r.From), moment(&r.To))
	}
	describeWarnings(w, b.Warnings)
}

func describeWarnings(w io.Writer, warnings []string) {
	for _, warning := range warnings {
		fmt.Fprintf(w, "Warning:\t%s\n", warning)
	}
}

func describeReplication(w io.Writer, c *v1alpha1.LockstepCluster) {
	fmt.Fprintln(w, "\nREPLICATION\tFOLLOWS\tREPLICATION ID\tBACKLOG LEFT")
	for _, m := range c.Status.Members {
		fmt.Fprintf(w, "  %s\t%s\t%s\t%s\n", m.Name, orDash(upstream(c, m)), orDash(m.ReplicationID), backlogLeft(c, m))
	}
}

// upstream is whom an instance follows; empty for nobody, or when that is not known.
func upstream(c *v1alpha1.LockstepCluster, m v1alpha1.Member) string {
	switch st := c.Status; {
	case m.Role == v1alpha1.MemberReplica && m.State != v1alpha1.MemberFenced && m.Epoch != nil && *m.Epoch == st.Epoch:
		return st.Primary
	case m.Name != st.Primary:
	case st.Standby != nil && st.Standby.Phase == v1alpha1.StandbyFollowing:
		return st.Standby.Source
	case st.Bootstrap != nil && st.Bootstrap.Phase == v1alpha1.BootstrapFollowing:
		return st.Bootstrap.From
	}
	return ""
}

// backlogLeft is how much further a replica may fall behind and still resync partially.
func backlogLeft(c *v1alpha1.LockstepCluster, m v1alpha1.Member) string {
	st, lag := c.Status, m.LagBytes
	if primary, err := member(c, st.Primary); lag == nil && err == nil && primary.Offset != nil && m.Offset != nil && m.ReplicationID == primary.ReplicationID {
		lag = new(max(0, *primary.Offset-*m.Offset))
	}
	if m.Name == st.Primary || lag == nil || st.WindowBytes == nil {
		return "-"
	}
	backlog := max(1, *st.WindowBytes)
	if st.DiskWindowBytes != nil {
		backlog = max(backlog, *st.DiskWindowBytes)
	}
	if *lag > backlog {
		return "none: a reconnect needs a full resync"
	}
	return fmt.Sprintf("%d%% (%s)", 100*(backlog-*lag)/backlog, human.Bytes(backlog-*lag))
}

func moment(t *metav1.Time) string {
	if t == nil {
		return "-"
	}
	return t.UTC().Format(time.RFC3339)
}

// memoryInWords says how full the primary is, and how far it may grow: "196Mi/262Mi (74%); limit 512Mi; ceiling 8Gi".
func memoryInWords(c *v1alpha1.LockstepCluster) string {
	memory := c.Status.Memory
	text := orDash(memory.Usage)
	if memory.MaxBytes > 0 {
		text += fmt.Sprintf(" (%d%%)", 100*memory.UsedBytes/memory.MaxBytes)
	}
	if memory.LimitBytes > 0 {
		text += "; limit " + resource.NewQuantity(memory.LimitBytes, resource.BinarySI).String()
	}
	if a := c.Spec.Autoscaling; a != nil {
		text += "; ceiling " + a.MaxMemoryLimit.String()
	}
	return text
}

// accessInWords says who may connect, and where the password is.
func accessInWords(c *v1alpha1.LockstepCluster) string {
	if c.Status.Access == v1alpha1.AccessClosed {
		return fmt.Sprintf("%s; the password is in Secret %s", c.Status.Access, appPassword(c).Name)
	}
	return orDash(string(c.Status.Access))
}

func lost(f *v1alpha1.FailoverReport) string {
	if f.AcknowledgedWritesKept {
		return "no acknowledged write"
	}
	if f.BytesLost == nil {
		return "not known, " + f.BytesLostExplanation
	}
	text := fmt.Sprintf("%d bytes", *f.BytesLost)
	if f.MillisLost != nil {
		text += fmt.Sprintf(" (%.1fs of writes)", float64(*f.MillisLost)/1000)
	}
	if f.BytesLostLimit != nil && *f.BytesLostLimit > *f.BytesLost {
		text += fmt.Sprintf(", at most %d", *f.BytesLostLimit)
	}
	return text
}

// window prints how long a window lasts and, where that is known, how large it is: "4m10s (64Mi)".
func window(lasts string, bytes *int64) string {
	text := orDash(windowInWords(lasts))
	if bytes == nil {
		return text
	}
	return fmt.Sprintf("%s (%s)", text, human.Bytes(*bytes))
}

// windowInWords rounds a long window: it is an estimate from the present write rate,
// which gives months for a cluster with hardly any writes.
func windowInWords(window string) string {
	const day = 24 * time.Hour
	length, err := time.ParseDuration(window)
	switch {
	case err != nil:
		return window // a word, such as "unlimited"
	case length > 30*day:
		return ">30d"
	case length >= 2*day:
		return fmt.Sprintf("%dd", length/day)
	case length >= time.Hour:
		return strings.TrimSuffix(length.Truncate(time.Minute).String(), "0s")
	}
	return window
}

// number prints a number, or that it is not known.
func number(n *int64) string {
	if n == nil {
		return "-"
	}
	return strconv.FormatInt(*n, 10)
}

func orDash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}
