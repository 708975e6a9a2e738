package server

import (
	"bytes"
	"strings"
	"testing"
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
