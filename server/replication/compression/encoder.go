package compression

import (
	"bytes"
	"encoding/binary"

	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"

	"github.com/lockstep-db/lockstep/server/replication/compression/lz"
)

// selfSufficient is the length from which a frame has most of its repetitions within itself. S2 finds those in less
// than half the time of package lz.
const selfSufficient = 8 << 10

// leastContent is below a write of any substance, and above a heartbeat.
const leastContent = 96

// encoder makes the frames that one decoder reads in their order.
type encoder struct {
	restarts bool // with the next frame

	lz      lz.Encoder
	zstd    *zstd.Encoder // nil until it is needed
	zstdOut bytes.Buffer
	packed  []byte // of one frame; reused
	joined  []byte // its content in one piece; reused
}

// restart makes the next frame independent of all before it.
func (e *encoder) restart() {
	e.restarts = true
	e.lz.Reset()
	if e.zstd != nil {
		e.zstd.Reset(&e.zstdOut)
	}
}

// appendFrame adds the frame for content, which has n bytes, and says whether it is compressed.
func (e *encoder) appendFrame(dst []byte, content [][]byte, n int, effort Effort) (_ []byte, compressed bool, err error) {
	var packed []byte
	used := choose(n, effort)
	if used != stored {
		if packed, err = e.pack(used, content); err != nil {
			return dst, false, err
		}
	}
	second := uint64(len(packed))<<flagBits | uint64(used)
	if e.restarts {
		second |= flagRestart
	}
	e.restarts = false
	dst = append(appendHeader(dst, n, second), packed...)
	if used == stored {
		dst = appendFrom(dst, content, 0)
	}
	return binary.LittleEndian.AppendUint32(dst, checksum(content)), used != stored, nil
}

func choose(n int, effort Effort) codec {
	switch {
	case effort == Off || n < leastContent:
		return stored
	case effort == Best:
		return codecZstd
	case n < selfSufficient:
		return codecLZ
	}
	return codecS2
}

// pack returns bytes that are valid until the next call.
func (e *encoder) pack(with codec, content [][]byte) ([]byte, error) {
	switch with {
	case codecLZ:
		e.packed = e.lz.Append(e.packed[:0], content)
	case codecS2:
		e.packed = s2.Encode(e.packed[:cap(e.packed)], e.join(content))
	default:
		return e.packZstd(content)
	}
	return e.packed, nil
}

func (e *encoder) join(content [][]byte) []byte {
	if len(content) == 1 {
		return content[0]
	}
	e.joined = e.joined[:0]
	for _, p := range content {
		e.joined = append(e.joined, p...)
	}
	return e.joined
}

func (e *encoder) packZstd(content [][]byte) (_ []byte, err error) {
	e.zstdOut.Reset()
	if e.zstd == nil {
		e.zstd, err = zstd.NewWriter(&e.zstdOut, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(window),
			zstd.WithEncoderConcurrency(1), zstd.WithEncoderCRC(false))
		if err != nil {
			return nil, err
		}
	}
	for _, p := range content {
		if _, err := e.zstd.Write(p); err != nil {
			return nil, err
		}
	}
	err = e.zstd.Flush()
	return e.zstdOut.Bytes(), err
}
