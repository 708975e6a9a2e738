package command

import (
	"fmt"
	"math"

	"github.com/lockstep-db/lockstep/server/data/store"
)

const (
	errClaimMinIdle     ReplyError = "ERR Invalid min-idle-time argument for XCLAIM"
	errClaimIdle        ReplyError = "ERR Invalid IDLE option argument for XCLAIM"
	errClaimTime        ReplyError = "ERR Invalid TIME option argument for XCLAIM"
	errClaimRetryCount  ReplyError = "ERR Invalid RETRYCOUNT option argument for XCLAIM"
	errAutoClaimMinIdle ReplyError = "ERR Invalid min-idle-time argument for XAUTOCLAIM"
	errAutoClaimCount   ReplyError = "ERR COUNT must be > 0"
)

func errClaimOption(option []byte) ReplyError {
	return ReplyError(fmt.Sprintf("ERR Unrecognized XCLAIM option '%s'", quoted(option, len(option))))
}

var (
	xclaimCommand    = []byte("XCLAIM")
	zeroArg          = []byte("0")
	timeOption       = []byte("TIME")
	retryCountOption = []byte("RETRYCOUNT")
	forceOption      = []byte("FORCE")
	justIDOption     = []byte("JUSTID")
	lastIDOption     = []byte("LASTID")
)

// claimed says to whom, when and how often an entry was delivered.
type claimed struct {
	consumer    []byte
	time, count int64
}

// alsoClaim adds the effect of entries that were delivered alike, and of the group's new last ID.
func (c *Call) alsoClaim(key, name []byte, g *store.StreamGroup, d claimed, ids ...[]byte) {
	var room [claimsTogether + 13][]byte
	effect := append(append(room[:0], xclaimCommand, key, name, d.consumer, zeroArg), ids...)
	c.Also(append(effect, timeOption, c.spell(d.time), retryCountOption, c.spell(d.count),
		forceOption, justIDOption, lastIDOption, c.spellID(g.LastID))...)
}

// claimsTogether is how many entries share an effect at most. The effect's other 13 arguments then count for little.
const claimsTogether = 32

// claimOptions are the options of XCLAIM.
type claimOptions struct {
	minIdle       int64
	ids           []store.StreamID
	time          int64
	retries       int64 // -1: not given
	force, justID bool
	last          store.StreamID
}

func parseClaim(c *Call, ids []store.StreamID) (o claimOptions, ok bool) {
	o.retries = -1
	o.time = -1
	if o.minIdle, ok = parseInt(c.Args[4]); !ok {
		c.Fail(errClaimMinIdle)
		return o, false
	}
	o.minIdle = max(o.minIdle, 0)
	i := 5
	for ; i < len(c.Args); i++ {
		id, ok := parseStreamID(c.Args[i], 0)
		if !ok {
			break // an option, it is to be hoped
		}
		ids = append(ids, id)
	}
	o.ids = ids
	for ; i < len(c.Args); i++ {
		more := i+1 < len(c.Args)
		switch arg := c.Args[i]; {
		case equalFold(arg, "FORCE"):
			o.force = true
		case equalFold(arg, "JUSTID"):
			o.justID = true
		case more && equalFold(arg, "IDLE"):
			i++
			if o.time, ok = c.claimArg(i, errClaimIdle); !ok {
				return o, false
			}
			o.time = c.Now - o.time
		case more && equalFold(arg, "TIME"):
			i++
			if o.time, ok = c.claimArg(i, errClaimTime); !ok {
				return o, false
			}
		case more && equalFold(arg, "RETRYCOUNT"):
			i++
			if o.retries, ok = c.claimArg(i, errClaimRetryCount); !ok {
				return o, false
			}
		case more && equalFold(arg, "LASTID"):
			i++
			if o.last, ok = c.idArg(i); !ok {
				return o, false
			}
		default:
			c.Fail(errClaimOption(arg))
			return o, false
		}
	}
	// A time that makes no sense is most likely that of a client whose clock is
	// not ours.
	if o.time < 0 || o.time > c.Now {
		o.time = c.Now
	}
	return o, true
}

func (c *Call) claimArg(i int, err ReplyError) (n int64, ok bool) {
	if n, ok = parseInt(c.Args[i]); !ok {
		c.Fail(err)
	}
	return n, ok
}

func runXClaim(c *Call) {
	key, name := c.Args[1], c.Args[2]
	s, ok := c.findStreamToEdit(key)
	if !ok {
		return
	}
	g := c.existingGroup(s, key, name)
	if g == nil {
		return
	}
	var few [8]store.StreamID
	opts, ok := parseClaim(c, few[:0])
	if !ok {
		return
	}
	c.suppress()
	advanced := g.LastID.Less(opts.last)
	if advanced {
		g.LastID = opts.last
	}
	cl := newClaim(c, s, g, opts.justID)
	mark, n := c.Out.Mark(), 0
	for i, id := range opts.ids {
		d := g.Delivery(id)
		// An AOF without a preamble recreates pending entries in this way, also those that were deleted from the stream.
		recreates := d == nil && opts.force && opts.justID && c.FromPrimary
		if !cl.entry.Seek(id) && !recreates {
			if d != nil {
				cl.drop(id, c.Args[5+i], d)
			}
			continue
		}
		count := int64(1)
		switch {
		case d != nil:
			if opts.minIdle > 0 && !d.Released() && c.Now-d.Time < opts.minIdle {
				continue
			}
			count = d.Count
		case !opts.force:
			continue
		}
		if opts.retries >= 0 {
			count = opts.retries
		} else if !opts.justID {
			count = deliveredAgain(count)
		}
		cl.take(id, c.Args[5+i], opts.time, count)
		n++
	}
	if advanced && !cl.told {
		c.alsoSetGroup(key, name, g)
		c.Changed(1)
	}
	cl.end()
	c.Out.InsertArray(mark, n)
}

// A claim moves pending entries to a consumer.
type claim struct {
	c         *Call
	entry     store.StreamIterator // at the entry that is being claimed
	g         *store.StreamGroup
	key, name []byte
	to        *store.StreamConsumer
	justID    bool
	told      bool // replicas know of the group's last ID
	created   bool // the consumer is new, and replicas do not know of it
}

// newClaim is of XCLAIM and XAUTOCLAIM, whose first arguments are the same. It creates the
// consumer when it is missing.
func newClaim(c *Call, s *store.Stream, g *store.StreamGroup, justID bool) claim {
	cl := claim{c: c, entry: s.Finder(), g: g, key: c.Args[1], name: c.Args[2], to: g.Consumer(c.Args[3]), justID: justID}
	if cl.to == nil {
		cl.to, cl.created = g.AddConsumer(c.Args[3], c.Now), true
		c.groupChanged("xgroup-createconsumer", cl.key)
	}
	cl.to.Seen = c.Now
	return cl
}

// end tells replicas of a consumer that has got nothing.
func (cl *claim) end() {
	if cl.created {
		cl.c.alsoCreateConsumer(cl.key, cl.name, cl.c.Args[3])
	}
}

// drop takes an entry that was deleted off what is pending.
func (cl *claim) drop(id store.StreamID, text []byte, d *store.StreamDelivery) {
	if d.Released() { // there is no owner to name
		cl.c.Also(xackCommand, cl.key, cl.name, text)
	} else {
		owner := []byte(cl.g.Owner(d).Name())
		cl.c.alsoClaim(cl.key, cl.name, cl.g, claimed{owner, d.Time, d.Count}, text)
		cl.told = true
	}
	cl.c.Changed(1)
	cl.g.Acknowledge(id)
}

// take makes an entry pending at the consumer and replies with it.
func (cl *claim) take(id store.StreamID, text []byte, time, count int64) {
	cl.g.Deliver(id, cl.to, time, count)
	if cl.justID {
		cl.c.replyID(id)
	} else {
		cl.c.replyEntry(&cl.entry)
	}
	cl.to.Active = cl.c.Now
	cl.c.alsoClaim(cl.key, cl.name, cl.g, claimed{cl.c.Args[3], time, count}, text)
	cl.c.Changed(1)
	cl.told, cl.created = true, false
}

// autoClaimOptions are the options of XAUTOCLAIM.
type autoClaimOptions struct {
	minIdle int64
	start   store.StreamID
	limit   int64
	justID  bool
}

// autoClaimTries is how many pending entries are looked at for each that is
// asked for.
const autoClaimTries = 10

func parseAutoClaim(c *Call) (o autoClaimOptions, ok bool) {
	o.limit = 100
	if o.minIdle, ok = parseInt(c.Args[4]); !ok {
		c.Fail(errAutoClaimMinIdle)
		return o, false
	}
	o.minIdle = max(o.minIdle, 0)
	if o.start, ok = c.intervalStart(5); !ok {
		return o, false
	}
	for i := 6; i < len(c.Args); i++ {
		switch arg := c.Args[i]; {
		case equalFold(arg, "COUNT") && i+1 < len(c.Args):
			i++
			const most = math.MaxInt64 / 16 // so that ten times as many can be counted
			if o.limit, ok = parseInt(c.Args[i]); !ok || o.limit < 1 || o.limit > most {
				c.Fail(errAutoClaimCount)
				return o, false
			}
		case equalFold(arg, "JUSTID"):
			o.justID = true
		default:
			c.Fail(ErrSyntax)
			return o, false
		}
	}
	return o, true
}

func runXAutoClaim(c *Call) {
	key, name := c.Args[1], c.Args[2]
	e, found := c.FindRead(key)
	opts, ok := parseAutoClaim(c)
	if !ok {
		return
	}
	s, ok := c.editStream(e, found)
	if !ok {
		return
	}
	g := c.existingGroup(s, key, name)
	if g == nil {
		return
	}
	c.suppress()
	cl := newClaim(c, s, g, opts.justID)
	c.Out.Array(3)
	mark, n := c.Out.Mark(), 0
	deleted, next := opts.run(&cl, &n)
	cl.end()
	// The cursor comes first, but is known last.
	c.Out.InsertArray(mark, n)
	var text [maxStreamID]byte
	c.Out.InsertBulk(mark, appendStreamID(text[:0], next))
	c.Out.Array(len(deleted))
	for _, id := range deleted {
		c.replyID(id)
	}
}

// run claims a portion and returns the IDs that do not exist any more, and where
// the next portion begins, 0-0 at the end.
func (o *autoClaimOptions) run(cl *claim, n *int) (deleted []store.StreamID, next store.StreamID) {
	left := o.limit
	next = o.start
	for tries := o.limit * autoClaimTries; tries > 0 && left > 0; tries-- {
		id, d, ok := cl.g.NextPending(next)
		if !ok {
			return deleted, store.StreamID{}
		}
		switch {
		case !cl.entry.Seek(id):
			cl.drop(id, cl.c.spellID(id), d)
			deleted = append(deleted, id)
			left--
		case o.minIdle == 0 || d.Released() || cl.c.Now-d.Time >= o.minIdle:
			count := d.Count
			if !o.justID {
				count = deliveredAgain(count)
			}
			cl.take(id, cl.c.spellID(id), cl.c.Now, count)
			*n++
			left--
		}
		if next, ok = id.Next(); !ok {
			return deleted, store.StreamID{}
		}
	}
	if id, _, ok := cl.g.NextPending(next); ok {
		return deleted, id
	}
	return deleted, store.StreamID{}
}
