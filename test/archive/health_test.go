package archive_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestWhatTheStoreLosesIsReplaced(t *testing.T) {
	t.Parallel()
	for name, pattern := range map[string]string{"everything": "", "a part": "base/*/*/*.zst", "the log": "log"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			source, l := startServer(t), newDirectory(t)
			c, a := source.Client(t), l.begin(source)
			fill(c, "k", 10)
			l.settle(c)
			must(t, os.Rename(l.objects(pattern)[0], filepath.Join(t.TempDir(), "lost")))
			servertest.Until(t, "there is a new base", func() error { return unless(strings.Count(a.log.String(), "base complete") > 1, "not yet") })
			fill(c, "later", 10)
			l.settle(c)
			l.restore().Must("20", "DBSIZE")
		})
	}
}

func TestAnEndWithoutABackupIsAFailure(t *testing.T) {
	t.Parallel()
	source := startServer(t)
	source.Client(t).Must("OK", "CONFIG", "SET", "requirepass", "secret")
	a := newDirectory(t).run(source).await("NOAUTH")
	must(t, a.cmd.Process.Signal(syscall.SIGTERM))
	if a.wait() == nil {
		t.Error("it exited with status 0")
	}
	a.await("is not backed up")
}

func TestARestoreGoesAroundADamagedBase(t *testing.T) {
	t.Parallel()
	for _, object := range []string{"*.zst", "manifest.json"} {
		l := formatOne(t)
		must(t, os.WriteFile(l.objects("base/*/*-named/" + object)[0], []byte("rot"), 0o600))
		l.expect(control.Restored, "an older base was used", "restore", t.TempDir())
		c := l.restore("--before-flush")
		c.Must("OK", "SELECT", "3")
		c.Must("4", "GET", "n")
		must(t, os.Remove(l.objects("base/*/*/*.zst")[0]))
		l.expect(control.Damaged, "is missing", "restore", t.TempDir())
	}
}

func TestARecentDrillIgnoresOldDamage(t *testing.T) {
	t.Parallel()
	l := formatOne(t)
	must(t, os.Remove(l.objects("log/*/*")[0]))
	l.expect(control.Verified, "", "verify", "--recent")
	l.expect(control.Damaged, "is missing", "verify")
}

func TestAShardOfARedisClusterIsNamed(t *testing.T) {
	t.Parallel()
	l := newDirectory(t)
	l.begin(servertest.StartRedis(t, "--repl-diskless-sync-delay", "0", "--cluster-enabled", "yes", "--cluster-port", strconv.Itoa(servertest.FreePort(t)))).await("one shard")
	l.expect(control.Verified, "only one shard", "verify")
}

func TestACommandThatCannotBeReplayedIsNamed(t *testing.T) {
	t.Parallel()
	// A renamed command stands for one of a module.
	source, l := servertest.StartRedis(t, "--repl-diskless-sync-delay", "0", "--rename-command", "SADD", "VADD"), newDirectory(t)
	a := l.begin(source)
	pipeline(source.Client(t), "SET k v\nPUBLISH c m\nVADD s m\n")
	a.await("VADD").stop()
	_, before, _ := strings.Cut(l.expect(control.Restored, "VADD", "restore", t.TempDir()).Warnings[0], "--until ")
	l.restore("--until", before).Must("1", "DBSIZE")
}

func TestANearlyRightLocationIsNotEmpty(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	must(t, os.CopyFS(root+"/backups/shop", os.DirFS("testdata/format-1")))
	must(t, os.CopyFS(root+"/volume/lost+found", os.DirFS("testdata/format-1/default")))
	for path, hint := range map[string]string{"/backups/shop/default": "--archive", "/backups": `add "/shop"`, "/backups/shop/default/log": "not empty"} {
		location{t: t, url: root + path}.expect(control.WrongLocation, hint, "restore", t.TempDir(), "--allow-empty")
	}
	location{t: t, url: root + "/volume"}.expect(control.Empty, "", "restore", t.TempDir(), "--allow-empty")
}

func TestAnIdleLinkIsKept(t *testing.T) {
	t.Parallel()
	primary, replica := startServer(t, "--repl-ping-replica-period", "50"), startServer(t)
	follow(t, replica, primary)
	a, c := newDirectory(t).begin(primary, "--source", "redis://"+replica.Addr), replica.Client(t)
	const field = "total_connections_received"
	for range 2 {
		before := c.Info("stats")[field]
		servertest.Until(t, "the archiver checks on its source", func() error { return unless(c.Info("stats")[field] != before, before) })
	}
	if strings.Contains(a.log.String(), "replication failed") {
		t.Error("it gave the link up")
	}
}
