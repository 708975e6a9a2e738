// Package compression is the compressed form of a replication link: frames, and the decision whether a
// link and a frame are worth compressing. It lies below the protocol, as TLS does, so offsets and IDs
// keep their meaning. The link's thread owns a Writer or a Reader; neither waits, or starts a goroutine.
//
// The primary sends Magic in place of the answer to PSYNC, and from then on frames:
//
//	uvarint  length of the content, 1 to MaxContent
//	uvarint  length of the compressed content; 0: it is stored as it is
//	bytes    the content
//	4 bytes  CRC-32C of the plain content, little-endian
//
// The compressed contents of a link are the blocks of one zstd stream, so a small write can refer to
// earlier ones. Stored frames are no part of that stream.
package compression

import "hash/crc32"

const (
	// Magic begins no line of RESP.
	Magic = 0x01
	// MaxContent is what one read of a link takes. It compresses in about a millisecond.
	MaxContent = 64 << 10
	// maxPacked leaves room for zstd's headers around content that does not shrink.
	maxPacked = MaxContent + 64
	// window is how far back zstd finds repetitions. Each side keeps about twice as much.
	window  = 1 << 20
	sumSize = 4
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)
