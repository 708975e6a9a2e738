package datadir_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/check"
	"github.com/lockstep-db/lockstep/server/disk/seed"
	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func logged(dir string) []string { return []string{"--dir", dir, "--appendonly", "yes"} }

// session runs a server in dir for some commands, and returns what it has logged.
func session(t *testing.T, dir, appendonly string, commands ...string) string {
	t.Helper()
	s := servertest.Start(t, "--dir", dir, "--appendonly", appendonly, "--save", "", "--rdbcompression", "no")
	c := s.Client(t)
	for _, command := range commands {
		if err, failed := c.Do(strings.Fields(command)...).(error); failed {
			t.Fatalf("%s: %v", command, err)
		}
	}
	s.Stop(t)
	return s.Log()
}

func edit(t *testing.T, path string, change func([]byte) []byte) {
	t.Helper()
	content, err := os.ReadFile(path)
	must(t, err)
	must(t, os.WriteFile(path, change(content), 0o600))
}

func examine(t *testing.T, dir string, repair bool) (good bool, report string) {
	t.Helper()
	var out bytes.Buffer
	good, err := check.Run(&out, dir, repair)
	must(t, err)
	return good, out.String()
}

// refusal returns what a server says that does not start.
func refusal(t *testing.T, dir string, directives ...string) string {
	t.Helper()
	var said bytes.Buffer
	server := servertest.Command(t, servertest.FreePort(t), append(logged(dir), directives...)...)
	server.Stdout, server.Stderr = &said, &said
	must(t, server.Start())
	limit := time.AfterFunc(servertest.Deadline, func() { _ = server.Process.Kill() })
	if err := server.Wait(); !limit.Stop() || err == nil {
		t.Fatalf("the server starts:\n%s", &said)
	}
	return said.String()
}

func cut(p []byte) []byte { return p[:len(p)-12] }

func TestStartCheckAndSeedRefuseAlike(t *testing.T) {
	const stale = "dump.rdb has data that the append-only file"
	for _, tt := range []struct {
		name, says string
		prepare    func(t *testing.T, dir string)
	}{
		{"the log was switched off", stale, func(t *testing.T, dir string) {
			session(t, dir, "yes", "SET a old", "CONFIG SET appendonly no", "SET a new", "SAVE")
		}},
		{"a later run had no log", stale, func(t *testing.T, dir string) {
			session(t, dir, "yes", "SET a old", "SAVE")
			session(t, dir, "no", "SET a new", "SAVE")
		}},
		{"a backup lies beside an empty log", stale, func(t *testing.T, dir string) {
			other := t.TempDir()
			session(t, other, "no", "SET a 1", "SAVE")
			session(t, dir, "yes")
			must(t, os.Rename(other+"/dump.rdb", dir+"/dump.rdb"))
		}},
		{"the snapshot is cut", "unexpected EOF", func(t *testing.T, dir string) {
			session(t, dir, "no", "SET a value", "SAVE")
			edit(t, dir+"/dump.rdb", cut)
		}},
		{"the base is cut", "unexpected EOF", func(t *testing.T, dir string) {
			session(t, dir, "no", "SET a value", "SAVE")
			session(t, dir, "yes")
			edit(t, dir+"/appendonlydir/appendonly.aof.1.base.rdb", cut)
		}},
		{"an earlier file of commands is damaged", "the checksum is wrong", func(t *testing.T, dir string) {
			session(t, dir, "yes", "SET a value")
			session(t, dir, "yes", "SET b value")
			edit(t, dir+"/appendonlydir/appendonly.aof.1.incr.aof", func(p []byte) []byte { return bytes.ReplaceAll(p, []byte("value"), []byte("VALUE")) })
		}},
		{"commands follow the snapshot", "is an append-only file", func(t *testing.T, dir string) {
			session(t, dir, "no", "SET a 1", "SAVE")
			edit(t, dir+"/dump.rdb", func(p []byte) []byte { return append(p, servertest.Request("SET", "a", "2")...) })
		}},
		{"a seed has failed", "run lockstep-server --seed again", func(t *testing.T, dir string) {
			half := filepath.Join(t.TempDir(), "half.rdb")
			must(t, os.WriteFile(half, []byte("REDIS0011\xfe"), 0o600))
			if _, err := seed.Fill(dir, half, time.Time{}, ""); err == nil {
				t.Fatal("half a snapshot was copied")
			}
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			tt.prepare(t, dir)
			if good, report := examine(t, dir, false); good || !strings.Contains(report, tt.says) {
				t.Errorf("check: good is %v\n%s", good, report)
			}
			if _, err := seed.Fill(t.TempDir(), dir, time.Time{}, ""); err == nil || !strings.Contains(err.Error(), tt.says) {
				t.Errorf("seed: %v", err)
			}
			for range 2 { // a supervisor tries again
				if said := refusal(t, dir); !strings.Contains(said, tt.says) {
					t.Errorf("start:\n%s", said)
				}
			}
		})
	}
}

func TestAServersOwnSnapshotIsPassedOverInSilence(t *testing.T) {
	dir := t.TempDir()
	for _, commands := range [][]string{{"SET a 1", "SAVE"}, {"SAVE", "SET a 2"}, {"SAVE"}, {}, {}} {
		if said := session(t, dir, "yes", commands...); strings.Contains(said, "not loaded") {
			t.Fatal(said)
		}
	}
}

func TestASnapshotOfUnknownOriginOutlivesTheNextSave(t *testing.T) {
	dir, other := t.TempDir(), t.TempDir()
	session(t, other, "no", "SET a backup", "SAVE")
	session(t, dir, "yes", "SET a logged")
	must(t, os.Rename(other+"/dump.rdb", dir+"/dump.rdb"))
	if done, err := seed.Fill(t.TempDir(), dir, time.Time{}, ""); err != nil || !strings.Contains(done, "WARNING") {
		t.Errorf("seed: %q, %v", done, err)
	}
	said := session(t, dir, "yes", "SAVE")
	kept, _ := filepath.Glob(dir + "/dump.rdb.not-loaded-*")
	if len(kept) != 1 || !strings.Contains(said, kept[0]) {
		t.Fatalf("kept %v\n%s", kept, said)
	}
	must(t, os.Rename(kept[0], other+"/dump.rdb"))
	servertest.Start(t, "--dir", other).Client(t).Must("backup", "GET", "a")
}

func TestACommandThatFailsIsLocated(t *testing.T) {
	dir := t.TempDir()
	must(t, os.WriteFile(dir+"/appendonly.aof", append(servertest.Request("set", "a", "1"), servertest.Request("rename", "x", "y")...), 0o600))
	good, report := examine(t, dir, true)
	for _, said := range []string{report, refusal(t, dir)} {
		if good || !strings.Contains(said, "RENAME at byte 27 of "+dir) || !strings.Contains(said, "replica-read-only no") {
			t.Errorf("good is %v\n%s", good, said)
		}
	}
	servertest.Start(t, append(logged(dir), "--replica-read-only", "no")...).Client(t).Must("1", "GET", "a")
}

func TestACopyLeavesTheOriginalItsLastWrites(t *testing.T) {
	dir, duplicate, moved := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "moved")
	s := servertest.StartProcess(t, logged(dir)...)
	c := s.Client(t)
	for range 100 {
		c.Do("INCR", "n")
	}
	s.Kill()
	must(t, os.CopyFS(duplicate, os.DirFS(dir)))
	must(t, os.Rename(dir, moved))
	for _, dir := range []string{duplicate, moved} {
		s := servertest.Start(t, logged(dir)...)
		s.Client(t).Must("100", "GET", "n")
		s.Stop(t)
	}
}

func TestAMissingFileOfCommandsIsRepaired(t *testing.T) {
	dir := t.TempDir()
	session(t, dir, "yes", "SET a 1")
	session(t, dir, "yes", "SET a 2")
	must(t, os.Remove(dir+"/appendonlydir/appendonly.aof.2.incr.aof"))
	if said := refusal(t, dir); !strings.Contains(said, "check --repair") {
		t.Error(said)
	}
	if good, report := examine(t, dir, true); !good {
		t.Fatal(report)
	}
	servertest.Start(t, logged(dir)...).Client(t).Must("1", "GET", "a")
}

func TestASnapshotWithAnotherNameIsNoticed(t *testing.T) {
	dir, into := t.TempDir(), t.TempDir()
	session(t, dir, "no", "SET a 1", "SAVE")
	must(t, os.Rename(dir+"/dump.rdb", dir+"/cache.rdb"))
	if said := session(t, dir, "no"); !strings.Contains(said, "cache.rdb") {
		t.Error(said)
	}
	_, err := seed.Fill(into, dir, time.Time{}, "")
	must(t, err)
	servertest.Start(t, "--dir", into).Client(t).Must("1", "GET", "a")
}

func TestAFaultWithinAValueCostsNoOtherKey(t *testing.T) {
	dir := t.TempDir()
	session(t, dir, "no", "XADD x 7-1 a b", "XADD x 7-2 a b", "XADD x 7-3 a b", "HSET h one 1 two 2", "SELECT 1", "SET last 1", "SAVE")
	spoil := func(from, to string) {
		edit(t, dir+"/dump.rdb", func(p []byte) []byte {
			if !bytes.Contains(p, []byte(from)) {
				t.Fatalf("the snapshot lacks %q", from)
			}
			clear(p[len(p)-8:]) // no checksum
			return bytes.Replace(p, []byte(from), []byte(to), 1)
		})
	}
	spoil("\xff\x03\x07\x03", "\xff\x05\x07\x03")
	if good, report := examine(t, dir, false); !good {
		t.Errorf("a miscounted stream:\n%s", report)
	}
	spoil("two", "one")
	if good, report := examine(t, dir, true); !good || !strings.Contains(report, `key "h"`) {
		t.Errorf("a field twice:\n%s", report)
	}
	c := servertest.Start(t, "--dir", dir).Client(t)
	c.Must("3", "XLEN", "x")
	c.Must("OK", "SELECT", "1")
	c.Must("1", "GET", "last")
}
