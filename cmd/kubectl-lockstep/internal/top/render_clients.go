package top

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"charm.land/lipgloss/v2"

	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
	"github.com/lockstep-db/lockstep/internal/human"
)

// mostErrorKinds are shown. A script can invent any number.
const mostErrorKinds = 4

func clientsPane(c *Clients, width int) pane {
	if c == nil {
		return fixedPane(titled("CLIENTS", []string{quiet("?")}))
	}
	const separator = "   "
	var lines []string
	for _, part := range clientFigures(c) {
		if last := len(lines) - 1; last >= 0 && lipgloss.Width(lines[last]+separator+part) <= width-titleWidth {
			lines[last] += separator + part
		} else {
			lines = append(lines, part)
		}
	}
	return fixedPane(titled("CLIENTS", lines))
}

// clientFigures leaves out what is not known.
func clientFigures(c *Clients) (parts []string) {
	connections := fmt.Sprintf("%s/%s connections", display.Count(c.Connections), display.Count(c.MaxConnections))
	if c.Connections >= c.MaxConnections {
		connections = warning(connections)
	}
	parts = append(parts, connections)
	if c.RefusedPerSecond == nil { // there is only one reading
		return parts
	}
	if *c.RefusedPerSecond > 0 {
		parts = append(parts, warning(spellRate(*c.RefusedPerSecond)+" refused/s"))
	}
	for _, d := range c.Dropped {
		parts = append(parts, warning(spellRate(d.PerSecond)+" dropped/s by "+d.Limit))
	}
	if c.HitRate != nil {
		parts = append(parts, "hits "+display.Percent(*c.HitRate))
	}
	if c.EvictedPerSecond != nil {
		parts = append(parts, spellRate(*c.EvictedPerSecond)+" evictions/s")
	}
	var errors []string
	for _, e := range c.Errors[:min(len(c.Errors), mostErrorKinds)] {
		errors = append(errors, fmt.Sprintf("%s %s/s", display.Escape(e.Kind), spellRate(e.PerSecond)))
	}
	if len(errors) == 0 {
		parts = append(parts, "no errors")
	} else {
		parts = append(parts, warning("errors: "+strings.Join(errors, ", ")))
	}
	if atLeast(c.NewPerSecond, 1) {
		parts = append(parts, spellRate(*c.NewPerSecond)+" new connections/s")
	}
	if c.SentBytesPerSecond != nil {
		parts = append(parts, human.ShortBytes(int64(*c.SentBytesPerSecond))+"/s sent")
	}
	for _, wait := range c.Waits {
		parts = append(parts, fmt.Sprintf("%s waiting for %s, %s each",
			spellRate(wait.Clients), waitCauses[wait.For].object, spellDuration(wait.Seconds)))
	}
	switch {
	case c.isThrottled():
		parts = append(parts, warning("at its CPU limit "+display.Percent(*c.Throttled)))
	case c.waitsForCPU():
		parts = append(parts, "waits for a CPU "+display.Percent(*c.CPUWait))
	}
	return parts
}

// spellRate has a decimal for small numbers, and says 0 only of none.
func spellRate(rate float64) string {
	switch {
	case rate > 0 && rate < 0.05:
		return "<0.1"
	case rate > 0 && rate < 9.95:
		return strconv.FormatFloat(rate, 'f', 1, 64)
	}
	return display.Count(int64(rate + 0.5))
}

// spellDuration is as in 20.1s, 840ms or 250µs.
func spellDuration(s float64) string {
	switch d := seconds(s); {
	case d >= time.Second:
		return d.Round(100 * time.Millisecond).String()
	case d >= time.Millisecond:
		return d.Round(time.Millisecond).String()
	default:
		return d.Round(time.Microsecond).String()
	}
}
