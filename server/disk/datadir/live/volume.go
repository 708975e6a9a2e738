package live

import (
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// volume is how much room there is on the volume of the data directory. A goroutine finds that
// out, since a disk that hangs gives no answer.
type volume struct {
	size, free int64 // bytes; size is 0 while nothing is known
	next       int64 // what the next snapshot will take
	log        int64 // what all files of the log took at that time
	files      int64 // the same by the directory, which knows it also of a log that has failed
	asked      time.Duration
	asking     bool
}

// setFree records the free bytes, and what the log took at that moment. Any part of the pending writes may be on
// the volume already. So space that has gone since the last look is put down to them first, and only then to other
// files. Otherwise a write would count twice, and the volume could seem full.
func (v *volume) setFree(free, baseBytes int64, p aof.Progress) {
	log := p.BacklogBytes + baseBytes + p.TailBytes + p.PreallocatedBytes
	if gone := v.free + v.log - free - log; gone > 0 && p.Err == nil {
		log += min(gone, p.PendingBytes)
	}
	v.free, v.log = free, log
}

// volumePeriod is the time between two looks at the volume.
const volumePeriod = 10 * time.Second

// WatchVolume looks at the volume when it is time, but not while the server writes a file there
// that will replace others.
func (l *Log) WatchVolume() {
	v, w := &l.volume, &l.rewrite
	// The file of a rewrite that has failed goes in the background, so one look is not enough then.
	fresh := v.asked > 0 && l.host.Now()-v.asked < volumePeriod && (l.files == nil || w.failures == 0 && !l.awaitsRoom())
	saving := l.core.Slot() != commit.NoSnapshot && l.core.Slot() != commit.ForMove
	if v.asking || fresh || l.host.LoadsData() || l.full.discarding || l.core.BaseRunning() || saving || l.node.Receiving() {
		return
	}
	v.asking, v.asked = true, l.host.Now()
	dir, where, log, lastRewrite := l.host.Config().Dir, l.Where(), l.files, w.began
	l.o.Background.Go(func() {
		st, p, steady, err := measureVolume(dir, log)
		files := filesSize(where)
		l.host.Post(func() {
			v.asking = false
			if !steady || l.files != log || w.began != lastRewrite {
				v.asked = 0 // the answer may be about other files than the log has now
			} else if err == nil {
				v.size, v.next, v.files = int64(st.Blocks)*st.Frsize, l.nextSnapshot(), files
				v.setFree(int64(st.Bavail)*st.Frsize, w.baseBytes, p)
				l.ApplyLimits()
				l.fitBacklog()
				l.guardRoom()
				if log != nil && l.core.Failure() == nil {
					log.Verify()
				}
			}
		})
	})
}

// awaitsRoom reports whether the log or its next base lacks room. The server must then notice at once when somebody
// makes some: writes would take it within a volumePeriod, and the volume would be full again, without a new base.
func (l *Log) awaitsRoom() bool {
	left, known := l.roomLeft()
	return known && left <= 0 || aof.NoRoom(l.core.Failure())
}

// measureVolume returns the state of a volume and that of its log, which may be nil, at the same moment. steady
// is false if the log was removing files: they could count as free and as its own.
func measureVolume(dir string, log *aof.Log) (st unix.Statfs_t, p aof.Progress, steady bool, err error) {
	if log == nil {
		err = unix.Statfs(dir, &st)
		return st, p, true, err
	}
	before := log.Progress()
	err = unix.Statfs(dir, &st)
	p = log.Progress()
	return st, p, p.BacklogBytes == before.BacklogBytes && p.Waiting <= p.Writing && before.Removing+p.Removing == 0, err
}

// tailBytes is what the log behind its base takes of the volume, once it has written what waits.
func (l *Log) tailBytes() int64 {
	if l.files == nil {
		return 0
	}
	p := l.files.Progress()
	return p.TailBytes + p.PreallocatedBytes + p.PendingBytes + l.uncommitted
}

// backlogBytes is what the log before its base takes of the volume.
func (l *Log) backlogBytes() int64 {
	if l.files == nil {
		return 0
	}
	return l.files.Progress().BacklogBytes
}

// roomLeft is how much room there is beyond what the next snapshot takes, if the backlog goes; known is false
// before the first look at the volume.
func (l *Log) roomLeft() (bytes int64, known bool) {
	v, w := &l.volume, &l.rewrite
	next := w.needs
	if next == 0 {
		next = l.nextSnapshot()
	}
	return v.free + v.log - w.baseBytes - l.tailBytes() - next, v.size > 0
}

// nextSnapshot is about how many bytes the next snapshot takes. It is no larger than the data in
// memory, and no larger than the present base with everything that was written since.
func (l *Log) nextSnapshot() int64 {
	size := l.host.DataMemory()
	if l.files != nil {
		if p := l.files.Progress(); p.Complete {
			size = min(size, l.rewrite.baseBytes+p.TailBytes+p.PendingBytes)
		}
	}
	return size
}

// likelySnapshot is at most nextSnapshot. It takes overwrites to leave the size as it is, so that only what
// the data has gained in memory adds to the present base.
func (l *Log) likelySnapshot() int64 {
	size, w := l.nextSnapshot(), &l.rewrite
	if l.files != nil && l.files.Progress().Complete {
		size = min(size, w.baseBytes+max(0, l.host.DataMemory()-w.baseMemory))
	}
	return size
}

// Volume is how much space there is; nil before the first look.
func (l *Log) Volume() *instance.Volume {
	if v := &l.volume; v.size > 0 {
		return &instance.Volume{SizeBytes: v.size, FreeBytes: v.free, NextSnapshotBytes: v.next}
	}
	return nil
}

// filesSize is what the files of an AOF take, also those of one that cannot go on. Unreadable ones do not count.
func filesSize(where aof.Where) (total int64) {
	names, _ := where.FS.List(where.Dir)
	for _, name := range names {
		if size, err := where.FS.Size(filepath.Join(where.Dir, name)); err == nil && strings.HasPrefix(name, where.Name) {
			total += size
		}
	}
	return total
}
