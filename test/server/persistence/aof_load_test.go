package persistence_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestALogBeginsWithWhatWasLoadedOfASnapshot: the commands of a log must meet the same data at the next start.
func TestALogBeginsWithWhatWasLoadedOfASnapshot(t *testing.T) {
	snapshotOf := func(entries string) string {
		p := []byte("REDIS0009\xfe\x00" + entries)
		return string(rdb.AppendEOF(p, rdb.Checksum(0, p)))
	}
	const seven, expired = "\x00\x01k\x017", "\xfc\x01\x01\x01\x01\x00\x00\x00\x00"
	for name, tt := range map[string]struct{ file, later, want string }{
		"a key has expired":         {file: snapshotOf(expired + seven), want: "1"},
		"padding follows":           {file: snapshotOf(seven) + "\x00\x00\x00", want: "8"},
		"cp overwrites it in place": {file: snapshotOf(seven), later: snapshotOf(""), want: "8"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write := func(content string) {
				if err := os.WriteFile(filepath.Join(dir, "dump.rdb"), []byte(content), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			write(tt.file)
			options := []string{"--dir", dir, "--appendonly", "yes", "--save", ""}
			i := servertest.Start(t, options...)
			i.Client(t).Must(tt.want, "INCR", "k")
			i.Stop(t)
			if tt.later != "" {
				write(tt.later)
			}
			servertest.Start(t, options...).Client(t).Must(tt.want, "GET", "k")
		})
	}
}

// TestALoadShowsItsProgress loads again and again, until another client has asked in the middle of it.
func TestALoadShowsItsProgress(t *testing.T) {
	for _, how := range []string{"RELOAD", "LOADAOF"} {
		t.Run(how, func(t *testing.T) {
			i := servertest.Start(t, "--appendonly", "yes", "--enable-debug-command", "yes")
			loader, watcher := i.Client(t), i.Client(t)
			const keys = 50_000
			for n := range keys {
				loader.Send("SET", strconv.Itoa(n), "value")
			}
			for range keys {
				loader.Receive()
			}
			servertest.Until(t, "INFO shows a load that is partly done", func() error {
				loader.Send("DEBUG", how)
				loaded := make(chan error, 1)
				go func() {
					_, err := loader.Read()
					loaded <- err
				}()
				seen := false
				for len(loaded) == 0 {
					info := watcher.Info("persistence")
					percent, _ := strconv.ParseFloat(info["loading_loaded_perc"], 64) // 0 while it is absent
					seen = seen || info["loading"] == "1" && percent > 0 && percent < 100
				}
				if err := <-loaded; err != nil || !seen {
					return fmt.Errorf("the load has ended unseen: %v", err)
				}
				return nil
			})
		})
	}
}

// TestAnOldSingleFileDoesNotKeepANewerLogFromLoading: after CONFIG SET appendonly yes, the next start failed.
func TestAnOldSingleFileDoesNotKeepANewerLogFromLoading(t *testing.T) {
	dir := t.TempDir()
	old := filepath.Join(dir, "appendonly.aof")
	if err := errors.Join(os.WriteFile(old, servertest.Request("SET", "k", "old"), 0o600),
		os.WriteFile(filepath.Join(dir, "dump.rdb"), rig.SnapshotWith("k=saved"), 0o600)); err != nil {
		t.Fatal(err)
	}
	i := servertest.Start(t, "--dir", dir)
	c := i.Client(t)
	c.Must("OK", "CONFIG", "SET", "appendonly", "yes")
	c.AwaitInfo("persistence", "aof_rewrites", "1")
	c.Must("OK", "SET", "k", "new")
	i.Stop(t)

	logged := []string{"--dir", dir, "--appendonly", "yes"}
	i = servertest.Start(t, logged...)
	i.Client(t).Must("new", "GET", "k")
	i.Stop(t)
	if !strings.Contains(i.Log(), old+" is not loaded") {
		t.Errorf("nothing tells of the file:\n%s", i.Log())
	}

	if err := os.Chtimes(old, time.Time{}, time.Now().Add(time.Hour)); err != nil { // Redis 6 has run since
		t.Fatal(err)
	}
	said, err := servertest.Command(t, servertest.FreePort(t), logged...).CombinedOutput()
	if err == nil || !strings.Contains(string(said), "move away the one that is not to be loaded") {
		t.Errorf("the start ends with %v, and says:\n%s", err, said)
	}
}

// TestALogThatCannotBeTurnedOnShowsInINFO: it turned itself off, and every status was ok.
func TestALogThatCannotBeTurnedOnShowsInINFO(t *testing.T) {
	i := servertest.Start(t)
	writeLog(t, i.Dir, map[string]string{"appendonly.aof.1.incr.aof": string(servertest.Request("SET", "k", "v"))})
	c := i.Client(t)
	turnOn := func(want string) {
		t.Helper()
		c.Must("OK", "CONFIG", "SET", "appendonly", "yes")
		c.AwaitInfo("persistence", "aof_last_bgrewrite_status", want)
	}
	turnOn("err")
	if err := os.Remove(filepath.Join(i.Dir, "appendonlydir", "appendonly.aof.1.incr.aof")); err != nil {
		t.Fatal(err)
	}
	turnOn("ok")
}
