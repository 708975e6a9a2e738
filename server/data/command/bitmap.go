package command

import (
	"bytes"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/bitop"
	"github.com/lockstep-db/lockstep/server/data/popcount"
	"github.com/lockstep-db/lockstep/server/data/store"
)

// Strings as arrays of bits: bit 0 is the highest bit of the first byte.
// BITFIELD is in bitfield.go.

func bitmapSpecs() []*Spec {
	unit := OneOf("unit", Token("BYTE"), Token("BIT")).From("7.0.0").Opt()
	units := []Change{{"7.0.0", "Option `BYTE|BIT`."}}
	specs := []*Spec{
		{Name: "setbit", Arity: 4, Flags: Write | DenyOOM, Run: runSetBit,
			KeySpecs: []KeySpec{KeyAt(1, 0, 1, KeyRW|KeyAccess|KeyUpdate)}, Doc: Doc{
				Since: "2.2.0", Complexity: "O(1)",
				Summary: "Sets or clears a bit of the string at a key and returns what it was",
				Args:    []Arg{Key(), NewArg("offset", ArgInteger), NewArg("value", ArgInteger)},
			}},
		{Name: "getbit", Arity: 3, Flags: ReadOnly | Fast, FirstKey: 1, LastKey: 1, Run: runGetBit, Doc: Doc{
			Since: "2.2.0", Complexity: "O(1)",
			Summary: "Returns a bit of the string at a key",
			Args:    []Arg{Key(), NewArg("offset", ArgInteger)},
		}},
		{Name: "bitcount", Arity: -2, Flags: ReadOnly, FirstKey: 1, LastKey: 1, Run: runBitCount, Doc: Doc{
			Since: "2.6.0", Complexity: "O(N) for N bytes",
			History: append(slices.Clip(units), Change{"8.0.0", "The end is optional."}),
			Summary: "Counts the bits that are set in the string at a key",
			Args: []Arg{Key(), Block("range", NewArg("start", ArgInteger),
				Block("end-unit-block", NewArg("end", ArgInteger), unit).From("8.0.0").Opt()).Opt()},
		}},
		{Name: "bitpos", Arity: -3, Flags: ReadOnly, FirstKey: 1, LastKey: 1, Run: runBitPos, Doc: Doc{
			Since: "2.8.7", Complexity: "O(N) for N bytes", History: units,
			Summary: "Finds the first set or clear bit in the string at a key",
			Args: []Arg{Key(), NewArg("bit", ArgInteger), Block("range", NewArg("start", ArgInteger),
				Block("end-unit-block", NewArg("end", ArgInteger), unit).Opt()).Opt()},
		}},
		{Name: "bitop", Arity: -4, Flags: Write | DenyOOM, Run: runBitOp,
			KeySpecs: []KeySpec{KeyAt(2, 0, 1, KeyOW|KeyUpdate), KeyAt(3, -1, 1, KeyRO|KeyAccess)}, Doc: Doc{
				Since: "2.6.0", Complexity: "O(N) for N bytes of the longest string",
				Summary: "Combines the bits of strings and stores the result",
				History: []Change{{"8.2.0", "Operations `DIFF`, `DIFF1`, `ANDOR` and `ONE`."}},
				Args: []Arg{
					OneOf("operation", Token("AND"), Token("OR"), Token("XOR"), Token("NOT"), Token("DIFF").From("8.2.0"),
						Token("DIFF1").From("8.2.0"), Token("ANDOR").From("8.2.0"), Token("ONE").From("8.2.0")),
					Key().Named("destkey"), Key().In(1).Many(),
				},
			}},
	}
	specs = append(specs, bitfieldSpecs()...)
	for _, s := range specs {
		s.Group = "bitmap"
		s.Categories |= CatBitmap
	}
	return specs
}

// bitOffset reads the offset of a bit, which must lie in a string of allowed
// length, or replies with an error. A # makes it an index of fields of a width.
func (c *Call) bitOffset(arg []byte, width int64) (int64, bool) {
	if width > 0 && len(arg) > 0 && arg[0] == '#' {
		arg = arg[1:]
	} else {
		width = 1
	}
	limit := c.maxString()
	if c.FromPrimary {
		limit = max(limit, defaultMaxBulk)
	}
	n, ok := parseInt(arg)
	if !ok || n < 0 || n >= limit*8 || n*width >= limit*8 {
		c.Fail(errBitOffset)
		return 0, false
	}
	return n * width, true
}

// growForBits makes the string at a key, which may be missing, long enough for a bit. changed
// means that the string has become longer.
func (c *Call) growForBits(key []byte, offset int64) (b []byte, changed, ok bool) {
	e, found, failed := c.findStringToWrite(key)
	if failed {
		return nil, false, false
	}
	before := -1
	if found {
		before = e.StringLen()
	}
	b, err := c.DB.GrowString(key, int(offset>>3)+1)
	if err != nil {
		c.Fail(errStringTooLong)
		return nil, false, false
	}
	if !found {
		c.created(key)
	}
	return b, len(b) != before, true
}

func runSetBit(c *Call) {
	key := c.Args[1]
	offset, ok := c.bitOffset(c.Args[2], 0)
	if !ok {
		return
	}
	on, ok := parseInt(c.Args[3])
	if !ok || on&^1 != 0 {
		c.Fail(errBitValue)
		return
	}
	b, changed, ok := c.growForBits(key, offset)
	if !ok {
		return
	}
	shift := 7 - uint(offset&7)
	before := b[offset>>3] >> shift & 1
	if changed || before != byte(on) {
		b[offset>>3] = b[offset>>3]&^(1<<shift) | byte(on)<<shift
		c.modified(EventString, "setbit", key)
	}
	c.Out.Int(int64(before))
}

func runGetBit(c *Call) {
	offset, ok := c.bitOffset(c.Args[2], 0)
	if !ok {
		return
	}
	e, found, failed := c.findString(c.Args[1])
	if failed {
		return
	}
	bit := byte(0)
	if found {
		if value := c.value(e); offset>>3 < int64(len(value)) {
			bit = value[offset>>3] >> (7 - uint(offset&7)) & 1
		}
	}
	c.Out.Int(int64(bit))
}

// bitRange is the options of BITCOUNT and BITPOS: an inclusive range in bytes or
// bits, in which negative numbers count from the end.
type bitRange struct {
	start, end int64
	hasEnd     bool
	inBits     bool
}

// parseBitRange reads the range from an argument on. If there are two mistakes, the commands
// report different ones: BITPOS checks the unit before it checks the end.
func parseBitRange(c *Call, from int, unitFirst bool) (r bitRange, ok bool) {
	r.end = -1
	n := len(c.Args) - from
	if n > 3 {
		c.Fail(ErrSyntax)
		return r, false
	}
	if n > 0 {
		if r.start, ok = c.intArg(from); !ok {
			return r, false
		}
	}
	if n > 2 && unitFirst && !r.parseUnit(c, from+2) {
		return r, false
	}
	if n > 1 {
		r.hasEnd = true
		if r.end, ok = c.intArg(from + 1); !ok {
			return r, false
		}
	}
	if n > 2 && !unitFirst && !r.parseUnit(c, from+2) {
		return r, false
	}
	return r, true
}

func (r *bitRange) parseUnit(c *Call, at int) bool {
	r.inBits = equalFold(c.Args[at], "BIT")
	if r.inBits || equalFold(c.Args[at], "BYTE") {
		return true
	}
	c.Fail(ErrSyntax)
	return false
}

// in returns the range as bits [from, to) of a string of n bytes.
func (r bitRange) in(n int) (from, to int64) {
	if r.inBits {
		return clampRange(r.start, r.end, int64(n)*8)
	}
	from, to = clampRange(r.start, r.end, int64(n))
	return from * 8, to * 8
}

func runBitCount(c *Call) {
	r, ok := parseBitRange(c, 2, false)
	if !ok {
		return
	}
	e, found, failed := c.findString(c.Args[1])
	if failed {
		return
	}
	if !found || (r.start < 0 && r.end < 0 && r.start > r.end) {
		c.Out.Int(0)
		return
	}
	value := c.value(e)
	from, to := r.in(len(value))
	c.Out.Int(countBits(value, from, to))
}

func countBits(b []byte, from, to int64) int64 {
	n := int64(0)
	for ; from < to && from&7 != 0; from++ {
		n += int64(b[from>>3] >> (7 - uint(from&7)) & 1)
	}
	for ; to > from && to&7 != 0; to-- {
		n += int64(b[(to-1)>>3] >> (7 - uint((to-1)&7)) & 1)
	}
	return n + int64(popcount.Count(b[from>>3:to>>3]))
}

func runBitPos(c *Call) {
	bit, ok := c.intArg(2)
	if !ok {
		return
	}
	if bit != 0 && bit != 1 {
		c.Fail(errBitArgument)
		return
	}
	r, ok := parseBitRange(c, 3, true)
	if !ok {
		return
	}
	e, found, failed := c.findString(c.Args[1])
	if failed {
		return
	}
	if !found { // endless zeros
		c.Out.Int(-bit)
		return
	}
	value := c.value(e)
	from, to := r.in(len(value))
	pos := findBit(value, from, to, byte(bit))
	// Without an end the string counts as continued with zeros, unless the range is empty.
	if pos < 0 && bit == 0 && !r.hasEnd && from < to {
		pos = to
	}
	c.Out.Int(pos)
}

// Long strings are compared and combined in parts of this size, which stay in the processor's
// nearest cache.
const bitsPart = 4 << 10

var (
	allClear = make([]byte, bitsPart)
	allSet   = bytes.Repeat([]byte{0xff}, bitsPart)
)

// findBit returns the position of the first bit of a value in [from, to), or -1.
func findBit(b []byte, from, to int64, bit byte) int64 {
	without := allSet
	if bit == 1 {
		without = allClear
	}
	for from < to {
		if from&7 == 0 {
			from += 8 * int64(leading(b[from>>3:to>>3], without))
			if from == to {
				break
			}
		}
		if b[from>>3]>>(7-uint(from&7))&1 == bit {
			return from
		}
		from++
	}
	return -1
}

// leading is how many bytes b begins with that are like those of pattern, which are all the
// same. It compares many of them at a time, and then fewer and fewer.
func leading(b, pattern []byte) (n int) {
	for size := len(pattern); size > 0; size /= 8 {
		for len(b)-n >= size && bytes.Equal(b[n:n+size], pattern[:size]) {
			n += size
		}
	}
	return n
}

func runBitOp(c *Call) {
	op, ok := bitOperation(c.Args[1])
	if !ok {
		c.Fail(ErrSyntax)
		return
	}
	dst, keys := c.Args[2], c.Args[3:]
	if op == bitNot && len(keys) != 1 {
		c.Fail(errBitopNot)
		return
	}
	if op.relative() && len(keys) < 2 {
		c.Fail(errBitopRelative(c.Args[1]))
		return
	}
	sources, ok := c.bitSources(keys)
	if !ok {
		return
	}
	newer := op.relative() || op == bitOne
	length := 0
	for _, s := range sources {
		length = max(length, len(s))
	}
	if length == 0 {
		if c.Remove(dst) && newer {
			c.Rewrite(delCommand, dst)
		}
		c.Out.Int(0)
		return
	}
	result, drop := c.roomFor(dst, length)
	defer drop()
	if newer {
		combineRelative(op, result, sources)
	} else {
		combineBits(op, result, sources)
	}
	c.announceOverwrite(dst, store.TypeString)
	c.DB.SetRaw(dst, result, 0)
	c.created(dst)
	c.modified(EventString, "set", dst)
	if newer { // not every replica knows this operation
		c.Rewrite(setCommand, dst, result)
	}
	c.Out.Int(int64(len(result)))
}

// roomFor is where a command can put together the string for a key: if it is long, at its final
// place in the keyspace. The bytes are not zero. drop must be called after the string is set.
func (c *Call) roomFor(key []byte, length int) (value []byte, drop func()) {
	if length >= store.LeastDraft {
		if draft := c.Keyspace.Draft(len(key), length); draft != nil {
			return draft, func() { c.Keyspace.DropDraft(draft) }
		}
	}
	return make([]byte, length), func() {}
}

type bitwise uint8

const (
	bitAnd bitwise = iota
	bitOr
	bitXor
	bitNot
	bitDiff  // in the first source and in no other
	bitDiff1 // not in the first source, but in another one
	bitAndOr // in the first source and in another one
	bitOne   // in exactly one source
)

func bitOperation(name []byte) (op bitwise, ok bool) {
	switch {
	case equalFold(name, "AND"):
		return bitAnd, true
	case equalFold(name, "OR"):
		return bitOr, true
	case equalFold(name, "XOR"):
		return bitXor, true
	case equalFold(name, "DIFF"):
		return bitDiff, true
	case equalFold(name, "DIFF1"):
		return bitDiff1, true
	case equalFold(name, "ANDOR"):
		return bitAndOr, true
	case equalFold(name, "ONE"):
		return bitOne, true
	}
	return bitNot, equalFold(name, "NOT")
}

// bitSources looks up all keys before it takes any bytes: if it finds an expired key, it removes
// it, and that invalidates bytes that it took before.
func (c *Call) bitSources(keys [][]byte) ([][]byte, bool) {
	present := make([]bool, len(keys))
	for i, key := range keys {
		var failed bool
		if _, present[i], failed = c.findString(key); failed {
			return nil, false
		}
	}
	sources := make([][]byte, len(keys))
	for i, key := range keys {
		if !present[i] {
			continue
		}
		if e, ok := c.DB.Find(key); ok {
			sources[i] = e.StringBytes(make([]byte, 0, 24))
		}
	}
	return sources, true
}

// combineBits combines strings as if the shorter ones continued with zeros. The result is as long
// as the longest of them or longer. NOT has only one, which is as long as the result.
func combineBits(op bitwise, result []byte, sources [][]byte) {
	for from := 0; from < len(result); from += bitsPart {
		into := result[from:min(len(result), from+bitsPart)]
		part := func(s []byte) []byte { return s[min(from, len(s)):min(len(s), from+bitsPart)] }
		soFar := part(sources[0])
		for _, s := range sources[1:] {
			soFar = combineInto(into, op, soFar, part(s))
		}
		switch {
		case op == bitNot:
			bitop.Xor(into, soFar, allSet[:len(soFar)])
		case len(sources) == 1:
			copy(into, soFar)
		}
		clear(into[len(soFar):])
	}
}

// combineInto puts the combination of a and b at the beginning of into, and returns it without the
// zeros with which it continues. a may be the beginning of into already.
func combineInto(into []byte, op bitwise, a, b []byte) []byte {
	if len(a) < len(b) {
		a, b = b, a
	}
	both := len(b)
	switch op {
	case bitAnd:
		bitop.And(into, a[:both], b)
		return into[:both]
	case bitOr:
		bitop.Or(into, a[:both], b)
	case bitXor:
		bitop.Xor(into, a[:both], b)
	}
	return into[:both+copy(into[both:], a[both:])]
}
