package docs

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func commandsPage(t *testing.T, m *markdown) {
	client := servertest.Start(t).Client(t)
	commands := fields(client.Do("COMMAND", "DOCS"))
	groups := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(commands)) {
		group, _ := fields(commands[name])["group"].(string)
		groups[group] = append(groups[group], strings.ToUpper(name))
	}
	m.paragraph("## All commands")
	m.paragraph("`COMMAND DOCS NAME` describes a command with its arguments and subcommands, and `ACL CAT` lists the categories.")
	m.table("group", "commands")
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		m.row(group, code(groups[group]...))
	}
}

// fields reads a map of RESP2, in which names and values alternate. That of a missing reply is empty.
func fields(reply any) map[string]any {
	list, _ := reply.([]any)
	byName := map[string]any{}
	for pair := range slices.Chunk(list, 2) {
		byName[pair[0].(string)] = pair[1]
	}
	return byName
}
