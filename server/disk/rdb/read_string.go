package rdb

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strconv"
)

// length reads a length, or the kind of a special string.
func (r *Reader) length(what string) (n uint64, special bool, err error) {
	at := r.src.pos()
	p, err := r.src.take(1, what)
	if err != nil {
		return 0, false, err
	}
	switch first := p[0]; first & 0xC0 {
	case len6:
		return uint64(first & 63), false, nil
	case len14:
		p, err = r.src.take(1, what)
		if err != nil {
			return 0, false, err
		}
		return uint64(first&63)<<8 | uint64(p[0]), false, nil
	case lenSpec:
		return uint64(first & 63), true, nil
	default:
		return r.longLength(first, what, at)
	}
}

func (r *Reader) longLength(first byte, what string, at int64) (uint64, bool, error) {
	switch first {
	case len32:
		p, err := r.src.take(4, what)
		if err != nil {
			return 0, false, err
		}
		return uint64(binary.BigEndian.Uint32(p)), false, nil
	case len64:
		p, err := r.src.take(8, what)
		if err != nil {
			return 0, false, err
		}
		return binary.BigEndian.Uint64(p), false, nil
	}
	return 0, false, &FormatError{Pos: at, What: fmt.Sprintf("%#02x does not begin a length (of %s)", first, what)}
}

// count reads a length that must be a plain number.
func (r *Reader) count(what string) (int64, error) {
	at := r.src.pos()
	n, special, err := r.length(what)
	if err != nil {
		return 0, err
	}
	if special || n > math.MaxInt64 {
		return 0, &FormatError{Pos: at, What: what + " is not a number"}
	}
	return int64(n), nil
}

// recycled empties a buffer for its next use. It drops a huge one, so that one huge value does
// not occupy memory until the end of the file.
func recycled(buf []byte) []byte {
	if cap(buf) > 1<<20 {
		return nil
	}
	return buf[:0]
}

// str appends a string to dst.
func (r *Reader) str(dst []byte, what string) ([]byte, error) { return r.strUpTo(MaxString, dst, what) }

// strUpTo appends a string of at most so many bytes to dst.
func (r *Reader) strUpTo(most int64, dst []byte, what string) ([]byte, error) {
	at := r.src.pos()
	n, special, err := r.length(what)
	if err != nil {
		return dst, err
	}
	return r.strBehind(n, special, most, dst, what, at)
}

// strBehind is strUpTo behind the length, which began at the position at.
func (r *Reader) strBehind(n uint64, special bool, most int64, dst []byte, what string, at int64) ([]byte, error) {
	if !special {
		return r.bytes(dst, n, most, what, at)
	}
	switch n {
	case specInt8, specInt16, specInt32:
		return r.integer(dst, n, what)
	case specLZF:
		return r.compressed(dst, most, what, at)
	}
	return dst, &FormatError{Pos: at, What: fmt.Sprintf("%s has the unknown encoding %d", what, n)}
}

func (r *Reader) integer(dst []byte, kind uint64, what string) ([]byte, error) {
	p, err := r.src.take(1<<kind, what)
	if err != nil {
		return dst, err
	}
	var v int64
	switch kind {
	case specInt8:
		v = int64(int8(p[0]))
	case specInt16:
		v = int64(int16(binary.LittleEndian.Uint16(p)))
	case specInt32:
		v = int64(int32(binary.LittleEndian.Uint32(p)))
	}
	return strconv.AppendInt(dst, v, 10), nil
}

// bytes appends n bytes to dst. The buffer grows with the bytes that arrive, not with the
// claimed length.
func (r *Reader) bytes(dst []byte, n uint64, most int64, what string, at int64) ([]byte, error) {
	if n > uint64(most) {
		return dst, &FormatError{Pos: at, What: fmt.Sprintf("%s of %d bytes is longer than %d", what, n, most)}
	}
	for left := int(n); left > 0; {
		p, err := r.src.takeSome(left, what)
		if err != nil {
			return dst, err
		}
		if len(p) > cap(dst)-len(dst) && n > bufferSize {
			dst = slices.Grow(dst, roomFor(left, int(n)-left+len(p)))
		}
		dst = append(dst, p...)
		left -= len(p)
	}
	return dst, nil
}

// roomFor is how many of the bytes that are left get room when so many have arrived: all of them, or an
// eighth, or an eighth of that. So the buffers before the last one are small beside it. Those of append
// would be four times as large together.
func roomFor(left, arrived int) int {
	const growth = 8
	for left > growth*max(arrived, bufferSize) {
		left /= growth
	}
	return left
}

func (r *Reader) compressed(dst []byte, most int64, what string, at int64) ([]byte, error) {
	packed, size, err := r.compressedSizes(most, what, at)
	if err != nil {
		return dst, err
	}
	return r.expanded(dst, packed, size, most, what, at)
}

// compressedSizes reads how long a compressed string is, and how many bytes it stands for.
func (r *Reader) compressedSizes(most int64, what string, at int64) (packed, size int64, err error) {
	if packed, err = r.count(what); err != nil {
		return 0, 0, err
	}
	if size, err = r.count(what); err != nil {
		return 0, 0, err
	}
	if size > most || size/lzfMaxRatio > packed {
		return 0, 0, &FormatError{Pos: at, What: fmt.Sprintf("%s: %d compressed bytes cannot stand for %d", what, packed, size)}
	}
	return packed, size, r.expands(size)
}

// expanded is compressed behind the sizes.
func (r *Reader) expanded(dst []byte, packed, size, most int64, what string, at int64) (_ []byte, err error) {
	if r.lzf, err = r.bytes(recycled(r.lzf), uint64(packed), most, what, at); err != nil {
		return dst, err
	}
	if r.purpose == forMeasuring {
		return dst, nil
	}
	const trustedRatio = 8 // up to this a false size wastes little memory, and the check would cost more
	if size > max(partBytes, trustedRatio*packed) && !lzfStandsFor(r.lzf, size) {
		return dst, errCompressed(what, at)
	}
	dst, ok := appendLZF(dst, r.lzf, int(size))
	if !ok {
		return dst, errCompressed(what, at)
	}
	return dst, nil
}

func errCompressed(what string, at int64) error {
	return &FormatError{Pos: at, What: fmt.Sprintf("the compressed bytes of %s are damaged", what)}
}
