package rdb

import (
	"bytes"
	"math/rand/v2"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

// fenced is memory of at least n bytes between two pages that must not be touched.
func fenced(t *testing.T, n int) []byte {
	page := os.Getpagesize()
	n = (n + page - 1) / page * page
	mem, err := unix.Mmap(-1, 0, page+n+page, unix.PROT_NONE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unix.Munmap(mem) })
	within := mem[page : page+n]
	if err := unix.Mprotect(within, unix.PROT_READ|unix.PROT_WRITE); err != nil {
		t.Fatal(err)
	}
	return within
}

// The assembly checks no bounds, so the strings lie at either end of their memory. Each is compressed
// twice, which leaves places in the table that must not be taken for its own.
func TestAssemblyCompressesAsGoDoes(t *testing.T) {
	const longest = 1 << 16
	input, output := fenced(t, longest), fenced(t, lzfRoom(longest))
	rng := rand.New(rand.NewPCG(5, 6))
	fast, portable := compressor{base: 1<<31 - 1<<25}, compressor{} // the highest bit of the places changes on the way
	for round := range 3000 {
		data := patchwork(rng, rng.IntN(2<<rng.IntN(16)))
		if round < 600 {
			data = make([]byte, round)
		}
		for _, src := range [][]byte{input[:len(data)], input[len(input)-len(data):]} {
			copy(src, data)
			fast.base += lzfMaxDistance + 1
			portable.base = fast.base
			got, want := output[len(output)-lzfRoom(len(src)):], make([]byte, lzfRoom(len(src)))
			written, read := fast.compress(got, src)
			wantWritten, wantRead := portable.compressPortable(want, src)
			if read != wantRead || !bytes.Equal(got[:written], want[:wantWritten]) || fast.last != portable.last {
				t.Fatalf("of %x, %d bytes became %x; want %d as %x, and the same table", src, read, got[:written], wantRead, want[:wantWritten])
			}
			fast.base += uint32(len(src))
		}
	}
}
