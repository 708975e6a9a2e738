package resync

import (
	"testing"

	"github.com/lockstep-db/lockstep/internal/lineage"
)

func TestAFollowerTakesOnlyWhatFits(t *testing.T) {
	maxMemory := int64(160 << 20)
	room := &Room{MaxMemory: func() int64 { return maxMemory }}
	g := Guard{Room: room, Own: func() lineage.Copy { return lineage.Copy{Empty: true} }}
	for _, step := range []struct {
		name            string
		happen          func()
		dials, admitted bool
	}{
		{"the source has not been asked", func() {}, false, false},
		{"it cannot be reached", room.NoteUnreachable, true, false},
		{"it does not tell its size", func() { room.Note(0) }, true, true},
		{"it is a full cache of the same size", func() { room.Note(161 << 20) }, true, true},
		{"it has outgrown this server", func() { room.Note(171 << 20) }, false, false},
		{"a failed question forgets nothing", func() { room.Note(0) }, false, false},
		{"this server has grown", func() { maxMemory *= 2 }, true, true},
	} {
		step.happen()
		if dials, err := !g.Holds(), g.Admit("source", 100); dials != step.dials || (err == nil) != step.admitted {
			t.Errorf("%s: dials %v, want %v; full resync: %v", step.name, dials, step.dials, err)
		}
	}
}
