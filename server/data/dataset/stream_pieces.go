package dataset

import (
	"bytes"
	"errors"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// The parts of Begin are fragments of one value. A piece is a whole entry or note instead: a stream with some of the
// nodes, or with some of what is pending at one consumer. So the stream that Loader.Extend builds from them is sound
// after each, and can be saved and loaded before the next.

const (
	pieceBytes   = 64 << 10 // of nodes
	piecePending = 1000     // entries, of about 40 bytes each
)

var errNoStream = errors.New("only a stream can be extended, and only by a stream")

// StreamPieces freezes a stream, and returns a function that writes its next piece to enc, and reports
// whether that was the last. Others may use enc between the calls.
func StreamPieces(enc *rdb.Encoder, e store.Entry, used rdb.Access) (next func() (done bool)) {
	p := &streamPieces{enc: enc, key: bytes.Clone(e.Key()), used: used}
	p.expireAt, _ = e.ExpireAt()
	p.s = e.Freeze(nil).Stream()
	p.groups = p.s.GroupCursor()
	if master, is := p.s.EmptiedNode(); is {
		p.after(master)
	}
	producers := producerNotes(enc, p.key, p.s)
	stages := []func() bool{p.nodes, p.group, func() bool { return producers(1) }, releasedNotes(enc, p.key, p.s)}
	return func() bool {
		if stages[0]() {
			stages = stages[1:]
		}
		return len(stages) == 0
	}
}

// streamPieces is what is left to be written of a frozen stream.
type streamPieces struct {
	enc      *rdb.Encoder
	key      []byte
	expireAt int64
	used     rdb.Access
	s        *store.Stream

	groups  func() *store.StreamGroup // gives those behind current
	current *store.StreamGroup        // nil between two groups
	holders holders                   // of current, behind holder
	holder  holder
	next    store.StreamID // of the node or pending entry to come, or greater
	last    bool           // there is no greater ID
}

func (p *streamPieces) after(id store.StreamID) {
	next, ok := id.Next()
	p.next, p.last = next, !ok
}

// take collects the IDs that find gives, until their costs add up to budget. After the last one it starts over.
func (p *streamPieces) take(budget int, find func(from store.StreamID) (id store.StreamID, cost int, ok bool)) (ids []store.StreamID, done bool) {
	for budget > 0 {
		id, cost, ok := find(p.next)
		if !ok || p.last {
			p.next, p.last = store.StreamID{}, false
			return ids, true
		}
		ids, budget = append(ids, id), budget-cost
		p.after(id)
	}
	return ids, false
}

// entry writes a stream of these nodes, up to its groups.
func (p *streamPieces) entry(nodes []store.StreamID, groups uint64) {
	p.enc.Entry(rdb.ShapeStream, p.key, p.expireAt, p.used)
	p.enc.Count(uint64(len(nodes)))
	for _, id := range nodes {
		_, node, _ := p.s.NextNode(id)
		p.enc.StreamNode(rdb.StreamID(id), node)
	}
	p.enc.StreamState(countersOf(p.s)) // a Reader takes the length from the nodes
	p.enc.Count(groups)
}

func (p *streamPieces) nodes() (done bool) {
	ids, done := p.take(pieceBytes, func(from store.StreamID) (store.StreamID, int, bool) {
		id, node, ok := p.s.NextNode(from)
		return id, len(node), ok
	})
	p.entry(ids, 0)
	return done
}

func (p *streamPieces) group() (done bool) {
	begins := p.current == nil
	if begins {
		if p.current = p.groups(); p.current == nil {
			return true
		}
	}
	g := p.current
	p.entry(nil, 1)
	p.enc.StreamGroup([]byte(g.Name()), rdb.StreamID(g.LastID), g.Read)
	if begins {
		p.enc.Count(0) // pending entries
		p.enc.Count(0) // consumers
		p.holders = holdersOf(g, rdb.ShapeStream)
	} else if !p.consumer(g, p.holder) {
		return false
	}
	if p.holders.left == 0 {
		p.current = nil
	} else {
		p.holder = p.holders.next()
	}
	return false
}

func (p *streamPieces) consumer(g *store.StreamGroup, c holder) (done bool) {
	ids, done := p.take(piecePending, func(from store.StreamID) (store.StreamID, int, bool) {
		id, ok := c.nextPending(from)
		return id, 1, ok
	})
	p.enc.Count(uint64(len(ids)))
	for _, id := range ids {
		_, d, _ := g.NextPending(id)
		p.enc.StreamPending(rdb.StreamID(id), d.DeliveredAt(), d.Count)
	}
	p.enc.Count(1)
	p.enc.StreamConsumer([]byte(c.Name()), c.Seen)
	p.enc.Count(uint64(len(ids)))
	for _, id := range ids {
		p.enc.StreamPendingID(rdb.StreamID(id))
	}
	return done
}

// Extend is Load for an entry of StreamPieces: it adds to the stream at key, if there is one. If the piece does
// not fit that stream, the key is removed.
func (l *Loader) Extend(db *store.DB, key []byte, v *rdb.Value, expireAt int64) error {
	e, found := db.Find(key)
	switch {
	case v.Type != rdb.TypeStream || found && e.Type() != store.TypeStream:
		return errNoStream
	case !found || l.db != nil:
		return l.Load(db, key, v, expireAt)
	}
	l.db, l.key = db, append(l.key[:0], key...)
	l.stream = streamLoader{s: db.EditStream(e), extends: true}
	return l.More(v)
}

func (l *Loader) addPiece(v *rdb.Value) error {
	for item := range v.Stream() {
		if err := l.stream.extend(&item); err != nil {
			return err
		}
	}
	return check(v.More || l.stream.unowned == 0, ErrOwner)
}

// extend is add for a stream that has entries, and perhaps this group or consumer, from earlier pieces.
func (l *streamLoader) extend(item *rdb.StreamItem) error {
	switch item.Kind {
	case rdb.StreamState:
		item.State.Length += l.s.Length
	case rdb.StreamGroup:
		if l.group = l.s.Group(item.Bytes); l.group != nil {
			return nil
		}
	case rdb.StreamConsumer:
		if l.owner = l.group.Consumer(item.Bytes); l.owner != nil {
			return nil
		}
	case rdb.StreamPending:
		l.unowned++
	case rdb.StreamOwned, rdb.StreamReleased:
		l.unowned--
	default:
	}
	return l.add(item)
}
