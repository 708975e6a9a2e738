package server

import (
	"bytes"
	"runtime"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

func TestAnEffectThatTakesSeveralCommandsIsOneTransaction(t *testing.T) {
	s := stillServer(t)
	s.repl.Keep()
	s.effects.Begin()
	s.effects.Effect(0, bytes.Fields([]byte("HPERSIST key FIELDS 1500"+strings.Repeat(" field", 1500))))
	s.effects.End()
	stream, err := s.repl.Log().Copy(1, s.repl.Offset())
	if err != nil || bytes.Count(stream, []byte("EVAL")) != 2 || !bytes.HasPrefix(stream, multiCommand) {
		t.Errorf("the stream is %.60q (%v); want two scripts behind MULTI", stream, err)
	}
}

// TestALargeGroupIsNotCopiedAgainAndAgain: its buffer grew by quarters, and left four times its size as garbage.
func TestALargeGroupIsNotCopiedAgainAndAgain(t *testing.T) {
	s := stillServer(t)
	s.config.ReplBacklogSize = 64 << 20
	s.repl.Keep()
	draft := s.keyspace.Draft(len("lent"), store.LeastDraft)
	defer s.keyspace.DropDraft(draft)
	clear(draft)
	var all [][][]byte
	want := appendSelect(bytes.Clone(multiCommand), 0)
	for n := range 3000 {
		args := [][]byte{[]byte("SET"), []byte("copied"), bytes.Repeat([]byte{byte(n)}, 10_000)}
		if n%500 == 0 {
			args[1], args[2] = []byte("lent"), draft
		}
		all, want = append(all, args), resp.AppendCommand(want, args...)
	}
	want = resp.AppendCommand(want, []byte("EXEC"))

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	s.effects.Begin()
	for _, args := range all {
		s.effects.Effect(0, args)
	}
	runtime.ReadMemStats(&after)
	s.effects.End()
	if took := after.TotalAlloc - before.TotalAlloc; took > 2*uint64(len(want)) {
		t.Errorf("%d bytes of effects took %d", len(want), took)
	}
	if stream, err := s.repl.Log().Copy(1, s.repl.Offset()); err != nil || !bytes.Equal(stream, want) {
		t.Errorf("the stream has %d bytes (%v), which differ from the %d of the group", len(stream), err, len(want))
	}
}
