package snapshot

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// Failures of a load that are not about the bytes.
var (
	errNoSuchDB      = errors.New("database index is out of range")
	errDuplicateKey  = errors.New("key occurs twice")
	errLoadCancelled = errors.New("load was cancelled")
)

// LoadOptions say how a load treats what it finds. The reactor calls the functions.
type LoadOptions struct {
	Library func(source []byte) error    // loads a function library
	Access  func(used rdb.Access) uint32 // the access bits of a key with that use
	Expired func(db int, key []byte)     // called for keys that the load leaves out because they have expired; nil keeps them
	Replace bool                         // a key that is there already is replaced; otherwise that is an error
	Into    []*store.DB                  // the databases that get the keys; nil: those of the Keyspace
}

// Load is a data set that is being read. A goroutine parses the file; the reactor applies
// batches between its events, so that it still answers clients. The reactor owns the
// fields.
type Load struct {
	Keys      int64
	Expired   int64    // keys that were left out because they had expired
	Empty     int64    // collections without elements, which are left out
	Size      int64    // of the file, in bytes; 0 while it is not known
	Consumed  int64    // bytes of the file that have been applied
	Garbage   int      // bytes of buffers that were left to the garbage collector
	StartedAt int64    // in Unix seconds
	Position  Position // that the snapshot names; known at the end
	Ledger    string   // as in Header, and valid
	Warning   string   // for the log, if the load succeeds; usually empty

	owner     Owner
	options   LoadOptions
	file      *os.File
	done      func(error)
	free      chan *batch // for the parser to fill; it waits while all are on their way
	ended     <-chan struct{}
	cancel    context.CancelFunc
	began     time.Duration
	cancelled bool
	leftOut   bool       // the entry whose parts come is left out
	used      rdb.Access // of that entry
	loader    dataset.Loader
	err       error // the reactor's own; the parser stops soon after
}

// Load reads a snapshot file into the keyspace, and closes it. The caller opens the file,
// because another one may soon have its name. Load calls done on the reactor, once, unless the
// load is cancelled.
func (o *Owner) Load(file *os.File, options LoadOptions, done func(error)) *Load {
	l := o.newLoad(options)
	l.file, l.done = file, done
	o.Work.Go(func() {
		position, err := l.parse()
		o.Reactor.Post(func() { l.end(position, err) })
	})
	return l
}

// LoadArriving begins to load a snapshot that Check reads on its way to a file: keep is for Check. The
// load is complete when Check has come to the end without an error.
func (o *Owner) LoadArriving(options LoadOptions) (l *Load, keep func(*rdb.Record) error) {
	l = o.newLoad(options)
	l.done = func(error) {}
	p := l.parser()
	unclaimed, hasClaimed := int64(mostExpected), map[int]bool{}
	return l, func(rec *rdb.Record) error {
		err := p.take(rec, unclaimed, 0)
		if rec.Kind == rdb.KindResizeDB && !hasClaimed[rec.DB] { // a snapshot may return to a database
			unclaimed, hasClaimed[rec.DB] = max(0, unclaimed-rec.Keys), true
		}
		if err == nil && rec.Kind == rdb.KindEnd {
			o.Reactor.Post(func() { l.end(p.noted.position(), nil) })
		}
		return err
	}
}

func (o *Owner) newLoad(options LoadOptions) *Load {
	ctx, cancel := context.WithCancel(o.Context)
	l := &Load{owner: *o, options: options, free: make(chan *batch, batches), ended: ctx.Done(), cancel: cancel,
		began: o.Clock.Elapsed(), StartedAt: o.Clock.Unix}
	for i := range o.Keyspace.Databases() {
		if options.Into == nil {
			l.options.Into = append(l.options.Into, o.Keyspace.DB(i))
		}
	}
	for range batches {
		l.free <- &batch{}
	}
	return l
}

// Took is how long the load has been going on.
func (l *Load) Took() time.Duration { return l.owner.Clock.Elapsed() - l.began }

// Cancel ends the load without calling its done. Loaded keys stay.
func (l *Load) Cancel() {
	l.cancelled = true
	l.cancel()
	l.expectNothing()
	l.loader.Abandon()
}

// expectNothing ends what the file has announced: a table that is too large shrinks from now on.
func (l *Load) expectNothing() {
	for _, db := range l.options.Into {
		db.Expect(0)
	}
}

// Failed returns why the load has given up; nil if it has not.
func (l *Load) Failed() error { return l.err }

func (l *Load) parse() (Position, error) {
	defer l.file.Close()
	path := l.file.Name()
	info, err := l.file.Stat()
	if err != nil {
		return Position{}, fmt.Errorf("open snapshot: %w", err)
	}
	l.owner.Reactor.Post(func() { l.Size = info.Size() })
	r, p := rdb.NewReader(l.file), l.parser()
	r.CutLongStrings()
	if info.Mode().IsRegular() {
		r.VerifyBeforeExpanding(l.file, info.Size())
	}
	for {
		rec, err := r.Next()
		if err != nil {
			return Position{}, fmt.Errorf("read snapshot %s: %w", path, err)
		}
		// The number of keys may be wrong, but there are no more than there is room for in the file.
		if err := p.take(&rec, max(0, info.Size()-r.Consumed())/leastEntry, r.Consumed()); err != nil {
			return Position{}, err
		}
		if rec.Kind == rdb.KindEnd {
			return p.noted.position(), nil
		}
		if l.owner.Discarded != nil {
			l.owner.Discarded(len(rec.Value.Data))
		}
	}
}

// mostExpected is how many keys all databases together get room for at once when the size of the snapshot is
// not known. Their tables take 114 MiB, which is all that false numbers in a snapshot can cost.
const mostExpected = 1 << 24

// parser collects what is read of a snapshot in batches. It belongs to the goroutine that reads.
type parser struct {
	l     *Load
	b     *batch
	noted notes
}

func (l *Load) parser() *parser { return &parser{l: l, b: <-l.free} }

// take adds a record. There are at most so many keys to come, and so many bytes have been consumed.
func (p *parser) take(rec *rdb.Record, most, consumed int64) error {
	switch rec.Kind {
	case rdb.KindAux:
		p.noted.take(rec.Key, rec.Value.Data)
		if isApplied(rec.Key) || string(rec.Key) == notedSecret {
			p.b.add(rec)
		}
	case rdb.KindResizeDB:
		p.b.expect(rec.DB, min(rec.Keys, most))
	case rdb.KindEntry, rdb.KindMore, rdb.KindFunction:
		p.b.add(rec)
	case rdb.KindEnd:
		warning := string(rec.Value.Data)
		p.l.owner.Reactor.Post(func() { p.l.Warning = warning })
		p.l.give(p.b, consumed)
		return nil
	}
	if p.b.full() {
		return p.nextBatch(consumed)
	}
	return nil
}

// nextBatch passes the batch on, and waits for an empty one. If the reader has lent it a value, that
// is the same one.
func (p *parser) nextBatch(consumed int64) error {
	given, lent := p.b, p.b.lent != nil
	p.l.give(given, consumed)
	var others []*batch
	for {
		select {
		case p.b = <-p.l.free:
		case <-p.l.ended:
			return errLoadCancelled
		}
		if !lent || p.b == given {
			break
		}
		others = append(others, p.b)
	}
	for _, b := range others {
		p.l.free <- b
	}
	return nil
}

// give passes a batch to the reactor, which gives it back when it has applied it.
func (l *Load) give(b *batch, consumed int64) {
	l.owner.Reactor.Post(func() {
		if !l.cancelled && l.err == nil {
			l.Consumed = consumed
			l.apply(b)
		}
		l.Garbage += b.empty()
		l.free <- b
	})
}

func (l *Load) fail(err error) {
	l.err = err
	l.loader.Abandon()
	l.cancel()
}

func (l *Load) end(position Position, err error) {
	l.cancel()
	if l.cancelled {
		return
	}
	l.expectNothing()
	if err != nil {
		l.loader.Abandon()
	}
	if l.err != nil {
		err = l.err
	}
	l.Position = position
	l.done(err)
}
