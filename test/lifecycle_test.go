package test

import (
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestPassGainsNoMethods: a feature gets a package with its own state. Lower the number when one moves out.
// The methods of host count too, because host embeds pass.
func TestPassGainsNoMethods(t *testing.T) {
	const most = 87
	methods, isPass := 0, regexp.MustCompile(`^\*?(pass|host)$`)
	inspect(t, "controllers", func(n ast.Node, _ token.Position) {
		if f, ok := n.(*ast.FuncDecl); ok && f.Recv != nil && isPass.MatchString(types.ExprString(f.Recv.List[0].Type)) {
			methods++
		}
	})
	if methods > most {
		t.Errorf("pass and host have %d methods, and may have %d", methods, most)
	}
}

// The packages that keep a cluster's objects share one Scope. If one of them changed the observation or the decision, the others
// would act on facts that no decision has seen.
func TestKeepersOnlyReadTheObservation(t *testing.T) {
	dirs, err := filepath.Glob("../controllers/objects/*")
	if err != nil || len(dirs) == 0 {
		t.Fatalf("found %d packages: %v", len(dirs), err)
	}
	dirs = append(dirs, "controllers/backup", "controllers/growth", "controllers/growth/headroom", "controllers/sets")
	shared := regexp.MustCompile(`^\w+(\.Scope)?(\.(State)$|(\.State)?\.(Obs|Decision)\b)`)
	for _, dir := range dirs {
		inspect(t, strings.TrimPrefix(dir, "../"), func(n ast.Node, at token.Position) {
			var changed []ast.Expr
			switch n := n.(type) {
			case *ast.AssignStmt:
				changed = n.Lhs
			case *ast.IncDecStmt:
				changed = []ast.Expr{n.X}
			case *ast.UnaryExpr:
				if n.Op == token.AND {
					changed = []ast.Expr{n.X}
				}
			}
			for _, target := range changed {
				if text := types.ExprString(target); shared.MatchString(text) {
					t.Errorf("%s changes %s: keep the fact in the package's Memory, and let the pass add it", at, text)
				}
			}
		})
	}
}

func TestOnlyTheLifecycleReadsItsFlags(t *testing.T) {
	flag := regexp.MustCompile(`[sS]pec\.(Paused|Hibernated)$`)
	for _, dir := range []string{"controllers", "controllers/decide", "controllers/objects/desired", "controllers/backup",
		"controllers/decide/failover",
		"controllers/objects/certificates", "controllers/objects/pods", "controllers/objects/routes", "controllers/objects/users",
		"controllers/objects/volumes"} {
		inspect(t, dir, func(n ast.Node, at token.Position) {
			if s, ok := n.(*ast.SelectorExpr); ok && flag.MatchString(types.ExprString(s)) {
				t.Errorf("%s reads spec.%s: ask controllers/decide/lifecycle, which knows how the modes combine", at, s.Sel.Name)
			}
		})
	}
}

// TestServerGainsNoMethods: a feature gets a package with its own state. Lower the number when one moves out.
func TestServerGainsNoMethods(t *testing.T) {
	const most = 500
	methods := 0
	inspect(t, "server", func(n ast.Node, _ token.Position) {
		if f, ok := n.(*ast.FuncDecl); ok && f.Recv != nil && types.ExprString(f.Recv.List[0].Type) == "*Server" {
			methods++
		}
	})
	if methods == 0 || methods > most {
		t.Errorf("Server has %d methods, and may have %d", methods, most)
	}
}
