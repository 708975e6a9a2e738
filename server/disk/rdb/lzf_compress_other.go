//go:build !amd64

package rdb

func (c *compressor) compress(out, src []byte) (written, read int) {
	return c.compressPortable(out, src)
}
