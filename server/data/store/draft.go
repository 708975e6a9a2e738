package store

// A large value that arrives over the network is received at its final place: in a block with room
// in front for what its entry or its field needs there. The block is lent to the receiver, so the
// value stays readable whatever the request does to its key.

// LeastDraft is the length in bytes from which on that is cheaper than a copy.
const LeastDraft = LeastLoan

// Unnamed, in place of the length of a name, asks Keyspace.Draft for a value that has none: an
// element of a list, or a message.
const Unnamed = -1

// A Draft is the room for a value that is still to come. It is as long as the value.
type Draft []byte

// drafts are the blocks of all that have not been dropped, by their values' first bytes.
type drafts struct {
	blocks map[*byte]handle
	bytes  int    // of those that no key has taken over
	placed handle // the block that the entry which is about to be written is to have; 0: a new one
}

// Draft makes room for a value of length bytes, LeastDraft to MaxLen, whose key or field will have
// nameLen bytes. The first string, hash or list that is given the value takes the room over
// instead of copying, if it suits it; the caller must not write to it from then on. Whether or not
// that has happened, the bytes stay as they are until DropDraft, which must be called once.
//
// Draft returns nil when the operating system refuses the memory.
func (k *Keyspace) Draft(nameLen, length int) Draft {
	a, from := k.arena, draftAt(nameLen, length)
	h := a.tryAlloc(from + length)
	if h == 0 {
		return nil
	}
	d := Draft(a.block(h)[from:][:length:length])
	a.drafts.blocks[&d[0]] = h
	a.drafts.bytes += a.capacity(h)
	a.loans.blocks[h] = loan{times: 1, owner: ownedByReceiver}
	return d
}

// draftAt is where in its block the value begins.
func draftAt(nameLen, length int) int {
	if nameLen == Unnamed {
		return 0
	}
	return shape{key: nameLen, val: length}.valAt()
}

// DropDraft ends the caller's use of a draft. It is freed, unless a key or a loan still needs it.
func (k *Keyspace) DropDraft(d Draft) {
	a := k.arena
	h := a.draftOf(d)
	delete(a.drafts.blocks, &d[0])
	if a.loans.blocks[h].owner == ownedByReceiver {
		a.drafts.bytes -= a.capacity(h)
		a.free(h)
	}
	k.Return(LoanID(h))
}

// IsDraft reports whether a value lies in a draft that has not been dropped.
func (k *Keyspace) IsDraft(value []byte) bool { return k.arena.draftOf(value) != 0 }

// LendDraft is Keyspace.Lend for a value that lies in a draft. The loan may outlast DropDraft.
func (k *Keyspace) LendDraft(d Draft) LoanID { return k.arena.lend(k.arena.draftOf(d)) }

// draftOf is the block of the draft that a value lies in; 0 if there is none.
func (a *arena) draftOf(value []byte) handle {
	if len(value) < LeastDraft {
		return 0
	}
	return a.drafts.blocks[&value[0]]
}

// adopt hands the caller the block that a value was received into, if there is one that is still
// to be had and has room for a name of this length. Otherwise it returns 0.
func (a *arena) adopt(nameLen int, value []byte) handle {
	h := a.draftOf(value)
	if h == 0 {
		return 0
	}
	lent, from := a.loans.blocks[h], draftAt(nameLen, len(value))
	if lent.owner != ownedByReceiver || from >= a.capacity(h) || &a.block(h)[from] != &value[0] {
		return 0
	}
	lent.owner = ownedByKey
	a.loans.blocks[h] = lent
	a.drafts.bytes -= a.capacity(h)
	return h
}

// place is the block for an entry of size bytes.
func (a *arena) place(size int) handle {
	if h := a.drafts.placed; h != 0 {
		a.drafts.placed = 0
		return h
	}
	return a.alloc(size)
}

// putAdopted is put for a value of size bytes that is at its place in block h already.
func (m *members) putAdopted(name []byte, h handle, size int) (added bool) {
	hash := m.hash(name)
	p, old := m.table.find(hash, name)
	if m.frozen != nil {
		m.frozen.changing(m, hash, name, old, true)
	}
	m.makeMember(h, name, size)
	if old == 0 {
		m.table.insert(hash, h)
		return true
	}
	p.setHandle(h)
	m.drop(old)
	return false
}
