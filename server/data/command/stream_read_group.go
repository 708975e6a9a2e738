package command

import "github.com/lockstep-db/lockstep/server/data/store"

// groupReader reads one stream for one consumer of a group, for XREADGROUP.
type groupReader struct {
	readOptions // a copy, or the options would escape to the heap
	c           *Call
	key         []byte
	s           *store.Stream
	g           *store.StreamGroup
	to          *store.StreamConsumer
}

// readGrouped is read for a consumer of a group: new entries, or those that are
// pending at the consumer.
func (o *readOptions) readGrouped(c *Call, key []byte, after store.StreamID) bool {
	e, found := c.FindRead(key)
	if !found {
		return false
	}
	s := c.DB.EditStream(e)
	g := s.Group(o.group)
	r := groupReader{readOptions: *o, c: c, key: key, s: s, g: g, to: g.Consumer(o.consumer)}
	hasNew := after == store.MaxStreamID && s.Length > 0 && g.LastID.Less(s.TopID())
	if r.to == nil {
		r.to = g.AddConsumer(o.consumer, c.Now)
		c.groupChanged("xgroup-createconsumer", key)
		if o.noAck || !hasNew { // otherwise claims tell replicas of it
			c.alsoCreateConsumer(key, o.group, o.consumer)
		}
	}
	r.to.Seen = c.Now
	if after != store.MaxStreamID {
		c.replyStream(key)
		from, _ := after.Next()
		r.redeliver(from)
		o.entries = r.entries
		c.Changed(1)
		return true
	}
	overdue := o.overdue(c, s, g)
	if len(overdue) == 0 && !hasNew {
		return false
	}
	c.replyStream(key)
	r.deliver(overdue)
	o.entries = r.entries
	c.Changed(1)
	return true
}

// hand makes an entry pending at the consumer, here and on replicas. count is how often it was
// delivered, this time included.
func (r *groupReader) hand(id store.StreamID, count int64) {
	r.g.Deliver(id, r.to, r.c.Now, count)
	r.c.alsoClaim(r.key, r.group, r.g, claimed{r.consumer, r.c.Now, count}, r.c.spellID(id))
}

// deliver replies with overdue entries and with new ones, and makes them pending at the
// consumer.
func (r *groupReader) deliver(overdue []store.OverdueEntry) {
	mark := r.c.Out.Mark()
	n := r.takeOver(overdue)
	from, _ := r.g.LastID.Next()
	it := r.s.Range(from, store.MaxStreamID, false)
	for r.hasRoom(r.c, n) && it.Next() {
		r.s.Delivered(r.g, it.ID())
		if r.claims {
			r.c.replyDelivery(&it, 0, 0)
		} else {
			r.c.replyEntry(&it)
		}
		n++
		r.entries++
		if r.noAck {
			continue
		}
		// Somebody may have set the group back, so that the entry is pending
		// already.
		r.hand(it.ID(), 1)
		r.to.Active = r.c.Now
	}
	r.c.Out.InsertArray(mark, int(n))
	if n > 0 {
		// A claim does not tell how many entries the group has read: without this the
		// lag would be unknown on a replica, and after a failover.
		r.c.alsoSetGroup(r.key, r.group, r.g)
	}
}

// redeliver replies with what is pending at the consumer, from an ID on. Entries that were
// deleted meanwhile have null in the place of their fields. Replicas are told how often
// an entry was delivered: clients put one aside that comes again and again, and would
// begin anew after a failover.
func (r *groupReader) redeliver(from store.StreamID) {
	c, entry := r.c, r.s.Finder()
	mark, n := c.Out.Mark(), int64(0)
	var room [claimsTogether][]byte
	ids, alike := room[:0], claimed{consumer: r.consumer, time: c.Now}
	for id, ok := r.to.NextPending(from); ok && r.hasRoom(c, n); n++ {
		r.entries++
		if entry.Seek(id) {
			c.replyEntry(&entry)
			count := deliveredAgain(r.g.Delivery(id).Count)
			r.g.Deliver(id, r.to, c.Now, count)
			if len(ids) == claimsTogether || (len(ids) > 0 && count != alike.count) {
				c.alsoClaim(r.key, r.group, r.g, alike, ids...)
				ids = ids[:0]
			}
			ids, alike.count = append(ids, c.spellID(id)), count
		} else {
			c.Out.Array(2)
			c.replyID(id)
			c.Out.NullArray()
		}
		if from, ok = id.Next(); ok {
			id, ok = r.to.NextPending(from)
		}
	}
	if len(ids) > 0 {
		c.alsoClaim(r.key, r.group, r.g, alike, ids...)
	}
	c.Out.InsertArray(mark, int(n))
}
