package aof

import "testing"

// TestManyLargeGroupsInATurnAreNotCopiedForEach: a hundred groups of a megabyte moved five gigabytes.
func TestManyLargeGroupsInATurnAreNotCopiedForEach(t *testing.T) {
	var l Log
	group, moved := make([]byte, 10_000), 0
	for range 100 {
		before := cap(l.turn)
		if l.Expect(len(group)); cap(l.turn) != before {
			moved += len(l.turn)
		}
		l.Append(group)
	}
	if moved > 6*len(l.turn) {
		t.Errorf("%d bytes were moved for a turn of %d", moved, len(l.turn))
	}
}
