package instance

// DiskVerdict says how the disk of an instance's data directory does its work.
type DiskVerdict string

// The verdicts, from the best to the worst.
const (
	DiskWorking DiskVerdict = "Working"
	DiskSlow    DiskVerdict = "Slow"   // it makes progress, but has kept a write or a sync waiting for seconds within the last minute
	DiskHung    DiskVerdict = "Hung"   // a write or a sync waits, and the disk has completed nothing for seconds
	DiskFailed  DiskVerdict = "Failed" // it has answered with an error: see Status.DiskError
)

// DiskVerdicts lists all verdicts, from the best to the worst.
func DiskVerdicts() []DiskVerdict { return []DiskVerdict{DiskWorking, DiskSlow, DiskHung, DiskFailed} }

// Disk is the state of the disk of the data directory.
type Disk struct {
	Verdict DiskVerdict `json:"verdict"`
	// ShutDown says that the file system has shut down, or has become read-only. It stays so until it is mounted again.
	ShutDown bool `json:"shutDown,omitempty"`
	// UnsyncedMillis is the age of the oldest write that the AOF has not synced. It is left out while the disk works,
	// so that the statuses of a healthy instance differ only in the numbers that a delta has.
	UnsyncedMillis int64 `json:"unsyncedMillis,omitempty"`
}

// DiskVerdict returns the verdict on the instance's disk. Without Disk, it goes by DiskError.
func (s *Status) DiskVerdict() DiskVerdict {
	switch {
	case s.Disk != nil:
		return s.Disk.Verdict
	case s.DiskError != "":
		return DiskFailed
	}
	return DiskWorking
}

// DiskIsShutDown reports whether the instance's volume has to be mounted again.
func (s *Status) DiskIsShutDown() bool { return s.Disk != nil && s.Disk.ShutDown }

// ExitVolumeShutDown is the exit status of a managed server that cannot run, because the file system of its volume has
// shut down. A restart in the same pod would end the same way. The number is EX_IOERR of sysexits.h.
const ExitVolumeShutDown = 74
