package compat

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// They would drop the ledger, and serve hidden keys. The first release reads no note of a snapshot, so only
// the operator keeps it out of a shard.
func TestReleasesRefuseTheSnapshotOfAShard(t *testing.T) {
	header := snapshot.Header{Ledger: "1 Assigned 0-99 - 0-99@1"}
	file, dir := header.Append(nil), t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "dump.rdb"), rdb.AppendEOF(file, rdb.Checksum(0, file)), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := servertest.TryStart(t, "--dir", dir); err != nil {
		t.Fatal(err)
	}
	for _, commit := range []string{"3b3996ba", "fca52b6a"} {
		program := filepath.Join(released(t, commit), "bin/lockstep-server")
		ctx, cancel := context.WithTimeout(t.Context(), servertest.Deadline)
		output, err := exec.CommandContext(ctx, program, "--dir", dir, "--bind", "127.0.0.1", "--port", strconv.Itoa(servertest.FreePort(t))).CombinedOutput()
		cancel()
		if err == nil || !strings.Contains(string(output), "a note about") {
			t.Errorf("%s: %v\n%s", commit, err, output)
		}
	}
}
