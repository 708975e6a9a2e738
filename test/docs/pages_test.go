package docs

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
)

const root = "../.."

var repository = os.DirFS(root)

func read(t *testing.T, tree fs.FS, name string) []byte {
	t.Helper()
	content, err := fs.ReadFile(tree, name)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// files lists the project's own files below dir whose names end with suffix.
func files(t *testing.T, tree fs.FS, dir, suffix string) (names []string) {
	t.Helper()
	err := fs.WalkDir(tree, dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		base := path.Base(name)
		hidden := base[0] == '.' && !slices.Contains([]string{".", ".ci", ".github"}, base)
		if entry.IsDir() && (hidden || slices.Contains([]string{"bin", "dist", "node_modules", "testdata"}, base)) {
			return fs.SkipDir
		}
		if entry.Type().IsRegular() && strings.HasSuffix(name, suffix) {
			names = append(names, name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// page is what the checks need of a Markdown file.
type page struct {
	anchors map[string]bool
	links   []string
	yaml    map[int][]byte // code blocks, by the line of their fence
}

func pages(t *testing.T, tree fs.FS) map[string]*page {
	t.Helper()
	parser := goldmark.New(goldmark.WithExtensions(extension.Table)).Parser()
	all := map[string]*page{}
	for _, name := range files(t, tree, ".", ".md") {
		source := read(t, tree, name)
		all[name] = &page{anchors: map[string]bool{}, yaml: map[int][]byte{}}
		all[name].collect(parser.Parse(text.NewReader(source)), source)
	}
	return all
}

func (p *page) collect(node ast.Node, source []byte) {
	switch n := node.(type) {
	case *ast.Heading:
		p.addAnchor(string(n.Lines().Value(source)))
	case *ast.Link:
		p.links = append(p.links, string(n.Destination))
	case *ast.Image:
		p.links = append(p.links, string(n.Destination))
	case *ast.FencedCodeBlock:
		if string(n.Language(source)) == "yaml" {
			p.yaml[1+bytes.Count(source[:n.Info.Segment.Start], []byte("\n"))] = n.Lines().Value(source)
		}
	}
	for child := node.FirstChild(); child != nil; child = child.NextSibling() {
		p.collect(child, source)
	}
}

var notInAnchors = regexp.MustCompile(`\]\([^)]*\)|[^\pL\pN _-]`)

// addAnchor names a heading as GitHub does.
func (p *page) addAnchor(heading string) {
	first := strings.ReplaceAll(notInAnchors.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
	anchor := first
	for n := 1; p.anchors[anchor]; n++ {
		anchor = fmt.Sprintf("%s-%d", first, n)
	}
	p.anchors[anchor] = true
}
