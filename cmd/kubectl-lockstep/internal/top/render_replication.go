package top

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"charm.land/lipgloss/v2"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
	"github.com/lockstep-db/lockstep/internal/human"
)

// The bar takes the columns that the other cells leave, within these bounds.
const (
	narrowestBar = 10
	widestBar    = 60
)

func replicationPane(m *Model, width int) pane {
	// The width goes by the longest cells that there can be, so that the bar does not jump when a replica goes away.
	const otherCells = len("  syncing  ") + len("  BEHIND  ") + len("partial for about 4m10s") + len("  10s ago")
	nameWidth := len("  INSTANCE")
	for _, row := range m.Instances {
		nameWidth = max(nameWidth, 2+len(row.Name))
	}
	cells := min(max(width-nameWidth-otherCells-2, narrowestBar), widestBar)
	lines := display.Table(replicationRows(m, cells), 3)
	if lipgloss.Width(strings.Join(lines, "\n")) > width {
		lines = display.Table(replicationRows(m, narrowestBar), 3)
	}
	lines = append(lines, problemLines(m.Instances)...)
	return fixedPane(lines)
}

func replicationRows(m *Model, cells int) [][]string {
	title := "BACKLOG (- disk, = memory)"
	if cells+2 < len(title) {
		title = "BACKLOG"
	}
	rows := [][]string{titles("  INSTANCE", "ROLE", fmt.Sprintf("%-*s", cells+2, title), "BEHIND", "AS OF", "ON RECONNECT")}
	primaries, allFresh := 0, true
	for _, row := range m.Instances {
		if row.Epoch != nil {
			primaries++
		}
	}
	for _, row := range m.Instances {
		behind, asOf := "?", "now"
		if row.BehindBytes != nil {
			behind = human.ShortBytes(*row.BehindBytes)
		} else if row.Role == string(instance.RolePrimary) {
			behind = ""
		}
		if row.AgeSeconds != nil {
			asOf, allFresh = warning(ago(row.AgeSeconds)), false
		} else if row.FromStatus {
			asOf, allFresh = warning("status"), false
		}
		rows = append(rows, []string{
			marker(row.Name == m.Load.Instance) + row.Name, role(row), bar(row, cells), behind, asOf, outlook(row, m.Follows, primaries),
		})
	}
	if allFresh {
		for i := range rows {
			rows[i] = slices.Delete(rows[i], 4, 5)
		}
	}
	return rows
}

func role(row Instance) string {
	text := display.Escape(row.Role)
	switch {
	case row.Role == string(instance.RolePrimary) && row.AgeSeconds == nil:
		return accent(text)
	case row.Role == string(instance.RoleReplica):
		return text
	}
	return warning(text)
}

// outlook is the last cell of a row.
func outlook(row Instance, follows string, primaries int) string {
	r := row.OnReconnect
	switch {
	case row.Epoch != nil && primaries == 1 && row.Writes == string(instance.WritesOrigin) && follows != "":
		return quiet("follows " + display.Escape(follows))
	case row.Epoch != nil && (primaries > 1 || row.Writes != string(instance.WritesAllowed)):
		return bad(fmt.Sprintf("epoch %d, writes %s", *row.Epoch, display.Escape(row.Writes)))
	case row.Epoch != nil:
		return ""
	case row.Role == roleSyncing && row.ReceivedBytes != nil:
		return warning("full resync, at " + human.ShortBytes(*row.ReceivedBytes))
	case row.Role == roleSyncing:
		return warning("full resync under way")
	case row.MostData:
		return "has the most data"
	case r == nil && row.State != string(v1alpha1.MemberReady):
		return quiet("? (" + display.Escape(row.State) + ")")
	case r == nil:
		return quiet("?")
	case !r.Partial:
		return bad("full: " + r.WhyFull)
	case r.ForSeconds == nil:
		return good("partial")
	case *r.ForSeconds == 0:
		return warning("partial, not for long")
	case *r.ForSeconds >= 24*3600:
		return good("partial for over a day")
	}
	return warning("partial for about " + display.Duration(seconds(*r.ForSeconds)))
}

// bar draws the backlog with its newest byte on the right: = is in memory, - only on disk, and . is not filled yet.
// ^ marks an instance's place, and < an instance that has fallen out. The disk has the left half whatever its size,
// since it may hold a hundred times as much as the memory.
func bar(row Instance, cells int) string {
	b := row.Backlog
	if b == nil {
		return ""
	}
	memory := max(b.MemoryCapacity, b.MemoryBytes, 1)
	beyond := max(b.DiskCapacity, b.DiskBytes) - memory // what only the disk can have
	memoryCells := cells
	if beyond > 0 {
		memoryCells = (cells + 1) / 2
	}
	// cellOf counts from the right. With 10 cells for 100 bytes, 0 to 10 bytes back are in cell 0, and 91 to 100 in cell 9.
	cellOf := func(back int64) int {
		place := float64(back) / float64(memory) * float64(memoryCells)
		if back > memory && beyond > 0 {
			place = float64(memoryCells) + float64(back-memory)/float64(beyond)*float64(cells-memoryCells)
		}
		return min(max(int(math.Ceil(place))-1, 0), cells-1)
	}
	edge, mark := " ", -1
	switch {
	case row.BehindBytes == nil:
	case *row.BehindBytes > max(b.MemoryBytes, b.DiskBytes):
		edge = bad("<")
	default:
		mark = cellOf(*row.BehindBytes)
	}
	var out strings.Builder
	for cell := cells - 1; cell >= 0; cell-- {
		switch {
		case cell == mark:
			out.WriteString(strong("^"))
		case cell <= cellOf(b.MemoryBytes):
			out.WriteString(good("="))
		case cell <= cellOf(b.DiskBytes):
			out.WriteString(accent("-"))
		default:
			out.WriteString(quiet("."))
		}
	}
	return edge + out.String() + "|"
}

// problemLines says why instances cannot be asked, once for each reason.
func problemLines(rows []Instance) (lines []string) {
	var problems []string
	names := map[string][]string{}
	for _, row := range rows {
		if row.Problem == "" {
			continue
		}
		if names[row.Problem] == nil {
			problems = append(problems, row.Problem)
		}
		names[row.Problem] = append(names[row.Problem], row.Name)
	}
	for _, problem := range problems {
		who := strings.Join(names[problem], ", ") + ": "
		if len(names[problem]) == len(rows) {
			who = ""
		}
		lines = append(lines, quiet("  "+who+display.Escape(problem)))
	}
	return lines
}
