package diskio

import (
	"errors"
	"fmt"

	"golang.org/x/sys/unix"
)

// Finding is what a file system shows when it is asked why it refuses writes.
type Finding struct {
	// ShutDown says that no file can be made until the volume is mounted again. After an I/O error in its journal, ext4
	// becomes read-only and XFS shuts down, and they stay so when the device works again.
	ShutDown bool
	// NoInodes says that it has its greatest number of files.
	NoInodes bool
	// FreeBytes is what an unprivileged process may still write; negative: that is not known.
	FreeBytes int64
}

// Examine asks the file system of dir. It leaves nothing there, and waits as long as the disk does.
func Examine(dir string) Finding {
	found := Finding{FreeBytes: -1}
	fd, err := unix.Open(dir, unix.O_TMPFILE|unix.O_WRONLY|unix.O_CLOEXEC, 0o600)
	if err == nil {
		_ = unix.Close(fd) // the file is empty, and has no name
	}
	found.ShutDown = suggestsShutDown(err)
	var volume unix.Statfs_t
	if unix.Statfs(dir, &volume) == nil {
		found.FreeBytes = int64(volume.Bavail) * volume.Frsize
		found.NoInodes = volume.Files > 0 && volume.Ffree < spareInodes
	}
	return found
}

// spareInodes is how many files an AOF rewrite makes before it removes any: a snapshot, a tail and a manifest. A failed
// attempt removes its files, so some inodes may be free although they are what it lacks.
const spareInodes = 3

// ErrShutDown says that a file system has shut down: see Finding.
var ErrShutDown = errors.New("the file system has shut down or is read-only, and stays so until the volume is mounted again")

// Explain adds to an error what the file system of dir shows to be its cause, such as ErrShutDown.
func Explain(err error, dir string) error {
	if suggestsShutDown(err) && Examine(dir).ShutDown {
		return fmt.Errorf("%w: %w", err, ErrShutDown)
	}
	if errors.Is(err, unix.ENOSPC) && Examine(dir).NoInodes {
		return fmt.Errorf("%w: the volume has no inodes for more files; grow it, or remove other files", err)
	}
	return err
}

func suggestsShutDown(err error) bool {
	return errors.Is(err, unix.EROFS) || errors.Is(err, unix.EIO) || errors.Is(err, unix.ESTALE)
}
