package command

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
)

func TestBitsAreFoundManyAtATime(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	for i := range 3000 {
		b := make([]byte, random.IntN([...]int{60, 60, 60, 3 * bitsPart}[i%4]))
		bit := byte(random.IntN(2))
		for i := range b {
			b[i] = -(1 - bit) // none of the bits that are looked for
		}
		for range random.IntN(3) {
			if len(b) > 0 {
				b[random.IntN(len(b))] ^= 1 << random.IntN(8)
			}
		}
		from := random.Int64N(int64(len(b))*8 + 1)
		to := from + random.Int64N(int64(len(b))*8-from+1)
		want := int64(-1)
		for i := from; i < to; i++ {
			if b[i>>3]>>(7-i&7)&1 == bit {
				want = i
				break
			}
		}
		if got := findBit(b, from, to, bit); got != want {
			t.Fatalf("bit %d of %x in [%d, %d): %d; want %d", bit, b, from, to, got, want)
		}
	}
}

// bitAt combines the bytes at one place of all sources, as the operations of BITOP are defined.
var bitAt = map[string]func(sources []byte) byte{
	"AND": func(s []byte) byte { return fold(s, func(a, b byte) byte { return a & b }) },
	"OR":  func(s []byte) byte { return fold(s, or) },
	"XOR": func(s []byte) byte { return fold(s, func(a, b byte) byte { return a ^ b }) },
	"NOT": func(s []byte) byte { return ^s[0] },

	"DIFF":  func(s []byte) byte { return s[0] &^ fold(s[1:], or) },
	"DIFF1": func(s []byte) byte { return fold(s[1:], or) &^ s[0] },
	"ANDOR": func(s []byte) byte { return s[0] & fold(s[1:], or) },
	"ONE": func(s []byte) (one byte) {
		for bit := byte(1); bit != 0; bit <<= 1 {
			times := 0
			for _, b := range s {
				if b&bit != 0 {
					times++
				}
			}
			if times == 1 {
				one |= bit
			}
		}
		return one
	},
}

func or(a, b byte) byte { return a | b }

func fold(s []byte, combine func(a, b byte) byte) byte {
	result := s[0]
	for _, b := range s[1:] {
		result = combine(result, b)
	}
	return result
}

func TestBitopCombinesStringsOfAllLengths(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	lengths := []int{40, 40, 1000, 20_000} // up to; a result that long is put together in the keyspace
	s := newSubject(t)
	keys := []string{"a", "b", "c", "d"}
	values := map[string][]byte{}
	for range 40 {
		changed := keys[random.IntN(len(keys))]
		value := make([]byte, 1+random.IntN(lengths[random.IntN(len(lengths))]))
		for i := range value {
			value[i] = byte(random.Uint32())
		}
		s.do([]byte("SET"), []byte(changed), value)
		values[changed] = value
		for _, op := range slices.Sorted(maps.Keys(bitAt)) {
			target := append([]string{"result"}, keys...)[random.IntN(1+len(keys))] // often a source, too
			sources := append([]string(nil), keys...)
			random.Shuffle(len(sources), func(i, j int) { sources[i], sources[j] = sources[j], sources[i] })
			if sources = sources[:2+random.IntN(3)]; op == "NOT" {
				sources = sources[:1]
			}
			length := 0
			for _, key := range sources {
				length = max(length, len(values[key]))
			}
			want, column := make([]byte, length), make([]byte, len(sources))
			for i := range want {
				for j, key := range sources {
					if column[j] = 0; i < len(values[key]) {
						column[j] = values[key][i]
					}
				}
				want[i] = bitAt[op](column)
			}
			args := [][]byte{[]byte("BITOP"), []byte(op), []byte(target)}
			for _, key := range sources {
				args = append(args, []byte(key))
			}
			s.do(args...)
			got := s.do([]byte("GET"), []byte(target))
			reply := fmt.Appendf(nil, "$%d\r\n%s\r\n", length, want)
			if length == 0 {
				reply = []byte("$-1\r\n")
			}
			if !bytes.Equal(got, reply) {
				t.Fatalf("%s of up to %d bytes differs", spellArgs(args), length)
			}
			values[target] = want
		}
	}
	if drafts := s.env.Keyspace.MemoryStats().Drafts; drafts != 0 {
		t.Errorf("%d bytes of strings that were never stored are left", drafts)
	}
}

func TestFieldsAreReadAndFlippedAsBitByBit(t *testing.T) {
	text := []byte("\xf3some\x80 bits\xff\x01")
	const mask = 0x9e3779b97f4a7c15
	for width := int64(1); width <= 64; width++ {
		for offset := range int64(8*len(text) + 9) {
			want, field := append(bytes.Clone(text), make([]byte, 10)...), int64(0)
			for i := range width {
				at, shift := (offset+i)/8, 7-(offset+i)%8
				field = field<<1 | int64(want[at]>>shift&1)
				want[at] ^= byte(uint64(mask)>>(width-1-i)&1) << shift
			}
			op, got := bitOp{width: width, offset: offset}, bytes.Clone(text)
			if op.load(got) != field {
				t.Fatalf("%+v reads %x, want %x", op, op.load(got), field)
			}
			if offset+width > int64(8*len(text)) {
				continue
			}
			if op.flip(got, mask); !bytes.HasPrefix(want, got) {
				t.Fatalf("%+v leaves %x, want %x", op, got, want)
			}
		}
	}
}

func TestBitopNeedsNoMemoryBesideItsResult(t *testing.T) {
	const length = 1 << 20
	s := newSubject(t)
	s.env.Effects = nil
	s.do([]byte("MSET"), []byte("a"), bytes.Repeat([]byte{3}, length), []byte("b"), bytes.Repeat([]byte{6}, length))
	for _, op := range []string{"AND", "OR", "XOR", "DIFF", "DIFF1", "ANDOR", "ONE"} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		s.do(words(t, "BITOP "+op+" result a b")...)
		runtime.ReadMemStats(&after)
		if n := after.TotalAlloc - before.TotalAlloc; n > length/2 {
			t.Errorf("%s takes %d bytes of the heap", op, n)
		}
	}
}
