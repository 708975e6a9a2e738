// Package compression is the compressed form of a replication link: frames, and the decision whether a
// link and a frame are worth compressing. It lies below the protocol, as TLS does, so offsets and IDs
// keep their meaning. The links' thread owns everything here; nothing waits, or starts a goroutine.
//
// The primary sends Format in place of the answer to PSYNC, and from then on frames:
//
//	uvarint  length of the content, 1 to MaxContent
//	uvarint  8 times the length of the compressed content, plus the flags; a length of 0: it is stored as it is
//	bytes    the content
//	4 bytes  CRC-32C of the plain content, little-endian
//
// The two low flags are the codec, and the third says that the frame restarts the codecs. The frames of zstd, and those
// of package lz, are each the blocks of one stream since the last restart, so a small write can refer to earlier ones.
//
//	offer.go    which links are compressed
//	effort.go   how hard
//	encoder.go  makes frames; writer.go sends them; bulk.go: without a copy; reader.go reads them
//	stream.go   makes the frames of the replication stream once for all links; checksums.go: and their checksums
package compression

import "encoding/binary"

// Format is the first byte of a compressed link. It begins no line of RESP.
const Format byte = 2

type codec byte

const (
	stored codec = iota
	codecZstd
	codecLZ
	codecS2
)

const (
	codecMask, flagRestart, flagBits = 3, 4, 3

	// MaxContent is what one read of a link takes. It compresses in about a millisecond.
	MaxContent = 64 << 10
	// maxPacked leaves room for a codec's headers around content that does not shrink.
	maxPacked = MaxContent + 64
	// mostEncoded is the content of a frame that may be compressed. Package lz can make it a 15th longer, which has to fit maxPacked.
	mostEncoded = 60 << 10
	// window is how far back zstd finds repetitions. Each side keeps about twice as much.
	window  = 1 << 20
	sumSize = 4
)

// appendHeader adds the two numbers that begin a frame. A second one of 0 says that it is stored.
func appendHeader(dst []byte, content int, second uint64) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(dst, uint64(content)), second)
}
