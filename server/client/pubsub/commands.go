package pubsub

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// Specs are the commands about channels.
func (p *Hub) Specs() []*command.Spec {
	open := command.PubSub | command.Loading | command.Stale
	listen, send := open|command.NoScript, open|command.Fast|command.MayReplicate
	shards := func(last int) []command.KeySpec {
		return []command.KeySpec{command.KeyAt(1, last, 1, command.KeyNotKey)}
	}
	sub := func(name string, arity int, run func(*command.Call)) *command.Spec {
		return &command.Spec{Name: name, Arity: arity, Flags: open, Run: run}
	}
	return []*command.Spec{
		{Name: "subscribe", Arity: -2, Flags: listen, Run: p.subscribe(Channel, "subscribe")},
		{Name: "unsubscribe", Arity: -1, Flags: listen, Run: p.unsubscribe(Channel, "unsubscribe")},
		{Name: "psubscribe", Arity: -2, Flags: listen, Run: p.subscribe(Pattern, "psubscribe")},
		{Name: "punsubscribe", Arity: -1, Flags: listen, Run: p.unsubscribe(Pattern, "punsubscribe")},
		{Name: "ssubscribe", Arity: -2, Flags: listen, KeySpecs: shards(-1), Run: p.subscribe(Shard, "ssubscribe")},
		{Name: "sunsubscribe", Arity: -1, Flags: listen, KeySpecs: shards(-1), Run: p.unsubscribe(Shard, "sunsubscribe")},
		{Name: "publish", Arity: 3, Flags: send, Run: p.cmdPublish(Channel)},
		{Name: "spublish", Arity: 3, Flags: send, KeySpecs: shards(0), Run: p.cmdPublish(Shard)},
		{Name: "pubsub", Arity: -2, Subcommands: []*command.Spec{
			sub("channels", -2, p.listTopics(Channel)),
			sub("numpat", 2, func(c *command.Call) { c.Out.Int(int64(len(p.patterns))) }),
			sub("numsub", -2, p.countListeners(Channel)),
			sub("shardchannels", -2, p.listTopics(Shard)),
			sub("shardnumsub", -2, p.countListeners(Shard)),
			arg.HelpSpec(
				"CHANNELS [<pattern>]", "    Return the currently active channels matching a <pattern> (default: '*').",
				"NUMPAT", "    Return number of subscriptions to patterns.",
				"NUMSUB [<channel> ...]", "    Return the number of subscribers for the specified channels, excluding",
				"    pattern subscriptions(default: no channels).",
				"SHARDCHANNELS [<pattern>]", "    Return the currently active shard level channels matching a <pattern> (default: '*').",
				"SHARDNUMSUB [<shardchannel> ...]", "    Return the number of subscribers for the specified shard level channel(s)"),
		}},
	}
}

func (p *Hub) subscribe(kind Kind, word string) func(*command.Call) {
	return func(call *command.Call) {
		client := call.Session.(Client)
		c := client.Subscriber()
		if kind == Shard && client.InMulti() {
			call.Fail("ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client") // SUBSCRIBE is, in Redis
			return
		}
		client.ReplyAsPush()
		for _, name := range call.Args[1:] {
			p.add(client, kind, name)
			call.Out.Push(3)
			call.Out.BulkString(word)
			call.Out.Bulk(name)
			call.Out.Int(c.confirmed(kind))
		}
	}
}

func (p *Hub) unsubscribe(kind Kind, word string) func(*command.Call) {
	return func(call *command.Call) {
		client := call.Session.(Client)
		c := client.Subscriber()
		client.ReplyAsPush()
		leave := func(name []byte) {
			p.drop(c, kind, name)
			call.Out.Push(3)
			call.Out.BulkString(word)
			call.Out.Bulk(name)
			call.Out.Int(c.confirmed(kind))
		}
		for _, name := range call.Args[1:] {
			leave(name)
		}
		if len(call.Args) > 1 {
			return
		}
		names := c.names(kind)
		for _, name := range names {
			leave([]byte(name))
		}
		if len(names) == 0 {
			call.Out.Push(3)
			call.Out.BulkString(word)
			call.Out.Null()
			call.Out.Int(c.confirmed(kind))
		}
	}
}

func (p *Hub) cmdPublish(kind Kind) func(*command.Call) {
	return func(call *command.Call) {
		n := 0
		if p.host.Propagate(call) {
			n = p.Publish(kind, call.Args[1], call.Args[2])
		}
		call.Out.Int(int64(n))
	}
}

func (p *Hub) listTopics(kind Kind) func(*command.Call) {
	return func(call *command.Call) {
		if len(call.Args) > 3 {
			call.FailSubcommand()
			return
		}
		var names []string
		for name := range p.topics[kind] {
			if len(call.Args) == 2 || command.Match(call.Args[2], []byte(name)) {
				names = append(names, name)
			}
		}
		slices.Sort(names)
		call.Out.Array(len(names))
		for _, name := range names {
			call.Out.BulkString(name)
		}
	}
}

func (p *Hub) countListeners(kind Kind) func(*command.Call) {
	return func(call *command.Call) {
		call.Out.Array(2 * (len(call.Args) - 2))
		for _, name := range call.Args[2:] {
			n := 0
			if t := p.topics[kind][string(name)]; t != nil {
				n = len(t.members)
			}
			call.Out.Bulk(name)
			call.Out.Int(int64(n))
		}
	}
}
