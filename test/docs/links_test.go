package docs

import (
	"bytes"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// pageInCode finds the pages that comments, messages, scripts and alerts name, but not those in other projects' URLs.
var pageInCode = regexp.MustCompile(`(?:^|[^\w/-]|\\n|\W/|/lockstep/blob/main/)(docs/[\w./-]+\.md(?:#[\w-]+)?)`)

// resolve returns a link's file, from the root, and its anchor.
func resolve(from, link string) (file, anchor string) {
	file, anchor, _ = strings.Cut(link, "#")
	if file == "" {
		return from, anchor
	}
	return path.Join(path.Dir(from), file), anchor
}

// deadLinks returns "FILE: LINK" for each link to a missing file or heading. It follows no link to another site.
func deadLinks(t *testing.T, tree fs.FS) (dead []string) {
	t.Helper()
	all := pages(t, tree)
	exists := func(file, anchor string) bool {
		if p := all[file]; p != nil {
			return anchor == "" || p.anchors[anchor]
		}
		_, err := fs.Stat(tree, file)
		return err == nil
	}
	for name, p := range all {
		for _, link := range p.links {
			if !strings.Contains(link, ":") && !exists(resolve(name, link)) {
				dead = append(dead, name+": "+link)
			}
		}
	}
	for _, name := range files(t, tree, ".", "") {
		source := read(t, tree, name)
		hasMadeUpPages := name == "test/docs/links_test.go" || name == "hack/site/book_test.go"
		if hasMadeUpPages || !bytes.Contains(source, []byte("docs/")) || bytes.ContainsRune(source, 0) {
			continue
		}
		for _, match := range pageInCode.FindAllStringSubmatch(string(source), -1) {
			if !exists(resolve(".", match[1])) {
				dead = append(dead, name+": "+match[1])
			}
		}
	}
	slices.Sort(dead)
	return slices.Compact(dead)
}

func TestNoLinkIsDead(t *testing.T) {
	for _, link := range deadLinks(t, repository) {
		t.Errorf("%s: no such file or heading", link)
	}
}

func TestDeadLinksAreFound(t *testing.T) {
	got := deadLinks(t, fstest.MapFS{
		"docs/a.md": {Data: []byte("# When `Stalled`, wait\n## Twice\n## Twice\n```\n# comment\n[a](code.md)\n```\n" +
			"[a](#when-stalled-wait) [b](a.md#twice-1) [two\nlines](#comment) ![c](chart.svg) [d](../main.go) [e](https://example.com/x)")},
		"main.go":    {Data: []byte("// See docs/a.md#twice, ../docs/b.md and https://example.com/docs/theirs.md.")},
		"usage.go":   {Data: []byte(`"usage: x\ndocs/c.md has more"`)},
		"rules.yaml": {Data: []byte("url: https://example.com/lockstep/blob/main/docs/a.md#gone")},
	})
	want := []string{
		"docs/a.md: #comment", "docs/a.md: chart.svg", "main.go: docs/b.md", "rules.yaml: docs/a.md#gone", "usage.go: docs/c.md",
	}
	if !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}

func TestEveryPageCanBeReachedFromTheREADME(t *testing.T) {
	unseen := pages(t, repository)
	for queue := []string{"README.md"}; len(queue) > 0; queue = queue[1:] {
		if p := unseen[queue[0]]; p != nil {
			delete(unseen, queue[0])
			for _, link := range p.links {
				file, _ := resolve(queue[0], link)
				queue = append(queue, file)
			}
		}
	}
	for name := range unseen {
		if strings.HasPrefix(name, "docs/") {
			t.Errorf("no link leads to %s: add it to an index", name)
		}
	}
}

func TestTheTestsThatPagesCiteExist(t *testing.T) {
	declaration, citation := regexp.MustCompile(`func (Test\w+)`), regexp.MustCompile("`(Test[A-Z]\\w+)")
	declared := map[string]bool{}
	for _, name := range files(t, repository, ".", "_test.go") {
		for _, match := range declaration.FindAllSubmatch(read(t, repository, name), -1) {
			declared[string(match[1])] = true
		}
	}
	for _, name := range slices.Concat(files(t, repository, "docs", ".md"), files(t, repository, "test", ".md")) {
		for _, match := range citation.FindAllSubmatch(read(t, repository, name), -1) {
			if !declared[string(match[1])] {
				t.Errorf("%s cites %s, which does not exist", name, match[1])
			}
		}
	}
}
