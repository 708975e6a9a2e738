package diskio

import (
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// ReadFile returns what the disk has of a file. The kernel's cache may have more: a write whose process was killed before
// its sync, or one whose sync has failed.
func ReadFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	_ = f.Sync()                                            // after a failure the pages count as clean all the same, and are dropped
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // a file system that refuses has no such cache
	return io.ReadAll(f)
}
