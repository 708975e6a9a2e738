//go:build !amd64

package bitop

func andBlocks(_, _, _ []byte) int { return 0 }
func orBlocks(_, _, _ []byte) int  { return 0 }
func xorBlocks(_, _, _ []byte) int { return 0 }
