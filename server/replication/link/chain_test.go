package link_test

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// chain returns a primary, which the test plays, a server that has followed it since byte 100,
// and a replica of that.
func chain(t *testing.T) (*primary, *server, *replica) {
	s := newServer(t, false)
	p := s.follow()
	p.copies(id(9), 100, "SET a 1")
	return p, s, s.replica().joins()
}

func TestASubReplicaGetsThePrimarysBytes(t *testing.T) {
	p, s, sub := chain(t)
	transaction := wired("MULTI") + wired("SET x 1")
	p.sends("*1\r\n$4\r\nping\r\n" + transaction) // as it was spelled, not as this server would
	if got := sub.got(); got != "*1\r\n$4\r\nping\r\n" {
		t.Fatalf("before EXEC the sub-replica got %q", got)
	}
	p.sends(wired("EXEC"))
	if got := sub.got(); got != transaction+wired("EXEC") {
		t.Fatalf("with EXEC the sub-replica got %q", got)
	}
	if s.Offset() != 100+14+int64(len(transaction+wired("EXEC"))) {
		t.Fatalf("the offset is %d", s.Offset())
	}
}

func TestAReplicaAddsNothingToThePrimarysStream(t *testing.T) {
	_, s, sub := chain(t)
	s.write("SET own 1")
	s.pass(30 * time.Second) // three times repl-ping-replica-period
	if got := sub.got(); got != "" || s.Offset() != 100 {
		t.Fatalf("the sub-replica got %q, and the offset is %d", got, s.Offset())
	}
}

func TestAReplicaWithoutALinkServesNoNewReplicas(t *testing.T) {
	p, s, sub := chain(t)
	p.hangsUp()
	if sub.closed {
		t.Fatal("the sub-replica was dropped, although the stream may go on")
	}
	if refusal := s.replica().asks("?", -1); refusal != "NOMASTERLINK Can't SYNC while not connected with my master" {
		t.Fatalf("another one was answered with %q", refusal)
	}
}

func TestSubReplicasLearnTheNewNameOfTheStreamByComingBack(t *testing.T) {
	p, s, sub := chain(t)
	p.hangsUp()
	s.pass(time.Second)
	successor := s.reached()
	successor.greets()
	successor.sends("+CONTINUE " + id(8) + "\r\n" + wired("SET b 1"))
	if !sub.closed {
		t.Fatal("the sub-replica still follows the old name")
	}
	back := s.replica()
	back.asks(id(9), 101)
	if got := back.got(); got != "+CONTINUE "+id(8)+"\r\n"+wired("SET b 1") {
		t.Fatalf("the sub-replica was answered with %q", got)
	}
}

func TestSubReplicasOfAReplacedDataSetNeedAFullCopy(t *testing.T) {
	p, s, sub := chain(t)
	p.hangsUp()
	s.pass(time.Second)
	s.reached().copies(id(8), 300, "SET b 1")
	if !sub.closed {
		t.Fatal("the sub-replica still has the data set that was given up")
	}
	s.replica().asks(id(9), 101)
	if s.Stats.Full != 1 || s.sink == nil {
		t.Fatal("the sub-replica got no full copy")
	}
}

// TestASaveOfTheOldDataIsForNoNewReplica: a BGSAVE that began just before the primary's data replaced the
// old data was still under way afterwards. A sub-replica got it, and after it the primary's stream.
func TestASaveOfTheOldDataIsForNoNewReplica(t *testing.T) {
	s := newServer(t, true)
	s.Keep()
	s.write("SET old 1")
	p := s.follow()
	p.greets()
	p.sent = []byte("+FULLRESYNC " + id(9) + " " + decimal(s.Offset()) + "\r\n$9\r\nSET new 1")
	s.turn(p.readable)
	if err := s.BeginSnapshotFile(rdb.Common); err != nil {
		t.Fatal(err)
	}
	s.pass(0)
	if !s.Uplink().Connected() {
		t.Fatalf("the server did not take the copy: %s", s.Uplink().LastError())
	}
	sub := s.replica()
	sub.asks("?", -1)
	if s.file != nil || s.sink == nil {
		t.Fatalf("the sub-replica waits for the old data, and was answered with %q", sub.got())
	}
}

func TestTheReplicasOfAPromotedServerContinue(t *testing.T) {
	s := newServer(t, false)
	p := s.follow()
	p.copies(id(9), 100, "SET a 1")
	p.sends(wired("SET b 1"))
	offset := s.Offset()
	s.turn(s.Promote)
	s.write("SET c 1")
	sub := s.replica()
	sub.asks(id(9), offset+1)
	if got := sub.got(); got != "+CONTINUE "+s.History().ID+"\r\n"+wired("SET c 1") {
		t.Fatalf("the replica got %q", got)
	}
}

// TestAServerThatPausesAnothersStreamAddsNothingToIt, as a primary does that hands over while its cluster moves in.
func TestAServerThatPausesAnothersStreamAddsNothingToIt(t *testing.T) {
	_, s, sub := chain(t)
	s.settings.Managed = true
	s.Resign()
	s.SetLease(time.Second)
	s.SetSync(link.SyncTerms{Replicas: 1, Instances: []string{id(4)}, Epoch: 7})
	s.pass(time.Second)
	if got := sub.got(); got != "" {
		t.Fatalf("the sub-replica got %q", got)
	}
}
