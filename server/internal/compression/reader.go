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

	"github.com/klauspost/compress/zstd"
)

// ErrDamaged is the reason for every frame that cannot be read.
var ErrDamaged = errors.New("a frame of the compressed link is damaged")

// Reader returns the content of frames. Whatever arrives, it keeps no more than two frames and zstd's window.
type Reader struct {
	from   func([]byte) (int, syscall.Errno)
	buf    []byte
	in     []byte        // the part of buf that is not decoded
	zstd   *zstd.Decoder // nil until it is needed
	packed bytes.Reader  // its input
	err    error
}

// NewReader reads what follows Magic: first arrived, then from a socket, with room for MaxContent bytes.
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
	stored        bool
	payload       []byte
	sum           uint32
}

// next returns the first frame, if all of it has arrived.
func (r *Reader) next() (f frame, whole bool) {
	var lengths [2]int
	for i, most := range [2]uint64{MaxContent, maxPacked} {
		length, used := binary.Uvarint(r.in[f.size:])
		if used < 0 || length > most || used > 0 && i == 0 && length == 0 {
			r.err = fmt.Errorf("%w: it announces %d bytes, and may have 1 to %d", ErrDamaged, length, most)
		}
		if used == 0 || r.err != nil {
			return f, false
		}
		lengths[i], f.size = int(length), f.size+used
	}
	end := f.size + cmp.Or(lengths[1], lengths[0])
	if len(r.in) < end+sumSize {
		return f, false
	}
	return frame{end + sumSize, lengths[0], lengths[1] == 0, r.in[f.size:end], binary.LittleEndian.Uint32(r.in[end:])}, true
}

func (r *Reader) decode(f frame, into []byte) error {
	if f.stored {
		copy(into, f.payload)
	} else if err := r.unpack(f.payload, into); err != nil {
		return fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if crc32.Checksum(into, castagnoli) != f.sum {
		return fmt.Errorf("%w: its checksum is wrong", ErrDamaged)
	}
	return nil
}

// unpack relies on a decoder without concurrency: it reads a block only when its content is asked for.
func (r *Reader) unpack(payload, into []byte) (err error) {
	if r.packed.Reset(payload); r.zstd == nil {
		r.zstd, err = zstd.NewReader(&r.packed, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(window), zstd.WithDecoderMaxMemory(window))
		if err != nil {
			return err
		}
	}
	_, err = io.ReadFull(r.zstd, into)
	return err
}
