package server

import (
	"io"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/copyrecord"
	"github.com/lockstep-db/lockstep/server/internal/datadir/live"
	"github.com/lockstep-db/lockstep/server/internal/keys"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// intake is a primary's snapshot on its way into the data set: to the disk, through a
// check, and then in place of the old data. See link.Intake.
//
// When there is room for both data sets, as when the old one is empty, the new one is loaded while it
// arrives, where nobody sees it yet.
type intake struct {
	s      *Server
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

// Receive implements link.Host.
func (h linkHost) Receive(failed func(error)) link.Intake {
	s := h.s
	in := &intake{s: s, failed: failed, spares: make(chan []byte, mostSpares)}
	var keep func(*rdb.Record) error
	if s.keyspace.Len() == 0 || s.config.ReplDisklessLoad == "swapdb" {
		in.beside, keep = s.loadBeside()
		keep = in.keepInProportion(keep)
	}
	in.file = s.createSnapshot(snapshot.FileOptions{Check: s.checkSnapshot(keep), Failed: in.fail})
	in.file.ReturnTo(in.keepSpare)
	s.yieldDisk()
	s.repl.checks.ResyncBegins()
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
		in.s.aof.SnapshotFailed(err)
	} else {
		in.s.aof.CopyFailed(err)
	}
}

// mustSetAside reports whether the old data may hold anything that is neither in the new data nor in tail.
func (in *intake) mustSetAside(tail *link.Tail) bool {
	s := in.s
	copies := s.managed.copies
	if copies == nil || s.repl.Incomplete() || copies.HasPresentData() {
		return false
	}
	return copyrecord.OldData{
		Empty: linkHost{s}.DataIsEmpty(), InDoubt: copies.InDoubt(), Differs: s.repl.checks.Differs(), Discarded: s.repl.WouldDiscard(tail),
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
	saveTail := in.s.aof.PrepareTail(tail)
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
	s := in.s
	s.repl.work.Go(func() {
		file, empty, err := in.open(saveTail)
		s.reactor.Post(func() {
			checked := func(err error) { in.checked(tail, file, err, done) }
			switch {
			case err != nil || in.gone:
				checked(err)
			case in.mustSetAside(tail):
				in.setAside = true
				s.managed.copies.Save(func(err error) { in.markCopied(empty, err, checked) })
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
	copies := in.s.managed.copies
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
	in.s.abortSnapshot() // a save that ended later would replace it
	in.takeName(tail, ended)
}

// takeName calls then on the reactor when the snapshot has the name that it is to have, or is ready to get it after its load.
func (in *intake) takeName(tail *link.Tail, then func(error)) {
	s := in.s
	if tail != nil {
		s.repl.tailBytes, s.repl.tailEnd = tail.Length(), tail.EndUnixMillis
	}
	if tail != nil && (tail.Bytes != nil || tail.OnDisk) {
		s.repl.savedTail = &instance.SavedTail{File: live.TailName(tail).String(), Bytes: tail.Through - tail.From + 1}
		s.log.Warningf("Saved %d bytes that this instance had written and its new primary may lack, as %s", s.repl.savedTail.Bytes, s.repl.savedTail.File)
	}
	if in.base = s.aof.On() && s.core.AppendOnly(); in.base {
		then(nil)
		return
	}
	if !s.keepsSyncFiles() {
		s.onDataFiles(func() error {
			in.file.Remove() // the server goes on reading it through the open file
			return nil
		}, then)
		return
	}
	in.namedAfterLoad = in.beside == nil
	var kept *instance.SavedTail
	s.onDataFiles(func() (err error) {
		if tail != nil && tail.Bytes == nil && !in.setAside {
			if kept, err = live.KeepDivergedSnapshot(tail, in.file.Path()); err != nil {
				s.log.Warningf("The snapshot with %d bytes that the new primary may lack cannot be kept: %v", tail.Through-tail.From+1, err)
			}
		}
		if in.namedAfterLoad {
			return nil
		}
		return in.file.TakeName()
	}, func(err error) {
		if kept != nil {
			s.repl.savedTail = kept
			s.log.Warningf("Kept the snapshot with %d bytes that the new primary may lack, as %s", kept.Bytes, kept.File)
		}
		if err == nil && in.gone && !in.namedAfterLoad {
			s.saving.scheduled = true // the data file has the primary's data, and this server still its own
		}
		then(err)
	})
}

// named begins to load the snapshot, or gives it up.
func (in *intake) named(file *os.File, err error, done func(error)) {
	s := in.s
	if err == nil && !in.gone {
		in.ready = file
		done(nil)
		return
	}
	if file != nil {
		s.closeRead(file)
	}
	in.remove() // the file is useless, and the error says why
	if !in.gone {
		done(err)
	}
}

// remove removes the file, outside the reactor.
func (in *intake) remove() {
	in.s.onDataFiles(func() error {
		in.file.Remove()
		return nil
	}, func(error) {})
}

// Replace implements link.Intake.
func (in *intake) Replace(done func(link.Loaded, error)) {
	s := in.s
	s.log.Noticef("MASTER <-> REPLICA sync: Flushing old data")
	s.loading = true
	s.observers.Removing(keys.All)
	s.expiring.ForgetOwn()
	s.functions.Flush()
	ended := func(l *snapshot.Load, err error) {
		s.loading = false
		if err != nil {
			s.functions.Flush()
			s.keyspace.FlushAll()
		} else {
			s.repl.checks.DataReplaced()
		}
		if in.base && (err != nil || !s.aof.OfferCopy(in.file)) {
			in.remove()
		}
		done(link.Loaded{Keys: l.Keys, DB: l.Position.DB}, err)
	}
	if in.beside != nil {
		s.closeRead(in.ready)
		ended(in.beside.take())
		return
	}
	s.keyspace.FlushAll()
	s.log.Noticef("MASTER <-> REPLICA sync: Loading DB in memory")
	s.startLoad(in.ready, loading{}, func(l *snapshot.Load, err error) {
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
	in.s.onDataFiles(in.file.TakeName, func(err error) {
		if err != nil {
			in.s.log.Warningf("The primary's snapshot is loaded, but a restart would not find it: %v", err)
			in.remove()
		}
		then()
	})
}
