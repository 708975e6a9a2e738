package link_test

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// quorum returns the primary of epoch 7, whose writes 2 of the instances 4, 5 and 6 have to
// hold, and these three.
func quorum(t *testing.T) (*server, []*replica) {
	s := newServer(t, true)
	s.Role, s.settings.Managed = &cluster{epoch: 7}, true
	s.Promote()
	s.turn(func() { s.SetSync(link.SyncTerms{Replicas: 2, Instances: []string{id(4), id(5), id(6)}, Epoch: 7}) })
	return s, []*replica{s.member(id(4), 7), s.member(id(5), 7), s.member(id(6), 7)}
}

func TestAWriteIsHeldWhenEnoughInstancesHaveAcknowledgedIt(t *testing.T) {
	s, members := quorum(t)
	s.write("SET x 1")
	written := s.Offset()
	members[0].acknowledges(written)
	s.replica().joins().acknowledges(written) // no instance of the cluster: it cannot be elected
	if s.Held() >= written {
		t.Fatal("one instance of two is taken for enough")
	}
	members[2].acknowledges(written)
	if s.Held() != written {
		t.Fatalf("with two instances the stream is held up to %d, not %d", s.Held(), written)
	}
}

func TestStricterTermsTakeBackNoPromise(t *testing.T) {
	s, members := quorum(t)
	s.write("SET x 1")
	members[0].acknowledges(s.Offset())
	members[1].acknowledges(s.Offset())
	promised := s.Offset()
	s.turn(func() { s.SetSync(link.SyncTerms{Replicas: 3, Instances: []string{id(4), id(5), id(6)}, Epoch: 7}) })
	if s.Held() != promised || s.Settled() {
		t.Fatalf("the stream is held up to %d, not %d; settled: %v", s.Held(), promised, s.Settled())
	}
	members[2].acknowledges(s.Offset())
	if !s.Settled() {
		t.Fatal("all three have everything, and the new terms are not settled")
	}
}

func TestAnAcknowledgementOfAnEarlierEpochPromisesNothing(t *testing.T) {
	s, members := quorum(t)
	s.write("SET x 1")
	s.turn(func() { s.SetSync(link.SyncTerms{Replicas: 1, Instances: []string{id(4), id(5), id(6)}, Epoch: 8}) })
	for _, m := range members {
		m.acknowledges(s.Offset())
	}
	if s.Held() != 0 {
		t.Fatalf("instances that introduced themselves in epoch 7 hold the stream up to %d in epoch 8", s.Held())
	}
}

// TestAWriteHasToBeOnDisksWhereEachOneIsSynced: then a loss of power everywhere loses nothing.
func TestAWriteHasToBeOnDisksWhereEachOneIsSynced(t *testing.T) {
	s, members := quorum(t)
	s.settings.AppendOnly, s.settings.AppendFsync = true, "always"
	s.write("SET x 1")
	written := s.Offset()
	for _, m := range members {
		m.acknowledges(written)
	}
	if s.Held() >= written {
		t.Fatal("the instances have the write in memory only")
	}
	for _, m := range members[:2] {
		s.turn(func() {
			m.feed.Acknowledge([][]byte{[]byte(decimal(written)), []byte("FACK"), []byte(decimal(written))})
		})
	}
	if s.Held() != written {
		t.Fatalf("two disks have it, and the stream is held up to %d, not %d", s.Held(), written)
	}
}

// TestACopyOfAnotherReplicaMayLackWhatWasAcknowledged: an instance that had acknowledged a write took a
// copy of one that was behind, and still counted as a holder of that write in the next election.
func TestACopyOfAnotherReplicaMayLackWhatWasAcknowledged(t *testing.T) {
	s := newServer(t, false)
	s.Role, s.settings.Managed = &cluster{epoch: 7}, true
	hello := &replication.Hello{Epoch: 7, InstanceID: id(4)}
	to := link.Target{Host: "10.0.0.1", Port: 6379, Hello: hello}
	follow := func(to link.Target, end int64) *primary {
		s.Follow(to)
		p := s.reached()
		p.stream = replication.SpellLineage(replication.NewHistory(id(9)), end)
		return p
	}
	follow(to, 100).copies(id(9), 100, "SET x 1")
	if !s.CaughtUp() {
		t.Fatal("it has everything that its primary had")
	}

	to.Source = &link.Target{Host: "10.0.0.2", Port: 6379, Hello: hello}
	source := follow(to, 60)
	source.greets()
	source.sends("+FULLRESYNC " + id(9) + " 60\r\n$7\r\nSET x 0")
	if s.Offset() != 60 || s.CaughtUp() {
		t.Fatalf("with the source's data, at offset %d, it claims to have everything: %v", s.Offset(), s.CaughtUp())
	}
	p := s.reached()
	p.stream = replication.SpellLineage(replication.NewHistory(id(9)), 100)
	p.greets()
	p.sends("+CONTINUE\r\n" + wired("SET x "+strings.Repeat("1", 13)))
	if s.Offset() != 100 || !s.CaughtUp() {
		t.Errorf("at offset %d of 100 it has everything: %v", s.Offset(), s.CaughtUp())
	}
}

// TestNobodyWaitsForTheOldConnectionOfAnInstance: it never acknowledges again, and made a cutover fail.
func TestNobodyWaitsForTheOldConnectionOfAnInstance(t *testing.T) {
	s := newServer(t, true)
	s.Role, s.settings.Managed = &cluster{epoch: 7}, true
	s.Promote()
	s.replica().joins() // not of the cluster
	s.member(id(4), 7)
	back := s.member(id(4), 7)
	s.write("SET x 1")
	if s.Lacking(s.Offset()) != back.feed {
		t.Fatal("the new connection is not the one that is waited for")
	}
	back.acknowledges(s.Offset())
	if f := s.Lacking(s.Offset()); f != nil {
		t.Fatalf("%s is waited for", f)
	}
}

func TestThePrimarySaysHowOftenToAcknowledge(t *testing.T) {
	s := newServer(t, false)
	s.follow().copies(id(9), 100, "SET a 1")
	for _, step := range []struct {
		word           string
		atOnce, synced bool
	}{
		{"*", false, false}, {replication.Always, true, false}, {replication.Synced, true, true},
		{"*", true, true}, {replication.Seldom, false, false},
	} {
		s.Uplink().AnswerGetAck([]byte(step.word))
		if s.Uplink().IsAwaited() != step.atOnce || s.OwesSyncs() != step.synced {
			t.Errorf("after %s: at once %t, synced %t", step.word, s.Uplink().IsAwaited(), s.OwesSyncs())
		}
	}
}
