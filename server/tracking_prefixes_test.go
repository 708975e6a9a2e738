package server

import (
	"fmt"
	"testing"
)

// Each write compared its key with all prefixes, and each turn with a change sorted them all.
func TestPrefixesThatNoWriteTouchesCostNothing(t *testing.T) {
	s := stillServer(t)
	c, other := stillClient(t, s), stillClient(t, s)
	ask(s, c, "HELLO", "3")
	ask(s, c, "CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "t:", "PREFIX", "longer:")
	write := func() {
		s.invalidate([]byte("t:"), nil)
		s.broadcastInvalid()
		if got, want := string(c.out.Buf), ">2\r\n$10\r\ninvalidate\r\n*1\r\n$2\r\nt:\r\n"; got != want {
			t.Fatalf("got %q, want %q", got, want)
		}
		c.out.Buf = c.out.Buf[:0]
	}
	few := testing.AllocsPerRun(20, write)
	many := []string{"CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "u:"}
	for i := range 1000 {
		many = append(many, "PREFIX", fmt.Sprint(i, ":"))
	}
	ask(s, other, many...)
	if got := testing.AllocsPerRun(20, write); got > few {
		t.Errorf("a write makes %v allocations beside 1,000 other prefixes, and %v without them", got, few)
	}
	s.closeConn(other)
	write() // one of its prefixes had the same length
	if n := len(s.tracking.lengths); n != 2 {
		t.Errorf("two prefixes have %d lengths", n)
	}
}
