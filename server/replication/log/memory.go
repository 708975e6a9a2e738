package log

import (
	"fmt"
	"os"
	"syscall"
)

// Blocks are mapped from the operating system, outside the Go heap: after the data, the window is
// the largest thing in memory, and the collector would let the heap grow to twice its size.

// mapBlock returns size bytes of zeroes, which take no memory until they are written.
func mapBlock(size int) []byte {
	mem, err := syscall.Mmap(-1, 0, size, syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_ANON|syscall.MAP_PRIVATE|syscall.MAP_NORESERVE)
	if err != nil {
		// The bytes that are being appended have already been executed, so the server cannot
		// continue without them.
		panic(fmt.Errorf("log: map %d bytes of memory: %w", size, err))
	}
	return mem
}

func unmapBlock(mem []byte) {
	if err := syscall.Munmap(mem); err != nil {
		panic(fmt.Errorf("log: unmap %d bytes: %w", len(mem), err))
	}
}

// wholePages rounds a size up.
func wholePages(size int64) int64 {
	page := int64(os.Getpagesize())
	return (size + page - 1) / page * page
}
