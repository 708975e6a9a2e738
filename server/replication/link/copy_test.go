package link_test

import (
	"errors"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/replication/link"
)

// changesRoleInALoad returns a replica whose role has changed while it loaded a copy at byte 300 of history 8.
func changesRoleInALoad(t *testing.T, change func(*server), outcome error) *server {
	p, s, _ := chain(t)
	p.hangsUp()
	s.pass(time.Second)
	s.inLoad = func() error {
		change(s)
		return outcome
	}
	p = s.reached()
	p.greets()
	p.sends("+FULLRESYNC " + id(8) + " 300\r\n$7\r\nSET b 1")
	return s
}

func TestAReplicaThatIsFencedInALoadHasItsPrimarysHistory(t *testing.T) {
	s := changesRoleInALoad(t, (*server).Resign, nil)
	if ask := s.follow().greets(); ask != "PSYNC "+id(8)+" 301" || s.OwnFrom() != 0 {
		t.Errorf("it asks for %s, and its own writes begin at %d", ask, s.OwnFrom())
	}
}

func TestAReplicaThatIsFencedInALoadThatFailsHasNoData(t *testing.T) {
	if s := changesRoleInALoad(t, (*server).Resign, errors.New("input/output error")); s.Whole() {
		t.Errorf("it claims to have history %s up to %d", s.History().ID, s.Offset())
	}
}

// TestAReplicaThatIsPromotedInALoadSelectsAnew: others at the same offset may be in another database than the copy names.
func TestAReplicaThatIsPromotedInALoadSelectsAnew(t *testing.T) {
	if s := changesRoleInALoad(t, (*server).Promote, nil); s.db != -1 {
		t.Errorf("it takes database %d for selected", s.db)
	}
}

// TestASourceIsAskedForACopy: one with a longer window than the primary's let the replica continue. That left
// it at once with nothing gained, and the primary had to make the copy.
func TestASourceIsAskedForACopy(t *testing.T) {
	_, s, _ := chain(t)
	s.Follow(link.Target{Host: "10.0.0.1", Port: 6379, Source: &link.Target{Host: "10.0.0.2", Port: 6379}})
	if dialed := s.attempts[len(s.attempts)-1].address; dialed != "10.0.0.2:6379" {
		t.Fatalf("it dials %s", dialed)
	}
	source := s.reached()
	if ask := source.greets(); ask != "PSYNC ? -1" {
		t.Fatalf("it asks the source for %s", ask)
	}
	source.sends("+FULLRESYNC " + id(9) + " 300\r\n$7\r\nSET b 1")
	if ask := s.reached().greets(); ask != "PSYNC "+id(9)+" 301" {
		t.Errorf("it asks the primary for %s", ask)
	}
}

func TestTheOperatorLearnsAtOnceThatASnapshotArrives(t *testing.T) {
	s := newServer(t, false)
	p := s.follow()
	p.greets()
	p.sends("+FULLRESYNC " + id(9) + " 300\r\n")
	before := s.changes
	p.sends("$100\r\nSET")
	if !s.Receiving() || s.changes == before {
		t.Errorf("receiving: %v, after %d changes of the status", s.Receiving(), s.changes-before)
	}
}
