package store

import "testing"

func TestAKeyThatComesAndGoesCostsTheVolatileIndexNoNewPage(t *testing.T) {
	a := newArena()
	defer a.close()
	v := volatileIndex{arena: a}
	for _, border := range []int{0, dropIndexes, segmentIndexes} {
		for v.count < border {
			v.add(1)
		}
		i := v.add(1)
		cell := v.cell(i)
		if v.remove(i); cell[0] == 0 {
			t.Errorf("the page of place %d was given back at once", i)
		}
	}
	first := v.segments[0].mem
	for v.count > 0 {
		v.remove(uint32(v.count - 1))
	}
	if len(v.segments) != 1 || first[spanSize] != 0 || first[chunkSize-indexWidth] != 0 {
		t.Errorf("an empty index keeps more than one span, in %d segments", len(v.segments))
	}
	v.release()
}
