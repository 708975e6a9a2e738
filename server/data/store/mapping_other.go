//go:build !linux

package store

// The server runs only on Linux. Elsewhere lockstep-copy uses a keyspace for one value at a time, for which the Go heap will do.

func mapMemory(size int) []byte { return make([]byte, size) }

func unmapMemory([]byte) {}

func extendMapping(mem []byte, size int) []byte {
	longer := make([]byte, size)
	copy(longer, mem)
	return longer
}

func askForHugePages([]byte, bool) {}

func dropPages(mem []byte) { clear(mem) }
