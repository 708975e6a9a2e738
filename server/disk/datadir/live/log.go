package live

import (
	"context"
	"fmt"
	"math"
	"path/filepath"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/diskio"
	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/process/repeated"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Host is the server around a Log.
type Host interface {
	link.Clock
	// Elapsed reads the clock afresh, and Post runs f on the event loop. Any goroutine may call them.
	Elapsed() time.Duration
	Post(f func()) bool

	Config() *config.Config
	// LoadsData reports whether the data set is being loaded.
	LoadsData() bool
	// DataMemory is how many bytes the data takes in memory, and DataIsEmpty whether there is any.
	DataMemory() int64
	DataIsEmpty() bool
	// CutBase writes a snapshot of this moment to a file, and calls done with its size, now or later.
	CutBase(to snapshot.FileOptions, done func(size int64, err error))
	// CancelSnapshot ends the snapshot under way.
	CancelSnapshot(why error)

	// TickLog calls Tick, if the server's periodic work would do so now.
	TickLog()
	// ResumeWrites is called when HoldsWrites has ended.
	ResumeWrites()
}

// Options configure a new Log.
type Options struct {
	Host   Host
	Core   *commit.Core
	Logger link.Logger
	FS     aof.FS

	// Context ends with the server. That awaits the goroutines of Work before it closes the connections, and
	// those of Background afterwards.
	Context          context.Context
	Work, Background *sync.WaitGroup
}

// Log is the AOF of one server, whether appendonly is on or not.
type Log struct {
	o      Options
	host   Host
	core   *commit.Core
	node   *link.Node
	logger link.Logger

	opened
	closing chan struct{} // closed when the files of the last AOF are free again; nil: there was none
	volume  volume
	health  health
	pacing  pacing
	peaks   peaks
	marks   []streamMark // of the backlog in memory, oldest first; only in a cluster
}

// opened is what ends when appendonly is switched off.
type opened struct {
	files   *aof.Log // nil: the Core has no Log
	lock    *durable.Lock
	receipt *aof.Receipt // opened with the lock
	once    bool         // appendonly is no, and BGREWRITEAOF has asked for files with the present data

	buffered    bool  // as the Core has last said
	uncommitted int64 // bytes since the last Commit
	borrows     bool  // see ApplyLimits
	rewrite     rewrite
	copied      *snapshot.File // of a full resync, which becomes the next base; nil: there is none
	full        fullVolume

	unreadable   bool // a part of the stream could not be read back
	tailFailures int  // in a row, to read a divergent tail back
	noteFailed   bool // the last attempt to write LastRunFile

	failures, lateSyncs, lateRemovals repeated.Line
}

// Retry is how long the AOF waits after a write that has failed.
const Retry = time.Second

// New returns a Log that is off.
func New(o Options) *Log {
	l := &Log{o: o, host: o.Host, core: o.Core, node: o.Core.Node(), logger: o.Logger}
	var device func() (uint64, bool)
	if o.FS == aof.FS(aof.Disk{}) { // the device says nothing about another FS
		device = diskio.DeviceCounter(o.Host.Config().Dir)
	}
	l.health.meter = diskio.NewMeter(o.Host.Elapsed, device)
	return l
}

// Where is where the files are.
func (l *Log) Where() aof.Where {
	c := l.host.Config()
	where := aof.Where{FS: l.o.FS, Dir: filepath.Join(c.Dir, c.AppendDirName), Name: c.AppendFilename, Sole: c.Managed}
	if dir := c.SharedMemoryDir(); dir != "" {
		where.Memory = aof.SharedMemory{Dir: dir}
	}
	return where
}

// On reports whether the stream goes to the disk.
func (l *Log) On() bool { return l.files != nil }

// Wanted reports whether it should.
func (l *Log) Wanted() bool { return l.core.AppendOnly() || l.once }

// UsesFiles reports whether the server reads or writes the files of an AOF, or is about to.
func (l *Log) UsesFiles() bool { return l.Wanted() || l.opening() || l.lock != nil }

func (l *Log) opening() bool { return l.core.LogState() == commit.LogOpening }

// Progress is how far the disk has come; zero while the AOF is off.
func (l *Log) Progress() aof.Progress {
	if l.files == nil {
		return aof.Progress{}
	}
	return l.files.Progress()
}

// Open locks the files, and runs find off the event loop. Then it calls then on the event loop.
func (l *Log) Open(find func(aof.Where) (*aof.Stored, error), then func(*aof.Stored, error)) {
	where := l.Where()
	l.whenFree(func() {
		lock, err := lockFiles(where)
		var found *aof.Stored
		var receipt *aof.Receipt
		if err == nil {
			receipt = where.OpenReceipt()
			found, err = find(where)
		}
		taken := make(chan struct{})
		l.host.Post(func() {
			close(taken)
			l.lock, l.receipt = lock, receipt
			then(found, err)
		})
		select {
		case <-taken:
		case <-l.o.Context.Done():
		}
		select {
		case <-taken:
		default: // the event loop has ended
			receipt.Close()
			lock.Release()
		}
	})
}

// HasAllAcknowledged reports whether the loaded data has all that an earlier process has acknowledged as a replica.
func (l *Log) HasAllAcknowledged() bool {
	return l.receipt.IsCoveredBy(l.node.History().ID, l.node.Offset())
}

// WasSafe returns up to where an earlier process, as a primary in quorum mode, knew the stream to be safe. The offset is 0 if none did.
func (l *Log) WasSafe() (id string, offset int64) { return l.receipt.Safe() }

// Find looks at the files as they are, without their lock or their shared memory.
func (l *Log) Find(then func(*aof.Stored, error)) {
	where := l.Where()
	where.Memory = nil
	l.whenFree(func() {
		found, err := where.Find()
		l.host.Post(func() { then(found, err) })
	})
}

func (l *Log) whenFree(work func()) {
	closing := l.closing
	l.o.Work.Go(func() {
		if closing != nil {
			<-closing
		}
		work()
	})
}

// lockFiles keeps other servers from the files.
func lockFiles(where aof.Where) (*durable.Lock, error) {
	if err := where.FS.MakeDir(where.Dir); err != nil {
		return nil, fmt.Errorf("make the directory of the append-only file: %w", err)
	}
	lock, err := durable.Acquire(where.Manifest())
	if err != nil {
		return nil, err
	}
	return lock, where.FinishDiscard()
}

func (l *Log) newFiles(found *aof.Stored) *aof.Log {
	return aof.New(aof.Options{Where: l.Where(), Policy: l.core.SyncPolicy(), Retry: Retry, Meter: l.Meter(),
		MaxWaiting: l.core.MayAwaitDisk(), Keep: l.keptLog(), Changed: func() { l.host.Post(l.core.LogMoved) },
		Unbuffered: func(err error) {
			l.logger.Noticef("Clients wait until the log's file has their writes, since there is no shared memory for them: %v", err)
		}}, found)
}

func (l *Log) start(found *aof.Stored) aof.Position {
	l.files = l.newFiles(found)
	return l.core.OpenLog(queue{l})
}

// Continue goes on with an AOF that was replayed to its end, and calls done on the event loop.
func (l *Log) Continue(found *aof.Stored, end aof.End, done func(error)) {
	at := l.start(found)
	l.files.Continue(end, at, l.started(done))
}

// Base is a snapshot that a start has loaded.
type Base struct {
	Path   string // "": there is no data
	Length int64  // in bytes; the file may be longer
	// Copy has the AOF take a copy, and not a second name.
	Copy bool
	// Taken, unless nil, is called off the event loop when the AOF has the snapshot.
	Taken func()
}

// Begin makes a snapshot the base of a new AOF, and calls done on the event loop.
func (l *Log) Begin(found *aof.Stored, base Base, done func(error)) {
	at, started := l.start(found), l.started(done)
	l.BaseLoaded(base.Length)
	taken := func(err error) {
		if err == nil && base.Taken != nil {
			base.Taken()
		}
		started(err)
	}
	if base.Copy {
		l.files.RestartWithCopy(base.Path, base.Length, at, taken)
		return
	}
	l.files.Restart(base.Path, at, taken)
}

// BaseLoaded says that the data in memory is that of a base of size bytes.
func (l *Log) BaseLoaded(size int64) {
	l.rewrite.baseBytes, l.rewrite.baseMemory = size, l.host.DataMemory()
}

// started passes the outcome of a start to the event loop. On a full disk the server serves reads until there is space.
func (l *Log) started(done func(error)) func(error) {
	return func(err error) {
		l.host.Post(func() {
			switch {
			case aof.NoRoom(err):
				l.core.Unvouch()
			case err != nil:
				done(fmt.Errorf("write the append-only file: %w", err))
				return
			}
			l.core.LogMoved()
			done(nil)
			l.WatchVolume() // clients can fill a small one before the next tick
		})
	}
}

// Reconfigured makes a CONFIG SET of appendonly or appendfsync effective.
func (l *Log) Reconfigured() {
	l.switchOnOrOff()
	l.core.Reconfigured()
}

// switchOnOrOff does nothing while the data set is being loaded: Tick calls it again.
func (l *Log) switchOnOrOff() {
	switch {
	case l.host.LoadsData(), l.opening(), l.full.discarding, l.Wanted() == l.On():
	case l.On():
		l.switchOff()
		l.logger.Noticef("The log on disk is off. Its files stay, and a start with appendonly yes would load them: remove %s unless that is meant", l.Where().Dir)
	default:
		l.core.OpeningLog()
		l.Open(aof.Where.Find, l.switchedOn)
	}
}

func (l *Log) switchedOn(found *aof.Stored, err error) {
	if err != nil {
		l.host.Config().AppendOnly = false
		l.rewrite.failures++ // the command was answered with OK, so only INFO can tell its client
		l.logger.Warningf("The log on disk stays off: %v", err)
	}
	if err != nil || !l.Wanted() {
		l.switchOff()
		return
	}
	l.start(found)
	l.core.WantBase()
	l.Tick()
}

// switchOff closes and unlocks the files in the background, since both may wait for the disk.
func (l *Log) switchOff() {
	l.core.CloseLog()
	files, lock, receipt, closing := l.files, l.lock, l.receipt, make(chan struct{})
	l.opened, l.closing = opened{rewrite: l.rewrite.outcome()}, closing
	l.o.Background.Go(func() {
		if files != nil {
			_ = files.Close() // nothing in it is needed any more
		}
		receipt.Close()
		lock.Release()
		lock.AwaitFree(l.o.Context) // a rewrite that was under way has a share
		close(closing)
	})
}

// ApplyLimits has the AOF follow what its limits depend on.
//
// A replica cannot make writers wait for its disk. But while it feeds nobody, its AOF may borrow the memory that is meant
// for slow replicas. It keeps that until the disk has caught up, or a promotion would cost the new primary its AOF.
// A new primary also takes small writes behind the borrowed bytes, which LongestQueue allows for.
func (l *Log) ApplyLimits() {
	if !l.On() {
		return
	}
	most := l.core.MayAwaitDisk()
	if l.borrows = l.node.Follows() && len(l.node.Feeds()) == 0 || l.borrows && l.files.Waiting() > most; l.borrows {
		most += min(l.host.Config().OutputLimits[config.ClassReplica].Hard, math.MaxInt64-most)
	}
	l.files.SetLimits(max(most, l.core.LongestQueue()), l.keptLog())
}

// Flush has everything written to the files that was appended.
func (l *Log) Flush() {
	l.core.Commit()
	l.files.Flush()
}

// Drain waits until the files have all that was appended and are known to exist, or until the disk fails. It stops
// the event loop meanwhile, as the final snapshot of a shutdown does.
func (l *Log) Drain() {
	if !l.On() {
		return
	}
	l.core.Commit()
	verified := l.files.Verify()
	for l.core.PollLog().Err == nil {
		select {
		case <-verified:
			return
		case <-time.After(commit.DiskPatience):
		}
	}
}

// Close makes everything durable when the server exits. It fails if acknowledged writes are not on the disk.
func (l *Log) Close() error {
	defer l.lock.Release()
	l.receipt.Close()
	l.receipt = nil
	if !l.On() {
		return nil
	}
	defer l.core.CloseLog()
	before, complete, unfiled := l.files.Progress(), l.core.LogIsComplete(), l.core.Unfiled()
	switch err := l.files.Close(); {
	case err == nil:
		if l.host.Config().Managed && before.Complete && l.node.CaughtUp() {
			if err := noteRun(l.lastRunPath(), runOrderly); err != nil {
				l.logger.Warningf("%v", err)
			}
		}
	case before.Complete || !complete:
		l.logger.Warningf("The end of the log is not on the disk: %v", err)
		if l.core.AppendOnly() && (unfiled > 0 || !complete || l.files.Progress().SyncFailed) {
			return fmt.Errorf("the append-only file lacks the last writes: %w", err)
		}
	}
	return nil
}
