package compat

import (
	"archive/zip"
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

const additionsFile = "testdata/additions.txt"

// Every exported name of an importable package is frozen by the next release. So a new one outside api/ needs an
// entry with a reason. The test only parses source, and is quick enough for make test.
func TestNoNewGoNameGoesUnreviewed(t *testing.T) {
	needCommit(t, releases[0])
	command := exec.Command("git", "archive", "--format=zip", "-0", releases[0], "*.go", "*go.mod")
	command.Dir = present
	archive, err := command.Output()
	if err != nil {
		t.Fatalf("%v: %v", command, err)
	}
	release, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		t.Fatal(err)
	}
	then, now := exportedNames(t, release), exportedNames(t, os.DirFS(present))
	if len(then) == 0 {
		t.Fatal("nothing was found in the release")
	}

	reviewed := surface{}
	for line := range strings.Lines(string(read(t, additionsFile))) {
		words := strings.Fields(line)
		switch {
		case len(words) == 0 || strings.HasPrefix(line, "#"):
			continue
		case len(words) == 1:
			t.Errorf("%s gives no reason for %s", additionsFile, words[0])
		case then[words[0]] || !now[words[0]]:
			t.Errorf("%s is released or gone: remove it from %s", words[0], additionsFile)
		}
		reviewed[words[0]] = true
	}
	for _, name := range slices.Sorted(maps.Keys(now)) {
		owner := strings.TrimSuffix(name, path.Ext(name))
		isOfNewType := now[owner] && !then[owner] // the type's entry covers it
		if !then[name] && !reviewed[name] && !isOfNewType {
			t.Errorf("%s is new, and a release would freeze it: unexport it, move it below an internal/, or give the reason in test/compat/%s", name, additionsFile)
		}
	}
}

func TestExportedNamesAreFound(t *testing.T) {
	const hidden = "package p; func Hidden() {}"
	tree := fstest.MapFS{}
	for name, source := range map[string]string{
		"p/p.go": `package p
			const A, b = 1, 2
			func F() { type Local int }
			type T[X any] struct { Field, field int; *other.Embedded }
			type I interface { Method() }
			type u struct { Field int }
			func (*T[X]) Method() {}
			func (u) Method() {}`,
		"p/p_test.go": hidden, "p/internal/q/q.go": hidden, "api/p.go": hidden, "tool/p.go": hidden, "tool/go.mod": "",
		"cmd/main.go": "package main; func Hidden() {}",
	} {
		tree[name] = &fstest.MapFile{Data: []byte(source)}
	}
	want := []string{"p.A", "p.F", "p.I", "p.I.Method", "p.T", "p.T.Embedded", "p.T.Field", "p.T.Method"}
	if got := slices.Sorted(maps.Keys(exportedNames(t, tree))); !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

// exportedNames returns what the importable packages outside api/ declare, such as "server/process/config.Config.Port".
// It does not follow aliases and embedded types into other packages.
func exportedNames(t *testing.T, tree fs.FS) surface {
	t.Helper()
	names := surface{}
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case entry.IsDir() && !isImportable(tree, name):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
		if err == nil && file.Name.Name != "main" {
			names.addDeclarations(path.Dir(name), file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

func isImportable(tree fs.FS, dir string) bool {
	base := path.Base(dir)
	_, err := fs.Stat(tree, dir+"/go.mod")
	isOtherModule := err == nil
	return !isOtherModule && dir != "api" && dir != "dist" && base[0] != '.' && !slices.Contains([]string{"internal", "testdata", "node_modules"}, base)
}

func (s surface) addDeclarations(pkg string, file *ast.File) {
	add := func(parts ...string) {
		if !slices.ContainsFunc(parts, func(part string) bool { return !token.IsExported(part) }) {
			s.add("%s.%s", pkg, strings.Join(parts, "."))
		}
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.FuncDecl:
			if n.Recv == nil {
				add(n.Name.Name)
			} else {
				add(typeName(n.Recv.List[0].Type), n.Name.Name)
			}
		case *ast.ValueSpec:
			for _, name := range n.Names {
				add(name.Name)
			}
		case *ast.TypeSpec:
			add(n.Name.Name)
			for _, member := range members(n.Type) {
				add(n.Name.Name, member)
			}
		default:
			return true
		}
		return false
	})
}

// members returns the names of the fields of a struct, or of the methods of an interface.
func members(of ast.Expr) (names []string) {
	var fields []*ast.Field
	switch of := of.(type) {
	case *ast.StructType:
		fields = of.Fields.List
	case *ast.InterfaceType:
		fields = of.Methods.List
	}
	for _, field := range fields {
		if len(field.Names) == 0 {
			names = append(names, typeName(field.Type))
		}
		for _, name := range field.Names {
			names = append(names, name.Name)
		}
	}
	return names
}

// typeName strips pointer, package and type arguments.
func typeName(of ast.Expr) string {
	switch of := of.(type) {
	case *ast.Ident:
		return of.Name
	case *ast.SelectorExpr:
		return of.Sel.Name
	case *ast.StarExpr:
		return typeName(of.X)
	case *ast.IndexExpr:
		return typeName(of.X)
	case *ast.IndexListExpr:
		return typeName(of.X)
	}
	return ""
}
