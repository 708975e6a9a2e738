// Package values makes values like those of applications. One repeated letter would flatter whatever compresses.
package values

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
)

// Maker returns the next value.
type Maker func(*rand.Rand) string

// Kinds are the makers by name.
var Kinds = map[string]Maker{"json": JSON, "session": Session, "random": Random}

// word draws from 4,096 made-up words, of which a few are frequent.
func word(r *rand.Rand) string {
	n := uint64(r.IntN(1 << (4 + r.IntN(9))))
	letters := rand.NewPCG(n, 0)
	w := make([]byte, 3+n%7)
	for i := range w {
		w[i] = 'a' + byte(letters.Uint64()%26)
	}
	return string(w)
}

// JSON is an order with a few items, of about 720 bytes.
func JSON(r *rand.Rand) string {
	b := fmt.Appendf(nil, `{"id":"%016x%016x","createdAt":%d,"customer":{"id":%d,"name":"%s %s","email":"%s@%s.example"},"address":{"street":"%s %d","city":"%s","zip":"%05d"},"items":[`,
		r.Uint64(), r.Uint64(), 1_800_000_000+r.IntN(1e6), r.IntN(1e7), word(r), word(r), word(r), word(r), word(r), r.IntN(200), word(r), r.IntN(1e5))
	for range 2 + r.IntN(6) {
		b = fmt.Appendf(b, `{"sku":"%08d","title":"%s %s %s %s","quantity":%d,"price":{"amount":%d,"currency":"EUR"}},`,
			r.IntN(1e8), word(r), word(r), word(r), word(r), 1+r.IntN(4), r.IntN(1e5))
	}
	return string(b[:len(b)-1]) + "]}"
}

// Session is a login with its tokens, of about 160 bytes.
func Session(r *rand.Rand) string {
	return fmt.Sprintf(`{"user":%d,"name":"%s","csrf":"%016x%016x","refresh":"%016x%016x","expires":%d,"roles":["%s"]}`,
		r.IntN(1e7), word(r), r.Uint64(), r.Uint64(), r.Uint64(), r.Uint64(), 1_800_000_000+r.IntN(1e6), word(r))
}

// Random is 800 bytes that are encrypted or compressed already.
func Random(r *rand.Rand) string { return Bytes(800, 800)(r) }

// Bytes makes random values of least to most bytes.
func Bytes(least, most int) Maker {
	return func(r *rand.Rand) string {
		size := least + r.IntN(most-least+1)
		b := make([]byte, 0, size+8)
		for len(b) < size {
			b = binary.LittleEndian.AppendUint64(b, r.Uint64())
		}
		return string(b[:size])
	}
}

// Repeated makes one value of many, with at least so many bytes.
func Repeated(part Maker, least int) Maker {
	return func(r *rand.Rand) string {
		var value []byte
		for len(value) < least {
			value = append(value, part(r)...)
		}
		return string(value)
	}
}
