package wire

import (
	"unsafe"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// A lent value is retained when only unsent replies keep it in memory: a message, or a value whose key has changed.
// Many clients can wait for the same one. It counts towards the output limit of each (Output.Kept), because each is
// that far behind, but only once towards the memory of all clients (Pool.Retained).

// The Pool marks the IDs of loans with these bits, which a store.LoanID never has.
const (
	retained = 1 << 63 // the loan is counted in Pool.retained
	onHeap   = 1 << 62 // the rest of the ID numbers a message that the keyspace knows nothing of
)

// retainedValues are those that a Pool has found, by the IDs of their loans.
type retainedValues struct {
	byID  map[uint64]retainedValue
	bytes int // their sum

	lastOnHeap uint64 // the ID of the newest message on the heap
}

type retainedValue struct {
	bytes int
	loans int   // that refer to it
	first *byte // of a message on the heap
}

// Retained is how many bytes of retained values all clients together keep in memory, as far as their loans were weighed.
func (p *Pool) Retained() int { return p.retained.bytes }

// LoanList is how many bytes the list of o's loans takes.
func (o *Output) LoanList() int { return cap(o.Loans) * int(unsafe.Sizeof(resp.Loan{})) }

// ShareMessage appends a string that other clients get too, without a copy. It is a draft of the keyspace, or bytes
// on the heap that never change. All receivers must get it before the next message is shared.
func (p *Pool) ShareMessage(o *Output, message []byte) {
	if p.keyspace.IsDraft(message) {
		o.BulkLoan(message, uint64(p.keyspace.LendDraft(message)))
		o.Kept += p.weigh(&o.Loans[len(o.Loans)-1])
		return
	}
	r := &p.retained
	if r.byID[r.lastOnHeap].first != &message[0] {
		r.lastOnHeap = (r.lastOnHeap + 1) | onHeap | retained
	}
	r.add(r.lastOnHeap, retainedValue{bytes: len(message), first: &message[0]})
	o.BulkLoan(message, r.lastOnHeap)
	o.Kept += len(message)
}

// add counts one more loan of a value.
func (r *retainedValues) add(id uint64, value retainedValue) {
	value.loans = r.byID[id].loans
	if value.loans == 0 {
		r.bytes += value.bytes
	}
	value.loans++
	r.byID[id] = value
}

// weigh returns how many bytes a loan retains, and counts them if it has not yet.
func (p *Pool) weigh(l *resp.Loan) int {
	if l.ID&retained != 0 {
		return p.retained.byID[l.ID].bytes
	}
	bytes := p.keyspace.KeptFor(store.LoanID(l.ID))
	if bytes > 0 {
		l.ID |= retained
		p.retained.add(l.ID, retainedValue{bytes: bytes})
	}
	return bytes
}

// endLoan gives a loan back, and returns how many bytes it was found to retain.
func (p *Pool) endLoan(l *resp.Loan) int {
	if l.ID&onHeap == 0 {
		p.keyspace.Return(store.LoanID(l.ID &^ retained))
	}
	if l.ID&retained == 0 {
		return 0
	}
	r := &p.retained
	value := r.byID[l.ID]
	value.loans--
	if value.loans > 0 {
		r.byID[l.ID] = value
	} else {
		r.bytes -= value.bytes
		delete(r.byID, l.ID)
	}
	return value.bytes
}

// WeighLoans computes how much memory is in use only because o has not yet read values whose
// keys have since been changed or deleted, or that never had a key, as messages.
func (p *Pool) WeighLoans(o *Output) {
	o.Kept = 0
	for i := range o.Loans {
		bytes := p.weigh(&o.Loans[i])
		if i == 0 || o.Loans[i].ID != o.Loans[i-1].ID { // the values of a stream's node follow each other, and share it
			o.Kept += bytes
		}
	}
}

// weighEvery is by how many bytes the memory that loans keep may grow before LoansHaveGrown looks whose it is.
const weighEvery = 1 << 20

// weighShare lets that memory grow by a 16th of what a client keeps already, if that is more. Weighing
// visits all of its loans, so fixed steps would take quadratic time. A client with a limit of 160 MiB
// can thus exceed it by 10 MiB.
const weighShare = 16

// LoansHaveGrown reports whether to check the output limit of a client that reads large values and changes them
// by turns. Each of its short requests then leaves an old value behind, and the cron would come too late.
func (p *Pool) LoansHaveGrown(o *Output) bool {
	kept := p.keyspace.Kept()
	o.weighedAt = min(o.weighedAt, kept)
	if kept-o.weighedAt < max(weighEvery, o.Kept/weighShare) {
		return false
	}
	o.weighedAt = kept
	p.WeighLoans(o)
	return true
}
