package servertest

import (
	"io"
	"slices"
	"sync"

	"github.com/lockstep-db/lockstep/server/disk/aof"
)

// Disk is the machine's file system, as a server's log on disk uses it, with faults by the name of
// the operation: mkdir, list, open, size, create, append, link, rename, remove, truncate, trim, syncdir,
// allocate, write and sync. The zero Disk has none.
type Disk struct {
	real aof.Disk

	mu    sync.Mutex
	fault func() error // what happens instead; nil: nothing does
	to    []string     // to these operations; empty: to all
}

// Fail has operations fail until Mend.
func (d *Disk) Fail(err error, operations ...string) {
	d.set(func() error { return err }, operations)
}

// Hang has operations wait until release is called, and ends with Mend.
func (d *Disk) Hang(operations ...string) (release func()) {
	released := make(chan struct{})
	d.set(func() error { <-released; return nil }, operations)
	return sync.OnceFunc(func() {
		d.Mend()
		close(released)
	})
}

// Mend ends the fault for operations that begin from now on.
func (d *Disk) Mend() { d.set(nil, nil) }

func (d *Disk) set(fault func() error, operations []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.fault, d.to = fault, operations
}

func (d *Disk) begin(operation string) error {
	d.mu.Lock()
	fault := d.fault
	if len(d.to) > 0 && !slices.Contains(d.to, operation) {
		fault = nil
	}
	d.mu.Unlock()
	if fault == nil {
		return nil
	}
	return fault()
}

// MakeDir is part of aof.FS, like all that follow.
func (d *Disk) MakeDir(path string) error {
	if err := d.begin("mkdir"); err != nil {
		return err
	}
	return d.real.MakeDir(path)
}

func (d *Disk) List(dir string) ([]string, error) {
	if err := d.begin("list"); err != nil {
		return nil, err
	}
	return d.real.List(dir)
}

func (d *Disk) Open(path string) (io.ReadCloser, error) {
	if err := d.begin("open"); err != nil {
		return nil, err
	}
	return d.real.Open(path)
}

func (d *Disk) Size(path string) (int64, error) {
	if err := d.begin("size"); err != nil {
		return 0, err
	}
	return d.real.Size(path)
}

func (d *Disk) Create(path string) (aof.File, error) {
	if err := d.begin("create"); err != nil {
		return nil, err
	}
	f, err := d.real.Create(path)
	if err != nil {
		return nil, err
	}
	return &diskFile{f, d}, nil
}

func (d *Disk) Append(path string) (aof.File, error) {
	if err := d.begin("append"); err != nil {
		return nil, err
	}
	f, err := d.real.Append(path)
	if err != nil {
		return nil, err
	}
	return &diskFile{f, d}, nil
}

func (d *Disk) Link(from, to string) error {
	if err := d.begin("link"); err != nil {
		return err
	}
	return d.real.Link(from, to)
}

func (d *Disk) Rename(from, to string) error {
	if err := d.begin("rename"); err != nil {
		return err
	}
	return d.real.Rename(from, to)
}

func (d *Disk) Remove(path string) error {
	if err := d.begin("remove"); err != nil {
		return err
	}
	return d.real.Remove(path)
}

func (d *Disk) Truncate(path string, size int64) error {
	if err := d.begin("truncate"); err != nil {
		return err
	}
	return d.real.Truncate(path, size)
}

func (d *Disk) Trim(path string) error {
	if err := d.begin("trim"); err != nil {
		return err
	}
	return d.real.Trim(path)
}

func (d *Disk) Sync(path string) error {
	if err := d.begin("sync"); err != nil {
		return err
	}
	return d.real.Sync(path)
}

func (d *Disk) SyncDir(dir string) error {
	if err := d.begin("syncdir"); err != nil {
		return err
	}
	return d.real.SyncDir(dir)
}

type diskFile struct {
	aof.File
	disk *Disk
}

func (f *diskFile) Write(p []byte) (int, error) {
	if err := f.disk.begin("write"); err != nil {
		return 0, err
	}
	return f.File.Write(p)
}

func (f *diskFile) Sync() error {
	if err := f.disk.begin("sync"); err != nil {
		return err
	}
	return f.File.Sync()
}

func (f *diskFile) Allocate(offset, length int64) error {
	if err := f.disk.begin("allocate"); err != nil {
		return err
	}
	return f.File.Allocate(offset, length)
}
