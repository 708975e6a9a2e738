package resync

import (
	"testing"

	"github.com/lockstep-db/lockstep/internal/lineage"
)

func TestWhichFullResyncsAreAdmitted(t *testing.T) {
	fork := func(at int64, reloaded bool) lineage.History {
		return lineage.History{ID: "next", Offset: 500, Ancestors: []lineage.Ancestor{{ID: "own", Through: at, Reloaded: reloaded}}}
	}
	for _, tt := range []struct {
		name, discard     string
		source            lineage.History
		atOnce, described bool
	}{
		{"the backlog was too short", "", lineage.History{ID: "own", Offset: 500}, true, true},
		{"a failover lost a tail", "", fork(50, false), false, true},
		{"a restore lacks only heartbeats", "", fork(90, true), false, true},
		{"a restore lacks a write", "", fork(89, true), false, false},
		{"which a person gives up", "own", fork(89, true), true, true},
		{"an earlier consent does not count", "older", fork(89, true), false, false},
		{"the source began anew", "", lineage.History{ID: "next"}, false, false},
		{"the source names no history", "", lineage.History{Offset: -1}, false, false},
	} {
		g := Guard{Discard: tt.discard, Own: func() lineage.Copy {
			return lineage.Copy{History: lineage.History{ID: "own", Offset: 100}, Quiet: 10}
		}}
		if err := g.Admit(tt.source.ID, tt.source.Offset); (err == nil) != tt.atOnce || g.Holds() == tt.atOnce || g.Refusal() != "" {
			t.Errorf("%s, before the source is described: %v, refusal %q", tt.name, err, g.Refusal())
		}
		g.Note(tt.source)
		if g.Holds() == tt.described || (g.Refusal() == "") != tt.described || (g.Admit(tt.source.ID, tt.source.Offset) == nil) != tt.described {
			t.Errorf("%s: want admitted %v", tt.name, tt.described)
		}
	}
}
