package decide

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
)

func TestWhichLogHasGoneBack(t *testing.T) {
	lineage := Lineage{ID: "H", Previous: "G", PreviousThrough: 500}
	started := func(id string, offset int64) *instance.Status {
		return &instance.Status{
			History: instance.History{ReplicationID: id}, Offset: &offset,
			Log: &instance.Log{WrittenOffset: offset, SyncedOffset: offset},
		}
	}
	follows := func(second string, offset int64) *instance.Status {
		st := started("H", offset)
		st.Role, st.Upstream = instance.RoleReplica, &instance.Upstream{State: instance.LinkConnected}
		st.History.SecondReplicationID = second
		return st
	}
	leads := func(answersUnsynced bool) *instance.Status {
		st := started("H", 900)
		st.Role, st.Sync = instance.RolePrimary, &instance.Sync{SyncTerms: instance.SyncTerms{Replicas: 1}, HeldOffset: 900}
		st.Log.SyncedOffset, st.Log.AnswersUnsynced = 800, answersUnsynced
		return st
	}
	idles := leads(true)
	idles.Log.HeartbeatBytes = 14
	type seen = []*instance.Status
	for _, tt := range []struct {
		name string
		seen seen
		want bool
	}{
		{"one without writes that were answered", seen{leads(true), started("H", 800)}, true},
		{"not one without what still waited for a sync", seen{leads(false), started("H", 800)}, false},
		{"not one without the last heartbeats", seen{idles, started("H", 886)}, false},
		{"one without the write before them", seen{idles, started("H", 885)}, true},
		{"one that had a divergent tail, and lacks more than that", seen{started("G", 600), started("G", 499)}, true},
		{"not one that lacks only the tail", seen{started("G", 600), started("G", 500)}, false},
		{"one that has only begun to follow the next primary", seen{started("G", 500), started("G", 10), follows("G", 20)}, true},
		{"not when it has everything again", seen{started("G", 600), started("G", 10), follows("G", 500)}, false},
		{"not one whose full copy is shorter than its tail was", seen{started("G", 5000), follows("", 700)}, false},
		{"one that has less than that copy", seen{started("G", 5000), follows("", 700), started("H", 600)}, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var v View
			for _, st := range tt.seen {
				v.NoteLog(st)
				v.Status = st
			}
			if got := v.rolledBack(lineage); got != tt.want {
				t.Errorf("rolled back: %v, with the watermark %+v", got, v.Watermark)
			}
		})
	}
}
