// Package pubsub has channels, their subscribers and their commands, and publishes keyspace
// notifications. The reactor owns a Hub. It knows neither sockets nor replication.
package pubsub

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
)

// Client is the Session of a call, as this package sees it.
type Client interface {
	Subscriber() *Subscriber
	// Push sends a message, which is encoded as a push of RESP3. It must copy the bytes.
	Push(message []byte)
	// PushShared is Push for a message whose last part all receivers share.
	PushShared(begun []byte, last store.Draft)
	// ReplyAsPush exempts the present command's reply from CLIENT REPLY.
	ReplyAsPush()
	InMulti() bool
}

// Host is the server as a Hub sees it.
type Host interface {
	// Recycle returns a buffer emptied, or nil if it is too large to keep.
	Recycle(buf []byte) []byte
	// Propagate passes a PUBLISH on to other servers. It returns false if subscribers must not get it
	// now: one from the AOF they got when it was new, and a shard's replica gets it back in the stream.
	Propagate(call *command.Call) (deliver bool)
}

// Subscriber is what a client listens to. The zero value listens to nothing.
type Subscriber struct{ subs *subscriptions }

type subscriptions struct {
	byName [kinds]map[string]*subscription
	room   [kinds]keys.Peak
	bytes  int
}

// Listens reports whether the client is in subscriber mode.
func (c *Subscriber) Listens() bool { return c.subs != nil }

// Count is the number of its subscriptions of a kind.
func (c *Subscriber) Count(kind Kind) int {
	if c.subs == nil {
		return 0
	}
	return len(c.subs.byName[kind])
}

// Bytes is about how much memory they occupy.
func (c *Subscriber) Bytes() int {
	if c.subs == nil {
		return 0
	}
	return c.subs.bytes
}

// LeaveUser is called before the client logs in as another user. Its subscriptions stay those of the user who made them.
func (c *Subscriber) LeaveUser(user string) {
	if c.subs == nil {
		return
	}
	for kind := range kinds {
		for _, sub := range c.subs.byName[kind] {
			if sub.user == nil {
				sub.user = &user
			}
		}
	}
}

// Within reports whether each subscription is allowed to the user who made it. present is the client's user now.
func (c *Subscriber) Within(present string, allowed func(user string, name []byte, pattern bool) bool) bool {
	if c.subs == nil {
		return true
	}
	for kind := range kinds {
		for name, sub := range c.subs.byName[kind] {
			user := present
			if sub.user != nil {
				user = *sub.user
			}
			if !allowed(user, []byte(name), kind == Pattern) {
				return false
			}
		}
	}
	return true
}

// names are c's topics of a kind in the order in which it has subscribed.
func (c *Subscriber) names(kind Kind) []string {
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

// confirmed is the number in a confirmation: subscriptions to shards are counted
// separately.
func (c *Subscriber) confirmed(kind Kind) int64 {
	if kind == Shard {
		return int64(c.Count(Shard))
	}
	return int64(c.Count(Channel) + c.Count(Pattern))
}
