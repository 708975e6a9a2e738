package rdb

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// With rdbcompression lz4 or zstd, Valkey 9.2 writes an envelope and then one standard frame that holds the whole
// file. The frame's checksum replaces that of the file.

const (
	envelopeMagic = "VCS"
	envelopeSize  = 7 // the magic, a version, the codec, a reserved byte, and the kind of content

	envelopeVersion = 1
	contentRDB      = 1
	codecLZ4        = 1
	codecZstd       = 2

	// frameFlagsAt is where a frame of either codec has its flags: behind four bytes of magic.
	frameFlagsAt = 4
	lz4Checksums = 0x04 | 0x10 // of the content, or of each block
	zstdChecksum = 0x04

	// maxZstdWindow bounds the memory that a frame's header can claim. Levels up to 19 need 8 MiB.
	maxZstdWindow = 16 << 20
)

// envelope is the compressed file around the bytes that a Reader takes apart.
type envelope struct {
	file        countingReader
	content     io.Reader
	checksummed bool
}

// countingReader counts bytes, and keeps the errors of r apart from those of the decoder that reads from it.
type countingReader struct {
	r     io.Reader
	count int64
	err   error
}

func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	c.count += int64(n)
	if err != nil && !errors.Is(err, io.EOF) {
		c.err = err
	}
	return n, err
}

// openEnvelope has the Reader continue with the content of a compressed file. begin is what was taken of the file.
func (r *Reader) openEnvelope(begin []byte) error {
	begin = bytes.Clone(begin)
	more, err := r.src.take(envelopeSize+frameFlagsAt+1-len(begin), "the header")
	if err != nil {
		return err
	}
	begin = append(begin, more...)
	version, codec, reserved, content := begin[3], begin[4], begin[5], begin[6]
	if version != envelopeVersion || reserved != 0 || content != contentRDB || (codec != codecLZ4 && codec != codecZstd) {
		return fmt.Errorf("rdb: the file is compressed in a way that this server does not know (header %x): "+
			"have Valkey save it with rdbcompression yes", begin[:envelopeSize])
	}
	frame := append(begin[envelopeSize:], r.src.buf[r.src.head:r.src.tail]...)
	e := &envelope{file: countingReader{r: io.MultiReader(bytes.NewReader(frame), r.src.r), count: envelopeSize}}
	if codec == codecLZ4 {
		e.content, e.checksummed = lz4.NewReader(&e.file), frame[frameFlagsAt]&lz4Checksums != 0
	} else {
		// Without concurrency the decoder starts no goroutine, and need not be closed.
		decoder, err := zstd.NewReader(&e.file, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
			zstd.WithDecoderMaxWindow(maxZstdWindow), zstd.WithDecoderMaxMemory(maxZstdWindow))
		if err != nil {
			return fmt.Errorf("rdb: begin to decompress: %w", err)
		}
		e.content, e.checksummed = decoder, frame[frameFlagsAt]&zstdChecksum != 0
	}
	r.envelope = e
	r.src = source{r: readerFunc(r.readContent), buf: r.src.buf}
	return nil
}

// readContent decompresses into the Reader's own buffer, so the bytes are counted before any value takes them.
func (r *Reader) readContent(p []byte) (int, error) {
	n, err := r.envelope.read(p)
	if refusal := r.expands(int64(n)); refusal != nil {
		return 0, refusal
	}
	return n, err
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

// read returns content. A decoder may report an error together with bytes, and need not report it again, so
// those bytes are dropped.
func (e *envelope) read(p []byte) (int, error) {
	n, err := e.content.Read(p)
	switch {
	case e.file.err != nil:
		return 0, e.file.err
	case err == nil || errors.Is(err, io.EOF):
		return n, err
	}
	return 0, &FormatError{Pos: e.file.count, What: "the compressed file is damaged", Err: err}
}

// closeEnvelope reads to the end of the frame, where the decoder compares the checksum.
func (r *Reader) closeEnvelope() error {
	if r.src.head == r.src.tail {
		_, err := io.ReadFull(r.src.r, make([]byte, 1))
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return &FormatError{Pos: r.envelope.file.count, What: "the compressed file goes on behind the end of its snapshot"}
}
