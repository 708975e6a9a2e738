package compat

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// The released server and archiver write an archive. The present archiver restores every kind of target from
// it, both before and after it has continued it.
func TestABackupArchiveOpensWholeAndIsContinued(t *testing.T) {
	forReleasesSince(t, firstWithArchives, openAndContinueArchive)
}

func openAndContinueArchive(t *testing.T, commit string) {
	const name = "lockstep-archiver"
	old, now, location := releasedProgram(t, commit, name), rig.Program(t, name), t.TempDir()
	directives := []string{"--appendonly", "yes", "--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "1"}
	source := startReleased(t, commit, directives...)
	c := source.Client(t)
	archive := func(program, ready string) *rig.Process {
		return rig.Start(t, exec.Command(program, "run", "--source", "redis://"+source.Addr, "--to", location, "--interval", "100ms", "--backup", "first"), ready)
	}
	// settle returns a time after all writes so far, once the archive has reached it.
	settle := func(program string) string {
		at := time.UnixMilli(streamclock.TickEnd(time.Now().UnixMilli()) + streamclock.Tick).Format(time.RFC3339Nano)
		servertest.Until(t, "the archive is current", func() error {
			c.Do("PUBLISH", "tick", "") // sooner than a heartbeat
			if out, err := exec.Command(program, "restore", "--from", location, "--until", at, t.TempDir()).CombinedOutput(); err != nil {
				return fmt.Errorf("%w: %s", err, out)
			}
			return nil
		})
		return at
	}
	targets := map[string]content{} // by the flags of restore
	restoreAll := func(t *testing.T) {
		run(t, present, now, "verify", "--from", location)
		for flags, want := range targets {
			t.Log("restore", flags)
			dir := t.TempDir()
			run(t, present, now, append([]string{"restore", "--from", location, dir}, strings.Fields(flags)...)...)
			want.heldBy(t, servertest.Start(t, append(directives, "--dir", dir)...).Client(t))
		}
	}

	reads := populate(t, c, "0")
	targets["--backup first"] = remember(c, reads)
	archiver := archive(old, "base complete")
	reads = append(reads, populate(t, c, "1")...)
	targets["--until "+settle(old)] = remember(c, reads)
	reads = append(reads, populate(t, c, "2")...)
	targets["--before-flush"] = remember(c, reads)
	c.Must("OK", "FLUSHDB")
	targets[""] = remember(c, reads)
	settle(old)
	archiver.Stop(t)
	t.Run("as released", restoreAll)

	archiver = archive(now, "following")
	targets[""] = remember(c, append(reads, populate(t, c, "3")...))
	settle(now)
	archiver.Stop(t)
	t.Run("continued", restoreAll)
}
