package store

import (
	"github.com/lockstep-db/lockstep/server/data/store/intset"
	"github.com/lockstep-db/lockstep/server/data/store/listpack"
)

// fewDraws is up to how many draws from a listpack need no list of its positions. Listing them walks all of
// it, and a draw without the list a quarter on average.
const fewDraws = 4

// Sampler returns Random for a caller that is going to draw n times. What it returns is valid until
// the next draw.
func (v HashView) Sampler(n int64) func(r uint64) (field, value []byte) {
	if v.large != nil || n <= fewDraws {
		return v.Random
	}
	positions := make([]uint32, 0, listpack.Len(v.packed)/v.step)
	for at := listpack.First(v.packed); at != 0; at = listpack.Skip(v.packed, at, v.step) {
		if v.now == 0 || !v.hides(v.timeBehind(at)) {
			positions = append(positions, uint32(at))
		}
	}
	var digits [2][]byte
	return func(r uint64) (field, value []byte) {
		field, at := element(v.packed, int(positions[below(r, len(positions))]), &digits[0])
		value, _ = element(v.packed, at, &digits[1])
		return field, value
	}
}

// Sampler is HashView.Sampler for a set.
func (v SetView) Sampler(n int64) func(r uint64) (member []byte) {
	if v.large != nil || n <= fewDraws {
		return v.Random
	}
	var digits []byte
	if v.encoding == EncodingIntset {
		return func(r uint64) []byte {
			digits = appendInt(digits, intset.Get(v.packed, below(r, intset.Len(v.packed))))
			return digits
		}
	}
	positions := make([]uint32, 0, v.Len())
	for at := listpack.First(v.packed); at != 0; at = listpack.Skip(v.packed, at, 1) {
		positions = append(positions, uint32(at))
	}
	return func(r uint64) []byte {
		member, _ := element(v.packed, int(positions[below(r, len(positions))]), &digits)
		return member
	}
}
