package top

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"charm.land/lipgloss/v2"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
	"github.com/lockstep-db/lockstep/internal/human"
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

func plain(texts ...string) string { return strings.Join(texts, " ") }

// titleWidth is the indentation of a pane with a title.
const titleWidth = 8

// frame is how a model is to be shown.
type frame struct {
	width, height int
	selected      string // a shard's row
	footer        string // empty: none, and no key can show more, so all warnings are shown whole
	// endless says that lines may have any length, as in a pipe. width is then only that of the tables.
	endless bool
}

// textWidth is where sentences are wrapped.
func (f frame) textWidth() int {
	if f.endless {
		return math.MaxInt
	}
	return f.width
}

// pane is a part of the screen that can show more or fewer rows.
type pane struct {
	least, most int // lines
	draw        func(lines int) []string
}

func fixedPane(lines []string) pane {
	return pane{least: len(lines), most: len(lines), draw: func(int) []string { return lines }}
}

// render returns lines of at most f.textWidth() columns. They are at most f.height, unless the warnings of a frame without a footer
// need more.
func render(m *Model, f frame) string {
	warnings := warningLines(m.Warnings, f.textWidth())
	if most := max(2, f.height/3); f.footer != "" && len(warnings) > most {
		warnings = append(warnings[:most-1], warning(fmt.Sprintf("  (%d more lines: press w)", len(warnings)-most+1)))
	}
	lines := slices.Concat([]string{headline(m, f.width)}, warnings)
	if m.OperatorProblem != "" {
		note := "The operator's absence shows only after three minutes: " + oneLine(m.OperatorProblem)
		lines = append(lines, styled(quiet, display.Wrap(note, f.textWidth()))...)
	}
	panes := []pane{shardPane(m, f), eventPane(m, f.textWidth())}
	if !m.IsSet {
		panes = []pane{
			replicationPane(m, f.width), clientsPane(m.Clients, f.width), loadPane(m.Load, f.width),
			slowPane(m), eventPane(m, f.textWidth()),
		}
	}
	return f.fit(append(lines, layOut(panes, f.bodyHeight()-len(lines))...))
}

// renderMessages is the page with all warnings and events, the newest event first. It returns how far the page can be scrolled.
func renderMessages(m *Model, f frame, scrolled int) (_ string, mostScrolled int) {
	var events []string
	for _, e := range slices.Backward(m.Events) {
		events = append(events, eventLines(e, m.Time, f.width-titleWidth)...)
	}
	lines := slices.Concat([]string{headline(m, f.width)}, warningLines(m.Warnings, f.width), []string{""}, titled("EVENTS", events))
	mostScrolled = max(0, len(lines)-f.bodyHeight())
	return f.fit(lines[min(scrolled, mostScrolled):]), mostScrolled
}

func (f frame) bodyHeight() int {
	if f.footer != "" && f.height > 1 {
		return f.height - 1
	}
	return f.height
}

// fit adds the footer, and cuts what is beyond the frame.
func (f frame) fit(lines []string) string {
	if f.footer != "" {
		height := f.bodyHeight()
		lines = append(lines, make([]string, height)...)[:height]
		if height < f.height {
			lines = append(lines, quiet(f.footer))
		}
	}
	for i, line := range lines {
		if !f.endless {
			lines[i] = display.Cut(line, f.width)
		}
	}
	return strings.Join(lines, "\n")
}

// layOut puts an empty line before each pane, if all of them fit that way. Otherwise it leaves those lines out, and drops panes from
// the bottom until the rest fits. It shares out the lines that are left.
func layOut(panes []pane, height int) (lines []string) {
	needed := 0
	for _, p := range panes {
		needed += 1 + p.least
	}
	var gap []string
	if needed <= height {
		gap = []string{""}
	}
	var heights []int
	for _, p := range panes {
		if len(heights) > 0 && len(gap)+p.least > height {
			break
		}
		heights, height = append(heights, p.least), height-len(gap)-p.least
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
		lines = slices.Concat(lines, gap, panes[i].draw(n))
	}
	return lines
}

func healthStyle(health Health) func(...string) string {
	switch phase := v1alpha1.Phase(health); {
	case phase == v1alpha1.PhaseHealthy, phase == v1alpha1.PhaseFollowing:
		return good
	case health == Unavailable, health == Failing, phase == v1alpha1.PhaseStalled, phase == v1alpha1.PhaseFailingOver:
		return bad
	default:
		return warning
	}
}

func seconds(s float64) time.Duration { return time.Duration(min(s, 1e9) * float64(time.Second)) }

func ago(age *float64) string { return display.Duration(seconds(*age)) + " ago" }

// Headline is as in "Healthy" or "Slow: writes wait for replicas".
func (m *Model) Headline() string {
	text := cmp.Or(string(m.Health), "Unknown")
	if m.Impact != "" {
		text += ": " + m.Impact
	}
	return display.Escape(text)
}

func headline(m *Model, width int) string {
	parts := []string{strong(m.Namespace + "/" + m.Name), healthStyle(m.Health)(m.Headline())}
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
		return human.ShortBytes(*u.UsedBytes)
	}
	return human.ShortBytes(*u.UsedBytes) + "/" + human.ShortBytes(u.MaxBytes)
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

func oneLine(text string) string { return display.Escape(strings.ReplaceAll(text, "\n", " ")) }

func styled(style func(...string) string, lines []string) []string {
	for i, line := range lines {
		lines[i] = style(line)
	}
	return lines
}

func warningLines(warnings []string, width int) (lines []string) {
	for _, text := range warnings {
		mark := "! "
		for _, line := range display.Wrap(oneLine(text), width-len(mark)) {
			lines, mark = append(lines, warning(mark+line)), "  "
		}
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

func shardPane(m *Model, f frame) pane {
	rows := [][]string{titles("  SHARD", "STATUS", "PRIMARY", "READY", "KEYS", "MEMORY", "SLOTS", "CMD/S", "LOOP", "MOVE")}
	for _, s := range m.Shards {
		keys, commands, loop := "?", "?", "?"
		if s.Keys != nil {
			keys = display.Count(*s.Keys)
		}
		if s.CommandsPerSecond != nil {
			commands = display.Count(int64(*s.CommandsPerSecond + 0.5))
		}
		if s.EventLoop != nil {
			loop = display.Percent(min(*s.EventLoop, 1))
		}
		rows = append(rows, []string{
			marker(s.Name == f.selected) + s.Name, healthStyle(s.Health)(cmp.Or(string(s.Health), "?")), cmp.Or(s.Primary, "-"),
			fmt.Sprintf("%d/%d", s.Ready, s.Instances), keys, s.memory(), display.Count(int64(s.Slots)), commands, loop, s.Move,
		})
	}
	lines := display.Table(rows, 4, 5, 6, 7, 8)
	// A narrow terminal loses PRIMARY, and then READY. An open shard shows both.
	for lost := 1; lost <= 2 && lipgloss.Width(strings.Join(lines, "\n")) > f.width; lost++ {
		for i := range rows {
			rows[i] = slices.Delete(rows[i], 2, 3)
		}
		lines = display.Table(rows, 4-lost, 5-lost, 6-lost, 7-lost, 8-lost)
	}
	return pane{least: min(len(rows), 4), most: len(rows), draw: func(n int) []string {
		at := slices.IndexFunc(m.Shards, func(s Shard) bool { return s.Name == f.selected })
		first := min(max(0, at-(n-1)/2), len(rows)-n) // the selection stays in the middle while the rows scroll
		return append(lines[:1:1], lines[1+first:first+n]...)
	}}
}

// titled puts a title before the first line, and indents the others.
func titled(title string, lines []string) []string {
	for i := range lines {
		lines[i], title = strong(title)+strings.Repeat(" ", titleWidth-len(title))+lines[i], ""
	}
	return lines
}
