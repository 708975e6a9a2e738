package keycopy

import (
	"context"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"
)

// commandList has the server's commands and subcommands, one a line. The server itself builds only for Linux, so
// this program cannot ask it. A test keeps the list current.
//
//go:embed commands.txt
var commandList string

// replayedCommands are those that only a primary's stream has. Lockstep applies them, though no client can call them.
var replayedCommands = []string{"bitconvert", "bitroarop"}

// checkCommands finds the commands that a server has executed since its start or CONFIG RESETSTAT, and that
// Lockstep lacks.
func (c *checker) checkCommands(ctx context.Context, shard *end) error {
	stats, err := shard.info(ctx, "commandstats")
	if err != nil {
		return err
	}
	client := shard.client(0)
	defer client.Close()
	known, counted := append(strings.Fields(commandList), replayedCommands...), false
	for field, value := range stats {
		name, isCommand := strings.CutPrefix(strings.ToLower(field), "cmdstat_")
		counted = counted || isCommand
		var calls int64
		if _, err := fmt.Sscanf(value, "calls=%d", &calls); err != nil || !isCommand || calls == 0 || slices.Contains(known, name) {
			continue
		}
		spelled := strings.ToUpper(strings.ReplaceAll(name, "|", " "))
		c.report.lacksCommand(Command{Name: spelled, Calls: calls, Admin: isAdmin(ctx, client, name)})
	}
	if !counted {
		c.warn("%v does not answer INFO commandstats, so the commands in use were not checked", shard)
	}
	return nil
}

// isAdmin reports whether the source says that a command is for administrators, and changes no key.
func isAdmin(ctx context.Context, client *redis.Client, name string) bool {
	const flagsAt = 2 // behind the name and the arity
	all, _ := client.Do(ctx, "COMMAND", "INFO", name).Slice()
	if len(all) != 1 {
		return false
	}
	description, _ := all[0].([]any)
	if len(description) <= flagsAt {
		return false
	}
	flags, _ := description[flagsAt].([]any)
	return slices.Contains(flags, any("admin")) && !slices.Contains(flags, any("write"))
}
