package compression

import "hash/crc32"

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(content [][]byte) (sum uint32) {
	for _, p := range content {
		sum = crc32.Update(sum, castagnoli, p)
	}
	return sum
}

// checksums remembers those of the stored frames in the last 16 MiB of the stream. They are all that such frames cost the
// primary, and it would otherwise compute one for each link, and again whenever a socket has refused the frame.
type checksums [256]rememberedSum

type rememberedSum struct {
	from, to int64 // offsets
	sum      uint32
}

// of returns the checksum of content, which lies between two offsets.
func (c *checksums) of(from, to int64, content [][]byte) uint32 {
	known := &c[from/MaxContent%int64(len(c))]
	if known.from != from || known.to != to {
		*known = rememberedSum{from: from, to: to, sum: checksum(content)}
	}
	return known.sum
}
