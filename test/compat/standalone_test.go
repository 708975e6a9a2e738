package compat

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/disk/check"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// standaloneForm is a way in which a server leaves its directory.
type standaloneForm struct {
	name       string
	first      release
	directives []string
	aof        bool
	killed     bool
}

var standaloneForms = []standaloneForm{
	{name: "snapshot", first: firstRelease},
	{name: "aof", first: firstWithAOF, aof: true},
	{name: "aof-killed", first: firstWithAOF, aof: true, killed: true, directives: []string{"--lockstep-shared-memory", ""}},
}

func standaloneDirectives(dir, appendonly string) []string {
	return []string{"--dir", dir, "--save", "3600 1", "--enable-debug-command", "yes", "--appendonly", appendonly}
}

// write leaves one database in the snapshot or in the AOF's base, and writes another one afterwards.
func (f standaloneForm) write(t *testing.T, r release, dir string) content {
	appendonly := "no"
	if f.aof {
		appendonly = "yes"
	}
	old := r.server(t)(t, slices.Concat(standaloneDirectives(dir, appendonly), f.directives)...)
	c := old.Client(t)
	reads := populate(t, c, "0", small, large)
	c.Must("OK", "SAVE")
	if f.aof {
		rewriteAOF(c)
	}
	want := remember(c, append(reads, populate(t, c, "9", small)...))
	if f.killed {
		old.Kill()
	} else {
		old.Stop(t)
	}
	return want
}

func TestStoredStandaloneDirectoriesOpenWhole(t *testing.T) {
	for _, form := range standaloneForms {
		t.Run(form.name, func(t *testing.T) {
			forReleasesSince(t, form.first, func(t *testing.T, r release) {
				dir, want := stored(t, r, "standalone-"+form.name, form.write)
				var report strings.Builder
				if good, err := check.Run(&report, dir, false); !good {
					t.Errorf("check: %v\n%s", err, &report)
				}
				if !form.aof {
					unconverted := t.TempDir()
					must(t, os.CopyFS(unconverted, os.DirFS(dir)))
					startsTwiceWith(t, want, standaloneDirectives(unconverted, "no"))
				}
				startsTwiceWith(t, want, standaloneDirectives(dir, "yes")) // which converts a snapshot
			})
		})
	}
}

// startsTwiceWith also checks what the first start has made of the directory.
func startsTwiceWith(t *testing.T, want content, directives []string) {
	t.Helper()
	for range 2 {
		s := servertest.Start(t, directives...)
		want.heldBy(t, s.Client(t))
		s.Stop(t)
	}
}
