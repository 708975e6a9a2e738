package compat

import (
	"cmp"
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// schema is the part of a JSON schema that says which documents fit.
type schema struct {
	Type                                        any
	IntOrString                                 bool `json:"x-kubernetes-int-or-string"`
	Properties                                  map[string]*schema
	Items                                       *schema
	AdditionalProperties                        json.RawMessage
	Required                                    []string
	Enum                                        []any
	Minimum, MinLength, MinItems                *float64
	Maximum, MaxLength, MaxItems, MaxProperties *float64
}

func (s *schema) types() []any {
	if s.IntOrString {
		return []any{"integer", "string"}
	}
	if several, ok := s.Type.([]any); ok || s.Type == nil {
		return several
	}
	return []any{s.Type}
}

// values is the schema of a map's values; nil: there is none.
func (s *schema) values() (values *schema) {
	if json.Unmarshal(s.AdditionalProperties, &values) != nil { // it may be a boolean
		return nil
	}
	return values
}

// narrowings lists how now refuses or drops what s has taken. Patterns and CEL rules cannot be compared.
func (s *schema) narrowings(now *schema, path string) (found []string) {
	if s == nil {
		return nil
	}
	if now == nil {
		return []string{path + " is gone"}
	}
	for what, narrower := range map[string]bool{
		"type": fewer(s.types(), now.types()), "enum": fewer(s.Enum, now.Enum),
		"required":    slices.ContainsFunc(now.Required, func(name string) bool { return !slices.Contains(s.Required, name) }),
		"lower bound": tighter(s.Minimum, now.Minimum, 1) || tighter(s.MinLength, now.MinLength, 1) || tighter(s.MinItems, now.MinItems, 1),
		"upper bound": tighter(s.Maximum, now.Maximum, -1) || tighter(s.MaxLength, now.MaxLength, -1) ||
			tighter(s.MaxItems, now.MaxItems, -1) || tighter(s.MaxProperties, now.MaxProperties, -1),
	} {
		if narrower {
			found = append(found, path+" has a stricter "+what)
		}
	}
	for name, property := range s.Properties {
		found = append(found, property.narrowings(now.Properties[name], path+"."+name)...)
	}
	return slices.Concat(found, s.Items.narrowings(now.Items, path+"[]"), s.values().narrowings(now.values(), path+".*"))
}

// fewer compares two choices, of which an empty one allows anything.
func fewer(then, now []any) bool {
	return len(now) > 0 && (len(then) == 0 || slices.ContainsFunc(then, func(v any) bool { return !slices.Contains(now, v) }))
}

func tighter(then, now *float64, direction int) bool {
	return now != nil && (then == nil || cmp.Compare(*now, *then) == direction)
}

func decode[T any](t *testing.T, text []byte) (value T) {
	t.Helper()
	if err := yaml.Unmarshal(text, &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func TestNarrowingsAreFound(t *testing.T) {
	then := decode[*schema](t, []byte("properties: {a: {type: integer, maximum: 5}}"))
	for now, want := range map[string]string{
		"properties: {a: {x-kubernetes-int-or-string: true}, b: {}}": "",
		"properties: {b: {}}":                  ".a is gone",
		"properties: {a: {type: string}}":      ".a has a stricter type",
		"properties: {a: {maximum: 4}}":        ".a has a stricter upper bound",
		"properties: {a: {enum: [1]}}":         ".a has a stricter enum",
		"{properties: {a: {}}, required: [a]}": " has a stricter required",
	} {
		if got := strings.Join(then.narrowings(decode[*schema](t, []byte(now)), ""), ";"); got != want {
			t.Errorf("%s: %q, want %q", now, got, want)
		}
	}
}

func TestCRDFields(t *testing.T) {
	type crd struct {
		Spec struct {
			Versions []struct {
				Name   string
				Schema struct{ OpenAPIV3Schema *schema }
			}
		}
	}
	versions := func(root string) *schema {
		all := &schema{Properties: map[string]*schema{}}
		files, _ := filepath.Glob(root + "/config/crd/bases/*.yaml")
		for _, file := range files {
			for _, v := range decode[crd](t, read(t, file)).Spec.Versions {
				all.Properties[filepath.Base(file)+":"+v.Name] = v.Schema.OpenAPIV3Schema
			}
		}
		if all.Properties["lockstep.dev_lockstepclusters.yaml:v1alpha1"] == nil {
			t.Fatalf("%s has no schema of clusters", root)
		}
		return all
	}
	for _, narrowing := range versions(lastRelease(t).source(t)).narrowings(versions(present), "") {
		t.Error(narrowing)
	}
}

func TestChartValues(t *testing.T) {
	root := lastRelease(t).source(t)
	values := func(root string) *schema {
		return decode[*schema](t, read(t, root, "charts/lockstep/values.schema.json"))
	}
	for _, narrowing := range values(root).narrowings(values(present), "values") {
		t.Error(narrowing)
	}
	used := func(root string) surface {
		s := surface{}
		templates, _ := filepath.Glob(root + "/charts/lockstep/templates/*.*")
		for _, file := range templates {
			for _, value := range regexp.MustCompile(`\.Values\.\w+`).FindAll(read(t, file), -1) {
				s.add("a template uses %s", value)
			}
		}
		return s
	}
	used(root).keptIn(t, used(present))
}
