package dataset

import (
	"bytes"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

const (
	// wholeUpTo is how many elements a collection may have to be encoded at once: that
	// takes no longer than a slice of a snapshot.
	wholeUpTo = 2000
	// nodeElements is how many elements a node of a list or stream counts for.
	nodeElements = 64
	// elementBytes is how many bytes take about as long as an element. A longer one counts for several.
	elementBytes = 512
)

// Large reports whether an entry is to be spelled in parts: it has many elements, or about a megabyte.
// It must be one that store.Cut offers to its Parts.
func Large(e store.Entry) bool {
	count, weight := elements(e)
	return count*weight > wholeUpTo
}

// Begin encodes the beginning of a Large entry of a snapshot, and returns a function that
// encodes about n further elements, or fewer long ones, and reports whether these were the last. It
// freezes the value: a later change encodes the old elements first. The caller must use enc for
// nothing else before the end.
func Begin(enc *rdb.Encoder, e store.Entry, used rdb.Access) (more func(n int) (done bool)) {
	if e.Type() == store.TypeString {
		return stringParts(enc, e, used)
	}
	_, weight := elements(e)
	parts := collectionParts(enc, e, used)
	return func(n int) bool { return parts(max(1, n/weight)) }
}

// stringParts does not compress: a string of this length is not compressed in one piece either.
func stringParts(enc *rdb.Encoder, e store.Entry, used rdb.Access) func(n int) bool {
	at, _ := e.ExpireAt()
	rest := e.StringBytes(nil)
	enc.Entry(rdb.ShapeString, e.Key(), at, used)
	enc.Count(uint64(len(rest)))
	return func(n int) bool {
		n = min(len(rest), n*elementBytes)
		enc.Raw(rest[:n])
		rest = rest[n:]
		return len(rest) == 0
	}
}

func collectionParts(enc *rdb.Encoder, e store.Entry, used rdb.Access) func(n int) bool {
	at, _ := e.ExpireAt()
	if shape, ok := enc.Dialect.TimedHash(); ok && hasTimedFields(e) {
		enc.Entry(shape, e.Key(), at, used)
		return timedHashParts(enc, e)
	}
	shape := shapeOf(e)
	enc.Entry(shape, e.Key(), at, used)
	switch shape {
	case rdb.ShapeList:
		return listParts(enc, e.Freeze(nil).List())
	case rdb.ShapeStream:
		return streamAndNotes(enc, e)
	case rdb.ShapeHash:
		return hashParts(enc, e)
	}
	f := e.Freeze(func(member store.Element) {
		enc.String(member.Name)
		if shape == rdb.ShapeSortedSet {
			enc.Score(member.Score)
		}
	})
	enc.Count(uint64(f.Len()))
	return f.More
}

// elements is how many elements of its own spelling an entry has, and for how many short ones each counts.
func elements(e store.Entry) (count, weight int) {
	count = 1
	switch shapeOf(e) {
	case rdb.ShapeSet:
		count = e.Set().Len()
	case rdb.ShapeHash:
		count = e.Hash().Len()
	case rdb.ShapeSortedSet:
		count = e.SortedSet().Len()
	case rdb.ShapeList:
		count = e.List().NodeCount() * nodeElements
	case rdb.ShapeStream:
		count = streamElements(e.Stream())
	}
	return count, 1 + e.Size()/max(1, count)/elementBytes
}

func hashParts(enc *rdb.Encoder, e store.Entry) func(n int) bool {
	f := e.Freeze(func(field store.Element) {
		enc.String(field.Name)
		enc.String(field.Value)
	})
	f.KeepTimes()
	times := newTimeNotes(enc, e.Key())
	enc.Count(uint64(f.Len()))
	return func(n int) bool {
		if !f.More(n) || !f.MoreTimes(n, times.add) {
			return false
		}
		times.flush()
		return true
	}
}

func timedHashParts(enc *rdb.Encoder, e store.Entry) func(n int) bool {
	f := e.Freeze(func(field store.Element) { enc.TimedField(field.Name, field.Value, field.ExpireAt) })
	enc.TimedHash(f.Len())
	return f.More
}

func streamAndNotes(enc *rdb.Encoder, e store.Entry) func(n int) bool {
	key, frozen := bytes.Clone(e.Key()), e.Freeze(nil).Stream()
	walk, producers, released := streamParts(enc, frozen, rdb.ShapeStream), producerNotes(enc, key, frozen), releasedNotes(enc, key, frozen)
	return func(n int) bool { return walk(n) && producers(n) && released() }
}

func listParts(enc *rdb.Encoder, l store.List) func(n int) bool {
	count, next := l.NodeCount(), 0
	enc.Count(uint64(count))
	return func(n int) bool {
		n = min(1+n/nodeElements, count-next)
		l.NodesFrom(next, n, func(plain bool, node []byte) bool {
			enc.Node(node, !plain)
			return true
		})
		next += n
		return next == count
	}
}
