package sentinel

import (
	"context"
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/command"
)

// The kinds of topics.
const (
	channels = iota
	patterns
)

const (
	// mostTopics of each kind is more than Sentinel has events, and longestTopic longer than their names.
	mostTopics   = 64
	longestTopic = 128
)

func (c *client) subscriptions() int { return len(c.topics[channels]) + len(c.topics[patterns]) }

func (c *client) subscribe(verb string, kind int, topics [][]byte) {
	if len(c.topics[kind])+len(topics) > mostTopics || slices.ContainsFunc(topics, func(t []byte) bool { return len(t) > longestTopic }) {
		c.out.Error(fmt.Sprintf("ERR a client of Sentinel has at most %d subscriptions of %d bytes each", mostTopics, longestTopic))
		return
	}
	c.setSubscribed(c, true)
	for _, topic := range topics {
		if !slices.Contains(c.topics[kind], string(topic)) {
			c.topics[kind] = append(c.topics[kind], string(topic))
		}
		c.confirm(verb, topic)
	}
}

func (c *client) unsubscribe(verb string, kind int, topics [][]byte) {
	if len(topics) == 0 {
		for _, topic := range c.topics[kind] {
			topics = append(topics, []byte(topic))
		}
	}
	if len(topics) == 0 {
		c.confirm(verb, nil)
	}
	for _, topic := range topics {
		c.topics[kind] = slices.DeleteFunc(c.topics[kind], func(t string) bool { return t == string(topic) })
		c.confirm(verb, topic)
	}
	c.setSubscribed(c, c.subscriptions() > 0)
}

func (c *client) confirm(verb string, topic []byte) {
	c.out.Push(3)
	if c.strings(verb); topic == nil {
		c.out.Null()
	} else {
		c.out.Bulk(topic)
	}
	c.out.Int(int64(c.subscriptions()))
}

// notify does not wait: one client that does not read must not keep an event from the others.
func (c *client) notify(e event) {
	select {
	case c.events <- e:
	default:
		c.hangUp()
	}
}

func (c *client) push(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case e := <-c.events:
			c.reply(func() { c.deliver(e) })
		}
	}
}

func (c *client) deliver(e event) {
	if slices.Contains(c.topics[channels], e.channel) {
		c.out.Push(3)
		c.strings("message", e.channel, e.message)
	}
	for _, pattern := range c.topics[patterns] {
		if command.Match([]byte(pattern), []byte(e.channel)) {
			c.out.Push(4)
			c.strings("pmessage", pattern, e.channel, e.message)
		}
	}
}
