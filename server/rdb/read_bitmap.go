package rdb

import (
	"encoding/binary"
	"errors"
	"fmt"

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
	r.unread = unread{wireType: wireBitmap, count: size, left: size, bits: bits.Iterator()}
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

// bitmapPart expands the next part of the bitmap under way.
func (r *Reader) bitmapPart() Value {
	u := &r.unread
	from, n := u.count-u.left, u.left
	if r.cutsLong {
		n = min(n, int64(r.partBytes))
	}
	if int64(cap(r.value)) < n {
		r.value = make([]byte, n) // pages without a set bit are not touched
	} else {
		r.value = r.value[:n]
		clear(r.value)
	}
	for u.bits.HasNext() && int64(u.bits.PeekNext())/8 < from+n {
		bit := u.bits.Next()
		r.value[int64(bit)/8-from] |= 0x80 >> (bit % 8)
	}
	u.left -= n
	return Value{Type: TypeString, Data: r.value, Count: u.count, More: u.left > 0}
}
