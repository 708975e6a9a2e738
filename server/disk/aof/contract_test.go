package aof

import (
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
)

// The tests of crashes run on memFS, so memFS must behave as a real file system does. See test/rig/contract/README.md.

// folder is a directory of a file system under test.
type folder struct {
	FS
	t   *testing.T
	dir string
}

func (f folder) path(name string) string { return filepath.Join(f.dir, name) }

func (f folder) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f folder) write(file File, text string) {
	f.t.Helper()
	_, err := io.WriteString(file, text)
	f.must(err)
}

// create returns an open file with some content.
func (f folder) create(name, content string) File {
	f.t.Helper()
	file, err := f.Create(f.path(name))
	f.must(err)
	f.t.Cleanup(func() { _ = file.Close() }) // the test may have closed it
	f.write(file, content)
	return file
}

func (f folder) content(name string) string {
	f.t.Helper()
	file, err := f.Open(f.path(name))
	f.must(err)
	defer file.Close()
	content, err := io.ReadAll(file)
	f.must(err)
	return string(content)
}

func (f folder) expect(name, want string) {
	f.t.Helper()
	size, err := f.Size(f.path(name))
	if got := f.content(name); got != want || size != int64(len(want)) {
		f.t.Errorf("%s has %q and the size %d (%v), want %q", name, got, size, err, want)
	}
}

func (f folder) expectNames(want ...string) {
	f.t.Helper()
	names, err := f.List(f.dir)
	slices.Sort(names)
	if err != nil || !slices.Equal(names, want) {
		f.t.Errorf("the directory has %q (%v), want %q", names, err, want)
	}
}

var fileClauses = map[string]func(folder){
	"a missing file is ErrNotExist": func(f folder) {
		path := f.path("missing")
		_, opening := f.Open(path)
		_, sizing := f.Size(path)
		_, appending := f.Append(path)
		for name, err := range map[string]error{
			"Open": opening, "Size": sizing, "Append": appending, "Link": f.Link(path, f.path("a")), "Rename": f.Rename(path, f.path("a")),
			"Remove": f.Remove(path), "Truncate": f.Truncate(path, 0), "Trim": f.Trim(path), "Sync": f.Sync(path),
		} {
			if !errors.Is(err, fs.ErrNotExist) {
				f.t.Errorf("%s: %v", name, err)
			}
		}
		f.expectNames()
	},
	"a link replaces nothing, and shares the content": func(f folder) {
		f.create("a", "old")
		f.create("b", "other")
		if err := f.Link(f.path("a"), f.path("b")); !errors.Is(err, fs.ErrExist) {
			f.t.Errorf("a link to a name that is taken: %v", err)
		}
		f.must(f.Link(f.path("a"), f.path("c")))
		f.create("a", "new")
		f.expect("b", "other")
		f.expect("c", "new")
	},
	"a rename replaces, and an open file follows it": func(f folder) {
		moved, replaced := f.create("a", "1"), f.create("b", "x")
		f.must(f.Rename(f.path("a"), f.path("b")))
		f.write(moved, "2")
		f.write(replaced, "y")
		f.expect("b", "12")
		f.expectNames("b")
	},
	"a rename between two links of one file does nothing": func(f folder) {
		f.create("a", "1")
		f.must(f.Link(f.path("a"), f.path("b")))
		f.must(f.Rename(f.path("a"), f.path("b")))
		f.expectNames("a", "b")
	},
	"writes go to the end, also after a cut and beside preallocated blocks": func(f folder) {
		file := f.create("a", "12345")
		f.must(file.Truncate(2))
		f.must(file.Allocate(2, 1<<16))
		f.write(file, "x")
		f.expect("a", "12x")
		f.must(f.Trim(f.path("a")))
		f.expect("a", "12x")
	},
	"a reader sees later writes, and outlives the name": func(f folder) {
		file := f.create("a", "1")
		reader, err := f.Open(f.path("a"))
		f.must(err)
		defer reader.Close()
		f.write(file, "2")
		f.must(f.Remove(f.path("a")))
		if content, err := io.ReadAll(reader); string(content) != "12" {
			f.t.Errorf("the reader gets %q (%v)", content, err)
		}
	},
	"a closed file takes no write and no sync": func(f folder) {
		file := f.create("a", "1")
		f.must(file.Close())
		if _, err := io.WriteString(file, "2"); err == nil || file.Sync() == nil {
			f.t.Errorf("a write ends with %v, and a sync with %v", err, file.Sync())
		}
		f.expect("a", "1")
	},
}

func TestContractOfFiles(t *testing.T) {
	for name, clause := range fileClauses {
		t.Run(name+"/model", func(t *testing.T) { clause(folder{newMemFS(rand.New(rand.NewPCG(1, 1))), t, "/data"}) })
		t.Run(name+"/real", func(t *testing.T) { clause(folder{Disk{}, t, t.TempDir()}) })
	}
}

// powerLossContract is what the AOF expects to find after a loss of power. losePower returns the folder after the restart.
func powerLossContract(f folder, losePower func() folder) {
	files := map[string]File{}
	for _, name := range []string{"grown", "cut", "replaced", "replacing", "removed", "swapped", "swapping"} {
		files[name] = f.create(name, name)
		f.must(files[name].Sync())
	}
	f.must(f.Rename(f.path("replacing"), f.path("replaced")))
	f.must(f.Remove(f.path("removed")))
	f.must(f.SyncDir(f.dir))
	f.must(f.Truncate(f.path("cut"), 1))
	f.write(files["grown"], " and not synced")
	f.must(f.Rename(f.path("swapping"), f.path("swapped")))
	for _, file := range files {
		f.must(file.Close())
	}

	f = losePower()
	f.expect("cut", "c")
	f.expect("replaced", "replacing")
	if got := f.content("grown"); len(got) < len("grown") || got[:len("grown")] != "grown" {
		f.t.Errorf("a later write has damaged synced bytes: %q", got)
	}
	if f.content("swapped") == "swapping" { // the rename was not synced, and has happened whole or not at all
		f.expectNames("cut", "grown", "replaced", "swapped")
	} else {
		f.expect("swapped", "swapped")
		f.expectNames("cut", "grown", "replaced", "swapped", "swapping")
	}
}

func TestContractOfFilesInALossOfPower(t *testing.T) {
	for seed := range uint64(50) {
		model := newMemFS(rand.New(rand.NewPCG(seed, 1)))
		powerLossContract(folder{model, t, "/data"}, func() folder { return folder{model.crash(true), t, "/data"} })
	}
}
