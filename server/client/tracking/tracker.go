package tracking

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// Tracker is a client that tracks. Its exported methods take nil for one that does not.
type Tracker struct {
	options
	client  Client
	broken  bool     // the client of redirect is gone
	caching bool     // CLIENT CACHING, for the next command or transaction
	held    [][]byte // see tell
	bytes   int      // that its prefixes occupy
	reads   int      // of keys that the table has remembered for it
}

// options are those of CLIENT TRACKING.
type options struct {
	redirect              int64 // the client ID that gets the messages instead; 0: the client itself
	broadcast             bool
	optIn, optOut, noLoop bool
	prefixes              []string // of broadcast mode; a Tracker's are sorted
}

// Redirection is the ID of the client that gets the invalidations; 0 for the client itself, -1
// without tracking.
func (c *Tracker) Redirection() int64 {
	if c == nil {
		return -1
	}
	return c.redirect
}

// Broken reports whether that client is gone.
func (c *Tracker) Broken() bool { return c != nil && c.broken }

// Broadcasts reports whether the client is in broadcast mode.
func (c *Tracker) Broadcasts() bool { return c != nil && c.broadcast }

// Bytes is about how much memory its prefixes occupy.
func (c *Tracker) Bytes() int {
	if c == nil {
		return 0
	}
	return c.bytes
}

// Answered ends the effect of CLIENT CACHING after a command or a transaction. spec is nil for an
// unknown command.
func (c *Tracker) Answered(spec *command.Spec) {
	if c != nil && (spec == nil || spec.Parent() == nil || spec.Parent().Name != "client") {
		c.caching = false
	}
}

// remembers reports whether the table has to remember the keys that c reads.
func (c *Tracker) remembers() bool {
	return !c.broadcast && !(c.optIn && !c.caching) && !(c.optOut && c.caching)
}

// start makes a client track with the options o, which are valid.
func (t *Table) start(client Client, o *options) {
	if t.trackers == nil {
		t.trackers, t.prefixes = map[int64]*Tracker{}, map[string]*prefixWatch{}
	}
	c := t.trackers[client.ID()]
	if c == nil {
		c = &Tracker{client: client}
		t.trackers[client.ID()] = c
	}
	if o.broadcast && len(o.prefixes) == 0 {
		o.prefixes = []string{""} // also when there are earlier prefixes
	}
	o.prefixes = append(o.prefixes, c.prefixes...)
	slices.Sort(o.prefixes)
	o.prefixes = slices.Compact(o.prefixes)
	c.options, c.broken = *o, false
	for _, prefix := range c.prefixes {
		w := t.prefixes[prefix]
		if w == nil {
			w = &prefixWatch{prefix: prefix, keys: map[string]change{}, writers: map[*Tracker]bool{}}
			t.prefixes[prefix] = w
			t.countPrefix(1, prefix)
		}
		if !slices.Contains(w.members, c) {
			w.members = append(w.members, c)
			c.bytes += keys.Interest(prefix)
		}
	}
	t.Rehook()
}

// Stop is CLIENT TRACKING OFF. The table forgets a key that the client has read when the key changes,
// or when the last client stops tracking.
func (t *Table) Stop(id int64) {
	c := t.trackers[id]
	if c == nil {
		return
	}
	for _, prefix := range c.prefixes {
		w := t.prefixes[prefix]
		if w.members = slices.DeleteFunc(w.members, func(m *Tracker) bool { return m == c }); len(w.members) == 0 {
			delete(t.prefixes, prefix)
			t.countPrefix(-1, prefix)
		}
	}
	t.stale += c.reads
	if delete(t.trackers, id); len(t.trackers) == 0 {
		*t = Table{host: t.host, Rehook: t.Rehook}
	}
	t.Rehook()
}
