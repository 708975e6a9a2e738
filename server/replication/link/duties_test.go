package link_test

import (
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// What a node does unasked, and others rely on.

func streamingReplica(t *testing.T) (*server, *primary) {
	replica := newServer(t, false)
	p := replica.follow()
	p.copies(id(9), 0, "SET a 1")
	return replica, p
}

// WAITAOF on the primary would otherwise wait for the next tick.
func TestAReplicaAcknowledgesAsSoonAsItsDiskHasMore(t *testing.T) {
	replica, p := streamingReplica(t)
	d := &disk{}
	replica.SetDisk(d)
	p.sends(wired("SET x 1"))
	p.heard()
	d.synced = replica.Offset()
	for _, want := range []int{1, 0} { // the second time there is no news
		replica.turn(replica.DiskMoved)
		if said := p.heard(); len(said) != want {
			t.Errorf("the replica said %q, want %d acknowledgements", said, want)
		}
	}
}

func TestATickAcknowledgesUnlessThatWasJustDone(t *testing.T) {
	for before, want := range map[time.Duration]int{500 * time.Millisecond: 1, 499 * time.Millisecond: 0} {
		replica, p := streamingReplica(t)
		replica.pass(time.Second - before)
		replica.turn(replica.Uplink().Acknowledge)
		p.heard()
		replica.pass(before)
		if said := p.heard(); len(said) != want {
			t.Errorf("%v after an acknowledgement the replica said %q, want %d more", before, said, want)
		}
	}
}

func TestAnEmptyCommandInTheStreamOnlyCounts(t *testing.T) {
	replica, p := streamingReplica(t)
	stream := "*0\r\n" + wired("SET x 1")
	p.sends(stream)
	if !replica.Uplink().Connected() || replica.Offset() != int64(len(stream)) {
		t.Errorf("the offset is %d, want %d: %s", replica.Offset(), len(stream), replica.Uplink().LastError())
	}
}

func TestAServerOutsideGetsItsOwnLogin(t *testing.T) {
	s := newServer(t, false)
	s.settings.MasterUser, s.settings.MasterAuth = "cluster", "of the cluster"
	s.Follow(link.Target{Host: "10.0.0.1", Port: 6379, Login: &link.Login{User: "outside", Password: "secret"}})
	p := s.reached()
	said := p.heard()
	p.sends("+PONG\r\n")
	said = append(said, p.heard()...)
	if !slices.Contains(said, "AUTH outside secret") {
		t.Errorf("the server said %q", said)
	}
}

// The AOF has to learn the new name before the first write under it.
func TestAPromotionReportsTheNewHistory(t *testing.T) {
	replica, _ := streamingReplica(t)
	var reported []string
	replica.HistoryChanged = func(change link.HistoryChange) {
		if change == link.Renamed {
			reported = append(reported, replica.History().ID)
		}
	}
	replica.turn(replica.Promote)
	if now := replica.History().ID; now == id(9) || !slices.Equal(reported, []string{now}) {
		t.Errorf("the history is %s, and %q were reported", now, reported)
	}
}

// Its replicas may have bytes that its disk lacks, so only those up to the disk's end may continue.
func TestARestartedPrimaryForksItsHistory(t *testing.T) {
	s := newServer(t, true)
	s.ResumeFrom(replication.History{ID: id(9)}, 500, 0, 1)
	s.write("SET x 1")
	for next, partial := range map[int64]bool{501: true, 502: false} {
		if got := s.History().Decide(id(9), next, s.Window()); got.Partial() != partial {
			t.Errorf("a replica that asks for byte %d of the old history: %v", next, got)
		}
	}
}

func TestUnsentCountsTheReplicasThatAreOnline(t *testing.T) {
	s := newServer(t, true)
	s.Keep()
	s.replica() // it has asked for nothing yet
	s.replica().joins().room = 0
	before := s.Offset()
	s.write("SET x 1")
	if got, want := s.Unsent(), s.Offset()-before; got != want {
		t.Errorf("%d bytes are unsent, want %d", got, want)
	}
}
