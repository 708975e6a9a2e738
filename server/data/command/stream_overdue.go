package command

import (
	"math"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// XREADGROUP with CLAIM: before new entries a consumer gets those that any consumer got
// long ago and did not acknowledge.

const (
	errReadClaimOption   ReplyError = "ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead."
	errReadClaimIdle     ReplyError = "ERR min-idle-time is not an integer or out of range"
	errReadClaimNegative ReplyError = "ERR min-idle-time must be a positive integer"
)

func (o *readOptions) parseClaim(c *Call, i int, grouped bool) (ok bool) {
	if !grouped {
		c.Fail(errReadClaimOption)
		return false
	}
	if o.minIdle, ok = parseInt(c.Args[i]); !ok {
		c.Fail(errReadClaimIdle)
		return false
	}
	if o.minIdle < 0 {
		c.Fail(errReadClaimNegative)
		return false
	}
	o.claims = true
	return true
}

// overdue finds the entries of a group that have been pending for long enough, the longest
// first, as many as were asked for. Without any it notes when there will be one.
func (o *readOptions) overdue(c *Call, s *store.Stream, g *store.StreamGroup) []store.OverdueEntry {
	if !o.claims {
		return nil
	}
	all, next := s.Overdue(g, c.Now-o.minIdle, int(o.limit))
	if next > 0 && o.minIdle <= math.MaxInt64-next {
		if at := next + o.minIdle; o.retry == 0 || at < o.retry {
			o.retry = at
		}
	}
	return all
}

// takeOver replies with overdue entries and makes them pending at the consumer. It returns how many had room.
func (r *groupReader) takeOver(overdue []store.OverdueEntry) (n int64) {
	it := r.s.Finder()
	for _, e := range overdue {
		if !r.hasRoom(r.c, n) {
			break
		}
		n++
		r.entries++
		it.Seek(e.ID) // it is there: overdue has looked
		r.c.replyDelivery(&it, max(r.c.Now-max(e.Time, 0), 0), e.Count)
		r.hand(e.ID, deliveredAgain(e.Count))
		r.to.Active = r.c.Now
	}
	return n
}

// replyDelivery replies with an entry, for how many milliseconds it had been pending, and
// how often it was delivered before.
func (c *Call) replyDelivery(it *store.StreamIterator, idle, count int64) {
	c.Out.Array(4)
	c.replyContent(it)
	c.Out.Int(idle)
	c.Out.Int(count)
}
