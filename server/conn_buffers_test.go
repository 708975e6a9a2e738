package server

import "testing"

func TestSpareBuffersAreBounded(t *testing.T) {
	for _, size := range []int{100, 100 << 10, 3 << 20, 5 << 20} {
		var p spares
		garbage := 0
		for range 20 {
			garbage += p.put(make([]byte, size))
		}
		if p.bytes > spareBytes || len(p.list) > spareBuffers || p.bytes+garbage != 20*size {
			t.Errorf("of 20 buffers of %d bytes, %d are kept with %d bytes, and %d bytes are garbage", size, len(p.list), p.bytes, garbage)
		}
	}
}

func TestASpareBufferGoesToOneClientThatNeedsItsSize(t *testing.T) {
	s := &Server{}
	s.spareBuffer(make([]byte, 2<<20))
	modest, first, second := &conn{replied: 10}, &conn{replied: 1 << 20}, &conn{replied: 1 << 20}
	for _, c := range []*conn{modest, first, second} {
		s.roomForReplies(c)
	}
	if cap(modest.out.Buf) != 0 || cap(first.out.Buf) != 2<<20 || len(first.out.Buf) != 0 || cap(second.out.Buf) != 0 {
		t.Errorf("the clients have room for %d, %d and %d bytes", cap(modest.out.Buf), cap(first.out.Buf), cap(second.out.Buf))
	}
}
