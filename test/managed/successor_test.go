package managed

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// twoLargeWrites are more than a successor takes while its disk is behind.
var twoLargeWrites = [][]string{{"SET", "ballast", strings.Repeat("w", 3*mebibyte)}, {"SET", "ballast", strings.Repeat("w", 8<<10)}}

// pairWithAStalledReplica is a primary, and a replica whose disk takes nothing until release is called. Twice as much is
// queued for that disk as a primary would queue.
func pairWithAStalledReplica(t *testing.T) (old, next *member, release func()) {
	t.Helper()
	c, disk := newCluster(t, longLease), &servertest.Disk{}
	old, next = c.start("demo-1"), c.startOn("demo-2", disk, "--appendonly", "yes", "--appendfsync", "everysec")
	limitReplicas(next.Client(t))
	old.lead(next)
	old.replicaOnline()
	writer := old.Client(t)
	writer.Must("OK", "SET", "key", "value")
	writer.Do("WAITAOF", "0", "1", "0") // the replica's AOF has its base
	release = disk.Hang("write")
	t.Cleanup(release)
	for range 4 {
		writer.Must("OK", "SET", "ballast", strings.Repeat("v", mebibyte))
	}
	next.caughtUp(old)
	return old, next, release
}

// A replica that had just caught up on a slow disk took over, and held every write for the 6 s that its disk needed.
func TestASuccessorWhoseDiskIsBehindTakesSmallWrites(t *testing.T) {
	t.Parallel()
	old, next, release := pairWithAStalledReplica(t)
	changePrimary(old, next)
	client := next.Client(t)
	client.Must("1", "INCR", "n")
	client.Must("2", "INCR", "n")
	large := next.sendHeld("set", twoLargeWrites...) // the queue's memory stays bounded
	release()
	expect(t, large, "OK", "OK")
	if log := next.Log(); strings.Contains(log, "too far behind") {
		t.Errorf("the successor has given up its AOF:\n%s", log)
	}
}

// The successor took the client for one that had waited only a moment, and ran its write 5 s after it had left.
func TestARequestThatHasWaitedForASuccessorEndsWithItsClientThere(t *testing.T) {
	t.Parallel()
	old, next, release := pairWithAStalledReplica(t)
	client := old.Client(t)
	id := client.Text("CLIENT", "ID")
	observer := beginPatientHandover(t, old, next)
	client.Send("RPUSH", "mail", strings.Repeat("x", 8<<10))
	awaitClient(t, observer, id, "is held back", heldBack.MatchString)
	next.fence(2)
	next.promote(2, 2)
	admin := next.Client(t)
	next.sendHeld("set", twoLargeWrites...)
	old.follow(2, next)
	admin.AwaitBlocked(2)
	client.Close()
	admin.AwaitInfo("stats", "lockstep_dropped_requests", "1")
	release()
	admin.Must("0", "EXISTS", "mail")
}
