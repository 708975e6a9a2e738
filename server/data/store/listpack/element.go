package listpack

import (
	"encoding/binary"
	"math"
	"math/bits"
	"strconv"
)

// Element is a string or an integer in the encoding of a listpack, so that a caller that
// first looks for it and then inserts it encodes it only once.
//
// With one more field the compiler would not keep it in registers.
type Element struct {
	text []byte // nil: it is an integer
	n    int64
}

func (e Element) isInt() bool { return e.text == nil }

// Encode makes an element of p, which it refers to. What looks like an integer
// of 64 bits, without a plus sign or leading zeroes, becomes one.
func Encode(p []byte) Element {
	if len(p) == 0 {
		return Element{text: []byte{}}
	}
	if p[0] <= '9' { // spares most words the call
		if n, ok := ParseInt(p); ok {
			return EncodeInt(n)
		}
	}
	return Element{text: p}
}

// EncodeInt makes an element of an integer.
func EncodeInt(n int64) Element { return Element{n: n} }

// Size is the number of bytes that the element takes in a listpack.
func (e Element) Size() int {
	size := e.dataSize()
	return size + backSize(size)
}

func (e Element) dataSize() int {
	if !e.isInt() {
		switch n := len(e.text); {
		case n < 1<<6:
			return 1 + n
		case n < 1<<12:
			return 2 + n
		default:
			return 5 + n
		}
	}
	switch n := e.n; {
	case n >= 0 && n <= 127:
		return 1
	case n >= -4096 && n <= 4095:
		return 2
	case n == int64(int16(n)):
		return 3
	case n >= -1<<23 && n < 1<<23:
		return 4
	case n == int64(int32(n)):
		return 5
	}
	return 9
}

// MaxOverhead is how much longer than its text a string can be in a listpack, and
// as long as any integer, in bytes.
const MaxOverhead = 10

// Put writes the element to dst, which has room for Size bytes, and returns how
// many these were.
func (e Element) Put(dst []byte) (size int) {
	if n := len(e.text); n > 0 && n < 1<<6 { // most elements
		dst[0], dst[n+1] = str6|byte(n), byte(n+1)
		return copy(dst[1:], e.text) + 2
	}
	size = e.putData(dst)
	putBack(dst[size:], size)
	return size + backSize(size)
}

// putData writes the element without the length at its end.
func (e Element) putData(dst []byte) int {
	size := e.dataSize()
	if e.isInt() {
		e.putInt(dst, size)
	} else {
		switch n := len(e.text); {
		case n < 1<<6:
			dst[0] = str6 | byte(n)
		case n < 1<<12:
			dst[0], dst[1] = str12|byte(n>>8), byte(n)
		default:
			dst[0] = str32
			binary.LittleEndian.PutUint32(dst[1:], uint32(n))
		}
		copy(dst[size-len(e.text):], e.text)
	}
	return size
}

func (e Element) putInt(dst []byte, size int) {
	u := uint64(e.n)
	switch size {
	case 1:
		dst[0] = byte(u)
		return
	case 2:
		dst[0], dst[1] = int13|byte(u>>8)&0x1F, byte(u)
		return
	case 3:
		dst[0] = int16_
	case 4:
		dst[0] = int24
	case 5:
		dst[0] = int32_
	default:
		dst[0] = int64_
	}
	for i := 1; i < size; i++ {
		dst[i] = byte(u)
		u >>= 8
	}
}

// Fill makes dst, which has the right length, a listpack of elements.
func Fill(dst []byte, elements []Element) {
	at := headerSize
	for _, e := range elements {
		at += e.Put(dst[at:])
	}
	dst[at] = end
	SetHeader(dst, len(dst), len(elements))
}

// Find is Find for an element.
func (e Element) Find(lp []byte, from, skip int) int {
	at := from
	if at == 0 {
		at = headerSize
	}
	if len(e.text) > 0 {
		return findText(lp, at, skip, e.text)
	}
	for left := 0; ; left-- {
		c := lp[at]
		if c == end {
			return 0
		}
		size, head := 0, 0
		if c < str6 {
			size, head = 1, 1
		} else if c < int13 {
			size, head = 1+int(c&0x3F), 1
		} else {
			size, head = encoded(lp, at)
		}
		if left == 0 {
			if e.is(lp, at, size, head) {
				return at
			}
			left = skip + 1
		}
		at += size + backSize(size)
	}
}

// findText is Find for a string that is neither empty nor a number, as most names are. It looks at the
// last two bytes first, because the names in one collection often begin alike.
func findText(lp []byte, at, skip int, text []byte) int {
	last := uint16(text[0])<<8 | str6 | 1 // a single byte follows its encoding
	if len(text) > 1 {
		last = binary.LittleEndian.Uint16(text[len(text)-2:])
	}
	for {
		if at = passOthers(lp, at, skip, last); lp[at] == end {
			return 0
		}
		size, head := encoded(lp, at)
		if lp[at+size-1] == text[len(text)-1] && (Element{text: text}).is(lp, at, size, head) {
			return at
		}
		if skip == 0 {
			at += size + backSize(size)
		} else if at = Skip(lp, at, skip+1); at == 0 {
			return 0
		}
	}
}

// passOthers passes short strings that do not end in two bytes, each with the skip elements behind it. It
// stops at whatever needs a closer look. It calls nothing, so that its variables stay in registers.
func passOthers(lp []byte, at, skip int, last uint16) int {
	const toSize = 2 - str6 // from the first byte of a short string: "abc" begins with 0x83 and takes 5
	for {
		c := int(lp[at])
		next := at + c + toSize
		if c&int13 != str6 || uint16(lp[next-3])|uint16(lp[next-2])<<8 == last {
			return at
		}
		for range skip {
			if c = int(lp[next]); c&int13 == str6 {
				next += c + toSize
			} else if size := knownSizes[c]; size != 0 {
				next += int(size)
			} else {
				return at
			}
		}
		at = next
	}
}

// is compares with the element at a position. A number may be stored as a string, though
// no known server does that.
func (e Element) is(lp []byte, at, size, head int) bool {
	if c := lp[at]; c >= str6 && c < int13 || c >= str12 && c <= str32 {
		if e.isInt() {
			n, ok := ParseInt(lp[at+head : at+size])
			return ok && n == e.n
		}
		return string(lp[at+head:at+size]) == string(e.text)
	}
	if !e.isInt() {
		return false
	}
	n, _ := Int(lp, at)
	return n == e.n
}

// EncodedSize is the number of bytes that p takes in a listpack.
func EncodedSize(p []byte) int { return Encode(p).Size() }

// ParseInt reads p if it is exactly what an integer would be formatted to: no plus
// sign, no leading zeroes, no minus zero.
func ParseInt(p []byte) (n int64, ok bool) {
	if len(p) == 0 || len(p) > 20 {
		return 0, false
	}
	digits := p
	negative := p[0] == '-'
	if negative {
		digits = p[1:]
	}
	if len(digits) == 0 || len(digits) > 19 || digits[0] == '0' && len(p) > 1 {
		return 0, false
	}
	var u uint64 // 19 digits do not overflow it
	for _, c := range digits {
		if c < '0' || c > '9' {
			return 0, false
		}
		u = u*10 + uint64(c-'0')
	}
	switch {
	case negative && u <= 1<<63:
		return -int64(u), true
	case !negative && u <= math.MaxInt64:
		return int64(u), true
	}
	return 0, false
}

// Spell writes a number in decimal to the beginning of scratch, which is grown if it is too short. It may
// overwrite all of scratch's capacity.
func Spell(scratch []byte, n int64) []byte {
	if n <= 0 || n >= 1e8 || cap(scratch) < 8 {
		return strconv.AppendInt(scratch[:0], n, 10)
	}
	// One word holds all parts of the number, the first lowest, and each step divides them all at once:
	// 12345678 becomes 1234 and 5678, then 12, 34, 56 and 78, then single digits.
	fours := uint64(n)/1e4 | uint64(n)%1e4<<32
	high := fours * 10486 >> 20 & 0x0000007f_0000007f // 10486 / 2^20 is close enough to 1/100
	twos := high | (fours-100*high)<<16
	high = twos * 103 >> 10 & 0x000f_000f_000f_000f // and 103 / 2^10 to 1/10
	digits := high | (twos-10*high)<<8
	zeros := bits.TrailingZeros64(digits) / 8
	binary.LittleEndian.PutUint64(scratch[:8], (digits|0x30303030_30303030)>>(8*zeros))
	return scratch[:8-zeros]
}
