//go:build !amd64

package rdb

func sumBlocks(sum uint64, p []byte) (_ uint64, rest []byte) { return sum, p }
