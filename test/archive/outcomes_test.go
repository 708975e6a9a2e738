package archive_test

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	contracts "github.com/lockstep-db/lockstep/test/rig/contract"
)

// The simulation's restore passes the same test. The flags are those of a pod that heals its cluster.
func TestContractOfARestore(t *testing.T) {
	t.Parallel()
	refusing := &fakeS3{intercept: func(w http.ResponseWriter, _ *http.Request) bool {
		return refuse(w, http.StatusForbidden, "AccessDenied")
	}}
	stores := map[contracts.Store]location{
		contracts.StoreIsEmpty: newDirectory(t), contracts.StoreHasArchive: newDirectory(t), contracts.StoreRefuses: refusing.start(t),
	}
	data := t.TempDir()
	source := startServer(t, "--dir", data, "--appendonly", "no", "--repl-ping-replica-period", "3600")
	stores[contracts.StoreHasArchive].archiveKeys(source, "key", 10)
	client := source.Client(t)
	client.Must("OK", "SAVE")
	history, end := client.Info("replication")["master_replid"], offsetOf(t, client)

	contracts.Restore(t, func(t *testing.T, c contracts.RestoreCase, want control.Outcome) {
		l, dir := stores[c.Store], t.TempDir()
		l.t = t
		id, offset := history, end/2
		switch c.Position {
		case contracts.AtArchivesEnd:
			offset = end
		case contracts.InOtherHistory:
			id = strings.Repeat("a", len(history))
		case contracts.BehindArchive:
		}
		args := []string{"restore", dir, "--in-place", "--for", "cluster/1"}
		if c.Recreated {
			args = append(args, "--ahead-of", fmt.Sprintf("%s:%d", id, offset))
		}
		if c.Volume != contracts.VolumeIsEmpty {
			must(t, os.CopyFS(dir, os.DirFS(data)))
		}
		if c.Volume == contracts.VolumeIsStale {
			args = append(args, "--displace", fmt.Sprint(offset))
		}
		l.expect(want, "", args...)
	})
}
