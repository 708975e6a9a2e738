package live

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/replication/link"
)

func TestADivergedSnapshotGoesOnlyForANewerOne(t *testing.T) {
	history := strings.Repeat("a", 40)
	older, newer := "diverged-"+history+"-1-9.rdb", "diverged-"+history+"-20-29.rdb"
	commands, usersCopy := "diverged-"+history+"-10-19.resp", "diverged-copy.rdb"
	for name, c := range map[string]struct {
		before, after []string
		wantKept      bool
	}{
		"a snapshot is there": {[]string{older, commands, usersCopy, "dump.rdb"}, []string{commands, newer, usersCopy, "dump.rdb"}, true},
		"none was saved":      {[]string{older}, []string{older}, false},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			for _, file := range c.before {
				if err := os.WriteFile(filepath.Join(dir, file), nil, 0o600); err != nil {
					t.Fatal(err)
				}
			}
			kept, err := KeepDivergedSnapshot(&link.Tail{History: history, From: 20, Through: 29}, filepath.Join(dir, "dump.rdb"))
			if err != nil || (kept != nil) != c.wantKept {
				t.Fatalf("kept %+v, %v", kept, err)
			}
			if kept != nil && (kept.File != newer || kept.Bytes != 10) {
				t.Errorf("kept %+v, want 10 bytes in %s", kept, newer)
			}
			entries, err := os.ReadDir(dir)
			var after []string
			for _, entry := range entries {
				after = append(after, entry.Name())
			}
			if err != nil || !slices.Equal(after, c.after) {
				t.Errorf("the directory has %q (%v), want %q", after, err, c.after)
			}
		})
	}
}
