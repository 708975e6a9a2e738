package live

import (
	"errors"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/diskhealth"
	"github.com/lockstep-db/lockstep/server/disk/diskio"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// health is what the Log knows about the disk of the data directory, also while the AOF is off.
type health struct {
	meter *diskio.Meter
	judge diskhealth.Judge
	told  instance.DiskVerdict // to the server's log

	finding    *diskio.Finding // about the present failure; nil: there is none yet
	examinedAt time.Duration
	examining  bool
}

// examinePeriod is the time between two examinations of a file system that refuses writes.
const examinePeriod = time.Second

// Meter times the operations on the data directory. Any goroutine may use it.
func (l *Log) Meter() *diskio.Meter { return l.health.meter }

// Health gives the verdict on the disk. failure is why the last attempt to write to the data directory has failed, or nil.
// The second result is that failure, unless the disk hangs.
func (l *Log) Health(failure error) (*instance.Disk, error) {
	h, p, now := &l.health, l.Progress(), l.host.Elapsed()
	waits := h.meter.Observe(max(p.Writing, p.Syncing), max(p.Waiting, p.Removing))
	seen := diskhealth.Observation{
		Writing: waits.Writing, Changing: waits.Changing, SinceProgress: waits.SinceProgress,
		SinceOwnProgress: max(waits.SinceOwnProgress, p.SinceOwnProgress),
	}
	outrun := errors.Is(failure, aof.ErrBehind) || errors.Is(failure, ErrOutrun) || errors.Is(failure, commit.ErrSyncLags)
	// The Core notices only at its next poll that a hang is over.
	hung := errors.Is(failure, commit.ErrDiskHangs) || errors.Is(failure, commit.ErrDiskBusy)
	seen.Behind = outrun || hung || l.pacing.waited >= diskhealth.SlowAfter/4
	seen.Failed = failure != nil && !outrun && !hung
	disk := &instance.Disk{Verdict: h.judge.Verdict(seen, now)}
	if disk.Verdict != instance.DiskWorking {
		disk.UnsyncedMillis = l.UnsyncedFor().Milliseconds()
	}
	switch disk.Verdict {
	case instance.DiskHung:
		failure = commit.ErrDiskHangs
	case instance.DiskFailed:
		l.examine()
		disk.ShutDown = h.finding != nil && h.finding.ShutDown
	case instance.DiskWorking, instance.DiskSlow:
		h.finding = nil
	}
	l.tellVerdict(disk.Verdict)
	return disk, failure
}

// UnsyncedFor is the age of the oldest write that the AOF has not synced; 0 when there is none, or no AOF.
func (l *Log) UnsyncedFor() time.Duration {
	if l.files == nil {
		return 0
	}
	return l.files.UnsyncedFor()
}

// tellVerdict logs when the disk becomes slow or hung. Whoever meets an error logs that.
func (l *Log) tellVerdict(verdict instance.DiskVerdict) {
	before := l.health.told
	l.health.told = verdict
	switch {
	case verdict == before:
	case verdict == instance.DiskHung:
		l.logger.Warningf("The disk hangs: it has completed nothing for more than %v", commit.DiskHangs)
	case before == instance.DiskHung:
		l.logger.Noticef("The disk answers again")
	case verdict == instance.DiskSlow:
		l.logger.Noticef("The disk is slow, and writes may have to wait for it")
	}
}

// examine asks the file system why it refuses writes, off the event loop.
func (l *Log) examine() {
	h, dir := &l.health, l.host.Config().Dir
	if h.examining || (h.finding != nil && l.host.Now()-h.examinedAt < examinePeriod) {
		return
	}
	h.examining = true
	l.o.Background.Go(func() {
		found := diskio.Examine(dir)
		l.host.Post(func() {
			if found.ShutDown && (h.finding == nil || !h.finding.ShutDown) {
				l.logger.Warningf("The disk cannot be written%s", l.adviceOnShutDown())
			}
			h.finding, h.examinedAt, h.examining = &found, l.host.Now(), false
		})
	})
}

// Advice says what a person can do about err, as far as the cause is known; otherwise it is empty.
func (l *Log) Advice(err error) string {
	found := l.health.finding
	switch {
	case found != nil && found.ShutDown:
		return l.adviceOnShutDown()
	case !aof.NoRoom(err) && !errors.Is(err, errNoRoom):
		return ""
	}
	left, known := l.roomLeft()
	lacksBytes := errors.Is(err, errNoRoom) || errors.Is(err, errReserveOnly) || (known && left <= 0)
	if found != nil {
		lacksBytes = lacksBytes || found.FreeBytes < l.baseRoom()
	}
	const thenGoesOn = ". The server then recovers automatically"
	dir := l.host.Config().AppendDirName
	switch {
	case found != nil && found.NoInodes && !lacksBytes:
		return ". The volume has free space, but no inodes for more files: grow it or remove other files, but none in " + dir + thenGoesOn
	case lacksBytes:
		return fmt.Sprintf(". The log shrinks only by a new snapshot, which needs %d MiB free: "+
			"grow the volume or remove other files, but none in %s%s",
			l.baseRoom()>>20, dir, thenGoesOn)
	case found != nil:
		return ". The file system reports enough free space: look for a quota, or for a full pool beneath a thin volume" + thenGoesOn
	}
	return ""
}

func (l *Log) adviceOnShutDown() string {
	cause := "; " + diskio.ErrShutDown.Error() + ": "
	if l.host.Config().Managed {
		return cause + "a new pod does that, and keeps the volume claim"
	}
	return cause + "stop the server with SHUTDOWN NOSAVE FORCE, repair the device, and mount it anew"
}
