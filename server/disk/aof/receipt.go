package aof

import (
	"sync/atomic"
	"unsafe"
)

// Receipt has two notes in shared memory for the next process, which the AOF cannot tell what was acknowledged. A nil Receipt says
// nothing.
type Receipt struct {
	// sent is how much of the stream a replica has acknowledged. A replica does that without waiting for its AOF, so only the note can
	// tell that the AOF lacks none of it.
	sent note
	// safe is how much of the stream a primary in quorum mode knows to be safe.
	safe   note
	remove func()
}

// note is a position in the stream.
type note struct {
	memory []byte // the offset, which is 0 while the note says nothing, and then the replication ID
	id     string // as in memory
}

const (
	noteIDAt = 8
	noteSize = noteIDAt + 40
)

func (n *note) offset() *int64 { return (*int64)(unsafe.Pointer(&n.memory[0])) }

func (n *note) set(id string, offset int64) {
	if id != n.id { // a kill must not leave the old offset beside the new ID
		atomic.StoreInt64(n.offset(), 0)
		n.id = id
		copy(n.memory[noteIDAt:], id)
	}
	atomic.StoreInt64(n.offset(), offset)
}

func (n *note) copyFrom(memory []byte) {
	left := note{memory: memory}
	n.set(string(memory[noteIDAt:]), *left.offset())
}

// OpenReceipt takes over the notes that an earlier process of a cluster's instance has left. The caller holds the lock of the files.
func (w Where) OpenReceipt() *Receipt {
	if w.Memory == nil || !w.Sole {
		return nil
	}
	name := w.ownerTag() + "-receipt"
	left, _ := w.Memory.Read(name) // without a note, an election expects the worst
	w.Memory.Remove(name)
	memory, remove, err := w.Memory.Make(name, 2*noteSize)
	if err != nil {
		return nil
	}
	r := &Receipt{sent: note{memory: memory[:noteSize]}, safe: note{memory: memory[noteSize:]}, remove: remove}
	if len(left) == len(memory) {
		r.sent.copyFrom(left[:noteSize])
		r.safe.copyFrom(left[noteSize:])
	}
	return r
}

// Note has to precede the acknowledgement of an offset in the history id. An offset of 0 withdraws the note.
func (r *Receipt) Note(id string, offset int64) {
	if r != nil {
		r.sent.set(id, offset)
	}
}

// IsCoveredBy reports whether Note has left a note, and data up to an offset in the history id has all that it names.
func (r *Receipt) IsCoveredBy(id string, offset int64) bool {
	if r == nil {
		return false
	}
	noted := atomic.LoadInt64(r.sent.offset())
	return noted > 0 && noted <= offset && r.sent.id == id
}

// NoteSafe records that replies may show the history id up to an offset.
func (r *Receipt) NoteSafe(id string, offset int64) {
	if r != nil {
		r.safe.set(id, offset)
	}
}

// Safe returns what NoteSafe has last recorded, also in an earlier process. The offset is 0 if there is no such note.
func (r *Receipt) Safe() (id string, offset int64) {
	if r == nil {
		return "", 0
	}
	return r.safe.id, atomic.LoadInt64(r.safe.offset())
}

// Close removes the notes. No other call may follow.
func (r *Receipt) Close() {
	if r != nil {
		r.remove()
	}
}
