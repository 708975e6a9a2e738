package docs

import (
	"context"
	"flag"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/net/html"
)

var site = flag.Bool("site", false, "check the site that make site has built")

func builtSite(t *testing.T) fs.FS {
	t.Helper()
	if !*site {
		t.Skip("needs mdBook and Chromium: run make test-site")
	}
	return os.DirFS(root + "/dist/site/book")
}

// webPage is what the checks need of an HTML file.
type webPage struct {
	ids   map[string]bool
	links []string // that a reader may follow
	loads []string // that the browser gets by itself
}

func readWebPage(t *testing.T, tree fs.FS, name string) *webPage {
	t.Helper()
	document, err := html.Parse(strings.NewReader(string(read(t, tree, name))))
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	p := &webPage{ids: map[string]bool{"": true}}
	for node := range document.Descendants() {
		for _, attribute := range node.Attr {
			switch {
			case attribute.Key == "id":
				p.ids[attribute.Val] = true
			case attribute.Key == "href" && node.Data == "a":
				p.links = append(p.links, attribute.Val)
			case attribute.Key == "src", attribute.Key == "href" && node.Data == "link":
				p.loads = append(p.loads, attribute.Val)
			}
		}
	}
	return p
}

var foreignInStyles = regexp.MustCompile(`(?:url\(|@import\s)\s*['"]?((?:https?:)?//[^'")]+)`)

// faultsOfSite returns a line for each dead link, and for each thing that is loaded from another host.
func faultsOfSite(t *testing.T, tree fs.FS) (faults []string) {
	t.Helper()
	all := map[string]*webPage{}
	for _, name := range files(t, tree, ".", ".html") {
		all[name] = readWebPage(t, tree, name)
	}
	delete(all, "404.html") // its links are relative to the site's address
	for name, p := range all {
		for _, link := range slices.Concat(p.links, p.loads) {
			target, err := url.Parse(link)
			if err != nil || target.Host != "" {
				if err != nil || slices.Contains(p.loads, link) {
					faults = append(faults, name+" loads "+link)
				}
				continue
			}
			file, anchor := resolve(name, target.Path+"#"+target.Fragment)
			if _, err := fs.Stat(tree, file); err != nil || (all[file] != nil && !all[file].ids[anchor]) {
				faults = append(faults, name+" has the dead link "+link)
			}
		}
	}
	for _, name := range files(t, tree, ".", ".css") {
		for _, match := range foreignInStyles.FindAllSubmatch(read(t, tree, name), -1) {
			faults = append(faults, name+" loads "+string(match[1]))
		}
	}
	slices.Sort(faults)
	return faults
}

func TestFaultsOfASiteAreFound(t *testing.T) {
	got := faultsOfSite(t, fstest.MapFS{
		"a.html": {Data: []byte(`<h1 id="top"></h1><a href="#top"></a><a href="#gone"></a><a href="https://a.example/"></a>` +
			`<script src="//b.example/b.js"></script><img src="c.svg"><link href="a.css">`)},
		"a.css": {Data: []byte(`@font-face { src: url("https://c.example/font") } b { background: url(b.png) }`)},
	})
	want := []string{
		"a.css loads https://c.example/font", "a.html has the dead link #gone",
		"a.html has the dead link c.svg", "a.html loads //b.example/b.js",
	}
	if !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}

func TestTheSiteIsWholeAndSelfContained(t *testing.T) {
	tree := builtSite(t)
	for _, fault := range faultsOfSite(t, tree) {
		t.Error(fault)
	}
	for _, name := range files(t, repository, "docs", ".md") {
		built := strings.TrimSuffix(name, ".md") + ".html"
		if path.Base(name) == "README.md" {
			built = path.Join(path.Dir(name), "index.html")
		}
		if _, err := fs.Stat(tree, built); err != nil {
			t.Errorf("the site lacks %s: link to it in the index of its folder", name)
		}
	}
}

// searchResult finds a result's page and section. Only the links of results have the parameter highlight.
var searchResult = regexp.MustCompile(`href="([^"?]+)\?highlight=[^"#]*(#[^"]*)?"`)

func TestTheSiteFindsWhatOperatorsType(t *testing.T) {
	const firstResults = 3
	server := httptest.NewServer(http.FileServerFS(builtSite(t)))
	defer server.Close()
	for query, want := range map[string]string{
		"restore":         "docs/backup-recovery.html#restore",
		"READONLY":        "docs/troubleshooting.html#readonly",
		"NOREPLICAS":      "docs/troubleshooting.html#noreplicas",
		"hot key":         "docs/troubleshooting.html#hot-keys",
		"overwritten key": "overwritten-key",
		"ElastiCache":     "docs/moving-in.html#copy-the-keys",
	} {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
		document, err := exec.CommandContext(ctx, "chromium", "--headless", "--no-sandbox", "--user-data-dir="+t.TempDir(),
			"--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", "--disable-background-networking",
			"--virtual-time-budget=20000", "--dump-dom", server.URL+"/?search="+url.PathEscape(query)).Output()
		cancel()
		if err != nil {
			t.Fatalf("search for %q in Chromium: %v", query, err)
		}
		var found []string
		for _, result := range searchResult.FindAllStringSubmatch(string(document), firstResults) {
			found = append(found, result[1]+result[2])
		}
		if !slices.ContainsFunc(found, func(section string) bool { return strings.Contains(section, want) }) {
			t.Errorf("the first results for %q are %q, want one with %s", query, found, want)
		}
	}
}
