package link_test

import (
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/internal/lineage"
	"github.com/lockstep-db/lockstep/server/replication"
)

// The primary's next command may rely on the last SELECT before the restart.
func TestARestartedReplicaKeepsItsPlaceInTheStream(t *testing.T) {
	for source, resume := range map[string]func(*server){
		"a snapshot": func(s *server) { s.Resume(id(9), 100, 3) },
		"the AOF":    func(s *server) { s.ResumeFrom(replication.NewHistory(id(9)), 100, 3, 0) },
	} {
		s := newServer(t, false)
		resume(s)
		if s.db != 3 || s.Log() == nil {
			t.Errorf("from %s: database %d is selected, and there is a backlog: %v", source, s.db, s.Log() != nil)
		}
		if ask := s.follow().greets(); ask != "PSYNC "+id(9)+" 101" {
			t.Errorf("from %s: it asks for %s", source, ask)
		}
	}
}

func TestANewStreamBeginsWithASelect(t *testing.T) {
	s := newServer(t, true)
	s.Keep()
	if s.db != -1 {
		t.Errorf("database %d counts as selected", s.db)
	}
}

// An archiver that has missed two failovers can still continue.
func TestAStreamRemembersMoreThanItsLastID(t *testing.T) {
	s := newServer(t, false)
	s.follow().copies(id(9), 100, "SET a 1")
	s.Promote()
	second := s.History().ID
	s.write("SET a 2")
	s.Promote()
	want := []lineage.Ancestor{{ID: id(9), Through: 100}, {ID: second, Through: s.Offset()}}
	if got := s.AsCopy(false).Ancestors; !slices.Equal(got, want) {
		t.Errorf("the ancestors are %v, want %v", got, want)
	}
}
