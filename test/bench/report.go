package main

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
)

// row is one line of the table.
type row struct {
	name string
	unit string
	// peer is the best of the other servers, and theirs is its value. A row without a peer
	// speaks of ours alone.
	peer         string
	theirs, ours float64
	ratio        float64 // ours to theirs; less is better
	target       float64 // 0: reported only
	limit        float64 // a target for ours itself, in its unit; 0: there is none
	none         bool    // ours counts what must not happen
	kernel       float64 // share of our CPU time that the kernel spent; 0: not measured
	calls        string  // reads, writes and polls, ours and theirs, where these are what a command costs
}

func (r row) missed() bool {
	return r.peer != "" && r.target > 0 && r.ratio > r.target || r.limit > 0 && r.ours > r.limit || r.none && r.ours > 0
}
func (r row) behind() bool { return r.peer != "" && r.ratio > 1 }

type report struct {
	incomplete bool // a part has failed
	machine    string
	rows       []row
	notes      []string
}

// note adds a note, unless another part has.
func (r *report) note(text string) {
	if !slices.Contains(r.notes, text) {
		r.notes = append(r.notes, text)
	}
}

func (r *report) failed() bool {
	for _, row := range r.rows {
		if row.missed() {
			return true
		}
	}
	return r.incomplete
}

// A section is a part of the table. What needs work comes first.
type section struct {
	title string
	rows  []row
}

const (
	aheadOrEqual = "Lockstep is ahead or equal"
	// mostRowsAhead is how many of those rows a page lists. Nobody reads more, so a summary stands for them.
	mostRowsAhead = 50
)

func (s section) summary() string {
	var ratios []float64
	for _, row := range s.rows {
		ratios = append(ratios, row.ratio)
	}
	slices.Sort(ratios)
	n := len(ratios)
	return fmt.Sprintf("In %d more rows the ratio is between %.2f and %.2f, with a median of %.2f "+
		"and the middle half between %.2f and %.2f. The benchmark prints them all.",
		n, ratios[0], ratios[n-1], ratios[n/2], ratios[n/4], ratios[3*n/4])
}

func (r *report) sections() []section {
	all := []section{
		{title: "Another server is ahead"}, {title: aheadOrEqual}, {title: "Lockstep against itself"}, {title: "Lockstep alone"},
	}
	for _, row := range r.rows {
		at := 1
		switch {
		case row.peer == "":
			at = 3
		case strings.HasPrefix(row.peer, "Lockstep"):
			at = 2
		case row.behind():
			at = 0
		}
		all[at].rows = append(all[at].rows, row)
	}
	return all
}

var columns = []string{"what", "compared with", "Lockstep", "ratio", "kernel", "reads, writes, polls"}

func (r *report) text() string {
	var b strings.Builder
	fmt.Fprintln(&b, r.machine)
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, s := range r.sections() {
		if len(s.rows) == 0 {
			continue
		}
		fmt.Fprintf(w, "\n%s\n%s\t\n", s.title, strings.Join(columns, "\t"))
		for _, row := range s.rows {
			fmt.Fprintln(w, strings.Join(row.cells(), "\t")+"\t")
		}
	}
	_ = w.Flush() // a strings.Builder does not fail
	for _, n := range r.notes {
		fmt.Fprintln(&b, n)
	}
	for _, row := range r.rows {
		if row.missed() {
			fmt.Fprintf(&b, "Above its target of %s: %s\n", row.bound(), row.name)
		}
	}
	return b.String()
}

const aboutRatios = "A ratio is Lockstep's figure to the best other's; lower is better. It is the median of the ratios within each round, " +
	"while the figures beside it are each server's own median, so dividing those can give another number."

func (r *report) markdown(title string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "# %s\n\nMeasured by `make bench`: %s\n\n%s\n", title, r.machine, aboutRatios)
	for _, s := range r.sections() {
		if len(s.rows) == 0 {
			continue
		}
		if s.title == aheadOrEqual && len(s.rows) > mostRowsAhead {
			fmt.Fprintf(&b, "\n## %s\n\n%s\n", s.title, s.summary())
			continue
		}
		fmt.Fprintf(&b, "\n## %s\n\n| %s |\n|%s\n", s.title, strings.Join(columns, " | "), strings.Repeat("---|", len(columns)))
		for _, row := range s.rows {
			fmt.Fprintf(&b, "| %s |\n", strings.Join(row.cells(), " | "))
		}
	}
	b.WriteString("\n## How it is measured\n\n")
	for _, n := range r.notes {
		fmt.Fprintf(&b, "- %s\n", n)
	}
	return b.String()
}

func (r row) bound() string {
	if r.limit > 0 {
		return fmt.Sprint(r.limit, " ", r.unit)
	}
	return fmt.Sprint(r.target)
}

func (r row) cells() []string {
	if r.none {
		return []string{r.name, "", fmt.Sprint(r.ours), "", "", ""}
	}
	ours := fmt.Sprintf("%.2f %s", r.ours, r.unit)
	kernel := ""
	if r.peer == "" {
		return []string{r.name, "", ours, "", "", ""}
	}
	if r.kernel > 0 {
		kernel = fmt.Sprintf("%.0f %%", 100*r.kernel)
	}
	return []string{r.name, fmt.Sprintf("%.2f %s (%s)", r.theirs, r.unit, r.peer), ours, fmt.Sprintf("%.2f", r.ratio), kernel, r.calls}
}
