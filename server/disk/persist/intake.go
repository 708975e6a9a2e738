package persist

import (
	"io"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/copyrecord"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Receiver takes in the snapshots of full resyncs, and remembers which divergent writes it has saved before them.
type Receiver struct {
	shared
	saver  *Saver
	loader *Loader

	tail Tail
}

// Tail describes the writes that this server had made as a primary, and its successor may lack.
type Tail struct {
	Saved         *instance.SavedTail // nil: there is no file
	Bytes         int64               // the length of the tail, with what could not be saved
	EndUnixMillis int64               // when its last write was made
}

// NewReceiver returns a Receiver that replaces the data through loader, and keeps saver from undoing that.
func NewReceiver(o Options, saver *Saver, loader *Loader) *Receiver {
	return &Receiver{shared: newShared(o), saver: saver, loader: loader}
}

// Tail returns the last divergent tail since ForgetTail.
func (r *Receiver) Tail() Tail { return r.tail }

// ForgetTail is called at a promotion.
func (r *Receiver) ForgetTail() { r.tail = Tail{} }

// intake is a primary's snapshot on its way into the data set: to the disk, through a
// check, and then in place of the old data. See link.Intake.
//
// When there is room for both data sets, as when the old one is empty, the new one is loaded while it
// arrives, where nobody sees it yet.
type intake struct {
	r      *Receiver
	file   *snapshot.File
	beside *besideLoad // nil: the snapshot is loaded when it is complete
	failed func(error)
	gone   bool     // the transfer was abandoned
	ready  *os.File // the complete file, to be loaded
	base   bool     // the file becomes the base of the log on disk, and has no name of its own
	// namedAfterLoad: the file becomes the data file once it is loaded. Until then a start finds the old data.
	namedAfterLoad bool

	spares chan []byte // buffers of link.ReadSize that the file has written

	setAside bool // the old data has been saved as a whole

	received atomic.Int64 // bytes of the snapshot; the goroutine that checks it reads this
}

// Receive begins to receive a snapshot: see link.Host.
func (r *Receiver) Receive(failed func(error)) link.Intake {
	in := &intake{r: r, failed: failed, spares: make(chan []byte, mostSpares)}
	var keep func(*rdb.Record) error
	if r.keyspace.Len() == 0 || r.host.Config().ReplDisklessLoad == "swapdb" {
		in.beside, keep = r.loadBeside()
		keep = in.keepInProportion(keep)
	}
	in.file = r.saver.createSnapshot(snapshot.FileOptions{Check: r.loader.checkSnapshot(keep), Failed: in.fail})
	in.file.ReturnTo(in.keepSpare)
	r.saver.yieldDisk()
	r.checks.ResyncBegins()
	return in
}

func (in *intake) fail(err error) {
	if !in.gone {
		in.makeRoomAfter(err)
		in.failed(in.reason(err))
	}
}

// makeRoomAfter lets the AOF give way to the next attempt, unless it has data that has yet to be set aside.
func (in *intake) makeRoomAfter(err error) {
	if in.mustSetAside(nil) {
		in.r.aof.SnapshotFailed(err)
	} else {
		in.r.aof.CopyFailed(err)
	}
}

// mustSetAside reports whether the old data may hold anything that is neither in the new data nor in tail.
func (in *intake) mustSetAside(tail *link.Tail) bool {
	r := in.r
	copies := r.copies
	if copies == nil || r.node.Incomplete() || copies.HasPresentData() {
		return false
	}
	isEmpty := r.keyspace.Len() == 0 && r.functions.Libraries() == 0
	return copyrecord.OldData{
		Empty: isEmpty, InDoubt: copies.InDoubt(), Differs: r.checks.Differs(), Discarded: r.node.WouldDiscard(tail),
	}.MustBeSetAside()
}

// reason is why the snapshot cannot be used, given what the file says.
func (in *intake) reason(err error) error {
	if in.beside != nil && in.beside.load.Failed() != nil {
		return in.beside.load.Failed()
	}
	return err
}

// Write implements link.Intake.
func (in *intake) Write(p []byte) {
	in.received.Add(int64(len(p)))
	in.file.Take(p)
}

// mostSpares is as many buffers as the file writes before it asks for more, 8 MiB.
const mostSpares = 128

// Spare returns a buffer for n bytes. A short part gets none, because the file counts only the lengths of what waits.
func (in *intake) Spare(n int) []byte {
	if n < link.ReadSize*3/4 || n > link.ReadSize {
		return nil
	}
	select {
	case buffer := <-in.spares:
		return buffer[:0]
	default:
		return make([]byte, 0, link.ReadSize)
	}
}

// keepSpare runs on the file's goroutine.
func (in *intake) keepSpare(buffer []byte) {
	if cap(buffer) == link.ReadSize {
		select {
		case in.spares <- buffer:
		default:
		}
	}
}

// Full implements link.Intake.
func (in *intake) Full(resume func()) bool { return in.file.Full(resume) }

// Abandon implements link.Intake.
func (in *intake) Abandon() {
	in.gone = true
	in.file.Abandon()
	in.beside.drop()
}

// Complete implements link.Intake.
func (in *intake) Complete(tail *link.Tail, completed func(error)) {
	saveTail := in.r.aof.PrepareTail(tail)
	done := func(err error) {
		if err != nil {
			in.makeRoomAfter(err)
		}
		completed(err)
	}
	in.file.Finish(func(err error) {
		switch {
		case err == nil && in.gone:
			in.remove() // the snapshot was abandoned
		case err == nil && in.reason(nil) != nil:
			in.named(nil, in.reason(nil), done)
		case err == nil:
			in.keepOldData(tail, saveTail, done)
		case !in.gone:
			done(in.reason(err))
		}
	})
}

// keepOldData saves the writes that only this server has, before the server gives up its old data: as commands if it
// has them, and otherwise with all of the data.
func (in *intake) keepOldData(tail *link.Tail, saveTail func(dir string) error, done func(error)) {
	r := in.r
	r.work.Go(func() {
		file, empty, err := in.open(saveTail)
		r.host.Post(func() {
			checked := func(err error) { in.checked(tail, file, err, done) }
			switch {
			case err != nil || in.gone:
				checked(err)
			case in.mustSetAside(tail):
				in.setAside = true
				r.copies.Save(func(err error) { in.markCopied(empty, err, checked) })
			default:
				in.markCopied(empty, nil, checked)
			}
		})
	})
}

// open saves the tail and opens the complete snapshot, outside the reactor. empty says that the snapshot has no data.
func (in *intake) open(saveTail func(dir string) error) (file *os.File, empty bool, err error) {
	if err := saveTail(filepath.Dir(in.file.Path())); err != nil {
		return nil, false, err
	}
	if file, err = in.file.Open(); err != nil {
		return nil, false, err
	}
	preview, err := snapshot.Peek(io.NewSectionReader(file, 0, in.file.Size()))
	return file, err == nil && preview.Empty, nil
}

// markCopied records that the data is another instance's from now on, unless the step before has failed. The replicas
// of a new cluster copy nothing, and stay witnesses.
func (in *intake) markCopied(empty bool, failure error, then func(error)) {
	copies := in.r.copies
	if failure != nil || in.gone || empty || copies == nil {
		then(failure)
		return
	}
	copies.MarkCopied(then)
}

// checked makes the snapshot the data file if it is good and still wanted: a server that no
// longer follows a primary must not find another server's data set at its next start. It need not
// wait until the new name is on disk; if a power loss undoes the renaming, the older snapshot is
// there, with its own place in the stream.
func (in *intake) checked(tail *link.Tail, file *os.File, err error, done func(error)) {
	ended := func(err error) { in.named(file, err, done) }
	if err != nil || in.gone {
		ended(err)
		return
	}
	in.r.saver.Abort() // a save that ended later would replace it
	in.takeName(tail, ended)
}

// takeName calls then on the reactor when the snapshot has the name that it is to have, or is ready to get it after its load.
func (in *intake) takeName(tail *link.Tail, then func(error)) {
	r := in.r
	if tail != nil {
		r.tail.Bytes, r.tail.EndUnixMillis = tail.Length(), tail.EndUnixMillis
	}
	if tail != nil && (tail.Bytes != nil || tail.OnDisk) {
		r.tail.Saved = &instance.SavedTail{File: live.TailName(tail).String(), Bytes: tail.Through - tail.From + 1}
		r.log.Warningf("Saved %d bytes that this instance had written and its new primary may lack, as %s",
			r.tail.Saved.Bytes, r.tail.Saved.File)
	}
	if in.base = r.aof.On() && r.core.AppendOnly(); in.base {
		then(nil)
		return
	}
	if !r.file.keepsSyncFiles() {
		r.host.OnFiles(func() error {
			in.file.Remove() // the server goes on reading it through the open file
			return nil
		}, then)
		return
	}
	in.namedAfterLoad = in.beside == nil
	var kept *instance.SavedTail
	r.host.OnFiles(func() (err error) {
		if tail != nil && tail.Bytes == nil && !in.setAside {
			if kept, err = live.KeepDivergedSnapshot(tail, in.file.Path()); err != nil {
				r.log.Warningf("The snapshot with %d bytes that the new primary may lack cannot be kept: %v", tail.Through-tail.From+1, err)
			}
		}
		if in.namedAfterLoad {
			return nil
		}
		return in.file.TakeName()
	}, func(err error) {
		if kept != nil {
			r.tail.Saved = kept
			r.log.Warningf("Kept the snapshot with %d bytes that the new primary may lack, as %s", kept.Bytes, kept.File)
		}
		if err == nil && in.gone && !in.namedAfterLoad {
			r.saver.Schedule() // the data file has the primary's data, and this server still its own
		}
		then(err)
	})
}

// named begins to load the snapshot, or gives it up.
func (in *intake) named(file *os.File, err error, done func(error)) {
	r := in.r
	if err == nil && !in.gone {
		in.ready = file
		done(nil)
		return
	}
	if file != nil {
		r.closeRead(file)
	}
	in.remove() // the file is useless, and the error says why
	if !in.gone {
		done(err)
	}
}

// remove removes the file, outside the reactor.
func (in *intake) remove() {
	in.r.host.OnFiles(func() error {
		in.file.Remove()
		return nil
	}, func(error) {})
}

// Replace implements link.Intake.
func (in *intake) Replace(done func(link.Loaded, error)) {
	r := in.r
	r.log.Noticef("MASTER <-> REPLICA sync: Flushing old data")
	endLoad := r.loader.Begin(FullResync)
	r.observers.Removing(keys.All)
	r.host.ForgetOwnExpiry()
	r.functions.Flush()
	ended := func(l *snapshot.Load, err error) {
		endLoad()
		if err != nil {
			r.functions.Flush()
			r.keyspace.FlushAll()
		} else {
			r.checks.DataReplaced()
		}
		if in.base && (err != nil || !r.aof.OfferCopy(in.file)) {
			in.remove()
		}
		done(link.Loaded{Keys: l.Keys, DB: l.Position.DB}, err)
	}
	if in.beside != nil {
		r.closeRead(in.ready)
		ended(in.beside.take())
		return
	}
	r.keyspace.FlushAll()
	r.log.Noticef("MASTER <-> REPLICA sync: Loading DB in memory")
	r.loader.startLoad(in.ready, loadOptions{}, func(l *snapshot.Load, err error) {
		if in.namedAfterLoad {
			in.nameLoaded(err, func() { ended(l, err) })
		} else {
			ended(l, err)
		}
	})
}

// nameLoaded makes the snapshot the data file, or removes it if its load has failed. The server is still loading
// meanwhile, because the renaming would undo a save that ended before it.
func (in *intake) nameLoaded(loadErr error, then func()) {
	if loadErr != nil {
		in.remove()
		then()
		return
	}
	in.r.host.OnFiles(in.file.TakeName, func(err error) {
		if err != nil {
			in.r.log.Warningf("The primary's snapshot is loaded, but a restart would not find it: %v", err)
			in.remove()
		}
		then()
	})
}
