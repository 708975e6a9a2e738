// Package directory keeps a bucket in a file system.
package directory

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/server/disk/durable"
)

// directory is a Bucket on a file system. gocloud's fileblob is no substitute: it
// does not sync, and it walks the tree anew for each page of a listing.
type directory string

// partialPrefix marks a file that is still being written.
const partialPrefix = ".partial-"

// Open opens the bucket at root. With create it makes a missing directory.
func Open(root string, create bool) (bucket.Bucket, error) {
	if create {
		if err := MakeDir(root); err != nil {
			return nil, err
		}
	}
	if _, err := os.ReadDir(root); err != nil {
		return nil, fmt.Errorf("open location: %w", err)
	}
	return directory(root), nil
}

// MakeDir makes a directory and its parents so that they survive a power loss.
func MakeDir(dir string) error {
	dir = filepath.Clean(dir)
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
		return err
	}
	if err := MakeDir(filepath.Dir(dir)); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o750); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return durable.SyncDir(filepath.Dir(dir))
}

func (d directory) path(key string) string { return filepath.Join(string(d), filepath.FromSlash(key)) }

func (d directory) Put(ctx context.Context, key string, data []byte) error {
	name := d.path(key)
	folder := filepath.Dir(name)
	if err := errors.Join(ctx.Err(), MakeDir(folder)); err != nil {
		return err
	}
	f, err := os.CreateTemp(folder, partialPrefix)
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(f.Name()) }() // listings skip a leftover
	_, err = f.Write(data)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	switch err := os.Link(f.Name(), name); {
	case errors.Is(err, fs.ErrExist):
		return fmt.Errorf("write %s: %w", key, bucket.ErrExists)
	case err != nil: // some network file systems have no hard links
		if err := os.Rename(f.Name(), name); err != nil {
			return err
		}
	}
	return durable.SyncDir(folder)
}

func (d directory) Get(ctx context.Context, key string) ([]byte, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	f, err := os.Open(d.path(key))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read %s: %w", key, bucket.ErrNotFound)
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	return bucket.ReadObject(key, f, info.Size())
}

func (d directory) List(ctx context.Context, q bucket.Query) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		for pending, n := []string{q.Folder}, 0; len(pending) > 0 && (q.Limit == 0 || n < q.Limit); {
			key := pending[0]
			if pending = pending[1:]; !isFolder(key) {
				if n++; !yield(key, nil) {
					return
				}
				continue
			}
			children, err := d.children(key, q)
			if err := errors.Join(err, ctx.Err()); err != nil {
				yield("", err)
				return
			}
			pending = append(children, pending...)
		}
	}
}

func isFolder(key string) bool { return key == "" || strings.HasSuffix(key, "/") }

// children returns the sorted keys and subfolders of a folder that q may need.
// It reads in batches, since a month's log is half a million files.
func (d directory) children(folder string, q bucket.Query) ([]string, error) {
	f, err := os.Open(d.path(folder))
	if errors.Is(err, fs.ErrNotExist) { // like a prefix without objects
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var keys, folders []string
	for {
		entries, err := f.ReadDir(4096)
		if errors.Is(err, io.EOF) {
			return slices.Sorted(slices.Values(append(keys, folders...))), nil
		}
		if err != nil {
			return nil, err
		}
		for _, entry := range entries {
			switch key := folder + entry.Name(); {
			case key == "lost+found", strings.HasPrefix(entry.Name(), partialPrefix):
			case entry.IsDir():
				folders = append(folders, key+"/")
			case key > q.After && (q.Before == "" || key < q.Before):
				keys = append(keys, key)
			}
		}
		if q.Limit > 0 && len(keys) > q.Limit {
			slices.Sort(keys)
			keys, q.Before = keys[:q.Limit], keys[q.Limit]
		}
	}
}

func (d directory) Folders(_ context.Context, folder string) (names []string, err error) {
	children, err := d.children(folder, bucket.Query{})
	for _, key := range children {
		if isFolder(key) {
			names = append(names, path.Base(key))
		}
	}
	return names, err
}

func (d directory) Delete(_ context.Context, key string) error {
	if err := os.Remove(d.path(key)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if folder := path.Dir(key); folder != "." {
		_ = os.Remove(d.path(folder)) // fails unless that was its last object
	}
	return nil
}

func (directory) Close() error { return nil }
