package store

import "slices"

// StreamGroup is a group of consumers that share the entries of a stream. It and
// its consumers may be changed under the same conditions as their stream.
type StreamGroup struct {
	// LastID is the ID of the last entry that was delivered.
	LastID StreamID
	// Read is how many entries of the stream's Added ones are up to LastID, or
	// UnknownRead.
	Read int64

	arena     *arena // for its account of bytes
	stream    *Stream
	bytes     int // what it takes with its consumers and pending entries, about
	name      string
	pending   ordered[StreamDelivery]
	earliest  int64 // as in the blocks of pending, for all of them
	consumers byName[*StreamConsumer]
	numbers   []*StreamConsumer // by number; nil: the number is free
	free      []uint32          // the numbers that are free
	released  *StreamConsumer   // at whom released entries are pending; nil: there were none
	releases  int64             // how many there were, or more
}

// UnknownRead is the value of StreamGroup.Read when it cannot be told.
const UnknownRead = -1

// StreamDelivery is an entry that a consumer has got and not acknowledged.
type StreamDelivery struct {
	Time     int64 // of the last delivery, in Unix milliseconds; below 0 if it was Released
	Count    int64 // of deliveries
	consumer uint32
}

// StreamConsumer is a member of a group.
type StreamConsumer struct {
	Seen   int64 // when it last tried to get something, in Unix milliseconds
	Active int64 // when it last got something; -1: never

	name    string
	number  uint32 // within the group: deliveries refer to their consumer without a pointer
	pending ordered[struct{}]
}

// Name is the name of the group.
func (g *StreamGroup) Name() string { return g.name }

// Name is the name of the consumer.
func (c *StreamConsumer) Name() string { return c.name }

// Groups are the groups of the stream by name. The slice may be the stream's own.
func (s *Stream) Groups() []*StreamGroup { return handOutAll(s, s.groups.all(), s.handOut) }

// GroupCount is the number of groups.
func (s *Stream) GroupCount() int { return s.groups.count }

// GroupCursor returns a function that gives the groups by name, for reading, and then nil. No group may be added or
// removed meanwhile. Unlike Groups, it takes no time for groups that it has not come to.
func (s *Stream) GroupCursor() (next func() *StreamGroup) {
	cursor := s.groups.cursor()
	return func() *StreamGroup { return s.reading(cursor()) }
}

// Group finds a group; nil if there is none of that name.
func (s *Stream) Group(name []byte) *StreamGroup { return s.handOut(s.groups.find(name)) }

// AddGroup adds a group that goes on after an ID; nil if there is one of that
// name already.
func (s *Stream) AddGroup(name []byte, last StreamID, read int64) *StreamGroup {
	if s.groups.find(name) != nil {
		return nil
	}
	g := &StreamGroup{LastID: last, Read: read, arena: s.ks.arena, stream: s, name: string(name)}
	g.hold(groupBytes + len(name))
	s.groups.insert(g)
	return g
}

// RemoveGroup removes a group, and reports whether it was there.
func (s *Stream) RemoveGroup(name []byte) bool {
	g := s.groups.find(name)
	if g != nil {
		g.hold(-g.bytes)
		s.groups.remove(g)
	}
	return g != nil
}

const (
	// groupBytes is what a group takes without its name: the StreamGroup, and its place in the stream.
	groupBytes = 240
	// consumerBytes is what a consumer takes without its name: the StreamConsumer, its two places
	// in the group, and the first block for what is pending.
	consumerBytes = 160
	// pendingBytes is what a pending entry takes: 16 bytes for its ID in the group and
	// in the consumer each, and the StreamDelivery.
	pendingBytes = 56
)

// hold takes account of so many bytes more.
func (g *StreamGroup) hold(bytes int) {
	g.bytes += bytes
	g.stream.groupBytes += bytes
	g.arena.objects.outside += bytes
}

// Consumers are the consumers of the group by name. The slice may be the group's own.
func (g *StreamGroup) Consumers() []*StreamConsumer {
	return handOutAll(g.stream, g.consumers.all(), g.handOut)
}

// ConsumerCount is the number of consumers.
func (g *StreamGroup) ConsumerCount() int { return g.consumers.count }

// ConsumerCursor is Stream.GroupCursor for the consumers of a group.
func (g *StreamGroup) ConsumerCursor() (next func() *StreamConsumer) {
	cursor := g.consumers.cursor()
	return func() *StreamConsumer { return g.reading(cursor()) }
}

// Consumer finds a consumer; nil if there is none of that name.
func (g *StreamGroup) Consumer(name []byte) *StreamConsumer { return g.handOut(g.consumers.find(name)) }

// AddConsumer adds a consumer that was seen at a time, in Unix milliseconds, and
// has got nothing yet; nil if there is one of that name already.
func (g *StreamGroup) AddConsumer(name []byte, seen int64) *StreamConsumer {
	if g.consumers.find(name) != nil {
		return nil
	}
	c := &StreamConsumer{Seen: seen, Active: -1, name: string(name)}
	if last := len(g.free) - 1; last >= 0 {
		c.number, g.free = g.free[last], g.free[:last]
		g.numbers[c.number] = c
	} else {
		c.number = uint32(len(g.numbers))
		g.numbers = append(g.numbers, c)
	}
	g.hold(consumerBytes + len(name))
	g.consumers.insert(c)
	return c
}

// RemoveConsumer removes a consumer of the group, and what was delivered to it.
func (g *StreamGroup) RemoveConsumer(c *StreamConsumer) {
	g.hold(-pendingBytes * g.pending.removeAll(&c.pending))
	g.hold(-consumerBytes - len(c.name))
	g.numbers[c.number] = nil
	g.free = append(g.free, c.number)
	g.consumers.remove(c)
}

// Pending is the number of entries that were delivered to the group and not
// acknowledged.
func (g *StreamGroup) Pending() int { return g.pending.count }

// Pending is the number of entries that were delivered to the consumer and not
// acknowledged.
func (c *StreamConsumer) Pending() int { return c.pending.count }

// Delivery finds a pending entry; nil if it is not pending. It is valid until
// the next change of the group.
func (g *StreamGroup) Delivery(id StreamID) *StreamDelivery {
	at, ok := g.pending.find(id)
	if !ok {
		return nil
	}
	g.pending.own(at.block) // the caller may change what it gets
	return g.pending.val(at)
}

// Owner is the consumer to which an entry was delivered. That of Released entries has no name.
func (g *StreamGroup) Owner(d *StreamDelivery) *StreamConsumer {
	if d.consumer == nobody {
		return g.released
	}
	return g.handOut(g.numbers[d.consumer])
}

// NextPending is the first pending entry with an ID of from or greater.
func (g *StreamGroup) NextPending(from StreamID) (id StreamID, d *StreamDelivery, ok bool) {
	at := g.pending.seek(from)
	if g.pending.ended(at) {
		return StreamID{}, nil, false
	}
	return g.pending.id(at), g.pending.val(at), true
}

// LastPending is the ID of the last pending entry. There must be one.
func (g *StreamGroup) LastPending() StreamID { return g.pending.id(g.pending.last()) }

// NextPending is the ID of the first entry pending at the consumer that is from
// or greater.
func (c *StreamConsumer) NextPending(from StreamID) (id StreamID, ok bool) {
	at := c.pending.seek(from)
	if c.pending.ended(at) {
		return StreamID{}, false
	}
	return c.pending.id(at), true
}

// Deliver makes an entry pending at a consumer of the group, be it new or
// pending at another one.
func (g *StreamGroup) Deliver(id StreamID, to *StreamConsumer, time, count int64) {
	d := StreamDelivery{Time: time, Count: count, consumer: to.number}
	at, ok := g.pending.find(id)
	if !ok {
		g.delivered(g.pending.insert(id, d), time)
		g.hold(pendingBytes)
		to.pending.insert(id, struct{}{})
		return
	}
	g.pending.own(at.block)
	was := g.pending.val(at)
	if was.consumer != to.number {
		g.Owner(was).forget(id)
		to.pending.insert(id, struct{}{})
	}
	*was = d
	g.delivered(at, time)
}

// Acknowledge removes a pending entry, and reports whether it was pending.
func (g *StreamGroup) Acknowledge(id StreamID) bool {
	at, ok := g.pending.find(id)
	if !ok {
		return false
	}
	g.Owner(g.pending.val(at)).forget(id)
	g.pending.remove(at)
	g.hold(-pendingBytes)
	return true
}

func (c *StreamConsumer) forget(id StreamID) {
	if at, ok := c.pending.find(id); ok {
		c.pending.remove(at)
	}
}

func (g *StreamGroup) clone(into *Stream) *StreamGroup {
	c := &StreamGroup{LastID: g.LastID, Read: g.Read, arena: g.arena, stream: into, name: g.name, pending: g.pending.clone()}
	c.hold(g.bytes)
	c.numbers, c.free = make([]*StreamConsumer, len(g.numbers)), slices.Clone(g.free)
	for from := range g.consumers.each {
		to := *from
		to.pending = from.pending.clone()
		c.numbers[to.number] = &to
		c.consumers.insert(&to)
	}
	if g.released != nil {
		c.toNobody().pending = g.released.pending.clone()
		c.releases = g.releases
	}
	return c
}
