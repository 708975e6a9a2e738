package instance

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
)

// Most lines of a watch stream differ from the one before only in offsets, ages and sizes. A watcher that accepts
// DeltaStream gets those as deltas: a plus sign, then in base64 a varint for each number that withNumbers visits, which
// says by how much it has grown. The watcher rebuilds the exact status, so no decision depends on the encoding.

// DeltaStream is the media type of a watch stream with deltas. A change to withNumbers needs a new one. A new field of
// Status does not: a status in which it changes is sent whole.
const DeltaStream = "application/vnd.lockstep.status-deltas.v2"

const deltaMark = '+'

var errBadDelta = errors.New("decode status: the delta does not fit the status before it")

// StreamEncoder makes the lines of one watch stream.
type StreamEncoder struct {
	// Deltas says that the watcher accepts DeltaStream.
	Deltas bool

	shape        *Status // the last one with all its numbers zero
	numbers      []int64 // those numbers
	packed, line []byte  // reused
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
	e.shape = withNumbers(st, func(n int64) int64 {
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
func decodeLine(last *Status, line []byte) (*Status, error) {
	if len(line) == 0 || line[0] != deltaMark {
		return decodeStatus(line)
	}
	var room [128]byte
	packed, err := base64.RawStdEncoding.AppendDecode(room[:0], line[1:])
	if err != nil || last == nil {
		return nil, errBadDelta
	}
	fits := true
	st := withNumbers(last, func(old int64) int64 {
		growth, size := binary.Varint(packed)
		fits, packed = fits && size > 0, packed[max(size, 0):]
		return old + growth
	})
	if !fits || len(packed) > 0 {
		return nil, errBadDelta
	}
	return st, nil
}

// withNumbers returns a copy of a status in which next has replaced each number that changes all the time.
func withNumbers(from *Status, next func(int64) int64) *Status {
	set := func(numbers ...*int64) {
		for _, n := range numbers {
			if n != nil {
				*n = next(*n)
			}
		}
	}
	st := *from
	st.Seq = uint64(next(int64(st.Seq)))
	set(detach(&st.Offset), detach(&st.LastAckAgeMillis), detach(&st.Keys), &st.ReactorStallMillis, &st.Window.FirstOffset, &st.Window.Bytes)
	if rate := detach(&st.Window.WriteBytesPerSecond); rate != nil {
		*rate = math.Float64frombits(uint64(next(int64(math.Float64bits(*rate)))))
	}
	if d := detach(&st.Window.Disk); d != nil {
		set(&d.FirstOffset, &d.Bytes, &d.CapacityBytes)
	}
	if l := detach(&st.Log); l != nil {
		set(&l.WrittenOffset, &l.SyncedOffset, &l.HeartbeatBytes)
	}
	if v := detach(&st.Volume); v != nil {
		set(&v.FreeBytes, &v.NextSnapshotBytes)
	}
	if u := detach(&st.Upstream); u != nil {
		set(detach(&u.LastIOMillis))
	}
	if m := detach(&st.Memory); m != nil {
		set(&m.UsedBytes)
	}
	if s := detach(&st.Sync); s != nil {
		set(&s.HeldOffset)
	}
	if l := detach(&st.Lease); l != nil {
		set(&l.RemainingMillis)
	}
	st.Replicas = slices.Clone(st.Replicas)
	for i := range st.Replicas {
		r := &st.Replicas[i]
		set(&r.SentOffset, detach(&r.AckedOffset), detach(&r.SyncedOffset), detach(&r.LastAckAgeMillis))
	}
	return &st
}

// detach points a field at a copy of its value, and returns the field. Nil stays nil.
func detach[T any](field **T) *T {
	if *field != nil {
		*field = new(**field)
	}
	return *field
}
