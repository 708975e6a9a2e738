package rdb

// compress writes the same bytes as compressPortable. It takes a fifth to a third less time, because it
// keeps all its variables in registers and checks no bounds: out must have lzfRoom bytes.
// Without this assembly a whole save of JSON documents takes a fifth more CPU, and without that of the checksum a tenth more.
func (c *compressor) compress(out, src []byte) (written, read int) {
	return compressSSE2(&c.last, c.base, out, src)
}

//go:noescape
func compressSSE2(last *[1 << lzfHashBits]uint64, base uint32, out, src []byte) (written, read int)
