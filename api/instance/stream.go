package instance

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
)

// Most lines of a watch stream differ from the one before only in offsets, ages and sizes. A watcher that accepts
// DeltaStream gets those as deltas: an asterisk, then in base64 a varint for each number that withNumbers visits, which
// says by how much it has grown. The watcher rebuilds the exact status, so no decision depends on the encoding.

// DeltaStream is the media type of a watch stream with deltas. A change to withNumbers needs a new one. A new field of
// Status does not: a status in which it changes is sent whole.
const DeltaStream = "application/vnd.lockstep.status-deltas.v3"

// deltaStreamV2 is a format that nobody reads. A server of 0.8.0 sends DeltaStream only if the first Accept header names this one.
const deltaStreamV2 = "application/vnd.lockstep.status-deltas.v2"

const deltaMark = '*'

var errBadDelta = errors.New("decode status: the delta does not fit the status before it")

// StreamEncoder makes the lines of one watch stream.
type StreamEncoder struct {
	// Deltas says that the watcher accepts DeltaStream.
	Deltas bool

	shape        *Status          // the last one with all its numbers zero
	shapes       *[2]StatusBuffer // for that, and the next
	numbers      []int64          // those numbers
	packed, line []byte           // reused
}

// Line encodes the next status, with its line break. The result is valid until the next call. The encoder keeps
// the status, so the caller must not change it.
func (e *StreamEncoder) Line(st *Status) ([]byte, error) {
	if e.Deltas && e.pack(st) {
		e.line = append(base64.RawStdEncoding.AppendEncode(append(e.line[:0], deltaMark), e.packed), '\n')
		return e.line, nil
	}
	line, err := json.Marshal(st)
	if err != nil {
		return nil, fmt.Errorf("encode status: %w", err)
	}
	return append(line, '\n'), nil
}

// pack makes the delta, and reports whether it leads from the last status to exactly st.
func (e *StreamEncoder) pack(st *Status) bool {
	last, i := e.shape, 0
	e.packed = e.packed[:0]
	if e.shapes == nil {
		e.shapes = &[2]StatusBuffer{}
	}
	free := &e.shapes[0]
	if last == &free.status {
		free = &e.shapes[1]
	}
	e.shape = free.withNumbers(st, func(n int64) int64 {
		if i == len(e.numbers) {
			e.numbers = append(e.numbers, 0)
		}
		e.packed = binary.AppendVarint(e.packed, n-e.numbers[i])
		e.numbers[i] = n
		i++
		return 0
	})
	return reflect.DeepEqual(last, e.shape)
}

// decodeLine returns the status that follows last, which is nil at the start of a stream. The two may share memory.
// The result of a delta is in the buffer, which may hold last.
func decodeLine(into *StatusBuffer, last *Status, line []byte) (*Status, error) {
	if len(line) == 0 || line[0] != deltaMark {
		return decodeStatus(line)
	}
	var room [128]byte
	packed, err := base64.RawStdEncoding.AppendDecode(room[:0], line[1:])
	if err != nil || last == nil {
		return nil, errBadDelta
	}
	fits := true
	st := into.withNumbers(last, func(old int64) int64 {
		growth, size := binary.Varint(packed)
		fits, packed = fits && size > 0, packed[max(size, 0):]
		return old + growth
	})
	if !fits || len(packed) > 0 {
		return nil, errBadDelta
	}
	return st, nil
}
