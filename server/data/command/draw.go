package command

import (
	"math/bits"
	"math/rand/v2"
)

// Drawing elements of collections at random, for HRANDFIELD, SRANDMEMBER,
// ZRANDMEMBER and SPOP.

// repeat replies with n elements, among which one may come several times: begin writes the
// header, and one draws an element. Redis would continue until it has no memory left. This server
// refuses a reply that would exceed maxRepeated bytes, as soon as the elements drawn so far show
// that it would.
func (c *Call) repeat(n int64, begin func(n int), one func()) {
	mark := c.Out.Mark()
	begin(int(n))
	for i := int64(1); i <= n && !c.Out.Full(); i++ {
		one()
		written := len(c.Out.Buf) - mark
		if (i >= sampleDraws || written >= sampleBytes) && written > maxRepeated/int(n)*int(i) {
			// This discards the written part, and its memory.
			c.Out.Buf = append([]byte(nil), c.Out.Buf[:mark]...)
			c.Fail(errReplyTooLong)
			return
		}
	}
}

const (
	maxRepeated = 512 << 20
	// After this many elements, or bytes, the average length predicts the length of the whole
	// reply.
	sampleDraws = 64
	sampleBytes = 4 << 20
)

// sparseChoice is how many times more elements than wanted a collection must have, so that
// drawing them one by one until all are different is quick.
const sparseChoice = 3

// drawDistinct draws elements until it has so many different ones.
func (c *Call) drawDistinct(count int64, draw func(r uint64) (element, value []byte), take func(element, value []byte)) {
	seen := make(map[string]bool, count)
	for int64(len(seen)) < count {
		element, value := draw(c.Rand())
		if !seen[string(element)] {
			seen[string(element)] = true
			take(element, value)
		}
	}
}

// A choice picks a number of elements out of a sequence that is walked once, all
// with the same chance (selection sampling).
type choice struct {
	random       rand.PCG // quicker than a call of Env.Rand for each element
	wanted, left int64
}

func (c *Call) choose(wanted, of int64) *choice {
	return &choice{*rand.NewPCG(c.Rand(), c.Rand()), wanted, of}
}

// next reports whether the next element is picked.
func (p *choice) next() bool {
	drawn, _ := bits.Mul64(p.random.Uint64(), uint64(p.left))
	picked := int64(drawn) < p.wanted
	p.left--
	if picked {
		p.wanted--
	}
	return picked
}
