package aof

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// The log allocates blocks beyond the end of its newest file, so that answered writes still reach
// the file when something else has filled the volume. The file's size stays, so no reader sees them.
//
// Old files are not recycled, although that would save a third to a half of a small sync. The gain comes from a size that
// does not change, so after a kill something would follow the last command. Redis and Valkey read to the end of the file:
// they refuse zeros, and replay old commands over new ones. Writing over an old file would also change a backup that was
// made with hard links, and the bytes that a slow replica is reading.

const (
	// preallocation is how many bytes the log allocates ahead. It renews them when half is used, so
	// the rest always holds what waits in shared memory.
	preallocation = 4 << 20
	// leastFree is how many bytes a volume must have free for that. The last ones are left to the
	// manifest and the next base, without which the log cannot shrink.
	leastFree = 4 * preallocation
)

// preallocate renews the blocks beyond the end of the file when that is due. The log works without
// them, so a failure only means another attempt after the same number of bytes.
func (w *writer) preallocate() {
	if w.size < w.allocateAt {
		return
	}
	w.allocateAt = w.size + preallocation/2
	w.asked.Store(stamp())
	defer w.asked.Store(0)
	if w.file.Allocate(w.size, preallocation) == nil {
		w.allocated = w.size + preallocation
	}
}

// closeFile closes the present file, and releases the blocks that it has not used.
func (w *writer) closeFile() error {
	defer w.beginChange()()
	// Also a failed allocation may have left blocks.
	if w.allocateAt > 0 {
		_ = w.FS.Trim(w.path(w.name)) // otherwise they go with the file, or at the next start
	}
	w.allocated = 0
	return w.file.Close()
}

// trimFound releases the blocks that killed processes have left.
func (w *writer) trimFound() {
	for _, e := range w.files {
		if e.name == w.tailName(e.seq) {
			_ = w.FS.Trim(w.path(e.name)) // otherwise they go with the file
		}
	}
}

// Allocate is part of File. It works on ext4 and XFS, where Trim is known to undo it. On tmpfs it would
// cost memory, and a file system that copies on write does not promise to use the blocks.
func (f diskFile) Allocate(offset, length int64) error {
	var volume unix.Statfs_t
	switch err := unix.Fstatfs(int(f.Fd()), &volume); {
	case err != nil:
		return err
	case volume.Type != unix.EXT4_SUPER_MAGIC && volume.Type != unix.XFS_SUPER_MAGIC:
		return errors.ErrUnsupported
	case int64(volume.Bavail)*volume.Frsize < leastFree:
		return unix.ENOSPC
	}
	return unix.Fallocate(int(f.Fd()), unix.FALLOC_FL_KEEP_SIZE, offset, length)
}

// Trim is part of FS. It leaves a file with several names alone: another server may be appending to it
// in the directory of which this one is a copy, and would lose what it writes between the two calls.
func (Disk) Trim(path string) error {
	var st unix.Stat_t
	if err := unix.Stat(path, &st); err != nil {
		return err
	}
	if st.Nlink > 1 || st.Blocks*512 < st.Size+int64(st.Blksize) {
		return nil
	}
	return os.Truncate(path, st.Size)
}
