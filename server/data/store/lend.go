package store

import "github.com/lockstep-db/lockstep/server/data/store/listpack"

// A large string is not copied in order to be sent: it is lent. The lent bytes stay
// unchanged at their place until they are returned, whatever happens to their key. A
// write changes the string in another block, and a block that is freed meanwhile is kept
// until then. The same goes for a large value in a hash, a list or a stream.

// LeastLoan is the length in bytes from which on a value can be lent. Below it a copy is
// cheaper than the bookkeeping.
const LeastLoan = 12 << 10

// loans are the blocks that are lent.
type loans struct {
	blocks map[handle]loan
	kept   int // bytes of blocks that belong to no entry any more
	queued int // the part of kept that had to wait for its turn in a cut
}

type loan struct {
	times  int // how often it is lent
	owner  blockOwner
	queued bool // a cut has borrowed it while it was busy with another value
}

// blockOwner says who has a lent block besides those that borrow it.
type blockOwner uint8

const (
	ownedByKey      blockOwner = iota
	ownedByReceiver            // it is a draft
	ownedByNobody              // it is freed when the last loan ends
)

// A LoanID names a block that is lent. 0 says that nothing could be lent.
type LoanID uint64

// Lend keeps the string of an entry, which is at least LeastLoan bytes long, as it is
// until Return is called with what Lend returns: the slice got from StringBytes stays
// valid. The same string can be lent many times, and is returned as often.
func (k *Keyspace) Lend(e Entry) LoanID { return k.arena.lend(e.h) }

// Lend is Keyspace.Lend for the value of a field that exists. A packed hash lends nothing.
func (v HashView) Lend(field []byte) LoanID {
	if v.large == nil {
		return 0
	}
	return v.large.table.arena.lend(v.large.find(field))
}

// Lend is Keyspace.Lend for the present element. A list lends only elements that have a node of
// their own, which never changes.
func (it *ListIterator) Lend() LoanID {
	if !it.plain {
		return 0
	}
	return it.object.arena.lend(it.object.nodes()[it.node].block)
}

// Lend is Keyspace.Lend for the value that Field has returned. It returns the value again: what Field
// returns may lie within the iterator, which would have to be on the heap if a reply kept that.
func (it *StreamIterator) Lend() (value []byte, id LoanID) {
	return listpack.Get(it.lp, listpack.Prev(it.lp, it.restAt), nil), it.s.ks.arena.lend(it.s.nodes.val(it.at).h)
}

// lend keeps a block as it is. It is larger than maxSlab, so compaction does not move it.
func (a *arena) lend(h handle) LoanID {
	l := &a.loans
	lent := l.blocks[h]
	lent.times++
	l.blocks[h] = lent
	return LoanID(h)
}

// Return ends one loan. For the ID 0 it does nothing.
func (k *Keyspace) Return(id LoanID) {
	a, h := k.arena, handle(id)
	lent := a.loans.blocks[h]
	if lent.times--; lent.times > 0 {
		a.loans.blocks[h] = lent
		return
	}
	delete(a.loans.blocks, h)
	if lent.owner == ownedByNobody {
		a.loans.kept -= a.capacity(h)
		a.free(h)
	}
}

// Kept is how many bytes all loans keep in use that belong to no key any more.
func (k *Keyspace) Kept() int { return k.arena.loans.kept }

// KeptFor is how many bytes a loan keeps in use: 0 as long as the value belongs to a key.
// Several loans of one block keep the same bytes.
func (k *Keyspace) KeptFor(id LoanID) int {
	if k.arena.loans.blocks[handle(id)].owner == ownedByKey {
		return 0
	}
	return k.arena.capacity(handle(id))
}

// isLent reports whether a block must stay as it is.
func (a *arena) isLent(h handle) bool {
	if len(a.loans.blocks) == 0 {
		return false
	}
	_, lent := a.loans.blocks[h]
	return lent
}

// keep puts the freeing of a block off if it is lent.
func (l *loans) keep(h handle, capacity int) bool {
	lent, ok := l.blocks[h]
	if !ok {
		return false
	}
	lent.owner = ownedByNobody
	l.blocks[h] = lent
	l.kept += capacity
	if lent.queued {
		l.queued += capacity
	}
	return true
}

// enqueue marks a lent block that still belongs to its key, so that loans.queued counts it once it does not.
func (a *arena) enqueue(h handle) {
	lent := a.loans.blocks[h]
	lent.queued = true
	a.loans.blocks[h] = lent
}

// dequeue takes that mark off a lent block, if it has it.
func (a *arena) dequeue(h handle) {
	lent := a.loans.blocks[h]
	if lent.queued && lent.owner == ownedByNobody {
		a.loans.queued -= a.capacity(h)
	}
	lent.queued = false
	a.loans.blocks[h] = lent
}

// own gives the entry in block h, found at p, a block that may be changed.
func (s *space) own(p place, h handle) handle {
	a := s.ks.arena
	if !a.isLent(h) {
		return h
	}
	old := a.block(h)
	size := shapeOf(old).size()
	target := a.alloc(size)
	copy(a.block(target), old[:size])
	if old[atFlags]&flagVolatile != 0 {
		s.volatile.set(indexOf(old), target)
	}
	p.setHandle(target)
	a.free(h)
	return target
}
