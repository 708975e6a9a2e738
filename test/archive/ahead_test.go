package archive_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/control"
)

func TestARestoreTakesOnlyAnArchiveThatIsAheadOfTheVolumes(t *testing.T) {
	t.Parallel()
	l, source := newDirectory(t), startServer(t)
	aheadOf := func(dir, id string, offset int64) []string {
		return []string{"restore", dir, "--in-place", "--ahead-of", fmt.Sprintf("%s:%d", id, offset)}
	}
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
