package store

import "testing"

func TestCompactionNeverMovesAFullSegment(t *testing.T) {
	if size := bucketSize << blockShift; size <= maxSlab {
		t.Errorf("a segment of %d bytes lives in a span, and members.moved knows only the first", size)
	}
}

func TestATableJustBeyondAPowerOfTwoHasLittleUnusedRoom(t *testing.T) {
	k := New(Options{Databases: 1})
	defer k.Close()
	addMembers(k.DB(0), 10_000)
	if table := &editing(k.DB(0), "k").large().members.table; table.room() > table.buckets*5/4 {
		t.Errorf("room for %d buckets, of which %d are in use", table.room(), table.buckets)
	}
}
