package command

import (
	"bytes"
	"math"
	"slices"
)

// LMOVEM and BLMOVEM of Redis 8.10. Their effects are pops and pushes, which every replica knows.

var lpushCommand = []byte("LPUSH")

// perEffect is how many elements or members one effect of a move names, so that no replica has to buffer a
// whole collection as one command.
const perEffect = 1000

func listMoveManySpecs() []*Spec {
	ends := append(fromToArgs[:2:2], listEnd("wherefrom"), listEnd("whereto"))
	howMany := Block("how-many",
		OneOf("selector", NewArg("count", ArgInteger).After("COUNT"), NewArg("exactly", ArgInteger).After("EXACTLY")),
		OneOf("ordering", Token("OBO"), Token("BULK"))).Opt()
	return []*Spec{
		{Name: "lmovem", Arity: -5, Flags: Write | DenyOOM, KeySpecs: fromTo, Run: runLMoveM, Doc: Doc{
			Since: "8.10.0", Complexity: "O(N) for N elements moved",
			Summary: "Moves several elements from an end of a list to an end of another one and returns them",
			Args:    slices.Concat(ends, []Arg{howMany}),
		}},
		{Name: "blmovem", Arity: -6, Flags: Write | DenyOOM | Blocking, KeySpecs: fromTo, Run: runBLMoveM, Doc: Doc{
			Since: "8.10.0", Complexity: "O(N) for N elements moved",
			Summary: "Moves several elements from an end of a list to an end of another one, or waits for them",
			Args:    slices.Concat(ends, []Arg{timeout, howMany}),
		}},
	}
}

type listMoveOptions struct {
	fromLeft, toLeft bool
	count            int64
	exactly          bool // all of count, or none
	bulk             bool // the elements keep their order; otherwise they are pushed in the order of their pops
}

// parseListMove reads the ends, and the options that begin at an index.
func parseListMove(c *Call, at int) (o listMoveOptions, ok bool) {
	if o.fromLeft, ok = c.endArg(3); !ok {
		return o, false
	}
	if o.toLeft, ok = c.endArg(4); !ok {
		return o, false
	}
	options := c.Args[at:]
	if len(options) == 0 {
		o.count = 1
		return o, true
	}
	o.exactly = equalFold(options[0], "EXACTLY")
	if len(options) != 3 || (!o.exactly && !equalFold(options[0], "COUNT")) {
		c.Fail(ErrSyntax)
		return o, false
	}
	if o.count, ok = c.rangeArg(at+1, 1, math.MaxInt64, errPopCount); !ok {
		return o, false
	}
	o.bulk = equalFold(options[2], "BULK")
	if !o.bulk && !equalFold(options[2], "OBO") {
		c.Fail(ErrSyntax)
		return o, false
	}
	return o, true
}

func runLMoveM(c *Call) {
	if o, ok := parseListMove(c, 5); ok && !c.moveMany(o) {
		c.Out.NullArray()
	}
}

func runBLMoveM(c *Call) {
	o, ok := parseListMove(c, 6)
	if !ok {
		return
	}
	if deadline, ok := c.timeoutArg(5); ok && !c.moveMany(o) {
		c.awaitList(c.Args[1:2], deadline)
	}
}

// moveMany replies with the moved elements as they stand in the destination. It returns false, without a reply, if the
// source has too few.
func (c *Call) moveMany(o listMoveOptions) (replied bool) {
	from, to := c.Args[1], c.Args[2]
	source, found, failed := c.findListToWrite(from)
	if failed || !found {
		return failed
	}
	length := source.List().Len()
	if o.exactly && int64(length) < o.count {
		return false
	}
	_, exists, failed := c.findListToWrite(to)
	if failed {
		return true
	}
	source, _ = c.DB.Find(from) // the second look-up may have moved the entry
	moved := make([][]byte, min(o.count, int64(length)))
	it := fromEnd(source.List(), o.fromLeft)
	for i := range moved {
		moved[i] = c.keep(it.Get(c.digits()))
		it.Step()
	}
	if (o.bulk && !o.fromLeft) || (!o.bulk && o.toLeft) {
		slices.Reverse(moved)
	}
	c.Out.Array(len(moved))
	for _, element := range moved {
		c.Out.Bulk(element)
	}
	c.suppress()
	rest := length
	if bytes.Equal(from, to) && len(moved) == length {
		// To pop first would delete the key, and with it its TTL.
		c.pushMoved(to, false, moved)
		c.popMoved(from, true, len(moved))
	} else {
		rest = c.popMoved(from, o.fromLeft, len(moved))
		c.pushMoved(to, o.toLeft, moved)
	}
	c.Changed(len(moved))
	c.tellPushed(to, o.toLeft, !exists)
	c.tellPopped(from, o.fromLeft, rest)
	return true
}

// popMoved removes n elements, and returns how many are left.
func (c *Call) popMoved(key []byte, left bool, n int) (rest int) {
	e, _ := c.DB.Find(key)
	rest = c.DB.ListPop(key, e, left, n)
	c.Also(popCommand(left), key, c.spell(int64(n)))
	return rest
}

// pushMoved adds elements so that they stand in the given order. It may reverse the slice.
func (c *Call) pushMoved(key []byte, left bool, elements [][]byte) {
	name := rpushCommand
	if left {
		name = lpushCommand
		slices.Reverse(elements)
	}
	for some := range slices.Chunk(elements, perEffect) {
		c.DB.ListPush(key, left, some...)
		c.Also(slices.Concat([][]byte{name, key}, some)...)
	}
}
