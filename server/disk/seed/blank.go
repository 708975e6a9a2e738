package seed

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir"
	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// IsBlank reports whether a data directory has at most the files of a server that started
// there without data, was not written to, and has exited. In doubt it reports false.
func IsBlank(dir string) bool {
	log, snapshot := logIn(dir), filepath.Join(dir, datadir.SnapshotName)
	return !exists(filepath.Join(dir, datadir.LogName)) &&
		(!exists(snapshot) || blankSnapshot(snapshot) && unlocked(snapshot)) &&
		(!exists(log.Dir) || blankLog(log) && unlocked(log.Manifest()))
}

// RemoveBlank removes those files, to make way for a restore. It fails with ErrHoldsData unless IsBlank.
func RemoveBlank(dir string) error {
	if !IsBlank(dir) {
		return &fs.PathError{Op: "restore into", Path: dir, Err: ErrHoldsData}
	}
	// The log goes in one step, since half of it would look like damaged data.
	aside := filepath.Join(dir, "blank-"+datadir.LogDirName)
	if err := errors.Join(os.RemoveAll(aside), os.Rename(logIn(dir).Dir, aside)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return errors.Join(os.RemoveAll(aside), os.RemoveAll(filepath.Join(dir, datadir.SnapshotName)))
}

func logIn(dir string) aof.Where {
	return aof.Where{FS: aof.Disk{}, Dir: filepath.Join(dir, datadir.LogDirName), Name: datadir.LogName}
}

func unlocked(path string) bool {
	lock, err := durable.Acquire(path)
	if err == nil {
		lock.Release()
	}
	return err == nil
}

func blankSnapshot(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	r := rdb.NewReader(file)
	r.CutLongStrings()
	for {
		switch record, err := r.Next(); {
		case err != nil, record.Kind == rdb.KindEntry, record.Kind == rdb.KindFunction:
			return false
		case record.Kind == rdb.KindEnd:
			return true
		}
	}
}

func blankLog(where aof.Where) bool {
	log, err := where.Find()
	entries, unlisted := os.ReadDir(where.Dir)
	if err != nil || unlisted != nil {
		return false
	}
	for _, entry := range entries {
		// The manifest's lock has its name too. Other files may be data that was set aside.
		path := filepath.Join(where.Dir, entry.Name())
		if !strings.HasPrefix(path, where.Manifest()) && (log == nil || !slices.Contains(log.Files(), path)) {
			return false
		}
	}
	if log == nil || log.Empty() {
		return true
	}
	if log.Base() != "" && !blankSnapshot(log.Base()) {
		return false
	}
	base, err := datadir.VerifyBase(log)
	if err != nil {
		return false
	}
	end, err := log.Replay(base.Bytes, refuseWrites)
	return err == nil && end.Torn == nil && end.Offset <= 0
}

// refuseWrites admits only the SELECT with which each file of a log begins.
func refuseWrites(piece aof.Piece) error {
	var parser resp.Parser
	for rest := piece.Commands; len(rest) > 0; {
		words, n, err := parser.Next(rest)
		if err != nil || len(words) == 0 || !strings.EqualFold(string(words[0]), "SELECT") {
			return ErrHoldsData
		}
		rest = rest[n:]
	}
	return nil
}
