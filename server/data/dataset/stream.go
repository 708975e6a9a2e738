package dataset

import (
	"errors"
	"fmt"
	"math"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// ErrOwner says that the pending entries of a group and those of its consumers differ.
var ErrOwner = errors.New("pending entries and consumers do not fit together")

// encodeStream writes what follows one of the shapes of streams, but for the producers.
func encodeStream(enc *rdb.Encoder, s *store.Stream, shape rdb.Shape) {
	for more := streamParts(enc, s, shape); !more(math.MaxInt); {
	}
}

// streamElements is how many elements a stream counts for.
func streamElements(s *store.Stream) int {
	producers, produced := s.Producers().Len()
	n := s.Nodes()*nodeElements + s.GroupCount() + producers + produced
	if s.GroupCount() > wholeUpTo {
		// The stream is large in any case, and clients would wait for a walk through all groups.
		return n + s.Size()/elementBytes
	}
	next := s.GroupCursor()
	for g := next(); g != nil; g = next() {
		n += g.ConsumerCount() + 2*g.Pending()
	}
	return n
}

// A streamSpeller writes a stream, which does not change meanwhile, piece by piece.
type streamSpeller struct {
	enc   *rdb.Encoder
	s     *store.Stream
	shape rdb.Shape
	// step writes the next piece: a node, a pending entry, or what comes between
	// these. It is nil after the last one.
	step func(*streamSpeller) (cost int)
	next store.StreamID // of the node or pending entry to come, or greater
	last bool           // there is no greater ID

	groups  func() *store.StreamGroup // gives those behind group
	group   *store.StreamGroup
	holders holders // of group, behind holder
	holder  holder
}

func streamParts(enc *rdb.Encoder, s *store.Stream, shape rdb.Shape) func(n int) bool {
	w := &streamSpeller{enc: enc, s: s, shape: shape, step: (*streamSpeller).node}
	nodes := s.Nodes()
	if master, is := s.EmptiedNode(); is { // Redis 8.8 would refuse the whole file: see test/findings/trimmed-stream-cannot-be-loaded.sh
		nodes--
		w.after(master)
	}
	enc.Count(uint64(nodes))
	return func(n int) bool {
		for n > 0 && w.step != nil {
			n -= w.step(w)
		}
		return w.step == nil
	}
}

// begin makes step the one to go on with, from the smallest ID on.
func (w *streamSpeller) begin(step func(*streamSpeller) int) {
	w.step, w.next, w.last = step, store.StreamID{}, false
}

// after continues after an ID.
func (w *streamSpeller) after(id store.StreamID) {
	var ok bool
	w.next, ok = id.Next()
	w.last = !ok
}

func (w *streamSpeller) node() int {
	master, node, ok := w.s.NextNode(w.next)
	if !ok || w.last {
		w.state()
		return 1
	}
	w.enc.StreamNode(rdb.StreamID(master), node)
	w.after(master)
	return nodeElements
}

func (w *streamSpeller) state() {
	w.enc.StreamState(countersOf(w.s))
	w.enc.Count(uint64(w.s.GroupCount()))
	w.groups = w.s.GroupCursor()
	w.beginGroup()
}

func countersOf(s *store.Stream) rdb.StreamCounters {
	return rdb.StreamCounters{
		Length: s.Length, Last: rdb.StreamID(s.LastID), First: rdb.StreamID(s.FirstID),
		MaxDeleted: rdb.StreamID(s.MaxDeletedID), Added: s.Added,
	}
}

func (w *streamSpeller) beginGroup() {
	g := w.groups()
	if g == nil {
		w.step = nil
		return
	}
	w.enc.StreamGroup([]byte(g.Name()), rdb.StreamID(g.LastID), g.Read)
	w.enc.Count(uint64(g.Pending()))
	w.group, w.holders = g, holdersOf(g, w.shape)
	w.begin((*streamSpeller).pending)
}

func (w *streamSpeller) pending() int {
	id, d, ok := w.group.NextPending(w.next)
	if !ok || w.last {
		w.enc.Count(uint64(w.holders.left))
		w.beginConsumer()
		return 1
	}
	w.enc.StreamPending(rdb.StreamID(id), d.DeliveredAt(), d.Count)
	w.after(id)
	return 1
}

func (w *streamSpeller) beginConsumer() {
	if w.holders.left == 0 {
		if w.shape == rdb.ShapeStreamReleased {
			encodeReleased(w.enc, w.group)
		}
		w.beginGroup()
		return
	}
	c := w.holders.next()
	w.holder = c
	w.enc.StreamConsumer([]byte(c.Name()), c.Seen)
	if w.shape != rdb.ShapeStream {
		w.enc.StreamActive(c.Active)
	}
	w.enc.Count(uint64(c.pending()))
	w.begin((*streamSpeller).owned)
}

func (w *streamSpeller) owned() int {
	id, ok := w.holder.nextPending(w.next)
	if !ok || w.last {
		w.beginConsumer()
		return 1
	}
	w.enc.StreamPendingID(rdb.StreamID(id))
	w.after(id)
	return 1
}

// A streamLoader puts a stream together.
type streamLoader struct {
	s     *store.Stream
	group *store.StreamGroup    // the last one, which the next items belong to
	owner *store.StreamConsumer // likewise
	old   bool                  // Redis before 7.0 wrote it: groups have no count of read entries

	duration, maxSize int64  // for which, and how much of each, producers are remembered
	producer          []byte // the last one, likewise

	extends bool // the value is a piece: see Loader.Extend
	unowned int  // its pending entries whose consumer has yet to come
}

// loadStream makes the stream, or begins it with its first part.
func (l *Loader) loadStream(db *store.DB, key []byte, v *rdb.Value, expireAt int64) error {
	l.stream = streamLoader{s: db.CreateStream(key, expireAt)}
	return l.addStream(v)
}

// addStream adds the next part.
func (l *Loader) addStream(v *rdb.Value) error {
	if l.stream.extends {
		return l.addPiece(v)
	}
	s := l.stream.s
	for item := range v.Stream() {
		if err := l.stream.add(&item); err != nil {
			return err
		}
	}
	if v.More {
		return nil
	}
	l.stream = streamLoader{}
	s.LimitReads()
	for _, g := range s.Groups() {
		if !g.Loaded() {
			return fmt.Errorf("group %.40q: %w", g.Name(), ErrOwner)
		}
	}
	return nil
}

func (l *streamLoader) add(item *rdb.StreamItem) error {
	id := store.StreamID(item.ID)
	switch item.Kind {
	case rdb.StreamNode:
		return check(l.s.LoadNode(id, item.Bytes), ErrDuplicate)
	case rdb.StreamState:
		st := &item.State
		l.s.LoadState(store.StreamState{
			Length: st.Length, LastID: store.StreamID(st.Last), FirstID: store.StreamID(st.First),
			MaxDeletedID: store.StreamID(st.MaxDeleted), Added: st.Added,
		}, st.Complete)
		l.old = !st.Complete
	case rdb.StreamGroup:
		if l.group = l.s.AddGroup(item.Bytes, id, item.Read); l.group == nil {
			return ErrDuplicate
		}
		if l.old {
			l.s.GuessRead(l.group)
		}
	case rdb.StreamPending:
		return check(l.group.LoadPending(id, item.Time, item.Deliveries), ErrDuplicate)
	case rdb.StreamConsumer:
		if l.owner = l.group.AddConsumer(item.Bytes, item.Time); l.owner == nil {
			return ErrDuplicate
		}
		l.owner.Active = item.Active
	case rdb.StreamOwned:
		return check(l.group.LoadOwned(id, l.owner), ErrOwner)
	case rdb.StreamReleased:
		return check(l.group.LoadReleased(id), ErrOwner)
	case rdb.StreamProducers:
		l.duration, l.maxSize = item.Duration, item.MaxSize
	case rdb.StreamProducer:
		l.producer = append(l.producer[:0], item.Bytes...)
	case rdb.StreamProduced:
		l.remembering().Remember(l.producer, item.Bytes, id)
	case rdb.StreamProducersEnd:
		usual := store.DefaultLimits()
		if item.Added != 0 || item.Duplicates != 0 || l.duration != usual.ProducedSeconds || l.maxSize != usual.ProducedEntries {
			p := l.remembering().Producers()
			p.Added, p.Duplicates = item.Added, item.Duplicates
		}
	}
	return nil
}

// remembering is the stream, which remembers producers from now on.
func (l *streamLoader) remembering() *store.Stream {
	if l.s.Producers() == nil {
		l.s.RememberProducers(l.duration, l.maxSize)
	}
	return l.s
}

func check(ok bool, err error) error {
	if ok {
		return nil
	}
	return err
}
