package docs

import (
	"fmt"
	"maps"
	"math"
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
	"conditions", "namespaceSelector", "podSelector", "ipBlock", "imagePullSecrets",
}

// sameAs are the objects that have the fields of another one, which the page describes.
var sameAs = map[string]string{
	"spec.services.readOnly":     "spec.services.readWrite",
	"spec.networkPolicy.metrics": "spec.networkPolicy.clients",
	"spec.standby.tls":           "spec.bootstrap.replicaOf.tls",
}

func anchor(path string) string { return strings.ToLower(strings.ReplaceAll(path, ".", "")) }

// operatorsOwn are the fields of the status that only the operator reads. kubectl explain describes them.
var operatorsOwn = strings.Fields(`
	accepted access ancestors failover hibernated imageWithoutAOF leaseMillis lossBound memoryPlan previousReplicationID
	previousValidThrough primaryBootID primaryInstanceID problems selector slotFloor staleBelowOffset voters
	lastMove nextOrdinal restored retry size.fallbackUntil
`)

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
		describeObject(m, "spec", top.Properties["spec"])
		describeObject(m, "status", top.Properties["status"])
	}
}

// describeObject writes a section for the object, and then one for each object within it.
func describeObject(m *markdown, path string, s schema) {
	m.paragraph("## " + path)
	if !strings.Contains(path, ".") { // the others are described in their parent's table
		m.paragraph(plain(s.Description))
	}
	m.table("field", "type", "default", "description")
	var nested []string
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		if slices.Contains(operatorsOwn, strings.TrimPrefix(path+"."+name, "status.")) {
			continue
		}
		field := s.Properties[name]
		kind, fallback := typeOf(field), ""
		switch inner := element(field).Properties; {
		case len(inner) == 0:
		case name == "template":
			kind = "[object](lockstepcluster.md#spec)"
		case sameAs[path+"."+name] != "":
			kind = fmt.Sprintf("[%s](#%s)", kind, anchor(sameAs[path+"."+name]))
		case slices.Contains(kubernetesFields, name):
			kind += ", as in Kubernetes"
		case strings.HasSuffix(name, "Secret"), strings.HasPrefix(path, "status."):
			kind += " with " + code(slices.Sorted(maps.Keys(inner))...)
		default:
			nested = append(nested, name)
			kind = fmt.Sprintf("[%s](#%s)", kind, anchor(path+name))
		}
		if field.Default != nil {
			fallback = literal(*field.Default)
		} else if slices.Contains(s.Required, name) {
			fallback = "required"
		}
		m.row(code(name), kind, fallback, plain(field.Description))
	}
	for _, name := range nested {
		describeObject(m, path+"."+name, element(s.Properties[name]))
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
