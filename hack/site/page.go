package main

import (
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	extensionast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/text"
)

// page is a Markdown file of the repository.
type page struct {
	name   string // the path from the root
	source []byte
	title  string
	links  []link
}

// link is a link or an image that points into the repository.
type link struct {
	written string // the destination, as the page has it
	file    string // the path from the root
	isImage bool
	row     string // in a table, the text of the row's first cell
}

func readPage(tree fs.FS, name string) (*page, error) {
	source, err := fs.ReadFile(tree, name)
	if err != nil {
		return nil, err
	}
	p := &page{name: name, source: source}
	p.collect(goldmark.New(goldmark.WithExtensions(extension.Table)).Parser().Parse(text.NewReader(source)), "")
	if p.title == "" {
		return nil, fmt.Errorf("%s has no heading, which the navigation needs as its title", name)
	}
	return p, nil
}

func (p *page) collect(node ast.Node, row string) {
	switch n := node.(type) {
	case *ast.Heading:
		if p.title == "" {
			p.title = string(n.Lines().Value(p.source))
		}
	case *extensionast.TableRow:
		row = string(n.FirstChild().Lines().Value(p.source))
	case *ast.Link:
		p.add(link{written: string(n.Destination), row: row})
	case *ast.Image:
		p.add(link{written: string(n.Destination), isImage: true})
	}
	for child := node.FirstChild(); child != nil; child = child.NextSibling() {
		p.collect(child, row)
	}
}

func (p *page) add(l link) {
	file, _, _ := strings.Cut(l.written, "#")
	if file != "" && !strings.Contains(file, ":") {
		l.file = path.Join(path.Dir(p.name), file)
		p.links = append(p.links, l)
	}
}

// withLinks returns the page with the destinations that a function chooses.
func (p *page) withLinks(destination func(link) string) []byte {
	var changes []string
	for _, l := range p.links {
		changes = append(changes, "]("+l.written+")", "]("+destination(l)+")")
	}
	return []byte(strings.NewReplacer(changes...).Replace(string(p.source)))
}
