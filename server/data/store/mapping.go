//go:build linux

package store

import (
	"fmt"
	"syscall"
	"unsafe"
)

// The system calls are made directly: those of package syscall can neither extend a mapping
// nor give back a part of one.

// mapMemory returns size bytes of zeroes, which take no memory until they are touched.
func mapMemory(size int) []byte {
	address, _, errno := syscall.Syscall6(syscall.SYS_MMAP, 0, uintptr(size), syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_ANON|syscall.MAP_PRIVATE|syscall.MAP_NORESERVE, ^uintptr(0), 0)
	if errno != 0 {
		panic(&OutOfMemoryError{Bytes: size, Cause: errno})
	}
	return memoryAt(address, size)
}

// memoryAt is the memory that the kernel has mapped at an address.
func memoryAt(address uintptr, size int) []byte {
	return unsafe.Slice(*(**byte)(unsafe.Pointer(&address)), size)
}

// unmapMemory gives back a mapping, or some pages of one.
func unmapMemory(mem []byte) {
	_, _, errno := syscall.Syscall(syscall.SYS_MUNMAP, uintptr(unsafe.Pointer(unsafe.SliceData(mem))), uintptr(len(mem)), 0)
	if errno != 0 {
		panic(fmt.Errorf("store: unmap %d bytes: %w", len(mem), errno))
	}
}

// extendMapping makes a mapping longer, and moves its pages when there is no room behind it.
func extendMapping(mem []byte, size int) []byte {
	const mayMove = 1
	address, _, errno := syscall.Syscall6(syscall.SYS_MREMAP, uintptr(unsafe.Pointer(unsafe.SliceData(mem))),
		uintptr(len(mem)), uintptr(size), mayMove, 0, 0)
	if errno != 0 {
		unmapMemory(mem) // only tryAlloc goes on after this, and then the arena has forgotten it
		panic(&OutOfMemoryError{Bytes: size, Cause: errno})
	}
	return memoryAt(address, size)
}

// askForHugePages tells the kernel whether mem is to have huge pages.
func askForHugePages(mem []byte, huge bool) {
	advice := syscall.MADV_NOHUGEPAGE
	if huge {
		advice = syscall.MADV_HUGEPAGE
	}
	_ = syscall.Madvise(mem, advice) // a kernel without huge pages refuses, which is fine
}

// dropPages gives the pages of mem back; they read as zeroes afterwards. Where a page of
// the kernel has only a part in mem, that part is cleared: the kernel would drop the neighbour's bytes, too.
func dropPages(mem []byte) {
	head := min(-int(uintptr(unsafe.Pointer(unsafe.SliceData(mem))))&(systemPage-1), len(mem))
	end := head + (len(mem)-head)&^(systemPage-1)
	clear(mem[:head])
	clear(mem[end:])
	mem = mem[head:end]
	if err := syscall.Madvise(mem, syscall.MADV_DONTNEED); err != nil {
		// Locked memory (mlockall) cannot be dropped. Callers rely on the
		// zeroes, so they are written instead.
		clear(mem)
	}
}
