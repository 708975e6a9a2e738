package archive_test

import (
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/servertest"
)

func aheadOf(dir, id string, offset int64) []string {
	return []string{"restore", dir, "--in-place", "--ahead-of", fmt.Sprintf("%s:%d", id, offset)}
}

func TestARestoreTakesOnlyAnArchiveThatIsAheadOfTheVolumes(t *testing.T) {
	t.Parallel()
	l, source := newDirectory(t), startServer(t)
	l.expect(control.Empty, "no archive has more", aheadOf(t.TempDir(), strings.Repeat("a", 40), 1)...)

	l.archiveKeys(source, "key", 10)
	info := source.Client(t).Info("replication")
	id := info["master_replid"]
	end, err := strconv.ParseInt(info["master_repl_offset"], 10, 64)
	must(t, err)
	l.expect(control.Empty, "none has their history", aheadOf(t.TempDir(), strings.Repeat("a", 40), 1)...)
	l.expect(control.Empty, "ends at offset", aheadOf(t.TempDir(), id, end)...)

	dir := t.TempDir()
	l.expect(control.Restored, "", aheadOf(dir, id, end/2)...)
	startServer(t, "--dir", dir, "--appendonly", "yes").Client(t).Must("10", "DBSIZE")
}

// An AOF does not sync heartbeats, so after a power loss the volumes of an idle cluster end before its archive.
func TestHeartbeatsDoNotPutTheArchiveAhead(t *testing.T) {
	t.Parallel()
	l, source := newDirectory(t), startServer(t, "--repl-ping-replica-period", "3600")
	c, archiver := source.Client(t), l.begin(source)
	fill(c, "key", 10)
	id, lastWrite := c.Info("replication")["master_replid"], offsetOf(t, c)
	c.Must("OK", "CONFIG", "SET", "repl-ping-replica-period", "1")
	for range 2 { // the second archiver learns from the store where the last write is
		idleSince := offsetOf(t, c)
		servertest.Until(t, "a heartbeat is sent", func() error { return unless(offsetOf(t, c) > idleSince, idleSince) })
		l.settle(c)
		archiver.stop()
		l.expect(control.Empty, "no archive has more", aheadOf(t.TempDir(), id, lastWrite)...)
		l.expect(control.Restored, "", aheadOf(t.TempDir(), id, lastWrite-1)...)
		archiver = l.run(source).await("following")
	}
}

func TestAnArchiveThatNeverHadABaseIsNotDamaged(t *testing.T) {
	t.Parallel()
	store := &fakeS3{intercept: func(w http.ResponseWriter, r *http.Request) bool {
		return r.Method == http.MethodPut && strings.Contains(r.URL.Path, "/base/") && hang(r)
	}}
	l, source := store.start(t), startServer(t)
	c := source.Client(t)
	segments := func() int { return len(store.below("default/log/")) }
	for range 2 { // the second archiver continues the unfinished archive
		archiver, before := l.run(source).await("following"), segments()
		fill(c, "key", 10)
		servertest.Until(t, "the log is uploaded", func() error { return unless(segments() > before, before) })
		archiver.kill()
		l.expect(control.Empty, "no archive has more", aheadOf(t.TempDir(), c.Info("replication")["master_replid"], offsetOf(t, c))...)
		l.expect(control.NoBackup, "no backup", "restore", t.TempDir())
	}
}

func TestAnArchiveThatHasLostItsBasesIsDamaged(t *testing.T) {
	t.Parallel()
	l, source := newDirectory(t), startServer(t)
	l.archiveKeys(source, "key", 10)
	must(t, os.RemoveAll(l.objects("base")[0]))
	l.expect(control.Damaged, "no complete base", "restore", t.TempDir(), "--allow-empty")
	l.expect(control.Damaged, "no complete base", aheadOf(t.TempDir(), source.Client(t).Info("replication")["master_replid"], 1)...)
}
