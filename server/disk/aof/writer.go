package aof

import (
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/server/replication"
)

// writer is the part of a Log that touches files. It belongs to the log's goroutine.
type writer struct {
	log *Log
	Where
	files  manifest // as it is on the disk
	unsure bool     // unless the last attempt to replace it has had an effect

	// The file that is being written. Without one what comes is not kept, since a new base
	// will hold it.
	segment
	older   int64 // size of the files between the base and this one
	past    []pastSegment
	removal *removal // nil: none is under way

	buffer    *buffer // of this log; nil: none is in use
	bufferErr error   // why there is none; nil: nothing has failed
	left      func()  // removes the buffer of the log before this one; nil: there was none

	complete   bool  // see Progress
	divided    int64 // the number of the rewrite under way, for which the log was divided; 0: none
	err        error
	syncFailed bool // see Progress
	lacks      Lack // see Progress

	line         []byte // scratch
	wrote        int64  // the time of the last frame
	putting      int64  // bytes of the stream in the frame that is being written, or tried again
	syncs        chan syncResult
	syncing      bool
	began        time.Time // the last sync that was not waited for
	tick         *time.Ticker
	delayed      int64
	grouping     grouping
	syncProgress syncProgress

	asked, syncAsked atomic.Int64 // when the disk was asked for something, as stamps; 0: it has answered
	changing         atomic.Int64 // since when the files are being changed, in the same way; 0: they are not
	busySince        atomic.Int64 // since when the writer has had a job or a sync without a break; 0: it has none
}

// segment is one file with a part of the stream.
type segment struct {
	file     File // nil: none
	name     string
	seq      int64
	size     int64
	salt     uint32
	position Position // behind the last frame
	synced   int64    // the stream is on the disk up to here, from where the file begins
	due      int64    // up to where it has to get there; only heartbeats follow

	allocated  int64 // the file has blocks for this size, if it is smaller
	allocateAt int64 // at this size it gets more; 0: it has never asked for any
}

// syncResult is the outcome of a sync in the background.
type syncResult struct {
	through int64
	err     error
}

const (
	// syncPeriod is the time between two syncs of the policy EverySecond.
	syncPeriod = time.Second
	// syncBytes is how much of the stream starts a sync in the background at any time, whatever the policy. Before
	// the next file begins, the writer has to wait for all that is not synced, and its clients wait with it. A volume
	// of 125 MB/s takes 34 ms for this much.
	syncBytes = 4 << 20
	// longLatency is the latency from which a sync waits for the commands that are queued. Writing them takes far less.
	longLatency = 100 * time.Millisecond
)

func (w *writer) run() {
	w.tick = time.NewTicker(syncPeriod)
	defer w.tick.Stop()
	for {
		j, some, closing := w.log.next()
		w.noteBusy(some || w.syncing)
		switch {
		case some && j.do != nil:
			w.changing.Store(stamp())
			j.do()
			w.changing.Store(0)
		case some:
			w.write(j.commands)
			w.countForGroup(j)
			j.commands.release()
		case closing:
			w.finish()
			return
		default:
			select {
			case <-w.log.wake:
				continue
			case r := <-w.syncs:
				w.syncEnded(r)
			case <-w.removalEnded():
			case <-w.tick.C:
				w.log.Flush() // the owner may be busy for long
			}
		}
		w.keepSynced()
		select {
		case <-w.removalEnded():
			w.queueEndOfRemoval()
		default:
		}
		w.keepBuffer()
		w.publish()
	}
}

func (w *writer) noteBusy(busy bool) {
	switch {
	case !busy:
		w.busySince.Store(0)
	case w.busySince.Load() == 0:
		w.busySince.Store(stamp())
	}
}

// beginChange has Progress show a disk that hangs before end is called.
func (w *writer) beginChange() (end func()) {
	if !w.changing.CompareAndSwap(0, stamp()) {
		return func() {} // a part of a larger change
	}
	return func() { w.changing.Store(0) }
}

func (w *writer) publish() {
	p := Progress{Complete: w.complete, Err: w.err, SyncFailed: w.syncFailed, Start: w.lacks, TailBytes: w.tailBytes(), FileBytes: w.size, DelayedSyncs: w.delayed,
		PreallocatedBytes: max(0, w.allocated-w.size), BacklogBytes: w.backlogBytes()}
	if w.complete {
		p.Written, p.Synced = w.position.Offset, w.synced
	}
	if r := w.removal; r != nil {
		p.TailBytes, p.BacklogBytes = p.TailBytes+r.tailBytes, max(0, p.BacklogBytes+r.backlogBytes)
	}
	w.log.publish(p)
}

func (w *writer) tailBytes() int64 { return w.older + w.size }

// write appends a frame.
func (w *writer) write(commands *batch) {
	if w.file == nil {
		return
	}
	f := frame{offset: w.position.Offset, length: commands.size(), synced: w.synced, time: max(time.Now().UnixMilli(), w.wrote),
		sum: commands.sum(w.salt)}
	if f.time == w.wrote && empties(commands.front()) {
		f.time++
	}
	w.wrote = f.time
	w.line = appendFrame(w.line[:0], f, w.salt)
	w.putting = f.length
	ok := w.put(commands.behind(w.line), commands.more...)
	w.putting = 0
	if !ok {
		return
	}
	w.position.Offset += f.length
	w.syncProgress.wrote(w.size, w.position.Offset)
	if !replication.IsHeartbeat(commands.front()) { // an idle server leaves its disk alone
		w.due = w.position.Offset
		w.preallocate()
	}
}

// put writes p and what follows it to the end of the file, all or nothing. It tries until it has succeeded, unless
// the log is given up.
func (w *writer) put(p []byte, more ...[]byte) bool {
	for torn := false; ; {
		wrote, err := 0, error(nil)
		if torn {
			err = w.file.Truncate(w.size)
			w.allocated = 0 // that releases them
		}
		if err == nil {
			w.asked.Store(stamp())
			wrote, err = writeAll(w.file, p, more)
			w.asked.Store(0)
			torn = true
		}
		if err == nil {
			w.size += int64(wrote)
			if w.complete { // otherwise only a base makes this file count
				w.err = nil
			}
			return true
		}
		if w.madeRoom(err) || NoRoom(err) && w.dropNextBase() {
			continue
		}
		w.err = err
		if _, named := errors.AsType[*fs.PathError](err); !named {
			w.err = fmt.Errorf("write %s: %w", w.path(w.name), err)
		}
		w.publish()
		if w.log.mustGiveUp() || w.log.baseFitsInstead(err, wrote) {
			_ = w.file.Truncate(w.size) // Redis would append to half a frame; if it stays, the next start deals with it
			w.giveUp(w.err)
			return false
		}
		time.Sleep(w.log.o.Retry)
	}
}

// writeAll writes p and what follows it, up to the first failure.
func writeAll(file File, p []byte, more [][]byte) (wrote int, err error) {
	wrote, err = file.Write(p)
	for i := 0; i < len(more) && err == nil; i++ {
		var n int
		n, err = file.Write(more[i])
		wrote += n
	}
	return wrote, err
}

// giveUp stops writing: the files stay, but no longer reach the present end of the
// stream.
func (w *writer) giveUp(why error) {
	w.awaitSync()
	w.leaveBuffer()
	if w.file != nil {
		_ = w.closeFile() // the file is given up
		w.file = nil
	}
	w.complete, w.divided, w.err = false, 0, why
	w.syncProgress.begin(0, 0)
	w.setPast(nil)
}

// keepSynced does what the policy asks for.
func (w *writer) keepSynced() {
	select {
	case r := <-w.syncs:
		w.syncEnded(r)
	default:
	}
	if w.file == nil || w.synced >= w.due {
		return
	}
	if w.position.Offset-w.synced < largestPlainSync && w.log.hasCommandsDue() && w.syncProgress.backlog().Latency >= longLatency {
		return // one sync for them all
	}
	switch policy := Policy(w.log.policy.Load()); {
	case policy == Always:
		w.syncGroup()
	case policy == EverySecond && time.Since(w.began) >= syncPeriod, !w.syncing && w.position.Offset-w.synced >= syncBytes:
		w.began = time.Now()
		w.tick.Reset(syncPeriod) // or what is written now could wait for almost two
		w.syncBeside()
	}
}

// syncNow waits for the disk. After a failed sync the content of the disk is unknown, and
// the kernel does not try again. So the file is given up.
func (w *writer) syncNow() bool {
	if w.awaitSync(); w.file == nil {
		return false
	}
	w.asked.Store(stamp())
	_, err := w.syncProgress.sync(w.file, w.log.o.Meter)
	w.asked.Store(0)
	if err != nil {
		w.failSync(err)
		return false
	}
	w.synced, w.grouping.unsynced = w.position.Offset, 0
	return true
}

// beginLastSync begins to sync all of the file, to which nothing may be written until await has returned. await may be called
// again. After a failure the log is given up.
func (w *writer) beginLastSync() (await func() error) {
	file, rest := w.file, make(chan error, 1)
	if w.syncing { // that sync may not cover the end, and to wait for it first would add its time
		go func() { rest <- file.Sync() }()
	} else {
		w.syncBeside()
		rest <- nil
	}
	return sync.OnceValue(func() error {
		if Policy(w.log.policy.Load()) == Always { // a disk that hangs is noticed as soon as in any other sync
			w.asked.Store(stamp())
			defer w.asked.Store(0)
		}
		err := <-rest
		w.awaitSync()
		if err != nil && w.file != nil {
			w.failSync(err)
		}
		if w.file == nil {
			return w.err
		}
		w.synced, w.grouping.unsynced = w.position.Offset, 0
		return nil
	})
}

func (w *writer) failSync(err error) {
	w.syncFailed = true
	w.giveUp(fmt.Errorf("sync %s: %w", w.path(w.name), err))
}

// syncBeside syncs in the background while writing goes on.
func (w *writer) syncBeside() {
	if w.syncing {
		w.delayed++
		return
	}
	w.syncing = true
	w.syncAsked.Store(stamp())
	file := w.file
	go func() {
		through, err := w.syncProgress.sync(file, w.log.o.Meter)
		w.syncAsked.Store(0)
		w.syncs <- syncResult{through, err}
	}()
}

// awaitSync waits for the sync in the background.
func (w *writer) awaitSync() {
	if w.syncing {
		w.syncEnded(<-w.syncs)
	}
}

func (w *writer) syncEnded(r syncResult) {
	w.syncing = false
	switch {
	case r.err != nil && w.file != nil:
		w.failSync(r.err)
	case w.file != nil:
		w.synced = max(w.synced, r.through)
	}
}

// finish makes everything durable at the end.
func (w *writer) finish() {
	if w.buffer != nil {
		w.endBuffer()
	}
	if w.file != nil && w.syncNow() {
		w.seal()
		if err := w.closeFile(); err != nil {
			w.err = fmt.Errorf("close %s: %w", w.path(w.name), err)
		}
		w.file = nil
	}
	_ = w.finishRemoval() // Progress tells of a failure
	w.publish()
}

// seal notes that everything is synced. No frame says so of the last second's writes, and a start would
// take damage to them for a torn end. The log is whole without the seal, so a failure is none of the log.
func (w *writer) seal() {
	if _, err := w.file.Write(appendNumber(nil, sealMark, w.synced, w.salt)); err != nil {
		_ = w.file.Truncate(w.size)
	}
	_ = w.file.Sync()
}
