package link_test

import (
	"strings"
	"testing"
)

func TestOnlyCommandsThatChangeDataAreWrites(t *testing.T) {
	for command, isWrite := range map[string]bool{
		"ping": false, "ping 1800000000000": false, "ping marker": false, "REPLCONF GETACK *": false, "SELECT 1": false,
		"PUBLISH news x": false, "spublish news x": false, "SET x 1": true, "DEL ping": true, "FLUSHALL": true,
	} {
		s := newServer(t, true)
		s.Promote()
		s.write("SET before 1")
		before, wire := s.Offset(), []byte(wired(command))
		s.Replay(wire, before)
		s.Observe([]byte(strings.Fields(command)[0]), wire)
		if moved := s.LastWrite() != before; moved != isWrite {
			t.Errorf("%s counts as a write: %t", command, moved)
		}
	}
}

func TestReplicasAreAskedForAcknowledgementsInTheStream(t *testing.T) {
	s := newServer(t, true)
	s.Promote()
	r := s.replica().joins()
	s.turn(s.RequestAcks)
	if got := r.got(); got != wired("REPLCONF GETACK *") {
		t.Errorf("the replica gets %q", got)
	}
}
