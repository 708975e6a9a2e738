package loadprofile

import (
	"math"

	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Spec returns the command LOADPROFILE. It is for administrators, since it names the keys and addresses of all clients.
// The Profiler must not move afterwards.
func (p *Profiler) Spec() *command.Spec {
	const flags = command.Admin | command.NoScript | command.Loading | command.Stale | command.AllowBusy
	return &command.Spec{Name: "loadprofile", Arity: 1, Flags: flags, Run: p.cmdLoadProfile}
}

// cmdLoadProfile replies as docs/reference/diagnostics.md#load describes.
func (p *Profiler) cmdLoadProfile(call *command.Call) {
	if script := p.host.Running(); script != nil { // no window ends meanwhile
		replyRunning(call.Out, script)
		return
	}
	p.want()
	out, last := call.Out, p.last
	if last == nil {
		out.Null()
		return
	}
	out.Map(8)
	arg.IntField(out, "window-ms", (last.ended - last.began).Milliseconds())
	arg.IntField(out, "age-ms", (p.host.Elapsed() - last.ended).Milliseconds())
	arg.IntField(out, "samples", int64(last.total.samples))
	last.total.reply(out)
	replyEntries(out, "clients", last.clients, 4, func(c Client) { c.reply(out) })
	replyEntries(out, "keys", last.keys, 2, func(k key) {
		arg.TextField(out, "name", k.name)
		arg.IntField(out, "db", int64(k.database))
	})
	replyEntries(out, "commands", last.commands, 1, func(name string) { arg.TextField(out, "name", name) })
}

// replyRunning describes the script that keeps the server busy.
func replyRunning(out *resp.Writer, script *Sample) {
	out.Map(1)
	out.BulkString("running")
	out.Map(8)
	arg.TextField(out, "command", script.Command)
	arg.IntField(out, "time-ns", script.Took.Nanoseconds())
	out.BulkString("key")
	if script.Key == nil {
		out.Null()
	} else {
		out.Bulk(cut(script.Key))
	}
	arg.IntField(out, "db", int64(script.Database))
	script.Client.reply(out)
}

// reply writes four fields.
func (c Client) reply(out *resp.Writer) {
	kind := "normal"
	if c.Stream {
		kind = "replication"
	}
	arg.TextField(out, "kind", kind)
	arg.TextField(out, "host", c.Host)
	arg.TextField(out, "name", cut(c.Name))
	arg.TextField(out, "user", cut(c.User))
}

// reply writes two fields.
func (c cost) reply(out *resp.Writer) {
	arg.IntField(out, "time-ns", c.time.Nanoseconds())
	arg.IntField(out, "calls", int64(math.Round(c.calls)))
}

// replyEntries writes a list of maps. identify writes the first fields of each, and fields is their number.
func replyEntries[T any](out *resp.Writer, name string, entries []entry[T], fields int, identify func(T)) {
	out.BulkString(name)
	out.Array(len(entries))
	for _, e := range entries {
		out.Map(fields + 3)
		identify(e.of)
		arg.IntField(out, "samples", int64(e.samples))
		e.reply(out)
	}
}
