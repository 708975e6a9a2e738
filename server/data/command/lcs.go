package command

import (
	"math"
	"math/bits"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/store"
)

type lcsOptions struct {
	length, ranges, lengths bool
	minLen                  int64
}

func runLCS(c *Call) {
	a, b, ok := lcsOperands(c)
	if !ok {
		return
	}
	opts, ok := parseLCS(c)
	if !ok {
		return
	}
	table, ok := newLCSTable(c, a, b)
	if !ok {
		return
	}
	switch {
	case opts.ranges:
		table.replyRanges(c, opts)
	case opts.length:
		c.Out.Int(int64(table.length))
	default:
		c.Out.Bulk(table.subsequence())
	}
}

func lcsOperands(c *Call) (a, b []byte, ok bool) {
	x, foundX := c.FindRead(c.Args[1])
	y, foundY := c.FindRead(c.Args[2])
	if (foundX && x.Type() != store.TypeString) || (foundY && y.Type() != store.TypeString) {
		c.Fail(errLCSNotStrings)
		return nil, nil, false
	}
	// Looking the second key up removes it if it has expired, which
	// ends the validity of the first entry.
	if foundX && !foundY {
		x, foundX = c.DB.Find(c.Args[1])
	}
	if foundX {
		a = x.StringBytes(make([]byte, 0, 32))
	}
	if foundY {
		b = y.StringBytes(make([]byte, 0, 32))
	}
	return a, b, true
}

func parseLCS(c *Call) (o lcsOptions, ok bool) {
	for i := 3; i < len(c.Args); i++ {
		switch arg := c.Args[i]; {
		case equalFold(arg, "IDX"):
			o.ranges = true
		case equalFold(arg, "LEN"):
			o.length = true
		case equalFold(arg, "WITHMATCHLEN"):
			o.lengths = true
		case equalFold(arg, "MINMATCHLEN") && i+1 < len(c.Args):
			i++
			if o.minLen, ok = c.intArg(i); !ok {
				return o, false
			}
			o.minLen = max(o.minLen, 0)
		default:
			c.Fail(ErrSyntax)
			return o, false
		}
	}
	if o.ranges && o.length {
		c.Fail(errLCSLenAndIdx)
		return o, false
	}
	return o, true
}

// lcsTable holds a bit for every pair of prefixes: whether their longest common subsequence is as
// long without the last byte of b's prefix. One addition computes 64 of them (Crochemore and others,
// "A fast and practical bit-vector algorithm for the longest common subsequence problem", 2001).
type lcsTable struct {
	a, b   []byte
	spare  []uint64 // for each 64 bytes of b, a word for each byte of a
	length int      // of the subsequence of all of a and b
}

func newLCSTable(c *Call, a, b []byte) (*lcsTable, bool) {
	if len(a) >= math.MaxUint32-1 || len(b) >= math.MaxUint32-1 {
		c.Fail(errLCSTooLong)
		return nil, false
	}
	// The limit is that of Redis, whose table has four bytes for each pair.
	size := (uint64(len(a)) + 1) * (uint64(len(b)) + 1)
	if size > uint64(c.maxString())/4 {
		c.Fail(errLCSMemory)
		return nil, false
	}
	return lcsOf(a, b), true
}

func lcsOf(a, b []byte) *lcsTable {
	t := &lcsTable{a: a, b: b, spare: make([]uint64, 0, (len(b)+63)/64*len(a))}
	carries := make([]uint8, len(a)) // from one part of b to the next
	for part := range slices.Chunk(b, 64) {
		var places [256]uint64
		for j, ch := range part {
			places[ch] |= 1 << j
		}
		spare := ^uint64(0)
		for i, ch := range a {
			sum, carry := bits.Add64(spare, spare&places[ch], uint64(carries[i]))
			spare, carries[i] = sum|spare&^places[ch], uint8(carry)
			t.spare = append(t.spare, spare)
		}
		t.length += bits.OnesCount64(^spare)
	}
	return t
}

// needs reports whether a[:i+1] has more in common with b[:j+1] than with b[:j].
func (t *lcsTable) needs(i, j int) bool { return t.spare[j/64*len(t.a)+i]>>(j%64)&1 == 0 }

// backwards walks from the ends of both strings to the beginning and calls
// visit for every byte of the subsequence, the last one first, with its place
// in either string. Where two ways are equally long, the one that goes back in
// b is taken: clients see which.
func (t *lcsTable) backwards(visit func(i, j int)) {
	i, j := len(t.a), len(t.b)
	for i > 0 && j > 0 {
		switch {
		case t.a[i-1] == t.b[j-1]:
			i, j = i-1, j-1
			visit(i, j)
		case t.needs(i-1, j-1):
			i--
		default:
			j--
		}
	}
}

func (t *lcsTable) subsequence() []byte {
	n := t.length
	found := make([]byte, n)
	t.backwards(func(i, _ int) {
		n--
		found[n] = t.a[i]
	})
	return found
}

// replyRanges replies with the runs in which the subsequence is contiguous in
// both strings, the last one first, and with its length.
func (t *lcsTable) replyRanges(c *Call, o lcsOptions) {
	c.Out.Map(2)
	c.Out.BulkString("matches")
	mark, count := c.Out.Mark(), 0
	first, second, length := 0, 0, int64(0) // the run being collected
	emit := func() {
		if length == 0 || length < o.minLen {
			return
		}
		count++
		if o.lengths {
			c.Out.Array(3)
		} else {
			c.Out.Array(2)
		}
		for _, from := range [...]int{first, second} {
			c.Out.Array(2)
			c.Out.Int(int64(from))
			c.Out.Int(int64(from) + length - 1)
		}
		if o.lengths {
			c.Out.Int(length)
		}
	}
	t.backwards(func(i, j int) {
		if length > 0 && i == first-1 && j == second-1 {
			length++
		} else {
			emit()
			length = 1
		}
		first, second = i, j
	})
	emit()
	c.Out.InsertArray(mark, count)
	c.Out.BulkString("len")
	c.Out.Int(int64(t.length))
}
