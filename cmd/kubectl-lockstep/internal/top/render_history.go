package top

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
)

// clock spells a time in the zone of now, with the date instead of the seconds if it is not within a day.
func clock(at, now time.Time) string {
	if at = at.In(now.Location()); now.Sub(at) >= 24*time.Hour {
		return at.Format("Jan _2  ")
	}
	return at.Format(time.TimeOnly)
}

// slowPane has the slowest recent command in its first row, and then the newest.
func slowPane(m *Model) pane {
	if len(m.Slow) == 0 {
		return fixedPane(titled("SLOW", []string{quiet(display.Escape(cmp.Or(m.SlowProblem, "none")))}))
	}
	entries := m.Slow
	if at := slices.IndexFunc(entries, func(s SlowCommand) bool { return s.Slowest }); at > 0 {
		entries = slices.Concat(entries[at:at+1], entries[:at], entries[at+1:])
	}
	return pane{least: 1, most: len(entries), draw: func(n int) []string {
		var rows [][]string
		for _, s := range entries[:n] {
			took, key := spellDuration(s.Seconds), ""
			if s.Slowest {
				took = strong(took)
			}
			if s.Key != nil {
				key = s.Key.String()
			}
			rows = append(rows, []string{quiet(clock(s.Time, m.Time)), s.Instance, took, s.Command.String(), s.Client.String(), key})
		}
		return titled("SLOW", display.Table(rows, 2))
	}}
}

// eventLines wraps an event to so many columns.
func eventLines(e Event, now time.Time, width int) []string {
	style, mark, at := plain, "", clock(e.Time, now)
	switch {
	case e.Ended:
		style, mark = quiet, "(ended) "
	case e.Warning:
		style, mark = warning, "! "
	case e.Reason == reasonFailover:
		style = accent
	}
	lines := display.Wrap(mark+oneLine(e.Message), width-len(at)-1)
	for i, line := range lines {
		lines[i], at = quiet(at)+" "+style(line), strings.Repeat(" ", len(at))
	}
	return lines
}

// eventPane shows the newest events that fit whole. The events of a recovery must not push its failover off the screen.
func eventPane(m *Model, width int) pane {
	var blocks [][]string
	lastFailover := -1
	for i, e := range m.Events {
		if e.Reason == reasonFailover {
			lastFailover = i
		}
		blocks = append(blocks, eventLines(e, m.Time, width-titleWidth))
	}
	if m.EventsProblem != "" || len(blocks) == 0 {
		blocks = append(blocks, []string{quiet(display.Escape(cmp.Or(m.EventsProblem, "none")))})
	}
	var pinned []string
	if lastFailover >= 0 {
		pinned = blocks[lastFailover]
	}
	least := len(blocks[len(blocks)-1])
	if lastFailover >= 0 {
		least = len(pinned)
	}
	return pane{least: least, most: len(slices.Concat(blocks...)), draw: func(n int) []string {
		first, left := len(blocks), n-len(pinned)
		for ; first > 0 && (first-1 == lastFailover || len(blocks[first-1]) <= left); first-- {
			if first-1 != lastFailover {
				left -= len(blocks[first-1])
			}
		}
		lines := slices.Concat(blocks[first:]...)
		if lastFailover < first {
			lines = slices.Concat(pinned, lines)
		}
		return titled("EVENTS", lines)
	}}
}
