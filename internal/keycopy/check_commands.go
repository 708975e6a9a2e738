package keycopy

import (
	"context"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"
)

// commandList has the server's commands and subcommands, one a line, with replicatedMark behind those that a primary
// passes on to its replicas. The server itself builds only for Linux, so this program cannot ask it. A test keeps
// the list current.
//
//go:embed commands.txt
var commandList string

const replicatedMark = " replicated"

// knownCommands says of each command that Lockstep has whether it is replicated.
func knownCommands() map[string]bool {
	// Only a primary's stream has these. Lockstep applies them, though no client can call them.
	known := map[string]bool{"bitconvert": true, "bitroarop": true}
	known["bless|scan"] = false // an earlier check has sent it
	for line := range strings.Lines(commandList) {
		name, replicated := strings.CutSuffix(strings.TrimSpace(line), replicatedMark)
		known[name] = replicated
	}
	return known
}

// checkCommands finds the commands that a server has executed since its start or CONFIG RESETSTAT, and that
// Lockstep lacks, at all or by the name that they have there.
func (c *checker) checkCommands(ctx context.Context, shard *end) error {
	stats, err := shard.info(ctx, "commandstats")
	if err != nil {
		return err
	}
	calls := stats.calls()
	if len(calls) == 0 { // this check's own commands would count
		c.report.CommandsUnknown = true
		c.report.unchecked("the commands in use, because %v does not answer INFO commandstats: allow +info", shard)
		return nil
	}
	c.report.CommandsInUse = max(c.report.CommandsInUse, len(calls))
	client := shard.client(0)
	defer client.Close()
	names, known := slices.Sorted(maps.Keys(calls)), knownCommands()
	replies, err := askEach(ctx, client, names, "COMMAND", "INFO")
	if err != nil {
		return fmt.Errorf("%v: %w", shard, err)
	}
	for i, name := range names {
		command := Command{Name: strings.ToUpper(strings.ReplaceAll(name, "|", " ")), Calls: calls[name]}
		described, flags := describedCommand(replies[i])
		replicated, isKnown := known[name]
		switch refusal := replies[i].Err(); {
		case !isKnown:
			command.Admin = slices.Contains(flags, any("admin")) && !slices.Contains(flags, any("write"))
			c.report.Commands = withCalls(c.report.Commands, command)
		case refusal != nil:
			c.report.unchecked("whether %v has renamed commands: allow +command|info (%v)", shard, refusal)
		case !strings.EqualFold(described, name):
			// rename-command leaves the statistics under the old name, by which the command is no longer found.
			command.Replicated = replicated
			c.report.Renamed = withCalls(c.report.Renamed, command)
		}
	}
	return nil
}

// calls is how often each command in INFO commandstats has run, for those that have.
func (i info) calls() map[string]int64 {
	all := map[string]int64{}
	for field, value := range i {
		name, isCommand := strings.CutPrefix(strings.ToLower(field), "cmdstat_")
		var calls int64
		if _, err := fmt.Sscanf(value, "calls=%d", &calls); err == nil && isCommand && calls > 0 {
			all[name] = calls
		}
	}
	return all
}

// describedCommand takes apart the reply to COMMAND INFO for one command. The name is empty if the server has none such.
func describedCommand(reply *redis.Cmd) (name string, flags []any) {
	const flagsAt = 2 // behind the name and the arity
	all, _ := reply.Slice()
	if len(all) != 1 {
		return "", nil
	}
	description, _ := all[0].([]any)
	if len(description) <= flagsAt {
		return "", nil
	}
	name, _ = description[0].(string)
	flags, _ = description[flagsAt].([]any)
	return name, flags
}
