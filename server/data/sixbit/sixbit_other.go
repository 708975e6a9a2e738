//go:build !amd64

package sixbit

func raiseBlocks(_, _ []byte) bool { return false }
func packBlocks(_, _ []byte) bool  { return false }

func countBlocks(*[64]int, []byte) bool { return false }
