package compression

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"syscall"

	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"

	"github.com/lockstep-db/lockstep/server/replication/compression/lz"
)

// ErrDamaged is the reason for every frame that cannot be read.
var ErrDamaged = errors.New("a frame of the compressed link is damaged")

// Reader returns the content of frames. Whatever arrives, it keeps no more than two frames and the codecs' windows.
type Reader struct {
	from   func([]byte) (int, syscall.Errno)
	buf    []byte
	in     []byte // the part of buf that is not decoded
	lz     lz.Decoder
	zstd   *zstd.Decoder // nil until it is needed
	packed bytes.Reader  // its input
	err    error
}

// NewReader reads what follows the format: first arrived, then from a socket, with room for MaxContent bytes.
func NewReader(arrived []byte, from func([]byte) (int, syscall.Errno)) *Reader {
	const longestFrame = 2*binary.MaxVarintLen64 + maxPacked + sumSize
	r := &Reader{from: from, buf: make([]byte, max(len(arrived), longestFrame+MaxContent))}
	r.in = r.buf[:copy(r.buf, arrived)]
	return r
}

// Err says why Read returns EPROTO.
func (r *Reader) Err() error { return r.err }

// Buffered reports whether Read has a result without the socket, so that no event would announce it.
func (r *Reader) Buffered() bool {
	_, whole := r.next()
	return whole || r.err != nil
}

// Read fills p, which has room for MaxContent bytes or more, with the content of whole frames that it has
// checked. Its other results are the socket's.
func (r *Reader) Read(p []byte) (n int, errno syscall.Errno) {
	for {
		switch f, whole := r.next(); {
		case whole && f.content <= len(p)-n:
			if r.err = r.decode(f, p[n:n+f.content]); r.err == nil {
				n, r.in = n+f.content, r.in[f.size:]
			}
		case n > 0:
			return n, 0
		case r.err != nil:
			return 0, syscall.EPROTO
		default:
			r.in = r.buf[:copy(r.buf, r.in)]
			got, errno := r.from(r.buf[len(r.in):][:MaxContent])
			if errno != 0 || got == 0 {
				return 0, errno
			}
			r.in = r.buf[:len(r.in)+got]
		}
	}
}

type frame struct {
	size, content int // in bytes: as it has arrived, and decoded
	codec         codec
	restarts      bool
	payload       []byte
	sum           uint32
}

// next returns the first frame, if all of it has arrived.
func (r *Reader) next() (f frame, whole bool) {
	var header [2]uint64
	for i := range header {
		value, used := binary.Uvarint(r.in[f.size:])
		if used < 0 || (used > 0 && i == 0 && (value == 0 || value > MaxContent)) {
			r.err = fmt.Errorf("%w: it announces %d bytes, and may have 1 to %d", ErrDamaged, value, MaxContent)
		}
		if used == 0 || r.err != nil {
			return f, false
		}
		header[i], f.size = value, f.size+used
	}
	packed := header[1] >> flagBits
	f.codec, f.restarts = codec(header[1]&codecMask), header[1]&flagRestart != 0
	if packed > maxPacked || (packed == 0) != (f.codec == stored) {
		r.err = fmt.Errorf("%w: it announces %d bytes of codec %d", ErrDamaged, packed, f.codec)
		return f, false
	}
	f.content = int(header[0])
	end := f.size + cmp.Or(int(packed), f.content)
	if len(r.in) < end+sumSize {
		return f, false
	}
	f.size, f.payload, f.sum = end+sumSize, r.in[f.size:end], binary.LittleEndian.Uint32(r.in[end:])
	return f, true
}

func (r *Reader) decode(f frame, into []byte) error {
	if f.restarts {
		r.lz.Reset()
		r.zstd = nil // most links never need it again
	}
	if err := r.unpack(f, into); err != nil {
		return fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if crc32.Checksum(into, castagnoli) != f.sum {
		return fmt.Errorf("%w: its checksum is wrong", ErrDamaged)
	}
	return nil
}

func (r *Reader) unpack(f frame, into []byte) error {
	switch f.codec {
	case codecZstd:
		return r.unpackZstd(f.payload, into)
	case codecS2:
		// Decode would allocate whatever the block announces.
		if n, err := s2.DecodedLen(f.payload); err != nil || n != len(into) {
			return s2.ErrCorrupt
		}
		_, err := s2.Decode(into, f.payload)
		return err
	case codecLZ:
		content, err := r.lz.Decode(f.payload, len(into))
		copy(into, content)
		return err
	default:
		copy(into, f.payload)
		return nil
	}
}

// unpackZstd relies on a decoder without concurrency: it reads a block only when its content is asked for.
func (r *Reader) unpackZstd(payload, into []byte) (err error) {
	r.packed.Reset(payload)
	if r.zstd == nil {
		r.zstd, err = zstd.NewReader(&r.packed, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(window), zstd.WithDecoderMaxMemory(window))
		if err != nil {
			return err
		}
	}
	_, err = io.ReadFull(r.zstd, into)
	return err
}
