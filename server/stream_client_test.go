package server

import (
	"bytes"
	"runtime"
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/server/net/wire"
)

// A replica built the reply to each LPOP of its primary, and kept the buffer of the largest for as long as the link.
func TestRepliesThatNobodyReadsTakeNoMemory(t *testing.T) {
	s := stillServer(t)
	stream := s.newStreamClient("?:0", "?:0", 0)
	do := func(request string, more ...[]byte) {
		t.Helper()
		if failed := stream.execute(append(bytes.Fields([]byte(request)), more...), 0); failed != nil {
			t.Fatalf("%s: %s", request, failed.reason)
		}
	}
	const size = 10_000 * 1000
	do("RPUSH list", slices.Repeat([][]byte{make([]byte, 1000)}, size/1000)...)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	do("LPOP list 9999")
	runtime.ReadMemStats(&after)
	if took := after.TotalAlloc - before.TotalAlloc; took > size/4 {
		t.Errorf("removing %d bytes took %d", size, took)
	}
	if e, found := s.keyspace.DB(0).Find([]byte("list")); !found || e.List().Len() != 1 {
		t.Error("LPOP has not left one element")
	}

	do("SET string", make([]byte, size))
	runtime.ReadMemStats(&before)
	do("GETSET string short")
	runtime.ReadMemStats(&after)
	if took := after.TotalAlloc - before.TotalAlloc; took > size/4 || s.keyspace.Kept() != 0 {
		t.Errorf("replacing %d bytes took %d, and %d are still lent", size, took, s.keyspace.Kept())
	}
	if kept := cap(stream.c.out.Buf); kept > wire.KeepOut {
		t.Errorf("a buffer of %d bytes is kept for replies", kept)
	}
}
