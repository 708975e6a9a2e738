package aof

import (
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/diskio"
	"github.com/lockstep-db/lockstep/server/disk/diskpace"
)

// The log measures its syncs, and tells its owner how far it is ahead of the disk. Package diskpace decides what follows.

const (
	// largestPlainSync is the most bytes that are left to one sync on a disk of unknown speed. A sync shows no progress
	// before its end, and this much takes 17 of the permitted 30 s at 1 MB/s.
	largestPlainSync = 16 << 20
	// longestPlainSync is the same in seconds, for what comes while a file is being written out. It is more than
	// writers can add under diskpace, or the sync would never begin.
	longestPlainSync = 6
)

// syncProgress is what the writer, its syncs and the owner share.
type syncProgress struct {
	mu sync.Mutex
	extent
	speed diskpace.Speed
}

// extent is how far the present file has come. synced <= syncingTo <= size, and synced <= writtenOut <= size.
type extent struct {
	size, offset int64 // of the file, and of the stream at its end
	synced       int64
	writtenOut   int64 // the disk was given the file up to here
	syncingTo    int64 // the sync under way has asked for no more than this
	syncBegan    int64 // a stamp; 0: no sync is under way
	syncMoved    int64 // the same, for when it began or last wrote a piece
}

// begin is called for a new file, which is synced.
func (p *syncProgress) begin(size, offset int64) {
	p.update(func() { p.extent = extent{size: size, offset: offset, synced: size, writtenOut: size, syncingTo: size} })
}

// wrote is called when the file has a whole frame more.
func (p *syncProgress) wrote(size, offset int64) {
	p.update(func() { p.size, p.offset = size, offset })
}

// update makes a change under the lock, and returns the result.
func (p *syncProgress) update(change func()) extent {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
	return p.extent
}

func (p *syncProgress) backlog() diskpace.Backlog {
	p.mu.Lock()
	defer p.mu.Unlock()
	running := diskpace.Sync{Bytes: p.syncingTo - p.synced, Took: since(p.syncBegan)}
	return diskpace.Backlog{
		Unsynced: p.size - p.synced, Unwritten: p.size - p.writtenOut, Bandwidth: p.speed.Bandwidth(running), Latency: p.speed.Latency(),
	}
}

// syncStall is for how long the sync under way has shown no progress; 0: there is none.
func (p *syncProgress) syncStall() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return since(p.syncMoved)
}

// Backlog is how far the log is ahead of its disk. Any goroutine may ask.
func (l *Log) Backlog() diskpace.Backlog {
	b := l.writer.syncProgress.backlog()
	b.Queued = l.Waiting()
	b.Blocked = max(since(l.writer.asked.Load()), since(l.writer.changing.Load()))
	return b
}

// AheadOfDisk reports whether writers have to slow down to keep unsynced writes young. Any goroutine may ask.
func (l *Log) AheadOfDisk() bool { return l.Backlog().SyncLimit() != diskpace.Unlimited }

// sync makes the present file durable, and returns up to which offset of the stream. It may run on any goroutine, while
// the writer appends.
func (p *syncProgress) sync(file File, meter *diskio.Meter) (through int64, err error) {
	before := p.update(func() { p.syncBegan, p.syncMoved = stamp(), stamp() })
	beganShared := meter.HasSnapshot()
	if onDisk, is := file.(diskFile); is && before.size-before.synced > largestPlainSync {
		if err := p.writeOut(diskio.NewWriteOut(onDisk.Fd(), before.synced, meter), before.size); err != nil {
			return 0, err
		}
	}
	covered := p.update(func() { p.syncingTo = p.size })
	if err := file.Sync(); err != nil {
		return 0, err
	}
	meter.Progressed()
	shared := beganShared || meter.HasSnapshot()
	p.update(func() {
		p.speed.Learn(diskpace.Sync{Bytes: covered.size - p.synced, Took: since(p.syncBegan), Shared: shared})
		p.synced, p.writtenOut, p.syncBegan, p.syncMoved = covered.size, covered.size, 0, 0
	})
	return covered.offset, nil
}

// writeOut gives the disk the file in pieces, each of which shows progress: up to size, and on until the rest is small
// enough for one sync. The rest keeps growing where writers are not slowed down, as on a replica.
func (p *syncProgress) writeOut(out *diskio.WriteOut, size int64) error {
	for {
		now := p.update(func() {
			p.writtenOut = p.size - out.Behind(p.size)
			p.syncingTo, p.syncMoved = p.writtenOut, stamp()
		})
		b := p.backlog()
		if now.writtenOut >= size && float64(b.Unwritten) <= max(largestPlainSync, longestPlainSync*b.Bandwidth) {
			return nil
		}
		if err := out.Step(now.size); err != nil {
			return err
		}
	}
}
