package compat

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// inspect visits the code below dir, without tests.
func inspect(t *testing.T, dir string, visit func(ast.Node)) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || strings.Contains(path, "testdata") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for node := range ast.Preorder(file) {
			visit(node)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// callOf returns a call if the function matches.
func callOf(node ast.Node, function *regexp.Regexp) (call *ast.CallExpr, ok bool) {
	call, ok = node.(*ast.CallExpr)
	return call, ok && len(call.Args) > 0 && function.MatchString(types.ExprString(call.Fun))
}

// names returns the string literals within a node that are single words.
func names(node ast.Node) (words []string) {
	for n := range ast.Preorder(node) {
		if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING && !strings.Contains(literal.Value, " ") {
			words = append(words, strings.Trim(literal.Value, `"`))
		}
	}
	return words
}

var (
	declaresMetric = regexp.MustCompile(`^(desc|gauge)$|^prometheus\.New(Counter|Gauge|Histogram)`)
	declaresRoute  = regexp.MustCompile(`\.Handle(Func)?$`)
)

// TestWhatTheCodeDeclares reads the source, because no one run shows all metrics and conditions.
func TestWhatTheCodeDeclares(t *testing.T) {
	for kind, find := range map[string]func(ast.Node) string{
		"metrics": func(n ast.Node) string {
			if call, ok := callOf(n, declaresMetric); ok {
				return fmt.Sprint(types.ExprString(call.Fun), names(call))
			}
			return ""
		},
		"routes": func(n ast.Node) string {
			if call, ok := callOf(n, declaresRoute); ok {
				return types.ExprString(call.Args[0])
			}
			return ""
		},
		"conditions": func(n ast.Node) string {
			if s, ok := n.(*ast.SelectorExpr); ok && strings.HasPrefix(types.ExprString(s), "v1alpha1.Condition") {
				return s.Sel.Name
			}
			return ""
		},
	} {
		t.Run(kind, func(t *testing.T) {
			declared := func(root string) surface {
				s := surface{}
				for _, dir := range []string{"server", "controllers", "cmd/lockstep-operator", "internal/archive"} {
					inspect(t, filepath.Join(root, dir), func(n ast.Node) {
						if fact := find(n); fact != "" {
							s.add("%s in %s", fact, dir)
						}
					})
				}
				return s
			}
			then := declared(lastRelease(t).source(t))
			delete(then, "instance.PathResize in server") // the operator of 0.8.0 sends that order only to older servers
			then.keptIn(t, declared(present))
		})
	}
}

var annotationOrReason = regexp.MustCompile(`^lockstep\.dev/|^[A-Z]`)

// Annotations, labels, conditions and reasons are constants. Those count that the release's manual shows, whatever their Go names.
func TestAnnotationsAndReasons(t *testing.T) {
	root := lastRelease(t).source(t)
	var manual strings.Builder
	for _, pattern := range []string{"docs/*.md", "docs/reference/*.md"} {
		pages, _ := filepath.Glob(filepath.Join(root, pattern)) // the pattern is valid
		for _, page := range pages {
			manual.Write(read(t, page))
		}
	}
	shown := func(root string) surface {
		s := surface{}
		for _, dir := range []string{"api/v1alpha1", "controllers"} {
			inspect(t, filepath.Join(root, dir), func(n ast.Node) {
				if constants, ok := n.(*ast.GenDecl); ok && constants.Tok == token.CONST {
					for _, value := range names(constants) {
						if annotationOrReason.MatchString(value) && strings.Contains(manual.String(), "`"+value) {
							s.add("%s", value)
						}
					}
				}
			})
		}
		return s
	}
	then := shown(root)
	delete(then, "ChecksUnsupported") // only servers before 0.4.0 gave that reason
	delete(then, "InstanceMissing")   // and only the operator 0.6.0 this one
	delete(then, "NeverClosed")       // such clusters are closed now
	then.keptIn(t, shown(present))
}
