package aof

import (
	"sync/atomic"
	"unsafe"
)

// Receipt is a replica's note in shared memory of how much of the stream it has acknowledged. A replica acknowledges without
// waiting for its AOF, so only the receipt can tell the next process that the AOF lacks none of that.
//
// The memory has the offset, which is 0 while the note says nothing, and then the replication ID.
type Receipt struct {
	shared Memory // nil: there is none
	name   string

	memory  []byte // nil until the first note
	remove  func()
	id      string // as in memory
	isTried bool   // to make the memory
}

const (
	receiptIDAt = 8
	receiptSize = receiptIDAt + 40
)

// Receipt returns the receipt of the log's server. What an earlier process has noted stays true until the first call of Note.
func (w Where) Receipt() *Receipt { return &Receipt{shared: w.Memory, name: w.ownerTag() + "-receipt"} }

func offsetIn(receipt []byte) *int64 { return (*int64)(unsafe.Pointer(&receipt[0])) }

// Note has to precede the acknowledgement of an offset in the history id. An offset of 0 withdraws the note.
func (r *Receipt) Note(id string, offset int64) {
	if !r.isTried && r.shared != nil {
		r.shared.Remove(r.name)
		if r.isTried = offset > 0; r.isTried {
			r.memory, r.remove, _ = r.shared.Make(r.name, receiptSize) // without a note, the next process expects the worst
		}
	}
	if r.memory == nil {
		return
	}
	if id != r.id { // a kill must not leave the old offset beside the new ID
		atomic.StoreInt64(offsetIn(r.memory), 0)
		r.id = id
		copy(r.memory[receiptIDAt:], id)
	}
	atomic.StoreInt64(offsetIn(r.memory), offset)
}

// Close removes the note.
func (r *Receipt) Close() {
	r.Note("", 0)
	if r.memory != nil {
		r.remove()
		r.memory = nil
	}
}

// IsCoveredBy reports whether an earlier process has left a note, and data up to an offset in the history id has all that it names.
func (r *Receipt) IsCoveredBy(id string, offset int64) bool {
	if r.shared == nil {
		return false
	}
	left, err := r.shared.Read(r.name)
	if err != nil || len(left) != receiptSize {
		return false
	}
	noted := atomic.LoadInt64(offsetIn(left))
	return noted > 0 && noted <= offset && string(left[receiptIDAt:]) == id
}
