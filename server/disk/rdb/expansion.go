package rdb

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// Four encodings stand for more bytes than they have: LZF strings (up to 88 times), roaring bitmaps (512 MiB from 30
// bytes), references to hash templates, and the frame of a compressed file. Each reports its size to Reader.expands
// before the memory is allocated.

// ErrExpansion says that the data stands for more bytes than the caller allows.
var ErrExpansion = errors.New("rdb: the data expands beyond the limit")

// expansion counts the bytes that those encodings have produced, or are about to.
type expansion struct {
	bytes int64
	limit int64 // 0: there is none

	// lookAhead, unless it is nil, is called once when bytes exceeds unchecked. It examines all of the input, and returns
	// the error that reading would end with.
	lookAhead func() error
	unchecked int64

	refusal error // why reading must not go on
}

// expands is called before n bytes are produced.
func (r *Reader) expands(n int64) error {
	e := &r.expansion
	e.bytes += n
	switch {
	case e.limit > 0 && e.bytes > e.limit:
		e.refusal = ErrExpansion
	case e.lookAhead != nil && e.bytes > e.unchecked:
		e.refusal, e.lookAhead = e.lookAhead(), nil
	}
	return e.refusal
}

// LimitExpansion has reading fail with ErrExpansion, before the memory is taken, when compressed data stands for more
// than so many bytes in all. 0 means no limit.
func (r *Reader) LimitExpansion(bytes int64) { r.expansion.limit = bytes }

// purpose says how much of the values a Reader has to produce.
type purpose uint8

const (
	forUse       purpose = iota
	forVerifying         // all is checked, but bitmaps and the names of templates are not expanded
	forMeasuring         // LZF strings are not expanded either, so packed values cannot be checked
)

// measureBeforeExpanding keeps a payload of many compressed elements from expanding up to the limit before it is refused.
func (r *Reader) measureBeforeExpanding(payload []byte) {
	const uncheckedRatio = 4 // most payloads expand less, and are read once
	e, size := &r.expansion, int64(len(payload))
	if e.limit == 0 || e.limit > lzfMaxRatio*size {
		return
	}
	e.unchecked = uncheckedRatio * size
	e.lookAhead = func() error {
		if _, err := MeasureDump(payload, e.limit); errors.Is(err, ErrExpansion) {
			return ErrExpansion
		}
		return nil // damage is left to r
	}
}

// MeasureDump returns how many bytes the compressed parts of a payload of DUMP stand for, without taking that memory. It
// stops with ErrExpansion beyond limit, unless that is 0. It verifies neither the checksum nor packed values.
func MeasureDump(payload []byte, limit int64) (int64, error) {
	if len(payload) < 1+footerSize {
		return 0, ErrPayload
	}
	r := payloadReader(payload)
	r.purpose, r.partBytes, r.expansion.limit = forMeasuring, partBytes, limit
	r.SkipFlaws(func(error) {})
	v, err := r.body(payload[0], nil, 0)
	for err == nil && v.More {
		v, err = r.part()
	}
	return r.expansion.bytes, cmp.Or(r.expansion.refusal, err)
}

// A file may expand this far before it is verified. Ordinary data compresses to a half or a fifth, so it is read once.
// For the rest a second pass is cheap, because the file is so small beside its data.
const (
	unverifiedRatio = 16
	unverifiedBytes = 4 << 20
)

// VerifyBeforeExpanding keeps a small damaged file from filling the memory before its damage is reached. file has the
// bytes that r reads. When they expand to many times their size, r first checks all of them, without keeping any.
func (r *Reader) VerifyBeforeExpanding(file io.ReaderAt, size int64) {
	r.expansion.unchecked = max(unverifiedRatio*size, unverifiedBytes)
	r.expansion.lookAhead = func() error { return verify(file, size, r.onUnsupported != nil) }
}

// verify returns the error that reading a file to its end would give. skipsUnsupported is true after ListUnsupported.
func verify(file io.ReaderAt, size int64, skipsUnsupported bool) error {
	if err := verifyEnvelope(io.NewSectionReader(file, 0, size)); err != nil {
		return err
	}
	r := NewReader(io.NewSectionReader(file, 0, size))
	r.cutsLong, r.purpose = true, forVerifying
	if skipsUnsupported {
		r.ListUnsupported(func(int, *UnsupportedTypeError) {})
	}
	for {
		if rec, err := r.Next(); err != nil || rec.Kind == KindEnd {
			return err
		}
	}
}

// verifyEnvelope compares the checksums of a compressed file without taking its content apart, which would need
// memory for the largest element. It accepts any other file.
func verifyEnvelope(file io.Reader) error {
	const sumSize = 8
	r := NewReader(file)
	if err := r.header(); err != nil || r.envelope == nil || r.format.version < 5 {
		return err
	}
	content := bufio.NewReaderSize(io.MultiReader(bytes.NewReader(r.src.buf[:r.src.tail]), r.src.r), bufferSize)
	var sum uint64
	for {
		p, err := content.Peek(bufferSize)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		body := len(p) - sumSize // the header is longer than a checksum, and the last bytes are never discarded
		sum = Checksum(sum, p[:body])
		if err == nil {
			_, _ = content.Discard(body) // they are buffered
			continue
		}
		if want := binary.LittleEndian.Uint64(p[body:]); want != 0 && want != sum {
			return fmt.Errorf("rdb: the content of the compressed file: %w", ErrChecksum)
		}
		return nil
	}
}
