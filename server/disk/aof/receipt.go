package aof

import (
	"sync/atomic"
	"unsafe"
)

// Receipt is a replica's note in shared memory of how much of the stream it has acknowledged. A replica acknowledges without
// waiting for its AOF, so only the receipt can tell the next process that the AOF lacks none of that. A nil Receipt says nothing.
type Receipt struct {
	memory []byte // the offset, which is 0 while the note says nothing, and then the replication ID
	id     string // as in memory
	remove func()
}

const (
	receiptIDAt = 8
	receiptSize = receiptIDAt + 40
)

func offsetIn(receipt []byte) *int64 { return (*int64)(unsafe.Pointer(&receipt[0])) }

// OpenReceipt takes over the note that an earlier process of a cluster's instance has left. The caller holds the lock of the files.
func (w Where) OpenReceipt() *Receipt {
	if w.Memory == nil || !w.Sole {
		return nil
	}
	name := w.ownerTag() + "-receipt"
	left, _ := w.Memory.Read(name) // without a note, an election expects the worst
	w.Memory.Remove(name)
	memory, remove, err := w.Memory.Make(name, receiptSize)
	if err != nil {
		return nil
	}
	r := &Receipt{memory: memory, remove: remove}
	if len(left) == receiptSize {
		r.Note(string(left[receiptIDAt:]), *offsetIn(left))
	}
	return r
}

// Note has to precede the acknowledgement of an offset in the history id. An offset of 0 withdraws the note.
func (r *Receipt) Note(id string, offset int64) {
	if r == nil {
		return
	}
	if id != r.id { // a kill must not leave the old offset beside the new ID
		atomic.StoreInt64(offsetIn(r.memory), 0)
		r.id = id
		copy(r.memory[receiptIDAt:], id)
	}
	atomic.StoreInt64(offsetIn(r.memory), offset)
}

// IsCoveredBy reports whether there is a note, and data up to an offset in the history id has all that it names.
func (r *Receipt) IsCoveredBy(id string, offset int64) bool {
	if r == nil {
		return false
	}
	noted := atomic.LoadInt64(offsetIn(r.memory))
	return noted > 0 && noted <= offset && r.id == id
}

// Close removes the note. No other call may follow.
func (r *Receipt) Close() {
	if r != nil {
		r.remove()
	}
}
