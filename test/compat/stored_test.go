package compat

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// release is the commit of a release.
type release string

// releases have their data in testdata, the newest first.
var releases = []release{"14732125", "20fbb563", "ca67115f", "d3c02946", "c41b6082", "104309af", "3b3996ba", "fca52b6a", "7df572e"}

// The releases that first had a feature.
const (
	firstRelease         release = "7df572e"
	firstWithAOF         release = "fca52b6a"
	firstWithArchives    release = "3b3996ba"
	firstWithShards      release = "104309af"
	firstWithChecks      release = "c41b6082"
	firstWithCopyRecords release = "d3c02946"
	firstWithKeyReports  release = "20fbb563"
)

var writingRelease = flag.String("write", "", "have the release with this `commit` write its data into testdata, and test only that data")

// since reports whether the release is that one, or a later one.
func (r release) since(first release) bool {
	return slices.Index(releases, r) <= slices.Index(releases, first)
}

// isTested is false for the other releases while one writes its data.
func (r release) isTested() bool { return *writingRelease == "" || *writingRelease == string(r) }

// forReleasesSince runs a test for a release and for each later one, so that a new release joins every test by its entry in releases.
func forReleasesSince(t *testing.T, first release, test func(*testing.T, release)) {
	t.Helper()
	if *writingRelease != "" && !slices.Contains(releases, release(*writingRelease)) {
		t.Fatalf("%s is no release: put it first in the list in test/compat/stored_test.go", *writingRelease)
	}
	for _, r := range releases {
		if r.since(first) && r.isTested() {
			t.Run(string(r), func(t *testing.T) {
				t.Parallel()
				test(t, r)
			})
		}
	}
}

// file returns the path of a part of the release's data.
func (r release) file(name string) string { return filepath.Join("testdata", string(r), name) }

// mustWrite reports whether the release is to write a file now. Stored data is never replaced.
func (r release) mustWrite(t *testing.T, name string) bool {
	t.Helper()
	_, err := os.Stat(r.file(name))
	if err != nil && *writingRelease == "" {
		t.Fatalf("%v: run make stored-data RELEASE=%s", err, r)
	}
	return err != nil
}

// keep adds a file to the release's data.
func (r release) keep(t *testing.T, name string, data []byte) {
	t.Helper()
	mustNameNoLocalPath(t, name, data)
	if t.Failed() {
		t.FailNow()
	}
	must(t, os.MkdirAll(r.file(""), 0o755))
	must(t, os.WriteFile(r.file(name), data, 0o644))
}

// factsFile is in each zip file, beside what the release has written. It says what a test has to find.
const factsFile = "facts.json"

// keepFolder adds a directory to the release's data, as a zip file.
func (r release) keepFolder(t *testing.T, name, dir string, facts any) {
	t.Helper()
	text, err := json.MarshalIndent(facts, "", "\t")
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, factsFile), text, 0o644))
	must(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			mustNameNoLocalPath(t, path, read(t, path))
		}
		return err
	}))
	var packed bytes.Buffer
	w := zip.NewWriter(&packed)
	must(t, w.AddFS(os.DirFS(dir)))
	must(t, w.Close())
	r.keep(t, name, packed.Bytes())
}

func mustNameNoLocalPath(t *testing.T, name string, data []byte) {
	t.Helper()
	home, err := os.UserHomeDir()
	must(t, err)
	root, err := filepath.Abs(present)
	must(t, err)
	for _, dir := range []string{os.TempDir(), "/dev/shm", home, root} {
		if bytes.Contains(data, []byte(dir+"/")) {
			t.Errorf("%s names a path below %s", name, dir)
		}
	}
}

// unpack returns a copy of a directory that keepFolder has stored, and the facts about it.
func unpack[Facts any](t *testing.T, r release, name string) (dir string, facts Facts) {
	t.Helper()
	packed, err := zip.OpenReader(r.file(name))
	must(t, err)
	defer func() { must(t, packed.Close()) }()
	dir = t.TempDir()
	must(t, os.CopyFS(dir, packed))
	must(t, json.Unmarshal(read(t, dir, factsFile), &facts))
	must(t, os.Remove(filepath.Join(dir, factsFile)))
	return dir, facts
}

// stored is unpack for a directory that write fills with a release's programs. Only make stored-data calls write.
func stored[Facts any](t *testing.T, r release, name string, write func(t *testing.T, r release, dir string) Facts) (string, Facts) {
	t.Helper()
	name += ".zip"
	if r.mustWrite(t, name) {
		dir := t.TempDir()
		r.keepFolder(t, name, dir, write(t, r, dir))
	}
	return unpack[Facts](t, r, name)
}
