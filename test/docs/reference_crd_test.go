package docs

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	apiextensions "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

type schema = apiextensions.JSONSchemaProps

// kubernetesFields have types that Kubernetes documents. Spelt out, they would be most of the page.
var kubernetesFields = []string{
	"affinity", "tolerations", "topologySpreadConstraints", "podSecurityContext", "securityContext", "resources",
	"conditions", "clients", "metrics", "imagePullSecrets",
}

// sameAs are the objects that have the fields of another one, which the page describes.
var sameAs = map[string]string{
	"spec.services.readOnly":    "spec.services.readWrite",
	"spec.podTemplate.metadata": "spec.inheritedMetadata",
}

// sharesWith are the objects that have some fields of another one, which the page describes earlier.
var sharesWith = map[string]string{
	"spec.bootstrap.recovery.archive": "spec.backup",
	"spec.services.sentinel":          "spec.services.readWrite",
	"spec.standby":                    "spec.bootstrap.replicaOf",
}

func anchor(path string) string { return strings.ToLower(strings.ReplaceAll(path, ".", "")) }

// operatorsOwn are the fields of the status that only the operator reads. kubectl explain describes them.
var operatorsOwn = strings.Fields(`
	accepted access ancestors failover hibernated imageWithoutAOF leaseMillis lossBound memoryPlan previousReplicationID
	previousValidThrough primaryBootID primaryInstanceID problems selector slotFloor staleBelowOffset voters
	lastMove nextOrdinal restored retry backlog spreading syncReplicas syncTarget observedGeneration operatorSeenAt
	backup.set backup.sizeBase lastFailover.fromBootID members.instanceID
`)

// reports are the objects of the status that get a table. Of the others, the page has only the description.
var reports = strings.Fields("backup lastFailover lastLoss members standby")

func crdPage(plural, hint string) func(*testing.T, *markdown) {
	return func(t *testing.T, m *markdown) {
		var crd apiextensions.CustomResourceDefinition
		if err := yaml.Unmarshal(read(t, repository, "config/crd/bases/lockstep.dev_"+plural+".yaml"), &crd); err != nil {
			t.Fatal(err)
		}
		version := crd.Spec.Versions[0]
		top := version.Schema.OpenAPIV3Schema
		m.paragraph("# " + crd.Spec.Names.Kind)
		m.paragraph(plain(top.Description))
		m.paragraph(fmt.Sprintf("`apiVersion: %s/%s`. %s", crd.Spec.Group, version.Name, hint))
		describeSpec(m, top, "spec")
		describeStatus(m, top, "status")
	}
}

// objectAt returns the object at a path such as spec.backup, or the elements of the list there.
func objectAt(top *schema, path string) schema {
	s := *top
	for name := range strings.SplitSeq(path, ".") {
		s = element(s.Properties[name])
	}
	return s
}

func sectionLink(text, path string) string { return fmt.Sprintf("[%s](#%s)", text, anchor(path)) }

// describeSpec writes a section for the object at path, and then one for each object within it.
func describeSpec(m *markdown, top *schema, path string) {
	s := objectAt(top, path)
	m.paragraph("## " + path)
	if path == "spec" { // the others are described in their parent's table
		m.paragraph(plain(s.Description))
	}
	m.table("field", "type", "default", "description")
	var nested, shared []string
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		field, inner := s.Properties[name], path+"."+name
		if other := sharesWith[path]; other != "" && reflect.DeepEqual(field, objectAt(top, other).Properties[name]) {
			shared = append(shared, name)
			continue
		}
		kind, fallback := typeOf(field), ""
		switch fields := element(field).Properties; {
		case len(fields) == 0:
		case name == "template":
			kind = "[object](lockstepcluster.md#spec)"
		case sameAs[inner] != "":
			kind = sectionLink(kind, sameAs[inner])
		case slices.Contains(kubernetesFields, name):
			kind += ", as in Kubernetes"
		case strings.HasSuffix(name, "Secret"):
			kind += " with " + code(slices.Sorted(maps.Keys(fields))...)
		default:
			nested = append(nested, inner)
			kind = sectionLink(kind, inner)
		}
		if field.Default != nil {
			fallback = literal(*field.Default)
		} else if slices.Contains(s.Required, name) {
			fallback = "required"
		}
		m.row(code(name), kind, fallback, plain(field.Description))
	}
	if len(shared) > 0 {
		m.paragraph(fmt.Sprintf("These fields are as in %s: %s.", sectionLink(code(sharesWith[path]), sharesWith[path]), code(shared...)))
	}
	for _, inner := range nested {
		describeSpec(m, top, inner)
	}
}

// describeStatus writes a section for the object at path, and then one for each report within it.
func describeStatus(m *markdown, top *schema, path string) {
	s := objectAt(top, path)
	m.paragraph("## " + path)
	if path == "status" {
		m.paragraph(plain(s.Description))
	}
	m.table("field", "description")
	var nested []string
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		inner, label := path+"."+name, code(name)
		below := strings.TrimPrefix(inner, "status.")
		if slices.Contains(operatorsOwn, below) {
			continue
		}
		if slices.Contains(reports, below) {
			nested = append(nested, inner)
			label = sectionLink(label, inner)
		}
		m.row(label, plain(s.Properties[name].Description))
	}
	for _, inner := range nested {
		describeStatus(m, top, inner)
	}
}

func element(s schema) schema {
	if s.Items != nil {
		return *s.Items.Schema
	}
	return s
}

func literal(value apiextensions.JSON) string { return code(strings.Trim(string(value.Raw), `"`)) }

func typeOf(s schema) string {
	switch {
	case s.Items != nil:
		return "list of " + typeOf(element(s))
	case s.AdditionalProperties != nil:
		return "map"
	case s.XIntOrString:
		return "integer or string"
	case s.Format == "date-time":
		return "time"
	case s.Minimum != nil && s.Maximum != nil && *s.Maximum < math.MaxInt32: // not the mere range of the type
		return fmt.Sprintf("%s, %.0f to %.0f", s.Type, *s.Minimum, *s.Maximum)
	case len(s.Enum) > 0:
		var values []string
		for _, value := range s.Enum {
			values = append(values, literal(value))
		}
		return strings.Join(values, ", ")
	}
	return s.Type
}
