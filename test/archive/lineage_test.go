package archive_test

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// fill writes n keys at once.
func fill(c *servertest.Client, prefix string, n int) {
	c.Do("EVAL", "for i = 1, ARGV[2] do redis.call('SET', ARGV[1] .. i, i) end", "0", prefix, strconv.Itoa(n))
}

func stamp(t time.Time) string { return t.Format(time.RFC3339Nano) }

func (l location) listing() control.Listing {
	l.t.Helper()
	listings, err := l.list()
	must(l.t, err)
	return listings[len(listings)-1]
}

// archiveKeys archives a server while it gets n more keys.
func (l location) archiveKeys(source *servertest.Instance, prefix string, n int, flags ...string) {
	l.t.Helper()
	a, c := l.begin(source, flags...), source.Client(l.t)
	fill(c, prefix, n)
	c.Must("PONG", "PING") // the stream has left by now
	a.stop()
}

func TestRestartsFromAnOldSnapshotChangeNoPastTime(t *testing.T) {
	t.Parallel()
	dir, l := t.TempDir(), newDirectory(t)
	source := startServer(t, "--appendonly", "no", "--dir", dir)
	c, a := source.Client(t), l.begin(source)
	fill(c, "saved", 10)
	c.Must("OK", "SAVE")
	snapshot, err := os.ReadFile(filepath.Join(dir, "dump.rdb"))
	must(t, err)
	past := map[string]string{}
	for _, lost := range []int{1000, 500} {
		fill(c, "lost", lost)
		past[moment()] = c.Text("DBSIZE")
		l.settle(c)
		a.stop()
		past[moment()] = c.Text("DBSIZE") // while the server is down

		dir = t.TempDir()
		must(t, os.WriteFile(filepath.Join(dir, "dump.rdb"), snapshot, 0o600))
		source = startServer(t, "--appendonly", "no", "--dir", dir)
		c, a = source.Client(t), l.run(source).await("abandoned branch").await("following")
	}
	histories := l.settle(c).Histories
	if len(histories) != 3 || histories[0].State != control.Abandoned {
		t.Fatalf("histories: %+v", histories)
	}
	for at, keys := range past {
		l.restore("--until", at).Must(keys, "DBSIZE")
	}
	l.restore("--history", histories[0].ID[:12]).Must("1010", "DBSIZE")
	l.restore().Must("10", "DBSIZE")
	l.expect(control.Restored, histories[1].ID[:12]+" (abandoned", "restore", t.TempDir())
	l.expect(control.TargetUnreachable, "does not name one history", "restore", t.TempDir(), "--history", "typo")
	l.expect(control.Verified, "", "verify")
}

func TestTwoServersInOneArchiveAreToldApart(t *testing.T) {
	t.Parallel()
	first, second, l := startServer(t), startServer(t), newDirectory(t)
	fill(first.Client(t), "k", 100)
	fill(second.Client(t), "k", 3)
	a := l.begin(first)
	l.begin(second)
	both := moment()
	l.settle(second.Client(t))
	servertest.Until(t, "the first goes on", func() error {
		h := l.listing().Histories
		return unless(h[0].To.After(h[1].From.Add(2*time.Second)), h)
	})
	a.await("another archiver writes")
	l.expect(control.AmbiguousHistory, "100 keys", "restore", t.TempDir())
	l.expect(control.AmbiguousHistory, "3 keys", "restore", t.TempDir(), "--until", both)
	l.restore("--until", both, "--history", l.listing().Histories[0].ID).Must("100", "DBSIZE")
}

func TestTheLatestStateIsNotThatOfAServerThatCameBackEmpty(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(testing.TB, ...string) *servertest.Instance{"Lockstep": servertest.Start, "Redis": servertest.StartRedis} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newDirectory(t)
			l.archiveKeys(start(t, "--repl-diskless-sync-delay", "0"), "k", 0)
			l.archiveKeys(start(t, "--repl-diskless-sync-delay", "0"), "k", 1010)
			l.restore().Must("1010", "DBSIZE") // an empty history gives way
			for range 2 {
				l.archiveKeys(start(t, "--repl-diskless-sync-delay", "0"), "k", 0)
				l.expect(control.AmbiguousHistory, "unrelated", "restore", t.TempDir(), "--allow-empty")
			}
			l.restore("--until", stamp(l.listing().Ranges[1].To)).Must("1010", "DBSIZE")
			l.expect(control.Restored, "with 0 keys", "restore", t.TempDir(), "--history", "newest")
		})
	}
}

func TestRedisKeepsItsDataUnderANewReplicationID(t *testing.T) {
	t.Parallel()
	source, l := servertest.StartRedis(t, "--repl-diskless-sync-delay", "0", "--enable-debug-command", "yes"), newDirectory(t)
	l.archiveKeys(source, "a", 10)
	source.Client(t).Must("OK", "DEBUG", "CHANGE-REPL-ID") // as a restart from its AOF does
	l.archiveKeys(source, "b", 10)
	l.restore().Must("20", "DBSIZE")
}

func TestOneCommandSurvivesAnyNumberOfLosses(t *testing.T) {
	t.Parallel()
	l := newDirectory(t)
	l.env = map[string]string{control.EnvNamespace: "shop"}
	l.archiveKeys(startServer(t), "first", 10, "--archive", "a")
	early := stamp(l.listing().Ranges[0].To)
	var source *servertest.Instance
	for _, name := range []string{"b", "c", "d"} {
		dir := t.TempDir()
		l.expect(control.Restored, "", "restore", dir, "--allow-empty", "--for", name, "--rdb="+strconv.FormatBool(name == "c"))
		l.expect(control.Kept, "", "restore", dir, "--allow-empty", "--for", "recreated")
		source = startServer(t, "--dir", dir)
		l.archiveKeys(source, name, 10, "--archive", name)
	}
	l.archiveKeys(source, "e", 10, "--archive", "e") // recreated on its volumes
	if last := l.listing(); last.Parent != "d" || last.Namespace != "shop" {
		t.Errorf("the last archive: %+v", last)
	}
	l.restore().Must("50", "DBSIZE")
	l.restore("--until", early).Must("10", "DBSIZE")
	l.expect(control.TargetUnreachable, "that time is in archive a (", "restore", t.TempDir(), "--archive", "e", "--until", early)

	dir := t.TempDir()
	l.expect(control.Restored, "written in namespace shop", "restore", dir, "--namespace", "staging", "--archive", "e")
	l.archiveKeys(startServer(t, "--dir", dir), "f", 1, "--archive", "f", "--namespace", "staging")
	l.restore().Must("50", "DBSIZE")
	l.restore("--namespace", "staging").Must("51", "DBSIZE")
	l.restore("--in-place", "--archive", "young").Must("50", "DBSIZE")
	l.expect(control.NoBackup, "", "restore", t.TempDir(), "--in-place", "--archive", "young", "--namespace", "third")

	l.begin(startServer(t), "--archive", "g").await("without the data of the earlier archive e")
	l.expect(control.AmbiguousArchive, "namespace shop", "restore", t.TempDir())
}

func TestAnotherNamespacesArchiveIsReadOnlyByName(t *testing.T) {
	t.Parallel()
	l := newDirectory(t)
	l.archiveKeys(startServer(t), "key", 100, "--archive", "a", "--namespace", "prod", "--backup", "nightly")
	l.env = map[string]string{control.EnvNamespace: "staging"}
	dir := t.TempDir()
	l.expect(control.Empty, "namespace prod", "restore", dir, "--allow-empty")
	startServer(t, "--dir", dir).Client(t).Must("0", "DBSIZE")
	l.expect(control.NoBackup, "archive.id in a spec: a (", "restore", t.TempDir())
	l.expect(control.NoBackup, "--archive", "verify")
	if listed := l.listing(); listed.Namespace != "prod" {
		t.Errorf("the listing is %+v", listed)
	}
	l.restore("--archive", "a").Must("100", "DBSIZE")

	t.Log("nor does the name of a backup lead out of a namespace that has an archive")
	l.archiveKeys(startServer(t), "own", 1, "--archive", "b")
	l.expect(control.TargetUnreachable, "there is no backup", "restore", t.TempDir(), "--backup", "nightly")
}

func TestACopyBesideItsOriginalDoesNotSucceedIt(t *testing.T) {
	t.Parallel()
	source, l, dir := startServer(t), newDirectory(t), t.TempDir()
	l.begin(source, "--archive", "a")
	l.expect(control.Restored, "", "restore", dir)
	l.begin(startServer(t, "--dir", dir), "--archive", "b")
	l.settle(source.Client(t))
	l.expect(control.AmbiguousArchive, "", "restore", t.TempDir())
}

// The archive is one of the first release with backups.
func TestARestoreInPlaceContinuesTheArchive(t *testing.T) {
	t.Parallel()
	l := formatOne(t)
	for i, appendOnly := range []string{"yes", "no", "yes"} {
		dir := t.TempDir()
		restore := []string{"restore", dir, "--in-place", "--rdb=" + strconv.FormatBool(appendOnly == "no")}
		empty := startServer(t, "--dir", dir, "--appendonly", appendOnly)
		empty.Client(t).Must("OK", "SAVE")
		l.expect(control.Kept, "", restore...) // it is still running
		empty.Stop(t)
		l.expect(control.Restored, "", restore...)
		l.expect(control.Kept, "", restore...)

		source := startServer(t, "--dir", dir, "--appendonly", appendOnly)
		c, a := source.Client(t), l.run(source).await("following")
		c.Must(strconv.Itoa(i+1), "INCR", "losses")
		if listing := l.settle(c); len(listing.Ranges) != 1 || len(listing.Histories) != 1 {
			t.Fatalf("the history does not go on: %+v", listing)
		}
		a.stop()
	}
	c := l.restore()
	c.Must("3", "GET", "losses")
	c.Must("OK", "SELECT", "3")
	c.Must("after", "GET", "n")
	l.expect(control.Verified, "give the digest", "verify")
}

func TestARestoreInPlaceSetsOlderDataAside(t *testing.T) {
	t.Parallel()
	for _, appendOnly := range []string{"yes", "no"} {
		l, dir := formatOne(t), t.TempDir()
		stale := startServer(t, "--dir", dir, "--appendonly", appendOnly)
		stale.Client(t).Must("OK", "SET", "stale", "kept")
		stale.Client(t).Must("OK", "SAVE")
		stale.Stop(t)
		restore := []string{"restore", dir, "--in-place", "--rdb=" + strconv.FormatBool(appendOnly == "no"), "--displace"}
		l.expect(control.Kept, "as much as the archive", append(restore, "1000000000")...)
		l.expect(control.Restored, "", append(restore, "1")...)
		startServer(t, "--dir", dir, "--appendonly", appendOnly).Client(t).Must("0", "EXISTS", "stale")
		startServer(t, "--dir", filepath.Join(dir, "displaced-1"), "--appendonly", appendOnly).Client(t).Must("kept", "GET", "stale")
	}
}
