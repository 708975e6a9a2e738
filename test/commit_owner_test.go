package test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// inspect visits every node of a package's production code.
func inspect(t *testing.T, dir string, visit func(ast.Node, token.Position)) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("..", dir, "*.go"))
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d files in %s: %v", len(files), dir, err)
	}
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			visit(n, positions.Position(n.Pos()))
		}
	}
}

// The server reads link.Node and role.Machine, whose methods are exported. So only a test can keep it from
// changing them behind the core's back.
func TestOnlyTheCommitCoreChangesRolesAndReleasesReplies(t *testing.T) {
	changes := regexp.MustCompile(`\.(Promote|Follow|FollowOrigin|Resign|Leave|Yield|Fence|SetLease|SetSync|SetTerms|RenewLease|AckedBy|SetDisk|FeedReplicas)$` +
		`|(repl|node)\.(Append|Rename|Tick)$|machine\.(Pause|Resume)$`)
	releases := regexp.MustCompile(`\.out\.(Release|Advance)$`)
	viaCore, released := 0, 0
	for _, dir := range []string{"server", "server/disk/datadir/live"} {
		inspect(t, dir, func(n ast.Node, at token.Position) {
			selector, ok := n.(*ast.SelectorExpr)
			if !ok {
				return
			}
			switch text := types.ExprString(selector); {
			case releases.MatchString(text):
				released++
			case dir == "server" && (text == "aof.Log" || text == "aof.New"):
				t.Errorf("%s uses %s, which belongs to package live", at, text)
			case !changes.MatchString(text):
			case strings.HasSuffix(types.ExprString(selector.X), "core"):
				viaCore++
			default:
				t.Errorf("%s calls %s; only package commit may", at, text)
			}
		})
	}
	if viaCore == 0 || released != 2 {
		t.Errorf("found %d calls of the core, and %d places that release replies; want some, and the two in deliver", viaCore, released)
	}
}

// A second place could run a command without a verdict, or forget what its reply must wait for.
func TestOneFunctionExecutesCommandsAndTellsTheCore(t *testing.T) {
	var function string
	var found []string
	inspect(t, "server", func(n ast.Node, _ token.Position) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			function = n.Name.Name
		case *ast.SelectorExpr:
			if strings.HasSuffix(types.ExprString(n), "commands.Execute") || n.Sel.Name == "NeedLease" {
				found = append(found, n.Sel.Name+" in "+function)
			}
		}
	})
	if got, want := strings.Join(found, ", "), "Execute in execute, NeedLease in execute"; got != want {
		t.Errorf("found %s; want %s", got, want)
	}
}
