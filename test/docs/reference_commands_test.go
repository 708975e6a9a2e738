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
	for _, doc := range maps.Clone(commands) {
		maps.Copy(commands, fields(fields(doc)["subcommands"]))
	}
	categories := map[any][]string{}
	for _, category := range client.Do("ACL", "CAT").([]any) {
		for _, name := range client.Do("ACL", "CAT", category.(string)).([]any) {
			categories[name] = append(categories[name], "@"+category.(string))
		}
	}
	groups := map[string][][]string{}
	for _, name := range slices.Sorted(maps.Keys(commands)) {
		doc := fields(commands[name])
		group, _ := doc["group"].(string)
		summary, _ := doc["summary"].(string)
		groups[group] = append(groups[group], []string{code(strings.ToUpper(strings.ReplaceAll(name, "|", " "))), plain(summary), code(categories[name]...)})
	}
	m.paragraph("# Commands")
	m.paragraph("What the server answers to `COMMAND DOCS`, which also has the arguments. See [the differences from Redis and Valkey](differences.md).")
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		m.paragraph("## " + group)
		m.table("command", "summary", "ACL categories")
		for _, row := range groups[group] {
			m.row(row...)
		}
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
