package coincidence

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestStandalone has clients change the roles. "make crashes" plays this and the other games for hundreds of rounds.
func TestStandalone(t *testing.T) {
	g := newGame(t, damage+"|"+diskTrouble, func(n *node) { n.Instance = servertest.StartProcess(t, n.args...) })
	for range *rounds {
		for range 1 + g.rand.IntN(8) {
			g.stir()
		}
		switch g.rand.IntN(3) {
		case 0:
			g.stopAmid(g.anyNode())
		case 1:
			g.kill(g.anyNode())
		}
		g.endRound()
	}
}

// TestFailingDisks has fewer rounds, because a server waits for seconds before it tries its disk again.
func TestFailingDisks(t *testing.T) {
	disks := map[*node]*servertest.Disk{}
	g := newGame(t, damage, func(n *node) {
		disks[n] = &servertest.Disk{}
		n.Instance = servertest.StartOn(t, disks[n], n.args...)
	})
	for range *rounds / 5 {
		for range 1 + g.rand.IntN(8) {
			var faults sync.WaitGroup
			for _, n := range g.nodes {
				if g.rand.IntN(4) == 0 {
					faults.Go(g.diskFault(n, disks[n]))
				}
			}
			g.stir()
			faults.Wait()
		}
		if g.rand.IntN(2) == 0 {
			g.kill(g.anyNode())
		}
		g.endRound()
	}
}

// diskFault has some operations of a disk fail or hang, and returns what ends that after a while.
func (g *game) diskFault(n *node, disk *servertest.Disk) (end func()) {
	operations := strings.Fields(g.oneOf("write", "sync", "create", "link", "rename", "remove", "syncdir", "truncate write", ""))
	err, mend := []error{syscall.ENOSPC, syscall.EIO, nil}[g.rand.IntN(3)], disk.Mend
	if err != nil {
		disk.Fail(err, operations...)
	} else {
		mend = disk.Hang(operations...)
	}
	lasts := time.Duration(g.rand.IntN(60)) * time.Millisecond
	g.tell("%s: for %v, %q: %v", n.name, lasts, operations, err)
	return func() {
		time.Sleep(lasts) // this is the fault
		mend()
	}
}

// stir expects every reply, but for one case: a client is disconnected if a full resync replaces a write of
// its own that the AOF did not have yet.
func (g *game) stir() {
	g.t.Helper()
	logged := make([]int, len(g.nodes))
	for i, n := range g.nodes {
		logged[i] = len(n.Log())
	}
	for i, err := range g.askAll(servertest.Deadline, g.standalonePacket) {
		if err == nil {
			continue
		}
		if !errors.Is(err, io.EOF) && !errors.Is(err, syscall.ECONNRESET) {
			g.t.Fatal(err)
		}
		servertest.Until(g.t, "a full resync explains the disconnection", func() error {
			if strings.Contains(g.nodes[i].Log()[logged[i]:], "Flushing old data") {
				return nil
			}
			return err
		})
	}
}

// standalonePacket also has the events that an operator keeps to itself.
func (g *game) standalonePacket(at *node) []string {
	return g.packet(at, func() []string {
		if g.rand.IntN(2) == 0 {
			return g.event()
		}
		follow := fmt.Sprint("REPLICAOF 127.0.0.1 ", g.anyNode().Port)
		events := [][]string{
			{follow}, {follow}, {follow}, {"REPLICAOF NO ONE"}, {"REPLICAOF NO ONE"}, {follow, "REPLICAOF NO ONE"},
			{"FAILOVER TIMEOUT 20"},
			{"CONFIG SET appendonly no", "INCR unlogged", "CONFIG SET appendonly yes"},
			{"CONFIG SET appendonly " + g.oneOf("no", "yes", "yes")},
			{"DEBUG " + g.oneOf("CHANGE-REPL-ID", "RELOAD")},
			{"CONFIG SET appendonly yes", "DEBUG LOADAOF"}, // without a log it would load old files
		}
		return events[g.rand.IntN(len(events))]
	})
}

// stopAmid ends a server in the turn in which it has done other things. Its last write says in the server's output
// that it was executed.
func (g *game) stopAmid(n *node) {
	g.t.Helper()
	mark := g.newMark()
	last := `EVAL "redis.call('set', 'mark', ARGV[1]) redis.log(redis.LOG_WARNING, 'the last write')" 0 ` + mark
	g.endWith(n, append(g.standalonePacket(n), "FAILOVER ABORT", "REPLICAOF NO ONE", "CONFIG SET appendonly yes", "SELECT 0", last, "SHUTDOWN")...)
	if strings.Contains(n.Log(), "the last write") {
		g.comeBack(n, "GET mark", mark)
	} else { // it was loading
		g.chooseAOF(n)
		g.comeBack(n, "PING", "PONG")
	}
}

// endRound sometimes has the servers agree, and then sometimes restarts one.
func (g *game) endRound() {
	g.t.Helper()
	for _, n := range g.nodes {
		_, _ = g.ask(n, servertest.Deadline, "FAILOVER ABORT") // as in Redis, writes wait for ever if the target has ended
	}
	if g.rand.IntN(2) == 0 {
		return
	}
	g.chain()
	if g.rand.IntN(2) == 0 {
		g.restart(g.anyNode())
		g.chain()
	}
}

// chain makes one server the primary, which the others follow directly or through each other.
func (g *game) chain() {
	g.t.Helper()
	nodes := g.shuffled()
	g.tell("%s becomes the primary", nodes[0].name)
	for i, n := range nodes {
		g.must(n, "CONFIG SET appendonly yes")
		if i == 0 {
			g.must(n, "REPLICAOF NO ONE")
		} else {
			g.must(n, fmt.Sprint("REPLICAOF 127.0.0.1 ", nodes[g.rand.IntN(i)].Port))
		}
	}
	g.agree(nodes[0])
}
