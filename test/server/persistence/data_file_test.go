package persistence_test

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestTheStartRemovesOnlyLeftovers: whatever was called temp-*.rdb was deleted, the
// configured data file and copies that a person had made among it.
func TestTheStartRemovesOnlyLeftovers(t *testing.T) {
	dir := t.TempDir()
	i := servertest.Start(t, "--dir", dir, "--dbfilename", "temp-cache.rdb")
	c := i.Client(t)
	c.Must("OK", "SET", "a", "1")
	c.Must("OK", "SAVE")
	i.Stop(t)
	mine, left := filepath.Join(dir, "temp-1.rdb"), filepath.Join(dir, "temp-cache.rdb.temp-0123456789abcdef")
	for _, path := range []string{mine, left} {
		if err := os.WriteFile(path, []byte("REDIS"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	servertest.Start(t, "--dir", dir, "--dbfilename", "temp-cache.rdb").Client(t).Must("1", "GET", "a")
	if _, err := os.Stat(mine); err != nil {
		t.Errorf("somebody's file: %v", err)
	}
	if _, err := os.Stat(left); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("what a dead server was writing is still there (%v)", err)
	}
}

// TestTwoServersDoNotShareADataFile: the one that saved last replaced the other's data.
func TestTwoServersDoNotShareADataFile(t *testing.T) {
	dir := t.TempDir()
	rules := []string{"--dir", dir, "--save", "3600 1", "--appendonly", "no"}
	first := servertest.Start(t, rules...)
	err := servertest.TryStart(t, rules...)
	if err == nil || !strings.Contains(err.Error(), "dump.rdb belongs to a server that is running: process ") ||
		!strings.Contains(err.Error(), "another dir or dbfilename") {
		t.Fatalf("a second server with the same file: %v", err)
	}

	second := servertest.Start(t, append(rules, "--dbfilename", "second.rdb", "--enable-protected-configs", "yes")...)
	c := second.Client(t)
	if got := fmt.Sprint(c.Do("CONFIG", "SET", "dbfilename", "dump.rdb")); !strings.Contains(got, "belongs to a server that is running") {
		t.Errorf("taking the first one's file while both run: %s", got)
	}
	c.Must("[dbfilename second.rdb]", "CONFIG", "GET", "dbfilename")
	c.Must("OK", "CONFIG", "SET", "dbfilename", "third.rdb")
	servertest.Start(t, append(rules, "--dbfilename", "second.rdb")...) // is free again

	first.Stop(t)
	c.Must("OK", "CONFIG", "SET", "dbfilename", "dump.rdb")
}

// TestAServerThatDoesNotSaveMayShareADirectory: as with redis-server, several caches
// run in one directory with the default file name.
func TestAServerThatDoesNotSaveMayShareADirectory(t *testing.T) {
	dir := t.TempDir()
	first := servertest.Start(t, "--dir", dir, "--repl-diskless-sync-delay", "0")
	first.Client(t).Must("OK", "SET", "k", "first")
	first.Client(t).Must("OK", "SAVE")
	c := servertest.Start(t, "--dir", dir).Client(t)
	c.Must("first", "GET", "k")
	c.Must("OK", "SET", "k", "second")
	if got := fmt.Sprint(c.Do("SAVE")); !strings.Contains(got, "belongs to a server that is running") {
		t.Errorf("SAVE to the other one's file: %s", got)
	}
	// The first one's data set arrives, and its file stays its own.
	before, err := os.Stat(filepath.Join(dir, "dump.rdb"))
	if err != nil {
		t.Fatal(err)
	}
	c.Must("OK", "REPLICAOF", "127.0.0.1", fmt.Sprint(first.Port))
	servertest.Until(t, "the replica has the primary's data", func() error {
		if got := fmt.Sprint(c.Do("GET", "k")); got != "first" {
			return fmt.Errorf("k is %s", got)
		}
		return nil
	})
	after, err := os.Stat(filepath.Join(dir, "dump.rdb"))
	if err != nil || !os.SameFile(before, after) {
		t.Errorf("the primary's data file was replaced (%v)", err)
	}
	first.Stop(t)
	c.Must("OK", "SAVE")
}

// TestASnapshotReplacesOnlySnapshots: CONFIG SET dbfilename and SAVE overwrote any file
// that the server could reach.
func TestASnapshotReplacesOnlySnapshots(t *testing.T) {
	i := servertest.Start(t, "--enable-protected-configs", "yes")
	notes := filepath.Join(i.Dir, "notes.txt")
	if err := os.WriteFile(notes, []byte("important"), 0o600); err != nil {
		t.Fatal(err)
	}
	c := i.Client(t)
	c.Must("OK", "CONFIG", "SET", "dbfilename", "notes.txt")
	if got := fmt.Sprint(c.Do("SAVE")); !strings.Contains(got, "notes.txt: it is not a snapshot") {
		t.Errorf("SAVE: %s", got)
	}
	p := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	c.Must("OK", "CONFIG", "SET", "save", "3600 1")
	c.Must("OK", "REPLICAOF", "127.0.0.1", fmt.Sprint(p.Port))
	servertest.Until(t, "the log says why no copy of the primary's data is taken", func() error {
		if log := i.Log(); strings.Count(log, "notes.txt: it is not a snapshot") == 0 {
			return errors.New(log)
		}
		return nil
	})
	c.Must("OK", "CONFIG", "SET", "save", "") // otherwise it does not stop
	if got, err := os.ReadFile(notes); err != nil || string(got) != "important" {
		t.Errorf("the file holds %q (%v)", got, err)
	}
}

// TestARelativeDirectoryIsWithinTheOldOne: it was kept as it was spelled, so that
// CONFIG REWRITE wrote what means another directory at the next start.
func TestARelativeDirectoryIsWithinTheOldOne(t *testing.T) {
	i := servertest.Start(t, "--enable-protected-configs", "yes")
	if err := os.Mkdir(filepath.Join(i.Dir, "sub"), 0o700); err != nil {
		t.Fatal(err)
	}
	c := i.Client(t)
	c.Must("OK", "CONFIG", "SET", "dir", "sub")
	c.Must(fmt.Sprintf("[dir %s/sub]", i.Dir), "CONFIG", "GET", "dir")
	c.Must("OK", "SAVE")
	if _, err := os.Stat(filepath.Join(i.Dir, "sub", "dump.rdb")); err != nil {
		t.Error(err)
	}
	c.Must("ERR CONFIG SET failed (possibly related to argument 'dir') - no such file or directory", "CONFIG", "SET", "dir", "none")
	c.Must("OK", "CONFIG", "SET", "dir", "..")
	c.Must(fmt.Sprintf("[dir %s]", i.Dir), "CONFIG", "GET", "dir")
}

// TestAFailedSaveSaysWhy: writes were refused with "check the log", which had nothing.
func TestAFailedSaveSaysWhy(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	i := servertest.Start(t, "--dir", dir)
	c := i.Client(t)
	if err := os.RemoveAll(dir); err != nil { // root may write everywhere else
		t.Fatal(err)
	}
	c.Must("OK", "CONFIG", "SET", "save", "1 1")
	c.Must("OK", "SET", "k", "v")
	servertest.Until(t, "the log has the path and the reason", func() error {
		if log := i.Log(); !strings.Contains(log, "Background saving error: create snapshot file "+dir+"/dump.rdb: no such file or directory") {
			return errors.New(log)
		}
		return nil
	})
	if got := fmt.Sprint(c.Do("SET", "k", "w")); !strings.HasPrefix(got, "MISCONF") {
		t.Errorf("a write afterwards: %s", got)
	}
	if got := fmt.Sprint(c.Do("PING")); !strings.HasPrefix(got, "MISCONF") {
		t.Errorf("PING, from which Sentinel learns that a replica has to take over: %s", got)
	}
	c.Must("OK", "CONFIG", "SET", "save", "") // otherwise it does not stop
}

// TestADueSaveDoesNotWaitForReplicas: while others took one full copy after the other,
// it had its turn only by chance.
func TestADueSaveDoesNotWaitForReplicas(t *testing.T) {
	i := servertest.Start(t, "--save", "1 1", "--repl-diskless-sync-delay", "0", "--enable-debug-command", "yes")
	c := i.Client(t)
	c.Must("OK", "DEBUG", "PAUSE-CRON", "1") // whose next look would be the chance
	c.Must("OK", "SET", "k", "v")
	servertest.Until(t, "the save has its turn before a full copy", func() error {
		copier := servertest.Dial(t, i.Addr)
		defer copier.Close()
		copier.Must("OK", "REPLCONF", "capa", "eof") // takes it from the socket, which is no save
		copier.Send("SYNC")
		if _, err := bufio.NewReader(copier.Conn()).ReadString('$'); err != nil {
			return err
		}
		if n := c.Info("persistence")["rdb_saves"]; n == "0" {
			return errors.New("no save")
		}
		return nil
	})
}

// TestAWaitingReplicaSharesASave: it had to wait for a snapshot of its own.
func TestAWaitingReplicaSharesASave(t *testing.T) {
	p := servertest.Start(t, "--repl-diskless-sync-delay", "3600")
	r := servertest.Start(t, "--replicaof", "127.0.0.1 "+fmt.Sprint(p.Port)).Client(t)
	servertest.Until(t, "the replica waits", func() error {
		if !strings.Contains(p.Client(t).Text("INFO", "replication"), "state=wait_bgsave") {
			return errors.New(p.Client(t).Text("INFO", "replication"))
		}
		return nil
	})
	p.Client(t).Must("OK", "SET", "k", "v")
	p.Client(t).Must("Background saving started", "BGSAVE")
	servertest.Until(t, "the replica has the data", func() error {
		if got := fmt.Sprint(r.Do("GET", "k")); got != "v" {
			return fmt.Errorf("k is %s", got)
		}
		return nil
	})
}

// TestNothingOfASynchronizationStaysOnDisk is what rdb-del-sync-files is for: data that
// may not be stored.
func TestNothingOfASynchronizationStaysOnDisk(t *testing.T) {
	p := servertest.Start(t, "--rdb-del-sync-files", "yes", "--repl-diskless-sync", "no")
	p.Client(t).Must("OK", "SET", "k", "v")
	i := servertest.Start(t, "--rdb-del-sync-files", "yes", "--replicaof", "127.0.0.1 "+fmt.Sprint(p.Port))
	servertest.Until(t, "the data is there, and no file", func() error {
		if got := fmt.Sprint(i.Client(t).Do("GET", "k")); got != "v" {
			return fmt.Errorf("k is %s", got)
		}
		return errors.Join(rig.CountFiles(p.Dir, "dump.rdb*[^k]", 0), rig.CountFiles(i.Dir, "dump.rdb*[^k]", 0)) // the lock is there
	})
}

// TestDirDoesNotLeaveTheLogBehind: the log stayed in the old directory, and a start in the new one found no data.
func TestDirDoesNotLeaveTheLogBehind(t *testing.T) {
	i, next := servertest.Start(t, "--appendonly", "yes", "--save", "", "--enable-protected-configs", "yes"), t.TempDir()
	c := i.Client(t)
	c.Must("OK", "SET", "k", "v")
	if got := fmt.Sprint(c.Do("CONFIG", "SET", "dir", next)); strings.Contains(got, "set appendonly to no") {
		c.Must("OK", "CONFIG", "SET", "appendonly", "no")
		c.Must("OK", "CONFIG", "SET", "dir", next, "appendonly", "yes")
	}
	i.Stop(t)
	servertest.Start(t, "--dir", next, "--appendonly", "yes").Client(t).Must("v", "GET", "k")
}

// TestFlushallAsksForNoSaveToAnothersFile: that save failed, and the server refused writes from then on.
func TestFlushallAsksForNoSaveToAnothersFile(t *testing.T) {
	first := servertest.Start(t)
	second := servertest.Start(t, "--dir", first.Dir, "--repl-diskless-sync-delay", "0")
	c := second.Client(t)
	c.Must("OK", "CONFIG", "SET", "save", "3600 1")
	c.Must("OK", "FLUSHALL")
	replica := servertest.Start(t, "--replicaof", fmt.Sprint("127.0.0.1 ", second.Port))
	replica.Client(t).AwaitInfo("replication", "master_link_status", "up") // a save that is due goes first
	c.Must("OK", "SET", "k", "v")
	if reply, refused := c.Do("SHUTDOWN").(error); !refused {
		t.Fatalf("a server that cannot save answers SHUTDOWN with %v", reply)
	}
	c.Must("OK", "CONFIG", "SET", "save", "") // otherwise it does not stop
}

// TestAServerReturnsToTheFileOfItsOwnSave: it took the lock of that save for another server's.
func TestAServerReturnsToTheFileOfItsOwnSave(t *testing.T) {
	dir := t.TempDir()
	i := servertest.Start(t, "--dir", dir, "--save", "", "--enable-protected-configs", "yes", "--enable-debug-command", "yes")
	c := i.Client(t)
	c.Must("OK", "DEBUG", "POPULATE", "200000")
	c.Must("Background saving started", "BGSAVE")
	c.Must("OK", "CONFIG", "SET", "dbfilename", "other.rdb")
	c.Must("OK", "CONFIG", "SET", "dbfilename", "dump.rdb")
	c.AwaitInfo("persistence", "rdb_bgsave_in_progress", "0")
	i.Stop(t)
	servertest.Start(t, "--dir", dir, "--save", "").Client(t).Must("200000", "DBSIZE")
}
