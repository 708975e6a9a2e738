package managed

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestAReplicaThatWasAwayForLongContinuesFromTheDisk: what it had missed had left the memory, and it
// took a full copy.
func TestAReplicaThatWasAwayForLongContinuesFromTheDisk(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	dir := t.TempDir()
	one := c.startDurable("demo-1", t.TempDir(), "--repl-backlog-size", "100kb", "--lockstep-disk-backlog-size", "100mb", "--auto-aof-rewrite-min-size", "1mb")
	two := c.startDurable("demo-2", dir)
	one.lead(two)
	one.write("a", 10)
	two.caughtUp(one)
	two.Kill()

	client := one.Client(t)
	large := strings.Repeat("x", 10_000)
	fill := func(n int) {
		for i := range n {
			client.Must("OK", "SET", fmt.Sprint("large:", i%50), large+fmt.Sprint(i))
		}
	}
	fill(500)
	servertest.Until(t, "snapshots have taken the place of the log", func() error {
		fill(50)
		if n := client.Info("persistence")["aof_rewrites"]; n == "0" || n == "1" {
			return fmt.Errorf("%s rewrites", n)
		}
		return nil
	})
	st := one.status()
	if w := st.Window; w.Disk == nil || w.FirstOffset < *st.Offset-200_000 || w.Disk.FirstOffset != 1 || w.Disk.Bytes != *st.Offset {
		t.Fatalf("at offset %d the windows are %+v and %+v", *st.Offset, w, w.Disk)
	}
	if info := client.Info("lockstep"); info["lockstep_disk_backlog_first_byte_offset"] != "1" {
		t.Errorf("INFO tells of %s", info["lockstep_disk_backlog_first_byte_offset"])
	}
	servertest.Until(t, "INFO says that the disk reaches further back in time", func() error {
		fill(1)
		info := client.Info("lockstep")
		memory, err1 := strconv.Atoi(info["lockstep_backlog_seconds"])
		disk, err2 := strconv.Atoi(info["lockstep_disk_backlog_seconds"])
		if err := errors.Join(err1, err2); err != nil || memory < 0 || disk <= memory {
			return errors.Join(err, fmt.Errorf("%d s in memory, %d s on disk", memory, disk))
		}
		return nil
	})

	two = c.startDurable("demo-2", dir)
	two.follow(1, one)
	if st := two.connected(); st.Upstream.LastSync != instance.SyncPartial {
		t.Fatalf("it took a %s copy\n%s", st.Upstream.LastSync, one.Log())
	}
	fill(100) // while it catches up
	two.caughtUp(one)
	if a, b := one.digest(), two.digest(); a != b {
		t.Errorf("the data differs: %s and %s", a, b)
	}
	if log := one.Log(); !strings.Contains(log, "goes on from memory at offset") {
		t.Errorf("it has not moved over to the memory:\n%s", log)
	}
}

// withLostBacklog is a primary and a replica, both fenced. The replica has missed more than the primary's memory
// holds, and the file with that, which a snapshot has replaced, was deleted.
func withLostBacklog(t *testing.T) (one, two *member) {
	c, dir := newCluster(t, longLease), t.TempDir()
	one = c.startDurable("demo-1", dir, "--repl-backlog-size", "100kb", "--lockstep-disk-backlog-size", "100mb")
	two = c.startDurable("demo-2", t.TempDir())
	one.lead(two)
	one.write("a", 10)
	two.caughtUp(one)
	two.fence(2)
	client := one.Client(t)
	for range 100 {
		client.Must("OK", "SET", "large", strings.Repeat("x", 10_000))
	}
	files, _ := filepath.Glob(filepath.Join(dir, "appendonlydir", "*.incr.aof")) // fails only for a wrong pattern
	client.Must("Background append only file rewriting started", "BGREWRITEAOF")
	client.AwaitInfo("persistence", "aof_rewrites", "1")
	for _, file := range files {
		if err := os.Remove(file); err != nil {
			t.Fatal(err)
		}
	}
	one.fence(2)
	return one, two
}

// TestAReplicaTakesACopyWhenTheDiskHasLostWhatItNeeds: it was told to continue, was dropped, and came back for ever.
func TestAReplicaTakesACopyWhenTheDiskHasLostWhatItNeeds(t *testing.T) {
	one, two := withLostBacklog(t)
	one.promote(2, 2)
	two.follow(2, one)
	two.caughtUp(one)
	if a, b := one.digest(), two.digest(); a != b {
		t.Errorf("the data differs: %s and %s", a, b)
	}
}

// TestAFormerPrimaryFollowsWhenTheDiskHasLostItsTail: it rejected one copy after the other, because it could not
// save the tail.
func TestAFormerPrimaryFollowsWhenTheDiskHasLostItsTail(t *testing.T) {
	one, two := withLostBacklog(t)
	fenced := func(st *instance.Status) bool { return st.Epoch == 2 && st.Offset != nil }
	lost := *one.until("it is fenced", fenced).Offset - *two.until("it is fenced", fenced).Offset
	two.promote(2, 2)
	one.follow(2, two)
	one.connected()
	st := one.until("it has saved what its memory had", func(st *instance.Status) bool { return st.SavedTail != nil })
	if st.TailBytes != lost || st.SavedTail.Bytes >= lost {
		t.Errorf("it reports a tail of %d bytes and has saved %d; want %d, and fewer", st.TailBytes, st.SavedTail.Bytes, lost)
	}
	if log := one.Log(); !strings.Contains(log, "are not saved as commands") {
		t.Errorf("it does not tell of the rest:\n%s", log)
	}
}
