//go:build !amd64

package popcount

func countBlocks([]byte) (n, counted int) { return 0, 0 }
