package rdb

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/RoaringBitmap/roaring/v2"
)

// partBytes is the size of a part of a large value. With parts, neither the reader nor its caller
// has to hold the whole value.
const partBytes = 256 << 10

// unread is what is left of a value that is being read.
type unread struct {
	wireType    byte
	count, left int64 // elements, pairs or nodes; of a string, bytes
	first       int64 // the time that those of a wireHashTimed are relative to
	stream      streamUnread
	compressed  bool            // the string is
	packed      int64           // its bytes in the file that are not in Reader.lzf yet
	names       []byte          // of the fields of a hash with a template
	bits        *roaring.Bitmap // of a bitmap
}

// entry reads a key and its value, or the first part of it.
func (r *Reader) entry(rec Record, wireType byte, at int64) (Record, error) {
	unsupported := r.ahead.unsupported
	r.ahead = noAttributes
	if !knownWireType(wireType, r.format.valkey) {
		return rec, r.unknown(wireType, at, true)
	}
	var err error
	if r.key, err = r.str(recycled(r.key), "a key"); err != nil {
		return rec, err
	}
	rec.Kind, rec.Key, r.lastKey = KindEntry, r.key, true
	if unsupported != "" {
		return rec, r.unsupportedEntry(unsupported, wireType, at)
	}
	rec.Value, err = r.body(wireType, r.key, at)
	return rec, err
}

// body reads a value of a known type, or the first part of it.
func (r *Reader) body(wireType byte, key []byte, at int64) (Value, error) {
	switch wireType {
	case wireString:
		return r.stringValue()
	case wireModule, wireModulePreGA, wireArray, wirePathHash, wireSetTimed, wireLimiter:
		return Value{}, r.unsupportedValue(wireType, key, at)
	case wireSetTimedPacked:
		return r.formerlyTimedSet(key, at)
	case wireBitmap:
		if r.format.version < bitmapsVersion {
			return Value{}, r.unsupportedValue(wireLimiter, key, at)
		}
		return r.bitmap(key, at)
	case wireHashOwnPacked, wireHashSharedPacked, wireHashOwnListed, wireHashSharedListed:
		return r.templatedHash(wireType)
	case wireStream1, wireStream2, wireStream3, wireStream4, wireStream5:
		return r.stream(wireType)
	case wireHashZipmap, wireListZiplist, wireIntset, wireZSetZiplist, wireHashZiplist, wireHashPacked, wireZSetPacked, wireSetPacked:
		return r.packed(wireType)
	case wireHashTriples:
		return r.triples()
	}
	first, err := int64(0), error(nil)
	if wireType == wireHashTimed {
		if first, err = r.time(); err != nil {
			return Value{}, err
		}
	}
	n, err := r.count("a number of elements")
	if err != nil {
		return Value{}, err
	}
	r.unread = unread{wireType: wireType, count: n, left: n, first: first}
	return r.part()
}

const aStringValue = "a string value"

// stringValue reads a string, or the first part of it.
func (r *Reader) stringValue() (Value, error) {
	at := r.src.pos()
	n, special, err := r.length(aStringValue)
	if err != nil {
		return Value{}, err
	}
	if r.cutsLong && !special && n > uint64(r.partBytes) && n <= MaxString {
		r.unread = unread{wireType: wireString, count: int64(n), left: int64(n)}
		return r.stringPart()
	}
	if r.cutsLong && special && n == specLZF {
		return r.compressedValue(at)
	}
	r.value, err = r.strBehind(n, special, MaxString, recycled(r.value), aStringValue, at)
	return Value{Type: TypeString, Data: r.value, Count: 1}, err
}

// compressedValue is stringValue for a compressed string.
func (r *Reader) compressedValue(at int64) (Value, error) {
	packed, size, err := r.compressedSizes(MaxString, aStringValue, at)
	if err != nil {
		return Value{}, err
	}
	if size <= int64(r.partBytes) {
		r.value, err = r.expanded(recycled(r.value), packed, size, MaxString, aStringValue, at)
		return Value{Type: TypeString, Data: r.value, Count: 1}, err
	}
	r.unread = unread{wireType: wireString, count: size, left: size, compressed: true, packed: packed}
	r.value, r.lzf = recycled(r.value), recycled(r.lzf)
	return r.compressedPart()
}

// compressedPart expands the next part. The end of the one before stays in front of it, for copies to refer to.
func (r *Reader) compressedPart() (v Value, err error) {
	u, at := &r.unread, r.src.pos()
	more := min(u.packed, int64(bufferSize-len(r.lzf)))
	if r.lzf, err = r.bytes(r.lzf, uint64(more), MaxString, aStringValue, at); err != nil {
		return Value{}, err
	}
	packed, n := lzfFront(r.lzf, r.partBytes)
	kept := copy(r.value, r.value[max(0, len(r.value)-lzfMaxDistance):])
	r.value = slices.Grow(r.value[:kept], n)[:kept+n]
	sound := n > 0 && expand(r.value, kept, r.lzf[:packed])
	r.lzf = slices.Delete(r.lzf, 0, packed)
	u.packed, u.left = u.packed-more, u.left-int64(n)
	if !sound || u.left < 0 || u.left == 0 && (u.packed > 0 || len(r.lzf) > 0) {
		return Value{}, errCompressed(aStringValue, at)
	}
	return Value{Type: TypeString, Data: r.value[kept:], Count: u.count, More: u.left > 0}, nil
}

func (r *Reader) stringPart() (v Value, err error) {
	u := &r.unread
	if u.compressed {
		return r.compressedPart()
	}
	n := min(u.left, int64(r.partBytes))
	u.left -= n
	r.value, err = r.bytes(recycled(r.value), uint64(n), MaxString, aStringValue, r.src.pos())
	return Value{Type: TypeString, Data: r.value, Count: u.count, More: u.left > 0}, err
}

// part reads on in the value under way until it ends or the part is full.
func (r *Reader) part() (Value, error) {
	u := &r.unread
	if u.wireType == wireString {
		return r.stringPart()
	}
	if u.wireType == wireBitmap {
		return r.bitmapPart(), nil
	}
	if wireTypes[u.wireType].is == TypeStream {
		return r.streamPart()
	}
	v := Value{Type: wireTypes[u.wireType].is, Form: FormElements, Count: u.count}
	if u.wireType == wireQuicklist || u.wireType == wireQuicklist2 {
		v.Form = FormNodes
	}
	if u.wireType == wireHashValkey || u.wireType == wireHashTimed {
		v.Form = FormTimed
	}
	for r.value = recycled(r.value); u.left > 0 && len(r.value) < r.partBytes; u.left-- {
		if err := r.element(u.wireType); err != nil {
			u.left = 0
			return v, err
		}
	}
	v.Data, v.More = r.value, u.left > 0
	return v, nil
}

// element appends an element, pair or node to the value.
func (r *Reader) element(wireType byte) error {
	switch wireType {
	case wireHash:
		if err := r.plain("a field of a hash"); err != nil {
			return err
		}
		return r.plain("a value of a hash")
	case wireHashValkey, wireHashTimed:
		return r.timedField(wireType)
	case wireHashOwnListed, wireHashSharedListed:
		return r.templatedField()
	case wireZSet, wireZSetText:
		if err := r.plain("a member of a sorted set"); err != nil {
			return err
		}
		return r.score(wireType == wireZSetText)
	case wireQuicklist, wireQuicklist2:
		return r.node(wireType)
	case wireSet:
		return r.plain("a member of a set")
	}
	return r.plain("an element of a list")
}

// plain appends a string to the value, behind its length.
func (r *Reader) plain(what string) error {
	// Below 64, a length is the same single byte in a file and in FormElements.
	if s := &r.src; s.head < s.tail && s.buf[s.head]&0xC0 == len6 {
		if end := s.head + 1 + int(s.buf[s.head]); end <= s.tail {
			r.value = append(r.value, s.buf[s.head:end]...)
			s.head = end
			return nil
		}
	}
	return r.headed(0, what)
}

// headed appends a string to the value, behind its length, which is shifted by so many bits: see
// appendElement and appendNode. It may be large, so it is not copied if the file has it as it is.
func (r *Reader) headed(shift int, what string) error {
	at := r.src.pos()
	n, special, err := r.length(what)
	if err != nil {
		return err
	}
	if !special {
		r.value, err = r.bytes(binary.AppendUvarint(r.value, n<<shift), n, MaxString, what, at)
		return err
	}
	if r.blob, err = r.strBehind(n, special, MaxString, recycled(r.blob), what, at); err == nil {
		r.value = append(binary.AppendUvarint(r.value, uint64(len(r.blob))<<shift), r.blob...)
	}
	return err
}

// score appends a score. Old files have it as text after its length; three special
// lengths stand for values that have no text.
func (r *Reader) score(asText bool) error {
	at := r.src.pos()
	var f float64
	if asText {
		p, err := r.src.take(1, "a score")
		if err != nil {
			return err
		}
		switch p[0] {
		case 255:
			f = math.Inf(-1)
		case 254:
			f = math.Inf(1)
		case 253:
			f = math.NaN()
		default:
			if p, err = r.src.take(int(p[0]), "a score"); err != nil {
				return err
			}
			if f, err = parseScore(p); err != nil {
				return &FormatError{Pos: at, What: fmt.Sprintf("%.40q is not a score", p)}
			}
		}
	} else {
		p, err := r.src.take(8, "a score")
		if err != nil {
			return err
		}
		f = math.Float64frombits(binary.LittleEndian.Uint64(p))
	}
	if math.IsNaN(f) {
		return r.flawed(&FormatError{Pos: at, What: "a score is not a number"})
	}
	r.value = binary.LittleEndian.AppendUint64(r.value, math.Float64bits(f))
	return nil
}

// parseScore reads a score as strtod does: it returns infinity for a number that is too large.
func parseScore(p []byte) (float64, error) {
	f, err := strconv.ParseFloat(string(p), 64)
	if math.IsInf(f, 0) {
		return f, nil
	}
	if err == nil && bytes.IndexByte(p, '_') >= 0 { // which only Go takes for a part of a number
		err = strconv.ErrSyntax
	}
	return f, err
}
