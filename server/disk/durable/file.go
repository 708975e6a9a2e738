package durable

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// tempMark separates the name of a file from the random digits in the temporary name of
// its successor: dump.rdb.temp-0123456789abcdef.
const tempMark = ".temp-"

// tempDigits is how many hex digits follow the mark.
const tempDigits = 16

// Modes of what is created to hold data, key names or passwords. The group may read it, so that a backup job can run as
// another user.
const (
	FileMode fs.FileMode = 0o640
	DirMode  fs.FileMode = 0o750
)

// File is being written, and does not have its name yet. After Create comes either
// Complete and then TakeName, or Discard; Discard is harmless at any time before
// TakeName.
type File struct {
	*os.File
	path   string // the name that it is to have
	closed bool
}

// Create begins a file that will replace the one at path, or will be new there. It has
// the permissions of the old one, or perm less the umask when there is none. A symbolic
// link at path stays, and the file that it leads to is replaced.
func Create(path string, perm fs.FileMode) (*File, error) {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	old, err := os.Stat(path)
	replaces := err == nil
	if replaces {
		if !old.Mode().IsRegular() {
			return nil, &fs.PathError{Op: "replace", Path: path, Err: errors.New("not a regular file")}
		}
		perm = old.Mode().Perm()
	}
	var digits [tempDigits / 2]byte
	rand.Read(digits[:])
	f, err := os.OpenFile(path+tempMark+hex.EncodeToString(digits[:]), os.O_CREATE|os.O_EXCL|os.O_WRONLY, perm)
	if err != nil {
		return nil, err
	}
	file := &File{File: f, path: path}
	if !replaces {
		return file, nil
	}
	if err := f.Chmod(perm); err != nil { // the umask may have taken some away
		file.Discard()
		return nil, err
	}
	return file, nil
}

// Complete closes the file once all of it is on the disk. The file keeps its temporary
// name, which Name returns.
func (f *File) Complete() error {
	f.closed = true
	return errors.Join(f.Sync(), f.Close())
}

// TakeName gives a complete file its name; who opens that from now on finds it. Only
// SyncDir makes that permanent.
func (f *File) TakeName() error { return os.Rename(f.Name(), f.path) }

// Discard closes the file and removes it.
func (f *File) Discard() {
	if !f.closed {
		f.closed = true
		_ = f.Close() // the file is discarded anyway
	}
	_ = os.Remove(f.Name()) // otherwise RemoveLeftovers finds it
}

// Dir is the directory that the file is in.
func (f *File) Dir() string { return filepath.Dir(f.path) }

// Replace writes a file as a whole and returns when a power loss can no longer bring
// the old content back. After an error the old file is there. perm is as for Create.
func Replace(path string, content []byte, perm fs.FileMode) error {
	return ReplaceWith(path, perm, func(f io.Writer) error {
		_, err := f.Write(content)
		return err
	})
}

// ReplaceWith is Replace for content that fill writes. If fill fails, that is the error.
func ReplaceWith(path string, perm fs.FileMode, fill func(io.Writer) error) error {
	f, err := Create(path, perm)
	if err != nil {
		return err
	}
	err = fill(f)
	if err == nil {
		err = f.Complete()
	}
	if err == nil {
		err = f.TakeName()
	}
	if err != nil {
		f.Discard()
		return err
	}
	return SyncDir(f.Dir())
}

// SyncDir makes the names in a directory permanent.
func SyncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// RemoveLeftovers removes the unfinished files of dead processes that were replacing the
// file at path. The caller must hold the Lock of path: otherwise another process may
// still be writing.
func RemoveLeftovers(path string) error {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	entries, err := os.ReadDir(filepath.Dir(path))
	if err != nil {
		return fmt.Errorf("look for leftovers: %w", err)
	}
	var failed []error
	for _, e := range entries {
		if e.Type().IsRegular() && isTemp(e.Name(), filepath.Base(path)) {
			failed = append(failed, os.Remove(filepath.Join(filepath.Dir(path), e.Name())))
		}
	}
	return errors.Join(failed...)
}

// isTemp reports whether Create has made up a name for a file that is to be called base.
func isTemp(name, base string) bool {
	digits, marked := strings.CutPrefix(name, base+tempMark)
	return marked && len(digits) == tempDigits && strings.Trim(digits, "0123456789abcdef") == ""
}
