package docs

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

const chartValues = "charts/lockstep/values.yaml"

func chartPage(t *testing.T, m *markdown) {
	m.paragraph("# Chart values")
	m.paragraph("`lockstep-operator --help` lists the flags that `extraArgs` can pass to the operator.")
	for _, chart := range [][2]string{{"The operator", chartValues}, {"A cluster or a shard set", "charts/lockstep-cluster/values.yaml"}} {
		title, file := chart[0], chart[1]
		var document yaml.Node
		if err := yaml.Unmarshal(read(t, repository, file), &document); err != nil {
			t.Fatal(err)
		}
		m.paragraph("## " + title)
		m.paragraph("From [" + file + "](../../" + file + "). The chart refuses unknown values.")
		m.table("value", "default", "description")
		describeValues(t, m, "", document.Content[0])
	}
}

// describeValues writes a row for each leaf, and for each mapping that a "# --" comment describes as a whole.
func describeValues(t *testing.T, m *markdown, prefix string, mapping *yaml.Node) {
	for pair := range slices.Chunk(mapping.Content, 2) {
		key, node := pair[0], pair[1]
		comment, described := strings.CutPrefix(key.HeadComment, "# --")
		if node.Kind == yaml.MappingNode && len(node.Content) > 0 && !described {
			describeValues(t, m, prefix+key.Value+".", node)
			continue
		}
		var value any
		if err := node.Decode(&value); err != nil {
			t.Fatal(err)
		}
		spelt, err := json.MarshalIndent(value, "", "") // with spaces, at which a cell can wrap
		if err != nil {
			t.Fatal(err)
		}
		m.row(code(prefix+key.Value), code(string(spelt)), plain(strings.ReplaceAll(comment, "# ", "")))
	}
}
