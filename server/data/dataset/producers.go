package dataset

import (
	"encoding/binary"
	"errors"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// Only Redis 8.6 has a place for a stream's producers in its format, which other servers
// cannot read. So a snapshot has them in notes after the stream, too.

// producersNote is the name of such a note: the key; for how long and how much the stream
// remembers, and its two counters; a producer, and each of its entries by name and ID.
// Names have their lengths in front, numbers are variable.
const producersNote = "lockstep-stream-producers"

// producedPerNote bounds a note, and with that how long the reactor takes to apply it.
const producedPerNote = 1000

var errProducersNote = errors.New("a note about the producers of a stream is damaged")

// hasProducers reports whether an entry is a stream that would answer a producer in another way
// without its memory.
func hasProducers(e store.Entry) bool {
	if e.Type() != store.TypeStream || e.Stream().Producers() == nil {
		return false
	}
	p, usual := e.Stream().Producers(), store.DefaultLimits()
	producers, _ := p.Len()
	return producers > 0 || p.Duration != usual.ProducedSeconds || p.MaxSize != usual.ProducedEntries
}

// encodeProducers writes what rdb.ShapeStreamProducers has behind the groups. p may be nil.
func encodeProducers(enc *rdb.Encoder, p *store.StreamProducers) {
	if p == nil {
		usual := store.DefaultLimits()
		enc.StreamProducers(usual.ProducedSeconds, usual.ProducedEntries, 0)
		enc.StreamProducersEnd(0, 0)
		return
	}
	producers, _ := p.Len()
	enc.StreamProducers(p.Duration, p.MaxSize, producers)
	for i := range producers {
		from := p.At(i)
		enc.String([]byte(from.Name()))
		enc.Count(uint64(from.Len()))
		from.Each(func(name string, id store.StreamID) { enc.StreamProduced([]byte(name), rdb.StreamID(id)) })
	}
	enc.StreamProducersEnd(p.Added, p.Duplicates)
}

// producerNotes returns a function that writes what a stream remembers of its next producers, about n entries and at
// least one producer, and reports whether all are written. key and s have to stay as they are.
func producerNotes(enc *rdb.Encoder, key []byte, s *store.Stream) (next func(n int) (done bool)) {
	p := s.Producers()
	producers, _ := p.Len()
	written, done := 0, p == nil
	return func(n int) bool {
		if !done && producers == 0 { // but there are settings and counters
			enc.Buf = rdb.AppendAux(enc.Buf, producersNote, string(appendSized(producersHead(key, p), nil)))
			done = true
		}
		for !done && n > 0 {
			from := p.At(written)
			encodeProducer(enc, appendSized(producersHead(key, p), []byte(from.Name())), from)
			n -= 1 + from.Len()
			written++
			done = written == producers
		}
		return done
	}
}

// encodeProducer writes the entries of one producer, in notes that each begin with head.
func encodeProducer(enc *rdb.Encoder, head []byte, from *store.StreamProducer) {
	note, n := head, 0
	from.Each(func(name string, id store.StreamID) {
		if n == producedPerNote || len(note)-len(head) >= bytesPerNote {
			enc.Buf = rdb.AppendAux(enc.Buf, producersNote, string(note))
			note, n = note[:len(head)], 0
		}
		n++
		note = appendSized(note, []byte(name))
		note = binary.AppendUvarint(binary.AppendUvarint(note, id.Ms), id.Seq)
	})
	enc.Buf = rdb.AppendAux(enc.Buf, producersNote, string(note))
	enc.Raw(nil) // hands over what is enough
}

func producersHead(key []byte, p *store.StreamProducers) []byte {
	head := appendSized(nil, key)
	for _, n := range []int64{p.Duration, p.MaxSize, p.Added, p.Duplicates} {
		head = binary.AppendUvarint(head, uint64(n))
	}
	return head
}

// loadProducers applies a note of the name producersNote.
func loadProducers(db *store.DB, note []byte) error {
	key, rest, ok := cutSized(note)
	if !ok {
		return errProducersNote
	}
	number := func() (n uint64) {
		size := 0
		if n, size = binary.Uvarint(rest); size <= 0 {
			ok = false
			return 0
		}
		rest = rest[size:]
		return n
	}
	duration, maxSize, added, duplicates := int64(number()), int64(number()), int64(number()), int64(number())
	if !ok {
		return errProducersNote
	}
	producer, rest, ok := cutSized(rest)
	if !ok {
		return errProducersNote
	}
	e, found := db.Find(key)
	if !found || e.Type() != store.TypeStream {
		return nil
	}
	s := db.EditStream(e)
	if s.Producers() == nil {
		p := s.RememberProducers(duration, maxSize)
		p.Added, p.Duplicates = added, duplicates
	}
	for len(rest) > 0 {
		var name []byte
		if name, rest, ok = cutSized(rest); !ok {
			return errProducersNote
		}
		id := store.StreamID{Ms: number(), Seq: number()}
		if !ok {
			return errProducersNote
		}
		s.Remember(producer, name, id)
	}
	return nil
}
