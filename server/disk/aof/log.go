package aof

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/diskio"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Policy says when written bytes are synced to the disk (appendfsync).
type Policy int32

// The policies.
const (
	EverySecond Policy = iota // a power loss costs what was written in the last second or two
	Always                    // before the reply to a write leaves
	Never                     // when the kernel thinks fit
)

// Options configure a new Log.
type Options struct {
	Where
	Policy Policy
	// Changed is called on the log's goroutine when Progress has changed, if Await has
	// asked for it. It must not block.
	Changed func()
	// Retry is how long to wait after a failure.
	Retry time.Duration
	// MaxWaiting is how many bytes may wait for a disk that does not take them, beside the
	// largest of what was handed over at once. After that the log has a gap, and needs a new
	// base when the disk works again.
	MaxWaiting int64
	// Unbuffered is called on the log's goroutine when there is no shared memory to be had.
	Unbuffered func(error)
	// Keep is how many bytes of files stay, so that the stream can be read back from them also
	// when a newer base has made them unnecessary.
	Keep int64
	// Meter, unless nil, is told when the disk completes a sync, and knows what else the disk has completed.
	Meter *diskio.Meter
}

// Lack is what keeps a log that was found from going on.
type Lack uint8

// What it can lack.
const (
	LacksNothing       Lack = iota // it goes on, or it was given up
	LacksRoomForWrites             // that the last process had answered, and that only shared memory has
	LacksRoomToGoOn                // in a new file; the old ones have everything that was loaded, synced
)

// Progress is how far a log has come.
type Progress struct {
	// Complete says that the files lead to where the stream is. Otherwise a start would
	// find older data or none, and a new base is needed.
	Complete bool
	// Written is the offset at which the stream would end if the process died now, and
	// Synced if the power failed. They stand still while the log is not Complete.
	Written, Synced int64
	// InFile is up to where the files have it. They may lack the end of what is Written, which is in
	// shared memory then.
	InFile int64
	// Err is why the log cannot be written now; nil: it can. If the log is still
	// Complete, it recovers by itself when the disk works again.
	Err error
	// PendingBytes were committed, and are not among the TailBytes yet. That includes a write that keeps failing.
	PendingBytes int64
	// Start is what Continue waits for. Such a log becomes Complete without a new base.
	Start Lack
	// SyncFailed says that the files may lack what was Written. That ends with a new base.
	SyncFailed bool
	// Waiting is how long the disk has kept the log from writing, because it writes, syncs or changes
	// its files. Writing is how long it has waited for a single write or sync, and Syncing how long the
	// sync in the background has taken so far.
	Waiting, Writing, Syncing time.Duration
	// SinceProgress is how long ago the disk has last completed anything, also for others; 0: that is not known, or
	// nothing waits.
	SinceProgress time.Duration
	// SinceOwnProgress is the same for the writes and syncs of this process alone. During a sync of the log, only
	// that sync counts: snapshots may go on beside one that never ends.
	SinceOwnProgress time.Duration
	// SyncLag is for how long the disk has left the oldest write unsynced, if the policy is EverySecond; otherwise 0.
	SyncLag time.Duration
	// Removing is how long the removal of old files in the background has taken so far; 0: none is under way. They
	// count in the sizes below until all are gone.
	Removing time.Duration

	BacklogBytes      int64 // size of the files before the base
	TailBytes         int64 // size of the files behind the base
	FileBytes         int64 // size of the last of them, which is being written
	PreallocatedBytes int64 // what that one takes of the volume beyond its size
	DelayedSyncs      int64 // that were due while the one before was under way
}

// Log writes the replication log to the disk. One owner may call its methods; any
// goroutine may call Progress. Only Close waits.
type Log struct {
	o Options

	// Owned by the owner.
	turn        *batch // appended since the last Commit
	turnAppends int    // by so many calls
	end         int64  // of the stream, at the last Commit
	seq         int64  // the number of the newest files

	mu       sync.Mutex
	queue    []job
	due      int   // so many jobs in the queue are to be done now; what is behind them can wait
	queued   int64 // bytes in queue
	taken    int64 // bytes that have left it, and that progress does not show yet
	appends  int   // calls of Append in queue
	wanted   int   // for how many of them the goroutine waits; 0: it does not
	largest  int64 // of what was handed over at once since the queue was last empty, in bytes
	progress Progress
	readable window
	leaving  int     // jobs in the queue before which the files hold another stream
	renaming int     // jobs in the queue that rename the stream
	buffer   *buffer // nil: commands are safe when the file has them
	removing int64   // the stamp of the removal that progress allows for; 0: there is none
	closing  bool
	unsynced unsyncedWrites

	wake       chan struct{} // has room for one
	ended      chan struct{}
	awaited    atomic.Bool
	rotating   atomic.Bool
	unbuffered atomic.Bool // see SetBuffered
	policy     atomic.Int32
	maxWaiting atomic.Int64 // see Options.MaxWaiting
	keep       atomic.Int64 // see Options.Keep
	baseRoom   atomic.Int64 // see OfferBase

	writer writer // owned by the goroutine
}

// job is something for the goroutine to do: write commands, or anything else.
type job struct {
	commands *batch // nil for anything else
	appends  int    // by how many calls they were appended
	do       func()
	gap      bool // do gives the log up, for want of commands that were here
}

// maxFrame is about how many bytes are written at once, if there are several commands.
const maxFrame = 1 << 20

// ErrBehind says that bytes have waited for the disk for too long.
var ErrBehind = errors.New("the disk is too far behind; a new base is needed")

// New makes a log that is not Complete: call Continue, Restart or BeginRewrite next.
// found is the result of Find, and may be nil.
func New(o Options, found *Stored) *Log {
	l := &Log{o: o, turn: newBatch(), wake: make(chan struct{}, 1), ended: make(chan struct{})}
	l.policy.Store(int32(o.Policy))
	l.SetLimits(o.MaxWaiting, o.Keep)
	l.writer = writer{log: l, Where: o.Where, syncs: make(chan syncResult, 1)}
	if found != nil {
		l.writer.files, l.seq = found.files, found.files.lastSeq()
	}
	go func() {
		defer close(l.ended)
		l.writer.run()
	}()
	return l
}

// Append adds bytes to the stream. They stay with the owner until it calls Commit or Close, or begins a file at a
// position behind them.
func (l *Log) Append(p []byte) {
	l.turn.append(p)
	l.turnAppends++
}

// Commit has the bytes written that were appended. They must be whole commands and
// transactions. It returns how many bytes wait for the disk now, and whether the stream would reach
// up to here if the process died now: then they may wait in shared memory until the next Flush.
func (l *Log) Commit() (waiting int64, kept bool) {
	size := l.turn.size()
	if size == 0 {
		return 0, false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.tooFarBehind() {
		l.fallBehind()
	}
	kept = len(l.turn.more) == 0 && l.hold(l.turn.front())
	l.end += size
	if !replication.IsHeartbeat(l.turn.front()) {
		l.unsynced.add(l.end, stamp())
	}
	l.queued += size
	l.largest = max(l.largest, size)
	if l.joinsLastFrame() {
		l.queue[len(l.queue)-1].commands.take(l.turn)
	} else {
		l.queue = append(l.queue, job{commands: l.turn})
		l.turn = newBatch()
	}
	l.queue[len(l.queue)-1].appends += l.turnAppends
	l.appends, l.turnAppends = l.appends+l.turnAppends, 0
	if !kept || l.buffer.tight(l.progress.Written) {
		l.writeNow()
	}
	return l.queued, kept
}

// joinsLastFrame reports whether the commands of this turn are copied to the last frame in the queue. For a large
// turn the copy costs more than a write of its own, unless each write is synced. The caller holds mu.
func (l *Log) joinsLastFrame() bool {
	if len(l.queue) == 0 || empties(l.turn.front()) {
		return false
	}
	last := l.queue[len(l.queue)-1]
	return last.do == nil && last.commands.size() < maxFrame && (l.turn.size() < partSize/2 || Policy(l.policy.Load()) == Always)
}

// Waiting is how many bytes wait for the disk.
func (l *Log) Waiting() int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.queued
}

func (l *Log) tooFarBehind() bool { return l.queued-l.largest > l.maxWaiting.Load() }

// fallBehind discards the commands that wait for a disk that does not answer, so that
// they do not fill the memory. It gives the log up before the other jobs in the queue and
// once more after them, because a file that one of them begins would have a gap.
func (l *Log) fallBehind() {
	giveUp := job{do: func() { l.writer.giveUp(whyBehind(l.writer.err)) }, gap: true}
	queue := []job{giveUp}
	for _, j := range l.queue {
		if j.do != nil && !j.gap {
			queue = append(queue, j, giveUp)
		}
	}
	l.queue, l.queued, l.appends, l.largest = queue, 0, 0, 0
	l.writeNow()
	l.progress.Complete, l.progress.Err = false, whyBehind(l.progress.Err)
}

// whyBehind is the reason for falling behind, given the last failure, if any. A full disk stays the reason, because
// it says what a person can do.
func whyBehind(last error) error {
	if NoRoom(last) {
		return last
	}
	return ErrBehind
}

// do queues a function for the log's goroutine. What was appended since the last Commit comes behind it, because
// the owner may still put a Rename in front of those bytes.
func (l *Log) do(fn func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queue = append(l.queue, job{do: fn})
	l.writeNow()
}

// change makes the goroutine change the files, and calls done when the old ones are gone and Progress shows the
// result.
func (l *Log) change(files func() error, done func(error)) {
	l.do(func() {
		w := &l.writer
		_ = w.finishRemoval() // the change goes by the list of files. Progress tells of a failure
		err := files()
		w.publish()
		w.afterRemoval(func(later error) { done(cmp.Or(err, later)) })
	})
}

// Progress is how far the log has come. Any goroutine may ask.
func (l *Log) Progress() Progress {
	l.mu.Lock()
	p := l.progress
	p.InFile, p.PendingBytes, p.Removing = p.Written, l.queued+l.taken, since(l.removing)
	if l.buffer != nil && p.Complete {
		p.Written = l.buffer.reach(p.Written)
	}
	p.SyncLag = l.syncLag()
	l.mu.Unlock()
	p.Writing, p.Syncing = since(l.writer.asked.Load()), since(l.writer.syncAsked.Load())
	p.Waiting = max(p.Writing, since(l.writer.changing.Load()))
	if wait := max(p.Waiting, p.Syncing); wait >= time.Second { // no verdict rests on a shorter wait
		waits := l.o.Meter.Observe(wait, 0)
		p.SinceProgress, p.SinceOwnProgress = waits.SinceProgress, max(waits.SinceOwnProgress, l.writer.syncProgress.syncStall())
	}
	return p
}

// started is what stamps count from. They are on the monotonic clock, or a step of the wall clock would look
// like a disk that hangs.
var started = time.Now()

// stamp is the present moment, and never 0.
func stamp() int64 { return int64(time.Since(started)) | 1 }

// since is how long ago a stamp was made; 0 when there is none.
func since(at int64) time.Duration {
	if at == 0 {
		return 0
	}
	return time.Duration(stamp() - at)
}

// publish updates Progress.
func (l *Log) publish(p Progress) {
	l.mu.Lock()
	if l.leaving > 0 {
		p.Complete, p.Written, p.Synced = false, 0, 0
	}
	l.progress, l.taken, l.removing = p, l.writer.putting, l.writer.removingSince()
	if l.buffer != nil && p.Complete {
		l.buffer.wrote(p.Written)
	}
	if p.Complete {
		l.unsynced.drop(p.Synced)
	}
	l.readable.through = l.writer.position.Offset
	l.mu.Unlock()
	if l.awaited.Load() && l.awaited.Swap(false) && l.o.Changed != nil {
		l.o.Changed()
	}
}

// next takes the first job out of the queue, if it is due.
func (l *Log) next() (j job, some, closing bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.due == 0 {
		return job{}, false, l.closing
	}
	l.due--
	j = l.queue[0]
	l.queue[0] = job{}
	l.appends -= j.appends
	if l.queue = l.queue[1:]; len(l.queue) == 0 {
		l.queue = nil
	}
	l.taken = 0
	if j.commands != nil {
		l.taken = j.commands.size()
	}
	if l.queued -= l.taken; l.queued == 0 {
		l.largest = 0
	}
	return j, true, false
}

// hasCommandsDue reports whether next would return commands.
func (l *Log) hasCommandsDue() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.due > 0 && l.queue[0].commands != nil
}

// mustGiveUp reports whether a write that fails is not to be tried again.
func (l *Log) mustGiveUp() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.closing || l.tooFarBehind()
}

// OfferBase says that a new base, with all that was committed, takes at most room bytes; 0 withdraws that. If a write
// finds more room than that and still does not fit, the log stops trying, and is not Complete until it has such a base.
// Its files stay, and so does its shared memory.
func (l *Log) OfferBase(room int64) { l.baseRoom.Store(room) }

// baseFitsInstead reports whether a write that has failed with err after so many bytes is to leave them to a new base.
func (l *Log) baseFitsInstead(err error, wrote int) bool {
	room := l.baseRoom.Load()
	return NoRoom(err) && room > 0 && int64(wrote) >= room
}

// isLeft reports whether a job in the queue will give up the present files.
func (l *Log) isLeft() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.leaving > 0 || len(l.queue) > 0 && l.queue[0].gap
}

// Await makes the log call Changed at the next change. Call Progress after it, not
// before.
func (l *Log) Await() { l.awaited.Store(true) }

// SetLimits changes Options.MaxWaiting and Options.Keep. Files that are too much go with the next base.
func (l *Log) SetLimits(maxWaiting, keep int64) {
	l.maxWaiting.Store(maxWaiting)
	l.keep.Store(keep)
}

// SetPolicy changes when written bytes are synced.
func (l *Log) SetPolicy(p Policy) {
	if l.policy.Swap(int32(p)) != int32(p) {
		l.do(func() {}) // an empty job: the goroutine then checks what to sync
	}
}

// Continue goes on with the log that was found, and that was replayed to its end. It
// removes the torn end that End describes. The stream goes on at position, perhaps under a
// new name. It calls done with the outcome on the log's goroutine. If the disk is full, it calls done with that
// error and keeps trying: see Progress.Start. After another error the log needs a new base, and Progress has
// the reason until then.
func (l *Log) Continue(end End, position Position, done func(error)) {
	seq := l.beginAt(position)
	var once sync.Once
	tell := func(err error) { once.Do(func() { done(err) }) }
	l.change(func() error { return l.writer.orGiveUp(l.writer.resume(seq, end, position, tell)) }, tell)
}

// beginAt commits what was appended, which belongs in the files before position, and returns the number of the next file.
func (l *Log) beginAt(position Position) (seq int64) {
	l.Commit()
	l.end = position.Offset
	l.seq++
	return l.seq
}

// Restart begins a new log at position, with a complete snapshot of the data there, whose
// file gets a second name; "" says that there is no data. It calls done as Continue does.
func (l *Log) Restart(snapshot string, position Position, done func(error)) {
	l.restart(snapshot, l.o.linkOrCopy, position, done)
}

// RestartWithCopy is Restart with a copy of the first length bytes of the file.
func (l *Log) RestartWithCopy(snapshot string, length int64, position Position, done func(error)) {
	take := func(path, name string) error { return copyFile(l.o.FS, path, l.o.Where, name, length, nil) }
	l.restart(snapshot, take, position, done)
}

func (l *Log) restart(snapshot string, take func(path, name string) error, position Position, done func(error)) {
	l.leave(1)
	seq := l.beginAt(position)
	l.change(func() error {
		defer l.leave(-1)
		return l.writer.orGiveUp(l.writer.restart(seq, snapshot, take, position))
	}, done)
}

// leave notes that the stream goes on somewhere else. What the files hold says nothing about it
// from this moment on, though the goroutine comes to that later.
func (l *Log) leave(jobs int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if jobs > 0 {
		l.unsynced = nil // their offsets mean nothing in the next stream
	}
	if l.leaving += jobs; l.leaving > 0 {
		l.progress.Complete, l.progress.Written, l.progress.Synced = false, 0, 0
	}
}

// Rewrite is a base in the making.
type Rewrite struct {
	log     *Log
	path    string
	seq     int64
	divided chan struct{} // closed when err is set
	err     error         // the log could not be divided here
}

// Path is where the snapshot belongs.
func (r *Rewrite) Path() string { return r.path }

// Divided is closed when AwaitListed no longer waits. Until then the log needs the time of two syncs, and writes wait for them.
func (r *Rewrite) Divided() <-chan struct{} { return r.divided }

// AwaitListed waits until the manifest has the Path, and returns why it has not. Only then may the snapshot take
// that name: a start refuses a snapshot with data that no manifest lists. Any goroutine may call it. It
// ends early with ctx, because the log may try a write for as long as it is open.
func (r *Rewrite) AwaitListed(ctx context.Context) error {
	select {
	case <-r.divided:
		return r.err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Rotate begins another file at position, which is now, so that old ones can go one by one. It does
// nothing until Progress shows the outcome of the last call.
func (l *Log) Rotate(position Position) {
	if l.rotating.Swap(true) {
		return
	}
	seq := l.beginAt(position)
	l.do(func() {
		l.writer.rotate(seq, position)
		l.writer.publish()
		l.rotating.Store(false)
	})
}

// BeginRewrite divides the log at position, which is now. A snapshot of the data at this moment
// is to be written to the Path, and then End called.
func (l *Log) BeginRewrite(position Position) *Rewrite {
	seq := l.beginAt(position)
	r := &Rewrite{log: l, seq: seq, path: l.o.path(l.o.baseName(seq)), divided: make(chan struct{})}
	l.do(func() {
		r.err = l.writer.divide(r.seq, position)
		l.writer.afterRemoval(func(error) { close(r.divided) }) // the snapshot may need that room
	})
	return r
}

// End makes the snapshot the new beginning of the log, if ok says that it is complete and
// on the disk, and removes the files before it. Otherwise the log stays as it was. It
// calls done with the outcome on the log's goroutine.
func (r *Rewrite) End(ok bool, done func(error)) {
	r.log.change(func() error { return r.log.writer.adopt(r.seq, ok, r.err) }, done)
}

// Rename says that the stream has another history from position on, which is that of the last Commit. With any
// other offset the log is given up, and needs a new base.
func (l *Log) Rename(position Position) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.renaming++
	l.queue = append(l.queue, job{do: func() { // before what was appended since
		l.writer.rename(position)
		l.mu.Lock()
		l.renaming--
		l.mu.Unlock()
	}})
	l.writeNow() // replicas learn the name now, and must find it also after a kill
}

// Close writes and syncs everything, and ends the goroutine. The error says which part is
// not on the disk.
func (l *Log) Close() error {
	l.Commit()
	l.mu.Lock()
	l.closing = true
	l.writeNow()
	l.mu.Unlock()
	<-l.ended
	return l.Progress().Err
}

// Abandon says that the stream goes on at another position, so that later bytes do not
// follow those in the files. The files stay until there is a new base.
func (l *Log) Abandon() {
	l.turn.empty()
	l.turnAppends = 0
	l.leave(1)
	l.do(func() {
		l.writer.giveUp(nil)
		l.leave(-1)
	})
}
