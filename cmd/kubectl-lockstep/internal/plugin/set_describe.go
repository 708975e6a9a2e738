package plugin

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"text/tabwriter"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/top"
	"github.com/lockstep-db/lockstep/internal/human"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// describeSet prints a shard set's status for people.
func describeSet(out io.Writer, set *v1alpha1.LockstepShardSet, seen *top.Model) error {
	w := tabwriter.NewWriter(out, 0, 4, 2, ' ', 0)
	st := set.Status
	fmt.Fprintf(w, "Shard set:\t%s/%s\n", set.Namespace, set.Name)
	describeHealth(w, seen)
	fmt.Fprintf(w, "Shards:\t%d with slots, %d ready, %d wanted\n", st.CurrentShards, st.ReadyShards, set.Spec.Shards)
	if m := st.Move; m != nil {
		fmt.Fprintf(w, "Move %d:\tslots %s from %s to %s\n", m.ID, m.Slots, m.From, m.To)
		fmt.Fprintf(w, "Progress:\t%s since %s%s\n", m.Phase, moment(&m.Since), moveProgress(m))
	}
	if r := st.Retry; r != nil {
		fmt.Fprintf(w, "Failed moves:\t%d in a row, next try from %s: %s\n", r.Failures, moment(&r.At), r.Error)
	}
	if l := st.LastLoss; l != nil {
		fmt.Fprintf(w, "Last loss:\tat %s; emptied slots: %s; rolled back: %s\n", moment(&l.At), orDash(l.Emptied), orDash(l.RolledBack))
	}
	health := map[string]string{}
	for _, s := range seen.Shards {
		health[s.Name] = fmt.Sprintf("%s\t%s\t%d/%d", orDash(string(s.Health)), orDash(s.Primary), s.Ready, s.Instances)
	}
	fmt.Fprintln(w, "\nSHARD\tSTATUS\tPRIMARY\tREADY\tKEYS\tMEMORY\tSLOTS")
	for _, s := range st.Shards {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", s.Name, cmp.Or(health[s.Name], "Missing\t-\t-"), usage(s.Usage), share(s))
	}
	describeConditions(w, st.Conditions)
	return w.Flush()
}

func moveProgress(m *v1alpha1.SlotMove) string {
	switch {
	case m.Error != "":
		return ": " + m.Error
	case m.TotalKeys > 0:
		return fmt.Sprintf(", %d of %d keys (%d%%)", m.SentKeys, m.TotalKeys, min(100, 100*m.SentKeys/m.TotalKeys))
	}
	return ""
}

// usage is the columns KEYS and MEMORY.
func usage(u *v1alpha1.ShardUsage) string {
	if u == nil {
		return "-\t-"
	}
	text := strconv.FormatInt(u.Keys, 10) + "\t" + human.Bytes(u.UsedBytes)
	if u.MaxBytes > 0 {
		text += fmt.Sprintf(" (%d%%)", 100*u.UsedBytes/u.MaxBytes)
	}
	return text
}

func share(s v1alpha1.ShardStatus) string {
	switch owned, err := slots.ParseSet(s.Slots); {
	case err != nil:
		return s.Slots
	case len(owned) > 0:
		return fmt.Sprintf("%d (%s)", owned.Len(), owned)
	case s.Removing:
		return "0, being deleted"
	case s.EmptiedAt != nil:
		return "0, only redirects clients since " + moment(s.EmptiedAt)
	}
	return "0"
}
