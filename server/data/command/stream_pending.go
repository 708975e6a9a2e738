package command

import (
	"github.com/lockstep-db/lockstep/server/data/store"
)

func runXAck(c *Call) {
	s, ok := c.findStreamToEdit(c.Args[1])
	if !ok {
		return
	}
	g := groupOf(s, c.Args[2])
	if g == nil {
		c.Out.Int(0)
		return
	}
	var few [8]store.StreamID
	ids, ok := c.manyIDArgs(3, few[:0])
	if !ok {
		return
	}
	n := 0
	for _, id := range ids {
		if g.Acknowledge(id) {
			n++
		}
	}
	c.Changed(n)
	c.Out.Int(int64(n))
}

// pendingOptions are the options of XPENDING that ask for single entries.
type pendingOptions struct {
	minIdle    int64
	start, end store.StreamID
	limit      int64
	consumer   []byte // nil: all
}

func parsePending(c *Call) (o pendingOptions, ok bool) {
	if len(c.Args) < 6 || len(c.Args) > 9 {
		c.Fail(ErrSyntax)
		return o, false
	}
	at := 3
	if equalFold(c.Args[at], "IDLE") {
		if o.minIdle, ok = c.intArg(at + 1); !ok {
			return o, false
		}
		if len(c.Args) < 8 {
			c.Fail(ErrSyntax)
			return o, false
		}
		at += 2
	}
	if o.limit, ok = c.intArg(at + 2); !ok {
		return o, false
	}
	if o.start, ok = c.intervalStart(at); !ok {
		return o, false
	}
	if o.end, ok = c.intervalEnd(at + 1); !ok {
		return o, false
	}
	if at+3 < len(c.Args) {
		o.consumer = c.Args[at+3]
	}
	return o, true
}

func runXPending(c *Call) {
	summary := len(c.Args) == 3
	var opts pendingOptions
	if !summary {
		var ok bool
		if opts, ok = parsePending(c); !ok {
			return
		}
	}
	s, ok := c.findStream(c.Args[1])
	if !ok {
		return
	}
	g := c.existingGroup(s, c.Args[1], c.Args[2])
	switch {
	case g == nil:
	case summary:
		c.replyPendingSummary(g)
	default:
		opts.reply(c, g)
	}
}

func (c *Call) replyPendingSummary(g *store.StreamGroup) {
	c.Out.Array(4)
	c.Out.Int(int64(g.Pending()))
	first, _, ok := g.NextPending(store.StreamID{})
	if !ok {
		c.Out.Null()
		c.Out.Null()
		c.Out.NullArray()
		return
	}
	c.replyID(first)
	c.replyID(g.LastPending())
	mark, n := c.Out.Mark(), 0
	next := g.ConsumerCursor()
	for consumer := next(); consumer != nil; consumer = next() {
		if consumer.Pending() > 0 {
			c.Out.Array(2)
			c.Out.BulkString(consumer.Name())
			c.Out.BulkInt(int64(consumer.Pending()))
			n++
		}
	}
	c.Out.InsertArray(mark, n)
}

// reply replies with single pending entries.
func (o *pendingOptions) reply(c *Call, g *store.StreamGroup) {
	var of *store.StreamConsumer
	if o.consumer != nil {
		if of = g.Consumer(o.consumer); of == nil {
			c.Out.Array(0)
			return
		}
	}
	mark, n := c.Out.Mark(), int64(0)
	eachPending(g, of, o.start, o.end, func(id store.StreamID, d *store.StreamDelivery) bool {
		if n >= o.limit {
			return false
		}
		idle := int64(-1)
		if !d.Released() {
			idle = c.Now - d.Time
			if o.minIdle != 0 && idle < o.minIdle {
				return true
			}
			idle = max(idle, 0)
		}
		n++
		c.Out.Array(4)
		c.replyID(id)
		c.Out.BulkString(g.Owner(d).Name())
		c.Out.Int(idle)
		c.Out.Int(d.Count)
		return true
	})
	c.Out.InsertArray(mark, int(n))
}

// eachPending visits what is pending at a consumer, or at any when of is nil,
// from one ID to another until visit returns false. visit may change the group.
func eachPending(g *store.StreamGroup, of *store.StreamConsumer, from, to store.StreamID, visit func(store.StreamID, *store.StreamDelivery) bool) {
	for ok := true; ok; {
		var id store.StreamID
		var d *store.StreamDelivery
		if of == nil {
			id, d, ok = g.NextPending(from)
		} else if id, ok = of.NextPending(from); ok {
			d = g.Delivery(id)
		}
		if !ok || to.Less(id) || !visit(id, d) {
			return
		}
		from, ok = id.Next()
	}
}
