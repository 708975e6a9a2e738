package compression

import (
	"bytes"
	"encoding/binary"

	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"

	"github.com/lockstep-db/lockstep/server/replication/compression/lz"
)

// selfSufficient is the length from which a frame has most of its repetitions within itself. S2 finds those in
// two thirds of the time of package lz.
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
}

// restart makes the next frame independent of all before it.
func (e *encoder) restart() {
	e.restarts = true
	e.lz.Reset()
	if e.zstd != nil {
		e.zstd.Reset(&e.zstdOut)
	}
}

// appendFrame adds the frame for content, which has n bytes.
func (e *encoder) appendFrame(dst []byte, content [][]byte, n int, used codec) (_ []byte, err error) {
	var packed []byte
	if used != stored {
		if packed, err = e.pack(used, content); err != nil {
			return dst, err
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
	return binary.LittleEndian.AppendUint32(dst, checksum(content)), nil
}

// streamCodec is for a frame of the replication stream with n bytes. Its bytes count, because they flow all the time.
func streamCodec(n int, effort Effort) codec {
	switch {
	case effort == Off || n < leastContent:
		return stored
	case effort == Best:
		return codecZstd
	}
	return codecLZ
}

// catchUpCodec is for a frame of a snapshot, or of the backlog on disk. Its time counts, because the cluster lacks a replica meanwhile.
func catchUpCodec(n int, effort Effort) codec {
	if effort == Fast && n >= selfSufficient {
		return codecS2
	}
	return streamCodec(n, effort)
}

// pack returns bytes that are valid until the next call. The content for S2 is in one piece.
func (e *encoder) pack(with codec, content [][]byte) ([]byte, error) {
	switch with {
	case codecLZ:
		e.packed = e.lz.Append(e.packed[:0], content)
	case codecS2:
		e.packed = s2.Encode(e.packed[:cap(e.packed)], content[0])
	default:
		return e.packZstd(content)
	}
	return e.packed, nil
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
