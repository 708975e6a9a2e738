package managed

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
)

// No check has found a difference here. The replica has writes that the new primary never had, and no tail saves them.
func TestAFullResyncSetsAsideWritesThatTheNewPrimaryLacks(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	primary, replica, stranger := c.start("demo-1"), c.start("demo-2"), c.start("demo-3")
	primary.lead(replica)
	primary.Client(t).Must("OK", "SET", "only-here", "right")
	replica.caughtUp(primary)
	stranger.promote(2, 1)
	stranger.Client(t).Must("OK", "SET", "other", "data")
	replica.Follow(instance.FollowRequest{
		Epoch: 2, LeaseMillis: longLease, Primary: instance.Endpoint{Port: stranger.Port},
		ReplicationID: stranger.status().History.ReplicationID,
	})
	replica.caughtUp(stranger)
	replica.Client(t).Must("0", "EXISTS", "only-here")
	replica.replacedData().Must("right", "GET", "only-here")
}

func TestAReplicaThatCannotSetItsDataAsideKeepsThatData(t *testing.T) {
	t.Parallel()
	primary, odd, _ := checkedTrio(t)
	// A file in the place of the directory makes the attempt fail. Unlike a full volume, that needs no root.
	if err := os.WriteFile(filepath.Join(odd.Dir, "set-aside"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	odd.Client(t).Must("OK", "DEBUG", "DIVERGE", "SET", "only-here", "right")
	odd.orderRepair(primary)
	odd.until("it refuses the full resync", func(st *instance.Status) bool { return st.Copy.SetAsideError != "" })
	odd.follow(1, primary)
	odd.caughtUp(primary)
	odd.Client(t).Must("right", "GET", "only-here")
}

// An AOF usually gives way to a full resync that does not fit beside it. This AOF may be the only copy of the right data.
func TestTheAOFOfDataInDoubtDoesNotGiveWayToAFullResync(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	options := []string{"--rdbcompression", "no", "--appendonly", "yes", "--save", "", "--lockstep-disk-backlog-size", "0"}
	primary, odd := c.start("demo-1", options...), c.start("demo-2", append(options, "--dir", smallVolume(t))...)
	primary.lead()
	primary.Client(t).Must("OK", "SET", "large", strings.Repeat("v", 5<<20))
	odd.follow(1, primary)
	odd.caughtUp(primary)
	odd.until("it has measured its AOF", func(st *instance.Status) bool {
		return st.Log != nil && st.Volume != nil && st.Volume.FreeBytes < 4<<20
	})
	odd.Client(t).Must("OK", "DEBUG", "DIVERGE", "SET", "only-here", "right")
	odd.orderRepair(primary)
	odd.until("the snapshot does not fit", func(st *instance.Status) bool { return strings.Contains(st.Upstream.LastError, "no space") })
	if log := odd.Log(); strings.Contains(log, "the files of the log are removed") {
		t.Errorf("the AOF was discarded:\n%s", log)
	}
}

func TestAFullResyncSetsAsideALibraryOfFunctionsThatTheNewPrimaryLacks(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	primary, replica, stranger := c.start("demo-1"), c.start("demo-2"), c.start("demo-3")
	primary.lead(replica)
	primary.Client(t).Must("lib", "FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() return 'right' end)")
	replica.caughtUp(primary)
	stranger.promote(2, 1)
	replica.Follow(instance.FollowRequest{
		Epoch: 2, LeaseMillis: longLease, Primary: instance.Endpoint{Port: stranger.Port},
		ReplicationID: stranger.status().History.ReplicationID,
	})
	replica.caughtUp(stranger)
	replica.replacedData().Must("right", "FCALL", "f", "0")
}
