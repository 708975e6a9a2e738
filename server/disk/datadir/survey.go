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

// Survey is what a start with appendonly yes loads: Single, or else Log, or else the snapshot.
type Survey struct {
	Single  string      // the path of a log of Redis before version 7; "": none, or not the data
	Log     *aof.Stored // nil: there is no manifest
	Warning string      // of data that is passed over
}

// HasLog reports whether the manifest lists any files.
func (s Survey) HasLog() bool { return s.Log != nil && !s.Log.Empty() }

// Survey finds the data of a server that keeps a log. It changes nothing.
func (l Layout) Survey() (s Survey, err error) {
	if s.Log, err = l.Log.Find(); err != nil {
		return Survey{}, err
	}
	path := l.singlePath()
	single, err := os.Stat(path)
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return Survey{}, err
	case err != nil, !single.Mode().IsRegular(), single.Size() == 0, s.Log != nil && s.Log.Base() == path:
		if !s.HasLog() {
			s.Warning, err = l.withoutLog()
			return s, err
		}
		return s, nil
	case s.Log == nil, filepath.Base(s.Log.Base()) == l.Log.Name && !exists(s.Log.Base()): // a crash may interrupt the takeover
		s.Single = path
		return s, nil
	}
	// Redis goes by the manifest in any case, although the single file may have the newer data.
	listed, err := os.Stat(l.Log.Manifest())
	if err != nil {
		return Survey{}, err
	}
	if !s.HasLog() || single.ModTime().After(listed.ModTime()) || filepath.Base(s.Log.Base()) == l.Log.Name {
		return Survey{}, fmt.Errorf("there are two append-only files, %s and %s, and the first may have the newer data: move away the one that is not to be loaded", path, l.Log.Dir)
	}
	s.Warning = fmt.Sprintf("The append-only file %s is not loaded, since the log in %s is newer. To begin with that file instead, stop this server and move the directory away; otherwise remove the file", path, l.Log.Dir)
	return s, nil
}

// OpenLog is Survey for a server that holds the log's lock. It makes a single file the base of a log, as Redis 7 does.
func (l Layout) OpenLog() (Survey, error) {
	s, err := l.Survey()
	if err != nil || s.Single == "" {
		return s, err
	}
	if err := l.Log.TakeOver(s.Single); err != nil {
		return Survey{}, fmt.Errorf("take over the append-only file %s: %w", s.Single, err)
	}
	return l.Survey()
}

// SnapshotOnly judges a start with appendonly no. A primary does not start beside a log that may have newer data.
func (l Layout) SnapshotOnly() (warning string, err error) {
	switch path, err := l.loggedData(); {
	case err != nil && !l.Follows:
		return "", fmt.Errorf("an append-only file is there and may have the newest data, but appendonly is no: "+
			"repair it, or move it away: %w", err)
	case err != nil:
		return fmt.Sprintf("An append-only file is there, and is not loaded since appendonly is no: %v", err), nil
	case path == "":
		return l.withoutLog()
	case exists(l.Snapshot):
		if !l.Follows {
			err = l.passOverLog(path)
		}
		if err != nil {
			return "", err
		}
		return fmt.Sprintf("The append-only file %s is not loaded, since appendonly is no; %s is. Remove it unless it is needed",
			path, l.Snapshot), nil
	default:
		return "", fmt.Errorf("the data is in the append-only file %s, and appendonly is no: set it to yes, or move the file away to begin without data", path)
	}
}

// loggedData returns the first file of a log with data in it; "" when there is none.
func (l Layout) loggedData() (string, error) {
	if info, err := os.Stat(l.singlePath()); err == nil && info.Mode().IsRegular() && info.Size() > 0 {
		return l.singlePath(), nil
	}
	log, err := l.Log.Find()
	if log == nil || err != nil {
		return "", err
	}
	return log.Data()
}

// withoutLog looks for signs that a directory with no log, and perhaps no snapshot, is not meant to be empty.
func (l Layout) withoutLog() (warning string, err error) {
	if exists(l.Snapshot) {
		return "", nil
	}
	if path := filepath.Join(l.Dir, SeedingName); exists(path) {
		return "", fmt.Errorf("a seed or restore of %s has failed or is still running, so the data is not there: run lockstep-server --seed again or repeat the restore, or remove %s to begin without data", l.Dir, path)
	}
	others, _ := snapshotsIn(l.Dir) // a server need not be able to list its directory
	others = append(others, slices.DeleteFunc(aof.ManifestsIn(l.Dir), func(m string) bool { return m == l.Log.Manifest() })...)
	if len(others) == 0 {
		return "", nil
	}
	return fmt.Sprintf("This server begins without data, and does not load %s. If that is its data, stop it and set dbfilename, appenddirname and appendfilename to match", strings.Join(others, ", ")), nil
}
