package decimal

import "math/bits"

// fixed is a binary number with 64 bits before the point and 128 behind it, in two's complement.
type fixed struct{ whole, high, low uint64 }

// Plain reports whether b is a number without a plus or an exponent, of 1 to 18 digits before the
// point and up to 18 behind it.
func Plain(b []byte) bool {
	_, ok := scan(b)
	return ok
}

// AppendExtendedSum adds two numbers as a floating point unit with a mantissa of 64 bits does, and
// spells the sum rounded to 1 to 18 places, without zeros at its end, and never as -0. It takes
// numbers that are Plain.
func AppendExtendedSum(dst, a, b []byte, places int) (_ []byte, ok bool) {
	x, okX := scan(a)
	y, okY := scan(b)
	if !okX || !okY {
		return dst, false
	}
	sum := x.extended().plus(y.extended())
	negative := int64(sum.whole) < 0
	if negative {
		sum = sum.negated()
	}
	n := sum.rounded().numeral(places, negative)
	if n.whole == 0 && n.fraction == 0 {
		return append(dst, '0'), true
	}
	return trim(n.append(dst)), true
}

// extended is the nearest number with a mantissa of 64 bits.
func (n numeral) extended() fixed {
	high, rest := bits.Div64(n.fraction, 0, tens[n.places])
	low, rest := bits.Div64(rest, 0, tens[n.places])
	// 10^-18 is more than 2^-60, so at least the last five bits are rounded away. The very last
	// one can stand for all that would follow.
	x := fixed{n.whole, high, low | min(rest, 1)}.rounded()
	if n.negative {
		return x.negated()
	}
	return x
}

func (x fixed) plus(y fixed) fixed {
	low, carry := bits.Add64(x.low, y.low, 0)
	high, carry := bits.Add64(x.high, y.high, carry)
	return fixed{x.whole + y.whole + carry, high, low}
}

func (x fixed) negated() fixed { return fixed{^x.whole, ^x.high, ^x.low}.plus(fixed{low: 1}) }

// rounded is the nearest number with 64 significant bits, the even one of two. x is not negative.
func (x fixed) rounded() fixed {
	// Just under half of the last bit that stays is added, or exactly half if that bit is set.
	switch {
	case x.whole != 0:
		drop := uint(bits.Len64(x.whole))
		x = x.plus(fixed{0, 1<<(drop-1) - 1, 1<<64 - 1}).plus(fixed{low: x.high >> drop & 1})
		x.high, x.low = x.high>>drop<<drop, 0
	case x.high != 0:
		drop := uint(bits.Len64(x.high))
		odd := (x.high<<(64-drop) | x.low>>drop) & 1
		x = x.plus(fixed{low: 1<<(drop-1) - 1 + odd})
		x.low = x.low >> drop << drop
	}
	return x
}

// numeral is the nearest one with so many places, the even one of two. x is not negative.
func (x fixed) numeral(places int, negative bool) numeral {
	var upper, lower fixed
	upper.whole, upper.high = bits.Mul64(x.high, tens[places])
	lower.high, lower.low = bits.Mul64(x.low, tens[places])
	scaled := upper.plus(lower)
	fraction := scaled.plus(fixed{0, 1<<63 - 1, 1<<64 - 1}).plus(fixed{low: scaled.whole & 1}).whole
	if fraction == tens[places] {
		return numeral{x.whole + 1, 0, places, negative}
	}
	return numeral{x.whole, fraction, places, negative}
}
