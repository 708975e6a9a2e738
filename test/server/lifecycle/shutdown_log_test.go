package lifecycle_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestAStopWaitsForTheLogThatWasJustSwitchedOn: the next start reads the log, and would have found
// nothing in it.
func TestAStopWaitsForTheLogThatWasJustSwitchedOn(t *testing.T) {
	for name, stop := range map[string]func(*servertest.Instance, *servertest.Client){
		"SHUTDOWN":        func(_ *servertest.Instance, c *servertest.Client) { c.Send("SHUTDOWN") },
		"SHUTDOWN NOSAVE": func(_ *servertest.Instance, c *servertest.Client) { c.Send("SHUTDOWN", "NOSAVE") },
		"SIGTERM":         func(i *servertest.Instance, _ *servertest.Client) { i.Signal(t, syscall.SIGTERM) },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			i := servertest.StartProcess(t, "--dir", dir, "--enable-debug-command", "yes")
			c := i.Client(t)
			c.Must("OK", "DEBUG", "POPULATE", "100000")
			c.Must("OK", "CONFIG", "SET", "appendonly", "yes")
			stop(i, c)
			awaitExit(t, i)
			servertest.Start(t, "--dir", dir, "--appendonly", "yes").Client(t).Must("100000", "DBSIZE")
		})
	}
}

// TestAnOldFailureDoesNotKeepAServerFromEnding: SHUTDOWN waits for a log that was just turned on, and took the
// failure of an earlier one for its own.
func TestAnOldFailureDoesNotKeepAServerFromEnding(t *testing.T) {
	disk, dir := &servertest.Disk{}, t.TempDir()
	i := servertest.StartOn(t, disk, "--dir", dir, "--save", "")
	c := i.Client(t)
	c.Must("OK", "SET", "k", "v")
	disk.Fail(syscall.ENOSPC, "create")
	c.Must("Background append only file rewriting started", "BGREWRITEAOF")
	c.AwaitInfo("persistence", "aof_last_bgrewrite_status", "err")
	disk.Mend()
	c.Must("OK", "CONFIG", "SET", "appendonly", "yes")
	i.Stop(t)
	servertest.Start(t, "--dir", dir, "--appendonly", "yes").Client(t).Must("v", "GET", "k")
}

// TestAStopInTheTurnOfAPromotionLeavesAWholeLog: the stop handed the turn's writes to the log before the stream's new
// name, which belongs in front of them. The next start cut the log there.
func TestAStopInTheTurnOfAPromotionLeavesAWholeLog(t *testing.T) {
	args := []string{"--dir", t.TempDir(), "--appendonly", "yes", "--save", ""}
	i := servertest.StartProcess(t, args...)
	c := i.Client(t)
	c.Must("OK", "SET", "before", "1")
	c.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(servertest.FreePort(t)))
	oneTurn := slices.Concat(servertest.Request("REPLICAOF", "NO", "ONE"), servertest.Request("SET", "after", "2"), servertest.Request("SHUTDOWN"))
	if _, err := c.Conn().Write(oneTurn); err != nil {
		t.Fatal(err)
	}
	awaitExit(t, i)
	i = servertest.Start(t, args...)
	i.Client(t).Must("2", "DBSIZE")
	if strings.Contains(i.Log(), "torn end") {
		t.Errorf("after a stop in order:\n%s", i.Log())
	}
}

// TestAStopWhileTheLogIsLookedForFreesItsFiles: the lock was on its way to the reactor, and stayed with the process.
func TestAStopWhileTheLogIsLookedForFreesItsFiles(t *testing.T) {
	dir := t.TempDir()
	i := servertest.Start(t, "--dir", dir)
	i.Client(t).Write(slices.Concat(servertest.Request("CONFIG", "SET", "appendonly", "yes"), servertest.Request("SHUTDOWN", "FORCE")))
	awaitExit(t, i)
	servertest.Start(t, "--dir", dir, "--appendonly", "yes")
}

// TestAFailedRewriteGivesItsReasonOnce: the snapshot fails with the log's error, and both were told.
func TestAFailedRewriteGivesItsReasonOnce(t *testing.T) {
	disk := &servertest.Disk{}
	i := servertest.StartOn(t, disk, "--appendonly", "yes")
	disk.Fail(syscall.EIO, "create")
	c := i.Client(t)
	c.Do("BGREWRITEAOF")
	servertest.Until(t, "the failure is told", func() error {
		if n := strings.Count(i.Log(), syscall.EIO.Error()); n != 1 {
			return fmt.Errorf("%d times in\n%s", n, i.Log())
		}
		return nil
	})
}
