package managed

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// smallVolume is a directory with room for 8 MiB.
func smallVolume(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=8m"); err != nil {
		t.Skipf("a small volume needs root: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	return dir
}

// TestABacklogGivesWayToACopy: each attempt failed for want of the room that the backlog took.
func TestABacklogGivesWayToACopy(t *testing.T) {
	options := []string{"--rdbcompression", "no", "--repl-diskless-sync-delay", "0"}
	c := servertest.Start(t, append(options, "--dir", smallVolume(t), "--appendonly", "yes", "--lockstep-disk-backlog-size", "1gb")...).Client(t)
	c.Must("OK", "SET", "key", strings.Repeat("v", 5<<20))
	c.Must("1", "DEL", "key")
	c.Do("BGREWRITEAOF")
	c.AwaitInfo("persistence", "aof_rewrites", "1")
	primary := servertest.Start(t, options...)
	primary.Client(t).Must("OK", "SET", "other", strings.Repeat("v", 4<<20))
	c.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(primary.Port))
	c.AwaitInfo("replication", "master_link_status", "up")
}

// TestABacklogLargerThanItsVolumeStopsNoWrite: the files that were kept for replicas filled the volume.
func TestABacklogLargerThanItsVolumeStopsNoWrite(t *testing.T) {
	t.Parallel()
	m := newCluster(t, longLease).start("demo-1", "--dir", smallVolume(t), "--appendonly", "yes", "--appendfsync", "always",
		"--lockstep-disk-backlog-size", "1gb", "--rdbcompression", "no")
	m.promote(1, 1)
	c := m.Client(t)
	for range 12 {
		c.Must("OK", "SET", "key", strings.Repeat("v", 1<<20))
		before := c.Info("persistence")["aof_rewrites"]
		servertest.Until(t, "the log has a new base", func() error {
			if c.Info("persistence")["aof_rewrites"] != before {
				return nil
			}
			c.Do("BGREWRITEAOF") // again if the snapshot was faster than the removal
			return errors.New(m.Log())
		})
		c.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
	}
}

// TestANoteThatFoundNoRoomIsWrittenLater: it counted as written, and after the next kill a person had to accept a loss.
func TestANoteThatFoundNoRoomIsWrittenLater(t *testing.T) {
	t.Parallel()
	m := newCluster(t, longLease).start("demo-1", "--dir", smallVolume(t), "--appendonly", "yes")
	m.promote(1, 1)
	m.noted("lost", false)
	filler := filepath.Join(m.Dir, "filler")
	if err := os.WriteFile(filler, make([]byte, 9<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("the volume is not full: %v", err)
	}
	m.Client(t).Must("OK", "CONFIG", "SET", "appendfsync", "always")
	servertest.Until(t, "the note has found no room", func() error {
		if how, err := os.ReadFile(m.lastRunFile()); err == nil && !strings.Contains(string(how), "synced") {
			return errors.New("the old one is there")
		}
		return nil
	})
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	m.noted("synced", true)
}

// TestOverwritesDoNotFillAVolume: the moment for a new base passed between two ticks, or the log took the room
// of the base under way. Then no base fitted any more, and writes were refused for good.
func TestOverwritesDoNotFillAVolume(t *testing.T) {
	for name, keys := range map[string]int{"little data": 10, "more than a third of the volume": 300} {
		t.Run(name, func(t *testing.T) {
			i := servertest.Start(t, "--dir", smallVolume(t), "--appendonly", "yes", "--save", "", "--rdbcompression", "no")
			c, value := i.Client(t), strings.Repeat("v", 10_000)
			const batch = 20
			for n := 0; n < 5000; n += batch { // six times the volume
				for k := range batch {
					c.Send("SET", strconv.Itoa((n+k)%keys), value)
				}
				for range batch {
					if reply := fmt.Sprint(c.Receive()); reply != "OK" {
						t.Fatalf("after %d writes: %s\n%s", n, reply, i.Log())
					}
				}
			}
		})
	}
}

// TestASlowCopyDoesNotFillAVolume: no base began while a replica took its snapshot, and none fitted afterwards.
func TestASlowCopyDoesNotFillAVolume(t *testing.T) {
	const keys, volume = 20, 64 // MiB, more data than a socket holds
	dir := smallVolume(t)
	if err := syscall.Mount("", dir, "", syscall.MS_REMOUNT, fmt.Sprintf("size=%dm", volume)); err != nil {
		t.Fatal(err)
	}
	i := servertest.Start(t, "--dir", dir, "--appendonly", "yes", "--save", "", "--rdbcompression", "no", "--repl-diskless-sync-delay", "0")
	c, value := i.Client(t), strings.Repeat("v", 1<<20)
	write := func(n int) {
		for k := range n {
			c.Must("OK", "SET", strconv.Itoa(k%keys), value)
		}
	}
	write(keys)
	c.Do("BGREWRITEAOF")
	c.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
	stalled := i.Client(t)
	stalled.Must("OK", "REPLCONF", "capa", "eof")
	stalled.Send("PSYNC", "?", "-1")
	c.AwaitInfo("persistence", "rdb_bgsave_in_progress", "1")
	for range volume { // one key, or the snapshot would hand over the others and end
		c.Must("OK", "SET", "0", value)
	}
}

// TestAFirstBaseThatFitsHoldsNoWrites: its room was counted twice, so all writes waited for it.
func TestAFirstBaseThatFitsHoldsNoWrites(t *testing.T) {
	t.Parallel()
	disk := &servertest.Disk{}
	m := newCluster(t, longLease).startOn("demo-1", disk, "--dir", smallVolume(t))
	m.promote(1, 1)
	m.until("it has looked at its volume", func(st *instance.Status) bool { return st.Volume != nil })
	c := m.Client(t)
	c.Must("OK", "SET", "large", strings.Repeat("v", 9<<19)) // more than half of the volume
	defer disk.Hang("rename")()
	c.Must("OK", "CONFIG", "SET", "appendonly", "yes")
	c.AwaitInfo("persistence", "aof_rewrite_in_progress", "1")
	c.Must("OK", "SET", "small", "v")
}

// TestAStartOnAFullVolumeNeedsNoNewBase: the server neither took writes nor ended until a second snapshot fitted.
func TestAStartOnAFullVolumeNeedsNoNewBase(t *testing.T) {
	dir := smallVolume(t)
	options := []string{"--dir", dir, "--appendonly", "yes", "--save", "", "--rdbcompression", "no"}
	i := servertest.StartProcess(t, options...)
	i.Client(t).Must("OK", "SET", "large", strings.Repeat("v", 5<<20))
	i.Stop(t)
	filler := filepath.Join(dir, "filler")
	if err := os.WriteFile(filler, make([]byte, 9<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("the volume is not full: %v", err)
	}
	servertest.StartProcess(t, options...).Stop(t)

	i = servertest.StartProcess(t, options...)
	c := i.Client(t)
	c.AwaitInfo("persistence", "aof_last_write_status", "err")
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	c.AwaitInfo("persistence", "aof_last_write_status", "ok")
	c.Must("OK", "SET", "small", "v")
	i.Kill()
	servertest.Start(t, options...).Client(t).Must("2", "DBSIZE")
}

// TestTheRoomThatAFullVolumeAsksForGoesToANewBase: writes took it before the server looked at the volume again.
func TestTheRoomThatAFullVolumeAsksForGoesToANewBase(t *testing.T) {
	t.Parallel()
	dir := smallVolume(t)
	m := newCluster(t, longLease).start("demo-1", "--dir", dir, "--appendonly", "yes", "--rdbcompression", "no")
	m.promote(1, 1)
	m.until("it has looked at its volume", func(st *instance.Status) bool { return st.Volume != nil })
	c, value := m.Client(t), strings.Repeat("v", 5<<20) // no snapshot fits beside it
	c.Must("OK", "SET", "key", value)
	m.Client(t).Send("SET", "key", value[:3<<20]) // and this does not fit the volume
	c.AwaitInfo("persistence", "aof_last_write_status", "err")
	var needs int
	_, advice, _ := strings.Cut(fmt.Sprint(c.Do("SET", "small", "v")), "which needs ")
	if _, err := fmt.Sscanf(advice, "%d MiB free", &needs); err != nil {
		t.Fatalf("the refusal does not say how much room is needed: %q", advice)
	}
	if err := syscall.Mount("", dir, "", syscall.MS_REMOUNT, fmt.Sprintf("size=%dm", 8+needs)); err != nil {
		t.Fatal(err)
	}
	c.AwaitInfo("persistence", "aof_last_write_status", "ok")
	for range 5 { // each of them begins with a look at the volume, if one is due
		m.newStatus()
	}
	for range 4 * (needs + 1) { // more than the new room
		c.Must("OK", "SET", "other", value[:1<<18])
	}
}

// TestAWriteInFlightCountsOnce: it was missing from the free space and still pending, so the server refused
// writes on a volume that had room.
func TestAWriteInFlightCountsOnce(t *testing.T) {
	t.Parallel()
	disk := &servertest.Disk{}
	m := newCluster(t, longLease).startOn("demo-1", disk, "--dir", smallVolume(t), "--appendonly", "yes", "--appendfsync", "always", "--rdbcompression", "no")
	m.promote(1, 1)
	m.until("it has its log, and has looked at its volume", func(st *instance.Status) bool { return st.Log != nil && st.Volume != nil })
	release := disk.Hang("sync")
	defer release()
	m.Client(t).Send("SET", "key", strings.Repeat("v", 5<<20))
	m.until("it has seen the write on the volume", func(st *instance.Status) bool { return st.Volume.FreeBytes < 3<<20 })
	if status := m.Client(t).Info("persistence")["aof_last_write_status"]; status != "ok" {
		t.Errorf("aof_last_write_status is %s:\n%s", status, m.Log())
	}
}

// TestAServerStaysForWritesThatOnlySharedMemoryHas: on a full volume a start cannot add them to the file.
func TestAServerStaysForWritesThatOnlySharedMemoryHas(t *testing.T) {
	dir := smallVolume(t)
	options := []string{"--dir", dir, "--appendonly", "yes", "--save", "", "--lockstep-shared-memory", smallVolume(t)}
	i := servertest.StartProcess(t, options...)
	c := i.Client(t)
	for range 2 { // the log has shared memory after the first
		c.Must("OK", "SET", "k", "old")
		c.Do("WAITAOF", "1", "0", "0")
	}
	filler := filepath.Join(dir, "filler")
	if err := os.WriteFile(filler, make([]byte, 9<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("the volume is not full: %v", err)
	}
	c.Must("OK", "SET", "k", strings.Repeat("v", 100_000))
	i.Kill()

	i = servertest.StartProcess(t, options...)
	c = i.Client(t)
	if reply := fmt.Sprint(c.Do("SHUTDOWN")); !strings.Contains(reply, "Errors trying to SHUTDOWN") {
		t.Errorf("SHUTDOWN: %s", reply)
	}
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	i.Stop(t)
	servertest.Start(t, options...).Client(t).Must("100000", "STRLEN", "k")
}

// TestABurstDoesNotEndTheRewrites: behind it the most that a snapshot could take had no room, so none was tried,
// and the log filled a volume on which a hundred of them fitted.
func TestABurstDoesNotEndTheRewrites(t *testing.T) {
	const keys = 450 // more than half of the volume, in memory
	value := strings.Repeat("v", 10_000)
	for _, restart := range []bool{false, true} {
		options := []string{"--dir", smallVolume(t), "--appendonly", "yes", "--save", ""}
		i := servertest.Start(t, options...)
		c := i.Client(t)
		for k := range keys {
			c.Must("10001", "SETRANGE", strconv.Itoa(k), "10000", "v")
		}
		c.Do("BGREWRITEAOF")
		c.AwaitInfo("persistence", "aof_rewrites", "1")
		if restart {
			i.Stop(t)
			c = servertest.Start(t, options...).Client(t)
		}
		c.Must("OK", "EVAL", "for k = 1, ARGV[1] do redis.call('SET', k - 1, ARGV[2]) end return 'OK'", "0", strconv.Itoa(keys), value)
		c.AwaitInfo("persistence", "aof_rewrites", map[bool]string{false: "2", true: "1"}[restart])
	}
}

// TestAWriteLargerThanTheRoomGoesIntoANewBase: the log tried it for ever, and writes were refused for good, on a
// volume that had room for the data fifty times.
func TestAWriteLargerThanTheRoomGoesIntoANewBase(t *testing.T) {
	for _, fsync := range []string{"everysec", "always"} {
		t.Run(fsync, func(t *testing.T) {
			t.Parallel()
			options := []string{"--dir", smallVolume(t), "--appendonly", "yes", "--appendfsync", fsync, "--save", ""}
			i := servertest.StartProcess(t, options...)
			c := i.Client(t)
			c.Must("OK", "SET", "before", "v")
			c.Must("OK", "EVAL", "for n = 1, 100 do redis.call('SET', 'key', ARGV[1] .. n) end return 'OK'", "0", strings.Repeat("v", 100_000))
			c.AwaitInfo("persistence", "aof_rewrites", "1")
			c.Must("OK", "SET", "after", "v")
			i.Kill()
			c = servertest.Start(t, options...).Client(t)
			c.Must("3", "DBSIZE")
			c.Must("100003", "STRLEN", "key")
		})
	}
}

// TestTheNextBaseIsReckonedWithTheWriteThatFails: the server asked for 1 MiB, gave the write up, and then filled the volume
// with one failing base after the other.
func TestTheNextBaseIsReckonedWithTheWriteThatFails(t *testing.T) {
	large := strings.Repeat("v", 10<<20)
	for _, write := range [][]string{
		{"SET", "key", large},
		{"FUNCTION", "LOAD", "#!lua name=large\nredis.register_function('f', function() end) --" + large},
	} {
		t.Run(write[0], func(t *testing.T) {
			t.Parallel()
			i := servertest.Start(t, "--dir", smallVolume(t), "--appendonly", "yes", "--appendfsync", "always", "--save", "", "--rdbcompression", "no")
			i.Client(t).Send(write...)
			c := i.Client(t)
			c.AwaitInfo("persistence", "aof_last_write_status", "err")
			if refusal := fmt.Sprint(c.Do("SET", "other", "v")); !strings.Contains(refusal, "needs 13 MiB free") {
				t.Error(refusal)
			}
		})
	}
}
