package rdb

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
)

// Kind says what a Record is.
type Kind uint8

// Kinds of records, in the order in which a file usually has them.
const (
	KindAux      Kind = iota + 1 // Key and Value.Data: a note about the file
	KindSelectDB                 // DB: the entries that follow belong to it
	KindResizeDB                 // Keys, Volatile: how many entries to expect; a hint
	KindEntry                    // DB, Key, Value, ExpireAt, IdleSeconds, Frequency
	KindMore                     // DB, Key, Value: the next part of the value of the last entry
	KindFunction                 // Value.Data: the source of a function library
	KindEnd                      // the data is complete and its checksum is right; Value.Data: a warning for the log, or nothing
)

// Record is one item of a file.
type Record struct {
	Kind Kind
	Pos  int64 // byte position of its first byte, from 0
	DB   int   // 0 or more; whether it exists is for the caller to say

	// Key and Value are valid until the next call of Next.
	Key   []byte
	Value Value

	// ExpireAt is in milliseconds since 1970; 0 when the entry does not expire.
	// A time at or before 1970 is given as 1: long past either way.
	ExpireAt    int64
	IdleSeconds int64 // since the entry was used; -1 when not recorded
	Frequency   int   // the LFU counter, 0 to 255; -1 when not recorded

	Keys, Volatile int64 // of KindResizeDB
}

// Reader decodes one file, or one snapshot from a socket.
type Reader struct {
	src    source
	format format
	db     int
	err    error // sticky; io.EOF after KindEnd

	envelope  *envelope // nil: the file is not compressed
	templates map[int64]template
	expansion expansion

	purpose    purpose
	payloadEnd int64 // where the value of a DUMP payload has to end; 0 for a file

	ahead   attributes // of the next entry, as far as they have been read
	lastKey bool       // key is that of an entry, not of a note

	// A value under way: its elements that have yet to be read. A part ends when it
	// has partBytes bytes.
	unread    unread
	partBytes int
	cutsLong  bool // see CutLongStrings

	onFlaw        func(error)                              // see SkipFlaws
	onUnsupported func(db int, what *UnsupportedTypeError) // see ListUnsupported

	// Buffers that are used again for every record.
	key, value, blob, pack, lzf []byte
	words                       []uint64 // of a bitmap
	seen                        seen
}

// attributes are what a file says of an entry in opcodes before it. Other records may
// stand between them and the entry: KeyDB puts a note there.
type attributes struct {
	expireAt    int64
	idleSeconds int64
	frequency   int
	unsupported string // why the entry cannot be stored, whatever its type
}

var noAttributes = attributes{idleSeconds: -1, frequency: -1}

// NewReader reads from r. It reads ahead, so bytes after the data in r are lost to other
// readers.
func NewReader(r io.Reader) *Reader {
	return newReader(r, bufferSize)
}

// newReader: size is of the buffer, 16 bytes or more.
func newReader(r io.Reader, size int) *Reader {
	return &Reader{src: source{r: r, buf: make([]byte, size)}, partBytes: partBytes, ahead: noAttributes}
}

// Reset makes r what NewReader(from) returns, with the buffers that it has.
func (r *Reader) Reset(from io.Reader) {
	*r = Reader{src: source{r: from, buf: r.src.buf}, partBytes: partBytes, ahead: noAttributes,
		key: recycled(r.key), value: recycled(r.value), blob: recycled(r.blob)}
}

// CutLongStrings has a long string value come in parts, as a large collection does. One string
// may be all the data that a server has room for.
func (r *Reader) CutLongStrings() { r.cutsLong = true }

// SkipFlaws has Next read on after damage within a value whose end is known, and pass the error to report instead.
// The Value of the record that Next then returns must not be used, but for More; nor may its later parts.
func (r *Reader) SkipFlaws(report func(error)) { r.onFlaw = report }

// flawed handles such damage.
func (r *Reader) flawed(err *FormatError) error {
	switch {
	case len(r.key) == 0: // a DUMP payload has none
	case r.onFlaw != nil: // whoever repairs a file has to know which keys are lost
		err.What = fmt.Sprintf("%s (key %.100q)", err.What, r.key)
	default:
		err.What = fmt.Sprintf("%s (key %s)", err.What, KeyHint(r.key))
	}
	if r.onFlaw == nil {
		return err
	}
	r.onFlaw(err)
	return nil
}

// Consumed is the number of bytes of the file that have been taken apart so far. For a compressed file that is
// exact only at its end.
func (r *Reader) Consumed() int64 {
	if r.envelope != nil {
		return r.envelope.file.count
	}
	return r.src.pos()
}

// Compressed reports whether the file is compressed as a whole. Positions are then those in its content.
func (r *Reader) Compressed() bool { return r.envelope != nil }

// Next returns the next record. After KindEnd it returns io.EOF.
//
// Errors are *FormatError (which tells the byte position, and unwraps to
// io.ErrUnexpectedEOF when the data ends too early), *VersionError,
// *UnsupportedTypeError, ErrChecksum, or what reading returned. After an error
// it returns the same one again.
func (r *Reader) Next() (Record, error) {
	if r.err != nil {
		return Record{}, r.err
	}
	if r.format.version == 0 {
		if r.err = r.header(); r.err != nil {
			return Record{}, r.err
		}
	}
	rec, err := r.next()
	if err != nil {
		rec, err = r.failed(rec, err)
	}
	r.err = err
	if err == nil && rec.Kind == KindEnd {
		r.err = io.EOF
	}
	return rec, err
}

// failed reads on behind entries that were listed as unsupported, and explains other errors.
func (r *Reader) failed(rec Record, err error) (Record, error) {
	for errors.Is(err, errListed) {
		rec, err = r.next()
	}
	err = cmp.Or(r.expansion.refusal, err) // a decoder may have taken it for damage of its own value
	var damage *FormatError
	if !r.format.known() && errors.As(err, &damage) {
		// A layout may have changed. To call that damage would invite a repair that cuts an intact file.
		return rec, r.format.refusal(fmt.Sprintf("it is damaged, or needs a later version of Lockstep (%v)", damage))
	}
	return rec, err
}

func (r *Reader) header() error {
	header, err := r.src.take(headerSize, "the header")
	if err == nil && bytes.HasPrefix(header, []byte(envelopeMagic)) {
		if err = r.openEnvelope(header); err == nil {
			header, err = r.src.take(headerSize, "the header")
		}
	}
	if err == nil {
		r.format, err = parseHeader(header)
	}
	return err
}

// next collects the opcodes that belong to an entry until the entry comes.
func (r *Reader) next() (Record, error) {
	rec := Record{Pos: r.src.pos(), DB: r.db, IdleSeconds: -1, Frequency: -1}
	if r.unread.left > 0 {
		var err error
		rec.Kind, rec.Key = KindMore, r.key
		rec.Value, err = r.part()
		return rec, err
	}
	for {
		at := r.src.pos()
		p, err := r.src.take(1, "an entry")
		if err != nil {
			return rec, err
		}
		switch op := p[0]; op {
		case opExpireMillis, opExpireSecs:
			err = r.expire(op)
		case opIdle:
			r.ahead.idleSeconds, err = r.count("an idle time")
		case opFreq:
			if p, err = r.src.take(1, "a use frequency"); err == nil {
				r.ahead.frequency = int(p[0])
			}
		case opSlotInfo:
			for range 3 {
				if _, err = r.count("slot information"); err != nil {
					break
				}
			}
		case opModuleAux:
			err = r.refuseModule("data of module type %s that belongs to no key", nil, at, true)
		case opFunctionOld:
			err = r.unsupported("a function library of a Redis 7.0 release candidate", nil, at)
		case opNoEvict, opTemplate, opKeyMeta:
			if op == opTemplate && !r.format.valkey && r.format.recent() {
				// It is a record of its own, so that a repair which leaves out the next entry keeps the template.
				rec.Kind, rec.Key = KindAux, []byte("hash-template")
				return rec, r.defineTemplate()
			}
			err = r.familyOpcode(op, at)
		case opAux, opResizeDB, opSelectDB, opFunction2, opEOF:
			return r.section(rec, op)
		default:
			rec.ExpireAt, rec.IdleSeconds, rec.Frequency = r.ahead.expireAt, r.ahead.idleSeconds, r.ahead.frequency
			return r.entry(rec, op, at)
		}
		if err != nil {
			return rec, err
		}
	}
}

// section reads the records that are not entries.
func (r *Reader) section(rec Record, op byte) (Record, error) {
	var err error
	switch op {
	case opAux:
		rec.Kind, r.lastKey = KindAux, false
		if r.key, err = r.str(recycled(r.key), "a note"); err != nil {
			return rec, err
		}
		r.value, err = r.strUpTo(maxCompound, recycled(r.value), "a note")
		rec.Key, rec.Value = r.key, Value{Data: r.value}
	case opResizeDB:
		rec.Kind = KindResizeDB
		if rec.Keys, err = r.count("a number of keys"); err != nil {
			return rec, err
		}
		rec.Volatile, err = r.count("a number of keys")
	case opSelectDB:
		rec.Kind = KindSelectDB
		at := r.src.pos()
		var db int64
		if db, err = r.count("a database index"); err == nil && db > math.MaxInt32 {
			err = &FormatError{Pos: at, What: fmt.Sprintf("database index %d is out of range", db)}
		}
		r.db = int(db)
		rec.DB = r.db
	case opFunction2:
		rec.Kind = KindFunction
		r.value, err = r.str(recycled(r.value), "a function library")
		rec.Value = Value{Data: r.value}
	case opEOF:
		rec.Kind, rec.Value = KindEnd, Value{Data: []byte(r.format.warning())}
		err = r.trailer()
	}
	return rec, err
}

func (r *Reader) expire(op byte) error {
	size := 8
	if op == opExpireSecs {
		size = 4
	}
	p, err := r.src.take(size, "a time to live")
	if err != nil {
		return err
	}
	var at int64
	if op == opExpireSecs {
		at = int64(int32(binary.LittleEndian.Uint32(p))) * 1000
	} else {
		at = int64(binary.LittleEndian.Uint64(p))
	}
	r.ahead.expireAt = max(at, 1)
	return nil
}

// trailer compares the checksum. A sum of 0 means that the writer did not make one. Data of an unknown version needs
// a checksum, as the evidence that it was read to its true end.
func (r *Reader) trailer() error {
	if r.format.version < 5 {
		return nil
	}
	got := r.src.checksum()
	p, err := r.src.take(8, "the checksum")
	if err != nil {
		return err
	}
	want := binary.LittleEndian.Uint64(p)
	if want != 0 && want != got {
		return fmt.Errorf("rdb: byte %d: %w", r.src.pos()-8, ErrChecksum)
	}
	checked := want != 0
	if r.envelope != nil {
		if err := r.closeEnvelope(); err != nil {
			return err
		}
		checked = checked || r.envelope.checksummed
	}
	if !checked && !r.format.known() {
		return r.format.refusal("it has no checksum; have its source write it with rdbchecksum yes")
	}
	return nil
}
