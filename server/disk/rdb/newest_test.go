package rdb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/RoaringBitmap/roaring/v2/roaring64"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"

	"github.com/lockstep-db/lockstep/server/data/store/listpack"
	"github.com/lockstep-db/lockstep/test/rig/costcheck"
)

// The inputs of these tests are assembled from the layouts of Redis 8.10, Redis 8.12 and Valkey 9.2.

func fileOf(header string, parts ...string) []byte {
	b := []byte(header + strings.Join(parts, ""))
	return AppendEOF(b, Checksum(0, b))
}

func unsummed(file []byte) []byte {
	return append(slices.Clone(file[:len(file)-8]), make([]byte, 8)...)
}

func payloadOf(version uint16, body string) []byte {
	b := binary.LittleEndian.AppendUint16([]byte(body), version)
	return binary.LittleEndian.AppendUint64(b, Checksum(0, b))
}

func strs(all ...string) string {
	var enc Encoder
	for _, s := range all {
		enc.String([]byte(s))
	}
	return string(enc.Buf)
}

func packOf(elements ...string) string {
	lp := listpack.New()
	for _, element := range elements {
		lp = listpack.Append(lp, []byte(element))
	}
	return strs(string(lp))
}

func longLen(n uint64) string { return string(binary.BigEndian.AppendUint64([]byte{len64}, n)) }

func bitmapOf(size uint64, bits ...uint64) string {
	bitmap := roaring64.BitmapOf(bits...)
	bitmap.RunOptimize()
	encoded, err := bitmap.ToBytes()
	if err != nil {
		panic(err)
	}
	return longLen(size) + strs(string(encoded))
}

func compressedFile(codec byte, checksum bool, file []byte) []byte {
	out := bytes.NewBuffer([]byte{'V', 'C', 'S', 1, codec, 0, 1})
	var w io.WriteCloser
	var err error
	if codec == codecLZ4 {
		frame := lz4.NewWriter(out)
		w, err = frame, frame.Apply(lz4.ChecksumOption(checksum), lz4.BlockSizeOption(lz4.Block64Kb))
	} else {
		w, err = zstd.NewWriter(out, zstd.WithEncoderCRC(checksum), zstd.WithWindowSize(1<<16), zstd.WithEncoderConcurrency(1))
	}
	if err == nil {
		_, err = w.Write(file)
	}
	if err = errors.Join(err, w.Close()); err != nil {
		panic(err)
	}
	return out.Bytes()
}

const (
	plainKey = "\x00\x01k\x01v"
	someTime = "\x00\xd8\xc3\x2c\xbb\x03\x00\x00"
)

var personTemplate = "\xf2\x07\x02" + strs("12", "name")

var newestForms = []struct{ name, header, body, want string }{
	{"a later Redis", "REDIS0042", plainKey, "0 k=v;"},
	{"a later Valkey", "VALKEY099", plainKey, "0 k=v;"},
	{"a shared template, packed", "REDIS0015", personTemplate + "\xfe\x03\x1e\x01k" + packOf("7", "-3", ""), "3 k=hash[12:-3 name:];"},
	{"a shared template, listed", "REDIS0015", personTemplate + "\x20\x01k\x07" + strs("a", "b"), "0 k=hash[12:a name:b];"},
	{"packed names and values", "REDIS0015", "\x1d\x01k\x00" + packOf("1", "f") + packOf("9", "a", "b"), "k=hash[1:a f:b];"},
	{"listed names, packed values", "REDIS0015", "\x1d\x01k\x01\x02" + strs("1", "f") + packOf("9", "a", "b"), "k=hash[1:a f:b];"},
	{"packed names, listed values", "REDIS0015", "\x1f\x01k\x00" + packOf("1", "f") + strs("a", "b"), "k=hash[1:a f:b];"},
	{"listed names and values", "REDIS0015", "\x1f\x01k\x01\x02" + strs("1", "f", "a", "b"), "k=hash[1:a f:b];"},
	{"a bitmap with a tail of zeros", "REDIS0017", "\x21\x01k" + bitmapOf(3, 1, 7, 9), "k=A@\x00;"},
	{"an empty bitmap", "REDIS0017", "\x21\x01k" + bitmapOf(0), "k=;"},
}

func TestNewestFormsAreRead(t *testing.T) {
	for _, tc := range newestForms {
		file := fileOf(tc.header, tc.body)
		for how, data := range map[string][]byte{
			"plain": file, "lz4": compressedFile(codecLZ4, true, unsummed(file)), "zstd": compressedFile(codecZstd, true, unsummed(file)),
		} {
			got, err := describe(iotest.OneByteReader(bytes.NewReader(data)))
			if err != nil || !strings.HasSuffix(got, tc.want+"end") {
				t.Errorf("%s, %s: %q, %v; want %q", tc.name, how, got, err, tc.want)
			}
		}
	}
}

func lastRecord(data []byte) (last Record, consumed int64, err error) {
	r := NewReader(bytes.NewReader(data))
	r.CutLongStrings()
	for err == nil && last.Kind != KindEnd {
		last, err = r.Next()
	}
	return last, r.Consumed(), err
}

func TestOnlyAnUnknownVersionWarnsAndNeedsAChecksum(t *testing.T) {
	for header, known := range map[string]bool{"REDIS0017": true, "VALKEY081": true, "REDIS0018": false, "VALKEY082": false} {
		file := fileOf(header, plainKey)
		end, _, err := lastRecord(file)
		if err != nil || (len(end.Value.Data) == 0) != known {
			t.Errorf("%s: the warning is %q: %v", header, end.Value.Data, err)
		}
		bare := unsummed(file)
		for _, data := range [][]byte{bare, compressedFile(codecLZ4, false, bare), compressedFile(codecZstd, false, bare)} {
			if _, _, err := lastRecord(data); (err == nil) != known {
				t.Errorf("%s without a checksum: %v", header, err)
			}
		}
		file[len(file)-1]++
		if _, _, err := lastRecord(file); !errors.Is(err, ErrChecksum) {
			t.Errorf("%s with a wrong checksum: %v", header, err)
		}
	}
}

// unsupportedEntries are whole, so that a listing can read past them.
var unsupportedEntries = []struct{ header, entry, says string }{
	{"REDIS0014", "\x1c\x03key\x03\x01\x05\x00\x00\x01a\x01\x01" + someTime + "\x02\x02" + someTime, "an array"},
	{"REDIS0017", "\x22\x03key" + someTime + packOf("m", "9"), "a set whose members have TTLs"},
	{"REDIS0017", "\x23\x03key" + someTime + "\x02\x01\x01a\x00\x01b", "a set whose members have TTLs"},
	{"REDIS0017", "\x24\x03key" + longLen(1<<63), "a GCRA rate limiter"},
	{"REDIS0015", "\x21\x03key\x05", "a GCRA rate limiter"},
	{"REDIS0017", "\x21\x03key" + bitmapOf(1<<30, 1<<32), "a roaring bitmap of more than 512 MiB"},
	{"REDIS0017", "\xf1\xfc" + someTime + "\x02\x03key\x01\x01a", "a value that BLESS protects"},
	{"REDIS0013", "\xf3\x01abcd\x02\x07\x00\x00\x03key\x01v", "a value with a module's metadata"},
	{"REDIS0011", "\x07\x03key" + longLen(moduleID("ReJSON-RL", 3)) + "\x05\x01a\x04" + someTime + "\x03abcd\x00",
		"a value of module type ReJSON-RL"},
	{"VALKEY081", "\x17\x03key\x01\x02/a\x01\x01f\x01v", "a path hash"},
}

func TestUnsupportedValuesAreRefusedByKeyOrListed(t *testing.T) {
	for _, tc := range unsupportedEntries {
		file := fileOf(tc.header, plainKey, tc.entry, tc.entry, "\x00\x04last\x01v")
		_, _, err := lastRecord(file)
		var refusal *UnsupportedTypeError
		if !errors.As(err, &refusal) || !strings.Contains(err.Error(), `key "key" holds `+tc.says) {
			t.Errorf("%s: %v", tc.says, err)
		}
		var seen []string
		r := NewReader(bytes.NewReader(file))
		r.ListUnsupported(func(_ int, what *UnsupportedTypeError) { seen = append(seen, "no "+string(what.Key)) })
		rec, err := r.Next()
		for ; err == nil && rec.Kind != KindEnd; rec, err = r.Next() {
			seen = append(seen, fmt.Sprintf("%s %d", rec.Key, rec.ExpireAt))
		}
		if want := []string{"k 0", "no key", "no key", "last 0"}; err != nil || !slices.Equal(seen, want) {
			t.Errorf("%s: listed %q, %v", tc.says, seen, err)
		}
	}
}

func TestNewestFilesAreRefused(t *testing.T) {
	for _, tc := range []struct{ header, body, says string }{
		{"REDIS0023", plainKey + "\x2a\x03new\x01v", `format REDIS version 23, byte 14: key "new" holds a value of the unknown type 42`},
		{"REDIS0023", plainKey + "\xe0\x01", `the unknown opcode 224 behind key "k"`},
		{"VALKEY081", "\x1e\x01k" + packOf("7"), `key "k" holds a value of the unknown type 30`},
		{"VALKEY081", personTemplate, "forkless full sync, which this server cannot store; run SAVE on the Valkey replica"},
		{"VALKEY081", "\xf1" + plainKey, "the unknown opcode 241"},
		{"VALKEY080", "\xf3\x01a", "a slot migration in progress"},
		{"REDIS0017", "\x17\x01k\x00", "the unknown type 23"},
		{"REDIS0015", "\x20\x01k\x07\x01a", "template 7, which is not defined"},
		{"REDIS0015", "\x1e\x01k" + packOf("7", "a"), `template "7", which is not defined`},
		{"REDIS0015", "\x1e\x01k" + packOf(), "0 values"},
		{"REDIS0015", personTemplate + "\x1e\x01k" + packOf("7", "a"), "1 values for the 2 fields"},
		{"REDIS0015", personTemplate + personTemplate, "defined twice"},
		{"REDIS0015", "\x1d\x01k\x02", "unknown encoding 2"},
		{"REDIS0017", "\x21\x01k" + bitmapOf(1, 8), "a bit beyond its 1 bytes"},
		{"REDIS0017", "\x21\x01k" + bitmapOf(1, 1<<32), "a bit beyond its 1 bytes"},
	} {
		if _, _, err := lastRecord(fileOf(tc.header, tc.body)); err == nil || !strings.Contains(err.Error(), tc.says) {
			t.Errorf("error %v, want %q", err, tc.says)
		}
	}
}

func TestNewestPayloads(t *testing.T) {
	template := "\x1f\x01\x01" + strs("f", "v")
	for _, tc := range []struct {
		payload []byte
		want    string
	}{
		{payloadOf(15, template), "hash[f:v]"},
		{unsummed(payloadOf(15, template)), "hash[f:v]"},
		{payloadOf(79, template), "hash[f:v]"},
		{unsummed(payloadOf(18, template)), "checksum"},
		{unsummed(payloadOf(81, "\x00\x01v")), "checksum"},
		{payloadOf(81, template), "the unknown type 31 (format VALKEY version 81)"},
		{payloadOf(90, "\x02\x01\x01m"), "set[m]"},
		{payloadOf(17, "\x21"+bitmapOf(1, 1, 6)), "B"},
		{payloadOf(15, "\x20\x07\x01a"), "not defined"},
		{payloadOf(15, "\x1f\x01\x00"), "without elements"},
		{payloadOf(13, "\xf3\x01abcd\x00\x00\x01v"), "a module's metadata"},
	} {
		v, err := ParseDump(tc.payload)
		got := fmt.Sprint(err)
		if err == nil {
			got = spell(&v)
		}
		if !strings.Contains(got, tc.want) {
			t.Errorf("%q gives %q, want %q", tc.payload, got, tc.want)
		}
	}
}

func TestBitmapsEqualTheirStrings(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 20 {
		want := make([]byte, 1+random.IntN(3*partBytes))
		var bits []uint64
		for range random.IntN(30) { // runs, dense areas and single bits: the three kinds of containers
			step, from := 1+random.IntN(3), random.IntN(8*len(want))
			for bit := from; bit < min(8*len(want), from+1<<random.IntN(15)); bit += step {
				want[bit/8] |= 0x80 >> (bit % 8)
				bits = append(bits, uint64(bit))
			}
		}
		r := NewReader(bytes.NewReader(fileOf("REDIS0017", "\x21\x01k"+bitmapOf(uint64(len(want)), bits...))))
		r.CutLongStrings()
		var got []byte
		rec, err := r.Next()
		for ; err == nil && rec.Kind != KindEnd; rec, err = r.Next() {
			got = append(got, rec.Value.Data...)
		}
		if err != nil || !bytes.Equal(got, want) {
			t.Fatalf("a bitmap of %d bytes has become %d other bytes: %v", len(want), len(got), err)
		}
		if v, err := ParseDump(payloadOf(17, "\x21"+bitmapOf(uint64(len(want)), bits...))); err != nil || !bytes.Equal(v.Data, want) {
			t.Fatalf("as a payload, a bitmap of %d bytes has become %d other bytes: %v", len(want), len(v.Data), err)
		}
	}
}

// The frame's checksum is the only one, so every cut and every change of the content has to be found.
func TestDamageOfACompressedFileIsFound(t *testing.T) {
	plain := unsummed(fileOf("VALKEY081", plainKey, "\x00\x01l"+strs(strings.Repeat("long", 30))))
	want, _ := describe(bytes.NewReader(plain))
	for _, codec := range []byte{codecLZ4, codecZstd} {
		file := compressedFile(codec, true, plain)
		if _, consumed, err := lastRecord(file); err != nil || consumed != int64(len(file)) {
			t.Fatalf("codec %d: consumed %d of %d bytes: %v", codec, consumed, len(file), err)
		}
		for i := range file {
			if _, _, err := lastRecord(file[:i]); err == nil {
				t.Errorf("codec %d: the first %d of %d bytes pass", codec, i, len(file))
			}
			changed := slices.Clone(file)
			changed[i] ^= 0x10
			if got, err := describe(bytes.NewReader(changed)); err == nil && got != want {
				t.Errorf("codec %d: a change of byte %d gives %q", codec, i, got)
			}
		}
		for _, behind := range []string{"\n", "*1\r\n$4\r\nPING\r\n"} {
			if _, _, err := lastRecord(append(file, behind...)); err == nil {
				t.Errorf("codec %d: %q behind the frame is ignored", codec, behind)
			}
		}
	}
}

func TestSmallNewestInputsClaimLittleMemory(t *testing.T) {
	huge := longLen(1 << 40)
	for name, data := range map[string][]byte{
		"names":         fileOf("REDIS0015", "\xf2\x01"+huge),
		"buckets":       fileOf("REDIS0017", "\x21\x01k\x01"+strs("\xff\xff\xff\xff\x00\x00\x00\x00")),
		"a long bitmap": fileOf("REDIS0017", "\x21\x01k"+bitmapOf(MaxString, 8*MaxString-1)),
		"a zstd window": []byte("VCS\x01\x02\x00\x01\x28\xb5\x2f\xfd\x00\x98\x08\x00\x00R"),
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, _, err := lastRecord(data)
		runtime.ReadMemStats(&after)
		if claimed := after.TotalAlloc - before.TotalAlloc; claimed > 2<<20 {
			t.Errorf("%s: %d bytes have claimed %d (%v)", name, len(data), claimed, err)
		}
	}
}

// newestSeeds have no checksums, so that changed bytes reach the decoders.
func newestSeeds() (seeds [][]byte) {
	for _, tc := range newestForms {
		file := unsummed(fileOf(tc.header, tc.body))
		seeds = append(seeds, file, compressedFile(codecLZ4, false, file), compressedFile(codecZstd, false, file))
	}
	for _, tc := range unsupportedEntries {
		seeds = append(seeds, unsummed(fileOf(tc.header, tc.entry)))
	}
	return append(seeds, unsummed(fileOf("REDIS0017", "\x21\x01k"+bitmapOf(20000, 3, 4, 5, 6, 7, 8, 70000, 70002))))
}

// readAnything must neither panic nor cost much, whatever the data is.
func readAnything(t *testing.T, data []byte) {
	costcheck.Proportional(t, justified(data), func() { readSome(t, data) })
}

func readSome(t *testing.T, data []byte) {
	r := NewReader(bytes.NewReader(data))
	r.LimitExpansion(fuzzLimit)
	r.CutLongStrings()
	r.ListUnsupported(func(int, *UnsupportedTypeError) {})
	for range 100 {
		rec, err := r.Next()
		if err != nil {
			return
		}
		if rec.Kind == KindEntry && rec.Value.Type == TypeHash {
			spell(&rec.Value) // the iterators trust what the Reader has checked
		}
		if r.Consumed() > int64(len(data)) {
			t.Fatalf("consumed %d bytes of %q", r.Consumed(), data)
		}
	}
}

func TestChangedNewestFormsAreReadOrRefused(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	for _, seed := range newestSeeds() {
		for range 300 {
			data := slices.Clone(seed)
			for range 1 + random.IntN(3) {
				data[random.IntN(len(data))] = byte(random.IntN(1 << (1 + random.IntN(8))))
			}
			readAnything(t, data)
		}
	}
}

func FuzzNewestForms(f *testing.F) {
	for _, seed := range newestSeeds() {
		f.Add(seed)
	}
	f.Fuzz(readAnything)
}

func FuzzRoaring(f *testing.F) {
	for _, bitmap := range []*roaring64.Bitmap{roaring64.BitmapOf(), roaring64.BitmapOf(1, 70000), roaring64.BitmapOf(3, 4, 5, 6, 7, 8)} {
		bitmap.RunOptimize()
		encoded, _ := bitmap.ToBytes()
		f.Add(encoded, uint32(20000))
		f.Add(encoded, uint32(MaxString))
	}
	f.Fuzz(func(t *testing.T, encoded []byte, size uint32) {
		payload := payloadOf(17, "\x21"+longLen(uint64(size))+longLen(uint64(len(encoded)))+string(encoded))
		costcheck.Proportional(t, justified(payload), func() {
			if v, err := ParseDumpWithin(payload, fuzzLimit); err == nil && len(v.Data) != int(size) {
				t.Fatalf("the string has %d bytes", len(v.Data))
			}
		})
	})
}

func TestASetLoadsOnceItsLastTTLIsGone(t *testing.T) {
	const head = "\x22\x01k\x00\x00\x00\x00\x00\x00\x00\x00"
	rec, err := NewReader(bytes.NewReader(fileOf("REDIS0017", head+packOf("ann", "0", "7", "0")))).Next()
	if v := rec.Value; err != nil || v.Type != TypeSet || v.Count != 2 || string(v.Data) != "\x03ann\x017" {
		t.Errorf("read %+v, %v", v, err)
	}
	if _, _, err := lastRecord(fileOf("REDIS0017", head+packOf("ann", "0", "bob", "99"))); !strings.Contains(fmt.Sprint(err), timedSet) {
		t.Errorf("with a TTL: %v", err)
	}
}
