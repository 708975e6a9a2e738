// Package commanddoc is what COMMAND DOCS and COMMAND INFO report about the commands of package server, apart from
// the specs, which the server itself uses. It has no state.
package commanddoc

import (
	"strings"

	"github.com/lockstep-db/lockstep/server/data/command"
)

// docs returns the documentation of each command, by its full name.
func docs(specs []*command.Spec) map[string]command.Doc {
	all := map[string]command.Doc{}
	add := func(group string, entries map[string]command.Doc) {
		for name, d := range entries {
			d.Group = group
			if d.Complexity == "" {
				d.Complexity = costConstant
			}
			all[name] = d
		}
	}
	add("connection", connectionDocs())
	add("connection", clientDocs())
	add("transactions", transactionDocs())
	add("server", serverDocs())
	add("server", aclDocs())
	add("server", diagnosticDocs())
	add("server", insightDocs())
	add("scripting", scriptingDocs())
	add("pubsub", pubsubDocs())
	add("cluster", clusterDocs(specs))
	add("generic", migrateDocs())
	replication := replicationDocs()
	add("server", replication)
	for _, name := range []string{"wait", "waitaof"} {
		d := replication[name]
		d.Group, d.Complexity = "generic", costConstant
		all[name] = d
	}
	add("server", absentDocs())
	return all
}

func connectionDocs() map[string]command.Doc {
	return map[string]command.Doc{
		"auth": {Since: "1.0.0", Summary: "Proves with a password that the client may use the server",
			History: []command.Change{{Since: "6.0.0", What: "Takes a user name as well"}},
			Args:    []command.Arg{text("username").Opt().From("6.0.0"), text("password")}},
		"hello": {Since: "6.0.0", Summary: "Chooses the version of the protocol and introduces both sides to each other",
			History: []command.Change{{Since: "6.2.0", What: "Without arguments it only introduces the server"}},
			Args: []command.Arg{command.Block("arguments", integer("protover"),
				command.Block("username_password", text("username"), text("password")).After("AUTH").Opt(),
				text("clientname").After("SETNAME").Opt()).Opt()}},
		"ping":   {Since: "1.0.0", Summary: "Shows that the server answers", Tips: tipAllShardsOK, Args: []command.Arg{text("message").Opt()}},
		"echo":   {Since: "1.0.0", Summary: "Sends the argument back", Args: []command.Arg{text("message")}},
		"quit":   {Since: "1.0.0", Summary: "Ends the connection once everything is answered"},
		"reset":  {Since: "6.2.0", Summary: "Makes the connection as if it were new"},
		"select": {Since: "1.0.0", Summary: "Chooses the database that the connection works on", Args: []command.Arg{integer("index")}},
	}
}

// newClientFilters are the conditions of CLIENT LIST and CLIENT KILL that came with Valkey 9.
func newClientFilters() []command.Arg {
	all := []command.Arg{integer("idle").After("IDLE"), integer("not-client-id").After("NOT-ID").Many(), integer("db").After("DB"), integer("not-db").After("NOT-DB")}
	for _, option := range []string{"IP", "NAME", "LIB-NAME", "LIB-VER", "FLAGS", "CAPA"} {
		all = append(all, text(strings.ToLower(option)).After(option))
	}
	for _, option := range []string{"IP", "NAME", "LIB-NAME", "LIB-VER", "FLAGS", "CAPA", "TYPE", "USER", "ADDR", "LADDR"} {
		all = append(all, text("not-"+strings.ToLower(option)).After("NOT-"+option))
	}
	for i := range all {
		all[i] = all[i].Opt().From("9.0.0")
	}
	return all
}

func clientDocs() map[string]command.Doc {
	kind := choice("type", "NORMAL", "MASTER", "REPLICA", "PUBSUB").After("TYPE").Opt()
	kinds := choice("type", "NORMAL", "MASTER", "PRIMARY", "SLAVE", "REPLICA", "PUBSUB").After("TYPE").Opt()
	ids := integer("client-id").After("ID").Opt().Many()
	user, maxAge := text("username").After("USER").Opt(), integer("maxage").After("MAXAGE").Opt()
	addr, local := text("ip:port").After("ADDR").Opt(), text("ip:port").After("LADDR").Opt()
	skip := choice("yes/no", "YES", "NO").After("SKIPME").Opt()
	return map[string]command.Doc{
		"client":               {Since: "2.4.0", Summary: "Commands about connections", Complexity: costVaries},
		"client|caching":       {Since: "6.0.0", Summary: "Says whether keys that the next command reads are tracked", Args: []command.Arg{choice("mode", "YES", "NO")}},
		"client|getname":       {Since: "2.6.9", Summary: "Returns the connection's name"},
		"client|getredir":      {Since: "6.0.0", Summary: "Returns the client that gets the messages about invalid keys"},
		"client|id":            {Since: "5.0.0", Summary: "Returns the number of the connection, which no other one ever has"},
		"client|import-source": {Since: "8.1.0", Summary: "Says whether the connection sees expired keys while data is imported", Args: []command.Arg{choice("enabled", "ON", "OFF")}},
		"client|info":          {Since: "6.2.0", Summary: "Describes the connection in one line", Tips: tipNondeterministic},
		"client|kill": {Since: "2.4.0", Summary: "Closes connections that match all of the conditions", Complexity: costClients,
			History: []command.Change{{Since: "2.8.12", What: "Takes conditions instead of an address"}, {Since: "6.2.0", What: "Knows LADDR"},
				{Since: "8.0.0", What: "Knows MAXAGE, and PRIMARY as a type"}, {Since: "8.1.0", What: "Takes several IDs"}, {Since: "9.0.0", What: "Knows as many conditions as CLIENT LIST"}},
			Args: []command.Arg{command.OneOf("filter", text("ip:port"), command.OneOf("new-format",
				append([]command.Arg{ids, kinds, user, addr, local, skip, maxAge}, newClientFilters()...)...).Many())}},
		"client|list": {Since: "2.4.0", Summary: "Describes connections, one per line", Complexity: costClients, Tips: tipNondeterministic,
			History: []command.Change{{Since: "8.1.0", What: "Takes several conditions; knows USER, ADDR, LADDR, SKIPME and MAXAGE"},
				{Since: "9.0.0", What: "Knows IDLE, IP, DB, NAME, LIB-NAME, LIB-VER, FLAGS and CAPA, and NOT- in front of most"}},
			Args: append([]command.Arg{kind, ids.From("6.2.0"), user.From("8.1.0"), addr.From("8.1.0"), local.From("8.1.0"), skip.From("8.1.0"), maxAge.From("8.1.0")}, newClientFilters()...)},
		"client|no-evict": {Since: "7.0.0", Summary: "Says whether the connection may be closed to save memory", Args: []command.Arg{choice("enabled", "ON", "OFF")}},
		"client|no-touch": {Since: "7.2.0", Summary: "Says whether what the connection reads counts as used", Args: []command.Arg{choice("enabled", "ON", "OFF")}},
		"client|pause": {Since: "2.9.50", Summary: "Lets commands of clients wait for some milliseconds",
			Args: []command.Arg{integer("timeout"), choice("mode", "WRITE", "ALL").Opt().From("6.2.0")}},
		"client|reply": {Since: "3.2.0", Summary: "Says whether commands of the connection are answered", Args: []command.Arg{choice("on_off_skip", "ON", "OFF", "SKIP")}},
		"client|setinfo": {Since: "7.2.0", Tips: tipAllNodesOK, Summary: "Tells which library the client uses",
			Args: []command.Arg{command.OneOf("attr", text("libname").After("LIB-NAME"), text("libver").After("LIB-VER"))}},
		"client|setname": {Since: "2.6.9", Tips: tipAllNodesOK, Summary: "Gives the connection a name", Args: []command.Arg{text("connection-name")}},
		"client|tracking": {Since: "6.0.0", Summary: "Has the server tell when keys that the client may have cached become invalid", Complexity: "O(1), some ways O(N) with the number of prefixes",
			Args: []command.Arg{choice("status", "ON", "OFF"), integer("client-id").After("REDIRECT").Opt(), manyAfter("PREFIX", text("prefix")).Opt(),
				command.Token("BCAST").Opt(), command.Token("OPTIN").Opt(), command.Token("OPTOUT").Opt(), command.Token("NOLOOP").Opt()}},
		"client|trackinginfo": {Since: "6.2.0", Summary: "Tells in what way the client tracks keys"},
		"client|capa":         {Since: "8.0.0", Summary: "Says what the client understands", Complexity: "O(N) with the number of capabilities", Args: []command.Arg{text("capability").Many()}},
		"client|unblock": {Since: "5.0.0", Summary: "Ends the wait of another connection",
			Args: []command.Arg{integer("client-id"), choice("timeout_error", "TIMEOUT", "ERROR").Opt()}},
		"client|unpause": {Since: "6.2.0", Summary: "Resumes paused clients", Complexity: "O(N) with the number of waiting connections"},
		"client|help":    {Since: "5.0.0", Summary: "Lists the subcommands"},
	}
}

func transactionDocs() map[string]command.Doc {
	return map[string]command.Doc{
		"multi": {Since: "1.2.0", Summary: "Begins a transaction: what follows is queued until EXEC"},
		"exec": {Since: "1.2.0", Summary: "Executes what was queued, with nothing of others in between",
			Complexity: "That of the queued commands", Args: []command.Arg{command.OneOf("condition",
				command.Block("ifeq", command.Key(), text("value")).After("IFEQ"),
				command.Block("ifne", command.Key(), text("value")).After("IFNE"),
				command.Key().Named("missing-key").After("NX"), command.Key().Named("existing-key").After("XX"),
			).From("9.2.0").Opt().Many()}},
		"discard": {Since: "2.0.0", Summary: "Drops what was queued", Complexity: "O(N) with the number of queued commands"},
		"watch": {Since: "2.2.0", Summary: "Makes the next EXEC do nothing if one of the keys changes before", Complexity: "O(1) for each key",
			Args: []command.Arg{command.Key().Many()}},
		"unwatch": {Since: "2.2.0", Summary: "Forgets the watched keys"},
	}
}

func serverDocs() map[string]command.Doc {
	return map[string]command.Doc{
		"time": {Since: "2.6.0", Summary: "Returns the server's clock in seconds and microseconds", Tips: tipNondeterministic},
		"info": {Since: "1.0.0", Summary: "Tells how the server is doing, by sections", Tips: tipAllShardsSpecial,
			History: []command.Change{{Since: "7.0.0", What: "Takes several sections"}}, Args: []command.Arg{text("section").Opt().Many()}},
		"lolwut":  {Since: "5.0.0", Summary: "Draws a picture, and tells the version", Args: []command.Arg{integer("version").After("VERSION").Opt()}},
		"monitor": {Since: "1.0.0", Summary: "Shows what all clients ask for from now on"},
		"shutdown": {Since: "1.0.0", Summary: "Stops the server, after replicas have caught up and a snapshot is written where wanted", Complexity: "O(N) with the number of keys when a snapshot is written",
			History: []command.Change{{Since: "7.0.0", What: "Waits for replicas; knows NOW, FORCE and ABORT"}, {Since: "9.0.0", What: "Knows SAFE"}},
			Args: []command.Arg{choice("nosave_save", "NOSAVE", "SAVE").Opt(), command.Token("NOW").Opt().From("7.0.0"),
				command.Token("FORCE").Opt().From("7.0.0"), command.Token("SAFE").Opt().From("9.0.0"), command.Token("ABORT").Opt().From("7.0.0")}},
		"save": {Since: "1.0.0", Summary: "Writes a snapshot while all clients wait", Complexity: costKeys},
		"bgsave": {Since: "1.0.0", Summary: "Writes a snapshot in the background",
			History: []command.Change{{Since: "3.2.2", What: "Knows SCHEDULE"}, {Since: "8.1.0", What: "Knows CANCEL"}},
			Args:    []command.Arg{command.OneOf("operation", command.Token("SCHEDULE").From("3.2.2"), command.Token("CANCEL").From("8.1.0")).Opt()}},
		"lastsave":         {Since: "1.0.0", Summary: "Returns the time of the last good snapshot", Tips: tipNondeterministic},
		"config":           {Since: "2.0.0", Summary: "Commands about the configuration", Complexity: costVaries},
		"config|get":       {Since: "2.0.0", Summary: "Returns directives and their values", Complexity: "O(N) with the number of directives asked for", Args: []command.Arg{command.Block("parameter", text("parameter")).Many()}},
		"config|set":       {Since: "2.0.0", Summary: "Changes directives, all or none", Complexity: "O(N) with the number of directives", Tips: tipAllNodesOK, Args: []command.Arg{command.Block("parameter_value", text("parameter"), text("value")).Many()}},
		"config|resetstat": {Since: "2.0.0", Tips: tipAllNodesOK, Summary: "Sets the counters of INFO back to zero"},
		"config|rewrite":   {Since: "2.8.0", Tips: tipAllNodesOK, Summary: "Brings the configuration file up to date"},
		"config|help":      {Since: "5.0.0", Summary: "Lists the subcommands"},
		"debug":            {Since: "1.0.0", SysCmd: true, Summary: "Commands for tests; see enable-debug-command", Complexity: costVaries},
	}
}

func diagnosticDocs() map[string]command.Doc {
	event := []command.Arg{text("event")}
	log := choice("type", "slow", "large-request", "large-reply")
	return map[string]command.Doc{
		"memory":              {Since: "4.0.0", Summary: "Commands about memory", Complexity: costVaries},
		"memory|usage":        {Since: "4.0.0", Summary: "Returns how many bytes a key and its value occupy", Args: []command.Arg{command.Key(), integer("count").After("SAMPLES").Opt()}},
		"memory|doctor":       {Since: "4.0.0", Summary: "Says in words what is unusual about the memory", Tips: tipAllShardsSpecial},
		"memory|malloc-stats": {Since: "4.0.0", Summary: "Shows where the keyspace's memory is", Tips: tipAllShardsSpecial},
		"memory|purge":        {Since: "4.0.0", Summary: "Gives free memory back to the system", Tips: tipAllShardsOK},
		"memory|stats":        {Since: "4.0.0", Summary: "Returns where the memory is, in numbers", Tips: tipAllShardsSpecial},
		"memory|help":         {Since: "4.0.0", Summary: "Lists the subcommands"},
		"slowlog":             {Since: "2.2.12", Summary: "Commands about the log of slow commands", Complexity: costVaries},
		"slowlog|get":         {Since: "2.2.12", Summary: "Returns the newest slow commands", Complexity: "O(N) with the number of entries", Tips: tipAllNodes, Args: []command.Arg{integer("count").Opt()}},
		"slowlog|len":         {Since: "2.2.12", Summary: "Returns how many slow commands are remembered", Tips: tipAllNodesSum},
		"slowlog|reset":       {Since: "2.2.12", Summary: "Forgets the slow commands", Tips: tipAllNodesOK},
		"slowlog|help":        {Since: "6.2.0", Summary: "Lists the subcommands"},
		"commandlog":          {Since: "8.1.0", Summary: "Commands about the logs of commands that took long, or whose request or reply was large", Complexity: costVaries},
		"commandlog|get":      {Since: "8.1.0", Summary: "Returns the newest entries of a log", Complexity: "O(N) with the number of entries", Tips: tipAllNodes, Args: []command.Arg{integer("count"), log}},
		"commandlog|len":      {Since: "8.1.0", Summary: "Returns how many commands a log remembers", Tips: tipAllNodesSum, Args: []command.Arg{log}},
		"commandlog|reset":    {Since: "8.1.0", Summary: "Forgets the entries of a log", Complexity: "O(N) with the number of entries", Tips: tipAllNodesOK, Args: []command.Arg{log}},
		"commandlog|help":     {Since: "8.1.0", Summary: "Lists the subcommands"},
		"hotkeys":             {Since: "8.6.0", Summary: "Commands that find out which keys take the most time and traffic", Complexity: costVaries},
		"hotkeys|start": {Since: "8.6.0", Tips: tipSpecial, Summary: "Begins to measure what keys cost", Args: []command.Arg{
			command.Block("metrics", integer("count"), command.Token("CPU").Opt(), command.Token("NET").Opt()).After("METRICS"),
			integer("k").After("COUNT").Opt(), integer("seconds").After("DURATION").Opt(), integer("ratio").After("SAMPLE").Opt(),
		}},
		"hotkeys|stop":      {Since: "8.6.0", Tips: tipSpecial, Summary: "Ends the measurement"},
		"hotkeys|get":       {Since: "8.6.0", Summary: "Returns the keys that cost the most", Complexity: "O(K) with the number of keys returned", Tips: []string{"nondeterministic_output", "request_policy:special", "response_policy:special"}},
		"hotkeys|help":      {Since: "8.6.1", Summary: "Lists the subcommands"},
		"hotkeys|reset":     {Since: "8.6.0", Tips: tipSpecial, Summary: "Forgets what was measured"},
		"latency":           {Since: "2.8.13", Summary: "Commands about what took long", Complexity: costVaries},
		"latency|doctor":    {Since: "2.8.13", Summary: "Says in words what took long", Tips: tipAllNodesSpecial},
		"latency|graph":     {Since: "2.8.13", Summary: "Draws the samples of an event", Tips: tipAllNodesSpecial, Args: event},
		"latency|history":   {Since: "2.8.13", Summary: "Returns the samples of an event", Tips: tipAllNodesSpecial, Args: event},
		"latency|latest":    {Since: "2.8.13", Summary: "Returns the last and the worst sample of each event", Tips: tipAllNodesSpecial},
		"latency|reset":     {Since: "2.8.13", Summary: "Forgets the samples of events", Tips: []string{"request_policy:all_nodes", "response_policy:agg_sum"}, Args: []command.Arg{text("event").Opt().Many()}},
		"latency|histogram": {Since: "7.0.0", Summary: "Returns how long commands took, as a distribution", Complexity: "O(N) with the number of commands", Tips: tipAllNodesSpecial, Args: []command.Arg{text("command").Opt().Many()}},
		"latency|help":      {Since: "2.8.13", Summary: "Lists the subcommands"},
	}
}

// Describe gives specs their documentation. It panics when there is none: an
// undocumented command is a mistake in the program.
func Describe(specs []*command.Spec) []*command.Spec {
	all := docs(specs)
	var give func(prefix string, specs []*command.Spec)
	give = func(prefix string, specs []*command.Spec) {
		for _, s := range specs {
			d, known := all[prefix+s.Name]
			if !known {
				panic("no documentation of the command " + prefix + s.Name)
			}
			s.Doc = d
			give(s.Name+"|", s.Subcommands)
		}
	}
	give("", specs)
	return specs
}
