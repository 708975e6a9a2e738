package command

import (
	"fmt"
	"math"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// XNACK: a consumer gives entries back to its group. They stay pending, but at nobody, until a
// consumer claims them.

const (
	errNackMode  ReplyError = "ERR mode must be SILENT, FAIL, or FATAL"
	errNackCount ReplyError = "ERR numids must be a positive integer"
	errNackIDs   ReplyError = "ERR number of IDs doesn't match numids"
	errNackRetry ReplyError = "ERR Invalid RETRYCOUNT value, must be >= 0"
	errNackNoIDs ReplyError = "ERR syntax error, expected IDS keyword"
)

func errNackOption(option []byte) ReplyError {
	return ReplyError(fmt.Sprintf("ERR Unrecognized XNACK option '%s'", quoted(option, len(option))))
}

var (
	xnackCommand = []byte("XNACK")
	failMode     = []byte("FAIL")
	idsOption    = []byte("IDS")
)

func xnackSpec() *Spec {
	return &Spec{Name: "xnack", Arity: -7, Flags: Write | Fast, Categories: CatStream, Run: runXNack, KeySpecs: streamUpdating, Doc: Doc{
		Since: "8.8.0", Complexity: "O(1) for each ID",
		Summary: "Gives entries that a consumer got back to the group, so that another consumer can take them immediately",
		Args: []Arg{
			Key(), NewArg("group", ArgString), OneOf("mode", Token("SILENT"), Token("FAIL"), Token("FATAL")),
			Block("ids", NewArg("numids", ArgInteger), manyIDs).After("IDS"),
			NewArg("count", ArgInteger).After("RETRYCOUNT").Opt(), Token("FORCE").Opt(),
		},
	}}
}

// nackMode says what becomes of the number of deliveries, by which consumers recognize entries
// that nobody can handle.
type nackMode uint8

const (
	nackSilent nackMode = iota + 1 // the last delivery does not count
	nackFail                       // it does
	nackFatal                      // the number becomes the largest
)

type nackOptions struct {
	mode    nackMode
	ids     []store.StreamID
	retries int64 // the number of deliveries from now on, whatever the mode; -1: not given
	force   bool  // entries that are not pending become so
}

func parseNack(c *Call, ids []store.StreamID) (o nackOptions, ok bool) {
	o.retries = -1
	switch mode := c.Args[3]; {
	case equalFold(mode, "SILENT"):
		o.mode = nackSilent
	case equalFold(mode, "FAIL"):
		o.mode = nackFail
	case equalFold(mode, "FATAL"):
		o.mode = nackFatal
	default:
		c.Fail(errNackMode)
		return o, false
	}
	first, n := 0, 0
	for i := 4; i < len(c.Args); i++ {
		switch arg, more := c.Args[i], len(c.Args)-1-i; {
		case more >= 1 && equalFold(arg, "IDS"): // of two the last one counts
			i++
			count, isInt := parseInt(c.Args[i])
			if !isInt || count <= 0 {
				c.Fail(errNackCount)
				return o, false
			}
			if count > int64(more-1) {
				c.Fail(errNackIDs)
				return o, false
			}
			first, n = i+1, int(count)
			i += n
		case more >= 1 && equalFold(arg, "RETRYCOUNT"):
			i++
			if o.retries, ok = c.intArg(i); !ok {
				return o, false
			}
			if o.retries < 0 {
				c.Fail(errNackRetry)
				return o, false
			}
		case equalFold(arg, "FORCE"):
			o.force = true
		default:
			c.Fail(errNackOption(arg))
			return o, false
		}
	}
	if n == 0 {
		c.Fail(errNackNoIDs)
		return o, false
	}
	for i := range n {
		id, ok := c.idArg(first + i)
		if !ok {
			return o, false
		}
		ids = append(ids, id)
	}
	o.ids = ids
	return o, true
}

// count is the number of deliveries of an entry that is given back; d is nil if it was not
// pending.
func (o *nackOptions) count(d *store.StreamDelivery) int64 {
	switch {
	case o.retries >= 0:
		return o.retries
	case o.mode == nackFatal:
		return math.MaxInt64
	case d == nil:
		return 0
	case o.mode == nackSilent:
		return max(d.Count-1, 0)
	}
	return d.Count
}

func runXNack(c *Call) {
	key, name := c.Args[1], c.Args[2]
	s, ok := c.findStreamToWrite(key)
	if !ok {
		return
	}
	g := c.existingGroup(s, key, name)
	if g == nil {
		return
	}
	var few [8]store.StreamID
	opts, ok := parseNack(c, few[:0])
	if !ok {
		return
	}
	c.suppress()
	released := releases{c: c, key: key, group: name}
	n := 0
	for _, id := range opts.ids {
		d := g.Delivery(id)
		if d == nil && !(opts.force && s.Contains(id)) {
			continue
		}
		count := opts.count(d)
		g.Release(id, count)
		released.add(id, count)
		n++
	}
	released.end()
	c.Changed(n)
	c.Out.Int(int64(n))
	if n > 0 {
		c.ready(key) // somebody may wait for what to claim
	}
}

// releases tells replicas of entries that were given back, in this order.
type releases struct {
	c          *Call
	key, group []byte
	ids        [][]byte // with the same number of deliveries
	count      int64
}

func (r *releases) add(id store.StreamID, count int64) {
	if count != r.count {
		r.end()
	}
	r.ids, r.count = append(r.ids, r.c.spellID(id)), count
}

func (r *releases) end() {
	if len(r.ids) == 0 {
		return
	}
	effect := [][]byte{xnackCommand, r.key, r.group, failMode, idsOption, r.c.spell(int64(len(r.ids)))}
	r.c.Also(append(append(effect, r.ids...), retryCountOption, r.c.spell(r.count), forceOption)...)
	r.ids = r.ids[:0]
}

// alsoReleased tells replicas which entries of a stream were given back.
func (c *Call) alsoReleased(key []byte, s *store.Stream) {
	for _, g := range s.Groups() {
		released := releases{c: c, key: key, group: []byte(g.Name())}
		for _, id := range g.ReleasedInOrder() {
			released.add(id, g.Delivery(id).Count)
		}
		released.end()
	}
}

// deliveredAgain is the number of deliveries after one more. XNACK FATAL makes it the largest, and
// so it stays.
func deliveredAgain(count int64) int64 {
	if count == math.MaxInt64 {
		return count
	}
	return count + 1
}
