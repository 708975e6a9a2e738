package seed_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/seed"
)

// emptySnapshot is whole, and has no checksum.
const emptySnapshot = "REDIS0011\xff\x00\x00\x00\x00\x00\x00\x00\x00"

func TestASnapshotReplacesNothing(t *testing.T) {
	const content, other = emptySnapshot, "REDIS0011 written since"
	source := filepath.Join(t.TempDir(), "old.rdb")
	write := func(path, text string) {
		t.Helper()
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(source, content)
	for _, tt := range []struct {
		name   string
		before func(dir string)
		want   string // content of dump.rdb afterwards
		err    error
	}{
		{"a new volume", func(string) {}, content, nil},
		{"seeded before, and written to since", func(dir string) {
			if _, err := seed.Fill(dir, source, time.Time{}, ""); err != nil {
				t.Fatal(err)
			}
			write(filepath.Join(dir, "dump.rdb"), other)
		}, other, nil},
		{"cut off before", func(dir string) {
			if _, err := seed.Fill(dir, source, time.Time{}, ""); err != nil {
				t.Fatal(err)
			}
			if err := os.Remove(filepath.Join(dir, "dump.rdb")); err != nil {
				t.Fatal(err)
			}
		}, content, nil},
		{"data of somebody else", func(dir string) { write(filepath.Join(dir, "dump.rdb"), other) }, other, seed.ErrHoldsData},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			tt.before(dir)
			if _, err := seed.Fill(dir, source, time.Time{}, ""); !errors.Is(err, tt.err) {
				t.Errorf("error %v, want %v", err, tt.err)
			}
			got, err := os.ReadFile(filepath.Join(dir, "dump.rdb"))
			if err != nil || string(got) != tt.want {
				t.Errorf("dump.rdb holds %q (%v), want %q", got, err, tt.want)
			}
		})
	}
	write(source, "something else")
	if _, err := seed.Fill(t.TempDir(), source, time.Time{}, ""); err == nil {
		t.Error("a file that is no snapshot was taken")
	}
}

// TestAPodWhoseNodeRestartsDoesNotNeedTheBackupAgain: Kubernetes then runs the containers that prepare a pod
// once more. The backup may have been replaced by a newer one, or be gone.
func TestAPodWhoseNodeRestartsDoesNotNeedTheBackupAgain(t *testing.T) {
	source := filepath.Join(t.TempDir(), "dump.rdb")
	write := func(path, text string) {
		t.Helper()
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, tt := range []struct {
		name  string
		since func()
		whom  string
		err   error
	}{
		{"it was replaced", func() { write(source, "REDIS0011 tonight") }, "cluster", nil},
		{"it is gone", func() { _ = os.Remove(source) }, "cluster", nil},
		{"another cluster asks for it", func() { write(source, "REDIS0011 tonight") }, "another", seed.ErrHoldsData},
		{"another cluster asks for the very same", func() {}, "another", seed.ErrHoldsData},
	} {
		t.Run(tt.name, func(t *testing.T) {
			write(source, emptySnapshot)
			dir := t.TempDir()
			if _, err := seed.Fill(dir, source, time.Time{}, "cluster"); err != nil {
				t.Fatal(err)
			}
			write(filepath.Join(dir, "dump.rdb"), "REDIS0011 written since")
			tt.since()
			if _, err := seed.Fill(dir, source, time.Time{}, tt.whom); !errors.Is(err, tt.err) {
				t.Errorf("error %v, want %v", err, tt.err)
			}
			if got, _ := os.ReadFile(filepath.Join(dir, "dump.rdb")); string(got) != "REDIS0011 written since" {
				t.Errorf("dump.rdb holds %q", got)
			}
		})
	}
}

// TestInterruptedWorkIsNoData: a log that never got its base hid the snapshot beside it, and each
// interrupted copy kept its room on the volume.
func TestInterruptedWorkIsNoData(t *testing.T) {
	const content = emptySnapshot
	source, dir := t.TempDir(), t.TempDir()
	leftover := filepath.Join(dir, "dump.rdb.temp-0123456789abcdef")
	for path, text := range map[string]string{
		filepath.Join(source, "dump.rdb"):   content,
		filepath.Join(source, "a.manifest"): "file a.1.incr.aof seq 1 type h\n",
		leftover:                            "REDIS",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := seed.Fill(dir, source, time.Time{}, ""); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(filepath.Join(dir, "dump.rdb")); string(got) != content {
		t.Errorf("dump.rdb holds %q (%v)", got, err)
	}
	if _, err := os.Stat(leftover); err == nil {
		t.Error("the interrupted copy is still there")
	}
}

func TestALogOfRedis6IsNotPassedOver(t *testing.T) {
	source := t.TempDir()
	for _, name := range []string{"dump.rdb", "appendonly.aof"} {
		if err := os.WriteFile(filepath.Join(source, name), []byte("REDIS0009 the rest"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := seed.Fill(t.TempDir(), source, time.Time{}, ""); err == nil || !strings.Contains(err.Error(), "appendonly.aof") {
		t.Errorf("error %v; want one that names the log", err)
	}
}

func TestTheNewDirectoryIsMade(t *testing.T) {
	source, dir := filepath.Join(t.TempDir(), "old.rdb"), filepath.Join(t.TempDir(), "new", "data")
	if err := os.WriteFile(source, []byte(emptySnapshot), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := seed.Fill(dir, source, time.Time{}, ""); err != nil {
		t.Error(err)
	}
}
