package robustness

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const pageIntroduction = `# Outage and loss, for each event in each condition

<!-- Written by make robustness-page. -->

Each cell is an episode on the [local Kubernetes](../../hack/cluster/README.md): a real cluster is put into a condition,
struck by an event, and healed. [One judge](../internals/robustness.md) holds all episodes to the [guarantees](../guarantees.md).

The figures are of commit %s, from %d episodes that cover %d of the %d pairs. Empty cells have not been played.
An episode was played again if its fault has been mended since.
The machine had %.0f runnable threads a core in the median, and the outages are shorter on an idle one.

A cell has the longest time without an acknowledged write through the Service, the number of acknowledged writes that were lost,
if any, and the letter of the cluster. The writers send about 130 writes a second. Where a pair has run more than once, the cell has
the worst figures, and a letter for each run. An outage can last as long as the test keeps up a fault that rightly stops writes,
such as cut-off replicas in a cluster that needs them.
The writer gives a silent server a second, so some outages come in steps of that size.
`

// Page returns the page of the manual for the records of a commit, of which there must be one at least.
func Page(commit string, records []*Record) string {
	var page strings.Builder
	pairs := map[[2]string]bool{}
	var loads []float64
	for _, r := range records {
		pairs[[2]string{r.Episode.Condition, r.Episode.Event}] = true
		loads = append(loads, r.Load.RunnablePerCore)
	}
	slices.Sort(loads)
	fmt.Fprintf(&page, pageIntroduction, commit, len(records), len(pairs), len(Conditions)*len(Events), loads[len(loads)/2])
	const crashes = 7 // of Events; one table of all would be too wide to read
	writeGrid(&page, "Failures of the primary", Events[:crashes], records)
	writeGrid(&page, "Planned moves, and the operator's failure", Events[crashes:], records)
	writeFailures(&page, records)
	writeLegend(&page)
	return page.String()
}

func writeGrid(page *strings.Builder, title string, events []Trouble, records []*Record) {
	fmt.Fprintf(page, "\n## %s\n\n| condition |", title)
	for _, event := range events {
		fmt.Fprintf(page, " `%s` |", event.Name)
	}
	fmt.Fprintf(page, "\n|%s\n", strings.Repeat("---|", 1+len(events)))
	for _, condition := range Conditions {
		fmt.Fprintf(page, "| `%s` |", condition.Name)
		for _, event := range events {
			fmt.Fprintf(page, " %s |", cell(slices.DeleteFunc(slices.Clone(records), func(r *Record) bool {
				return r.Episode.Condition != condition.Name || r.Episode.Event != event.Name
			})))
		}
		page.WriteString("\n")
	}
}

func cell(records []*Record) string {
	if len(records) == 0 {
		return ""
	}
	var outage time.Duration
	lost, letters, failed := 0, "", false
	for _, r := range records {
		outage, lost, failed = max(outage, r.Outage()), max(lost, len(r.Lost())), failed || len(Judge(r)) > 0
		letters += letter(r.Episode.Kind)
	}
	text := fmt.Sprintf("%.1f s", outage.Seconds())
	if lost > 0 {
		text += fmt.Sprintf(", %d lost", lost)
	}
	if failed {
		text = "**fails:** " + text
	}
	return text + " (" + letters + ")"
}

func letter(k Kind) string { return string(rune('a' + slices.Index(Kinds, k))) }

func writeFailures(page *strings.Builder, records []*Record) {
	var rows strings.Builder
	for _, r := range records {
		for _, v := range Judge(r) {
			what, _, _ := strings.Cut(v.What, ": ") // the rest is a message with the names of that run
			fmt.Fprintf(&rows, "| `%s` | %d | %s | %s |\n", r.Episode.Name(), r.Episode.Seed, v.Rule, what)
		}
	}
	page.WriteString("\n## Open failures\n\n")
	if rows.Len() == 0 {
		page.WriteString("None of these episodes has broken a rule.\n")
		return
	}
	page.WriteString("| episode | seed | rule | what has happened |\n|---|---|---|---|\n" + rows.String())
}

func writeLegend(page *strings.Builder) {
	page.WriteString("\n## Names\n\n| condition | | event | |\n|---|---|---|---|\n")
	for i, condition := range Conditions {
		fmt.Fprintf(page, "| `%s` | %s | `%s` | %s |\n", condition.Name, condition.Text, Events[i].Name, Events[i].Text)
	}
	page.WriteString("\n| letter | cluster | instances | durability | lease |\n|---|---|---|---|---|\n")
	for _, k := range Kinds {
		durability := "`Async`"
		if k.Quorum {
			durability = "`Quorum`"
		} else if k.MaxLoss > 0 {
			durability = fmt.Sprintf("`maxLoss: %v`", k.MaxLoss)
		}
		fmt.Fprintf(page, "| %s | `%s` | %d | %s | %v |\n", letter(k), k.Name, k.Instances, durability, k.Lease)
	}
}
