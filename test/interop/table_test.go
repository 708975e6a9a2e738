package interop

import (
	"flag"
	"fmt"
	"os"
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
	if len(b.rows) < len(bridged) {
		t.Fatalf("%d of %d servers are here: the table would lack the others", len(b.rows), len(bridged))
	}
	page, err := os.ReadFile(*tableFile)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, ok := strings.Cut(string(page), tableBegin)
	_, after, ok2 := strings.Cut(rest, tableEnd)
	if !ok || !ok2 {
		t.Fatalf("%s has no place for the table", *tableFile)
	}
	lines := []string{}
	for version, row := range b.rows {
		lines = append(lines, fmt.Sprintf("| %s | %s | %s |\n", version, row[0], row[1]))
	}
	slices.Sort(lines)
	table := "| server | Lockstep follows it | it follows Lockstep |\n|---|---|---|\n" + strings.Join(lines, "")
	if err := os.WriteFile(*tableFile, []byte(before+tableBegin+table+tableEnd+after), 0o644); err != nil {
		t.Fatal(err)
	}
}
