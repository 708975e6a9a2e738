package link_test

import (
	"errors"
	"slices"
	"testing"
	"time"
)

type refusingGuard struct{}

func (refusingGuard) Admit(string, int64) error {
	return errors.New("the offered history is unrelated")
}
func (refusingGuard) Holds() bool { return false }

func TestAFullResyncThatTheGuardRefusesLeavesTheOldData(t *testing.T) {
	s := newServer(t, false)
	first := s.follow()
	first.copies(id(9), 100, "SET a 1")
	first.hangsUp()
	s.Guard = refusingGuard{}
	s.pass(time.Second)
	again := s.reached()
	again.greets()
	again.sends("+FULLRESYNC " + id(8) + " 500\r\n$7\r\nSET b 1")
	s.pass(time.Second)
	if !slices.Equal(s.data, []string{"SET a 1"}) {
		t.Errorf("the data is %q", s.data)
	}
}
