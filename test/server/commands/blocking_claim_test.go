package commands_test

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// Nobody changes the stream when an entry has been pending for long enough: the wait has to
// end by itself.
func TestAWaitWithClaimEndsWhenAnEntryIsOverdue(t *testing.T) {
	server := servertest.Start(t)
	lost, next := server.Client(t), server.Client(t)
	lost.Must("1-1", "XADD", "stream", "1-1", "job", "a")
	lost.Must("2-1", "XADD", "stream", "2-1", "job", "b")
	lost.Must("OK", "XGROUP", "CREATE", "stream", "group", "0")
	lost.Do("XREADGROUP", "GROUP", "group", "lost", "STREAMS", "stream", ">")
	lost.Must("1", "XACK", "stream", "group", "1-1")

	next.Send("XREADGROUP", "GROUP", "group", "next", "BLOCK", "0", "CLAIM", "300", "STREAMS", "stream", ">")
	entries := next.Receive().([]any)[0].([]any)[1].([]any)
	if len(entries) != 1 || entries[0].([]any)[0] != "2-1" || entries[0].([]any)[2].(int64) < 300 || entries[0].([]any)[3] != int64(1) {
		t.Errorf("got %v; want 2-1 alone, pending for 300 ms or more and delivered once before", entries)
	}
	next.Send("XREADGROUP", "GROUP", "group", "next", "BLOCK", "0", "CLAIM", "100", "STREAMS", "stream", ">")
	if again := next.Receive().([]any)[0].([]any)[1].([]any); len(again) != 1 || again[0].([]any)[3] != int64(2) {
		t.Errorf("got %v; want the same entry, delivered twice before", again)
	}
}
