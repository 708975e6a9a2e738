package rdb

import (
	"fmt"

	"github.com/lockstep-db/lockstep/server/data/store/listpack"
)

// The flags of an entry.
const (
	entryDeleted    = 1
	entrySameFields = 2
)

// checkStreamNode checks that a node is a sound listpack and that its frame is whole: the
// master entry with its fields, and as many entries as it says, each of the size that it
// states (package store describes nodes). Other mistakes, such as IDs out of order, only
// harm the clients that read the stream. It returns the node as listpack.Adopt does, and how many
// of its entries are not deleted.
func checkStreamNode(node []byte) (adopted []byte, entries int64, err error) {
	if node, err = listpack.Adopt(node); err != nil {
		return node, 0, err
	}
	n := nodeCheck{lp: node, at: listpack.First(node)}
	entries, deleted, fields := n.int(), n.int(), n.int()
	n.skip(fields)
	if n.int() != 0 {
		n.fail("the master entry has no end")
	}
	if entries < 0 || deleted < 0 {
		n.fail("a negative number of entries")
	}
	marked := int64(0)
	for left := entries + deleted; left > 0 && n.err == nil; left-- {
		marked += n.entry(fields) & entryDeleted
	}
	if n.at != 0 {
		n.fail("more than the entries that the node says")
	}
	if marked != deleted {
		n.fail("another number of deleted entries than the node says")
	}
	return node, entries, n.err
}

// A nodeCheck walks over a node of which only the listpack is known to be sound.
// After an error it stays where it is.
type nodeCheck struct {
	lp  []byte
	at  int // 0: the end
	err error
}

func (n *nodeCheck) fail(what string) {
	if n.err == nil {
		n.err = fmt.Errorf("byte %d: %s", n.at, what)
	}
}

func (n *nodeCheck) next() {
	if n.err == nil && n.at == 0 {
		n.at = len(n.lp) - 1
		n.fail("it ends within an entry")
	}
	if n.err == nil {
		n.at = listpack.Next(n.lp, n.at)
	}
}

// skip passes over so many elements.
func (n *nodeCheck) skip(elements int64) {
	if elements < 0 || elements > int64(len(n.lp)) {
		n.fail("a number of fields that there is no room for")
	}
	if n.err == nil && n.at != 0 {
		if behind := listpack.Skip(n.lp, n.at, int(elements)); behind != 0 {
			n.at = behind
			return
		}
	}
	// The node ends with these elements, or before the last of them.
	for ; elements > 0 && n.err == nil; elements-- {
		n.next()
	}
}

// int passes over an element that must be an integer.
func (n *nodeCheck) int() int64 {
	if n.err != nil || n.at == 0 {
		n.next()
		return 0
	}
	v, ok := listpack.Int(n.lp, n.at)
	if !ok {
		n.fail("text where a number belongs")
		return 0
	}
	n.at = listpack.Next(n.lp, n.at)
	return v
}

// entry passes over an entry of a node whose master entry has so many fields, and returns its flags.
func (n *nodeCheck) entry(fields int64) (flags int64) {
	if n.err == nil && n.at != 0 && n.lp[n.at] > 0x7F { // trimming overwrites them in place
		n.fail("flags that do not take one byte")
	}
	flags = n.int()
	n.int()
	n.int()
	size := 3 + fields
	if flags&entrySameFields != 0 {
		n.skip(fields)
	} else {
		own := n.int()
		n.skip(own)
		n.skip(own)
		size = 3 + 1 + 2*own
	}
	if n.int() != size {
		n.fail("an entry states another size than it has")
	}
	return flags
}
