package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/server/disk/aof"
)

// The names in the directory of a server that is told no others.
const (
	SnapshotName = "dump.rdb"
	LogDirName   = "appendonlydir"
	LogName      = "appendonly.aof"
)

// SeedingName is the directory that exists from before a seed copies its first byte until the data is complete.
const SeedingName = "seed-appendonlydir"

// ErrAmbiguous says that only a server's configuration could tell which files are the data.
var ErrAmbiguous = errors.New("name the one that is meant")

// Layout is where a server keeps its data. None of the files need exist.
type Layout struct {
	Dir      string
	Snapshot string // the path of the file that the save rules write
	Log      aof.Where
	// Follows says that the server gets what it lacks from a primary, or is elected only with the newest data.
	Follows bool
	// LogImplied says that the log is on by default. So nobody has said that it takes precedence over a snapshot.
	LogImplied bool
}

// Discover works out the layout of a directory whose server's configuration is not at hand.
func Discover(dir string) (Layout, error) {
	l := Layout{Dir: dir, Snapshot: filepath.Join(dir, SnapshotName), Log: aof.Where{FS: aof.Disk{}, Dir: filepath.Join(dir, LogDirName), Name: LogName}}
	manifests := slices.DeleteFunc(aof.ManifestsIn(dir), func(m string) bool { return filepath.Base(filepath.Dir(m)) == SeedingName })
	if len(manifests) > 1 {
		return l, fmt.Errorf("%s holds more than one log (%s): %w, by its directory", dir, strings.Join(manifests, ", "), ErrAmbiguous)
	}
	if len(manifests) == 1 {
		l.Log = aof.WhereOf(manifests[0])
	}
	snapshots, err := snapshotsIn(dir)
	switch {
	case err != nil || exists(l.Snapshot):
	case len(snapshots) == 1:
		l.Snapshot = snapshots[0]
	case len(snapshots) > 1 && len(manifests) == 0:
		err = fmt.Errorf("%s holds more than one snapshot (%s): %w", dir, strings.Join(snapshots, ", "), ErrAmbiguous)
	}
	return l, err
}

// snapshotsIn leaves out the bases of logs, and the unfinished files of Redis.
func snapshotsIn(dir string) (paths []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if name := e.Name(); !e.IsDir() && strings.HasSuffix(name, ".rdb") && !strings.HasSuffix(name, ".base.rdb") && !strings.HasPrefix(name, "temp-") {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths, err
}

// HoldsData reports whether a directory has a snapshot or a log under the default names.
func HoldsData(dir string) bool {
	return slices.ContainsFunc([]string{SnapshotName, LogDirName, LogName}, func(name string) bool { return exists(filepath.Join(dir, name)) })
}

// HasFiles reports whether the snapshot or the log's directory exists.
func (l Layout) HasFiles() bool { return exists(l.Snapshot) || exists(l.Log.Dir) }

// singlePath is where Redis before version 7 keeps its log, as one file.
func (l Layout) singlePath() string { return filepath.Join(l.Dir, l.Log.Name) }

// exists errs on the side of yes.
func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}
