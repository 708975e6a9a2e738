package bucket

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/lockstep-db/lockstep/server/durable"
)

// directory is a Bucket on a file system. gocloud's fileblob is no substitute: it
// does not sync, and it walks the tree anew for each page of a listing.
type directory string

// partialPrefix marks a file that is still being written.
const partialPrefix = ".partial-"

func openDirectory(root string, o Options) (Bucket, error) {
	if o.EncryptionKey != "" {
		return nil, errors.New("a directory has no server-side encryption: encrypt its volume")
	}
	if o.Create {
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
		return fmt.Errorf("write %s: %w", key, ErrExists)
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
		return nil, fmt.Errorf("read %s: %w", key, ErrNotFound)
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	return readObject(key, f, info.Size())
}

func (d directory) List(ctx context.Context, folder string, visit func(string) error) error {
	return fs.WalkDir(os.DirFS(string(d)), path.Clean(folder), func(key string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist): // like a prefix without objects
			return nil
		case err != nil:
			return fmt.Errorf("list %s: %w", d, err)
		case entry.IsDir(), strings.HasPrefix(entry.Name(), partialPrefix):
			return ctx.Err()
		}
		return visit(key)
	})
}

func (d directory) Folders(context.Context) (names []string, err error) {
	entries, err := os.ReadDir(string(d))
	for _, entry := range entries {
		if entry.IsDir() {
			names = append(names, entry.Name())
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
