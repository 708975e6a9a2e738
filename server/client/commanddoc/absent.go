package commanddoc

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/data/command"
)

func absentDocs() map[string]command.Doc {
	path := text("path")
	return map[string]command.Doc{
		"module":      {Since: "4.0.0", Summary: "Commands about modules, which this server cannot load", Complexity: costVaries},
		"module|list": {Since: "4.0.0", Summary: "Returns the loaded modules: none", Tips: []string{"nondeterministic_output_order"}},
		"module|load": {Since: "4.0.0", Summary: "Is not supported",
			Args: []command.Arg{path, text("arg").Opt().Many()}},
		"module|loadex": {Since: "7.0.0", Summary: "Is not supported",
			Args: []command.Arg{path, manyAfter("CONFIG", command.Block("configs", text("name"), text("value"))).Opt(),
				command.Block("args", text("arg")).After("ARGS").Opt().Many()}},
		"module|unload": {Since: "4.0.0", Summary: "Is not supported", Args: []command.Arg{text("name")}},
		"module|help":   {Since: "5.0.0", Summary: "Lists the subcommands"},
	}
}

func clusterDocs(specs []*command.Spec) map[string]command.Doc {
	const absent = "Belongs to cluster mode, which this server does not have"
	docs := map[string]command.Doc{
		"readonly":  {Since: "3.0.0", Summary: "Lets a replica answer the reads of a client that it would redirect"},
		"readwrite": {Since: "3.0.0", Summary: "Ends READONLY"},
		"asking":    {Since: "3.0.0", Summary: absent},
		"cluster":   {Since: "3.0.0", Summary: absent, Complexity: costVaries},
	}
	docs["clusterscan"] = command.Doc{
		Since: "9.1.0", Summary: "Iterates over the keys of all shards, a few at a time",
		Complexity: "O(1) for a call, O(N) for each range of slots in a shard of N keys",
		Tips:       []string{"nondeterministic_output", "request_policy:special", "response_policy:special"},
		Args: []command.Arg{
			text("cursor"), command.NewArg("match-pattern", command.ArgPattern).After("MATCH").Opt(),
			command.NewArg("count", command.ArgInteger).After("COUNT").Opt(), text("type").After("TYPE").Opt(),
			command.NewArg("slot", command.ArgInteger).After("SLOT").Opt(),
		},
	}
	cluster := specs[slices.IndexFunc(specs, func(s *command.Spec) bool { return s.Name == "cluster" })]
	for _, sub := range cluster.Subcommands {
		docs["cluster|"+sub.Name] = command.Doc{Since: "3.0.0", Summary: absent}
	}
	for name, since := range map[string]string{"addslotsrange": "7.0.0", "delslotsrange": "7.0.0", "help": "5.0.0",
		"links": "7.0.0", "myshardid": "7.2.0", "replicas": "5.0.0", "shards": "7.0.0", "slot-stats": "8.0.0"} {
		docs["cluster|"+name] = command.Doc{Since: since, Summary: absent}
	}
	edit := func(name string, change func(*command.Doc)) {
		d := docs["cluster|"+name]
		change(&d)
		docs["cluster|"+name] = d
	}
	for _, name := range []string{"bumpepoch", "count-failure-reports", "getkeysinslot", "info", "links", "myshardid", "nodes", "replicas", "shards", "slaves", "slots"} {
		edit(name, func(d *command.Doc) { d.Tips = tipNondeterministic })
	}
	edit("slot-stats", func(d *command.Doc) { d.Tips = []string{"nondeterministic_output", "request_policy:all_shards"} })
	for name, args := range clusterArgs() {
		edit(name, func(d *command.Doc) { d.Args = args })
	}
	edit("slaves", func(d *command.Doc) { d.Deprecated, d.ReplacedBy = "5.0.0", "`CLUSTER REPLICAS`" })
	edit("slots", func(d *command.Doc) { d.Deprecated, d.ReplacedBy = "7.0.0", "`CLUSTER SHARDS`" })
	return docs
}

// clusterArgs is for tools that complete commands.
func clusterArgs() map[string][]command.Arg {
	slots := []command.Arg{integer("slot").Many()}
	ranges := []command.Arg{command.Block("range", integer("start-slot"), integer("end-slot")).Many()}
	node := []command.Arg{text("node-id")}
	return map[string][]command.Arg{
		"addslots": slots, "delslots": slots, "addslotsrange": ranges, "delslotsrange": ranges,
		"count-failure-reports": node, "forget": node, "replicas": node, "replicate": node, "slaves": node,
		"countkeysinslot": {integer("slot")}, "getkeysinslot": {integer("slot"), integer("count")},
		"keyslot": {text("key")}, "set-config-epoch": {integer("config-epoch")},
		"failover": {choice("options", "FORCE", "TAKEOVER").Opt()}, "reset": {choice("reset-type", "HARD", "SOFT").Opt()},
		"meet": {text("ip"), integer("port"), integer("cluster-bus-port").Opt().From("4.0.0")},
		"slot-stats": {command.OneOf("filter", command.Block("slotsrange", integer("start-slot"), integer("end-slot")).After("SLOTSRANGE"),
			command.Block("orderby", text("metric"), integer("limit").After("LIMIT").Opt(), choice("order", "ASC", "DESC").Opt()).After("ORDERBY"))},
		"setslot": {integer("slot"), command.OneOf("subcommand", text("importing").After("IMPORTING"), text("migrating").After("MIGRATING"),
			text("node").After("NODE"), command.Token("STABLE"))},
	}
}
