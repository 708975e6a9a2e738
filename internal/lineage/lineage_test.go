package lineage

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/instance/history"
)

func TestJudge(t *testing.T) {
	at := func(id string, offset int64, ancestors ...Ancestor) History { return History{id, offset, ancestors} }
	failover := func(id string, through int64) Ancestor { return Ancestor{id, through, false} }
	reload := func(id string, through int64) Ancestor { return Ancestor{id, through, true} }
	own := Copy{History: at("b", 100, failover("a", 50))}
	for name, c := range map[string]struct {
		own     Copy
		offered History
		want    Relation
		shared  int64
	}{
		"the same history":                    {own, at("B", 100), Continues, 100},
		"an older state of it":                {own, at("b", 99), RolledBack, 99},
		"a failover that lost nothing":        {own, at("c", 200, failover("b", 100)), Continues, 100},
		"a failover that lost a tail":         {own, FromStream(history.Stream{ID: "c", Second: "b", SecondThrough: 90}, 200), LostTail, 90},
		"three failovers in a row":            {own, at("e", 400, failover("b", 90), failover("c", 200), failover("d", 300)), LostTail, 90},
		"a restart long after the failover":   {own, at("d", 400, failover("b", 90), reload("c", 200)), LostTail, 90},
		"a restart with all data":             {own, at("c", 200, reload("b", 150)), Continues, 100},
		"a restart from an old snapshot":      {own, at("c", 200, reload("b", 60)), RolledBack, 60},
		"a failover does not hide a rollback": {own, at("d", 400, reload("b", 60), failover("c", 200)), RolledBack, 60},
		"a rollback to before a failover":     {own, at("d", 400, failover("b", 100), reload("c", 70)), RolledBack, 70},
		"a snapshot of an earlier history":    {own, at("c", 200, reload("a", 20)), RolledBack, 20},
		"a promotion that was given up":       {own, at("c", 200, failover("a", 55)), LostTail, 50},
		"a deposed primary":                   {own, at("a", 200), RolledBack, 50},
		"only heartbeats are missing":         {Copy{History: own.History, Quiet: 40}, at("c", 200, reload("b", 60)), Continues, 60},
		"a source that began anew":            {own, at("x", 500), Unrelated, 0},
		"data at no position":                 {Copy{}, at("", 0), Unrelated, 0},
		"an empty copy":                       {Copy{History: own.History, Empty: true}, at("x", 0), NothingToLose, 0},
	} {
		got := Judge(c.own, c.offered)
		if got != (Verdict{c.want, c.shared, c.own.Offset - c.shared}) || got.MayGiveWay() == (c.want == RolledBack || c.want == Unrelated) {
			t.Errorf("%s: %s through %d (%v), want %s through %d", name, got.Relation, got.Shared, got, c.want, c.shared)
		}
	}
}
