package commanddoc

import "github.com/lockstep-db/lockstep/server/data/command"

// insightDocs are the commands behind "kubectl lockstep keys" and "kubectl lockstep top".
func insightDocs() map[string]command.Doc {
	id := []command.Arg{text("id")}
	return map[string]command.Doc{
		"keystats": {Since: "7.0.0", Summary: "Commands that count keys and their memory by patterns", Complexity: costVaries},
		"keystats|start": {Since: "7.0.0", Tips: tipNondeterministic, Summary: "Begins to count all keys, and returns an ID",
			Complexity: costKeys + ", in the background",
			Args: []command.Arg{
				text("glob").After("MATCH").Opt(), integer("names").After("SAMPLE").Opt(),
				integer("other-names").After("SAMPLE-OTHER").Opt(),
				command.Block("groups", integer("count"), text("glob").Many()).After("GROUPS").Opt(),
			}},
		"keystats|get": {Since: "7.0.0", Tips: tipNondeterministic, Args: id, Summary: "Returns the progress or the result of a count",
			Complexity: "O(N) with the size of the sample"},
		"keystats|stop": {Since: "7.0.0", Args: id, Summary: "Ends a count, and forgets its result"},
		"keystats|help": {Since: "7.0.0", Summary: "Lists the subcommands"},
		"loadprofile": {Since: "7.0.0", Tips: tipNondeterministic,
			Summary: "Returns the clients, keys and commands that have taken the most time, and samples for ten more seconds"},
	}
}
