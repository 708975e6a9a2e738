package interop

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

var tableFile = flag.String("table", "", "the Markdown file whose table of servers TestBridge writes anew")

const (
	tableBegin = "<!-- bridge: written by make newest -->\n"
	tableEnd   = "<!-- /bridge -->\n"
)

// bridgeTable collects which servers were found equal, for the documentation.
type bridgeTable struct {
	mu   sync.Mutex
	rows map[string][2]string // by version: as a primary, as a replica
}

// newBridgeTable returns a table that is written when the test has passed, if -table asks
// for it.
func newBridgeTable(t *testing.T) *bridgeTable {
	table := &bridgeTable{rows: map[string][2]string{}}
	t.Cleanup(func() {
		if *tableFile != "" && !t.Failed() {
			table.write(t)
		}
	})
	return table
}

func (b *bridgeTable) equal(version string, follows, fieldTimes bool) {
	cell, column := "equal", 0
	if follows {
		column = 1
		if !fieldTimes {
			cell = "equal but for field TTLs"
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	row := b.rows[version]
	row[column] = cell
	b.rows[version] = row
}

func (b *bridgeTable) write(t *testing.T) {
	page, err := os.ReadFile(*tableFile)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, ok := strings.Cut(string(page), tableBegin)
	old, after, ok2 := strings.Cut(rest, tableEnd)
	if !ok || !ok2 {
		t.Fatalf("%s has no place for the table", *tableFile)
	}
	table := b.merged(old)
	if err := os.WriteFile(*tableFile, []byte(before+tableBegin+table+tableEnd+after), 0o644); err != nil {
		t.Fatal(err)
	}
}

// tableRow finds a row, its product, and the two numbers of its series.
var tableRow = regexp.MustCompile(`(?m)^\| (\w+) (\d+)\.(\d+)\..*\n`)

// merged returns the table with the rows of this run in the place of those of the same series. The rows of servers that
// this machine lacks stay, and so do those of servers that were tried in one direction only.
func (b *bridgeTable) merged(old string) string {
	for version, row := range b.rows {
		if row[0] != "" && row[1] != "" {
			old += fmt.Sprintf("| %s | %s | %s |\n", version, row[0], row[1])
		}
	}
	bySeries := map[string]string{}
	for _, row := range tableRow.FindAllStringSubmatch(old, -1) {
		bySeries[fmt.Sprintf("%s %3s %3s", row[1], row[2], row[3])] = row[0] // 8.12 comes after 8.8
	}
	table := "| server | Lockstep follows it | it follows Lockstep |\n|---|---|---|\n"
	for _, series := range slices.Sorted(maps.Keys(bySeries)) {
		table += bySeries[series]
	}
	return table
}

func TestTheTableKeepsServersThatWereNotTried(t *testing.T) {
	table := bridgeTable{rows: map[string][2]string{"Redis 8.8.1": {"equal", "equal"}, "Valkey 9.1.3": {"equal", ""}}}
	const kept = "| Redis 8.12.2 | a | b |\n| Valkey 9.1.2 | a | b |\n"
	got := table.merged(kept + "| Redis 8.8.0 | a | b |\n")
	if !strings.HasSuffix(got, "|---|\n| Redis 8.8.1 | equal | equal |\n"+kept) {
		t.Error(got)
	}
}
