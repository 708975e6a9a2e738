package docs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// These pages come from the source: comments do not exist at run time, and a running program shows only
// the metrics of the states that it has been in.

// nodes returns the nodes of type N in the code below dir, without tests.
func nodes[N ast.Node](t *testing.T, dir string) (found []N) {
	t.Helper()
	for _, name := range files(t, repository, dir, ".go") {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, read(t, repository, name), parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			if n, ok := node.(N); ok {
				found = append(found, n)
			}
		}
	}
	return found
}

// stringsIn returns the string literals within a node.
func stringsIn(node ast.Node) (found []string) {
	for n := range ast.Preorder(node) {
		if l, ok := n.(*ast.BasicLit); ok && l.Kind == token.STRING {
			value, _ := strconv.Unquote(l.Value) // the parser has accepted it
			found = append(found, value)
		}
	}
	return found
}

// constant is a string constant. Its comment is the nearest one above it in its declaration.
type constant struct{ name, value, comment string }

func apiConstants(t *testing.T, prefix string) (found []constant) {
	t.Helper()
	for _, declaration := range nodes[*ast.GenDecl](t, "api/v1alpha1") {
		if declaration.Tok != token.CONST {
			continue
		}
		comment := declaration.Doc.Text()
		for _, spec := range declaration.Specs {
			s := spec.(*ast.ValueSpec)
			if s.Doc != nil {
				comment = s.Doc.Text()
			}
			name, values := s.Names[0].Name, stringsIn(s)
			if strings.HasPrefix(name, prefix) && len(values) == 1 && !strings.Contains(comment, "Deprecated:") {
				found = append(found, constant{name, values[0], comment})
			}
		}
	}
	return found
}

// bookkeeping are the annotations that only the operator and the plugin write and read.
var bookkeeping = strings.Fields(`
	revision generation made-for growth config-hash seed watch-backup-until adopting template created-by restored-from restored-for
`)

// conditionsOf finds the conditions with which the comment on some reasons begins.
var conditionsOf = regexp.MustCompile(`^[^;.]+`)

func conditionsPage(t *testing.T, m *markdown) {
	m.paragraph("## Conditions")
	m.paragraph("`Ready`, `Reconciling` and `Stalled` follow the conventions of kstatus.")
	m.table("condition", "true means")
	conditions := apiConstants(t, "Condition")
	slices.SortFunc(conditions, func(a, b constant) int { return strings.Compare(a.value, b.value) })
	for _, c := range conditions {
		m.row(code(c.value), plain(strings.TrimPrefix(c.comment, c.name+":")))
	}

	m.paragraph("## Other reasons")
	m.paragraph("These reasons say that all is well, or that the operator is at work. Reasons are stable, so scripts may match them.\n" +
		"`Ready` and `Stalled` may repeat the reason of another condition.")
	m.table("of", "reasons")
	reasons := map[string][]string{}
	for _, c := range apiConstants(t, "Reason") {
		if slices.Contains(needNobody, c.value) {
			of := conditionsOf.FindString(strings.TrimSpace(strings.TrimPrefix(c.comment, "Reasons of ")))
			reasons[of] = append(reasons[of], c.value)
		}
	}
	for _, of := range slices.Sorted(maps.Keys(reasons)) {
		m.row(plain(of), code(reasons[of]...))
	}
	var outcomes []string
	for _, s := range nodes[*ast.ValueSpec](t, "internal/archive/control") {
		if s.Type != nil && types.ExprString(s.Type) == "Outcome" {
			outcomes = append(outcomes, stringsIn(s)...)
		}
	}
	explained := entries(t, "Backups and restores", "Shard sets")
	outcomes = slices.DeleteFunc(outcomes, func(outcome string) bool { return slices.Contains(explained, outcome) })
	m.row("BackupVerified and Recovered, once the job has finished", code(outcomes...))

	var spellings []string
	for _, c := range apiConstants(t, "Cutover") {
		spellings = append(spellings, c.name, code(c.value))
	}
	for _, kind := range []string{"Label", "Annotation"} {
		m.paragraph("## " + kind + "s")
		m.table("key", "meaning")
		for _, c := range apiConstants(t, kind) {
			if slices.Contains(bookkeeping, strings.TrimPrefix(c.value, "lockstep.dev/")) {
				continue
			}
			m.row(code(c.value), strings.NewReplacer(spellings...).Replace(plain(strings.TrimPrefix(c.comment, c.name))))
		}
	}
}

// metrics returns the description and the labels of each metric that the code below dir declares.
func metrics(t *testing.T, dir string) map[string][]string {
	t.Helper()
	constructor := regexp.MustCompile(`^(desc|gauge|prometheus\.New\w+)$`)
	found := map[string][]string{}
	for _, call := range nodes[*ast.CallExpr](t, dir) {
		// Within a helper, the name is a parameter.
		if words := stringsIn(call); len(words) >= 2 && constructor.MatchString(types.ExprString(call.Fun)) && len(stringsIn(call.Args[0])) > 0 {
			found["lockstep_"+strings.TrimPrefix(words[0], "lockstep_")] = words[1:]
		}
	}
	return found
}

func metricsPage(t *testing.T, m *markdown) {
	m.paragraph("# Metrics")
	m.paragraph("[Monitoring](../monitoring.md) shows how to scrape them. In their names, the *window* is the backlog and the *reactor* is the event loop.\n" +
		"The operator's metrics about a cluster also have the labels `namespace` and `cluster`. " +
		"Each program also exports `go_goroutines` and `go_gc_heap_live_bytes`, which would show a leak.")
	for _, program := range [][2]string{{"Server", "server/report/admin"}, {"Operator", "controllers"}, {"Archiver", "internal/archive"}} {
		m.paragraph("## " + program[0])
		m.table("metric", "labels", "description")
		declared := metrics(t, program[1])
		for _, name := range slices.Sorted(maps.Keys(declared)) {
			m.row(code(name), code(declared[name][1:]...), plain(declared[name][0]))
		}
		for _, l := range nodes[*ast.BasicLit](t, program[1]) {
			if name := strings.Trim(l.Value, `"`); metricName.MatchString(name) && declared[name] == nil {
				t.Errorf("%s looks like a metric, but the generator does not know how it is declared", name)
			}
		}
	}
}

var metricName = regexp.MustCompile(`^lockstep_\w+_(total|seconds|bytes)$`)
