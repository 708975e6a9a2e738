package persistence_test

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"math"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

func equalDigests(t *testing.T, a, b *servertest.Client) {
	t.Helper()
	if x, y := a.Text("DEBUG", "DIGEST"), b.Text("DEBUG", "DIGEST"); x != y {
		t.Errorf("the data differs: %s and %s", x, y)
	}
}

// TestAKilledPrimaryComesBackWithEverythingItHasAnswered: kill -9 went back to the last
// snapshot, and its replicas took a full copy.
func TestAKilledPrimaryComesBackWithEverythingItHasAnswered(t *testing.T) {
	for _, fsync := range []string{"always", "everysec", "no"} {
		t.Run(fsync, func(t *testing.T) {
			t.Parallel()
			options := []string{"--dir", t.TempDir(), "--appendonly", "yes", "--appendfsync", fsync, "--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0"}
			primary := servertest.StartProcess(t, options...)
			replica := servertest.Start(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(primary.Port), "--enable-debug-command", "yes")
			follower := replica.Client(t)
			c := primary.Client(t)
			for round := range 3 {
				for i := range 300 {
					c.Do("SET", fmt.Sprintf("k:%d:%d", round, i), fmt.Sprint(i))
					c.Do("RPUSH", "list", fmt.Sprint(i))
					c.Do("INCR", "count")
				}
				c.Do("SELECT", "3")
				c.Do("SET", fmt.Sprint("third:", round), "x", "PX", "100000000")
				c.Do("SELECT", "0")
				servertest.Until(t, "the replica has everything", func() error {
					if got := follower.Text("GET", "count"); got != fmt.Sprint(300*(round+1)) {
						return errors.New(got)
					}
					return nil
				})
				primary.Kill()
				primary = servertest.StartProcess(t, options...)
				c = primary.Client(t)
				follower.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(primary.Port))
				c.Must(fmt.Sprint(300*(round+1)), "GET", "count")
				c.Must(fmt.Sprint(300*(round+1)), "LLEN", "list")
				follower.AwaitInfo("replication", "master_link_status", "up")
				equalDigests(t, c, follower)
				if full := c.Info("stats")["sync_full"]; full != "0" {
					t.Errorf("after %d restarts the replica took %s full copies", round+1, full)
				}
			}
		})
	}
}

// fill writes all that a stream can hold: several databases, transactions, scripts, large values.
func fill(c *servertest.Client, from string) {
	for i := range 50 {
		c.Do("SET", from+strconv.Itoa(i), strings.Repeat("x\r\n#LOG:F ", i*10))
	}
	c.Do("SELECT", "5")
	c.Do("MULTI")
	c.Do("HSET", from+"hash", "a", "1", "b", "2")
	c.Do("ZADD", from+"zset", "1", "m", "2", "n")
	c.Do("EXEC")
	c.Do("EVAL", "redis.call('sadd',KEYS[1],1,2,3) redis.call('select',7) return redis.call('xadd',KEYS[2],'*','f','v')", "2", from+"set", from+"stream")
	c.Do("SET", from+"short", "v", "PX", "1")
	for c.Do("EXISTS", from+"short") != int64(0) { // a read removes it when its time is over
		time.Sleep(time.Millisecond)
	}
	c.Do("PUBLISH", "channel", "message")
	c.Do("SELECT", "0")
	c.Do("FUNCTION", "LOAD", "REPLACE", "#!lua name="+from+"\nredis.register_function('"+from+"f', function() return 1 end)")
}

// TestTheLogIsAnAppendOnlyFile: a real server starts from the directory of a Lockstep server
// that was killed, and a Lockstep server from that one's.
func TestTheLogIsAnAppendOnlyFile(t *testing.T) {
	dir := t.TempDir()
	options := []string{"--dir", dir, "--appendonly", "yes", "--enable-debug-command", "yes"}
	ours := servertest.StartProcess(t, options...)
	c := ours.Client(t)
	fill(c, "a")
	c.Must("Background append only file rewriting started", "BGREWRITEAOF")
	fill(c, "b")
	c.AwaitInfo("persistence", "aof_rewrites", "1")
	fill(c, "c")
	want := c.Text("DEBUG", "DIGEST")
	c.Do("WAITAOF", "1", "0", "0") // the real server knows nothing of shared memory
	ours.Kill()

	real := servertest.StartRedis(t, options...)
	r := real.Client(t)
	if got := r.Text("DEBUG", "DIGEST"); got != want {
		t.Fatalf("the real server has other data: %s, want %s\n%s", got, want, real.Log())
	}
	fill(r, "d")
	want = r.Text("DEBUG", "DIGEST")
	real.Stop(t)

	for range 2 { // also when its files and ours are mixed
		ours = servertest.StartProcess(t, options...)
		c = ours.Client(t)
		if got := c.Text("DEBUG", "DIGEST"); got != want {
			t.Fatalf("back here the data is another: %s, want %s\n%s", got, want, ours.Log())
		}
		fill(c, "e")
		want = c.Text("DEBUG", "DIGEST")
		ours.Kill()
	}
}

// TestKillsUnderLoad: whatever was answered is there after kill -9, the data is what a replica
// has, and the replica goes on without a full copy, also when writes were on their way.
func TestKillsUnderLoad(t *testing.T) {
	options := []string{"--dir", t.TempDir(), "--appendonly", "yes", "--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0",
		"--auto-aof-rewrite-min-size", "100kb"}
	primary := servertest.StartProcess(t, options...)
	replica := servertest.Start(t, "--replicaof", "127.0.0.1 "+strconv.Itoa(primary.Port), "--enable-debug-command", "yes")
	follower := replica.Client(t)
	awaitLink := func() {
		t.Helper()
		follower.AwaitInfo("replication", "master_link_status", "up")
	}
	awaitLink()
	answered := make([]atomic.Int64, 8) // by client
	for round := range 6 {
		var clients sync.WaitGroup
		for i := range answered {
			conn, err := net.Dial("tcp", primary.Addr)
			if err != nil {
				t.Fatal(err)
			}
			clients.Go(func() {
				defer conn.Close()
				in := bufio.NewReader(conn)
				for {
					n := answered[i].Load() + 1
					value := strconv.FormatInt(n, 10)
					// More than one at a time, and the last word counts.
					request := slices.Concat(servertest.Request("APPEND", "log", "x"), servertest.Request("SET", "client:"+strconv.Itoa(i), value))
					if _, err := conn.Write(request); err != nil {
						return
					}
					for range 2 {
						if line, err := in.ReadString('\n'); err != nil || line[0] == '-' {
							return
						}
					}
					answered[i].Store(n)
				}
			})
		}
		before := answered[0].Load()
		servertest.Until(t, "there is load", func() error {
			if answered[0].Load() < before+200 {
				return errors.New("not yet")
			}
			return nil
		})
		primary.Kill()
		clients.Wait()
		primary = servertest.StartProcess(t, options...)
		c := primary.Client(t)
		for i := range answered {
			have, _ := strconv.ParseInt(c.Text("GET", "client:"+strconv.Itoa(i)), 10, 64)
			if want := answered[i].Load(); have < want || have > want+1 {
				t.Errorf("round %d: client %d was told of write %d, and %d is there", round, i, want, have)
			}
			answered[i].Store(have)
		}
		follower.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(primary.Port))
		awaitLink()
		c.Must("1", "WAIT", "1", "0")
		equalDigests(t, c, follower)
		if full := c.Info("stats")["sync_full"]; full != "0" {
			t.Errorf("round %d: the replica took %s full copies\n%s", round, full, primary.Log())
		}
	}
}

// TestALogIsNotPassedOver: a start with appendonly no found no snapshot, and began without data and
// without a word.
func TestALogIsNotPassedOver(t *testing.T) {
	dir := t.TempDir()
	first := servertest.StartProcess(t, "--dir", dir, "--appendonly", "yes")
	c := first.Client(t)
	for i := range 50 {
		c.Must("OK", "SET", strconv.Itoa(i), "v")
	}
	first.Kill()
	if err := servertest.TryStart(t, "--dir", dir); err == nil || !strings.Contains(err.Error(), "appendonlydir") {
		t.Errorf("it starts without the log: %v", err)
	}
	again := servertest.Start(t, "--dir", dir, "--appendonly", "yes")
	c = again.Client(t)
	c.Must("50", "DBSIZE")
	c.Must("OK", "SAVE")
	again.Stop(t)
	if log := servertest.Start(t, "--dir", dir).Log(); !strings.Contains(log, "is not loaded, since appendonly is no") {
		t.Errorf("nothing tells of the log that is not loaded:\n%s", log)
	}
}

func TestASnapshotBehindASymbolicLinkBecomesTheBaseOfTheLog(t *testing.T) {
	dir := t.TempDir()
	first := servertest.Start(t, "--dir", dir, "--dbfilename", "monday.rdb")
	first.Client(t).Must("OK", "SET", "k", "v")
	first.Client(t).Must("OK", "SAVE")
	first.Stop(t)
	if err := os.Symlink("monday.rdb", filepath.Join(dir, "dump.rdb")); err != nil {
		t.Fatal(err)
	}
	for range 2 { // from the snapshot, and from the log
		i := servertest.Start(t, "--dir", dir, "--appendonly", "yes")
		i.Client(t).Must("v", "GET", "k")
		i.Stop(t)
	}
}

// TestALogOfAFewBytesIsNotPassedOver: only larger ones were noticed.
func TestALogOfAFewBytesIsNotPassedOver(t *testing.T) {
	for _, tc := range []struct{ name, file, content string }{
		{"something that is no command", "a.incr.aof", "x\n"},
		{"one command of Redis", "a.incr.aof", "*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n"},
		{"a snapshot with one key", "a.base.rdb", string(rig.SnapshotWith("k=v"))},
	} {
		t.Run(tc.name, func(t *testing.T) {
			dir := t.TempDir()
			kind := strings.Split(tc.file, ".")[1][:1]
			writeLog(t, dir, map[string]string{"appendonly.aof.manifest": "file " + tc.file + " seq 1 type " + kind + "\n", tc.file: tc.content})
			if err := servertest.TryStart(t, "--dir", dir); err == nil || !strings.Contains(err.Error(), "the data is in the append-only file "+dir) {
				t.Errorf("it starts without the log: %v", err)
			}
		})
	}
	dir := t.TempDir()
	servertest.Start(t, "--dir", dir, "--appendonly", "yes").Stop(t)
	servertest.Start(t, "--dir", dir) // nothing was ever written to that log
}

// TestCommandsBehindASnapshotAreNotPassedOver: the append-only file of Redis 4 to 6 begins like a
// snapshot, and under its name only the beginning was loaded.
func TestCommandsBehindASnapshotAreNotPassedOver(t *testing.T) {
	dir := t.TempDir()
	dump, log := filepath.Join(dir, "dump.rdb"), filepath.Join(dir, "appendonly.aof")
	content := append(rig.SnapshotWith("k=old"), "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$3\r\nnew\r\n"...)
	if err := os.WriteFile(dump, content, 0o600); err != nil {
		t.Fatal(err)
	}
	said, err := servertest.Command(t, servertest.FreePort(t), "--dir", dir).CombinedOutput()
	if err == nil || !strings.Contains(string(said), "rename it to "+log+" and start with appendonly yes") {
		t.Errorf("the start ends with %v, and says:\n%s", err, said)
	}
	if err := os.Rename(dump, log); err != nil {
		t.Fatal(err)
	}
	servertest.Start(t, "--dir", dir, "--appendonly", "yes").Client(t).Must("new", "GET", "k")
}

// writeLog puts files into the directory of a log.
func writeLog(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Join(dir, "appendonlydir"), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, "appendonlydir", name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// TestABackupWithoutItsManifestIsNotOverwritten: the server began an empty log under the names of
// the restored files.
func TestABackupWithoutItsManifestIsNotOverwritten(t *testing.T) {
	dir := t.TempDir()
	logged := []string{"--dir", dir, "--appendonly", "yes"}
	first := servertest.Start(t, logged...)
	first.Client(t).Must("OK", "SET", "k", "v")
	first.Stop(t)
	path := func(name string) string { return filepath.Join(dir, "appendonlydir", name) }
	manifest, data := path("appendonly.aof.manifest"), path("appendonly.aof.1.incr.aof")
	listed, err := os.ReadFile(manifest)
	if err != nil {
		t.Fatal(err)
	}
	refuses := func(file string) {
		t.Helper()
		before, _ := os.ReadFile(file)
		said, err := servertest.Command(t, servertest.FreePort(t), logged...).CombinedOutput()
		if err == nil || !strings.Contains(string(said), file+" holds data, and no manifest lists it") {
			t.Errorf("the start ends with %v, and says:\n%s", err, said)
		}
		if after, err := os.ReadFile(file); err != nil || !bytes.Equal(after, before) {
			t.Errorf("%s was changed (%v)", file, err)
		}
	}

	if err := os.Remove(manifest); err != nil {
		t.Fatal(err)
	}
	refuses(data)

	// An older manifest: the next file of the log has a name that is taken.
	writeLog(t, dir, map[string]string{"appendonly.aof.manifest": string(listed), "appendonly.aof.2.incr.aof": "*1\r\n$8\r\nFLUSHALL\r\n"})
	refuses(path("appendonly.aof.2.incr.aof"))

	// Numbers have gaps, because a start removes a file without writes.
	if err := os.Rename(path("appendonly.aof.2.incr.aof"), path("appendonly.aof.3.incr.aof")); err != nil {
		t.Fatal(err)
	}
	refuses(path("appendonly.aof.3.incr.aof"))

	if err := os.Remove(path("appendonly.aof.3.incr.aof")); err != nil {
		t.Fatal(err)
	}
	servertest.Start(t, logged...).Client(t).Must("v", "GET", "k")
}

func TestWhoWaitsForTheLogIsToldThatItIsTurnedOff(t *testing.T) {
	i := servertest.Start(t, "--appendonly", "yes", "--appendfsync", "no")
	waiting, c := i.Client(t), i.Client(t)
	waiting.Must("OK", "SET", "k", "v")
	waiting.Send("WAITAOF", "1", "0", "0")
	c.AwaitBlocked(1)
	c.Must("OK", "CONFIG", "SET", "appendonly", "no")
	if got := fmt.Sprint(waiting.Receive()); got != "ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled." {
		t.Errorf("the client was told %s", got)
	}
}

// TestTheLogIsTurnedOnWhileRunning: what was there before is in it, and what comes then.
func TestTheLogIsTurnedOnWhileRunning(t *testing.T) {
	dir := t.TempDir()
	first := servertest.StartProcess(t, "--dir", dir)
	c := first.Client(t)
	c.Must("OK", "SET", "before", "1")
	c.Must("OK", "CONFIG", "SET", "appendonly", "yes", "appendfsync", "always")
	c.Must("OK", "SET", "after", "2")
	if got := fmt.Sprint(c.Do("WAITAOF", "1", "0", "0")); got != "[1 0]" {
		t.Errorf("WAITAOF: %s", got)
	}
	first.Kill()
	c = servertest.Start(t, "--dir", dir, "--appendonly", "yes").Client(t)
	c.Must("1", "GET", "before")
	c.Must("2", "GET", "after")
}

// TestTheLogKeepsTimesOfFieldsThatAReplicaDoesNotKnow: with a replica of Redis 7 they are in
// the stream within an EVAL, which a start has to apply like any other command.
func TestTheLogKeepsTimesOfFieldsThatAReplicaDoesNotKnow(t *testing.T) {
	options := []string{"--dir", t.TempDir(), "--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", "0"}
	primary := servertest.StartProcess(t, options...)
	c := primary.Client(t)
	real := servertest.StartRedis(t, "--dir", t.TempDir(), "--replicaof", "127.0.0.1 "+strconv.Itoa(primary.Port)).Client(t)
	real.AwaitInfo("replication", "master_link_status", "up")
	const at = "4102444800001"
	c.Do("HSET", "hash", "a", "1", "b", "2")
	c.Do("HPEXPIREAT", "hash", at, "FIELDS", "1", "a")
	primary.Kill()
	c = servertest.StartProcess(t, options...).Client(t)
	if got := fmt.Sprint(c.Do("HPEXPIRETIME", "hash", "FIELDS", "2", "a", "b")); got != "["+at+" -1]" {
		t.Errorf("after the restart the fields expire at %s", got)
	}
}

// TestABurstDoesNotOutrunTheDiskOfAReplicaWithLittleRoom: what may wait for a slow replica bounds
// what may wait for the disk, and a small limit left room for one large value.
func TestABurstDoesNotOutrunTheDiskOfAReplicaWithLittleRoom(t *testing.T) {
	primary, disk := servertest.Start(t, "--repl-diskless-sync-delay", "0"), &servertest.Disk{}
	replica := servertest.StartOn(t, disk, "--appendonly", "yes", "--client-output-buffer-limit", "replica 1mb 0 0",
		"--replicaof", "127.0.0.1 "+strconv.Itoa(primary.Port))
	writer, reader := primary.Client(t), replica.Client(t)
	writes := func(key, value string) {
		t.Helper()
		writer.Must("OK", "SET", key, value)
		servertest.Until(t, "the replica has "+key, func() error {
			if reader.Do("GET", key) != any(value) {
				return fmt.Errorf("it has not")
			}
			return nil
		})
	}
	writes("first", "1")
	servertest.Until(t, "the log is complete", func() error {
		if p := reader.Info("persistence"); p["aof_rewrite_in_progress"] != "0" || p["aof_rewrite_scheduled"] != "0" {
			return fmt.Errorf("%v", p)
		}
		return nil
	})
	release := disk.Hang("write")
	defer release()
	for i := range 20 {
		writes(fmt.Sprint("burst:", i), strings.Repeat("v", 100<<10))
	}
	if strings.Contains(replica.Log(), "too far behind") {
		t.Errorf("the disk had no time to take 2 MB:\n%s", replica.Log())
	}
}

// TestAServerStartsOnAFullDisk: who restarted a server because it refused writes had no server any more,
// and no reads either.
func TestAServerStartsOnAFullDisk(t *testing.T) {
	options := []string{"--dir", t.TempDir(), "--appendonly", "yes", "--save", ""}
	before := servertest.Start(t, options...)
	before.Client(t).Must("OK", "SET", "k", "v")
	before.Stop(t)

	disk := &servertest.Disk{}
	disk.Fail(syscall.ENOSPC, "write")
	i := servertest.StartOn(t, disk, options...)
	c := i.Client(t)
	c.Must("v", "GET", "k")
	if reply := fmt.Sprint(c.Do("SET", "k", "lost")); !strings.HasPrefix(reply, "MISCONF") || !strings.Contains(reply, "no space left on device") {
		t.Errorf("a write that cannot be kept: %s", reply)
	}
	disk.Mend()
	servertest.Until(t, "there is room, and writes go on", func() error {
		if reply := fmt.Sprint(c.Do("SET", "k", "new")); reply != "OK" {
			return errors.New(reply)
		}
		return nil
	})
	i.Stop(t)
	servertest.Start(t, options...).Client(t).Must("new", "GET", "k")
}

// TestARewriteThatCannotBeginLeavesNoSnapshot: it stayed under a name that no manifest listed. On a full disk
// each attempt left another one, and without a manifest the log could not be turned on any more.
func TestARewriteThatCannotBeginLeavesNoSnapshot(t *testing.T) {
	for _, appendonly := range []string{"yes", "no"} {
		t.Run("appendonly "+appendonly, func(t *testing.T) {
			disk := &servertest.Disk{}
			i := servertest.StartOn(t, disk, "--appendonly", appendonly, "--save", "")
			c := i.Client(t)
			c.Must("OK", "SET", "k", "v")
			disk.Fail(syscall.ENOSPC, "create")
			c.Must("Background append only file rewriting started", "BGREWRITEAOF")
			c.AwaitInfo("persistence", "aof_last_bgrewrite_status", "err")
			if left, err := filepath.Glob(filepath.Join(i.Dir, "appendonlydir", "*.base.rdb")); len(left) > 0 || err != nil {
				t.Errorf("there are still %q, %v", left, err)
			}
			disk.Mend()
			c.Must("OK", "CONFIG", "SET", "appendonly", "yes")
			servertest.Until(t, "there is a log", func() error {
				if c.Info("persistence")["aof_pending_rewrite"] == "" {
					return errors.New(i.Log())
				}
				return nil
			})
		})
	}
}

// TestTheLogFollowsALimitThatIsRaised: clients waited for a slow disk up to the new limit, but the log gave up at
// the old one, and with it what had been answered.
func TestTheLogFollowsALimitThatIsRaised(t *testing.T) {
	disk := &servertest.Disk{}
	i := servertest.StartOn(t, disk, "--appendonly", "yes", "--client-output-buffer-limit", "replica 1mb 0 0")
	c := i.Client(t)
	servertest.Until(t, "the server looks at its volume, which it does again after 10 seconds", func() error {
		if c.Info("server")["uptime_in_seconds"] == "0" {
			return errors.New("it has just started")
		}
		return nil
	})
	c.Must("OK", "CONFIG", "SET", "client-output-buffer-limit", "replica 1gb 0 0")
	defer disk.Hang("write")()
	for n := range 20 {
		c.Must("OK", "SET", strconv.Itoa(n), strings.Repeat("v", 1<<20))
	}
	if got := c.Info("persistence")["aof_pending_rewrite"]; got != "0" {
		t.Errorf("the log has lost its end: aof_pending_rewrite is %q", got)
	}
}

// TestTheLogOnDiskReachesAsFarAsABacklogThatHasGrown: replicas continue from it when the primary was killed.
func TestTheLogOnDiskReachesAsFarAsABacklogThatHasGrown(t *testing.T) {
	i := servertest.Start(t, "--appendonly", "yes", "--repl-backlog-size", "16kb")
	c := i.Client(t)
	c.Must("OK", "CONFIG", "SET", "repl-backlog-size", "10mb")
	for range 2 {
		c.Must("OK", "SET", "k", strings.Repeat("v", 100<<10))
		c.Must("Background append only file rewriting started", "BGREWRITEAOF")
		awaitRewrite(t, c)
	}
	if _, err := os.Stat(filepath.Join(i.Dir, "appendonlydir", "appendonly.aof.1.incr.aof")); err != nil {
		t.Error(err)
	}
}

// TestAReadOfAnExpiredKeyDoesNotWaitForTheDisk: it removes the key, and its reply waited like that of a write.
func TestAReadOfAnExpiredKeyDoesNotWaitForTheDisk(t *testing.T) {
	for _, fault := range []string{"hangs", "is full"} {
		t.Run("the disk "+fault, func(t *testing.T) {
			disk := &servertest.Disk{}
			i := servertest.StartOn(t, disk, "--appendonly", "yes", "--appendfsync", "always", "--enable-debug-command", "yes")
			c, writer := i.Client(t), i.Client(t)
			c.Must("OK", "DEBUG", "SET-ACTIVE-EXPIRE", "0")
			c.Must("OK", "SET", "earlier", "v", "PX", "100")
			c.Must("OK", "SET", "k", "v", "PX", "100")
			if fault == "hangs" {
				defer disk.Hang("write")()
			} else {
				defer disk.Mend()
				disk.Fail(syscall.ENOSPC, "write")
				writer.Send("SET", "w", "v") // and is not answered
				c.AwaitInfo("persistence", "aof_last_write_status", "err")
			}
			servertest.Until(t, "the key has expired", func() error {
				if v := c.Do("GET", "k"); v != nil {
					return fmt.Errorf("it is %v", v)
				}
				return nil
			})
			if got := fmt.Sprint(c.Do("MGET", "k", "earlier")); got != "[<nil> <nil>]" {
				t.Errorf("MGET: %s", got)
			}
		})
	}
}

// TestARewriteWithoutALogHoldsUpNoWrites: with appendonly no, BGREWRITEAOF has files written once. When the disk
// took nothing, writes waited for it, and were then refused.
func TestARewriteWithoutALogHoldsUpNoWrites(t *testing.T) {
	disk := &servertest.Disk{}
	i := servertest.StartOn(t, disk, "--save", "", "--client-output-buffer-limit", "replica 1mb 0 0")
	c := i.Client(t)
	defer disk.Hang("write")()
	c.Must("Background append only file rewriting started", "BGREWRITEAOF")
	for n := range 10 {
		c.Must("OK", "SET", strconv.Itoa(n), strings.Repeat("v", 1<<20))
	}
}

// TestClientsDoNotWaitWhileTheLogChangesItsFiles: a disk may take seconds to remove a large snapshot. Once the
// shared memory was full, every write waited for that.
func TestClientsDoNotWaitWhileTheLogChangesItsFiles(t *testing.T) {
	for _, operation := range []string{"create", "syncdir", "remove", "allocate"} {
		t.Run(operation, func(t *testing.T) {
			disk := &servertest.Disk{}
			i := servertest.StartOn(t, disk, "--appendonly", "yes")
			c := i.Client(t)
			c.Must("OK", "SET", "k", "v")
			c.Must("Background append only file rewriting started", "BGREWRITEAOF")
			awaitRewrite(t, c)
			defer disk.Hang(operation)()
			c.Must("Background append only file rewriting started", "BGREWRITEAOF")
			for n := range 5 {
				c.Must("OK", "SET", strconv.Itoa(n), strings.Repeat("v", 500<<10))
			}
		})
	}
}

// TestTheFirstBaseWaitsForItsManifest: after a kill between the two, the server refused to start with a
// snapshot that no manifest listed.
func TestTheFirstBaseWaitsForItsManifest(t *testing.T) {
	disk := &servertest.Disk{}
	i := servertest.StartOn(t, disk, "--save", "")
	c := i.Client(t)
	c.Must("OK", "SET", "k", "v")
	release := disk.Hang("create")
	defer release()
	c.Must("OK", "CONFIG", "SET", "appendonly", "yes")
	files := filepath.Join(i.Dir, "appendonlydir", "*")
	servertest.Until(t, "the snapshot is written", func() error {
		names, _ := filepath.Glob(files)
		for _, name := range names {
			if data, _ := os.ReadFile(name); rdb.HasMagic(data) {
				return nil
			}
		}
		return fmt.Errorf("there are %q", names)
	})
	servertest.Start(t).Client(t).Must("OK", "SAVE") // a file that began later is complete
	if named, _ := filepath.Glob(files + ".base.rdb"); len(named) > 0 {
		t.Errorf("%q is there before its manifest", named)
	}
	release()
	c.AwaitInfo("persistence", "aof_rewrites", "1")
}

// TestALogWithoutKeysMayBePassedOver: its empty base counted as data, so the server did not start with appendonly no.
func TestALogWithoutKeysMayBePassedOver(t *testing.T) {
	dir := t.TempDir()
	before := servertest.Start(t, "--dir", dir, "--save", "")
	before.Client(t).Do("BGREWRITEAOF")
	before.Client(t).AwaitInfo("persistence", "aof_rewrites", "1")
	before.Stop(t)
	if err := servertest.TryStart(t, "--dir", dir, "--save", ""); err != nil {
		t.Error(err)
	}
}

// TestCountersThatWrapAroundLeaveALogThatLoads: the effect had a negative ENTRIESREAD, which no server accepts.
func TestCountersThatWrapAroundLeaveALogThatLoads(t *testing.T) {
	options := []string{"--dir", t.TempDir(), "--appendonly", "yes", "--save", ""}
	i := servertest.Start(t, options...)
	c := i.Client(t)
	c.Must("1-1", "XADD", "s", "1-1", "f", "v")
	c.Must("2-1", "XADD", "s", "2-1", "f", "v")
	c.Must("OK", "XGROUP", "CREATE", "s", "g", "1-1", "ENTRIESREAD", strconv.Itoa(math.MaxInt64))
	c.Do("XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">")
	want := fmt.Sprint(c.Do("XINFO", "GROUPS", "s"))
	i.Stop(t)
	servertest.Start(t, options...).Client(t).Must(want, "XINFO", "GROUPS", "s")
}

// TestARewriteBehindAFailingWriteHoldsUpNoExit: its snapshot waits for the log, which tries the write again and again.
func TestARewriteBehindAFailingWriteHoldsUpNoExit(t *testing.T) {
	disk := &servertest.Disk{}
	i := servertest.StartOn(t, disk, "--appendonly", "yes", "--save", "")
	c := i.Client(t)
	disk.Fail(syscall.EIO, "write")
	defer disk.Mend()
	i.Client(t).Send("SET", "k", "v")
	c.AwaitInfo("persistence", "aof_last_write_status", "err")
	c.Must("Background append only file rewriting started", "BGREWRITEAOF")
	servertest.Start(t).Client(t).Must("OK", "SAVE") // a file that began later is complete
	c.Send("SHUTDOWN", "NOSAVE", "FORCE")
	select {
	case <-i.Ended():
	case <-time.After(servertest.Deadline):
		t.Errorf("the server has not ended:\n%s", i.Log())
	}
}
