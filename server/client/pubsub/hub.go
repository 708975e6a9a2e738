package pubsub

import (
	"bytes"

	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Kind is the kind of a topic: a channel, a pattern or a channel of a shard.
type Kind uint8

// The kinds.
const (
	Channel Kind = iota
	Pattern      // all channels whose names match
	Shard        // a channel of a shard, which has a name space of its own
	kinds
)

// Hub knows which client listens to which topic. It encodes a message only once, however many
// connections get it, and keeps no messages.
type Hub struct {
	host          Host
	keyspace      *store.Keyspace // lends the memory for large messages
	notifications notifications

	topics   [kinds]map[string]*topic
	room     [kinds]keys.Peak // of topics
	patterns []*topic         // those of Pattern: every message is matched against each
	clients  int              // that listen to any
	listener int64            // number of subscriptions ever made, which gives their order
	message  []byte           // the one being delivered; reused
}

// New returns a hub without subscribers.
func New(host Host, keyspace *store.Keyspace) *Hub { return &Hub{host: host, keyspace: keyspace} }

// Clients is the number of clients with a subscription.
func (p *Hub) Clients() int { return p.clients }

// Topics is the number of channels or patterns with a subscriber.
func (p *Hub) Topics(kind Kind) int { return len(p.topics[kind]) }

// topic is a channel or a pattern that at least one client listens to.
type topic struct {
	name    string
	kind    Kind
	at      int // in Hub.patterns
	members []*subscription
}

// subscription is one connection's interest in one topic.
type subscription struct {
	c     Client
	topic *topic
	at    int // in topic.members
	order int64
	user  *string // the name of the user who made it; nil: the client's present one
}

// add subscribes a client to a topic.
func (p *Hub) add(client Client, kind Kind, name []byte) {
	c := client.Subscriber()
	if c.subs == nil {
		c.subs = &subscriptions{}
		p.clients++
	}
	mine := c.subs.byName[kind]
	if mine[string(name)] != nil {
		return
	}
	t := p.topics[kind][string(name)]
	if t == nil {
		t = &topic{name: string(name), kind: kind}
		if p.topics[kind] == nil {
			p.topics[kind] = map[string]*topic{}
		}
		p.topics[kind][t.name] = t
		if kind == Pattern {
			t.at = len(p.patterns)
			p.patterns = append(p.patterns, t)
		}
	}
	if mine == nil {
		mine = map[string]*subscription{}
		c.subs.byName[kind] = mine
	}
	p.listener++
	sub := &subscription{c: client, topic: t, at: len(t.members), order: p.listener}
	t.members = append(t.members, sub)
	mine[t.name] = sub
	c.subs.bytes += keys.Interest(t.name)
}

// drop ends c's subscription to a topic, if it has one.
func (p *Hub) drop(c *Subscriber, kind Kind, name []byte) {
	if c.subs == nil {
		return
	}
	sub := c.subs.byName[kind][string(name)]
	if sub == nil {
		return
	}
	p.end(sub)
	c.subs.bytes -= keys.Interest(sub.topic.name)
	c.subs.byName[kind] = keys.Without(c.subs.byName[kind], sub.topic.name, &c.subs.room[kind])
	for _, left := range c.subs.byName {
		if len(left) > 0 {
			return
		}
	}
	c.subs = nil
	p.clients--
}

// end removes a subscription from its topic; the last one removes the topic.
func (p *Hub) end(sub *subscription) {
	t := sub.topic
	last := len(t.members) - 1
	t.members[sub.at] = t.members[last]
	t.members[sub.at].at = sub.at
	t.members[last] = nil
	t.members = t.members[:last]
	if last > 0 {
		return
	}
	p.topics[t.kind] = keys.Without(p.topics[t.kind], t.name, &p.room[t.kind])
	if t.kind == Pattern {
		end := len(p.patterns) - 1
		p.patterns[t.at] = p.patterns[end]
		p.patterns[t.at].at = t.at
		p.patterns[end] = nil
		p.patterns = p.patterns[:end]
	}
}

// UnsubscribeAll ends all subscriptions of c without notifying it.
func (p *Hub) UnsubscribeAll(c *Subscriber) {
	if c.subs == nil {
		return
	}
	for _, mine := range c.subs.byName {
		for _, sub := range mine {
			p.end(sub)
		}
	}
	c.subs = nil
	p.clients--
}

// CloseShardChannels ends the subscriptions to some shard channels, and tells their clients, which then subscribe at
// the new owner of the slot.
func (p *Hub) CloseShardChannels(some keys.Set) {
	for name, t := range p.topics[Shard] {
		for len(t.members) > 0 && some(keys.Name{Key: name}) {
			c := t.members[0].c
			p.drop(c.Subscriber(), Shard, []byte(name))
			w := resp.Writer{Proto: 3}
			w.Push(3)
			w.BulkString("sunsubscribe")
			w.BulkString(name)
			w.Int(c.Subscriber().confirmed(Shard))
			c.Push(w.Buf)
		}
	}
}

// Publish sends a message to every subscriber of a channel, and returns the number
// of copies sent.
func (p *Hub) Publish(kind Kind, channel, payload []byte) int {
	m := publication{payload: payload}
	defer func() {
		if m.ownsDraft {
			p.keyspace.DropDraft(m.shared)
		}
	}()
	if t := p.topics[kind][string(channel)]; t != nil {
		name := "message"
		if kind == Shard {
			name = "smessage"
		}
		p.begin(name, 3)
		p.bulk(channel)
		p.fanOut(t, &m)
	}
	if kind != Channel {
		return m.receivers
	}
	for _, t := range p.patterns {
		if !command.Match([]byte(t.name), channel) {
			continue
		}
		p.begin("pmessage", 4)
		p.bulk([]byte(t.name))
		p.bulk(channel)
		p.fanOut(t, &m)
	}
	return m.receivers
}

// listened reports whether any message could reach a subscriber.
func (p *Hub) listened() bool { return len(p.topics[Channel])+len(p.patterns) > 0 }

// begin starts encoding a message of n parts.
func (p *Hub) begin(name string, n int) {
	w := resp.Writer{Buf: p.message[:0], Proto: 3}
	w.Push(n)
	w.BulkString(name)
	p.message = w.Buf
}

func (p *Hub) bulk(b []byte) {
	w := resp.Writer{Buf: p.message, Proto: 3}
	w.Bulk(b)
	p.message = w.Buf
}

// A payload that is too short for a draft is shared on the heap, if that saves much more than the 40 bytes and
// the part of a system call that each subscriber then needs for it.
const (
	leastShared  = 2 << 10
	leastSharers = 32
)

// publication is one payload on its way to the subscribers of a channel and of all patterns that match it.
type publication struct {
	payload   []byte
	shared    store.Draft // the copy that receivers share; nil while each gets its own
	ownsDraft bool        // shared has to be dropped
	receivers int         // so far
}

// share makes the shared copy of a payload, if that pays.
func (m *publication) share(keyspace *store.Keyspace) {
	switch {
	case m.shared != nil || len(m.payload) > store.MaxLen:
	case len(m.payload) < store.LeastDraft:
		if len(m.payload) >= leastShared && m.receivers >= leastSharers {
			m.shared = bytes.Clone(m.payload)
		}
	case keyspace.IsDraft(m.payload):
		m.shared = m.payload
	default:
		m.shared = keyspace.Draft(store.Unnamed, len(m.payload))
		m.ownsDraft = m.shared != nil
		copy(m.shared, m.payload)
	}
}

// fanOut sends the message that was begun, with the payload as its last part, to all subscribers of a topic.
func (p *Hub) fanOut(t *topic, m *publication) {
	m.receivers += len(t.members)
	m.share(p.keyspace)
	if m.shared == nil {
		p.bulk(m.payload)
		for _, sub := range t.members {
			sub.c.Push(p.message)
		}
	} else {
		for _, sub := range t.members {
			sub.c.PushShared(p.message, m.shared)
		}
	}
	p.message = p.host.Recycle(p.message)
}
