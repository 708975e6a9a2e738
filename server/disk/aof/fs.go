package aof

import (
	"errors"
	"io"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/server/disk/durable"
)

// FS is the part of a file system that a log needs. The errors are those of package os: a
// missing file is fs.ErrNotExist.
type FS interface {
	MakeDir(path string) error
	List(dir string) ([]string, error)
	Open(path string) (io.ReadCloser, error)
	// Size is how many bytes a file has.
	Size(path string) (int64, error)
	// Create makes an empty file, also in the place of an old one. What is written to it
	// goes to its end.
	Create(path string) (File, error)
	// Append opens a file for more at its end.
	Append(path string) (File, error)
	Link(from, to string) error
	Rename(from, to string) error
	Remove(path string) error
	// Truncate cuts a file, durably.
	Truncate(path string, size int64) error
	// Trim releases the blocks beyond the end of a file that the caller no longer writes to.
	Trim(path string) error
	// Sync makes a file's content durable, whoever has written it.
	Sync(path string) error
	// SyncDir makes the names in a directory durable.
	SyncDir(dir string) error
}

// File is a file that is being written.
type File interface {
	io.WriteCloser
	Sync() error
	Truncate(size int64) error
	// Allocate reserves blocks for length bytes from offset on. The size stays.
	Allocate(offset, length int64) error
}

// Disk is the machine's file system.
type Disk struct{}

// MakeDir is part of FS.
func (Disk) MakeDir(path string) error {
	err := os.Mkdir(path, durable.DirMode)
	if errors.Is(err, os.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return Disk{}.SyncDir(filepath.Dir(path))
}

// List is part of FS.
func (Disk) List(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	names := make([]string, 0, len(entries))
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

// Open is part of FS.
func (Disk) Open(path string) (io.ReadCloser, error) { return os.Open(path) }

// Size is part of FS.
func (Disk) Size(path string) (int64, error) {
	info, err := os.Stat(path)
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// Create is part of FS.
func (Disk) Create(path string) (File, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_TRUNC|os.O_WRONLY|os.O_APPEND, durable.FileMode)
	if err != nil {
		return nil, err
	}
	return diskFile{f}, nil
}

// Append is part of FS.
func (Disk) Append(path string) (File, error) {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return nil, err
	}
	return diskFile{f}, nil
}

// Link is part of FS. It follows symbolic links, which link(2) does not: the new name would lead
// nowhere from another directory, or to whatever replaces the file later.
func (Disk) Link(from, to string) error {
	from, err := filepath.EvalSymlinks(from)
	if err != nil {
		return err
	}
	return os.Link(from, to)
}

// Rename is part of FS.
func (Disk) Rename(from, to string) error { return os.Rename(from, to) }

// Remove is part of FS.
func (Disk) Remove(path string) error { return os.Remove(path) }

// Truncate is part of FS.
func (Disk) Truncate(path string, size int64) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	if err = f.Truncate(size); err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// Sync is part of FS.
func (Disk) Sync(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// SyncDir is part of FS.
func (Disk) SyncDir(dir string) error { return Disk{}.Sync(dir) }

type diskFile struct{ *os.File }

// Sync makes the written bytes durable. The file's times need not be.
func (f diskFile) Sync() error { return unix.Fdatasync(int(f.Fd())) }
