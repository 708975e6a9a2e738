package decide

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// mayUse has the parts of a decision, and which others each may use. doc.go explains them.
var mayUse = map[string][]string{
	"facts":      nil,
	"dataSource": {"facts"},
	"redundancy": {"facts"},
	"election":   {"facts", "dataSource", "redundancy"},
	"upkeep":     {"facts", "dataSource", "redundancy"},
	"wording":    {"facts", "dataSource"},
	"report":     {"facts", "dataSource", "redundancy", "election", "upkeep", "wording"},
}

// function is a function or method of this package. receiver is empty for a function.
type function struct {
	*ast.FuncDecl
	receiver string
}

func (f function) String() string { return strings.TrimPrefix(f.receiver+"."+f.Name.Name, ".") }

func parsePackage(t *testing.T) (functions []function, structs map[string]*ast.StructType) {
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	structs = map[string]*ast.StructType{}
	for _, name := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(node ast.Node) bool {
			switch n := node.(type) {
			case *ast.FuncDecl:
				f := function{FuncDecl: n}
				if n.Recv != nil {
					f.receiver = strings.TrimPrefix(types.ExprString(n.Recv.List[0].Type), "*")
				}
				functions = append(functions, f)
			case *ast.TypeSpec:
				if fields, ok := n.Type.(*ast.StructType); ok {
					structs[n.Name.Name] = fields
				}
			}
			return true
		})
	}
	return functions, structs
}

// reachedFrom returns the methods of a type, and all that they call within the package. It goes by names, so it errs towards more.
func reachedFrom(part string, all []function) []function {
	reached := slices.DeleteFunc(slices.Clone(all), func(f function) bool { return f.receiver != part })
	reach := func(name string, isMethod bool) {
		for _, f := range all {
			if f.Name.Name == name && (f.receiver != "") == isMethod && !slices.Contains(reached, f) {
				reached = append(reached, f)
			}
		}
	}
	for i := 0; i < len(reached); i++ {
		ast.Inspect(reached[i].Body, func(node ast.Node) bool {
			call, ok := node.(*ast.CallExpr)
			if !ok {
				return true
			}
			for _, used := range append([]ast.Expr{call.Fun}, call.Args...) {
				switch used := used.(type) {
				case *ast.Ident:
					if used == call.Fun {
						reach(used.Name, false)
					}
				case *ast.SelectorExpr:
					reach(used.Sel.Name, true)
				}
			}
			return true
		})
	}
	return reached
}

// A type that grows beyond this needs dividing. It cannot get around the limit by embedding another one.
func TestNoTypeHasOver80Methods(t *testing.T) {
	functions, structs := parsePackage(t)
	methods := map[string]int{}
	for _, f := range functions {
		if f.receiver != "" {
			methods[f.receiver]++
		}
	}
	var withEmbedded func(name string) int
	withEmbedded = func(name string) int {
		n := methods[name]
		if s := structs[name]; s != nil {
			for _, field := range s.Fields.List {
				if len(field.Names) == 0 {
					n += withEmbedded(strings.TrimPrefix(types.ExprString(field.Type), "*"))
				}
			}
		}
		return n
	}
	for _, name := range slices.Sorted(maps.Keys(methods)) {
		if n := withEmbedded(name); n > 80 {
			t.Errorf("%s has %d methods", name, n)
		}
	}
	for part := range mayUse {
		if methods[part] == 0 {
			t.Errorf("there is no part %s", part)
		}
	}
}

func TestThePartsUseEachOtherInOneDirection(t *testing.T) {
	functions, _ := parsePackage(t)
	for part, allowed := range mayUse {
		for _, f := range reachedFrom(part, functions) {
			if _, isPart := mayUse[f.receiver]; isPart && f.receiver != part && !slices.Contains(allowed, f.receiver) {
				t.Errorf("%s reaches %s", part, f)
			}
		}
	}
}

// Whoever audits an election reads no prose, and whoever rewords a message changes no decision.
func TestDecisionsNeitherBuildNorReadText(t *testing.T) {
	functions, _ := parsePackage(t)
	for _, part := range []string{"facts", "dataSource", "redundancy", "election", "upkeep"} {
		for _, f := range reachedFrom(part, functions) {
			ast.Inspect(f.FuncDecl, func(node ast.Node) bool {
				if text := textIn(node); text != "" {
					t.Errorf("%s reaches %s, which uses %s: return a typed reason, and word it in wording or report", part, f, text)
				}
				return true
			})
		}
	}
}

// textIn returns the source of a node that builds or reads text for people; empty for any other.
func textIn(node ast.Node) string {
	switch n := node.(type) {
	case *ast.BasicLit:
		if n.Kind == token.STRING && strings.Contains(n.Value, " ") {
			return n.Value
		}
	case *ast.Ident:
		if n.Name == "Message" || strings.HasSuffix(n.Name, "InWords") {
			return n.Name
		}
	case *ast.SelectorExpr:
		name := types.ExprString(n)
		if strings.HasPrefix(name, "fmt.") || strings.HasPrefix(name, "human.") || name == "strings.Join" || name == "metav1.Condition" {
			return name
		}
	}
	return ""
}
