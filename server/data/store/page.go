package store

import "syscall"

// systemPage is the size of the kernel's pages in bytes, a multiple of pageSize. Some kernels for arm64 have
// 16 or 64 KiB. Only tests change it.
var systemPage = syscall.Getpagesize()

// wholePages rounds a size in bytes up to the kernel's pages.
func wholePages(size int) int { return (size + systemPage - 1) &^ (systemPage - 1) }
