package top

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"charm.land/lipgloss/v2"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
)

// The colors have a contrast of about 4 to both black and white, so the background need not be known. Each only
// repeats what words say.
var (
	good    = lipgloss.NewStyle().Foreground(lipgloss.Color("28")).Render
	warning = lipgloss.NewStyle().Foreground(lipgloss.Color("166")).Render
	bad     = lipgloss.NewStyle().Foreground(lipgloss.Color("196")).Render
	accent  = lipgloss.NewStyle().Foreground(lipgloss.Color("32")).Render
	quiet   = lipgloss.NewStyle().Foreground(lipgloss.Color("244")).Render
	strong  = lipgloss.NewStyle().Bold(true).Render
)

// frame is how a model is to be shown.
type frame struct {
	width, height int
	selected      string // a shard's row
	footer        string // empty: none
}

// pane is a part of the screen that can show more or fewer rows.
type pane struct {
	least, most int // lines
	draw        func(lines int) []string
}

// render returns at most f.height lines, of at most f.width columns.
func render(m *Model, f frame) string {
	height := f.height
	if f.footer != "" && height > 1 {
		height--
	}
	lines := slices.Concat([]string{headline(m, f.width)}, warningLines(m.Warnings, max(1, height/7)))
	var panes []pane
	if m.IsSet {
		panes = []pane{shardPane(m, f.selected)}
	} else {
		panes = []pane{replicationPane(m, f.width), loadPane(m.Load, f.width), slowPane(m)}
	}
	lines = append(lines, layOut(append(panes, eventPane(m)), height-len(lines))...)
	lines = lines[:min(len(lines), max(height, 1))]
	if height < f.height {
		lines = append(append(lines, make([]string, height-len(lines))...), quiet(f.footer))
	}
	for i, line := range lines {
		lines[i] = display.Cut(line, f.width)
	}
	return strings.Join(lines, "\n")
}

// layOut puts an empty line before each pane. It drops panes from the bottom until the rest fits, and shares out the
// lines that are left.
func layOut(panes []pane, height int) (lines []string) {
	var heights []int
	for _, p := range panes {
		if len(heights) > 0 && 1+p.least > height {
			break
		}
		heights, height = append(heights, p.least), height-1-p.least
	}
	for grown := true; grown; {
		grown = false
		for i := range heights {
			if height > 0 && heights[i] < panes[i].most {
				heights[i], height, grown = heights[i]+1, height-1, true
			}
		}
	}
	for i, n := range heights {
		lines = append(append(lines, ""), panes[i].draw(n)...)
	}
	return lines
}

func phaseStyle(phase string) func(...string) string {
	switch v1alpha1.Phase(phase) {
	case v1alpha1.PhaseHealthy, v1alpha1.PhaseFollowing:
		return good
	case v1alpha1.PhaseUnavailable, v1alpha1.PhaseStalled, v1alpha1.PhaseFailingOver:
		return bad
	default:
		return warning
	}
}

func seconds(s float64) time.Duration { return time.Duration(min(s, 1e9) * float64(time.Second)) }

func ago(age *float64) string { return display.Duration(seconds(*age)) + " ago" }

func headline(m *Model, width int) string {
	phase := phaseStyle(m.Phase)(display.Escape(cmp.Or(m.Phase, "Unknown")))
	if m.StatusAgeSeconds != nil {
		phase = warning(display.Escape(m.Phase) + " " + ago(m.StatusAgeSeconds))
	}
	parts := []string{strong(m.Namespace + "/" + m.Name), phase}
	if m.IsSet {
		parts = append(parts, fmt.Sprint(len(m.Shards), " shards"))
	} else {
		parts = append(parts, fmt.Sprint("epoch ", m.Epoch))
	}
	if u := m.Primary; u != nil {
		parts = append(append(parts, u.memory()), u.rates()...)
	}
	// A number that is cut would read as another one.
	for len(parts) > 2 && lipgloss.Width(strings.Join(parts, "  ")) > width {
		parts = parts[:len(parts)-1]
	}
	return strings.Join(parts, "  ")
}

func (u Usage) memory() string {
	switch {
	case u.UsedBytes == nil:
		return "?"
	case u.MaxBytes == 0:
		return display.Bytes(*u.UsedBytes)
	}
	return display.Bytes(*u.UsedBytes) + "/" + display.Bytes(u.MaxBytes)
}

// rates leaves out what is not known.
func (u Usage) rates() (parts []string) {
	if u.CommandsPerSecond != nil {
		parts = append(parts, display.Count(int64(*u.CommandsPerSecond+0.5))+" commands/s")
	}
	if u.EventLoop != nil {
		parts = append(parts, "event loop "+display.Percent(min(*u.EventLoop, 1)))
	}
	return parts
}

func warningLines(warnings []string, most int) (lines []string) {
	for i, text := range warnings[:min(len(warnings), most)] {
		if hidden := len(warnings) - most; hidden > 0 && i == most-1 {
			text = fmt.Sprintf("(and %d more) %s", hidden, text)
		}
		lines = append(lines, warning("! "+display.Escape(strings.ReplaceAll(text, "\n", " "))))
	}
	return lines
}

func titles(names ...string) []string {
	for i, name := range names {
		names[i] = strong(name)
	}
	return names
}

func marker(selected bool) string {
	if selected {
		return accent("> ")
	}
	return "  "
}

func shardPane(m *Model, selected string) pane {
	rows := [][]string{titles("  SHARD", "STATUS", "PRIMARY", "READY", "KEYS", "MEMORY", "SLOTS", "MOVE")}
	for _, s := range m.Shards {
		keys := "?"
		if s.Keys != nil {
			keys = display.Count(*s.Keys)
		}
		rows = append(rows, []string{
			marker(s.Name == selected) + s.Name, phaseStyle(s.Phase)(cmp.Or(s.Phase, "?")), cmp.Or(s.Primary, "-"),
			fmt.Sprintf("%d/%d", s.Ready, s.Instances), keys, s.memory(), display.Count(int64(s.Slots)), s.Move,
		})
	}
	return pane{least: min(len(rows), 4), most: len(rows), draw: func(n int) []string {
		lines := display.Table(rows, 4, 5, 6)
		at := slices.IndexFunc(m.Shards, func(s Shard) bool { return s.Name == selected })
		first := min(max(0, at-(n-1)/2), len(rows)-n) // the selection stays in the middle while the rows scroll
		return append(lines[:1:1], lines[1+first:first+n]...)
	}}
}

// clock spells a time in the zone of now, with the date instead of the seconds if it is not within a day.
func clock(at, now time.Time) string {
	if at = at.In(now.Location()); now.Sub(at) >= 24*time.Hour {
		return at.Format("Jan _2  ")
	}
	return at.Format(time.TimeOnly)
}

// titled puts a title before the first line, and indents the others.
func titled(title string, lines []string) []string {
	for i := range lines {
		lines[i], title = strong(title)+strings.Repeat(" ", 8-len(title))+lines[i], ""
	}
	return lines
}

func slowPane(m *Model) pane {
	return pane{least: 1, most: max(1, len(m.Slow)), draw: func(n int) []string {
		if m.SlowProblem != "" || len(m.Slow) == 0 {
			return titled("SLOW", []string{quiet(display.Escape(cmp.Or(m.SlowProblem, "none")))})
		}
		var rows [][]string
		for _, s := range m.Slow[:n] {
			took := seconds(s.Seconds).Round(time.Millisecond)
			if took == 0 {
				took = seconds(s.Seconds).Round(time.Microsecond)
			}
			rows = append(rows, []string{quiet(clock(s.Time, m.Time)), s.Instance, took.String(), s.Command.String(), s.Client.String()})
		}
		return titled("SLOW", display.Table(rows, 2))
	}}
}

func eventPane(m *Model) pane {
	var lines []string
	lastFailover := -1
	for i, e := range m.Events {
		if e.Reason == reasonFailover {
			lastFailover = i
		}
		text := display.Escape(strings.ReplaceAll(e.Message, "\n", " "))
		switch {
		case e.Warning:
			text = warning("! " + text)
		case e.Reason == reasonFailover:
			text = accent(text)
		}
		lines = append(lines, quiet(clock(e.Time, m.Time))+" "+text)
	}
	if m.EventsProblem != "" || len(lines) == 0 {
		lines = append(lines, quiet(display.Escape(cmp.Or(m.EventsProblem, "none"))))
	}
	return pane{least: min(len(lines), 3), most: len(lines), draw: func(n int) []string {
		first := len(lines) - n
		if lastFailover >= 0 && lastFailover < first { // the events of the recovery must not push it off the screen
			lines[first] = lines[lastFailover]
		}
		return titled("EVENTS", lines[first:])
	}}
}
