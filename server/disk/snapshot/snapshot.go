package snapshot

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/diskio"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/process/cpushare"
)

// ErrCancelled is the outcome of a snapshot that the server has given up.
var ErrCancelled = errors.New("snapshot was cancelled")

// Owner is the data set and the reactor that owns it. Only the reactor may use a field or
// method without a comment that says otherwise.
type Owner struct {
	Keyspace *store.Keyspace
	Reactor  *reactor.Reactor
	Clock    *reactor.Clock
	Context  context.Context // ends the goroutines that read
	Work     *sync.WaitGroup // counts the goroutines, so that the owner can wait for them
	CPU      CPU
	Meter    *diskio.Meter // is told how files wait for the disk; may be nil
	// Discarded is told the size of each value that a Load has read, on the goroutine that reads; may be nil.
	Discarded func(bytes int)
}

// CPU is the time on the processors that the process has used, and may use.
type CPU struct {
	Cores    float64              // seconds in a second; 0: there is no limit
	Used     func() time.Duration // so far, by all threads
	ByThread func() time.Duration // so far, by the one that calls; nil: the walk never rests
}

const (
	// sliceEntries is how many entries the walk takes between two readings of the clock.
	sliceEntries = 64
	// chunk is how many bytes are collected for the sink; buffers have some more room,
	// because the last entry may exceed it.
	chunk      = 128 << 10
	bufferSize = chunk + 4096
)

// Options are how a snapshot is spelled.
type Options struct {
	Header   Header
	Compress bool // long strings (rdbcompression)
	// Access returns the idle time or frequency of an entry, so that eviction can
	// continue with it where the snapshot is loaded.
	Access func(e store.Entry) rdb.Access
}

// Snapshot is one walk over the data set as it was at the moment of its cut. There is at
// most one at a time.
type Snapshot struct {
	owner  Owner
	access func(e store.Entry) rdb.Access
	sink   Sink
	done   func(error) // called on the reactor, once
	cut    *store.Cut

	enc         rdb.Encoder
	buffers     *buffers
	compression *compression // nil: the walk compresses strings itself, or nobody does
	handed      int          // bytes
	large       int          // bytes of large values; the others are too small to matter
	burst       int64        // the most bytes that one step of the walk has encoded
	db          int          // the database that the encoder is in; -1 before the first

	leading *pile // of the large entry that is being written in parts; nil: there is none
	aside   *pile // entries that are emitted meanwhile; nil: there are none
	piled   int64 // bytes in buffers of piles

	budget cpushare.Budget
	began  time.Duration
	keys   int64
	total  int64 // keys at the cut
	walked bool  // everything is handed on
	ended  bool  // done was called
	timer  *reactor.Timer
}

// Begin makes the cut: sink gets the present data set, from the next turn of the reactor
// on. It calls done on the reactor, once, when the sink has finished, or after Abort. The
// error is store.ErrCutActive; sink was not called then.
func (o *Owner) Begin(opts Options, sink Sink, done func(error)) (*Snapshot, error) {
	sn, err := o.cut(opts, sink, done)
	if err != nil {
		return nil, err
	}
	if opts.Compress {
		sn.enc.Later = true
		sn.startCompression()
	}
	sn.budget.Begin(cpushare.CPU(o.CPU), o.Clock.Elapsed())
	sn.timer = o.Reactor.After(0, sn.walk)
	return sn, nil
}

// BeginNow is Begin for a caller that blocks the reactor. It returns when the file is on
// the disk, or with an error.
func (o *Owner) BeginNow(opts Options, file *File) (*Snapshot, error) {
	sn, err := o.cut(opts, file, func(error) {})
	if err != nil {
		return nil, err
	}
	for !sn.cut.Step(4096) {
		file.waitForRoom()
	}
	sn.walked = true
	sn.handOn()
	err = file.finishNow()
	sn.end(err)
	return sn, err
}

func (o *Owner) cut(opts Options, sink Sink, done func(error)) (*Snapshot, error) {
	sn := &Snapshot{owner: *o, access: opts.Access, sink: sink, done: done, db: -1, began: o.Clock.Elapsed()}
	cut, err := o.Keyspace.Cut(sn.emit)
	if err != nil {
		return nil, err
	}
	sn.cut, sn.buffers = cut, &buffers{}
	sink.ReturnTo(sn.buffers.put)
	cut.Parts = sn.emitParts
	sn.enc = rdb.Encoder{Compress: opts.Compress, Dialect: opts.Header.Dialect, HandOver: sn.handOn, Full: chunk, Exchange: sn.buffers.exchange}
	sn.enc.Buf = opts.Header.Append(make([]byte, 0, bufferSize))
	sn.total = int64(o.Keyspace.Len())
	return sn, nil
}

// Progress is how many keys have been spelled, and how many there will be.
func (sn *Snapshot) Progress() (keys, total int64) { return sn.keys, sn.total }

// Took is how long the snapshot has been going on.
func (sn *Snapshot) Took() time.Duration { return sn.owner.Clock.Elapsed() - sn.began }

// Buffered is how many bytes of memory the snapshot occupies apart from the sink.
func (sn *Snapshot) Buffered() int64 {
	n := int64(cap(sn.enc.Buf)+sn.cut.Kept()+sn.cut.Settled()) + sn.piled
	if sn.compression != nil {
		n += sn.compression.bytes
	}
	return n
}

// Borrowed is the part of Buffered that lies in the keyspace, which counts it as lent.
func (sn *Snapshot) Borrowed() int64 { return int64(sn.cut.Kept()) }

// Garbage is how many bytes of buffers for large values the snapshot leaves to the garbage
// collector.
func (sn *Snapshot) Garbage() int { return sn.large }

// Burst is the most bytes that one step of the walk has encoded so far. An element of a collection is
// not divided, however large it is. So a limit that counted these bytes would end every attempt.
func (sn *Snapshot) Burst() int64 { return sn.burst }

// step continues the walk, and reports whether it is complete.
func (sn *Snapshot) step() bool {
	before := int64(sn.handed) + sn.piled
	done := sn.cut.Step(sliceEntries)
	sn.burst = max(sn.burst, int64(sn.handed)+sn.piled-before)
	return done
}

// emit encodes an entry. The keyspace calls it for every entry of the cut that is not written
// in parts.
func (sn *Snapshot) emit(db int, e store.Entry) {
	sn.keys++
	if sn.leading != nil {
		if sn.aside == nil {
			sn.aside = sn.newPile(-1)
		}
		p := sn.aside
		p.db = sn.selectDB(&p.enc, p.db, db)
		dataset.Encode(&p.enc, e, sn.access(e))
		return
	}
	sn.db = sn.selectDB(&sn.enc, sn.db, db)
	before := sn.handed
	dataset.Encode(&sn.enc, e, sn.access(e))
	sn.noteLarge(before)
}

// A pile holds encoded entries that have to wait, because the snapshot is in the middle
// of a large one.
type pile struct {
	enc  rdb.Encoder
	full []rdb.Piece
	db   int // the database that it ends in; -1 while it is empty
}

// firstPiece is how many bytes a pile collects at first. Only its full pieces are counted, and thousands of
// piles may wait with a few elements each. So pieces begin small, and double up to a chunk.
const firstPiece = 1 << 10

func (sn *Snapshot) newPile(db int) *pile {
	p := &pile{db: db}
	p.enc = rdb.Encoder{Compress: sn.enc.Compress, Later: sn.enc.Later, Dialect: sn.enc.Dialect, Full: firstPiece, HandOver: func() {
		sn.piled += int64(cap(p.enc.Buf))
		var next rdb.Piece
		if p.enc.Full = min(2*p.enc.Full, chunk); p.enc.Full == chunk {
			next = sn.room()
		}
		p.full = append(p.full, p.enc.Take(next))
	}}
	return p
}

// pass writes the entries of a pile to the sink.
func (sn *Snapshot) pass(p *pile) {
	if len(p.full) > 0 {
		sn.handOn()
		for _, piece := range p.full {
			sn.piled -= int64(cap(piece.Bytes))
			sn.give(piece)
		}
		p.full = nil
	}
	sn.enc.Move(&p.enc)
}

// emitParts is called by the keyspace for entries that may be written in parts.
func (sn *Snapshot) emitParts(db int, e store.Entry) func(n int) bool {
	if !dataset.Large(e) {
		return nil
	}
	sn.keys++
	p, before := sn.newPile(db), 0
	more := dataset.Begin(&p.enc, e, sn.access(e))
	return func(n int) bool {
		if sn.leading != p {
			sn.leading, before = p, sn.handed
			sn.db = sn.selectDB(&sn.enc, sn.db, db)
		}
		done := more(n)
		sn.pass(p)
		if !done {
			return false
		}
		sn.leading = nil
		if sn.aside != nil {
			sn.pass(sn.aside)
			sn.db, sn.aside = sn.aside.db, nil
		}
		sn.noteLarge(before)
		return true
	}
}

// selectDB writes that the following entries are in a database, unless the last one was.
// It returns the database.
func (sn *Snapshot) selectDB(enc *rdb.Encoder, last, db int) int {
	if db != last {
		d := sn.owner.Keyspace.DB(db)
		enc.Buf = rdb.AppendSelectDB(enc.Buf, db, d.Len(), d.VolatileLen())
	}
	return db
}

// noteLarge counts the buffers that an entry has left to the collector, if it was a large
// one. before is how many bytes had been written before it.
func (sn *Snapshot) noteLarge(before int) {
	if n := sn.handed - before; n > 2*chunk {
		sn.large += n
	}
}

// handOn passes the collected bytes on.
func (sn *Snapshot) handOn() {
	if len(sn.enc.Buf) > 0 {
		sn.give(sn.enc.Take(sn.room()))
	}
}

// room is memory for the next piece.
func (sn *Snapshot) room() rdb.Piece {
	if sn.compression != nil {
		return sn.compression.room()
	}
	return rdb.Piece{Bytes: sn.buffers.get(bufferSize)}
}

func (sn *Snapshot) give(p rdb.Piece) {
	sn.cut.Enough() // ends the slice: this much took as long as many small entries
	sn.handed += len(p.Bytes)
	if sn.compression != nil {
		sn.compression.take(p)
		return
	}
	sn.sink.Take(p.Bytes)
}

// walk takes one slice and arranges for the next.
func (sn *Snapshot) walk() {
	sn.timer = nil
	if sn.ended || sn.walked || sn.heldUp() {
		return
	}
	begin := sn.owner.Clock.Elapsed()
	if pause := sn.budget.Pause(begin); pause > 0 {
		sn.timer = sn.owner.Reactor.After(pause, sn.walk)
		return
	}
	sn.budget.SliceBegins(begin)
	slice, _ := sn.owner.Reactor.Share(sn.budget.Slice()) // the pace knows better when to rest
	if sn.compression != nil {
		sn.compression.expect(slice)
	}
	for end := begin + slice; ; {
		handed := sn.handed
		if sn.step() {
			sn.walked = true
			sn.handOn()
			sn.finish()
			return
		}
		if now := sn.owner.Clock.Elapsed(); now >= end {
			rest := sn.budget.Rest(now)
			if slice >= longSlice { // clients keep the thread awake anyway, and a rest would cost a whole turn
				rest = 0
			}
			sn.timer = sn.owner.Reactor.After(rest, sn.walk)
			return
		}
		if sn.handed > handed && sn.heldUp() { // a long slice could hand on tens of megabytes
			sn.resume() // it looks again in the next turn: a resume in that turn would take effect only in the one after
			return
		}
	}
}

// heldUp reports whether the walk has to wait for the sink or the compression, which then calls resume.
func (sn *Snapshot) heldUp() bool {
	return sn.sink.Full(sn.resume) || sn.compression != nil && sn.compression.behind()
}

// finish ends the sink when it has everything.
func (sn *Snapshot) finish() {
	if sn.compression == nil || sn.compression.bytes == 0 {
		sn.sink.Finish(sn.end)
	}
}

// resume continues the walk after the sink has caught up.
func (sn *Snapshot) resume() {
	if !sn.ended && sn.timer == nil {
		sn.timer = sn.owner.Reactor.After(0, sn.walk)
	}
}

// Abort ends the snapshot with err, if it has not ended: it abandons the sink and then
// calls done.
func (sn *Snapshot) Abort(err error) {
	if sn.ended {
		return
	}
	sn.cut.Abort()
	sn.sink.Abandon()
	sn.end(err)
}

func (sn *Snapshot) end(err error) {
	if sn.ended {
		return // aborted meanwhile
	}
	sn.ended = true
	sn.timer.Stop()
	sn.buffers.close()
	if sn.compression != nil {
		close(sn.compression.work)
	}
	sn.done(err)
}
