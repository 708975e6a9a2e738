package top

import (
	"cmp"
	"fmt"
	"strings"

	"charm.land/lipgloss/v2"

	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
)

const (
	mostLoadRows = 20
	// callsFrom is the width of a column from which on its entries also show their calls.
	callsFrom    = 34
	widestColumn = 56
)

func loadPane(load *Load, width int) pane {
	title := strong("LOAD") + "    " + loadTitle(load)
	if load.CommandTime == nil {
		return fixedPane([]string{title})
	}
	if len(load.Clients) == 0 && load.AgeSeconds == nil {
		return fixedPane([]string{title})
	}
	rows := min(1+max(len(load.Clients), len(load.Keys), len(load.Commands)), mostLoadRows) // one is for "other"
	return pane{least: 2 + min(rows, 2), most: 2 + rows, draw: func(n int) []string {
		wide := min(width*3/8, widestColumn)
		columns := lipgloss.JoinHorizontal(lipgloss.Top,
			shareColumn("TIME BY CLIENT", "(other)", load.Clients, n-2, wide),
			shareColumn("BY KEY", "(other or none)", load.Keys, n-2, wide),
			shareColumn("BY COMMAND", "(other)", load.Commands, n-2, min(width-2*wide, widestColumn)))
		lines := []string{title}
		for line := range strings.SplitSeq(columns, "\n") {
			lines = append(lines, strings.TrimRight(line, " "))
		}
		return lines
	}}
}

func loadTitle(load *Load) string {
	name := load.Instance + ": "
	switch {
	case load.Instance == "":
		return quiet(load.Problem)
	case load.CommandTime == nil:
		return name + quiet(display.Escape(cmp.Or(load.Problem, "sampling…")))
	case load.AgeSeconds != nil:
		return name + warning("as of "+ago(load.AgeSeconds))
	}
	parts := []string{"commands take " + display.Percent(*load.CommandTime)}
	if load.Usage != nil {
		parts = append(load.Usage.rates(), parts...)
	}
	return name + strings.Join(parts, ", ")
}

// shareColumn lists the first entries, and then what they leave, in up to so many rows below a title.
func shareColumn(title, other string, shares []Share, rows, width int) string {
	const gap = 2
	lines, rest := []string{strong(title)}, 1.0
	for _, s := range shares[:min(len(shares), max(rows-1, 1))] {
		calls, name := "", s.Name.String()
		if width >= callsFrom {
			calls = quiet(fmt.Sprintf("%9s/s", display.Count(int64(s.CallsPerSecond+0.5)))) + "  "
		}
		if s.Database != 0 {
			name = fmt.Sprintf("db%d %s", s.Database, name)
		}
		lines, rest = append(lines, fmt.Sprintf("%4s  %s%s", display.Percent(s.Share), calls, name)), rest-s.Share
	}
	if rest >= leastShare && len(lines) <= rows {
		indent := ""
		if width >= callsFrom {
			indent = strings.Repeat(" ", 13)
		}
		lines = append(lines, quiet(fmt.Sprintf("%4s  %s%s", display.Percent(rest), indent, other)))
	}
	for i, line := range lines {
		lines[i] = lipgloss.PlaceHorizontal(width, lipgloss.Left, display.Cut(line, max(width-gap, 1)))
	}
	return strings.Join(lines, "\n")
}
