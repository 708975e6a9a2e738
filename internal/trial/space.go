package trial

import (
	"fmt"
	"math"
	"os"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/internal/cgroup"
	"github.com/lockstep-db/lockstep/internal/human"
)

const (
	// ownMemory is what the process takes beside the data.
	ownMemory = 48 << 20
	// spareDisk is left free, for other users of the disk and for the stream until the second snapshot begins.
	spareDisk = 64 << 20
)

// Space is what the machine has free, in bytes.
type Space struct {
	Memory, Disk int64
	// DiskIsMemory says that files take memory, as in a tmpfs.
	DiskIsMemory bool
	// memoryLimit is that of the container; 0 without one.
	memoryLimit int64
}

// MeasureSpace looks at the memory that this process can get, and at the file system of a directory.
func MeasureSpace(scratch string) (Space, error) {
	var disk unix.Statfs_t
	if err := unix.Statfs(scratch, &disk); err != nil {
		return Space{}, &os.PathError{Op: "examine", Path: scratch, Err: err}
	}
	meminfo, err := os.ReadFile("/proc/meminfo")
	if err != nil {
		return Space{}, err
	}
	_, available, _ := strings.Cut(string(meminfo), "MemAvailable:")
	s := Space{
		Memory: leadingNumber(strings.TrimSpace(available)) << 10,
		Disk:   int64(disk.Bavail) * disk.Bsize, DiskIsMemory: disk.Type == unix.TMPFS_MAGIC,
	}
	if limit := cgroup.ContainerMemory(os.DirFS("/")); limit > 0 {
		s.Memory, s.memoryLimit = min(s.Memory, limit), limit
	}
	s.Memory = min(s.Memory, addressSpace())
	return s, nil
}

// addressSpace is how many more bytes the process may map under ulimit -v.
func addressSpace() int64 {
	var limit unix.Rlimit
	status, err := os.ReadFile("/proc/self/status")
	if err != nil || unix.Getrlimit(unix.RLIMIT_AS, &limit) != nil || limit.Cur > math.MaxInt64 {
		return math.MaxInt64
	}
	_, mapped, _ := strings.Cut(string(status), "VmSize:")
	return max(0, int64(limit.Cur)-leadingNumber(strings.TrimSpace(mapped))<<10)
}

// besideFiles returns what is free beside the files that the trial has written. Unlike the machine's available memory, a
// container's limit does not shrink with the files in a tmpfs.
func (s Space) besideFiles(written int64) Space {
	if s.DiskIsMemory && s.memoryLimit > 0 {
		s.Memory = min(s.Memory, s.memoryLimit-written)
	}
	return s
}

// tooSmallFor says why a trial of so much data cannot begin; nil if it can. No snapshot has been made yet,
// so it goes by the data's memory, which a snapshot hardly ever exceeds.
func (s Space) tooSmallFor(dataBytes int64) error { return s.lacks(dataBytes, 2*dataBytes) }

// lacks says which of the two is short for a data set in memory and so many more bytes of files; nil if neither is.
func (s Space) lacks(dataBytes, fileBytes int64) error {
	if disk := fileBytes + spareDisk; s.Disk < disk {
		return shortage("scratch space", disk, s.Disk, moreScratch)
	}
	return s.lacksMemory(dataBytes, fileBytes)
}

func (s Space) lacksMemory(dataBytes, fileBytes int64) error {
	memory, remedy := dataBytes+dataBytes/10+ownMemory, "Run the trial on a machine with more memory"
	if s.DiskIsMemory {
		memory += fileBytes
		remedy += ", or name a directory on a disk with --scratch, because files in this one take memory"
	}
	if s.Memory < memory {
		return shortage("memory", memory, s.Memory, remedy)
	}
	return nil
}

func shortage(of string, needed, free int64, remedy string) error {
	return &Cause{Problem: fmt.Sprintf("the trial needs %s of %s, and %s are free", human.ShortBytes(needed), of, human.ShortBytes(free)),
		Remedy: remedy}
}
