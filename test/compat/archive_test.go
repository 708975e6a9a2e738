package compat

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

var sourceDirectives = []string{
	"--appendonly", "yes", "--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "1",
}

// recording is an archiver that follows a standalone server.
type recording struct {
	*rig.Process
	program, location string
	source            *servertest.Client
}

// record returns when the archiver has logged ready. The archiver keeps everything, however old the archive has become.
func record(t *testing.T, program, location string, source *servertest.Instance, ready string) recording {
	t.Helper()
	command := exec.Command(program, "run", "--source", "redis://"+source.Addr, "--to", location,
		"--interval", "100ms", "--retention", "0", "--backup", "first")
	return recording{rig.Start(t, command, ready), program, location, source.Client(t)}
}

// settle returns a time after all writes so far, once the archive has reached that time.
func (r recording) settle(t *testing.T) string {
	t.Helper()
	at := time.UnixMilli(streamclock.TickEnd(time.Now().UnixMilli()) + streamclock.Tick).UTC().Format(time.RFC3339Nano)
	servertest.Until(t, "the archive is current", func() error {
		r.source.Do("PUBLISH", "tick", "") // sooner than a heartbeat
		if out, err := exec.Command(r.program, "restore", "--from", r.location, "--until", at, t.TempDir()).CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
	return at
}

// targets are what an archive restores, by the flags of restore.
type targets map[string]content

func (all targets) restoreFrom(t *testing.T, location string) {
	t.Helper()
	archiver := rig.Program(t, control.Program)
	run(t, present, archiver, "verify", "--from", location)
	if len(all) == 0 {
		t.Fatal("no targets were recorded")
	}
	for flags, want := range all {
		t.Log("restore", flags)
		dir := t.TempDir()
		run(t, present, archiver, append([]string{"restore", "--from", location, dir}, strings.Fields(flags)...)...)
		want.heldBy(t, servertest.Start(t, slices.Concat(sourceDirectives, []string{"--dir", dir})...).Client(t))
	}
}

// writeArchive leaves an archive with every kind of target in the folder location, and its server's directory in source.
func writeArchive(t *testing.T, r release, dir string) targets {
	must(t, os.Mkdir(filepath.Join(dir, "source"), 0o700))
	source := r.server(t)(t, slices.Concat(sourceDirectives, []string{"--dir", filepath.Join(dir, "source")})...)
	c, all := source.Client(t), targets{}
	reads := populate(t, c, "0", small, large)
	rewriteAOF(c) // a base is smaller than the commands
	all["--backup first"] = remember(c, reads)
	archiver := record(t, r.program(t, control.Program), filepath.Join(dir, "location"), source, "base complete")
	reads = append(reads, populate(t, c, "1", small)...)
	all["--until "+archiver.settle(t)] = remember(c, reads)
	reads = append(reads, populate(t, c, "2", small)...)
	all["--before-flush"] = remember(c, reads)
	c.Must("OK", "FLUSHDB")
	all[""] = remember(c, reads)
	archiver.settle(t)
	archiver.Stop(t)
	source.Stop(t)
	return all
}

func TestStoredArchivesOpenWholeAndAreContinued(t *testing.T) {
	forReleasesSince(t, firstWithArchives, func(t *testing.T, r release) {
		dir, all := stored(t, r, "archive", writeArchive)
		location := filepath.Join(dir, "location")
		t.Run("as released", func(t *testing.T) { all.restoreFrom(t, location) })
		t.Run("without its bases", func(t *testing.T) { isDamagedWithoutBases(t, location) })

		source := servertest.Start(t, slices.Concat(sourceDirectives, []string{"--dir", filepath.Join(dir, "source")})...)
		archiver := record(t, rig.Program(t, control.Program), location, source, "following")
		all[""] = remember(archiver.source, populate(t, archiver.source, "3", small))
		archiver.settle(t)
		archiver.Stop(t)
		t.Run("continued", func(t *testing.T) { all.restoreFrom(t, location) })
	})
}

// isDamagedWithoutBases checks that a log whose bases are lost does not pass for an archive that has only just begun, which
// would let a cluster start empty. Segments of the first archivers have no archive.Tip that tells the two apart.
func isDamagedWithoutBases(t *testing.T, location string) {
	damaged := t.TempDir()
	must(t, os.CopyFS(damaged, os.DirFS(location)))
	must(t, os.RemoveAll(filepath.Join(damaged, "default", "base")))
	out, err := exec.Command(rig.Program(t, control.Program), "restore", "--allow-empty", "--from", damaged, t.TempDir()).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "no complete base") {
		t.Errorf("restore: %v\n%s", err, out)
	}
}

// writeTwoHistories archives two servers in turn. The second has the keys of the first under an unrelated replication ID.
func writeTwoHistories(t *testing.T, r release, location string) targets {
	all := targets{}
	for _, history := range []string{"older", "newer"} {
		source := r.server(t)(t, sourceDirectives...)
		c := source.Client(t)
		reads := append(populate(t, c, "0", small), []string{"GET", "history"})
		archiver := record(t, r.program(t, control.Program), location, source, "base complete")
		c.Must("OK", "SET", "history", history)
		all["--until "+archiver.settle(t)] = remember(c, reads)
		if !r.since(firstWithShards) { // later manifests say that the histories are unrelated, so a person has to choose
			all[""] = remember(c, reads)
		}
		archiver.Stop(t)
	}
	return all
}

// Manifests without provenance do not say whether a history continues the one before. The numbers of keys decide then.
func TestStoredArchivesWithTwoHistoriesOpenWhole(t *testing.T) {
	forReleasesSince(t, firstWithArchives, func(t *testing.T, r release) {
		location, all := stored(t, r, "archive-two-histories", writeTwoHistories)
		all.restoreFrom(t, location)
	})
}
