package compat

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Each release has passed this test against those before it, so the last one has all of their names.
var namesOfAllReleases = flag.Bool("names-of-all-releases", false, "compare the Go names with each release, not only with the last one")

func TestGoNames(t *testing.T) {
	released(t, releases[0])
	apidiff := run(t, present, "go", "tool", "-modfile=hack/tools/go.mod", "-n", "apidiff")
	now := filepath.Join(t.TempDir(), "api")
	exportAPI(t, apidiff, present, now)
	// What had changed when fca52b6a was released can no longer be as in both. This list never grows.
	excused := map[string][]string{"7df572e": strings.Fields(string(read(t, "testdata/changed-after-7df572e.txt")))}
	compared := releases[:1]
	if *namesOfAllReleases {
		compared = releases
	}
	for _, commit := range compared {
		for line := range strings.Lines(run(t, present, apidiff, "-m", "-incompatible", releasedAPI(t, apidiff, commit), now)) {
			if commit == "7df572e" && strings.Contains(line, "controllers/decide.") {
				continue // apidiff takes an alias of another package's type for a change
			}
			if removed := removedPackage.FindStringSubmatch(line); removed != nil && hasOnlyTests(released(t, commit), removed[1]) {
				continue // no program could import it
			}
			if name, _, _ := strings.Cut(strings.TrimPrefix(line, "- ./"), ":"); !slices.Contains(excused[commit], name) {
				t.Errorf("since %s %s", commit, strings.TrimSpace(line))
			}
		}
	}
}

func exportAPI(t *testing.T, apidiff, root, file string) {
	t.Helper()
	run(t, root, apidiff, "-m", "-w", file, "github.com/lockstep-db/lockstep")
}

// releasedAPI returns the file with a release's API. An export checks the types of all libraries, and a release never
// changes, so the file is kept beside the release's programs, for each build of apidiff.
func releasedAPI(t *testing.T, apidiff, commit string) string {
	t.Helper()
	root := released(t, commit)
	file := filepath.Join(root, "bin", fmt.Sprintf("api-%.8x", sha256.Sum256(read(t, apidiff))))
	if _, err := os.Stat(file); err == nil {
		return file
	}
	unfinished := fmt.Sprint(file, ".", os.Getpid())
	exportAPI(t, apidiff, root, unfinished)
	if err := os.Rename(unfinished, file); err != nil {
		t.Fatal(err)
	}
	return file
}

var removedPackage = regexp.MustCompile(`^- package github.com/lockstep-db/lockstep/(\S+): removed`)

func hasOnlyTests(root, dir string) bool {
	files, _ := filepath.Glob(filepath.Join(root, dir, "*.go")) // the pattern is valid
	return len(files) > 0 && !slices.ContainsFunc(files, func(name string) bool { return !strings.HasSuffix(name, "_test.go") })
}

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

// TestWhatTheCodeDeclares reads the source, because no one run shows all metrics and conditions. TestGoNames
// holds the values of the constants.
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
			declared(released(t, releases[0])).keptIn(t, declared(present))
		})
	}
}
