package main

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// unmeasured are the commands about keys that have no row, and why.
var unmeasured = map[string]string{
	"flushall":       "it would take the data of the other rows; FLUSHDB has one",
	"restore":        "its argument is binary; restarts and full copies measure the same code",
	"restore-asking": "it is RESTORE",
	"xidmprecord":    "only primaries send it",
	"pfdebug":        "it is for tests",
	"pfselftest":     "it is for tests",
}

func catalog(t *testing.T) []item {
	t.Helper()
	items, err := parseCatalog(catalogText)
	if err != nil {
		t.Fatal(err)
	}
	return items
}

func TestEveryCommandAboutKeysIsMeasured(t *testing.T) {
	measured := map[string]bool{}
	for _, it := range catalog(t) {
		for _, args := range it.commands {
			if it.data == 0 {
				measured[strings.ToLower(args[0])] = true
			}
		}
	}
	for _, spec := range command.NewTable().Commands() {
		if !measured[spec.Name] && unmeasured[spec.Name] == "" {
			t.Errorf("%s needs a line in catalog.txt", spec.Name)
		}
	}
}

// TestNoRowMeasuresAnError, also when it is repeated: an error costs nothing, and would look fast.
func TestNoRowMeasuresAnError(t *testing.T) {
	s := &server{port: servertest.Start(t).Port}
	stop, err := startCompanions(s)
	defer stop()
	if err != nil {
		t.Fatal(err)
	}
	for _, it := range catalog(t) {
		if it.data == 0 {
			it.commands = append(it.commands, it.commands...)
		}
		if err := it.try(s); err != nil {
			t.Errorf("%s: %v", it.text, err)
		}
	}
}
