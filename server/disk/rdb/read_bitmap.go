package rdb

import (
	"encoding/binary"
	"errors"
	"fmt"
	mathbits "math/bits"

	"github.com/RoaringBitmap/roaring/v2"
)

// Redis 8.12 can keep a bitmap in the portable 64-bit Roaring format. It becomes the string that the same
// calls of SETBIT would have made.

// bitmap reads a roaring bitmap, or the first part of its string. A few bytes can stand for 512 MiB, so nothing is
// expanded before all is checked, and with CutLongStrings never more than a part.
func (r *Reader) bitmap(key []byte, at int64) (Value, error) {
	const what = "a roaring bitmap"
	size, err := r.count(what)
	if err != nil {
		return Value{}, err
	}
	if size > MaxString {
		return Value{}, r.refuse(what+" of more than 512 MiB", key, at, r.skipString)
	}
	// The library keeps this memory, so it is no buffer of the Reader.
	encoded, err := r.strUpTo(maxCompound, nil, what)
	if err != nil {
		return Value{}, err
	}
	bits, err := parseRoaring(encoded, size)
	if err != nil {
		return Value{}, r.inBlob(err, "bitmap", at)
	}
	if err := r.endsPayload(); err != nil || r.purpose != forUse {
		return Value{}, err
	}
	if err := r.expands(size); err != nil {
		return Value{}, err
	}
	r.unread = unread{wireType: wireBitmap, count: size, left: size, bits: bits}
	return r.bitmapPart(), nil
}

// parseRoaring decodes a bitmap whose string has size bytes. The 64-bit format is a number of buckets, each with the
// high 32 bits of its values and a 32-bit bitmap. All bits of a string are in bucket 0. The library's decoder
// for 64 bits is not used, because it reserves memory for as many buckets as the input claims.
func parseRoaring(encoded []byte, size int64) (*roaring.Bitmap, error) {
	const countSize, highSize = 8, 4
	if len(encoded) < countSize {
		return nil, errors.New("it has no header")
	}
	bits, rest := roaring.New(), encoded[countSize:]
	previous := int64(-1)
	for range binary.LittleEndian.Uint64(encoded) {
		if len(rest) < highSize {
			return nil, errors.New("it has fewer buckets than it claims")
		}
		high, bucket := int64(binary.LittleEndian.Uint32(rest)), roaring.New()
		used, err := bucket.FromBuffer(rest[highSize:])
		if err != nil {
			return nil, err
		}
		if err := bucket.Validate(); err != nil {
			return nil, err
		}
		if high <= previous {
			return nil, errors.New("its buckets are out of order")
		}
		if !bucket.IsEmpty() && (high > 0 || int64(bucket.Maximum())/8 >= size) {
			return nil, fmt.Errorf("it has a bit beyond its %d bytes", size)
		}
		if high == 0 {
			bits = bucket
		}
		previous, rest = high, rest[highSize+used:]
	}
	if len(rest) > 0 {
		return nil, fmt.Errorf("%d bytes are left over", len(rest))
	}
	return bits, nil
}

// noBits is every part of a bitmap that has no bit set. Nobody writes to it, so it takes no memory.
var noBits [partBytes]byte

// bitmapPart expands the next part of the bitmap under way.
func (r *Reader) bitmapPart() Value {
	u := &r.unread
	from, n := u.count-u.left, u.left
	if r.cutsLong {
		n = min(n, int64(r.partBytes))
	}
	u.left -= n
	v := Value{Type: TypeString, Count: u.count, More: u.left > 0}
	if u.count > n && n <= partBytes && !hasBits(u.bits, from, n) {
		v.Data = noBits[:n:n]
		return v
	}
	if int64(cap(r.value)) < n {
		r.value = make([]byte, n)
	} else {
		r.value = r.value[:n]
		clear(r.value)
	}
	for at := int64(0); at < n; at += partBytes {
		r.writeBits(r.value[at:min(at+partBytes, n)], from+at)
	}
	v.Data = r.value
	return v
}

// hasBits reports whether a bit is set in n bytes of a bitmap's string.
func hasBits(bitmap *roaring.Bitmap, from, n int64) bool {
	return bitmap.IntersectsWithInterval(uint64(8*from), uint64(8*(from+n)))
}

// writeBits fills dst, which is zeroed, with the bytes of the bitmap's string that begin at from. It works on whole
// words: bit by bit, a few runs would take seconds.
func (r *Reader) writeBits(dst []byte, from int64) {
	if !hasBits(r.unread.bits, from, int64(len(dst))) {
		return
	}
	window := roaring.New()
	window.AddRange(uint64(8*from), uint64(8*(from+int64(len(dst)))))
	window.And(r.unread.bits)
	r.words = append(r.words[:0], make([]uint64, (len(dst)+7)/8)...)
	roaring.AddOffset64(window, -8*from).WriteDenseTo(r.words)
	// Roaring counts from the lowest bit of a word, and a string from the highest bit of its first byte.
	whole := len(dst) / 8
	for i, word := range r.words[:whole] {
		binary.BigEndian.PutUint64(dst[8*i:], mathbits.Reverse64(word))
	}
	if whole < len(r.words) {
		copy(dst[8*whole:], binary.BigEndian.AppendUint64(nil, mathbits.Reverse64(r.words[whole])))
	}
}
