package seed_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/check"
	"github.com/lockstep-db/lockstep/server/disk/seed"
	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }

// awaitNext waits until the clock shows another second or millisecond, which a file can tell from this one.
func awaitNext(unit time.Duration) {
	time.Sleep(time.Until(time.Now().Truncate(unit).Add(unit)))
}

// emptied is the data directory of a server that is still running, with a snapshot of 100 keys, 50 more
// in the log, a FLUSHALL, and one key that came after it.
func emptied(t *testing.T) (dir string, since time.Time) {
	t.Helper()
	dir, since = t.TempDir(), time.Now()
	c := servertest.Start(t, "--appendonly", "yes", "--appendfsync", "always", "--dir", dir).Client(t)
	fill := func(prefix string, keys int) {
		for i := range keys {
			c.Must("OK", "SET", fmt.Sprint(prefix, i), "value")
		}
	}
	fill("base:", 100)
	c.Must("Background append only file rewriting started", "BGREWRITEAOF")
	c.AwaitInfo("persistence", "aof_rewrites", "1")
	awaitNext(time.Second)
	fill("tail:", 50)
	awaitNext(time.Millisecond)
	c.Must("OK", "FLUSHALL")
	awaitNext(streamclock.Tick * time.Millisecond)
	c.Must("OK", "SET", "after", "value")
	return dir, since
}

// TestWhatAFlushallHasDeletedComesBack is what somebody does who typed it in the wrong window: ask when
// it was, and begin a new server with the time before it.
func TestWhatAFlushallHasDeletedComesBack(t *testing.T) {
	dir, _ := emptied(t)
	var report bytes.Buffer
	if _, err := check.Run(&report, dir, false); err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile(`FLUSHALL at (\S+)`).FindStringSubmatch(report.String())
	if found == nil {
		t.Fatalf("nothing says when it was:\n%s", report.String())
	}
	when, err := time.Parse(time.RFC3339, found[1])
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		name  string
		until time.Time
		says  string
		keys  string
	}{
		{"before it", when, "the first write that was left out is FLUSHALL, at " + found[1], "150"},
		{"a moment later", time.UnixMilli(streamclock.TickEnd(when.UnixMilli())), "the first write that was left out is SET", "0"},
		{"later than everything", time.Now().Add(time.Hour), "nothing was written after that", "1"},
		{"all of it", time.Time{}, "all of it", "1"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			into := t.TempDir()
			done, err := seed.Fill(into, dir, tt.until, "")
			if err != nil || !strings.Contains(done, tt.says) {
				t.Fatalf("%q, %v; want it to say %q", done, err, tt.says)
			}
			c := servertest.Start(t, "--appendonly", "yes", "--dir", into).Client(t)
			c.Must(tt.keys, "DBSIZE")
			// A pod that starts again has its init container do the same once more.
			if done, err := seed.Fill(into, dir, tt.until, ""); err != nil || done != "" {
				t.Errorf("the second time: %q, %v", done, err)
			}
		})
	}
}

// TestAFlushallInTheSameMomentLosesNothingBeforeIt: writes and the FLUSHALL behind them went into the
// log together, under one time, so that the time before it lacked them.
func TestAFlushallInTheSameMomentLosesNothingBeforeIt(t *testing.T) {
	for _, command := range []string{"FLUSHALL", "flushdb"} {
		dir := t.TempDir()
		c := servertest.Start(t, "--appendonly", "yes", "--dir", dir).Client(t)
		c.Must("OK", "SET", "first", "value")
		c.Must("[1 0]", "WAITAOF", "1", "0", "0") // from now on writes wait in shared memory
		var all []byte
		for i := range 100 {
			all = append(all, servertest.Request("SET", fmt.Sprint(i), "value")...)
		}
		c.Write(append(all, servertest.Request(command)...))
		for range 101 {
			c.Receive()
		}
		c.Must("[1 0]", "WAITAOF", "1", "0", "0")
		var report bytes.Buffer
		if _, err := check.Run(&report, dir, false); err != nil {
			t.Fatal(err)
		}
		found := regexp.MustCompile(`(?i)flush\w+ at (\S+)`).FindStringSubmatch(report.String())
		if found == nil {
			t.Fatalf("nothing says when it was:\n%s", report.String())
		}
		when, err := time.Parse(time.RFC3339, found[1])
		if err != nil {
			t.Fatal(err)
		}
		into := t.TempDir()
		if _, err := seed.Fill(into, dir, when, ""); err != nil {
			t.Fatal(err)
		}
		servertest.Start(t, "--appendonly", "yes", "--dir", into).Client(t).Must("101", "DBSIZE")
	}
}

func TestATimeThatTheLogDoesNotReachIsRefused(t *testing.T) {
	dir, since := emptied(t)
	snapshot := filepath.Join(t.TempDir(), "dump.rdb")
	if err := os.WriteFile(snapshot, []byte("REDIS0011 the rest"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ name, source, says string }{
		{"before the log", dir, "goes back to "},
		{"of a snapshot", snapshot, "has the data of one moment only"},
		{"of a directory without a log", filepath.Dir(snapshot), "has the data of one moment only"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			into := t.TempDir()
			if _, err := seed.Fill(into, tt.source, since.Add(-time.Second), ""); err == nil || !strings.Contains(err.Error(), tt.says) {
				t.Errorf("error %v, want one with %q", err, tt.says)
			}
			if _, err := os.Stat(filepath.Join(into, "appendonlydir")); err == nil {
				t.Error("there is a log")
			}
		})
	}
}

func TestALogOfAnotherServerHasNoTimes(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "appendonly.aof.manifest"), []byte("file appendonly.aof.1.incr.aof seq 1 type i\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "appendonly.aof.1.incr.aof"), []byte("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := seed.Fill(t.TempDir(), dir, time.Now(), ""); !errors.Is(err, aof.ErrNoTimes) {
		t.Errorf("error %v, want %v", err, aof.ErrNoTimes)
	}
	into := t.TempDir()
	if _, err := seed.Fill(into, dir, time.Time{}, ""); err != nil {
		t.Fatal(err)
	}
	servertest.Start(t, "--appendonly", "yes", "--dir", into).Client(t).Must("1", "GET", "a")
}

// TestAnEarlierRecoveryDoesNotPassForThisOne: a cluster that was created again over its old volume, to begin
// with another log, went on with its old data.
func TestAnEarlierRecoveryDoesNotPassForThisOne(t *testing.T) {
	logged := func() string {
		dir := t.TempDir()
		servertest.Start(t, "--appendonly", "yes", "--appendfsync", "always", "--dir", dir).Client(t).Must("OK", "SET", "key", "value")
		return dir
	}
	first, second := logged(), logged()
	for _, tt := range []struct {
		name, before, source, owner string
		err                         error
	}{
		{"another cluster, whose source is mounted in the same place", "cluster", first, "another", seed.ErrHoldsData},
		{"another log", "", second, "", seed.ErrHoldsData},
		{"the same once more", "", first, "", nil},
	} {
		dir := t.TempDir()
		if _, err := seed.Fill(dir, first, time.Time{}, tt.before); err != nil {
			t.Fatal(err)
		}
		if _, err := seed.Fill(dir, tt.source, time.Time{}, tt.owner); !errors.Is(err, tt.err) {
			t.Errorf("%s: error %v, want %v", tt.name, err, tt.err)
		}
	}
}

// killed is the data directory of a server that was killed when only shared memory had its last command. Before
// that, at the time between, its file had the key "filed".
func killed(t *testing.T, last ...string) (options []string, between time.Time) {
	t.Helper()
	servertest.Until(t, "a server is killed before it writes to its file", func() error {
		dir := t.TempDir()
		// With the slash it is the memory in which a seed looks, and not that of the tests.
		options = []string{"--dir", dir, "--appendonly", "yes", "--lockstep-shared-memory", "/dev/shm/"}
		i := servertest.StartProcess(t, options...)
		c := i.Client(t)
		c.Must("OK", "SET", "filed", "value")
		c.Must("[1 0]", "WAITAOF", "1", "0", "0") // from now on writes wait in shared memory
		awaitNext(time.Millisecond)
		between = time.Now()
		c.Must("OK", last...)
		i.Kill()
		content, err := os.ReadFile(filepath.Join(dir, "appendonlydir", "appendonly.aof.1.incr.aof"))
		buffer := regexp.MustCompile(`#LOG:B ([0-9a-f]+)`).FindSubmatch(content)
		if buffer == nil {
			t.Skipf("there is no shared memory (%v):\n%s", err, i.Log())
		}
		t.Cleanup(func() { aof.SharedMemory{Dir: "/dev/shm"}.Remove(string(buffer[1])) })
		if bytes.Contains(content, servertest.Request(last...)) {
			return errors.New("the file has it")
		}
		return nil
	})
	return options, between
}

// TestAFlushallInSharedMemoryIsLeftOut: the copy named the memory of the original, and its server emptied itself.
func TestAFlushallInSharedMemoryIsLeftOut(t *testing.T) {
	options, between := killed(t, "FLUSHALL")
	into := t.TempDir()
	if done, err := seed.Fill(into, options[1], between, ""); err != nil || !strings.Contains(done, "only in shared memory") {
		t.Errorf("%q, %v", done, err)
	}
	servertest.Start(t, append([]string{"--dir", into}, options[2:]...)...).Client(t).Must("1", "DBSIZE")
}

// TestACopyAndItsOriginalBothHaveWhatWasInSharedMemory: the copy's server took it away.
func TestACopyAndItsOriginalBothHaveWhatWasInSharedMemory(t *testing.T) {
	options, _ := killed(t, "SET", "last", "value")
	into := t.TempDir()
	if _, err := seed.Fill(into, options[1], time.Time{}, ""); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{into, options[1]} {
		i := servertest.Start(t, append([]string{"--dir", dir}, options[2:]...)...)
		i.Client(t).Must("value", "GET", "last")
		i.Stop(t)
	}
}

// TestALogOfAnotherNameGetsTheUsualOne: its files kept theirs, and a check took them for a log without a manifest.
func TestALogOfAnotherNameGetsTheUsualOne(t *testing.T) {
	dir, into := t.TempDir(), t.TempDir()
	i := servertest.Start(t, "--appendonly", "yes", "--appendfilename", "foo.aof", "--dir", dir)
	c := i.Client(t)
	c.Must("OK", "SET", "base", "value")
	c.Must("Background append only file rewriting started", "BGREWRITEAOF")
	c.AwaitInfo("persistence", "aof_rewrites", "1")
	c.Must("OK", "SET", "tail", "value")
	i.Stop(t)
	if _, err := seed.Fill(into, dir, time.Time{}, ""); err != nil {
		t.Fatal(err)
	}
	var report bytes.Buffer
	if good, err := check.Run(&report, into, false); !good {
		t.Errorf("%v\n%s", err, &report)
	}
	servertest.Start(t, "--appendonly", "yes", "--dir", into).Client(t).Must("2", "DBSIZE")
}

// TestATornEndIsNotCopied: it would hide the line with which a copy ends.
func TestATornEndIsNotCopied(t *testing.T) {
	i := servertest.Start(t, "--appendonly", "yes")
	i.Client(t).Must("OK", "SET", "key", "value")
	i.Stop(t)
	file, into := filepath.Join(i.Dir, "appendonlydir", "appendonly.aof.1.incr.aof"), t.TempDir()
	content, err := os.ReadFile(file)
	if err := errors.Join(err, os.WriteFile(file, append(content, "#LOG:F 1"...), 0o600)); err != nil {
		t.Fatal(err)
	}
	if done, err := seed.Fill(into, i.Dir, time.Time{}, ""); err != nil || !strings.Contains(done, "without its torn end") {
		t.Errorf("%q, %v", done, err)
	}
	servertest.Start(t, "--appendonly", "yes", "--aof-load-truncated", "no", "--dir", into).Client(t).Must("value", "GET", "key")
}
