package command

import (
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Large values are not copied into replies, but sent from where they are in the keyspace, which
// lends them. So a client that asks for many of them, or reads slowly, costs next to no memory.

// borrows reports whether a value is better lent than copied.
func (c *Call) borrows(value []byte) bool { return len(value) >= store.LeastLoan && c.Out.Borrows }

// replyLent replies with a value that is lent, or with a copy if the ID is 0.
func (c *Call) replyLent(value []byte, id store.LoanID) {
	if id == 0 {
		c.Out.Bulk(value)
		return
	}
	c.Out.BulkLoan(value, uint64(id))
}

// replyConstant appends a complete reply whose bytes never change. Its loan has the ID 0, for
// which the keyspace keeps nothing.
func (c *Call) replyConstant(reply []byte) {
	if !c.borrows(reply) {
		c.Out.Raw(reply)
		return
	}
	// As for a string, the buffer gets the type in front of the loan, and the line end behind it.
	end := len(reply) - len("\r\n")
	c.Out.Raw(reply[:1])
	c.Out.Loans = append(c.Out.Loans, resp.Loan{At: c.Out.Mark(), Data: reply[1:end]})
	c.Out.Raw(reply[end:])
}

// leastShare says that an eighth of a string is the smallest part to be lent. A loan holds all of the string, and
// the next write has to copy that.
const leastShare = 8

// replyPart replies with a part of an entry's string, or all of it.
func (c *Call) replyPart(e store.Entry, part []byte) {
	if c.borrows(part) && len(part) >= e.StringLen()/leastShare {
		c.replyLent(part, c.Keyspace.Lend(e))
		return
	}
	c.Out.Bulk(part)
}

// replyHashValue replies with the value of a field.
func (c *Call) replyHashValue(hash *store.HashView, field, value []byte) {
	if c.borrows(value) {
		c.replyLent(value, hash.Lend(field))
		return
	}
	c.Out.Bulk(value)
}

// replyElements replies with the next n elements of a list, which exist.
func (c *Call) replyElements(it store.ListIterator, n int) {
	for range n {
		if element := it.Get(c.digits()); c.borrows(element) {
			c.replyLent(element, it.Lend())
		} else {
			c.Out.Bulk(element)
		}
		it.Step()
	}
}

// replyStreamValue replies with the value that the iterator has just returned.
func (c *Call) replyStreamValue(it *store.StreamIterator, value []byte) {
	if c.borrows(value) {
		c.replyLent(it.Lend())
		return
	}
	c.Out.Bulk(value)
}
