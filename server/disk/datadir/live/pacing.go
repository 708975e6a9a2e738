package live

import (
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/diskpace"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// pacing slows a primary's writers down to the rate that package diskpace allows.
type pacing struct {
	gate       diskpace.Gate
	refilledAt time.Duration // on the host's clock
	waited     time.Duration // for how long the gate has been closed, since a limit began to apply
}

const (
	// refillPeriod is the time between two refills of the gate while a limit applies.
	refillPeriod = 10 * time.Millisecond
	// quickRotation is the longest that an optional change of files may keep the AOF from writing.
	quickRotation = time.Second
	// latestRotation is how many times too long a file may get while that change is put off.
	latestRotation = 4
)

// PacesWrites reports whether clients' writes have to wait a moment for the disk, unless AdmitsWrite lets them pass.
func (l *Log) PacesWrites() bool { return l.pacing.gate.Closed() }

// AdmitsWrite reports whether a request of so many bytes runs in spite of PacesWrites.
func (l *Log) AdmitsWrite(requestBytes int) bool { return l.pacing.gate.Admits(requestBytes) }

// beginPacing is called after each commit. Once a limit applies, refill goes on until none does.
func (l *Log) beginPacing() {
	if !l.pacing.gate.Limited() && l.writeLimit() != diskpace.Unlimited {
		l.pacing.refilledAt = l.host.Now()
		l.refill()
	}
}

func (l *Log) refill() {
	p, now := &l.pacing, l.host.Now()
	passed := now - p.refilledAt
	if p.gate.Closed() {
		p.waited += passed
	}
	opened := p.gate.Refill(l.writeLimit(), passed)
	p.refilledAt = now
	if p.gate.Limited() {
		l.host.After(refillPeriod, l.refill)
	} else {
		p.waited = 0
	}
	if opened {
		l.host.ResumeWrites()
	}
}

// writeLimit is the rate that writers get now, in bytes a second. Only appendfsync everysec bounds the age of unsynced
// writes. Under the other policies the queue's memory alone is a reason to wait.
func (l *Log) writeLimit() float64 {
	if l.files == nil || l.node.Follows() || !l.core.AppendOnly() {
		return diskpace.Unlimited // a primary's stream cannot wait
	}
	backlog := l.files.Backlog()
	limit := backlog.QueueLimit(l.core.MayAwaitDisk() / 2)
	if l.core.SyncPolicy() == aof.EverySecond {
		limit = min(limit, backlog.SyncLimit())
	}
	if limit != diskpace.Unlimited && l.waitIsInVain() {
		return diskpace.Unlimited
	}
	return limit
}

// waitIsInVain reports whether the disk hangs or has failed. Package commit decides what happens to writes then.
func (l *Log) waitIsInVain() bool {
	p := l.files.Progress()
	return l.core.Failure() != nil || commit.DiskStall(max(p.Writing, p.Syncing), p.SinceProgress) >= commit.DiskHangs
}

// rotationIsDue reports whether the AOF should begin a new file. That only lets old files go in smaller steps, so it is put
// off while writers would have to wait for it. With appendfsync no, nothing limits what the old file's sync would find.
func (l *Log) rotationIsDue(fileBytes int64) bool {
	longest := l.longestFile()
	if fileBytes <= longest {
		return false
	}
	isOverdue := fileBytes > latestRotation*longest && l.core.SyncPolicy() != aof.Never
	return isOverdue || l.files.Backlog().NewFileTakes() <= quickRotation
}
