package dataset

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// No encoding of a hash with expiry times of fields is understood by all servers. So a
// snapshot in the common dialect has the hash without them, followed by notes with the
// times, which other servers skip.

// timesNote is the name of such a note: the key, and then each field with 8 bytes of
// time. Fields and key have their lengths in front.
const timesNote = "lockstep-field-times"

// A note ends after so many fields, or with the one that takes it past so many bytes. That bounds how long the
// reactor takes to apply it.
const (
	timesPerNote = 1000
	bytesPerNote = 256 << 10
)

var errTimesNote = errors.New("a note about the times of fields is damaged")

// timeNotes writes the notes about one hash, after its last field. It holds one note at a time.
type timeNotes struct {
	enc    *rdb.Encoder
	note   []byte
	head   int // bytes of the key in note
	fields int // in note
}

func newTimeNotes(enc *rdb.Encoder, key []byte) *timeNotes {
	note := appendSized(nil, key)
	return &timeNotes{enc: enc, note: note, head: len(note)}
}

func (t *timeNotes) add(field []byte, at int64) {
	t.note = binary.LittleEndian.AppendUint64(appendSized(t.note, field), uint64(at))
	if t.fields++; t.fields == timesPerNote || len(t.note)-t.head >= bytesPerNote {
		t.flush()
	}
}

// flush writes the note that is begun, if there is one.
func (t *timeNotes) flush() {
	if t.fields == 0 {
		return
	}
	t.enc.Buf = rdb.AppendAux(t.enc.Buf, timesNote, string(t.note))
	t.enc.Raw(nil) // hands over what is enough
	t.note, t.fields = t.note[:t.head], 0
}

// encodeTimes writes all notes about a hash at once.
func encodeTimes(enc *rdb.Encoder, key []byte, h store.HashView) {
	times := newTimeNotes(enc, key)
	h.EachTime(func(field []byte, at int64) bool {
		times.add(field, at)
		return true
	})
	times.flush()
}

func appendSized(dst, p []byte) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(p))), p...)
}

func cutSized(p []byte) (sized, rest []byte, ok bool) {
	n, size := binary.Uvarint(p)
	if size <= 0 || n > uint64(len(p)-size) {
		return nil, nil, false
	}
	end := size + int(n)
	return p[size:end:end], p[end:], true
}

// loadTimes applies a note of the name timesNote. It skips missing fields, because their
// hash may not have been loaded.
func loadTimes(db *store.DB, note []byte) error {
	key, rest, ok := cutSized(note)
	if !ok {
		return errTimesNote
	}
	if e, found := db.Find(key); !found || e.Type() != store.TypeHash {
		return nil
	}
	hash := db.EditHash(key)
	for len(rest) > 0 {
		var field []byte
		if field, rest, ok = cutSized(rest); !ok || len(rest) < 8 {
			return errTimesNote
		}
		hash.SetTime(field, fieldTime(int64(binary.LittleEndian.Uint64(rest))))
		rest = rest[8:]
	}
	return nil
}

// fieldTime is a time that the keyspace can hold.
func fieldTime(at int64) int64 { return max(0, min(at, store.MaxFieldTime)) }

func addTimedHash(db *store.DB, key []byte, v *rdb.Value) error {
	hash := db.EditHash(key)
	hash.ExpectMany(int(v.Count))
	for field, value := range v.Timed() {
		if !hash.Set(field.Name, value) {
			return fmt.Errorf("%.40q: %w", field.Name, ErrDuplicate)
		}
		if field.ExpireAt != 0 {
			hash.SetTime(field.Name, fieldTime(field.ExpireAt))
		}
	}
	return nil
}

func encodeTimedHash(enc *rdb.Encoder, h store.HashView) {
	enc.TimedHash(h.Len())
	h.EachWithTime(func(field, value []byte, at int64) bool {
		enc.TimedField(field, value, at)
		return true
	})
}
