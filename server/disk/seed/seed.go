// Package seed fills the data directory of a server that has never run: with a snapshot, or with
// what the directory of another server held at some time.
//
// It may be interrupted at any moment and repeated, and it never replaces data. It knows files, and
// no server: a new pod runs it before its server starts.
package seed

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir"
	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// markName is the file in a data directory that says what its data began with.
const markName = "seed"

// ErrHoldsData: the directory has data of its own, which Fill does not replace.
var ErrHoldsData = errors.New("holds data already, and is left as it is")

// Fill copies the data at source into dir. source is a snapshot, or the data directory of a server,
// which may be running. With a time, dir gets what that server's log held then; without one (the zero
// Time), everything. done says what was copied, for people; empty when nothing had to be.
//
// Fill may be cut off at any time and called again: a directory that was filled from the same source,
// with all that was written since, stays as it is. That also goes for one with other data, or that was
// filled for another owner, and then the error is ErrHoldsData.
//
// owner names whose data it is going to be, and may be empty. What was filled for the same owner stays as it
// is, even if the source has changed since or is gone: when a node restarts, Kubernetes has its pods do all of
// this again, perhaps months later.
func Fill(dir, source string, until time.Time, owner string) (done string, err error) {
	if filledFor(dir, owner) {
		return "", nil
	}
	info, err := os.Stat(source)
	if err != nil {
		return "", fmt.Errorf("look at the data to begin with: %w", err)
	}
	if !info.IsDir() {
		return fromSnapshot(dir, source, until, owner)
	}
	layout, err := datadir.Discover(source)
	if err != nil {
		return "", err
	}
	layout.Log.Memory = aof.SharedMemory{Dir: config.Default().SharedMemoryDir()}
	datadir.Steadily(layout.Log, func() bool {
		done, err = fromDirectory(dir, layout, until, owner)
		return err == nil
	})
	return done, err
}

func fromDirectory(dir string, source datadir.Layout, until time.Time, owner string) (done string, err error) {
	switch found, err := source.Survey(); {
	case err != nil:
		return "", err
	case found.Single != "":
		return "", fmt.Errorf("%s is a log of Redis 6 or older, and may be newer than any snapshot: start lockstep-server on a copy of that directory once, with appendonly yes, or name the snapshot itself", found.Single)
	case found.HasLog():
		return fromLog(dir, source, found, until, owner)
	}
	return fromSnapshot(dir, source.Snapshot, until, owner)
}

func fromSnapshot(dir, path string, until time.Time, owner string) (done string, err error) {
	if !until.IsZero() {
		return "", fmt.Errorf("%s has the data of one moment only: for another one, name the data directory of a server that keeps a log (appendonly yes)", path)
	}
	from, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("open snapshot: %w", err)
	}
	defer from.Close()
	info, err := from.Stat()
	if err != nil {
		return "", fmt.Errorf("open snapshot: %w", err)
	}
	begin := make([]byte, rdb.MagicLen)
	if _, err := io.ReadFull(from, begin); err != nil || !rdb.HasMagic(begin) {
		return "", fmt.Errorf("%s is not a snapshot: want a file such as Redis' dump.rdb", path)
	}
	if _, err := from.Seek(0, io.SeekStart); err != nil {
		return "", fmt.Errorf("read snapshot: %w", err)
	}
	there, err := mark(dir, fmt.Sprintf("%s %d %d\n", filepath.Base(path), info.Size(), info.ModTime().UnixNano()), owner)
	if there || err != nil {
		return "", err
	}
	if err := datadir.VerifySnapshot(path); err != nil {
		return "", err
	}
	if err := copyTo(filepath.Join(dir, datadir.SnapshotName), from); err != nil {
		return "", err
	}
	return "copied " + path, os.RemoveAll(filepath.Join(dir, datadir.SeedingName))
}

// filledFor reports whether the directory was filled for this owner before, and has its data.
func filledFor(dir, owner string) bool {
	known, err := os.ReadFile(filepath.Join(dir, markName))
	return err == nil && owner != "" && strings.HasSuffix(string(known), forLine(owner)) && datadir.HoldsData(dir)
}

func forLine(owner string) string { return "for " + owner + "\n" }

// mark notes in a new directory what its data begins with, and whose it is. there reports whether the data
// from that source is there already, for that owner. What was filled for another one is other data: it has
// been written to since, and each cluster finds its source under the same path.
func mark(dir, source, owner string) (there bool, err error) {
	if owner != "" {
		source += forLine(owner)
	}
	path := filepath.Join(dir, markName)
	has := datadir.HoldsData(dir)
	switch known, err := os.ReadFile(path); {
	case err == nil && string(known) == source && has:
		return true, nil
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return false, fmt.Errorf("read what the data began with: %w", err)
	case has && owner == "":
		return false, fmt.Errorf("%s %w: name a new or empty directory", dir, ErrHoldsData)
	case has:
		return false, fmt.Errorf("%s %w: delete its volume claim, or do without the data to begin with", dir, ErrHoldsData)
	}
	if err := makeDir(filepath.Join(dir, datadir.SeedingName)); err != nil {
		return false, fmt.Errorf("make the new data directory: %w", err)
	}
	// Before the data: a directory with data and without this mark is somebody else's.
	if err := durable.Replace(path, []byte(source), durable.FileMode); err != nil {
		return false, fmt.Errorf("note what the data begins with: %w", err)
	}
	return false, nil
}

// makeDir makes a directory and those above it, durably, unless they are there.
func makeDir(dir string) error {
	if dir = filepath.Clean(dir); exists(dir) {
		return nil
	}
	if err := makeDir(filepath.Dir(dir)); err != nil {
		return err
	}
	return aof.Disk{}.MakeDir(dir)
}

func copyTo(path string, from io.Reader) error {
	if err := durable.RemoveLeftovers(path); err != nil { // no server runs here yet
		return fmt.Errorf("remove what an interrupted copy has left: %w", err)
	}
	err := durable.ReplaceWith(path, durable.FileMode, func(to io.Writer) error {
		_, err := io.Copy(to, from)
		return err
	})
	if err != nil {
		return fmt.Errorf("copy snapshot: %w", err)
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}
