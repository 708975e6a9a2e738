package snapshot

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/diskio"
	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/reactor"
)

var (
	// errAbandoned is the result of a file that was abandoned.
	errAbandoned = errors.New("abandoned")
	errForeign   = errors.New("it is not a snapshot, and is not replaced by one; remove it, or set dbfilename to another name")
	// errReplaced says that a snapshot's name belongs to another one by now, of another
	// moment of the stream.
	errReplaced = errors.New("another snapshot has taken its place")
)

// FileOptions say where a snapshot file goes.
type FileOptions struct {
	Path string        // the name that it is for
	Lock *durable.Lock // of that name, released with the file; nil: there is none
	// Adopt gives it that name as soon as it is complete. Otherwise it stays under a
	// temporary one, until TakeName or Remove.
	Adopt bool
	// AwaitRoom, unless nil, is called before the file is created. It may block.
	AwaitRoom func()
	// Before, unless nil, is called before Adopt takes effect. It may block, and its error is that of the file.
	Before func() error
	// Steady has the disk begin to write before the end (rdb-save-incremental-fsync).
	Steady bool
	// YieldUntil, unless nil, is closed when more urgent work on the same disk is done. Until then the file waits with its
	// bytes, but for two seconds at most.
	YieldUntil <-chan struct{}
	// PauseWhile, unless nil, reports whether more urgent work on the same disk is late. Meanwhile the file leaves the disk
	// alone, but for 30 seconds at most in all.
	PauseWhile func() bool
	// Check is set for a snapshot that another server has made. It reads the bytes on their way
	// to the disk, on a goroutine of its own, and returns why they cannot be loaded. Without it
	// the file gets RDB's end mark and checksum.
	Check func(context.Context, io.Reader) error
	// Failed, unless nil, is called on the reactor as soon as the file is known to be
	// useless, so that its producer can stop. It may be called more than once. Abandon is
	// still needed.
	Failed func(error)
}

// File is a Sink that writes on a goroutine of its own. The reactor hands it buffers and
// never waits, not even for the directory. The bytes go to a temporary file, which takes
// the final name only after all of it is on the disk. So a reader of that name always
// finds a complete file, the old one or the new one.
type File struct {
	options FileOptions
	post    func(func()) bool
	meter   *diskio.Meter
	check   *arrival // nil: this server makes the snapshot

	queued atomic.Int64 // bytes handed over and not yet written

	mu     sync.Mutex
	wake   *sync.Cond
	queue  [][]byte
	ended  bool
	gone   bool         // abandoned: remove the file
	back   func([]byte) // gets the buffers that are written; nil: nobody does
	drain  func()       // posted once when little is queued; nil: the producer does not wait
	result func(error)
	waited chan error // instead of result, for a caller that waits

	// Owned by the goroutine; others may read file, written and info after the result.
	file    *durable.File
	sum     uint64
	written int64
	out     *diskio.WriteOut
	yielded time.Duration
	paused  time.Duration
	info    os.FileInfo
	err     error
}

// fileQueue is how many bytes may wait for the disk before the producer pauses, and
// fileDrained is how many may still wait when it continues.
const (
	fileQueue   = 8 << 20
	fileDrained = 2 << 20
)

// fileOverfull is more than a producer that pauses ever queues. The rest is old values that clients' writes hand over,
// which do not pause. They go to the page cache without waiting, or they would hold writes or end a replica's snapshot.
const fileOverfull = fileQueue + fileQueue/4

// Create begins a file. Its goroutine ends after Finish or Abandon.
func (o *Owner) Create(options FileOptions) *File {
	w := newFile(options, o.Reactor.Post)
	w.meter = o.Meter
	if options.Check != nil {
		w.check = startArrival(o.Context, options.Check, w.tell)
	}
	o.Work.Go(func() {
		defer options.Lock.Release()
		w.run()
	})
	return w
}

func newFile(options FileOptions, post func(func()) bool) *File {
	w := &File{options: options, post: post}
	w.wake = sync.NewCond(&w.mu)
	return w
}

// Path is the name that the file is for.
func (w *File) Path() string { return w.options.Path }

// TempPath is where a complete file lies until it takes its name.
func (w *File) TempPath() string { return w.file.Name() }

// Size is how many bytes the file has, once it is complete.
func (w *File) Size() int64 { return w.written }

// Queued is how many bytes wait for the disk. Any goroutine may call it.
func (w *File) Queued() int64 { return w.queued.Load() }

// ReturnTo is part of Sink.
func (w *File) ReturnTo(back func([]byte)) {
	w.mu.Lock()
	w.back = back
	w.mu.Unlock()
}

// Take is part of Sink.
func (w *File) Take(p []byte) {
	if len(p) == 0 {
		return
	}
	w.queued.Add(int64(len(p)))
	w.mu.Lock()
	w.queue = append(w.queue, p)
	w.mu.Unlock()
	w.wake.Signal()
}

// Full is part of Sink.
func (w *File) Full(resume func()) bool {
	if w.queued.Load() < fileQueue {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.queued.Load() < fileQueue {
		return false
	}
	w.drain = resume
	return true
}

// waitForRoom is Full for a caller that blocks the reactor.
func (w *File) waitForRoom() {
	for w.queued.Load() > fileQueue {
		time.Sleep(time.Millisecond) // only the disk can do something now
	}
}

// Finish is part of Sink. When it calls done without an error, the file is on the disk, with
// Adopt under its final name. After an error the old file is still there.
func (w *File) Finish(done func(error)) {
	w.mu.Lock()
	w.ended, w.result = true, done
	w.mu.Unlock()
	w.wake.Signal()
}

// finishNow is Finish for a caller that waits.
func (w *File) finishNow() error {
	waited := make(chan error, 1)
	w.mu.Lock()
	w.ended, w.waited = true, waited
	w.mu.Unlock()
	w.wake.Signal()
	return <-waited
}

// Abandon implements Sink, and removes the file. It may be called at any time: the file takes its
// final name before any file that is completed later, or never.
func (w *File) Abandon() {
	w.mu.Lock()
	w.ended, w.gone, w.queue, w.drain = true, true, nil, nil
	w.mu.Unlock()
	w.wake.Signal()
	if w.check != nil {
		w.check.cancel() // the writer may be waiting for it
	}
}

// Open opens the complete file for reading. It blocks as long as the disk does, and any
// goroutine may call it.
func (w *File) Open() (*os.File, error) {
	path := w.file.Name()
	if w.options.Adopt {
		path = w.options.Path
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	info, err := file.Stat()
	if err == nil && !os.SameFile(info, w.info) {
		err = errReplaced
	}
	if err != nil {
		_ = file.Close() // it was only read
		return nil, err
	}
	return file, nil
}

// naming is held while a file takes its name, so that of two files for one name the later one has it
// in the end. The reactor never waits for it: a volume that hangs may keep it for long.
var naming sync.Mutex

// TakeName gives a complete file its final name, which it has already with Adopt. Readers
// that have opened it can go on. It blocks as long as the disk does.
func (w *File) TakeName() error {
	naming.Lock()
	defer naming.Unlock()
	if err := replaceable(w.options.Path); err != nil {
		return w.explain("replace", err)
	}
	return w.file.TakeName()
}

// Remove removes a complete file that does not have its final name; readers that have
// opened it can go on. Any goroutine may call it.
func (w *File) Remove() {
	if !w.options.Adopt {
		w.file.Discard()
	}
}

func (w *File) run() {
	reactor.GiveWay()
	if w.options.AwaitRoom != nil {
		w.options.AwaitRoom()
	}
	defer w.meter.BeginSnapshot()()
	_ = w.meter.Change(w.open) // w.err has the error
	for {
		w.mu.Lock()
		for len(w.queue) == 0 && !w.ended {
			w.wake.Wait()
		}
		batch, back, ended, gone, result, waited := w.queue, w.back, w.ended, w.gone, w.result, w.waited
		w.queue = nil
		w.mu.Unlock()
		for _, p := range batch {
			w.put(p)
			if back != nil {
				back(p)
			}
			if w.options.Steady {
				w.writeOut(func() bool { return w.queued.Load() <= fileOverfull })
			}
		}
		if gone {
			w.err = errAbandoned
		}
		if ended && (gone || len(batch) == 0) {
			err := w.close()
			switch {
			case waited != nil:
				waited <- err
			case result != nil:
				w.post(func() { result(err) })
			}
			return
		}
	}
}

// open creates the temporary file.
func (w *File) open() error {
	if w.options.Adopt {
		if err := replaceable(w.options.Path); err != nil {
			w.fail("replace", err)
			return err
		}
	}
	file, err := durable.Create(w.options.Path, durable.FileMode)
	if err != nil {
		w.fail("create", err)
		return err
	}
	w.file, w.out = file, diskio.NewWriteOut(file.Fd(), 0, w.meter)
	return nil
}

// replaceable returns why a snapshot must not replace the file at path; nil when it may.
func replaceable(path string) error {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	if info, err := f.Stat(); err != nil || info.Size() == 0 {
		return err
	}
	var magic [rdb.MagicLen]byte
	if _, err := io.ReadFull(f, magic[:]); err != nil || !rdb.HasMagic(magic[:]) {
		return errForeign
	}
	return nil
}

// explain puts the file's final name into an error. The temporary name differs each time,
// and would make each failure look like a new one.
func (w *File) explain(what string, err error) error {
	var file *fs.PathError
	var names *os.LinkError
	switch {
	case errors.As(err, &file):
		err = file.Err
	case errors.As(err, &names):
		err = names.Err
	}
	return fmt.Errorf("%s snapshot file %s: %w", what, w.options.Path, err)
}

// fail keeps the first error.
func (w *File) fail(what string, err error) {
	if w.err == nil {
		w.err = w.explain(what, err)
		w.tell(w.err)
	}
}

// tell reports to the owner why the file is useless.
func (w *File) tell(err error) {
	if w.options.Failed != nil {
		w.post(func() { w.options.Failed(err) })
	}
}

func (w *File) put(p []byte) {
	if w.err == nil {
		if err := w.meter.Buffer(func() error { return w.write(p) }); err != nil {
			w.fail("write", err)
		} else if w.check != nil {
			_, w.err = w.check.Write(p) // which reports its failure itself
		} else {
			w.sum = rdb.Checksum(w.sum, p)
		}
		w.written += int64(len(p))
	}
	if w.queued.Add(-int64(len(p))) < fileDrained {
		w.mu.Lock()
		drain := w.drain
		w.drain = nil
		w.mu.Unlock()
		if drain != nil {
			w.post(drain)
		}
	}
}

func (w *File) write(p []byte) error {
	_, err := w.file.Write(p)
	return err
}

// writeOut hands the written bytes to the disk at the disk's pace, for as long as mayWait allows. Otherwise a large
// snapshot would fill the page cache, which counts as memory of the container, and then the device's queue, in which the
// AOF's syncs would wait behind it.
func (w *File) writeOut(mayWait func() bool) {
	for w.err == nil && w.out.Due(w.written) && mayWait() && !w.abandoned() {
		if w.yields() || w.pauses() {
			continue
		}
		if err := w.out.Step(w.written); err != nil {
			w.fail("write", err)
		}
	}
}

func (w *File) abandoned() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.gone
}

// close makes the file permanent, or removes it.
func (w *File) close() error {
	if w.check != nil {
		if err := w.check.end(); w.err == nil {
			w.err = err
		}
	}
	w.writeOut(func() bool { return true })
	if w.err == nil {
		w.err = w.afterPause(w.complete)
	}
	if w.err == nil && w.options.Before != nil {
		w.err = w.options.Before()
	}
	if w.err == nil && w.options.Adopt {
		w.err = w.afterPause(func() error { return w.meter.Change(w.adopt) })
	}
	if w.err != nil && w.file != nil {
		w.file.Discard()
	}
	return w.err
}

func (w *File) complete() (err error) {
	if w.check == nil {
		end := rdb.AppendEOF(nil, w.sum)
		if _, err := w.file.Write(end); err != nil {
			return w.explain("write", err)
		}
		w.written += int64(len(end))
	}
	if w.info, err = w.file.Stat(); err != nil {
		return w.explain("look at", err)
	}
	if err := w.meter.Write(w.file.Complete); err != nil {
		return w.explain("sync", err)
	}
	return nil
}

// adopt gives the file its final name, unless it was abandoned while the disk was
// busy with it: by then another, newer file may have that name.
func (w *File) adopt() error {
	if err := w.takeName(); err != nil {
		return err
	}
	if err := durable.SyncDir(w.file.Dir()); err != nil {
		return fmt.Errorf("sync directory: %w", err)
	}
	return nil
}

func (w *File) takeName() error {
	naming.Lock()
	defer naming.Unlock()
	if w.abandoned() {
		return errAbandoned
	}
	if err := w.file.TakeName(); err != nil {
		return w.explain("rename", err)
	}
	return nil
}
