package command

import (
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/store"
)

const (
	errReadNoGroup     ReplyError = "ERR Missing GROUP option for XREADGROUP"
	errReadGroupOption ReplyError = "ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead."
	errReadNoAckOption ReplyError = "ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead."
	errReadNewID       ReplyError = "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option."
	errReadTopID       ReplyError = "ERR The + ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The + ID would just return an empty result set."
	errReadLastID      ReplyError = "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set."
)

func errUnbalanced(c *Call, id byte) ReplyError {
	return ReplyError(fmt.Sprintf("ERR Unbalanced '%s' list of streams: for each stream key an ID or '%c' must be specified.",
		c.Spec.FullName(), id))
}

func errNoGroup(key, group []byte, where string) ReplyError {
	return ReplyError(fmt.Sprintf("NOGROUP No such key '%s' or consumer group '%s'%s",
		quoted(key, len(key)), quoted(group, len(group)), where))
}

// readOptions are the options of XREAD and XREADGROUP.
type readOptions struct {
	group, consumer []byte // nil for XREAD
	noAck           bool
	claims          bool  // take over what others have had for long
	minIdle         int64 // for how long, in milliseconds
	retry           int64 // when there will be more to take over, in Unix milliseconds; 0: not known
	limit           int64 // entries of each stream; 0: all
	blocks          bool
	deadline        int64 // Unix milliseconds; 0: none
	keysAt, streams int   // the IDs follow the keys
	readBudget
}

// xreadKeys finds the streams of XREAD and XREADGROUP.
func xreadKeys(args [][]byte) (refs []KeyRef) {
	at := streamsAt(args)
	if at == 0 {
		return nil
	}
	for i := range (len(args) - at) / 2 {
		refs = append(refs, KeyRef{at + i, KeyRO | KeyAccess})
	}
	return refs
}

// streamsAt finds the first key of XREAD and XREADGROUP, which is behind the word
// STREAMS: 0 without one, or behind an option that does not exist. A group, a consumer or a
// number may be called like that, too.
func streamsAt(args [][]byte) int {
	for i := 1; i+1 < len(args); i++ {
		switch arg := args[i]; {
		case equalFold(arg, "STREAMS"):
			return i + 1
		case equalFold(arg, "BLOCK"), equalFold(arg, "COUNT"), equalFold(arg, "CLAIM"),
			equalFold(arg, "MAXCOUNT"), equalFold(arg, "MAXSIZE"):
			i++
		case equalFold(arg, "GROUP"):
			i += 2
		case !equalFold(arg, "NOACK"):
			return 0
		}
	}
	return 0
}

func runXRead(c *Call)      { readStreams(c, false) }
func runXReadGroup(c *Call) { readStreams(c, true) }

func parseRead(c *Call, grouped bool) (o readOptions, ok bool) {
	o.keysAt = streamsAt(c.Args)
	for i := 1; i != o.keysAt; i++ {
		if i == len(c.Args) {
			c.Fail(ErrSyntax)
			return o, false
		}
		more := len(c.Args) - 1 - i
		switch arg := c.Args[i]; {
		case more >= 1 && equalFold(arg, "BLOCK"):
			i++
			if o.deadline, ok = c.timeoutMillisArg(i); !ok {
				return o, false
			}
			o.blocks = true
		case more >= 1 && equalFold(arg, "COUNT"):
			i++
			if o.limit, ok = c.intArg(i); !ok {
				return o, false
			}
			o.limit = max(o.limit, 0)
		case more >= 1 && equalFold(arg, "MAXCOUNT"):
			i++
			if o.maxCount, ok = c.boundArg(i, errMaxCount); !ok {
				return o, false
			}
		case more >= 1 && equalFold(arg, "MAXSIZE"):
			i++
			if o.maxSize, ok = c.boundArg(i, errMaxSize); !ok {
				return o, false
			}
		case more >= 1 && equalFold(arg, "STREAMS"):
			o.streams = more / 2
			if more%2 != 0 {
				id := byte('$')
				if grouped {
					id = '>'
				}
				c.Fail(errUnbalanced(c, id))
				return o, false
			}
		case more >= 2 && equalFold(arg, "GROUP"):
			if !grouped {
				c.Fail(errReadGroupOption)
				return o, false
			}
			o.group, o.consumer = c.Args[i+1], c.Args[i+2]
			i += 2
		case more >= 1 && equalFold(arg, "CLAIM"):
			i++
			if !o.parseClaim(c, i, grouped) {
				return o, false
			}
		case equalFold(arg, "NOACK"):
			if !grouped {
				c.Fail(errReadNoAckOption)
				return o, false
			}
			o.noAck = true
		default:
			c.Fail(ErrSyntax)
			return o, false
		}
	}
	if grouped && o.group == nil {
		c.Fail(errReadNoGroup)
		return o, false
	}
	if o.maxCount > 0 && o.maxCount < o.limit {
		c.Fail(errMaxCountBelow)
		return o, false
	}
	return o, true
}

// resolve reads the IDs after which to read: MaxStreamID stands for >.
func (o *readOptions) resolve(c *Call, ids []store.StreamID) (all []store.StreamID, ok bool) {
	for i := range o.streams {
		key := c.Args[o.keysAt+i]
		s, ok := c.findStream(key)
		if !ok {
			return nil, false
		}
		if o.group != nil && (s == nil || s.Group(o.group) == nil) {
			c.Fail(errNoGroup(key, o.group, " in XREADGROUP with GROUP option"))
			return nil, false
		}
		id, at := store.StreamID{}, o.keysAt+o.streams+i
		switch arg := c.Args[at]; {
		case string(arg) == "$":
			if o.group != nil {
				c.Fail(errReadLastID)
				return nil, false
			}
			if s != nil {
				id = s.LastID
			}
		case string(arg) == "+":
			if o.group != nil {
				c.Fail(errReadTopID)
				return nil, false
			}
			id = beforeTop(s)
		case string(arg) == ">":
			if o.group == nil {
				c.Fail(errReadNewID)
				return nil, false
			}
			id = store.MaxStreamID
		default:
			if id, ok = c.idArg(at); !ok {
				return nil, false
			}
		}
		ids = append(ids, id)
	}
	return ids, true
}

// beforeTop is what + stands for: the ID after which there is nothing but the last
// entry of a stream, which may be nil, or after which the first one will come.
func beforeTop(s *store.Stream) (id store.StreamID) {
	switch {
	case s == nil:
	case s.Length == 0:
		id = s.LastID
	default:
		id, _ = s.TopID().Prev()
	}
	return id
}

func readStreams(c *Call, grouped bool) {
	// The effects of XREADGROUP are those on the group, one by one.
	c.suppress()
	opts, ok := parseRead(c, grouped)
	if !ok {
		return
	}
	var few [8]store.StreamID
	ids, ok := opts.resolve(c, few[:0])
	if !ok {
		return
	}
	mark, served := c.Out.Mark(), 0
	opts.mark = mark
	for i := 0; i < opts.streams && !opts.spent(c); i++ {
		key := c.Args[opts.keysAt+i]
		if grouped && opts.readGrouped(c, key, ids[i]) || !grouped && opts.read(c, key, ids[i]) {
			served++
		}
	}
	switch {
	case served > 0 && c.Out.RESP3():
		c.Out.InsertMap(mark, served)
	case served > 0:
		c.Out.InsertArray(mark, served)
	case !opts.blocks:
		c.Out.NullArray()
	default:
		opts.wait(c, ids)
	}
}

// wait blocks the call. What $ stands for is now that, and not what it will be
// when there is something to read; + is what is last then.
func (o *readOptions) wait(c *Call, ids []store.StreamID) {
	var args [][]byte
	for i, id := range ids {
		if at := o.keysAt + o.streams + i; string(c.Args[at]) == "$" {
			if args == nil {
				args = slices.Clone(c.Args) // who monitors sees what was sent
			}
			args[at] = appendStreamID(nil, id)
		}
	}
	c.Block(Wait{
		Args: args, Keys: c.Args[o.keysAt : o.keysAt+o.streams], Type: store.TypeStream, Gone: o.group != nil,
		Deadline: o.deadline, Retry: o.retry, TimedOut: (*Call).replyNullArray,
	})
}

// replyStream begins the part of the reply that a stream has.
func (c *Call) replyStream(key []byte) {
	if !c.Out.RESP3() {
		c.Out.Array(2)
	}
	c.Out.Bulk(key)
}

// read replies with the entries of a stream after an ID, if there are any.
func (o *readOptions) read(c *Call, key []byte, after store.StreamID) bool {
	e, found := c.FindRead(key)
	if !found {
		return false
	}
	s := e.Stream()
	if s.Length == 0 || !after.Less(s.TopID()) {
		return false
	}
	c.replyStream(key)
	from, _ := after.Next()
	mark, n := c.Out.Mark(), int64(0)
	it := s.Range(from, store.MaxStreamID, false)
	for ; o.hasRoom(c, n) && it.Next(); n++ {
		c.replyEntry(&it)
		o.entries++
	}
	c.Out.InsertArray(mark, int(n))
	return true
}
