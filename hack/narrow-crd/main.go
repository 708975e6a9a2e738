// Command narrow-crd narrows the schema in a generated CRD to what the Go types can decode. The
// operator decodes all clusters as one list, so a single one that it cannot decode stops it for all.
//
// Markers cannot do this, because they do not reach into the types of Kubernetes that ours embed.
// hack/generate runs it.
package main

import (
	"fmt"
	"math"
	"os"

	"sigs.k8s.io/yaml"
)

const (
	// quantityPattern allows only whole exponents, as resource.ParseQuantity does. Their two
	// digits, and longestQuantity, are more than any resource needs, and keep the arithmetic short.
	quantityPattern = `^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$`
	longestQuantity = 64

	// timePattern is RFC 3339 as Go reads it. The format date-time checks the calendar, but also
	// allows small letters and any zone.
	timePattern = `^[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$`
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: narrow-crd FILE")
		os.Exit(2)
	}
	if err := rewrite(os.Args[1]); err != nil {
		fmt.Fprintf(os.Stderr, "narrow %s: %v\n", os.Args[1], err)
		os.Exit(1)
	}
}

func rewrite(file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var crd any
	if err := yaml.Unmarshal(text, &crd); err != nil {
		return err
	}
	walk(crd, narrow)
	walk(crd, abridge)
	if text, err = yaml.Marshal(crd); err != nil {
		return err
	}
	return os.WriteFile(file, append([]byte("---\n"), text...), 0o644)
}

func walk(node any, visit func(map[string]any)) {
	switch node := node.(type) {
	case []any:
		for _, item := range node {
			walk(item, visit)
		}
	case map[string]any:
		visit(node)
		for _, value := range node {
			walk(value, visit)
		}
	}
}

// abridge drops the descriptions within a set's template. They repeat those of LockstepCluster, and a Helm release has
// to hold every CRD twice in one Secret.
func abridge(properties map[string]any) {
	if template, ok := properties["template"].(map[string]any); ok {
		walk(template["properties"], func(schema map[string]any) {
			if _, text := schema["description"].(string); text {
				delete(schema, "description")
			}
		})
	}
}

func narrow(schema map[string]any) {
	unlessSet := func(key string, value any) {
		if schema[key] == nil {
			schema[key] = value
		}
	}
	switch {
	case schema["x-kubernetes-int-or-string"] == true && schema["pattern"] != nil: // only a quantity has both
		schema["pattern"], schema["maxLength"] = quantityPattern, longestQuantity
	case schema["x-kubernetes-int-or-string"] == true && schema["type"] == "string": // the value of a directive
		delete(schema, "type")
		// Kubernetes 1.30 ignores maxLength here, and would find a rule about the text too expensive. The
		// group's name is all the message that a pattern can have.
		schema["pattern"] = `^(?P<must_be_a_single_line>[^\r\n]*)$`
		// YAML reads a bare yes as a boolean, which no schema with rules can admit beside strings. This
		// refuses nothing more, and makes the refusal say: supported values: "yes", "no".
		schema["oneOf"] = []any{
			map[string]any{"enum": []any{"yes", "no"}},
			map[string]any{"not": map[string]any{"enum": []any{"yes", "no", true, false}}},
		}
	case schema["format"] == "date-time":
		unlessSet("pattern", timePattern)
	case schema["format"] == "int32": // older API servers ignore this format
		unlessSet("minimum", math.MinInt32)
		unlessSet("maximum", math.MaxInt32)
	}
}
