package robustness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

const pageIntroduction = `# Outage and loss, for each event in each condition

<!-- Written by make robustness-page. -->

Each cell is an episode on the [local Kubernetes](../../hack/cluster/README.md): a real cluster is put into a condition,
struck by an event, and healed. [One judge](../internal/robustness/README.md) holds all episodes to the
[guarantees](../../docs/guarantees.md).
The episodes that imitate a cloud have [a page of their own](cloud-episodes.md).

%s

A cell has the longest time without an acknowledged write through the Service, the number of acknowledged writes that were lost,
if any, and the letter of the cluster. The default cluster is a. The writers send about 130 writes a second, and give a silent server
a second, so some outages come in steps of that size. A cell with several letters has the worst figures of those clusters.
An empty cell has not been played. These marks say how to read a figure:

| mark | meaning |
|---|---|
| short | The fault ended after 0.5 to 2.5 s, so the figure may be that of no failover. |
| until healed | Writes returned only when the test ended a fault. The outage lasts as long as that fault does. |
| consent | The test ran the command in the status, and so accepted any loss. |
| replayed | This is the second play. The first one is listed under "Failures". |
`

const cloudPageIntroduction = `# Outage and loss, for what clouds do

<!-- Written by make platforms-page. -->

These episodes imitate the clouds' node upgrades, spot notices and slow Services on the
[local Kubernetes](../../hack/cluster/README.md). None has run on a cloud. [The manual](../../docs/platforms.md) says what to
expect and what to set. [The page of the other episodes](robustness.md) explains the cells, and names the other conditions and events.

%s
`

const provenance = `The figures are of commit %s, from %d episodes that cover %d of the %d pairs. Each episode is a single run,
and no measurement of the usual case: [failover times](../../docs/benchmarks.md#failover-times-on-kubernetes) has those.
The machine had %.0f runnable threads a core in the median, and the outages are shorter on an idle one.
Episodes that were played twice, because their first play failed on an overloaded machine: %d.`

// One table of all events would be too wide to read.
var crashEvents, plannedEvents, cloudEvents = Events[:8], Events[8:14], Events[14:]

// Page returns the page of the manual for the records of make test-robustness, of which there must be one at least.
func Page(commit string, records []*Record) string {
	var page strings.Builder
	conditions, events := withoutClouds(Conditions), withoutClouds(Events)
	fmt.Fprintf(&page, pageIntroduction, describeRun(commit, records, len(conditions)*len(events)))
	writeBaselines(&page, events, records)
	writeGrid(&page, "Failures of the primary", crashEvents, records)
	writeGrid(&page, "Planned moves, and the operator's failure", plannedEvents, records)
	writeFailures(&page, records)
	writeConditions(&page, conditions)
	writeKinds(&page)
	return page.String()
}

// CloudPage returns the page for the records of make test-platforms, with short timers and with Kubernetes' defaults.
func CloudPage(commit string, records, withRealTimers []*Record) string {
	var page strings.Builder
	pairs := len(Conditions)*len(Events) - len(withoutClouds(Conditions))*len(withoutClouds(Events)) + len(Cases)
	fmt.Fprintf(&page, cloudPageIntroduction, describeRun(commit, records, pairs))
	writeBaselines(&page, cloudEvents, records)
	writeCases(&page, records)
	writeUpgrades(&page, records)
	writeGrid(&page, "What clouds do to nodes", cloudEvents, records)
	writeGrid(&page, "Failures of the primary", crashEvents, records)
	writeGrid(&page, "Planned moves, and the operator's failure", plannedEvents, records)
	writeFailures(&page, records)
	page.WriteString("\n## With Kubernetes' default timers\n\n| episode | outage and loss |\n|---|---|\n")
	for _, r := range withRealTimers {
		fmt.Fprintf(&page, "| `%s+%s` | %s |\n", r.Episode.Condition, r.Episode.Event, cell([]*Record{r}))
	}
	page.WriteString("\n" + failures(withRealTimers))
	writeConditions(&page, slices.DeleteFunc(slices.Clone(Conditions), func(t Trouble) bool { return !t.Cloud }))
	return page.String()
}

func withoutClouds(troubles []Trouble) []Trouble {
	return slices.DeleteFunc(slices.Clone(troubles), func(t Trouble) bool { return t.Cloud })
}

// describeRun says of what and under which load the figures were taken.
func describeRun(commit string, records []*Record, allPairs int) string {
	pairs := map[[2]string]bool{}
	var loads []float64
	replayed := 0
	for _, r := range records {
		if r.Earlier != nil {
			replayed++
		}
		pairs[[2]string{r.Episode.Condition, r.Episode.Event}] = true
		loads = append(loads, r.Load.RunnablePerCore)
	}
	slices.Sort(loads)
	return fmt.Sprintf(provenance, commit, len(records), len(pairs), allPairs, loads[len(loads)/2], replayed)
}

// writeBaselines gives the figures that most readers look for. In the grids, most cells are of other kinds of cluster.
func writeBaselines(page *strings.Builder, events []Trouble, records []*Record) {
	page.WriteString("\n## The default cluster, with no other fault\n\n| event | meaning | outage and loss |\n|---|---|---|\n")
	for _, event := range events {
		isOther := func(r *Record) bool { return r.Episode.Event != event.Name || !r.Episode.isBaseline() }
		fmt.Fprintf(page, "| `%s` | %s | %s |\n", event.Name, event.Text, cell(slices.DeleteFunc(slices.Clone(records), isOther)))
	}
}

func writeCases(page *strings.Builder, records []*Record) {
	page.WriteString("\n## Single cases\n\n| episode | meaning | outage and loss |\n|---|---|---|\n")
	for _, c := range Cases {
		isOther := func(r *Record) bool { return r.Episode.Event != c.Name }
		fmt.Fprintf(page, "| `%s` | %s | %s |\n", c.episode(0).Name(), c.Text, cell(slices.DeleteFunc(slices.Clone(records), isOther)))
	}
}

// writeUpgrades keeps the drains of a sound cluster apart from the failovers with which their episodes end.
func writeUpgrades(page *strings.Builder, records []*Record) {
	page.WriteString("\n## The upgrade of a node pool, before the freeze\n\n| episode | outage |\n|---|---|\n")
	for _, r := range records {
		freeze := slices.IndexFunc(r.Faults, Fault.isCrash) // a condition that impairs an instance comes before the drains
		isSound := freeze >= 0 && slices.ContainsFunc(r.Faults[:freeze], func(f Fault) bool { return f.Effect == Drained })
		if !strings.HasPrefix(r.Episode.Event, "upgrade") || !isSound || r.Episode.Kind.Instances < 3 {
			continue
		}
		var outage time.Duration
		for _, gap := range r.gaps() {
			outage = max(outage, min(gap.until, r.Faults[freeze].From)-gap.from)
		}
		fmt.Fprintf(page, "| `%s` | %.1f s |\n", r.Episode.Name(), outage.Seconds())
	}
}

func writeGrid(page *strings.Builder, title string, events []Trouble, records []*Record) {
	fmt.Fprintf(page, "\n## %s\n\n| condition |", title)
	for _, event := range events {
		fmt.Fprintf(page, " `%s` |", event.Name)
	}
	fmt.Fprintf(page, "\n|%s\n", strings.Repeat("---|", 1+len(events)))
	for _, beside := range []string{"", "slow-links"} {
		for _, condition := range Conditions {
			row := slices.DeleteFunc(slices.Clone(records), func(r *Record) bool {
				inGrid := slices.ContainsFunc(events, func(event Trouble) bool { return event.Name == r.Episode.Event })
				return !inGrid || r.Episode.Condition != condition.Name || r.Episode.Beside != beside
			})
			if len(row) == 0 {
				continue
			}
			fmt.Fprintf(page, "| `%s` |", strings.Join(row[0].Episode.Conditions(), "+"))
			for _, event := range events {
				isOther := func(r *Record) bool { return r.Episode.Event != event.Name }
				fmt.Fprintf(page, " %s |", cell(slices.DeleteFunc(slices.Clone(row), isOther)))
			}
			page.WriteString("\n")
		}
	}
}

func cell(records []*Record) string {
	if len(records) == 0 {
		return ""
	}
	var outage time.Duration
	lost, letters, failed := 0, "", false
	var marks []string
	for _, r := range records {
		marks = append(marks, r.marks()...)
		outage, lost, failed = max(outage, r.Outage()), max(lost, len(r.Lost())), failed || len(Judge(r)) > 0
		letters += letter(r.Episode.Kind)
	}
	text := fmt.Sprintf("%.1f s", outage.Seconds())
	if lost > 0 {
		text += fmt.Sprintf(", %d lost", lost)
	}
	slices.Sort(marks)
	for _, mark := range slices.Compact(marks) {
		text += ", " + mark
	}
	if failed {
		text = "**fails:** " + text
	}
	return text + " (" + letters + ")"
}

// marks returns what a reader has to know to understand an episode's figures.
func (r *Record) marks() (marks []string) {
	longest := slices.MaxFunc(r.gaps(), func(a, b span) int { return cmp.Compare(a.until-a.from, b.until-b.from) })
	isShort := slices.ContainsFunc(r.Faults, func(f Fault) bool { return f.Short })
	outlastsFault := longest.until-longest.from > r.patience() && slices.ContainsFunc(r.Faults, func(f Fault) bool {
		return f.Until > longest.from+r.patience() && f.Until < longest.until
	})
	for mark, applies := range map[string]bool{
		"short": isShort, "until healed": outlastsFault, "consent": len(r.Consents) > 0, "replayed": r.Earlier != nil,
	} {
		if applies {
			marks = append(marks, mark)
		}
	}
	return marks
}

// letter is short for a kind of cluster, unless only one of the Cases has that kind.
func letter(k Kind) string {
	if i := slices.Index(Kinds, k); i >= 0 {
		return string(rune('a' + i))
	}
	return k.Name
}

func writeFailures(page *strings.Builder, records []*Record) {
	page.WriteString("\n## Failures\n\n" + failures(records))
}

// failures returns a table of the rules that episodes have broken.
func failures(records []*Record) string {
	var rows strings.Builder
	write := func(r *Record, play string) {
		for _, v := range Judge(r) {
			what, _, _ := strings.Cut(v.What, ": ") // the rest is a message with the names of that run
			fmt.Fprintf(&rows, "| `%s` | %s | %s | %s |\n", r.Episode.Name(), play, v.Rule, what)
		}
	}
	for _, r := range records {
		if r.Earlier != nil {
			write(r.Earlier, "first of two")
		}
		write(r, "last")
	}
	if rows.Len() == 0 {
		return "None of these episodes has broken a rule.\n"
	}
	return "| episode | play | rule | what has happened |\n|---|---|---|---|\n" + rows.String()
}

func writeConditions(page *strings.Builder, conditions []Trouble) {
	page.WriteString("\n## Names\n\n| condition | meaning |\n|---|---|\n")
	for _, condition := range conditions {
		fmt.Fprintf(page, "| `%s` | %s |\n", condition.Name, condition.Text)
	}
}

func writeKinds(page *strings.Builder) {
	page.WriteString("\n| letter | cluster | instances | durability | lease |\n|---|---|---|---|---|\n")
	for _, k := range Kinds {
		durability := "`Async`"
		if k.Auto {
			durability = "`Auto`"
		} else if k.Quorum {
			durability = "`Quorum`"
		} else if k.MaxLoss > 0 {
			durability = fmt.Sprintf("`maxLoss: %v`", k.MaxLoss)
		}
		if k.Ephemeral {
			durability += ", without volumes"
		}
		fmt.Fprintf(page, "| %s | `%s` | %d | %s | %v |\n", letter(k), k.Name, k.Instances, durability, k.Lease)
	}
}
