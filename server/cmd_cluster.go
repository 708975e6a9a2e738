package server

import (
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
)

const errClusterOff command.ReplyError = "ERR This instance has cluster support disabled"

// mode is the word of INFO and HELLO.
func (s *Server) mode() string {
	if s.shard != nil {
		return "cluster"
	}
	return "standalone"
}

// clusterSpecs are refused unless the server is a shard: clients that look for a cluster learn from that
// that there is none.
func (s *Server) clusterSpecs() []*command.Spec {
	fast := command.Fast | command.Loading | command.Stale
	inShard := func(run func(*command.Call)) func(*command.Call) {
		return func(call *command.Call) {
			switch {
			case s.shard != nil:
				run(call)
			case s.loader.Loading() && s.config.Managed: // only its data will tell whether it is a shard
				call.Fail(admit.ErrLoading)
			default:
				call.Fail(errClusterOff)
			}
		}
	}
	conn, subcommands := command.CatConnection, clusterSubcommands()
	asking := inShard(func(call *command.Call) { call.Out.OK() }) // no slot is ever half moved, so it changes nothing
	for _, sub := range subcommands {
		sub.Run = inShard(s.managed.node.Subcommand(sub.Name))
	}
	return []*command.Spec{
		{Name: "readonly", Arity: 1, Flags: fast, Categories: conn, Run: cmdReadonly},
		{Name: "readwrite", Arity: 1, Flags: fast, Categories: conn, Run: cmdReadwrite},
		{Name: "asking", Arity: 1, Flags: command.Fast, Categories: conn, Run: asking},
		{Name: "cluster", Arity: -2, Subcommands: subcommands},
		{Name: "clusterscan", Arity: -2, Flags: command.ReadOnly, Categories: command.CatKeyspace, Run: inShard(s.managed.node.Scan),
			KeySpecs: []command.KeySpec{command.KeyAt(1, 0, 1, command.KeyNotKey)}},
	}
}

func clusterSubcommands() []*command.Spec {
	const read = command.Stale
	const topology = read | command.Loading // clients need the map to reach the other shards
	const look = command.Stale | command.Admin
	const change = look | command.NoAsyncLoading
	var specs []*command.Spec
	for _, sub := range []struct {
		name  string
		arity int
		flags command.Flags
	}{
		{"addslots", -3, change}, {"addslotsrange", -4, change}, {"bumpepoch", 2, change},
		{"count-failure-reports", 3, look}, {"countkeysinslot", 3, read},
		{"delslots", -3, change}, {"delslotsrange", -4, change}, {"failover", -2, change}, {"flushslots", 2, change},
		{"forget", 3, change}, {"getkeysinslot", 4, read}, {"help", 2, command.Loading | command.Stale},
		{"info", 2, topology}, {"keyslot", 3, read}, {"links", 2, read}, {"meet", -4, change},
		{"myid", 2, topology}, {"myshardid", 2, topology}, {"nodes", 2, topology}, {"replicas", 3, look}, {"replicate", 3, change},
		{"reset", -2, look | command.NoScript}, {"saveconfig", 2, change}, {"set-config-epoch", 3, change},
		{"setslot", -4, change}, {"shards", 2, topology}, {"slaves", 3, look}, {"slot-stats", -4, command.Stale | command.Loading}, {"slots", 2, topology},
	} {
		specs = append(specs, &command.Spec{Name: sub.name, Arity: sub.arity, Flags: sub.flags})
	}
	return specs
}

// cmdReadonly and cmdReadwrite set whether the client accepts a replica's data. Without cluster
// mode, only a client that understands redirects has the choice.
func cmdReadonly(call *command.Call)  { setReadonly(call, true) }
func cmdReadwrite(call *command.Call) { setReadonly(call, false) }

func setReadonly(call *command.Call, on bool) {
	c := session(call)
	if !c.has(flagRedirect) && c.server.shard == nil {
		call.Fail(errClusterOff)
		return
	}
	c.set(flagReadonly, on)
	call.Out.OK()
}
