package command

import (
	"math"

	"github.com/lockstep-db/lockstep/server/data/store"
)

func runHRandField(c *Call) {
	if len(c.Args) > 2 {
		randomFields(c)
		return
	}
	e, found, failed := c.findAs(store.TypeHash, c.Args[1])
	switch {
	case failed:
	case !found:
		c.Out.Null()
	default:
		field, _ := c.hash(e).Random(c.Rand())
		c.Out.Bulk(field)
	}
}

// randomFields is HRANDFIELD with a count.
func randomFields(c *Call) {
	count, ok := c.countArg(2)
	if !ok {
		return
	}
	withValues := len(c.Args) > 3
	switch {
	case len(c.Args) > 4 || withValues && !equalFold(c.Args[3], "WITHVALUES"):
		c.Fail(ErrSyntax)
		return
	case withValues && (count < -math.MaxInt64/2 || count > math.MaxInt64/2):
		c.Fail(errOutOfRange)
		return
	}
	e, found, failed := c.findAs(store.TypeHash, c.Args[1])
	if failed {
		return
	}
	if !found || count == 0 {
		c.Out.Array(0)
		return
	}
	hash := c.hash(e)
	reply := c.pairReply(withValues)
	if count < 0 {
		draw := hash.Sampler(-count)
		c.repeat(-count, reply.begin, func() { reply.withValue(draw(c.Rand())) })
		return
	}
	n := int64(hash.Len())
	count = min(count, n)
	reply.begin(int(count))
	if count < n/sparseChoice && e.Encoding() == store.EncodingHashtable { // other hashes are small, or have fields that may be hidden
		c.drawDistinct(count, hash.Random, reply.withValue)
		return
	}
	pick := c.choose(count, n)
	hash.Each(func(field, value []byte) bool {
		if pick.next() {
			reply.withValue(field, value)
		}
		return pick.wanted > 0
	})
}
