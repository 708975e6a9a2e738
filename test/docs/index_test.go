package docs

import (
	"io/fs"
	"path"
	"slices"
	"testing"
)

func TestEveryPageIsInTheIndexOfItsFolder(t *testing.T) {
	all := pages(t, repository)
	for _, folder := range []string{"docs", "docs/reference"} {
		names, err := fs.Glob(repository, folder+"/*.md")
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			if page := path.Base(name); page != "README.md" && !slices.Contains(all[folder+"/README.md"].links, page) {
				t.Errorf("%s/README.md has no link to %s", folder, page)
			}
		}
	}
}
