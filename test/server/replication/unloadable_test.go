package replication_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestASnapshotThatCannotBeLoadedLeavesTheOldData: such a snapshot passed the check, and replaced the data and its file.
// The server then said that its data was kept, and could not start again.
func TestASnapshotThatCannotBeLoadedLeavesTheOldData(t *testing.T) {
	for _, c := range []struct {
		name          string
		snapshot      []byte
		mine, message string
	}{
		{"the check finds the fault", rig.SnapshotWith("a=1", "a=2"), "1", "the old data set is kept"},
		{"only the load finds it", rig.SnapshotThatFailsToLoad(), "MASTERDOWN", "without data in memory"},
	} {
		for _, appendOnly := range []string{"no", "yes"} {
			t.Run(c.name+", appendonly "+appendOnly, func(t *testing.T) {
				dir := t.TempDir()
				options := []string{"--dir", dir, "--appendonly", appendOnly, "--save", "900 1"}
				p, server := rig.ListenPrimary(t), servertest.Start(t, options...)
				client := server.Client(t)
				client.Must("OK", "SET", "mine", "1")
				client.Must("OK", "SAVE")
				if c.mine == "1" { // however long the attempts take
					client.Must("OK", "CONFIG", "SET", "replica-serve-stale-data", "yes")
				}
				client.Must("OK", append([]string{"REPLICAOF"}, strings.Fields(p.Directive())...)...)
				link, _ := p.Accept()
				for range 2 { // the second attempt may meet a server without data
					link.Feed(rig.HistoryA, 0, c.snapshot)
					link, _ = p.Accept()
					reason := client.Info()["lockstep_link_error"]
					if !strings.Contains(reason, c.message) || !strings.Contains(reason, "key occurs twice") {
						t.Fatalf("lockstep_link_error is %q, want %q and the fault", reason, c.message)
					}
					if got := fmt.Sprint(client.Do("GET", "mine")); !strings.HasPrefix(got, c.mine) {
						t.Fatalf("GET mine answers %s, want %s", got, c.mine)
					}
				}
				servertest.Until(t, "no temporary file is left", func() error { return rig.CountFiles(dir, "*temp-*", 0) })
				server.Stop(t)
				servertest.Start(t, options...).Client(t).Must("1", "GET", "mine")
			})
		}
	}
}

func TestALoadedSnapshotBecomesTheDataFile(t *testing.T) {
	dir := t.TempDir()
	p := rig.ListenPrimary(t)
	replica := rig.StartReplica(t, p, "--dir", dir)
	link, _ := p.Accept()
	link.Feed(rig.HistoryA, 0, rig.SnapshotWith("k=old"))
	link.Ack(0)
	_ = link.C.Close()
	link, _ = p.Accept()
	link.Feed(rig.HistoryB, 0, rig.SnapshotWith("k=new"))
	link.Ack(0)
	replica.Stop(t) // without save rules, so it writes nothing
	servertest.Start(t, "--dir", dir).Client(t).Must("new", "GET", "k")
}
