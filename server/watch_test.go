package server

import "testing"

// Every write to a key visited all clients whose transactions an earlier write had already failed.
func TestAFailedWatchCostsLaterWritesNothing(t *testing.T) {
	s := stillServer(t)
	writer, late := stillClient(t, s), stillClient(t, s)
	var losers []*conn
	for range 5 {
		c := stillClient(t, s)
		ask(s, c, "WATCH", "hot", "cold")
		losers = append(losers, c)
	}
	ask(s, writer, "INCR", "hot")
	if n := len(s.watch.byKey[watchedKey{0, "hot"}]); n != 0 {
		t.Errorf("the next write visits %d watches", n)
	}
	ask(s, late, "WATCH", "hot")
	for _, c := range losers {
		ask(s, c, "MULTI")
		if got := ask(s, c, "EXEC"); got != "*-1\r\n" {
			t.Errorf("EXEC after a write: %q", got)
		}
	}
	ask(s, writer, "INCR", "hot")
	ask(s, late, "MULTI")
	if got := ask(s, late, "EXEC"); got != "*-1\r\n" {
		t.Errorf("EXEC of a client that began to watch between the writes: %q", got)
	}
	if len(s.watch.byKey) != 0 || s.watch.clients != 0 {
		t.Errorf("%d keys and %d clients are left", len(s.watch.byKey), s.watch.clients)
	}
}
