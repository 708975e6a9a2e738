package check_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/check"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/disk/seed"
	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }

var options = []string{"--appendonly", "yes", "--appendfsync", "always"}

// written is the directory of a server that was killed. It has a base of 100 keys, and 50 commands
// behind it.
func written(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	s := servertest.StartProcess(t, append(options, "--dir", dir)...)
	c := s.Client(t)
	for i := range 100 {
		c.Must("OK", "SET", fmt.Sprint("base:", i), "value")
	}
	c.Must("Background append only file rewriting started", "BGREWRITEAOF")
	c.AwaitInfo("persistence", "aof_rewrites", "1")
	for i := range 50 {
		c.Must("OK", "SET", fmt.Sprint("tail:", i), "value")
	}
	s.Kill()
	return dir
}

// run examines a directory, and returns what is reported.
func run(t *testing.T, dir string, repair bool) (good bool, report string) {
	t.Helper()
	var out bytes.Buffer
	good, err := check.Run(&out, dir, repair)
	if err != nil {
		t.Fatalf("%v\n%s", err, out.String())
	}
	return good, out.String()
}

func file(t *testing.T, dir, pattern string) string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "appendonlydir", pattern))
	if err != nil || len(names) == 0 {
		t.Fatalf("no file is called %s", pattern)
	}
	return names[len(names)-1]
}

// spoil changes a byte in the middle of a text that a file holds.
func spoil(t *testing.T, path, text string) {
	t.Helper()
	p, err := os.ReadFile(path)
	at := bytes.Index(p, []byte(text))
	if err != nil || at < 0 {
		t.Fatalf("%s does not hold %q: %v", path, text, err)
	}
	p[at+1] ^= 0x20
	if err := os.WriteFile(path, p, 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestGoodFilesAreDescribed(t *testing.T) {
	dir := written(t)
	good, report := run(t, dir, false)
	if !good || !strings.Contains(report, "good: a snapshot of 100 keys") || !strings.Contains(report, "good: 51 commands, from offset ") {
		t.Errorf("good: %v\n%s", good, report)
	}
	if _, err := check.Run(new(bytes.Buffer), t.TempDir(), false); !errors.Is(err, check.ErrNothing) {
		t.Errorf("an empty directory: %v", err)
	}
}

// TestARepairedLogStarts: what is before the damage is there afterwards, what is behind it is not, and
// the original is kept.
func TestARepairedLogStarts(t *testing.T) {
	for _, test := range []struct {
		name, pattern, text string
		says                string
		keys                string
		offsets             bool // the data still has its place in the stream
	}{
		{"in the log", "*.incr.aof", "tail:30", "the checksum is wrong", "130", true},
		{"in the snapshot", "*.base.rdb", "base:7", "checksum does not match", "100", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir := written(t)
			path := file(t, dir, test.pattern)
			spoil(t, path, test.text)
			if err := servertest.Command(t, servertest.FreePort(t), append(options, "--dir", dir)...).Run(); err == nil {
				t.Fatal("a server starts with the damaged files")
			}
			good, report := run(t, dir, false)
			if good || !strings.Contains(report, test.says) || !strings.Contains(report, "--repair would keep") {
				t.Fatalf("good: %v\n%s", good, report)
			}
			if good, report = run(t, dir, true); !good || !strings.Contains(report, "repaired") {
				t.Fatalf("repaired: %v\n%s", good, report)
			}
			if _, err := os.Stat(path + ".damaged"); err != nil {
				t.Errorf("the original: %v", err)
			}
			if good, report = run(t, dir, false); !good {
				t.Errorf("after the repair:\n%s", report)
			}
			s := servertest.Start(t, append(options, "--dir", dir)...)
			c := s.Client(t)
			c.Must(test.keys, "DBSIZE")
			if known := c.Info("replication")["second_repl_offset"] != "-1"; known != test.offsets {
				t.Errorf("replicas can continue: %v, want %v", known, test.offsets)
			}
		})
	}
}

// TestTheLossOfTheFirstFileBehindTheBaseIsDamage: the next file was taken at any offset, so the server came back
// with its history and its offset, and without the writes in between.
func TestTheLossOfTheFirstFileBehindTheBaseIsDamage(t *testing.T) {
	for name, lose := range map[string]func(first, manifest string) error{
		"emptied": func(first, _ string) error { return os.Truncate(first, 0) },
		"not in the manifest": func(first, manifest string) error {
			p, err := os.ReadFile(manifest)
			lines := slices.DeleteFunc(strings.SplitAfter(string(p), "\n"), func(line string) bool { return strings.Contains(line, filepath.Base(first)) })
			return errors.Join(err, os.WriteFile(manifest, []byte(strings.Join(lines, "")), 0o644))
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := written(t)
			first := file(t, dir, "*.incr.aof")
			s := servertest.Start(t, append(options, "--dir", dir)...)
			s.Client(t).Must("OK", "SET", "later", "value")
			s.Stop(t)
			if err := lose(first, file(t, dir, "*.manifest")); err != nil {
				t.Fatal(err)
			}
			if good, report := run(t, dir, false); good || !strings.Contains(report, "it follows "+filepath.Base(first)) {
				t.Fatalf("good: %v\n%s", good, report)
			}
			if err := servertest.Command(t, servertest.FreePort(t), append(options, "--dir", dir)...).Run(); err == nil {
				t.Fatal("a server starts without the file")
			}
			if good, report := run(t, dir, true); !good {
				t.Fatalf("not repaired:\n%s", report)
			}
			servertest.Start(t, append(options, "--dir", dir)...).Client(t).Must("100", "DBSIZE")
		})
	}
}

func TestASnapshotThatEndsTooEarlyIsRepaired(t *testing.T) {
	dir := t.TempDir()
	s := servertest.Start(t, "--dir", dir)
	c := s.Client(t)
	for i := range 100 {
		c.Must("OK", "SET", fmt.Sprint("key:", i), strings.Repeat("x", 50))
	}
	c.Must("OK", "SAVE")
	s.Stop(t)
	path := filepath.Join(dir, "dump.rdb")
	info, err := os.Stat(path)
	if err == nil {
		err = os.Truncate(path, info.Size()/2)
	}
	if err != nil {
		t.Fatal(err)
	}
	if good, report := run(t, path, false); good || !strings.Contains(report, "DAMAGED: rdb: byte ") {
		t.Fatalf("good: %v\n%s", good, report)
	}
	if good, report := run(t, path, true); !good {
		t.Fatalf("repaired: %v\n%s", good, report)
	}
	var n int
	if _, err := fmt.Sscan(fmt.Sprint(servertest.Start(t, "--dir", dir).Client(t).Do("DBSIZE")), &n); n < 40 || n > 60 {
		t.Errorf("%d keys are left of the first half of 100: %v", n, err)
	}
}

// TestARepairCanBeRepeated: the original of the first one, or of one that a full disk had stopped, was in
// the way of the second.
func TestARepairCanBeRepeated(t *testing.T) {
	for _, test := range []struct{ pattern, text, again string }{{"*.incr.aof", "tail:30", "tail:20"}, {"*.base.rdb", "base:7", "base:3"}} {
		t.Run(test.pattern, func(t *testing.T) {
			dir := written(t)
			path := file(t, dir, test.pattern)
			for _, text := range []string{test.text, test.again} {
				spoil(t, path, text)
				if good, report := run(t, dir, true); !good || !strings.Contains(report, "repaired") {
					t.Fatalf("repaired: %v\n%s", good, report)
				}
			}
			for _, original := range []string{path + ".damaged", path + ".damaged-2"} {
				if _, err := os.Stat(original); err != nil {
					t.Errorf("an original: %v", err)
				}
			}
		})
	}
}

// TestFilesInUseAreNotRepaired: the server would go on writing to the original.
func TestFilesInUseAreNotRepaired(t *testing.T) {
	dir := t.TempDir()
	servertest.Start(t, append(options, "--dir", dir)...).Client(t).Must("OK", "SET", "key", "value")
	if _, err := check.Run(new(bytes.Buffer), dir, true); err == nil || !strings.Contains(err.Error(), "belongs to a server that is running") {
		t.Errorf("a repair beside a running server: %v", err)
	}
	if good, report := run(t, dir, false); !good || !strings.Contains(report, "a server is using it") {
		t.Errorf("a look beside a running server: %v\n%s", good, report)
	}
}

func TestAFileThatAServerKeepsForReplicasIsNotRepaired(t *testing.T) {
	dir := written(t)
	servertest.Start(t, append(options, "--dir", dir)...).Client(t).Must("150", "DBSIZE")
	kept := filepath.Join(dir, "appendonlydir", "appendonly.aof.1.incr.aof")
	if _, err := check.Run(new(bytes.Buffer), kept, true); err == nil || !strings.Contains(err.Error(), "belongs to a server that is running") {
		t.Errorf("a repair beside a running server: %v", err)
	}
}

func TestARepairThroughASymbolicLinkKeepsTheOriginal(t *testing.T) {
	backup, path := file(t, written(t), "*.base.rdb"), filepath.Join(t.TempDir(), "dump.rdb")
	spoil(t, backup, "base:7")
	original, err := os.ReadFile(backup)
	if err = errors.Join(err, os.Symlink(backup, path)); err != nil {
		t.Fatal(err)
	}
	if good, report := run(t, path, true); !good {
		t.Fatalf("not repaired:\n%s", report)
	}
	if kept, err := os.ReadFile(path + ".damaged"); err != nil || !bytes.Equal(kept, original) {
		t.Errorf("what was set aside is not the original: %v", err)
	}
}

// TestAPartOfALogIsRepairedWithTheRest: the commands stayed behind a base that lacked keys, and all seemed good.
func TestAPartOfALogIsRepairedWithTheRest(t *testing.T) {
	dir := written(t)
	base := file(t, dir, "*.base.rdb")
	if err := os.Truncate(base, 1000); err != nil {
		t.Fatal(err)
	}
	if good, report := run(t, base, true); !good {
		t.Fatal(report)
	}
	servertest.Start(t, append(options, "--dir", dir)...).Client(t).Must("0", "EXISTS", "tail:1")
}

// TestAnEmptyBaseIsDamage: it passed for a file without commands, and the server started without its keys.
func TestAnEmptyBaseIsDamage(t *testing.T) {
	dir := written(t)
	if err := os.Truncate(file(t, dir, "*.base.rdb"), 0); err != nil {
		t.Fatal(err)
	}
	if good, report := run(t, dir, false); good {
		t.Error(report)
	}
	if said, err := startOnce(t, dir); err == nil || !strings.Contains(said, "base.rdb") {
		t.Errorf("the start ends with %v:\n%s", err, said)
	}
}

// startOnce returns how a server has ended that cannot start. One that can is killed.
func startOnce(t *testing.T, dir string) (said string, err error) {
	cmd, out := servertest.Command(t, servertest.FreePort(t), append(options, "--dir", dir)...), &servertest.Output{}
	cmd.Stdout, cmd.Stderr = out, out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer time.AfterFunc(servertest.Deadline, func() { _ = cmd.Process.Kill() }).Stop()
	err = cmd.Wait()
	return out.String(), err
}

func TestWhatTheManifestDoesNotListIsNoticed(t *testing.T) {
	dir := written(t)
	logDir := filepath.Join(dir, "appendonlydir")
	if err := os.WriteFile(filepath.Join(logDir, "temp-appendonly.aof.manifest"), []byte("file appen"), 0o644); err != nil {
		t.Fatal(err)
	}
	if good, report := run(t, dir, false); !good {
		t.Errorf("half of the next manifest is no log:\n%s", report)
	}
	if _, err := seed.Fill(t.TempDir(), dir, time.Time{}, ""); err != nil {
		t.Errorf("beside half of the next manifest: %v", err)
	}
	if err := os.Link(file(t, dir, "*.incr.aof"), filepath.Join(logDir, "appendonly.aof.9.incr.aof")); err != nil {
		t.Fatal(err)
	}
	if good, report := run(t, dir, false); good || !strings.Contains(report, "appendonly.aof.9.incr.aof") {
		t.Errorf("a start would refuse it:\n%s", report)
	}
	if done, err := seed.Fill(t.TempDir(), dir, time.Time{}, ""); err == nil {
		t.Errorf("the copy lacks a file, and says: %s", done)
	}
}

// TestCommandsBehindAPreambleAreExamined: in the one file of Redis 6 only the snapshot was, and in its directory nothing.
func TestCommandsBehindAPreambleAreExamined(t *testing.T) {
	preamble, err := os.ReadFile(file(t, written(t), "*.base.rdb"))
	if err != nil {
		t.Fatal(err)
	}
	dir, set := t.TempDir(), servertest.Request("SET", "key", "value")
	if err := os.WriteFile(filepath.Join(dir, "appendonly.aof"), slices.Concat(preamble, set, []byte("damage"), set), 0o644); err != nil {
		t.Fatal(err)
	}
	if good, report := run(t, dir, false); good {
		t.Error(report)
	}
	if good, report := run(t, dir, true); !good {
		t.Fatal(report)
	}
	servertest.Start(t, append(options, "--dir", dir)...).Client(t).Must("101", "DBSIZE")
}

func TestAFileThatIsKeptForReplicasIsExaminedByItsName(t *testing.T) {
	kept := filepath.Join(written(t), "appendonlydir", "appendonly.aof.1.incr.aof")
	spoil(t, kept, "base:50")
	if good, report := run(t, kept, false); good {
		t.Error(report)
	}
}

func TestADirectoryWithAnyNameIsExamined(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "backup[1]")
	if err := os.Rename(written(t), dir); err != nil {
		t.Fatal(err)
	}
	if good, report := run(t, dir, false); !good || !strings.Contains(report, "100 keys") {
		t.Error(report)
	}
}

// refusesRepair checks that damage is reported, that no repair is promised, and that none changes the file.
func refusesRepair(t *testing.T, examined, path string) {
	t.Helper()
	before, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, repair := range []bool{false, true} {
		if good, report := run(t, examined, repair); good || !strings.Contains(report, "DAMAGED") || !strings.Contains(report, "cannot be repaired") {
			t.Errorf("repair: %v, good: %v\n%s", repair, good, report)
		}
	}
	if after, err := os.ReadFile(path); err != nil || !bytes.Equal(after, before) {
		t.Errorf("%d bytes are left of %d: %v", len(after), len(before), err)
	}
}

// TestABaseWithADamagedBeginningIsLeftAlone: it was read as commands and cut to nothing, with which no server starts.
func TestABaseWithADamagedBeginningIsLeftAlone(t *testing.T) {
	dir := written(t)
	base, tail := file(t, dir, "*.base.rdb"), file(t, dir, "*.incr.aof")
	spoil(t, base, "REDIS")
	refusesRepair(t, dir, base)
	if _, err := os.Stat(tail); err != nil {
		t.Errorf("the commands behind it: %v", err)
	}
	if _, err := seed.Fill(t.TempDir(), dir, time.Now(), ""); err == nil || !strings.Contains(err.Error(), "not an RDB file") {
		t.Errorf("going back in time: %v", err)
	}
}

// TestASingleFileWithADamagedBeginningIsDamage: it was taken for a file of another kind, and passed over.
func TestASingleFileWithADamagedBeginningIsDamage(t *testing.T) {
	snapshot, err := os.ReadFile(file(t, written(t), "*.base.rdb"))
	if err != nil {
		t.Fatal(err)
	}
	set := servertest.Request("SET", "key", "value")
	for _, test := range []struct {
		name, file string
		content    []byte
	}{
		{"a snapshot", "dump.rdb", snapshot},
		{"commands", "appendonly.aof", set},
		{"commands behind a snapshot", "appendonly.aof", slices.Concat(snapshot, set)},
	} {
		t.Run(test.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), test.file)
			if err := os.WriteFile(path, slices.Concat([]byte("?"), test.content[1:]), 0o644); err != nil {
				t.Fatal(err)
			}
			refusesRepair(t, path, path)
			refusesRepair(t, filepath.Dir(path), path)
		})
	}
}

// TestALogWithoutItsManifestIsDamage: a start refuses it, but the check saw no log, or called each part good.
func TestALogWithoutItsManifestIsDamage(t *testing.T) {
	dir := written(t)
	manifest := file(t, dir, "*.manifest")
	older := os.Link(file(t, dir, "*.base.rdb"), filepath.Join(dir, "dump.rdb"))
	if err := errors.Join(older, os.Remove(manifest)); err != nil {
		t.Fatal(err)
	}
	for _, examined := range []string{dir, filepath.Dir(manifest)} {
		for _, repair := range []bool{false, true} {
			good, report := run(t, examined, repair)
			if good || strings.Count(report, "no manifest lists it") != 1 || strings.Contains(report, ".base.rdb: good") {
				t.Errorf("%s, repair: %v, good: %v\n%s", examined, repair, good, report)
			}
		}
	}
	if done, err := seed.Fill(t.TempDir(), dir, time.Time{}, ""); err == nil {
		t.Errorf("the copy lacks the log, and says: %s", done)
	}
}

// TestWhatThisServerCannotReadIsNoDamage: a repair cut an intact file at the first key of a type that it does not know.
func TestWhatThisServerCannotReadIsNoDamage(t *testing.T) {
	ended := func(p string) []byte { return rdb.AppendEOF([]byte(p), rdb.Checksum(0, []byte(p))) }
	const key = "\x00\x01k\x01v"
	for says, content := range map[string][]byte{
		"the unknown type 99":           ended("REDIS0099" + key + "\x63\x01k"),
		"a later version of Lockstep (": ended("REDIS0099" + key + "\x00\x01k\xc9"), // a new encoding of strings
		"this server cannot store":      ended("REDIS0010" + key + key + "\xf6"),    // the opcode of a library of a release candidate
	} {
		path := filepath.Join(t.TempDir(), "dump.rdb")
		if err := os.WriteFile(path, content, 0o644); err != nil {
			t.Fatal(err)
		}
		var out bytes.Buffer
		if _, err := check.Run(&out, path, true); err == nil || !strings.Contains(err.Error(), says) || out.Len() > 0 {
			t.Errorf("error %v, want one with %q\n%s", err, says, &out)
		}
		if after, err := os.ReadFile(path); err != nil || !bytes.Equal(after, content) {
			t.Errorf("%s: the file was changed: %v", says, err)
		}
	}
}

// TestDamageThatLooksLikeAnUnknownTypeIsRepaired: the checksum tells the two apart.
func TestDamageThatLooksLikeAnUnknownTypeIsRepaired(t *testing.T) {
	const good = "REDIS0010\x00\x01a\x01v\x00\x01b\x01v\x00\x01c\x01v"
	content := rdb.AppendEOF([]byte(good), rdb.Checksum(0, []byte(good)))
	content[len(good)-5] = 0xf6
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "dump.rdb"), content, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, report := run(t, dir, true); !strings.Contains(report, "DAMAGED: its checksum is wrong") || !strings.Contains(report, "repaired") {
		t.Errorf("the report is:\n%s", report)
	}
	servertest.Start(t, "--dir", dir).Client(t).Must("v", "GET", "a")
}

// TestARepairSaysThatItKeepsAWrongValue: the new checksum hides it from then on.
func TestARepairSaysThatItKeepsAWrongValue(t *testing.T) {
	dir := written(t)
	base, dump := file(t, dir, "*.base.rdb"), filepath.Join(t.TempDir(), "dump.rdb")
	spoil(t, base, "value")
	if err := os.Link(base, dump); err != nil {
		t.Fatal(err)
	}
	for _, examined := range []string{dir, dump} {
		for _, repair := range []bool{false, true} {
			if _, report := run(t, examined, repair); !strings.Contains(report, "keeps the damaged key or value") {
				t.Errorf("%s, repair: %v\n%s", examined, repair, report)
			}
		}
	}
}

// TestAPartOfALogIsNotGoodWithoutItsManifest: named by itself it was called good, or was repaired alone.
func TestAPartOfALogIsNotGoodWithoutItsManifest(t *testing.T) {
	dir := written(t)
	base, tail := file(t, dir, "*.base.rdb"), file(t, dir, "*.incr.aof")
	newer := filepath.Join(filepath.Dir(tail), "appendonly.aof.9.incr.aof")
	refused := func(path string) {
		t.Helper()
		for _, repair := range []bool{false, true} {
			if good, report := run(t, path, repair); good || !strings.Contains(report, "no manifest lists it") {
				t.Errorf("%s, repair: %v, good: %v\n%s", filepath.Base(path), repair, good, report)
			}
		}
	}
	if err := os.Link(tail, newer); err != nil {
		t.Fatal(err)
	}
	refused(newer)
	if err := os.Remove(file(t, dir, "*.manifest")); err != nil {
		t.Fatal(err)
	}
	refused(base)
	refused(tail)
}

// TestTheLossOfTheOnlyFileBehindTheBaseIsDamage: the server started with the base alone, and said nothing.
func TestTheLossOfTheOnlyFileBehindTheBaseIsDamage(t *testing.T) {
	for name, content := range map[string][]byte{"emptied": nil, "zeros": make([]byte, 4096), "half a heading": []byte("#LOG:H 27")} {
		t.Run(name, func(t *testing.T) {
			dir := written(t)
			if err := os.WriteFile(file(t, dir, "*.incr.aof"), content, 0o644); err != nil {
				t.Fatal(err)
			}
			if good, report := run(t, dir, false); good {
				t.Fatal(report)
			}
			if done, err := seed.Fill(t.TempDir(), dir, time.Time{}, ""); err == nil {
				t.Errorf("the copy lacks the writes, and says: %s", done)
			}
			if said, err := startOnce(t, dir); err == nil || !strings.Contains(said, "incr.aof is damaged at byte 0") {
				t.Errorf("the start ends with %v:\n%s", err, said)
			}
			if good, report := run(t, dir, true); !good {
				t.Fatalf("not repaired:\n%s", report)
			}
			servertest.Start(t, append(options, "--dir", dir)...).Client(t).Must("100", "DBSIZE")
		})
	}
}

// TestAManifestThatLacksTheOnlyFileBehindTheBaseIsDamage: that file has the number of the base, and only higher ones counted.
func TestAManifestThatLacksTheOnlyFileBehindTheBaseIsDamage(t *testing.T) {
	dir := written(t)
	line := fmt.Sprintf("file %s seq 2 type b\n", filepath.Base(file(t, dir, "*.base.rdb")))
	if err := os.WriteFile(file(t, dir, "*.manifest"), []byte(line), 0o644); err != nil {
		t.Fatal(err)
	}
	if good, report := run(t, dir, false); good {
		t.Fatal(report)
	}
	if said, err := startOnce(t, dir); err == nil || !strings.Contains(said, "2.incr.aof holds data") {
		t.Errorf("the start ends with %v:\n%s", err, said)
	}
}

// TestARepairLeavesOutWhatNoServerLoads: zeros read as keys without a name, and a changed name may be that of
// another key. The repair kept them, the start ended with "key occurs twice", and the check called the file good.
func TestARepairLeavesOutWhatNoServerLoads(t *testing.T) {
	const first, last = "REDIS0010\x00\x01a\x01v", "\x00\x01z\x01v"
	for name, test := range map[string]struct{ between, keys string }{
		"a block of zeros":      {string(make([]byte, 3*200)), "3"},
		"the name of another":   {"\xfc\x01\x00\x00\x00\x00\x00\x00\x00\x00\x01a\x01w", "2"}, // its time must not pass to the next key
		"in another database":   {"\xfe\x01\x00\x01a\x01w\xfe\x00", "2"},
		"zeros within a set":    {"\x02\x01s\x03\x01m\x00\x00", "2"},
		"a note that is broken": {"\xfa\x14lockstep-field-times\x01\xff", "2"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if err := os.WriteFile(filepath.Join(dir, "dump.rdb"), rdb.AppendEOF([]byte(first+test.between+last), 1), 0o644); err != nil {
				t.Fatal(err)
			}
			good, report := run(t, dir, true)
			if !good || strings.Contains(report, "would not load") == (name == "in another database" || name == "a note that is broken") {
				t.Fatalf("good: %v\n%s", good, report)
			}
			c := servertest.Start(t, "--dir", dir).Client(t)
			c.Must(test.keys, "DBSIZE")
			c.Must("v", "GET", "a")
			c.Must("v", "GET", "z")
		})
	}
}
