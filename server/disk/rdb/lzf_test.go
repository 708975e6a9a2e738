package rdb

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/rand/v2"
	"testing"
)

// expandPlainly reads the format byte by byte.
func expandPlainly(src []byte) (out []byte, ok bool) {
	read := 0
	next := func() int {
		if read++; read > len(src) {
			return 0
		}
		return int(src[read-1])
	}
	for read < len(src) {
		control := next()
		if control < 32 {
			for range control + 1 {
				out = append(out, byte(next()))
			}
			continue
		}
		n := control >> 5
		if n == 7 {
			n += next()
		}
		distance := control&31<<8 + next() + 1
		if distance > len(out) {
			return nil, false
		}
		for range n + 2 {
			out = append(out, out[len(out)-distance])
		}
	}
	return out, read == len(src)
}

// patchwork is n bytes, of which some are random and some repeat earlier ones.
func patchwork(rng *rand.Rand, n int) (p []byte) {
	for len(p) < n {
		distance, fresh := 1+rng.IntN(1<<rng.IntN(15)), rng.IntN(3) == 0
		for range 1 + rng.IntN(1<<rng.IntN(10)) {
			if fresh || distance > len(p) {
				p = append(p, byte(rng.Uint32()))
			} else {
				p = append(p, p[len(p)-distance])
			}
		}
	}
	return p[:n:n]
}

func TestCompressedStringsReadTheSameByteByByteEvenIfDamaged(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	c := compressor{base: math.MaxUint32 - 1<<20} // starts over on the way
	for range 3000 {
		data := patchwork(rng, 1+rng.IntN(2<<rng.IntN(15)))
		packed, _ := c.append(nil, data, math.MaxInt)
		if back, ok := expandPlainly(packed); !ok || !bytes.Equal(back, data) {
			t.Fatalf("%x became %x", data, packed)
		}
		for _, src := range [][]byte{packed, packed[:len(packed)-1], packed[1:], append(packed, 0xe0, 0)} {
			want, sound := expandPlainly(src)
			for _, n := range []int{len(want), len(data), len(data) - 1} {
				got, ok := appendLZF([]byte("x"), src, n)
				if ok != (sound && n == len(want)) || ok && string(got) != "x"+string(want) {
					t.Fatalf("%x as %d bytes is %x, %v", src, n, got, ok)
				}
			}
		}
	}
}

// Redis compresses strings of any length, and one may be all the data that a server has room for.
func TestALongCompressedStringComesInParts(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	var c compressor
	for range 100 {
		data, part := patchwork(rng, 1+rng.IntN(2<<rng.IntN(20))), 1<<rng.IntN(19)
		packed, _ := c.append(nil, data, math.MaxInt)
		for _, src := range [][]byte{packed, packed[:len(packed)-1], packed[1:], append(packed, 0xe0, 0), append(packed, 0, 0)} {
			want, sound := expandPlainly(src)
			for _, n := range []int{len(want), len(data) + 1, len(data) - 1} {
				file := append([]byte("REDIS0004"), wireString, 1, 'k', lenSpec|specLZF)
				file = binary.BigEndian.AppendUint32(append(file, len32), uint32(len(src)))
				file = binary.BigEndian.AppendUint32(append(file, len32), uint32(n))
				r := NewReader(bytes.NewReader(append(append(file, src...), opEOF)))
				r.CutLongStrings()
				r.partBytes = part
				var got []byte
				rec, err := r.Next()
				for ; err == nil && rec.Kind != KindEnd; rec, err = r.Next() {
					got = append(got, rec.Value.Data...)
					if len(rec.Value.Data) >= part+lzfMaxCopy || len(got) > n || rec.Value.More != (len(got) < n) {
						t.Fatalf("a part has %d bytes, want about %d; %d of %d have come", len(rec.Value.Data), part, len(got), n)
					}
				}
				if (err == nil) != (sound && n == len(want)) || err == nil && !bytes.Equal(got, want) {
					t.Fatalf("%d bytes that stand for %d (%v) are read as %d of %d: %v", len(src), len(want), sound, len(got), n, err)
				}
			}
		}
	}
}
