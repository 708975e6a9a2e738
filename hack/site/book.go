package main

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
)

const (
	repositoryURL = "https://github.com/lockstep-db/lockstep/blob/main/"
	indexName     = "README.md"
	manualIndex   = "docs/README.md"
)

// book is the pages of the site, and their navigation in the form of mdBook's SUMMARY.md.
type book struct {
	tree    fs.FS
	pages   map[string]*page
	summary strings.Builder
}

// compose returns the files that mdBook needs, by their paths.
func compose(tree fs.FS) (map[string][]byte, error) {
	b := &book{tree: tree, pages: map[string]*page{}}
	if err := b.addManual(); err != nil {
		return nil, err
	}
	files := map[string][]byte{"SUMMARY.md": []byte(b.summary.String())}
	for name, p := range b.pages {
		files[nameInBook(name)] = p.withLinks(b.destination)
		for _, l := range p.links {
			if !l.isImage {
				continue
			}
			image, err := fs.ReadFile(tree, l.file)
			if err != nil {
				return nil, fmt.Errorf("an image of %s: %w", name, err)
			}
			files[l.file] = image
		}
	}
	return files, nil
}

// addManual makes a part of each row in the first table of the manual's index.
func (b *book) addManual() error {
	for _, name := range []string{indexName, manualIndex} {
		if _, err := b.add(name, ""); err != nil {
			return err
		}
	}
	part := ""
	for _, l := range b.pages[manualIndex].links {
		if b.pages[l.file] != nil {
			continue // a page is in the navigation once, however often the index links to it
		}
		if l.row != part {
			part = l.row
			fmt.Fprintf(&b.summary, "\n# %s\n\n", strings.ToUpper(part[:1])+part[1:])
		}
		if err := b.addChapter(l.file); err != nil {
			return err
		}
	}
	return nil
}

// addChapter adds a page. An index brings the pages of its folder along.
func (b *book) addChapter(name string) error {
	chapter, err := b.add(name, "- ")
	if err != nil || path.Base(name) != indexName {
		return err
	}
	for _, l := range chapter.links {
		if b.pages[l.file] == nil && path.Ext(l.file) == ".md" && path.Dir(l.file) == path.Dir(name) {
			if _, err := b.add(l.file, "  - "); err != nil {
				return err
			}
		}
	}
	return nil
}

func (b *book) add(name, bullet string) (*page, error) {
	p, err := readPage(b.tree, name)
	if err != nil {
		return nil, err
	}
	b.pages[name] = p
	fmt.Fprintf(&b.summary, "%s[%s](%s)\n", bullet, p.title, nameInBook(name))
	return p, nil
}

// destination sends a link to the repository if the site does not have its file.
func (b *book) destination(l link) string {
	if l.isImage {
		return l.written
	}
	written, anchor, hasAnchor := strings.Cut(l.written, "#")
	if hasAnchor {
		anchor = "#" + anchor
	}
	if b.pages[l.file] == nil {
		return repositoryURL + l.file + anchor
	}
	return nameInBook(written) + anchor
}

// nameInBook renames an index. mdBook would do that by itself, but not in the links to the index.
func nameInBook(name string) string {
	if path.Base(name) == indexName {
		return path.Join(path.Dir(name), "index.md")
	}
	return name
}
