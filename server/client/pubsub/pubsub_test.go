package pubsub

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/client/parttest"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
)

type host struct{ replayed bool }

func (*host) Recycle(b []byte) []byte        { return b[:0] }
func (h *host) Propagate(*command.Call) bool { return !h.replayed }

type client struct {
	parttest.Inbox
	subs Subscriber
}

func (c *client) Subscriber() *Subscriber { return &c.subs }
func (c *client) PushShared(begun []byte, last store.Draft) {
	c.Push(fmt.Appendf(begun, "shared:%d ", len(last)))
}
func (*client) ReplyAsPush()  {}
func (*client) InMulti() bool { return false }

func newHub(t *testing.T) (*parttest.Host, *Hub, *client) {
	h := parttest.New(t, 1)
	hub := New(&host{}, h.Env.Keyspace)
	h.Commands.Add(hub.Specs()...)
	return h, hub, &client{}
}

func TestMessagesReachTheirSubscribers(t *testing.T) {
	h, hub, c := newHub(t)
	for _, step := range []struct{ command, reply, pushed string }{
		{"subscribe news news", "subscribe news :1 subscribe news :1", ""},
		{"psubscribe n*", "psubscribe n* :2", ""},
		{"ssubscribe news", "ssubscribe news :1", ""},
		{"publish news a", ":2", "message news a pmessage n* news a"},
		{"spublish news b", ":1", "smessage news b"},
		{"spublish news " + strings.Repeat("x", store.LeastDraft), ":1", fmt.Sprint("smessage news shared:", store.LeastDraft)},
		{"unsubscribe", "unsubscribe news :1", ""},
		{"publish news c", ":1", "pmessage n* news c"},
	} {
		if got := h.Do(c, step.command); got != step.reply {
			t.Errorf("%.30s: %q, want %q", step.command, got, step.reply)
		}
		c.Expect(t, step.pushed)
	}
	hub.host = &host{replayed: true}
	h.Do(c, "publish news old")
	c.Expect(t, "")
	isChannel := func(_ string, _ []byte, pattern bool) bool { return !pattern }
	if c.subs.Bytes() != keys.Interest("n*")+keys.Interest("news") || c.subs.Within("", isChannel) {
		t.Errorf("the client does not have a pattern and a channel, but %d bytes", c.subs.Bytes())
	}
	if hub.UnsubscribeAll(&c.subs); hub.Clients()+hub.Topics(Pattern)+hub.Topics(Shard)+c.subs.Bytes() != 0 {
		t.Error("something is left of the client")
	}
}

func TestOnlySelectedEventsArePublished(t *testing.T) {
	h, hub, c := newHub(t)
	hub.SetEvents("E$", &h.Env, nil)
	h.Do(c, "psubscribe __*")
	h.Do(c, "set k v")
	h.Do(c, "del k")
	c.Expect(t, "pmessage __* __keyevent@0__:set k")
}
