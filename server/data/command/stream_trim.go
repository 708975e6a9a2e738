package command

import "github.com/lockstep-db/lockstep/server/data/store"

const (
	errSetIDAdded      ReplyError = "ERR entries_added must be positive"
	errSetIDDeleted    ReplyError = "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id"
	errSetIDOldDeleted ReplyError = "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id"
	errSetIDTop        ReplyError = "ERR The ID specified in XSETID is smaller than the target stream top item"
	errSetIDLength     ReplyError = "ERR The entries_added specified in XSETID is smaller than the target stream length"
)

func runXTrim(c *Call) {
	opts, ok := parseAdd(c, false)
	if !ok {
		return
	}
	key := c.Args[1]
	s, ok := c.findStreamToWrite(key)
	if !ok {
		return
	}
	if s == nil {
		c.Out.Int(0)
		return
	}
	r := removal{c: c, s: s, key: key, mode: opts.references}
	removed := r.trimReferenced(opts.trim)
	if removed > 0 && opts.references != anyReferences {
		c.notify(EventStream, "xtrim", key)
		c.Touch(key)
		c.Changed(int(removed))
		r.tellTrimmed(nil, nil, removed)
	} else if removed > 0 {
		c.notify(EventStream, "xtrim", key)
		c.Rewrite(c.Args...)
		opts.rewriteTrim(c, s)
		c.Touch(key)
		c.Changed(int(removed))
	}
	c.Out.Int(removed)
}

func runXDel(c *Call) {
	key := c.Args[1]
	s, ok := c.findStreamToWrite(key)
	if !ok {
		return
	}
	if s == nil {
		c.Out.Int(0)
		return
	}
	var few [8]store.StreamID
	ids, ok := c.manyIDArgs(2, few[:0])
	if !ok {
		return
	}
	removed := 0
	for _, id := range ids {
		if s.Delete(id) {
			removed++
		}
	}
	if removed > 0 {
		c.Touch(key)
		c.notify(EventStream, "xdel", key)
		c.Changed(removed)
	}
	c.Out.Int(int64(removed))
}

type setIDOptions struct {
	id, maxDeleted store.StreamID
	added          int64 // -1: not given
}

func parseSetID(c *Call) (o setIDOptions, ok bool) {
	o.added = -1
	if o.id, ok = c.idArg(2); !ok {
		return o, false
	}
	for i := 3; i < len(c.Args); i++ {
		more := i+1 < len(c.Args)
		switch arg := c.Args[i]; {
		case more && equalFold(arg, "ENTRIESADDED"):
			i++
			if o.added, ok = c.intArg(i); !ok {
				return o, false
			}
			if o.added < 0 {
				c.Fail(errSetIDAdded)
				return o, false
			}
		case more && equalFold(arg, "MAXDELETEDID"):
			i++
			if o.maxDeleted, ok = c.idArg(i); !ok {
				return o, false
			}
			if o.id.Less(o.maxDeleted) {
				c.Fail(errSetIDDeleted)
				return o, false
			}
		default:
			c.Fail(ErrSyntax)
			return o, false
		}
	}
	return o, true
}

func runXSetID(c *Call) {
	opts, ok := parseSetID(c)
	if !ok {
		return
	}
	key := c.Args[1]
	s, ok := c.findExistingStream(key)
	switch {
	case !ok:
		return
	case opts.id.Less(s.MaxDeletedID):
		c.Fail(errSetIDOldDeleted)
		return
	case s.Length > 0 && opts.id.Less(s.TopID()):
		c.Fail(errSetIDTop)
		return
	case s.Length > 0 && opts.added != -1 && s.Length > opts.added:
		c.Fail(errSetIDLength)
		return
	}
	if opts.id.Less(s.LastID) {
		s.AllowAgain()
	}
	s.LastID = opts.id
	if opts.added != -1 {
		s.Added = opts.added
		s.LimitReads()
	}
	if !opts.maxDeleted.IsZero() {
		s.MaxDeletedID = opts.maxDeleted
	}
	c.Out.OK()
	c.groupChanged("xsetid", key)
}
