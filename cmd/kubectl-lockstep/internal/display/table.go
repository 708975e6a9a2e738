package display

import (
	"slices"
	"strings"

	"charm.land/lipgloss/v2"
	"charm.land/lipgloss/v2/table"
	"github.com/charmbracelet/x/ansi"
)

// Table aligns cells by the columns that they take on a terminal, and returns a line for each row. The cells must be
// escaped already, and may be styled. The columns with the given indexes are aligned to the right.
func Table(rows [][]string, rightAligned ...int) []string {
	if len(rows) == 0 {
		return nil
	}
	t := table.New().Rows(rows...).Wrap(false).
		BorderTop(false).BorderBottom(false).BorderLeft(false).BorderRight(false).BorderColumn(false).
		StyleFunc(func(_, column int) lipgloss.Style {
			style := lipgloss.NewStyle().PaddingRight(2)
			if slices.Contains(rightAligned, column) {
				return style.Align(lipgloss.Right)
			}
			return style
		})
	lines := strings.Split(t.String(), "\n")
	for i, line := range lines {
		lines[i] = strings.TrimRight(line, " ")
	}
	return lines
}

// Cut shortens a text, which may be styled, to so many columns.
func Cut(text string, columns int) string { return ansi.Truncate(text, columns, "…") }

// Wrap breaks a text without styles into lines of at most so many columns. Only a word that is longer than a line is split, so that
// names and commands can be copied.
func Wrap(text string, columns int) (lines []string) {
	columns = max(columns, 2) // a character may take two
	for word := range strings.SplitSeq(text, " ") {
		if last := len(lines) - 1; last >= 0 && ansi.StringWidth(lines[last])+ansi.StringWidth(word) < columns {
			lines[last] += " " + word
		} else {
			lines = append(lines, strings.Split(ansi.Hardwrap(word, columns, true), "\n")...)
		}
	}
	return lines
}
