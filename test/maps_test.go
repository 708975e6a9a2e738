package test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Newcomers find their way by docs/internals/code-map.md and by the tables of files in doc.go. These
// tests fail when a function or a file that is named there has moved, and when a table lacks one.

func TestTheCodeMapNamesFunctionsWhereTheyAre(t *testing.T) {
	page, err := os.ReadFile("../docs/internals/code-map.md")
	if err != nil {
		t.Fatal(err)
	}
	named := regexp.MustCompile("`(\\w+)` in `([\\w/]+\\.go)`").FindAllStringSubmatch(string(page), -1)
	if len(named) < 5 {
		t.Fatalf("the page names only %d functions; has their form changed?", len(named))
	}
	for _, n := range named {
		function, file := n[1], n[2]
		source, err := os.ReadFile(filepath.Join("..", file))
		if err != nil {
			t.Errorf("%s in %s: %v", function, file, err)
			continue
		}
		if !regexp.MustCompile(`(?m)^func (\([^)]*\) )?` + function + `\(`).Match(source) {
			t.Errorf("%s is not a function in %s any more", function, file)
		}
	}
}

// fileName matches the names of files in comments, which may have wildcards.
var fileName = regexp.MustCompile(`[\w*]+\.go\b`)

func TestCommentsNameFilesThatExist(t *testing.T) {
	there := map[string]bool{}
	comments := map[string][]string{} // by the file that they are in: the names in them
	eachSource(t, func(path string, source []byte) {
		there[filepath.Base(path)] = true
		for line := range strings.Lines(string(source)) {
			if _, comment, ok := strings.Cut(line, "//"); ok {
				comments[path] = append(comments[path], fileName.FindAllString(comment, -1)...)
			}
		}
	})
	named := 0
	for path, names := range comments {
		for _, name := range names {
			named++
			if found, err := filepath.Glob(filepath.Join(filepath.Dir(path), name)); err == nil && len(found) > 0 {
				continue
			}
			if !there[name] || filepath.Base(path) == "doc.go" {
				t.Errorf("%s names %s, which is not there", path, name)
			}
		}
	}
	if named < 100 {
		t.Fatalf("found only %d names of files in comments", named)
	}
}

// A package comment with a table of files, which is indented, leaves none out.
func TestTablesOfFilesAreComplete(t *testing.T) {
	row := regexp.MustCompile(`(?m)^//\t[\w*]+\.go\b`)
	tables := map[string][]string{} // by folder
	eachSource(t, func(path string, source []byte) {
		if filepath.Base(path) == "doc.go" && row.Match(source) {
			tables[filepath.Dir(path)] = fileName.FindAllString(string(source), -1)
		}
	})
	if len(tables) < 10 {
		t.Fatalf("found only %d tables; has their form changed?", len(tables))
	}
	eachSource(t, func(path string, _ []byte) {
		table, file := tables[filepath.Dir(path)], filepath.Base(path)
		if table == nil || file == "doc.go" || strings.HasSuffix(file, "_test.go") {
			return
		}
		for _, pattern := range table {
			if ok, err := filepath.Match(pattern, file); err == nil && ok {
				return
			}
		}
		t.Errorf("the table in %s lacks %s", filepath.Join(filepath.Dir(path), "doc.go"), file)
	})
}

// eachSource calls f for each Go file of the project.
func eachSource(t *testing.T, f func(path string, source []byte)) {
	t.Helper()
	err := filepath.WalkDir("..", func(path string, entry os.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != ".." && strings.HasPrefix(entry.Name(), "."):
			return filepath.SkipDir
		case filepath.Ext(path) != ".go":
			return nil
		}
		source, err := os.ReadFile(path)
		if err == nil {
			f(path, source)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
