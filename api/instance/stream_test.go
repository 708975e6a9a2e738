package instance

import (
	"bytes"
	"encoding/json"
	"math"
	"math/rand/v2"
	"reflect"
	"strconv"
	"testing"
)

// scramble changes about one in so many of the values in v, whatever fields Status has.
func scramble(r *rand.Rand, v reflect.Value, oneIn int) {
	hit := r.IntN(oneIn) == 0
	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		for _, field := range v.Fields() {
			scramble(r, field, oneIn)
		}
	case (kind == reflect.Pointer || kind == reflect.Slice) && hit && !v.IsNil():
		v.SetZero()
	case kind == reflect.Pointer:
		if hit {
			v.Set(reflect.New(v.Type().Elem()))
		}
		if !v.IsNil() {
			scramble(r, v.Elem(), oneIn)
		}
	case kind == reflect.Slice:
		if hit {
			v.Set(reflect.MakeSlice(v.Type(), 1+r.IntN(3), 3))
		}
		for i := range v.Len() {
			scramble(r, v.Index(i), oneIn)
		}
	case !hit:
	case v.CanInt():
		v.SetInt(int64(r.Uint64()))
	case v.CanUint():
		v.SetUint(r.Uint64())
	case v.CanFloat():
		v.SetFloat(r.Float64())
	case kind == reflect.Bool:
		v.SetBool(!v.Bool())
	case kind == reflect.String:
		v.SetString(strconv.Itoa(r.Int()))
	}
}

func asJSON(t *testing.T, st *Status) []byte {
	t.Helper()
	text, err := json.Marshal(st)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestAWatcherRebuildsEveryStatusExactly(t *testing.T) {
	e := StreamEncoder{Deltas: true}
	const lines = 5000
	r := rand.New(rand.NewPCG(1, 2))
	before, deltas := []byte("{}"), 0
	var last *Status
	for range lines {
		sent, err := decodeStatus(before)
		if err != nil {
			t.Fatal(err)
		}
		scramble(r, reflect.ValueOf(sent).Elem(), 60)
		line, err := e.Line(sent)
		if err != nil {
			t.Fatal(err)
		}
		if line[0] == deltaMark {
			deltas++
		}
		got, err := decodeLine(&StatusBuffer{}, last, bytes.TrimSpace(line))
		if err != nil || !reflect.DeepEqual(got, sent) {
			t.Fatalf("sent %s\nas %sgot %s, %v", asJSON(t, sent), line, asJSON(t, got), err)
		}
		if last != nil && !bytes.Equal(asJSON(t, last), before) {
			t.Fatalf("%s has changed the status before it", line)
		}
		last, before = got, asJSON(t, got)
	}
	if deltas < lines/10 {
		t.Errorf("only %d of %d lines were deltas", deltas, lines)
	}
}

func TestOnlyAWatcherThatAsksGetsDeltas(t *testing.T) {
	var e StreamEncoder
	for range 2 {
		if line, err := e.Line(&Status{}); err != nil || !json.Valid(line) {
			t.Errorf("line %q, %v", line, err)
		}
	}
}

func everyNumber() *Status {
	return &Status{
		Offset: new(int64), LastAckAgeMillis: new(int64), Keys: new(int64), Window: Window{WriteBytesPerSecond: new(float64), Disk: &DiskWindow{}},
		Log: &Log{}, Volume: &Volume{}, Memory: &Memory{}, Recency: &Recency{}, Sync: &Sync{}, Lease: &Lease{},
		Upstream: &Upstream{LastIOMillis: new(int64), DownMillis: new(int64), RetryMillis: new(int64)},
		Replicas: []Replica{{AckedOffset: new(int64), SyncedOffset: new(int64), LastAckAgeMillis: new(int64)}},
	}
}

// countingDelta adds 1 to the first number of everyNumber, 2 to the second, and so on.
const countingDelta = "*AgQGCAoMDhASFBYYGhweICIkJigqLC4wMjQ2ODo8PkA"

// Operators and servers of different releases rely on the order.
func TestTheOrderOfNumbersInADeltaIsFixed(t *testing.T) {
	st, err := decodeLine(&StatusBuffer{}, everyNumber(), []byte(countingDelta))
	if err != nil {
		t.Fatal(err)
	}
	w, r := st.Window, st.Replicas[0]
	for i, n := range []int64{
		int64(st.Seq), *st.Offset, *st.LastAckAgeMillis, *st.Keys, st.ReactorStallMillis, w.FirstOffset, w.Bytes, int64(math.Float64bits(*w.WriteBytesPerSecond)),
		w.Disk.FirstOffset, w.Disk.Bytes, w.Disk.CapacityBytes, st.Log.WrittenOffset, st.Log.SyncedOffset, st.Log.HeartbeatBytes, st.Volume.FreeBytes, st.Volume.NextSnapshotBytes,
		*st.Upstream.LastIOMillis, *st.Upstream.DownMillis, *st.Upstream.RetryMillis, st.Memory.UsedBytes,
		st.Recency.LastWriteOffset, st.Recency.LastWriteUnixMillis, st.Recency.StreamUnixMillis,
		st.Recency.ReplicatedOffset, st.Recency.UnreplicatedMillis, st.Recency.StaleBelowOffset,
		st.Sync.HeldOffset, st.Lease.RemainingMillis, r.SentOffset, *r.AckedOffset, *r.SyncedOffset, *r.LastAckAgeMillis,
	} {
		if n != int64(i+1) {
			t.Errorf("number %d has moved to place %d", i+1, n)
		}
	}
}

func TestADeltaThatDoesNotFitIsRefused(t *testing.T) {
	for line, last := range map[string]*Status{
		countingDelta: nil, countingDelta[:9]: everyNumber(), countingDelta + "AAAA": everyNumber(), "*?": {}, "*": {},
	} {
		if _, err := decodeLine(&StatusBuffer{}, last, []byte(line)); err == nil {
			t.Errorf("%q is accepted", line)
		}
	}
}

func FuzzDecodeLine(f *testing.F) {
	f.Add([]byte(countingDelta))
	f.Fuzz(func(t *testing.T, line []byte) {
		last := everyNumber()
		if st, err := decodeLine(&StatusBuffer{}, last, line); (st == nil) == (err == nil) || !reflect.DeepEqual(last, everyNumber()) {
			t.Errorf("status %+v and error %v, after %+v", st, err, last)
		}
	})
}

func TestADeltaIsDecodedInPlaceWithoutAnAllocation(t *testing.T) {
	var buffer, kept StatusBuffer
	line, last := []byte(countingDelta), buffer.Set(everyNumber())
	before := kept.Set(last)
	allocations := testing.AllocsPerRun(10, func() {
		if _, err := decodeLine(&buffer, last, line); err != nil {
			t.Fatal(err)
		}
	})
	if allocations > 0 || reflect.DeepEqual(last, before) || !reflect.DeepEqual(before, everyNumber()) {
		t.Errorf("after %v allocations the status is %+v, and its earlier copy %+v", allocations, last, before)
	}
}

// Whole statuses of disconnected replicas took a quarter of a throttled operator's CPU during failovers.
func TestADisconnectedReplicaSendsDeltas(t *testing.T) {
	encoder := StreamEncoder{Deltas: true}
	var last *Status
	for i := range int64(3) {
		line, err := encoder.Line(&Status{Upstream: &Upstream{State: LinkConnecting, DownMillis: new(400 * i), RetryMillis: new(50 - i)}})
		if err != nil || (i > 0 && line[0] != deltaMark) {
			t.Fatalf("line %d is %q, error %v", i, line, err)
		}
		last, err = decodeLine(&StatusBuffer{}, last, bytes.TrimSpace(line))
		if err != nil || *last.Upstream.DownMillis != 400*i || *last.Upstream.RetryMillis != 50-i {
			t.Fatalf("line %d is decoded as %+v, error %v", i, last, err)
		}
	}
}
