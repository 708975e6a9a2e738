package datadir_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
)

const firstTail = "/appendonlydir/appendonly.aof.1.incr.aof"

func contentOf(t *testing.T, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	must(t, err)
	return content
}

// A server that started in these directories would serve less than the files hold, and would later overwrite the rest.
func TestAServerDoesNotStartWithAPartOfItsData(t *testing.T) {
	for _, tt := range []struct {
		name, appendonly, says string
		change                 func(t *testing.T, dir string)
	}{
		{"the AOF is switched off", "no", "the data is in the append-only file", func(*testing.T, string) {}},
		{"the manifest is missing", "yes", "no manifest lists it", func(t *testing.T, dir string) {
			must(t, os.Remove(dir+"/appendonlydir/appendonly.aof.manifest"))
		}},
		{"a newer single-file AOF lies beside the directory", "yes", "there are two append-only files", func(t *testing.T, dir string) {
			later := time.Now().Add(time.Hour)
			must(t, os.WriteFile(dir+"/appendonly.aof", servertest.Request("SET", "a", "newer"), 0o600))
			must(t, os.Chtimes(dir+"/appendonly.aof", later, later))
		}},
		{"a file before the last one is cut", "yes", "complete when the next file was begun", func(t *testing.T, dir string) {
			session(t, dir, "yes", "SET b value")
			edit(t, dir+firstTail, func(p []byte) []byte { return p[:bytes.Index(p, []byte("value"))] })
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			session(t, dir, "yes", "SET a value")
			tt.change(t, dir)
			before := contentOf(t, dir+firstTail)
			if said := refusal(t, dir, "--appendonly", tt.appendonly); !strings.Contains(said, tt.says) {
				t.Errorf("the server does not say %q:\n%s", tt.says, said)
			}
			if !bytes.Equal(contentOf(t, dir+firstTail), before) {
				t.Error("the start has changed the AOF")
			}
		})
	}
}

func TestARepairKeepsTheDamagedFile(t *testing.T) {
	dir := t.TempDir()
	session(t, dir, "yes", "SET a 1", "SET b value", "SET c 3")
	edit(t, dir+firstTail, func(p []byte) []byte { return bytes.ReplaceAll(p, []byte("value"), []byte("VALUE")) })
	damaged := contentOf(t, dir+firstTail)
	if good, report := examine(t, dir, true); !good {
		t.Fatal(report)
	}
	if !bytes.Equal(contentOf(t, dir+firstTail+".damaged"), damaged) {
		t.Error("the kept file differs from the damaged one")
	}
}

// Only in a cluster does the AOF replace the snapshot from which the AOF has begun.
func TestAStandaloneServerKeepsTheSnapshotThatItsAOFBeginsWith(t *testing.T) {
	dir := t.TempDir()
	session(t, dir, "no", "SET a 1", "SAVE")
	snapshot := contentOf(t, filepath.Join(dir, "dump.rdb"))
	session(t, dir, "yes", "SET a 2")
	if !bytes.Equal(contentOf(t, filepath.Join(dir, "dump.rdb")), snapshot) {
		t.Error("the snapshot has changed")
	}
}
