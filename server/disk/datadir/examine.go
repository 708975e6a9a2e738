package datadir

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
)

// ExamineSnapshot reads a snapshot. damage is what is wrong with its content; err is why it cannot be
// read. A file of a newer server, or on a disk that fails, may be intact, and a repair must not cut it.
func ExamineSnapshot(path string) (contents snapshot.Contents, damage, err error) {
	f, err := os.Open(path)
	if err != nil {
		return contents, nil, err
	}
	defer f.Close()
	contents, err = snapshot.Examine(f)
	var format *rdb.FormatError
	if err == nil || errors.As(err, &format) || errors.Is(err, rdb.ErrChecksum) {
		return contents, err, nil
	}
	if info, statErr := f.Stat(); statErr == nil && snapshot.FailsChecksum(f, info.Size()) {
		return contents, fmt.Errorf("its checksum is wrong, and behind byte %d it reads as if this were so: %w", contents.Bytes, err), nil
	}
	return contents, nil, fmt.Errorf("examine %s: %w", path, err)
}

// OpenBase opens a file and reports whether it begins with a snapshot.
func OpenBase(path string) (file *os.File, isSnapshot bool, err error) {
	if file, err = os.Open(path); err != nil {
		return nil, false, err
	}
	var magic [rdb.MagicLen]byte
	n, err := io.ReadFull(file, magic[:])
	if err == nil || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		_, err = file.Seek(0, io.SeekStart)
	}
	if err != nil {
		_ = file.Close() // it was only read
		return nil, false, err
	}
	return file, aof.IsSnapshot(path, magic[:n]), nil
}

// BehindSnapshot judges what follows the snapshot in its file, from byte end on. Commands, as in the append-only
// file of Redis 4 to 6, are the newest writes, and the next save would discard them. log is the name that such a
// file has to have.
func BehindSnapshot(path string, end int64, log string) (warning string, err error) {
	file, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("open snapshot: %w", err)
	}
	defer file.Close()
	var first [1]byte
	switch _, err := file.ReadAt(first[:], end); {
	case errors.Is(err, io.EOF):
		return "", nil
	case err != nil:
		return "", fmt.Errorf("read behind the snapshot: %w", err)
	case first[0] != '*' && first[0] != '#':
		return fmt.Sprintf("What follows the snapshot in %s, from byte %d on, is no data, and is not loaded", path, end), nil
	}
	return "", fmt.Errorf("%s is an append-only file: commands follow its snapshot from byte %d on. To load all of it, rename it to %s and start with appendonly yes",
		path, end, log)
}

// VerifySnapshot returns an error unless a file is one whole snapshot.
func VerifySnapshot(path string) error {
	contents, err := wholeSnapshot(path)
	if err == nil {
		_, err = BehindSnapshot(path, contents.Bytes, LogName)
	}
	return err
}

func wholeSnapshot(path string) (snapshot.Contents, error) {
	contents, damage, err := ExamineSnapshot(path)
	if damage != nil {
		err = fmt.Errorf("%s is damaged: %w. Take another backup, or run lockstep-server check --repair on a copy", path, damage)
	}
	return contents, err
}

// VerifyBase reads the snapshot that a log begins with. The result is zero if it begins with commands.
func VerifyBase(log *aof.Stored) (snapshot.Contents, error) {
	if log.Base() == "" {
		return snapshot.Contents{}, nil
	}
	file, isSnapshot, err := OpenBase(log.Base())
	if err != nil {
		return snapshot.Contents{}, err
	}
	_ = file.Close() // it was only read
	if !isSnapshot {
		return snapshot.Contents{}, nil
	}
	return wholeSnapshot(log.Base())
}

// Steadily calls read again if that fails while a running server has changed the list of the log's files: a
// rewrite removes files under its readers.
func Steadily(log aof.Where, read func() (ok bool)) {
	const attempts = 5
	for range attempts {
		before, _ := os.ReadFile(log.Manifest()) // read meets the same error
		if read() {
			return
		}
		if after, _ := os.ReadFile(log.Manifest()); bytes.Equal(before, after) {
			return
		}
	}
}
