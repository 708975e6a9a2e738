package rdb

import (
	"encoding/binary"
	"math"
)

// Shape is an encoding of a value that an Encoder writes.
type Shape uint8

// The shapes, with what follows an Entry or a Type of each.
const (
	ShapeString          Shape = wireString     // String
	ShapeSet             Shape = wireSet        // Count, then a String each
	ShapeSortedSet       Shape = wireZSet       // Count, then String and Score each
	ShapeHash            Shape = wireHash       // Count, then two Strings each
	ShapeIntset          Shape = wireIntset     // String: the intset
	ShapeHashListpack    Shape = wireHashPacked // String: the listpack
	ShapeSortedSetPacked Shape = wireZSetPacked // String: the listpack
	ShapeList            Shape = wireQuicklist2 // Count, then a Node each
	ShapeStream          Shape = wireStream2    // see stream.go
	ShapeStreamProducers Shape = wireStream4    // likewise, with what the stream remembers of its producers
	ShapeStreamReleased  Shape = wireStream5    // likewise, also with what consumers have given back to their group
	ShapeHashTimed       Shape = wireHashTimed  // TimedHash, then a TimedField each
	ShapeHashValkey      Shape = wireHashValkey // the same
)

// Encoder writes entries to Buf.
type Encoder struct {
	Buf []byte
	// Compress has strings compressed where that makes them shorter
	// (rdbcompression).
	Compress bool
	// Later leaves that to a Compressor. It needs HandOver, which then calls Take.
	Later bool
	// Dialect is who the entries are for.
	Dialect Dialect
	// HandOver, unless nil, is called as soon as Buf has Full bytes, even in the middle of a
	// value, so that large values need no large buffer. It leaves Buf empty.
	HandOver func()
	Full     int
	// Exchange, unless nil, returns an empty buffer for n bytes instead of an empty Buf that is too small.
	Exchange func(small []byte, n int) []byte

	lzf    *compressor // created when it is needed, because it is large
	packed []byte
	later  []place // strings in Buf that a Compressor gets
}

const (
	// compressFrom: shorter strings are not worth it.
	compressFrom = 21
	// compressUpTo: longer strings are not compressed, since that takes up to 4 ms a
	// megabyte, in which the server serves no client.
	compressUpTo = 256 << 10
)

func (e *Encoder) handOver() {
	if e.HandOver != nil && len(e.Buf) >= e.Full {
		e.HandOver()
	}
}

// Access is a key's idle time or frequency, which eviction uses.
type Access struct {
	IdleSeconds int64 // -1: not recorded
	Frequency   int   // 0 to 255; -1: not recorded
}

// NoAccess records nothing.
var NoAccess = Access{-1, -1}

// Entry begins an entry. expireAt is in milliseconds since 1970; 0 when the key does
// not expire.
func (e *Encoder) Entry(shape Shape, key []byte, expireAt int64, used Access) {
	if expireAt != 0 {
		e.Buf = append(e.Buf, opExpireMillis)
		e.Buf = binary.LittleEndian.AppendUint64(e.Buf, uint64(expireAt))
	}
	if used.IdleSeconds >= 0 {
		e.Buf = appendLength(append(e.Buf, opIdle), uint64(used.IdleSeconds))
	}
	if used.Frequency >= 0 {
		e.Buf = append(e.Buf, opFreq, byte(used.Frequency))
	}
	e.Type(shape)
	e.String(key)
}

// Type begins a value that belongs to no key.
func (e *Encoder) Type(shape Shape) { e.Buf = append(e.Buf, byte(shape)) }

// Count writes a number.
func (e *Encoder) Count(n uint64) { e.Buf = appendLength(e.Buf, n) }

// String writes a string in its shortest encoding.
func (e *Encoder) String(s []byte) {
	if e.Compress && len(s) >= compressFrom && len(s) <= compressUpTo {
		if e.Later {
			e.postpone(s)
			return
		}
		if e.lzf == nil {
			e.lzf = &compressor{}
		}
		var ok bool
		// Compression must save at least four bytes, because the lengths can take that many more.
		if e.packed, ok = e.lzf.append(e.packed[:0], s, len(s)-4); ok {
			e.Buf = append(e.Buf, lenSpec|specLZF)
			e.Buf = appendLength(e.Buf, uint64(len(e.packed)))
			e.Buf = appendLength(e.Buf, uint64(len(s)))
			e.raw(e.packed)
			return
		}
	}
	if v, ok := smallInt(s); ok {
		e.Buf = appendSmallInt(e.Buf, v)
		e.handOver()
		return
	}
	e.Buf = appendLength(e.Buf, uint64(len(s)))
	e.raw(s)
}

// Int writes the string that a number is spelled as.
func (e *Encoder) Int(n int64) {
	if n == int64(int32(n)) {
		e.Buf = appendSmallInt(e.Buf, n)
		e.handOver()
		return
	}
	e.Buf = appendLongInt(e.Buf, n)
	e.handOver()
}

// Score writes the score of a member.
func (e *Encoder) Score(f float64) {
	e.Buf = binary.LittleEndian.AppendUint64(e.Buf, math.Float64bits(f))
}

// Node writes a node of a list: a listpack, or a single element as it is.
func (e *Encoder) Node(p []byte, packed bool) {
	kind := byte(plainNode)
	if packed {
		kind = packedNode
	}
	e.Buf = append(e.Buf, kind)
	e.String(p)
}

// Raw writes bytes that are spelled already.
func (e *Encoder) Raw(p []byte) { e.raw(p) }

// raw hands over piece by piece, so that the buffer stays small.
func (e *Encoder) raw(p []byte) {
	if e.HandOver == nil {
		e.Buf = append(e.Buf, p...)
		return
	}
	for {
		n := min(len(p), max(1, e.Full-len(e.Buf)))
		e.Buf = append(e.Buf, p[:n]...)
		p = p[n:]
		e.handOver()
		if len(p) == 0 {
			return
		}
	}
}

// TimedHash begins a hash of n fields with times in the dialect's own shape.
func (e *Encoder) TimedHash(n int) {
	if e.Dialect != ForValkey {
		e.time(earliest)
	}
	e.Count(uint64(n))
}

// earliest is the time to which ShapeHashTimed relates the others. It may be before all of them;
// to find the first of a million would take too long.
const earliest = 1

// TimedField writes a field and its value. at is in Unix milliseconds, 0 for no time.
func (e *Encoder) TimedField(field, value []byte, at int64) {
	if e.Dialect == ForValkey {
		e.String(field)
		e.String(value)
		if at == 0 {
			at = -1
		}
		e.time(at)
		return
	}
	if at != 0 {
		at += 1 - earliest
	}
	e.Count(uint64(at))
	e.String(field)
	e.String(value)
}

func (e *Encoder) time(at int64) { e.Buf = binary.LittleEndian.AppendUint64(e.Buf, uint64(at)) }

// AppendFooter ends the payload of DUMP that begins at begin. Redis reads a ShapeHashTimed from
// 8.0 on, a ShapeStreamProducers from 8.6 on, a ShapeStreamReleased from 8.8 on, and everything
// else from 7.0 on.
func AppendFooter(dst []byte, begin int) []byte {
	version := uint16(WriteVersion)
	if len(dst) > begin {
		switch Shape(dst[begin]) {
		case ShapeHashTimed:
			version = timedVersion
		case ShapeStreamProducers:
			version = producersVersion
		case ShapeStreamReleased:
			version = releasedVersion
		}
	}
	dst = binary.LittleEndian.AppendUint16(dst, version)
	return binary.LittleEndian.AppendUint64(dst, Checksum(0, dst[begin:]))
}
