package listpack

import (
	"encoding/binary"
	"fmt"
)

// An InvalidError says what is wrong with bytes that should be a listpack.
type InvalidError struct {
	At   int // position of the byte that is wrong, or of the element
	What string
}

func (e *InvalidError) Error() string { return fmt.Sprintf("listpack: byte %d: %s", e.At, e.What) }

// Valid checks bytes from outside, before anything else in this package may read them. A deep
// check examines every element. Without deep it looks at both ends only, which suffices for
// bytes whose checksum proves that a sound server wrote them. The error is an *InvalidError.
func Valid(p []byte, deep bool) error {
	switch {
	case len(p) < Empty:
		return &InvalidError{len(p), "shorter than an empty listpack"}
	case uint64(binary.LittleEndian.Uint32(p)) != uint64(len(p)):
		return &InvalidError{0, "the length is not that of the bytes"}
	case p[len(p)-1] != end:
		return &InvalidError{len(p) - 1, "the end is not marked"}
	case !deep:
		return nil
	}
	count, at := 0, headerSize
	for at < len(p)-1 {
		// Most elements tell their size in their first byte, and have one byte for the length backwards.
		known := int(knownSizes[p[at]])
		if known != 0 && at+known < len(p) && int(p[at+known-1]) == known-1 {
			at += known
			count++
			continue
		}
		size, ok := soundSize(p[at : len(p)-1])
		if !ok {
			return &InvalidError{at, "an element that does not fit, or of an unknown encoding"}
		}
		n := backSize(size)
		if at+size+n > len(p)-1 || !soundBack(p[at+size:at+size+n], size) {
			return &InvalidError{at + size, "the length backwards is not that of the element"}
		}
		at += size + n
		count++
	}
	if n := int(binary.LittleEndian.Uint16(p[4:])); n != unknown && n != count {
		return &InvalidError{4, "the count is not that of the elements"}
	}
	return nil
}

// soundSize is encoded for bytes from outside, which begin with an element.
func soundSize(p []byte) (size int, ok bool) {
	c := p[0]
	need := 1 // bytes that encoded looks at
	switch {
	case c >= str12 && c < str32:
		need = 2
	case c == str32:
		need = 5
	case c > int64_:
		return 0, false
	}
	if len(p) < need {
		return 0, false
	}
	size, _ = encoded(p, 0)
	return size, size <= len(p)
}

func soundBack(p []byte, size int) bool {
	var want [5]byte
	putBack(want[:], size)
	return string(p) == string(want[:len(p)])
}

// Adopt is a deep Valid for bytes of any server. It returns them, or a copy in the form of this package.
//
// Valkey 9.1 and Redis 8.8 have moved the borders of backSize by one, and kept the version of the format
// (valkey-io/valkey#3601, redis/redis#15151). At a border their length backwards lacks the zero that it
// begins with here.
func Adopt(p []byte) ([]byte, error) {
	err := Valid(p, true)
	if err == nil || Valid(p, false) != nil {
		return p, err
	}
	var out []byte
	at, copied := headerSize, 0
	for at < len(p)-1 {
		size, ok := soundSize(p[at : len(p)-1])
		if !ok {
			break
		}
		at += size
		n := backSize(size)
		if size == 1<<(7*(n-1))-1 && p[at] == 127 {
			out = append(append(out, p[copied:at]...), 0, 127|128)
			copied, n = at+1, n-1
		}
		at += n
	}
	if out == nil {
		return p, err
	}
	out = append(out, p[copied:]...)
	binary.LittleEndian.PutUint32(out, uint32(len(out)))
	return out, Valid(out, true)
}
