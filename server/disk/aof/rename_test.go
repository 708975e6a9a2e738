package aof

import (
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
)

// renamed is position in the stream of a server that was promoted there.
func renamed(position Position) Position {
	position.History = position.History.Promoted(strings.Repeat("b", 40), position.Offset)
	return position
}

// A rewrite that ended in the turn of a failover committed that turn's commands, and the new name came behind them with
// the offset from before them. A start cut the log there, or refused it.
func TestANewNameComesBeforeItsTurnWhateverElseTheTurnDoes(t *testing.T) {
	for name, meanwhile := range map[string]func(*Log, *Rewrite){
		"a rewrite ends":         func(_ *Log, r *Rewrite) { r.End(false, func(error) {}) },
		"the buffer is given up": func(l *Log, _ *Rewrite) { l.SetBuffered(false) },
		"the policy changes":     func(l *Log, _ *Rewrite) { l.SetPolicy(Never) },
		"a flush":                func(l *Log, _ *Rewrite) { l.Flush() },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := Where{FS: newMemFS(rand.New(rand.NewPCG(1, 1))), Dir: "/d", Name: "a"}
				l := begun(w)
				at := commit(l, 10)
				rewrite := l.BeginRewrite(at)
				l.Append(set("first", "of the new primary"))
				meanwhile(l, rewrite)
				l.Rename(renamed(at))
				want := commit(l, 10).Offset
				if err := l.Close(); err != nil {
					t.Fatal(err)
				}
				if _, end, err := replayed(t, w); err != nil || end.Torn != nil || end.Offset != want || end.History != renamed(at).History {
					t.Errorf("the stream has reached %d, and a start finds %+v, %v", want, end, err)
				}
			})
		})
	}
}

func TestAWrongOffsetEndsTheLogAndLeavesItsFilesWhole(t *testing.T) {
	for name, goOn := range map[string]func(*Log, Position){
		"a new name": func(l *Log, at Position) { l.Rename(renamed(at)) },
		"a new file": (*Log).Rotate,
		"a rewrite":  func(l *Log, at Position) { l.BeginRewrite(at) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := Where{FS: newMemFS(rand.New(rand.NewPCG(1, 1))), Dir: "/d", Name: "a"}
				l := begun(w)
				earlier, at := commit(l, 10), commit(l, 10)
				goOn(l, earlier)
				commit(l, 10)
				if p := l.Progress(); p.Complete || p.Err == nil {
					t.Errorf("the log goes on: %+v", p)
				}
				_ = l.Close() // it repeats the error
				if _, end, err := replayed(t, w); err != nil || end.Torn != nil || end.Offset != at.Offset {
					t.Errorf("the log had reached %d, and a start finds %+v, %v", at.Offset, end, err)
				}
			})
		})
	}
}
