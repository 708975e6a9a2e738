package seed

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/lockstep-db/lockstep/server/disk/datadir"
	"github.com/lockstep-db/lockstep/server/disk/durable"
)

// Receive is Fill for a snapshot that arrives as a stream. One that is cut short or damaged
// leaves no data behind. If the directory was filled for the owner before, nothing is read.
func Receive(dir string, from io.Reader, owner string) (done string, err error) {
	if filledFor(dir, owner) {
		return "", nil
	}
	there, err := mark(dir, "stream\n", owner)
	if err != nil {
		return "", err
	}
	if there { // nothing says that it was the same stream
		return "", fmt.Errorf("%s %w: name a new or empty directory", dir, ErrHoldsData)
	}
	staging := filepath.Join(dir, datadir.SeedingName)
	staged := filepath.Join(staging, datadir.SnapshotName)
	if err := copyTo(staged, from); err != nil {
		return "", err
	}
	if err := datadir.VerifySnapshot(staged); err != nil {
		return "", err
	}
	if err := os.Rename(staged, filepath.Join(dir, datadir.SnapshotName)); err != nil {
		return "", fmt.Errorf("install snapshot: %w", err)
	}
	if err := durable.SyncDir(dir); err != nil {
		return "", fmt.Errorf("install snapshot: %w", err)
	}
	return "received the snapshot", os.RemoveAll(staging)
}
