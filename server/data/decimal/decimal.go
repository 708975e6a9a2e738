// Package decimal reads and spells everyday numbers, such as prices and coordinates, with the
// results of strconv and math/big in a fraction of their time. A function that cannot be exact for
// some number says so, and leaves that number to them. The package has no state.
package decimal

import (
	"math"
	"strconv"
)

// maxDigits is how many digits are read on either side of the point. The sum of two such numbers
// fits 63 bits.
const maxDigits = 18

// exactDigits is how many digits any number may have and still come back from a float64 as it was.
const exactDigits = 15

var tens = [maxDigits + 1]uint64{
	1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18,
}

// A numeral is the number whole + fraction/10^places, with a sign.
type numeral struct {
	whole, fraction uint64
	places          int
	negative        bool
}

// scan reads digits, perhaps behind a minus, and perhaps with a point behind one of them.
func scan(b []byte) (n numeral, ok bool) {
	if len(b) > 0 && b[0] == '-' {
		n.negative, b = true, b[1:]
	}
	var end int
	if n.whole, end = leadingDigits(b); end == 0 || end > maxDigits {
		return n, false
	}
	if end < len(b) && b[end] == '.' {
		n.fraction, n.places = leadingDigits(b[end+1:])
		end += 1 + n.places
	}
	return n, end == len(b) && n.places <= maxDigits
}

func leadingDigits(b []byte) (value uint64, n int) {
	for ; n < len(b) && b[n]-'0' <= 9; n++ {
		value = value*10 + uint64(b[n]-'0')
	}
	return value, n
}

// append spells the numeral with all of its places, of which there is at least one.
func (n numeral) append(dst []byte) []byte {
	if n.negative {
		dst = append(dst, '-')
	}
	dst = strconv.AppendUint(dst, n.whole, 10)
	// A 1 in front keeps the zeros, and makes room for the point: 1037 becomes .037.
	point := len(dst)
	dst = strconv.AppendUint(dst, tens[n.places]+n.fraction, 10)
	dst[point] = '.'
	return dst
}

// trim drops zeros at the end of a number that has a point, and the point if nothing follows it.
func trim(text []byte) []byte {
	end := len(text)
	for text[end-1] == '0' {
		end--
	}
	if text[end-1] == '.' {
		end--
	}
	return text[:end]
}

// ParseShort is strconv.ParseFloat for a number without an exponent, in up to 15 bytes.
func ParseShort(b []byte) (v float64, ok bool) {
	if len(b) > exactDigits {
		return 0, false
	}
	n, ok := scan(b)
	if !ok {
		return 0, false
	}
	// Both are exact, so that only the division rounds.
	v = float64(int64(n.whole*tens[n.places]+n.fraction)) / float64(int64(tens[n.places]))
	if n.negative {
		v = -v
	}
	return v, true
}

// AppendShort is strconv.AppendFloat(dst, v, 'f', -1, 64) for a number of up to 11 digits before
// the point and 4 behind it. For others it returns dst as it was.
func AppendShort(dst []byte, v float64) (_ []byte, ok bool) {
	const places, scale = 4, 1e4
	// No two numbers of exactDigits read as the same float64: if this one reads as v, there is no
	// shorter one that does.
	size := math.Abs(v)
	units := math.RoundToEven(size * scale)
	if units >= 1e15 || units/scale != size {
		return dst, false
	}
	n := uint64(int64(units))
	return trim(numeral{n / scale, n % scale, places, math.Signbit(v)}.append(dst)), true
}

// AppendPlaces is strconv.AppendFloat(dst, v, 'f', places, 64), for 1 to 18 places.
func AppendPlaces(dst []byte, v float64, places int) []byte {
	// From 2^-12 on, the last of 53 bits is at most 64 behind the point.
	if size := math.Abs(v); size >= 0x1p-12 && size < 0x1p63 {
		whole := math.Floor(size)
		x := fixed{whole: uint64(whole), high: uint64((size - whole) * 0x1p64)}
		return x.numeral(places, v < 0).append(dst)
	}
	return strconv.AppendFloat(dst, v, 'f', places, 64)
}
