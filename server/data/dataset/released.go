package dataset

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// Only the format of Redis 8.8 has pending entries that consumers have given back to their
// group. In all others these are pending at a consumer that has no name, where every server
// lets other consumers claim them at once. A snapshot also has notes that name them.

// releasedNote is the name of such a note: the key and the group, with their lengths in front;
// and of each entry the ID and the place among the released ones, as variable numbers.
const releasedNote = "lockstep-stream-released"

// releasedPerNote bounds a note, and with that how long the reactor takes to apply it.
const releasedPerNote = 1000

var errReleasedNote = errors.New("a note about released entries of a stream is damaged")

func hasReleased(e store.Entry) bool {
	return e.Type() == store.TypeStream &&
		slices.ContainsFunc(e.Stream().Groups(), func(g *store.StreamGroup) bool { return released(g) > 0 })
}

// released is how many entries of a group are pending at nobody.
func released(g *store.StreamGroup) int {
	if g.Released() == nil {
		return 0
	}
	return g.Released().Pending()
}

// A holder is a consumer as a snapshot has it.
type holder struct {
	*store.StreamConsumer
	released *store.StreamConsumer // its entries are pending here, too; nil: there are none
}

// holders gives the consumers that a group has in a shape, one after the other.
type holders struct {
	left   int
	first  holder // zero once it was given
	others func() *store.StreamConsumer
}

func holdersOf(g *store.StreamGroup, shape rdb.Shape) holders {
	all := holders{left: g.ConsumerCount(), others: g.ConsumerCursor()}
	switch {
	case shape == rdb.ShapeStreamReleased || released(g) == 0:
	case g.Consumer(nil) != nil: // the consumer without a name is the first
		all.first = holder{all.others(), g.Released()}
	default:
		all.first = holder{g.Released(), nil}
		all.left++
	}
	return all
}

// next must not be called when none is left.
func (all *holders) next() holder {
	all.left--
	if first := all.first; first.StreamConsumer != nil {
		all.first = holder{}
		return first
	}
	return holder{StreamConsumer: all.others()}
}

func (h holder) pending() int {
	if h.released == nil {
		return h.Pending()
	}
	return h.Pending() + h.released.Pending()
}

func (h holder) nextPending(from store.StreamID) (id store.StreamID, ok bool) {
	id, ok = h.NextPending(from)
	if h.released == nil {
		return id, ok
	}
	if other, found := h.released.NextPending(from); found && (!ok || other.Less(id)) {
		return other, true
	}
	return id, ok
}

// encodeReleased writes what rdb.ShapeStreamReleased has behind the consumers of a group: the
// released entries, the first one first.
func encodeReleased(enc *rdb.Encoder, g *store.StreamGroup) {
	all := g.ReleasedInOrder()
	enc.Count(uint64(len(all)))
	for _, id := range all {
		enc.StreamPendingID(rdb.StreamID(id))
	}
}

// releasedNotes returns a function that writes the next note about released entries, and
// reports whether it was the last one. key and s have to stay as they are.
func releasedNotes(enc *rdb.Encoder, key []byte, s *store.Stream) (next func() (done bool)) {
	groups := s.GroupCursor()
	g, from := groups(), store.StreamID{}
	return func() bool {
		for passed := 0; g != nil && released(g) == 0; passed++ {
			if passed == releasedPerNote { // that has taken as long as a note
				return false
			}
			g = groups()
		}
		if g == nil {
			return true
		}
		note := appendSized(appendSized(nil, key), []byte(g.Name()))
		more := true
		for n := 0; n < releasedPerNote && more; n++ {
			id, place, ok := g.NextReleased(from)
			if !ok {
				more = false
				break
			}
			note = binary.AppendUvarint(binary.AppendUvarint(note, id.Ms), id.Seq)
			note = binary.AppendUvarint(note, uint64(place))
			from, more = id.Next()
		}
		enc.Buf = rdb.AppendAux(enc.Buf, releasedNote, string(note))
		enc.Raw(nil) // hands over what is enough
		if !more {
			g, from = groups(), store.StreamID{}
		}
		return false
	}
}

// loadReleased applies a note of the name releasedNote. It skips a missing stream, because that
// may not have been loaded.
func loadReleased(db *store.DB, note []byte) error {
	key, rest, ok := cutSized(note)
	if !ok {
		return errReleasedNote
	}
	name, rest, ok := cutSized(rest)
	if !ok {
		return errReleasedNote
	}
	e, found := db.Find(key)
	if !found || e.Type() != store.TypeStream {
		return nil
	}
	g := db.EditStream(e).Group(name)
	if g == nil {
		return errReleasedNote
	}
	for len(rest) > 0 {
		var numbers [3]uint64
		for i := range numbers {
			n, size := binary.Uvarint(rest)
			if size <= 0 {
				return errReleasedNote
			}
			numbers[i], rest = n, rest[size:]
		}
		if !g.ReleaseAs(store.StreamID{Ms: numbers[0], Seq: numbers[1]}, int64(numbers[2])) {
			return errReleasedNote
		}
	}
	return nil
}
