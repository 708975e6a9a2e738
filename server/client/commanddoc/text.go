package commanddoc

import "github.com/lockstep-db/lockstep/server/data/command"

// What the documentation of several commands has in common.

// What a proxy in front of several servers should do with a command: ask one or
// all of them, and how to combine the answers.
var (
	tipNondeterministic = []string{"nondeterministic_output"}
	tipAllNodesOK       = []string{"request_policy:all_nodes", "response_policy:all_succeeded"}
	tipAllShardsOK      = []string{"request_policy:all_shards", "response_policy:all_succeeded"}
	tipSpecial          = []string{"request_policy:special"}
	tipAllShardsMin     = []string{"request_policy:all_shards", "response_policy:agg_min"}
	tipAllNodes         = []string{"nondeterministic_output", "request_policy:all_nodes"}
	tipAllNodesSpecial  = append(tipAllNodes[:2:2], "response_policy:special")
	tipAllNodesSum      = append(tipAllNodes[:2:2], "response_policy:agg_sum")
	tipAllShardsSpecial = []string{"nondeterministic_output", "request_policy:all_shards", "response_policy:special"}
)

const (
	costConstant = "O(1)"
	costClients  = "O(N) with the number of connections"
	costKeys     = "O(N) with the number of keys in all databases"
	costVaries   = "Depends on the subcommand"
)

func text(name string) command.Arg { return command.NewArg(name, command.ArgString) }

func integer(name string) command.Arg { return command.NewArg(name, command.ArgInteger) }

// manyAfter repeats an argument with its token.
func manyAfter(token string, a command.Arg) command.Arg {
	a = a.After(token).Many()
	a.MultipleToken = true
	return a
}

// choice is one of several words.
func choice(name string, words ...string) command.Arg {
	tokens := make([]command.Arg, len(words))
	for i, w := range words {
		tokens[i] = command.Token(w)
	}
	return command.OneOf(name, tokens...)
}
