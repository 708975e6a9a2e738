package durable

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func write(t *testing.T, path, content string, perm os.FileMode) {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), perm); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// names are those in dir, in order.
func names(t *testing.T, dir string) []string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, e := range entries {
		all = append(all, e.Name())
	}
	return all
}

func TestReplace(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "redis.conf")
	if err := Replace(path, []byte("first"), 0o640); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(path, 0o604); err != nil {
		t.Fatal(err)
	}
	if err := Replace(path, []byte("second"), 0o640); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if got := read(t, path); got != "second" || info.Mode().Perm() != 0o604 {
		t.Errorf("holds %q with mode %o; want the new content with the old file's 604", got, info.Mode().Perm())
	}
	if got := names(t, dir); len(got) != 1 {
		t.Errorf("in the directory: %v", got)
	}
}

// TestALinkLeadsToTheNewFileToo: a rename to the link's own name leaves the file where
// it leads, perhaps on another disk, with the old content.
func TestALinkLeadsToTheNewFileToo(t *testing.T) {
	dir, elsewhere := t.TempDir(), t.TempDir()
	link, target := filepath.Join(dir, "redis.conf"), filepath.Join(elsewhere, "mine.conf")
	write(t, target, "old", 0o600)
	if err := os.Symlink(target, link); err != nil {
		t.Fatal(err)
	}
	if err := Replace(link, []byte("new"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := read(t, target); got != "new" {
		t.Errorf("the file behind the link holds %q", got)
	}
}

func TestAFailedReplacementLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "taken")
	f, err := Create(path, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(path, 0o700); err != nil { // in the way of the rename
		t.Fatal(err)
	}
	if err := errors.Join(f.Complete(), f.TakeName()); err == nil {
		t.Error("a directory was replaced")
	}
	f.Discard()
	if err := Replace(path, []byte("x"), 0o600); err == nil {
		t.Error("a directory was replaced")
	}
	if got := names(t, dir); !slices.Equal(got, []string{"taken"}) {
		t.Errorf("in the directory: %v", got)
	}
}

func TestOnlyWhatThisPackageHasLeftIsRemoved(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "dump.rdb")
	f, err := Create(path, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	others := []string{
		"dump.rdb", "dump.rdb.temp-", "dump.rdb.temp-0123456789abcdeX", "dump.rdb.temp-0123456789abcdef0",
		"other.rdb.temp-0123456789abcdef", "temp-123.rdb", "temp-cache.rdb",
	}
	slices.Sort(others)
	for _, name := range others {
		write(t, filepath.Join(dir, name), "mine", 0o600)
	}
	if err := RemoveLeftovers(path); err != nil {
		t.Fatal(err)
	}
	if got := names(t, dir); !slices.Equal(got, others) {
		t.Errorf("left are\n%v, want\n%v", got, others)
	}
}

func TestLock(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "dump.rdb")
	first, err := Acquire(path)
	if err != nil {
		t.Fatal(err)
	}
	refused := func() {
		t.Helper()
		_, err := Acquire(path)
		var held *HeldError
		if !errors.As(err, &held) || !strings.HasPrefix(held.Holder, "process ") {
			t.Fatalf("a second lock: %v, want one that says which process has it", err)
		}
	}
	refused()
	other, err := Acquire(filepath.Join(dir, "other.rdb"))
	if err != nil {
		t.Fatalf("another file in the same directory: %v", err)
	}
	other.Release()
	share := first.Share()
	first.Release()
	refused()
	share.Release()
	if got := names(t, dir); len(got) > 0 {
		t.Errorf("left behind: %v", got)
	}
	again, err := Acquire(path)
	if err != nil {
		t.Fatalf("after the release: %v", err)
	}
	again.Release()
}

func TestSomebodyElsesFileIsNoLockFile(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "dump.rdb.lock"), "my notes", 0o600)
	l, err := Acquire(filepath.Join(dir, "dump.rdb"))
	if err != nil {
		t.Fatal(err)
	}
	l.Release()
	if got := read(t, filepath.Join(dir, "dump.rdb.lock")); got != "my notes" {
		t.Errorf("it holds %q now", got)
	}
}

func TestALockFollowsSymbolicLinks(t *testing.T) {
	dir := t.TempDir()
	file, a, b := filepath.Join(dir, "file"), filepath.Join(dir, "a"), filepath.Join(dir, "b")
	write(t, file, "data", 0o600)
	if err := errors.Join(os.Symlink(file, a), os.Symlink(file, b)); err != nil {
		t.Fatal(err)
	}
	for _, paths := range [][2]string{{a, b}, {a, file}, {file, a}} {
		first, err := Acquire(paths[0])
		if err != nil {
			t.Fatal(err)
		}
		var held *HeldError
		if _, err := Acquire(paths[1]); !errors.As(err, &held) {
			t.Fatalf("%v: the second lock: %v", paths, err)
		}
		first.Release()
	}
	if got := names(t, dir); len(got) != 3 {
		t.Errorf("left behind: %v", got)
	}
}

// A pipe takes writes and refuses a sync, so this shows that Complete syncs, and reports a failure.
func TestAFileThatCannotBeSyncedIsNotComplete(t *testing.T) {
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	if err := (&File{File: writer}).Complete(); err == nil {
		t.Error("the file counts as durable")
	}
}
