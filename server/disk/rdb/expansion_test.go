package rdb

import (
	"bytes"
	"encoding/hex"
	"errors"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"github.com/lockstep-db/lockstep/test/rig/costcheck"
)

// lzfRun is a compressed string of 1 + 264 × copies equal bytes.
func lzfRun(copies int) string {
	packed := "\x00x" + strings.Repeat("\xe0\xff\x00", copies)
	return "\xc3" + longLen(uint64(len(packed))) + longLen(uint64(1+264*copies)) + packed
}

// denseBitmap has all bits of size bytes set, as runs.
func denseBitmap(size uint64) string {
	bitmap := roaring64.New()
	bitmap.AddRange(0, 8*size)
	bitmap.RunOptimize()
	encoded, err := bitmap.ToBytes()
	if err != nil {
		panic(err)
	}
	return longLen(size) + longLen(uint64(len(encoded))) + string(encoded)
}

func TestARefusedPayloadIsNotExpanded(t *testing.T) {
	const limit = 32 << 20
	oneBit, _ := hex.DecodeString("2180200000001e0100000000000000000000003a30000001000000000000001000000000001100677ecb4efcfa754d")
	large, megabyte := lzfRun(130_000), lzfRun(4000)
	for name, tc := range map[string]struct {
		payload []byte
		damaged bool
	}{
		"a bitmap with one bit":          {oneBit, false},
		"a dense bitmap":                 {payloadOf(17, "\x21"+denseBitmap(limit+1)), false},
		"a string":                       {payloadOf(11, "\x00"+large), false},
		"a listpack":                     {payloadOf(11, "\x10"+large), false},
		"many elements":                  {payloadOf(11, "\x01\x28"+strings.Repeat(megabyte, 40)), false},
		"many nodes":                     {payloadOf(11, "\x12\x28"+strings.Repeat("\x01"+megabyte, 40)), false},
		"many names of a template":       {payloadOf(15, "\x1f\x01\x28"+strings.Repeat(megabyte, 40)), false},
		"a bitmap with bytes behind it":  {payloadOf(17, "\x21"+bitmapOf(limit, 1)+"?"), true},
		"a string that copies too early": {payloadOf(11, "\x00"+strings.Replace(lzfRun(100_000), "\xe0\xff\x00", "\xe0\xff\x01", 1)), true},
		"a string with a false size":     {payloadOf(11, "\x00"+strings.Replace(lzfRun(100_000), "\xe0\xff\x00", "\xe0\xfe\x00", 1)), true},
	} {
		t.Run(name, func(t *testing.T) {
			var err error
			costcheck.Proportional(t, len(tc.payload), func() { _, err = ParseDumpWithin(tc.payload, limit) })
			var damage *FormatError
			if errors.As(err, &damage) != tc.damaged || errors.Is(err, ErrExpansion) == tc.damaged {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestAPayloadMayExpandToExactlyTheLimit(t *testing.T) {
	const element = 1 + 264*4000
	for size, payload := range map[int64][]byte{
		element:     payloadOf(11, "\x00"+lzfRun(4000)),
		3 * element: payloadOf(11, "\x01\x03"+strings.Repeat(lzfRun(4000), 3)),
		1 << 20:     payloadOf(17, "\x21"+bitmapOf(1<<20, 1)),
	} {
		if v, err := ParseDumpWithin(payload, size); err != nil || int64(len(v.Data)) < size {
			t.Errorf("within %d bytes: got %d bytes, %v", size, len(v.Data), err)
		}
		if _, err := ParseDumpWithin(payload, size-1); !errors.Is(err, ErrExpansion) {
			t.Errorf("within %d bytes: %v", size-1, err)
		}
	}
}

// Bit by bit, this took 200 times as long as a plain string of that size.
func TestADenseBitmapCostsAboutAsMuchAsItsString(t *testing.T) {
	const size, timesAsLong = 16 << 20, 20
	want := bytes.Repeat([]byte{0xff}, size)
	parse := func(payload []byte) func() {
		return func() {
			if v, err := ParseDump(payload); err != nil || !bytes.Equal(v.Data, want) {
				t.Fatalf("got %d other bytes, %v", len(v.Data), err)
			}
		}
	}
	_, plain := costcheck.Measure(t, parse(payloadOf(11, "\x00"+longLen(size)+string(want))))
	_, dense := costcheck.Measure(t, parse(payloadOf(17, "\x21"+denseBitmap(size))))
	if dense > timesAsLong*plain {
		t.Errorf("the bitmap took %v of CPU time, and the string %v", dense, plain)
	}
}

// readVerified reads a file as a load does, and returns how many bytes of keys and values it was given.
func readVerified(file []byte) (given int, err error) {
	r := NewReader(bytes.NewReader(file))
	r.CutLongStrings()
	r.VerifyBeforeExpanding(bytes.NewReader(file), int64(len(file)))
	for {
		rec, err := r.Next()
		if err != nil || rec.Kind == KindEnd {
			return given, err
		}
		given += len(rec.Key) + len(rec.Value.Data)
	}
}

func TestADamagedFileIsRefusedBeforeItExpands(t *testing.T) {
	const expandsTo = 40 << 20 // at least
	plain := func(file []byte) []byte { return file }
	longKey := []string{"\x00" + longLen(expandsTo) + strings.Repeat("k", expandsTo) + "\x01v"}
	for name, tc := range map[string]struct {
		entries []string
		wrap    func([]byte) []byte
	}{
		"bitmaps":   {[]string{strings.Repeat("\x21\x01k"+bitmapOf(MaxString, 1), 20)}, plain},
		"LZF":       {[]string{strings.Repeat("\x00\x01k"+lzfRun(4000), 40)}, plain},
		"templates": {[]string{"\xf2\x07\x01" + lzfRun(400), strings.Repeat("\x20\x01k\x07\x01v", 4000)}, plain},
		"LZ4":       {longKey, func(file []byte) []byte { return compressedFile(codecLZ4, false, file) }},
		"zstd":      {longKey, func(file []byte) []byte { return compressedFile(codecZstd, true, file) }},
	} {
		t.Run(name, func(t *testing.T) {
			intact := fileOf("REDIS0017", tc.entries...)
			if given, err := readVerified(tc.wrap(intact)); err != nil || given < expandsTo {
				t.Fatalf("the intact file gives %d bytes, %v", given, err)
			}
			wrongSum := bytes.Clone(intact)
			wrongSum[len(wrongSum)-1]++
			whole := tc.wrap(intact)
			for want, file := range map[error][]byte{ErrChecksum: tc.wrap(wrongSum), io.ErrUnexpectedEOF: whole[:len(whole)-12]} {
				var given int
				var err error
				unverified := max(unverifiedRatio*len(file), unverifiedBytes)
				costcheck.Proportional(t, unverified, func() { given, err = readVerified(file) })
				if !errors.Is(err, want) || given > unverified {
					t.Errorf("after %d bytes: %v, want %v", given, err, want)
				}
			}
		})
	}
}

func TestMeasuringLZFAgreesWithExpandingIt(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	var c compressor
	data := []byte(strings.Repeat("abcabcabd, and some other words; ", 20))
	sound, _ := c.append(nil, data, len(data))
	for range 5000 {
		packed := bytes.Clone(sound)[:len(sound)-random.IntN(2)]
		packed[random.IntN(len(packed))] = byte(random.IntN(256))
		if _, want := appendLZF(nil, packed, len(data)); lzfStandsFor(packed, int64(len(data))) != want {
			t.Fatalf("%q expands: %v", packed, want)
		}
	}
}

// FuzzVerify: to look ahead changes when a file is refused, but not whether.
func FuzzVerify(f *testing.F) {
	for _, seed := range newestSeeds() {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		r := NewReader(bytes.NewReader(file))
		r.CutLongStrings()
		r.LimitExpansion(fuzzLimit)
		var want error
		for want == nil {
			_, want = r.Next()
		}
		if errors.Is(want, ErrExpansion) {
			return
		}
		var got error
		costcheck.Proportional(t, justified(file), func() { got = verify(bytes.NewReader(file), int64(len(file)), false) })
		isIntact := errors.Is(want, io.EOF) && !errors.As(want, new(*FormatError))
		if (got == nil) != isIntact {
			t.Errorf("verifying gives %v, and reading %v", got, want)
		}
	})
}

// fuzzLimit is the limit of expansion in the fuzz targets.
const fuzzLimit = 1 << 20

// justified is the size that the cost of reading data within fuzzLimit must be in proportion to.
func justified(data []byte) int {
	if bytes.HasPrefix(data, []byte(envelopeMagic)) {
		return len(data) + fuzzLimit + maxZstdWindow/4 // the buffers of the decoders, whose size the frame chooses
	}
	return len(data) + fuzzLimit
}
