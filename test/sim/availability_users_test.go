package sim

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

const (
	availabilityPage = "../results/availability.md"
	gridMark         = "<!-- The rest is written by make availability-table. -->\n"
)

// pageStates are the states that the manual shows. Each stands for others with the same results.
var pageStates = []string{"well", "killed", "pending", "node-off", "disk-hangs", "shut-down", "volume-lost"}

// grid returns the table for users: in which durabilities a cluster of three serves through a fault of the primary and one of a replica.
func grid(table []string) string {
	columns := append(slices.Clone(pageStates), "lags", "cut-off")
	text := "\n| primary ↓, replica → | `" + strings.Join(columns, "` | `") + "` |\n|" + strings.Repeat("---|", 1+len(columns)) + "\n"
	for _, primary := range pageStates {
		text += "| `" + primary + "` |"
		for _, replica := range columns {
			text += " " + gridCell(table, primary, replica) + " |"
		}
		text += "\n"
	}
	return text
}

func gridCell(table []string, primary, replica string) string {
	var letters []string
	for _, durability := range append([]string{auto}, sortedKeys(durabilities)...) {
		prefix := fmt.Sprintf("%s %s well %s | ", durability, primary, replica)
		line := table[slices.IndexFunc(table, func(line string) bool { return strings.HasPrefix(line, prefix) })]
		results := strings.Split(strings.TrimPrefix(line, prefix), " | ")
		letter := map[string]string{auto: "D", "async": "A", "max-loss": "M", "quorum": "Q"}[durability]
		switch serves := func(order int) bool { return strings.HasPrefix(results[order], "serve:served") }; {
		case serves(0) && serves(1):
			letters = append(letters, letter)
		case serves(0):
			letters = append(letters, "("+letter+")")
		}
	}
	if len(letters) == 0 {
		return "asks"
	}
	return strings.Join(letters, " ")
}

func TestTheManualShowsTheTableOfLastingFaults(t *testing.T) {
	page, err := os.ReadFile(availabilityPage)
	if err != nil {
		t.Fatal(err)
	}
	head, _, _ := strings.Cut(string(page), gridMark)
	want := head + gridMark + grid(readTable(t))
	if *updateTable {
		err = os.WriteFile(availabilityPage, []byte(want), 0o644)
	} else if string(page) != want {
		t.Errorf("%s is outdated: run make availability-table", availabilityPage)
	}
	if err != nil {
		t.Fatal(err)
	}
}
