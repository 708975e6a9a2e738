package aof

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// Memory is shared memory that outlives the process, unless the machine goes down.
type Memory interface {
	// Make returns new memory, all zeros, and a function that gives it back and forgets it.
	Make(name string, size int) (memory []byte, remove func(), err error)
	// Read returns what an earlier process has left under a name.
	Read(name string) ([]byte, error)
	// Remove forgets what Read has returned.
	Remove(name string)
}

// SharedMemory is the machine's.
type SharedMemory struct {
	Dir string // where a tmpfs is mounted, as on /dev/shm
}

var (
	errInUse  = errors.New("a process that is running uses it")
	errOnDisk = errors.New("it is on a disk, for which the server would have to wait")
)

func (m SharedMemory) path(name string) string { return filepath.Join(m.Dir, "lockstep-"+name) }

// Make is part of Memory.
func (m SharedMemory) Make(name string, size int) (memory []byte, remove func(), err error) {
	path := m.path(name)
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600) // O_EXCL follows no link, either
	if err != nil {
		return nil, nil, err
	}
	if memory, err = mapNew(f, size); err == nil {
		// The mapping keeps the lock, until the process ends or gives the memory back.
		err = f.Close()
	} else {
		_ = f.Close() // nothing was written
	}
	if err != nil {
		m.Remove(name)
		return nil, nil, fmt.Errorf("make %s: %w", path, err)
	}
	return memory, func() {
		m.Remove(name)
		_ = unix.Munmap(memory) // fails only for what is not mapped
	}, nil
}

func mapNew(f *os.File, size int) ([]byte, error) {
	fd := int(f.Fd())
	var fs unix.Statfs_t
	if err := unix.Fstatfs(fd, &fs); err != nil {
		return nil, err
	}
	if fs.Type != unix.TMPFS_MAGIC {
		return nil, errOnDisk
	}
	if err := unix.Flock(fd, unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return nil, err
	}
	// Memory that is short must be an error here, and not a signal at the first use.
	if err := unix.Fallocate(fd, 0, 0, int64(size)); err != nil {
		return nil, err
	}
	return unix.Mmap(fd, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED|unix.MAP_POPULATE)
}

// Read is part of Memory.
func (m SharedMemory) Read(name string) ([]byte, error) {
	path := m.path(name)
	f, err := os.OpenFile(path, os.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0) // whatever is there, it does not block
	if err != nil {
		return nil, err
	}
	defer f.Close()
	// The lock is shared, or a copy that is being made would keep the log's own server from its last writes.
	if err := unix.Flock(int(f.Fd()), unix.LOCK_SH|unix.LOCK_NB); errors.Is(err, unix.EWOULDBLOCK) {
		return nil, fmt.Errorf("%s: %w", path, errInUse)
	} else if err != nil {
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}
	var info unix.Stat_t
	if err := unix.Fstat(int(f.Fd()), &info); err != nil {
		return nil, fmt.Errorf("look at %s: %w", path, err)
	}
	if int(info.Uid) != os.Geteuid() {
		return nil, fmt.Errorf("%s belongs to another user", path)
	}
	return io.ReadAll(io.LimitReader(f, bufferSize))
}

// Remove is part of Memory.
func (m SharedMemory) Remove(name string) { _ = os.Remove(m.path(name)) } // what stays is 1 MiB until the next boot

// ownerTag tells a log's directory from its copies, whatever it is renamed to. A copy reads the buffer that
// its files name, but must not remove it: the original needs it too. So a directory that is moved to another
// file system after a crash leaves its buffer behind, until the next boot.
func (w Where) ownerTag() string {
	var info unix.Stat_t
	_ = unix.Stat(w.Dir, &info) // all directories of an FS that is not the machine's count as one
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(fmt.Append(nil, info.Dev, info.Ino)))
}
