package server

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/resp"
	"github.com/lockstep-db/lockstep/server/store"
)

// topicKind is the kind of a topic: a channel, a pattern or a channel of a shard.
type topicKind uint8

const (
	topicChannel topicKind = iota
	topicPattern           // all channels whose names match
	topicShard             // a channel of a shard; here, without shards, only a separate name space
	topicKinds
)

// pubsub knows which client listens to which topic. It encodes a message only once, however many
// connections get it, and keeps no messages.
type pubsub struct {
	topics   [topicKinds]map[string]*topic
	room     [topicKinds]mapRoom // of topics
	patterns []*topic            // those of topicPattern: every message is matched against each
	clients  int                 // that listen to any
	listener int64               // number of subscriptions ever made, which gives their order
	message  []byte              // the one being delivered; reused
}

// topic is a channel or a pattern that at least one client listens to.
type topic struct {
	name    string
	kind    topicKind
	at      int // in pubsub.patterns
	members []*subscription
}

// subscription is one connection's interest in one topic.
type subscription struct {
	c     *conn
	topic *topic
	at    int // in topic.members
	order int64
}

// subscriptions are what a connection listens to.
type subscriptions struct {
	byName [topicKinds]map[string]*subscription
	room   [topicKinds]mapRoom
}

// subscribed is the number of subscriptions of a kind.
func (c *conn) subscribed(kind topicKind) int {
	if c.subs == nil {
		return 0
	}
	return len(c.subs.byName[kind])
}

// listens reports whether the connection is in subscriber mode.
func (c *conn) listens() bool { return c.subs != nil }

// add subscribes c to a topic, and reports whether it was not subscribed before.
func (p *pubsub) add(c *conn, kind topicKind, name []byte) bool {
	if c.subs == nil {
		c.subs = &subscriptions{}
		p.clients++
	}
	mine := c.subs.byName[kind]
	if mine[string(name)] != nil {
		return false
	}
	t := p.topics[kind][string(name)]
	if t == nil {
		t = &topic{name: string(name), kind: kind}
		if p.topics[kind] == nil {
			p.topics[kind] = map[string]*topic{}
		}
		p.topics[kind][t.name] = t
		if kind == topicPattern {
			t.at = len(p.patterns)
			p.patterns = append(p.patterns, t)
		}
	}
	if mine == nil {
		mine = map[string]*subscription{}
		c.subs.byName[kind] = mine
	}
	p.listener++
	sub := &subscription{c: c, topic: t, at: len(t.members), order: p.listener}
	t.members = append(t.members, sub)
	mine[t.name] = sub
	c.interested(1, t.name)
	return true
}

// drop ends c's subscription to a topic, and reports whether it had one.
func (p *pubsub) drop(c *conn, kind topicKind, name []byte) bool {
	if c.subs == nil {
		return false
	}
	sub := c.subs.byName[kind][string(name)]
	if sub == nil {
		return false
	}
	p.end(sub)
	c.subs.byName[kind] = without(c.subs.byName[kind], sub.topic.name, &c.subs.room[kind])
	for _, left := range c.subs.byName {
		if len(left) > 0 {
			return true
		}
	}
	c.subs = nil
	p.clients--
	return true
}

// end removes a subscription from its topic; the last one removes the topic.
func (p *pubsub) end(sub *subscription) {
	t := sub.topic
	sub.c.interested(-1, t.name)
	last := len(t.members) - 1
	t.members[sub.at] = t.members[last]
	t.members[sub.at].at = sub.at
	t.members[last] = nil
	t.members = t.members[:last]
	if last > 0 {
		return
	}
	p.topics[t.kind] = without(p.topics[t.kind], t.name, &p.room[t.kind])
	if t.kind == topicPattern {
		end := len(p.patterns) - 1
		p.patterns[t.at] = p.patterns[end]
		p.patterns[t.at].at = t.at
		p.patterns[end] = nil
		p.patterns = p.patterns[:end]
	}
}

// leave ends all subscriptions of c without notifying it.
func (p *pubsub) leave(c *conn) {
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

// names are c's topics of a kind in the order in which it has subscribed.
func (c *conn) names(kind topicKind) []string {
	if c.subs == nil {
		return nil
	}
	subs := make([]*subscription, 0, len(c.subs.byName[kind]))
	for _, sub := range c.subs.byName[kind] {
		subs = append(subs, sub)
	}
	slices.SortFunc(subs, func(a, b *subscription) int { return int(a.order - b.order) })
	names := make([]string, len(subs))
	for i, sub := range subs {
		names[i] = sub.topic.name
	}
	return names
}

// publishMessage sends a message to every subscriber of a channel, and returns the number
// of copies sent.
func (s *Server) publishMessage(kind topicKind, channel, payload []byte) int {
	p := &s.pubsub
	n := 0
	if t := p.topics[kind][string(channel)]; t != nil {
		name := "message"
		if kind == topicShard {
			name = "smessage"
		}
		p.begin(name, 3)
		p.bulk(channel)
		n += s.fanOut(t, payload)
	}
	if kind != topicChannel {
		return n
	}
	for _, t := range p.patterns {
		if !command.Match([]byte(t.name), channel) {
			continue
		}
		p.begin("pmessage", 4)
		p.bulk([]byte(t.name))
		p.bulk(channel)
		n += s.fanOut(t, payload)
	}
	return n
}

// listened reports whether any message could reach a subscriber.
func (p *pubsub) listened() bool { return len(p.topics[topicChannel])+len(p.patterns) > 0 }

// begin starts encoding a message of n parts.
func (p *pubsub) begin(name string, n int) {
	w := resp.Writer{Buf: p.message[:0], Proto: 3}
	w.Push(n)
	w.BulkString(name)
	p.message = w.Buf
}

func (p *pubsub) bulk(b []byte) {
	w := resp.Writer{Buf: p.message, Proto: 3}
	w.Bulk(b)
	p.message = w.Buf
}

// fanOut sends the message that was begun, with the payload as its last part, to all subscribers of
// a topic. They share a large payload.
func (s *Server) fanOut(t *topic, payload []byte) int {
	p := &s.pubsub
	var shared store.Draft
	switch {
	case len(payload) < store.LeastDraft || len(payload) > store.MaxLen:
	case s.keyspace.IsDraft(payload):
		shared = payload
	default:
		if shared = s.keyspace.Draft(store.Unnamed, len(payload)); shared != nil {
			defer s.keyspace.DropDraft(shared)
			copy(shared, payload)
		}
	}
	if shared == nil {
		p.bulk(payload)
		for _, sub := range t.members {
			s.push(sub.c, p.message)
		}
	} else {
		for _, sub := range t.members {
			s.pushShared(sub.c, p.message, shared)
		}
	}
	p.message = s.buffers.Empty(p.message)
	return len(t.members)
}

// inSubscriberMode reports whether a subscriber may use a command: in RESP2 a
// client could not tell messages from replies, so only a few commands are allowed.
func inSubscriberMode(spec *command.Spec) bool {
	if spec.Has(command.PubSub | command.NoScript) {
		return true // the subscribing ones
	}
	switch spec.FullName() {
	case "ping", "quit", "reset":
		return true
	}
	return false
}

func errSubscriberMode(spec *command.Spec) command.ReplyError {
	return command.ReplyError("ERR Can't execute '" + spec.FullName() +
		"': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context")
}
